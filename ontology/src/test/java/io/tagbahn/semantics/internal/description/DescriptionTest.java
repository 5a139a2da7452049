// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFDataMgr;
import org.apache.jena.riot.RDFParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which tags a description becomes, and how they are shown. */
public class DescriptionTest {

    public static final String NS = "https://shop.example/ns#";
    public static final String PREFIXES =
            "@prefix : <%s> . @prefix rdf: <%s> . @prefix rdfs: <%s> . @prefix owl: <%s> . @prefix xsd: <%s> .\n"
                    .formatted(NS, Vocabulary.RDF, Vocabulary.RDFS, Vocabulary.OWL, Vocabulary.XSD);

    private static final long SEED = Long.getLong("description.seed", 1);
    private static final String ACME = """
            :acme-pay a :card-payment ;
                :currencies ( :EUR :USD ) ;
                :offers [ :currency :EUR ; :fee 0.25 ], [ a :offer ; :fee 0.4 ] ;
                :plan <#basic> ;
                :settlementDays 1 .

            <#basic> :name "Café \\"<b>\\""@fr .
            """;

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static Description describe(String turtle) {
        return Description.read("acme.ttl", utf8(PREFIXES + turtle));
    }

    public static List<String> tags(String turtle) {
        return describe(turtle).tags().stream().map(Tag::spelling).toList();
    }

    /** Registries store these tags, and callers of other releases read them. */
    @Test
    void encodingNeverChanges() {
        String provider = NS + "acme~d30b2d0a5f08c1fb43aa6-5";
        assertThat(tags(":acme a :payment ; :needs [ a :shipping ], <#plan> ."))
                .map(tag -> tag.replace(provider, "P").replace(NS, ""))
                .containsExactly(
                        "<P-b0> <https://tagbahn.io/ns#type> <shipping>",
                        "<P> <http://www.w3.org/1999/02/22-rdf-syntax-ns#type> <payment>",
                        "<P> <http://www.w3.org/ns/prov#specializationOf> <acme>",
                        "<P> <needs> <P-b0>",
                        "<P> <needs> <P-r%23plan>");
    }

    @Test
    void peopleSeeWhatTheyWrote() {
        List<String> tags = new ArrayList<>(tags(ACME));
        tags.add("eu");
        assertThat(DescriptionText.turtle(tags, Map.of())).contains("@prefix : <" + NS + "> .\n\n" + ACME);
        assertThat(DescriptionText.otherTags(tags)).containsExactly("eu");
        assertThat(describe(ACME).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<>",
                "<#me>",
                "<a>",
                "<../a>",
                "</a>",
                "<./>",
                "<?a=~1>",
                "<urn:a>",
                "<https://a.example:8443>",
                "<https://a.example/>"
            })
    void everyKindOfNameIsRestored(String name) {
        assertThat(describe(name + " a :payment .").toString()).contains(name + " a :payment .");
        assertThat(describe(":acme a :payment ; :uses " + name + " .").toString())
                .contains(":uses " + name + " .");
    }

