// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Tag;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.riot.system.ErrorHandlerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A selector either binds the whole text of a value, or refuses it. */
class SelectorValuesTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIX = "PREFIX : <" + NS + "> ";
    private static final SparqlSelector SIZED =
            SparqlSelector.parse(PREFIX + "SELECT ?provider { ?provider :size ?x }");
    private static final long SEED = Long.getLong("values.seed", 1);
    private static final String ALPHABET = "aaae111##..::\\\\''\"<>@^-+_%,;/ \t\n\r\f\0é\u00a0\u2028\ufeff\uffff";

    @ParameterizedTest
    @ValueSource(
            strings = {
                ":small#2", ":small #2", ":#small", "#2\n:small", ":small ", " :small", ":small\n", ":small.",
                        ":small;",
                "12#5", "12.", "12,5", "true#false", "<urn:a>#b>", "'a'#b'", "'''a'''#b'''", "'a'@en#b", "'a'#b\n@en",
                "'a'^^:type#b", "'a'^^#b\n:type", "'a'^^unknown:type", "'a'@en--rtl", "<_:b>", "0x10"
            })
    void textThatIsNotExactlyOneTermIsRefused(String text) {
        assertThatThrownBy(() -> SIZED.withTurtle("x", text))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining("cannot bind ?x");
    }

    @Test
    void numberSignsAndSpacesWithinATermAreKept() {
        Map<String, Object> values = Map.of(
                ":small\\#2",
                new Iri(NS + "small#2"),
                ":it\\'s",
                new Iri(NS + "it's"),
                "<" + NS + "small>",
                new Iri(NS + "small"),
                "\" a \\\"#2 \"",
                " a \"#2 ",
                "'''a\n''#2'''",
                "a\n''#2",
                "''",
                "",
                "'#2' @de-CH",
                Literal.inLanguage("#2", "de-CH"),
                "'#2' ^^ <" + NS + "type>",
                Literal.of("#2", new Iri(NS + "type")),
                "-.5",
                new BigDecimal("-0.5"));

        values.forEach((text, value) -> assertThat(SIZED.withTurtle("x", text)).isEqualTo(SIZED.with("x", value)));
    }

    @Test
    void longestStringIsBound() {
        String text = "#".repeat(Tag.BYTES_MAX - 2);

        assertThat(SIZED.withTurtle("x", "'" + text + "'")).isEqualTo(SIZED.with("x", text));
    }

    @Test
    void configuredValueMayHaveSpaceAroundItButNoComment() {
        assertThat(SIZED.withTurtle(Map.of("x", " 2\n"))).isEqualTo(SIZED.with("x", 2));
        assertThatThrownBy(() -> SIZED.withTurtle(Map.of("x", ":small#2"))).hasMessageContaining("not one Turtle term");
    }

    @ParameterizedTest
    @ValueSource(strings = {"small#2", "small.", "a/../b?c", "a%20b", "größer", "it's"})
    void iriKeepsAnEndUsersText(String text) {
        SparqlSelector selector = SIZED.with("x", new Iri(NS + text));

        assertThat(selector.terms()).containsExactlyInAnyOrder(NS + "size", NS + text);
        assertThat(SIZED.withTurtle(selector.values())).isEqualTo(selector);
    }

    @Test
    void acceptedNameLosesNothingButItsEscapes() {
        Random random = new Random(SEED);
        for (int i = 0; i < 5_000; i++) {
            String name = randomText(random);
            tryToBind(":" + name)
                    .ifPresent(selector -> assertThat(selector)
                            .as("seed %d: [%s]", SEED, name)
                            .isEqualTo(SIZED.with("x", new Iri(NS + name.replace("\\", "")))));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "1%s", "true%s", "'%s'", "'''%s'''", "'a'%s", "'a'@e%s", "'a'^^:%s"})
    void acceptedLiteralMeansTheSameInADocument(String template) {
        Random random = new Random(SEED);
        for (int i = 0; i < 2_000; i++) {
            String text = template.replace("%s", randomText(random));
            tryToBind(text)
                    .ifPresent(selector -> assertThat(text)
                            .as("seed %d: [%s]", SEED, text)
                            .satisfies(object -> assertThat(parse("[ :size " + object + " ] ."))
                                    .extracting(triple -> SIZED.with("x", triple.getObject()))
                                    .containsExactly(selector)));
        }
    }

    private static List<Triple> parse(String turtle) {
        return RDFParser.fromString(PREFIX + turtle, Lang.TURTLE)
                .errorHandler(ErrorHandlerFactory.errorHandlerNoWarnings)
                .toGraph()
                .find()
                .toList();
    }

    private static String randomText(Random random) {
        return random.ints(random.nextInt(5), 0, ALPHABET.length())
                .mapToObj(index -> ALPHABET.substring(index, index + 1))
                .collect(Collectors.joining());
    }

    private static Optional<SparqlSelector> tryToBind(String text) {
        try {
            return Optional.of(SIZED.withTurtle("x", text));
        } catch (InvalidArgument e) {
            return Optional.empty();
        }
    }
}
