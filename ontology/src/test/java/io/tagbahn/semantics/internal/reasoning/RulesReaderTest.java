// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.limits.Jena;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.apache.jena.reasoner.rulesys.Rule;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RulesReaderTest {

    private static final String RULES = """
            # A comment with a ' quote and a [ bracket
            @prefix ex: <http://example.org/t#> .
            // Another comment
            [fast: (?m ex:days ?d), le(?d, 2.5)
                -> (?m rdfs:subClassOf ex:Fast)]
            (?m rdfs:label 'café ] # (') -> (?m rdf:type <http://example.org/t#Café>) .
            [(?p ex:mirrors ?q) -> [back: (?a ?p ?b) <- (?b ?q ?a)]]
            -> (ex:a ex:size "1"^^xsd:int).
            """;

    @BeforeAll
    static void startJena() {
        Jena.start();
    }

    private static List<Rule> read(String text) {
        return RulesReader.read("shop.rules", text.getBytes(UTF_8));
    }

    @Test
    void readsWhatJenaReads() {
        assertThat(read(RULES)).hasSize(4).isEqualTo(Rule.parseRules(RULES));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void encodingAndLineEndsDoNotMatter(String charset) {
        for (String mark : charset.equals("UTF-8") ? List.of("", "\uFEFF") : List.of("\uFEFF")) {
            for (String lineEnd : List.of("\n", "\r\n", "\r")) {
                byte[] document = (mark + RULES.replace("\n", lineEnd)).getBytes(Charset.forName(charset));
                assertThat(RulesReader.read("shop.rules", document)).isEqualTo(read(RULES));
            }
        }
    }

    @Test
    void trailingCommentsAndOtherSpacesAreAccepted() {
        assertThat(read("  # note\n[(?a\u00A0rdf:type\t?b) # why\n -> (?b rdf:type ?a)]. // done"))
                .isEqualTo(read("[(?a rdf:type ?b) -> (?b rdf:type ?a)]"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [(?a ex:p ?b)~ -> (?a shop:q ?b)]             | 4 | unknown prefix 'shop:'
            [(?a ex:p ?b)~~ lesThan(?b, 2) -> (?a ex:q ?b)] | 5 | unknown builtin 'lesThan'
            [(?a ex:p ?b) ->~ save(?a)]                   | 4 | unknown builtin 'save'
            [(?a ex:p ?b)~ now(?t) -> (?a ex:q ?t)]       | 4 | builtin 'now' is not allowed
            [(?a ex:p ?b)~ regex(?b, '(') -> (?a ex:q 1)] | 4 | builtin 'regex' has an invalid pattern
            [(?a ex:p ?b) le(?b) -> (?a ex:q ?b)]         | 3 | builtin 'le' takes 2 arguments, not 1
            [(?a ex:p ?b)~ -> (?a ex:q)]                  | 4 | a triple pattern needs 3 terms, but has 2
            [(?a ex:p ?b)~ -> (?a ex:q ?b]                | 4 | '(' is not closed
            [(?a ex:p ?b) -> (?a ex:q ?b)~[-> table(ex:p)] | 3 | '[' is not closed
            [(?a ex:p ?b)) -> (?a ex:q ?b)]               | 3 | ')' has no opening bracket
            [(?a ex:p 'x) -> (?a ex:q ?b)]                | 3 | the quote ' is not closed
            [(?a ex:p ?b) => (?a ex:q ?b)]                | 3 | the rule has no '->' or '<-'
            (?a ex:p ?b) -> (?a ex:q ?b)                  | 3 | expected a rule such as
            [(?x ex:p ?b)~ -> (?x a ?b)]                  | 4 | rules have no keyword 'a'
            [(?a ex:p ?b) (?a ex:q ?b) <- (?a ex:r ?b)]   | 3 | a backward rule needs exactly one triple pattern
            @include <other.rules> .                      | 3 | @include is not allowed
            @INCLUDE file:RDFS                            | 3 | @include is not allowed
            @prefix shop <urn:shop                        | 3 | expected a declaration
            """)
    void brokenFileGivesNameLineAndCause(String rule, int line, String cause) {
        assertThatThrownBy(() -> read("# rules\n@prefix ex: <urn:ex:> .\n" + rule.replace('~', '\n') + "\n"))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageStartingWith("shop.rules: line " + line + ": " + cause);
    }

    @Test
    void includeAfterARuleIsNoDirective() {
        assertThatThrownBy(() -> read("[-> table(rdf:type)] @include <other.rules> -> ."))
                .hasMessageStartingWith("shop.rules: line 1: ")
                .hasMessageNotContaining("not found");
    }

    @Test
    void randomDirectivesAreReadOrRejectedCleanly() {
        List<String> pieces = List.of(" ", " ", "<", ">", "RDFS", "<rdfs>", "p:", ":", ".", "#", "urn:a#", "_");
        for (int seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed);
            StringBuilder text = new StringBuilder(random.nextBoolean() ? "@prefix " : "@include ");
            random.ints(random.nextInt(5), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .forEach(text::append);
            try {
                assertThat(read(text + "\n-> tableAll().")).as("seed %d", seed).isNotEmpty();
            } catch (InvalidArgument e) {
                assertThat(e).as("seed %d", seed).hasMessageStartingWith("shop.rules: line 1: ");
            }
        }
    }

    @Test
    void sizesAreLimited() {
        assertThatThrownBy(() -> read(" ".repeat(RulesReader.BYTES_MAX + 1))).hasMessageContaining("larger than");
        assertThatThrownBy(() -> read("[".repeat(100_000))).hasMessageContaining("nested more than");
        assertThatThrownBy(() -> read("[" + "(?a ?b ?c)".repeat(2_000))).hasMessageContaining("longer than");
        assertThatThrownBy(() -> read("# nothing\n")).hasMessage("shop.rules: the file contains no rules");
        assertThatThrownBy(() -> RulesReader.read("shop.rules", RULES.getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContainingAll("line 6", "UTF-8");
    }

    @Test
    void mutatedFilesAreReadOrRejectedCleanly() {
        String[] pieces = {
            "[",
            "]",
            "(",
            ")",
            "'",
            "\"",
            "\\",
            ".",
            ",",
            "->",
            "<-",
            "\n",
            " ",
            "?",
            "#",
            "@",
            ":",
            "^^",
            "f(",
            "<",
            "_",
            "*",
            "-1",
            "\0",
            "''",
            "@prefix ",
            "\uD83D\uDE00"
        };
        List<Ontology> ontologies = List.of(TestOntologies.turtle(":a :days 1 ; :mirrors :days ."));
        int accepted = 0;
        for (int seed = 0; seed < 3_000; seed++) {
            Random random = new Random(seed);
            StringBuilder text = new StringBuilder(RULES);
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                int at = random.nextInt(text.length());
                text.replace(
                        at,
                        at + random.nextInt(4),
                        random.nextInt(4) == 0 ? "" : pieces[random.nextInt(pieces.length)]);
            }
            try {
                Reasoning reasoning =
                        Reasoning.rules("shop.rules", text.toString().getBytes(UTF_8));
                if (accepted++ % 5 == 0) {
                    reasoning.compile(ontologies);
                }
            } catch (InvalidArgument e) {
                assertThat(e.getMessage())
                        .as("seed %d", seed)
                        .matches("(?s)(shop\\.rules: line \\d+|reasoner: ).*")
                        .doesNotContain("Cannot invoke", "out of bounds", "null");
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ":\n" + text, e);
            }
        }
        assertThat(accepted).isBetween(100, 2_900);
    }
}