    @Test
    void providerIsTheNamedResourceOrElseTheDocumentOrElseTheRoot() {
        String both = "<> a :payment . :giro a :payment .";
        assertThat(describe(both).provider().value()).startsWith("urn:tagbahn:provider~");
        for (String name : List.of(":giro", NS + "giro", "<" + NS + "giro>")) {
            assertThat(Description.read("a", utf8(PREFIXES + both), name)
                            .provider()
                            .value())
                    .startsWith(NS + "giro~");
        }
        assertThatThrownBy(() -> Description.read("a", utf8(PREFIXES + both), ":gyro"))
                .hasMessageContainingAll("gyro", "candidates", "giro");
        assertThat(describe(":bank a :bank . :giro a :payment ; :of :bank .")
                        .provider()
                        .value())
                .startsWith(NS + "giro~");
        assertThat(describe("[] a :payment .").tags()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <#a> a :payment . <#b> a :payment .            | the candidates are <#a>, <#b>
            <#a> a :payment ; :p <#b> . <#b> :p <#a> .     | the candidates are <#a>
            :a :settlementDays 1 ; a owl:NamedIndividual . | needs a type
            :a a shop:payment .                            | acme.ttl: line 2
            :a a :payment ; :settlementDays 1              | acme.ttl: line 2
            :a a :payment ; :page <javascript:x> .         | acme.ttl: line 2
            :a a :payment ; :says <<( :a :b :c )>> .       | triple
            """)
    void mistakeIsNamed(String turtle, String message) {
        assertThatThrownBy(() -> describe(turtle))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageStartingWith("acme.ttl: ")
                .hasMessageContaining(message);
    }

    @Test
    void axiomsGetOneWarningAndStatementsAboutOtherIrisNone() {
        String facts =
                ":acme a :payment ; rdfs:label 'Acme' ; owl:deprecated true ; :of :bank . :bank a :bank ; :in :EU .";
        Description description =
                describe(facts + ":acme owl:sameAs :giro . :x owl:equivalentClass [ owl:unionOf ( :y :z ) ] .");
        assertThat(description).isEqualTo(describe(facts));
        assertThat(description.tags()).hasSize(7).allMatch(TagReasoner::isFact);
        assertThat(description.warnings()).singleElement().asString().contains("7 in all", "upload them");
    }

    @Test
    void onlyLikelyMistakesCauseWarningsAboutUnknownTerms() {
        TermClosure closure = TermClosure.of(List.of(
                TestOntologies.turtle(PREFIXES + ":card-payment a owl:Class . :settlementDays a rdf:Property .")));
        assertThat(describe(ACME).tags()).flatMap(tag -> closure.warnings(tag)).isEmpty();
        assertThat(describe(":acme a :barter ; :setlementDays 1 .").tags())
                .flatMap(tag -> closure.warnings(tag))
                .hasSize(2);
    }

    @Test
    void jsonLdNeedsOnlyAVocabulary() {

        String inline = "{\"@vocab\": \"https://schema.org/\"}";
        assertThat(Description.read(
                                "a",
                                utf8("{\"@context\": %s, \"@type\": \"WebAPI\", \"name\": \"Acme Pay\"}"
                                        .formatted(inline)))
                        .tags())
                .hasSize(2);
    }

    @Test
    void encodingOfTheFileDoesNotMatter() {
        String text = (PREFIXES + ACME).replace("\n", "\r\n");
        assertThat(Description.read("A.TTL", utf8("\uFEFF" + text)))
                .isEqualTo(Description.read("other/b.rdf", text.getBytes(StandardCharsets.UTF_16)))
                .isEqualTo(describe(ACME));
    }

    @Test
    @org.junit.jupiter.api.Tag("slow")
    void sizesAreLimited() {
        assertThat(tags(":a a :payment" + " ; :p [ :q [ :r 1 ] ]".repeat(3_333) + " ."))
                .hasSize(Description.STATEMENTS_MAX + 1);
        assertThatThrownBy(() -> describe(":a a :payment" + " ; :p []".repeat(10_000) + " ."))
                .hasMessageContaining("more than 10000 triples");
        assertThatThrownBy(() -> describe(":a a :payment ; :terms '" + "x".repeat(8_192) + "' ."))
                .hasMessageContainingAll("terms", "8192 bytes");
        assertThatThrownBy(() -> describe(":a a :payment ; :p (" + " 0".repeat(2_000) + " ) ."))
                .hasMessageContaining("blank nodes look alike");
    }

    @Test
    void tagsAreEqualExactlyIfTheGraphsAreIsomorphic() {
        compareGraphs(SEED, 24);
    }

    @Test
    @org.junit.jupiter.api.Tag("slow")
    void tagsOfManyMoreGraphsAreEqualExactlyIfTheGraphsAreIsomorphic() {
        compareGraphs(SEED + 24, 300);
    }

    private static void compareGraphs(long firstSeed, int count) {
        List<Lang> syntaxes =
                List.of(Lang.NTRIPLES, Lang.RDFXML, Lang.JSONLD, Lang.TRIG, Lang.TRIX, Lang.RDFJSON, Lang.NQUADS);
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            Random random = new Random(seed);
            List<String> statements = randomStatements(random);
            Model model = model(statements);
            Description description = Description.of(model);
            Collections.shuffle(statements, random);
            StringWriter text = new StringWriter();
            RDFDataMgr.write(text, model(statements), syntaxes.get(Math.floorMod(seed, syntaxes.size())));
            assertThat(Description.read("other", utf8(text.toString())))
                    .as("seed %d", seed)
                    .isEqualTo(description);
            assertThat(model(List.of(description.toString())).isIsomorphicWith(model))
                    .as("seed %d", seed)
                    .isTrue();

            int changed = random.nextInt(statements.size());
            if (statements.get(changed).startsWith("_:")) {
                statements.remove(changed);
            }
            statements.add(randomStatement(random));
            Model other = model(statements);
            assertThat(Collections.disjoint(Description.of(other).tags(), description.tags()))
                    .as("seed %d", seed)
                    .isEqualTo(!other.isIsomorphicWith(model));
        }
    }

    /** Permutations give every node the same degrees, so that its neighbours alone cannot tell it from the others. */
    private static List<String> randomStatements(Random random) {
        List<String> statements = new ArrayList<>(List.of(":acme a :payment ."));
        List<Integer> nodes = new ArrayList<>(IntStream.range(0, 8).boxed().toList());
        nodes.forEach(node -> statements.add(":acme :has _:n" + node + " ."));
        for (int round = random.nextInt(3); round > 0; round--) {
            Collections.shuffle(nodes, random);
            nodes.forEach(node -> statements.add("_:n" + node + " :p _:n" + nodes.get(node) + " ."));
        }
        for (int extra = random.nextInt(3); extra > 0; extra--) {
            statements.add(randomStatement(random));
        }
        return statements;
    }

    private static String randomStatement(Random random) {
        List<String> ends = List.of(
                ":p _:n" + random.nextInt(8),
                "a :offer",
                ":q 1",
                ":q '1'",
                ":q '1'@en",
                ":q ( 1 [] 1 )",
                ":q [ :q [] ]");
        return "_:n" + random.nextInt(8) + " " + ends.get(random.nextInt(ends.size())) + " .";
    }

    /** Each parse gives the blank nodes new labels. */
    public static Model model(List<String> statements) {
        Model model = ModelFactory.createDefaultModel();
        RDFParser.fromString(PREFIXES + String.join("\n", statements), Lang.TURTLE)
                .parse(model);
        return model;
    }

    @Test
    @org.junit.jupiter.api.Tag("slow")
    void mutatedDocumentsAndTagsAreReadOrRejectedCleanly() {
        List<String> valid = tags(ACME);
        for (long seed = SEED; seed < SEED + 1_000; seed++) {
            Random random = new Random(seed);
            List<String> tags = valid.stream()
                    .map(tag -> random.nextInt(4) == 0 ? mutate(tag, random) : tag)
                    .toList();
            assertThat(DescriptionText.turtle(tags, Map.of()))
                    .as("seed %d", seed)
                    .isPresent();
            tags.forEach(DescriptionText::withOriginalNames);
            Description description;
            try {
                description = describe(mutate(ACME, random));
            } catch (InvalidArgument e) {
                assertThat(e.getMessage())
                        .as("seed %d", seed)
                        .startsWith("acme.ttl: ")
                        .doesNotContain(".invalid");
                continue;
            }
            assertThat(new WholeDescriptions(description.tags().stream()
                                    .map(Tag::spelling)
                                    .toList())
                            .diagnostics())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    private static String mutate(String text, Random random) {
        List<String> pieces = List.of(
                "", "[]", "()", "<>", "~", "%", "%00", "-b0", "-r", "/", "#", " a ", ";", ".", "\"", "9", "^^<t>");
        int at = random.nextInt(text.length());
        return new StringBuilder(text)
                .replace(at, at + random.nextInt(4), pieces.get(random.nextInt(pieces.size())))
                .toString();
    }
}
