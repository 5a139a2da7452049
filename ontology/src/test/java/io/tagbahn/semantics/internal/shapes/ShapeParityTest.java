// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.shapes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.Description;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.shacl.ShaclValidator;
import org.apache.jena.shacl.Shapes;
import org.apache.jena.shacl.validation.ReportEntry;
import org.apache.jena.shacl.validation.Severity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the verdict on a provider's tags with the one that jena-shacl alone gives its document. */
@Tag("extended")
class ShapeParityTest {

    private static final int SEEDS = Integer.getInteger("shapes.seeds", 150);
    private static final int DESCRIPTIONS = 4;

    /** It states nothing that a target selects, because only a description's own nodes are judged. */
    private static final String TAXONOMY = """
            :Courier rdfs:subClassOf :Carrier . :Bike rdfs:subClassOf :Courier . :Express rdfs:subClassOf :Rate .
            :Island rdfs:subClassOf :Zone . :eu a :Zone ; :code "EU" . :malta a :Island ; :within :eu .
            """;

    @Test
    void tagsGetTheVerdictOfTheirDocument() {
        int refused = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Generator random = new Generator(new Random(seed * 0x9E3779B97F4A7C15L));
            String ontology = TAXONOMY + random.shapes();
            ShapeCheck check = ShapeCheckTest.compile(List.of(ShapeCheckTest.ontology(ontology)));
            assertThat(check.warnings()).as(ontology).isEmpty();
            for (int i = 0; i < DESCRIPTIONS; i++) {
                String provider = random.oneOf(":acme", "<>", "<#me>");
                String document = random.description(provider);
                List<Boolean> expected =
                        ShaclValidator.get()
                                .validate(Shapes.parse(graph(ontology)), graph(ontology + document))
                                .getEntries()
                                .stream()
                                .map(ReportEntry::severity)
                                .map(Severity.Violation::equals)
                                .toList();

                byte[] bytes = (ShapeCheckTest.PREFIXES + document).getBytes(StandardCharsets.UTF_8);
                ShapeCheck.Verdict verdict =
                        check.judge(Description.read("d.ttl", bytes, provider).tags(), Map.of());

                assertThat(List.of(
                                !verdict.violations().isEmpty(),
                                !verdict.warnings().isEmpty()))
                        .as("seed %d: %s%n%s%n%s", seed, verdict, ontology, document)
                        .isEqualTo(List.of(expected.contains(true), expected.contains(false)));
                refused += expected.contains(true) ? 1 : 0;
            }
        }
        assertThat(refused).isBetween(SEEDS * DESCRIPTIONS / 5, SEEDS * DESCRIPTIONS * 4 / 5);
    }

    private static Graph graph(String turtle) {
        return RDFParser.fromString(ShapeCheckTest.PREFIXES + turtle, Lang.TURTLE)
                .base("https://provider.example/d")
                .toGraph();
    }

    private record Generator(Random random) {

        String oneOf(String... choices) {
            return choices[random.nextInt(choices.length)];
        }

        String some(int max, String separator, Supplier<String> next) {
            return Stream.generate(next).limit(1 + random.nextInt(max)).collect(Collectors.joining(separator));
        }

        String property() {
            return oneOf(":p", ":q", ":r");
        }

        /** Tags spell numbers canonically, so no value here has two spellings. */
        String value() {
            return oneOf(
                    "1",
                    "5",
                    "2.50",
                    "5.0",
                    "7.0E0",
                    "'5'",
                    "'abc'",
                    "'Abc'@en",
                    "'x'@de",
                    "true",
                    "'3'^^:kg",
                    "'3'^^xsd:int",
                    "'{}'^^rdf:JSON",
                    "'<b/>'^^rdf:HTML",
                    "'P1D'^^xsd:duration",
                    "'2027-01-01'^^<https://schema.org/Date>",
                    "'2027-01-01'^^xsd:date",
                    "'x'^^xsd:integer",
                    ":eu",
                    ":malta",
                    ":mars",
                    ":part",
                    "()");
        }

        String description(String provider) {
            return provider + " a " + oneOf(":Carrier", ":Courier", ":Bike", ":Shop") + " ; " + facts(provider, 2)
                    + " .\n"
                    + (random.nextBoolean() ? ":part a :Express ; " + facts(provider, 1) + " .\n" : "")
                    + (random.nextBoolean() ? "<#plan> " + facts(provider, 1) + " .\n" : "");
        }

        String facts(String provider, int depth) {
            return some(
                    4,
                    " ; ",
                    () -> property() + " "
                            + switch (random.nextInt(depth == 0 ? 4 : 8)) {
                                case 0 -> oneOf("<#plan>", provider);
                                case 4, 5 ->
                                    "[ " + oneOf("", "a :Rate ; ", "a :Express ; ") + facts(provider, depth - 1) + " ]";
                                case 6 -> "( " + some(3, " ", this::value) + " )";
                                default -> value();
                            });
        }

        String shapes() {
            return some(
                    2,
                    "\n",
                    () -> switch (random.nextInt(8)) {
                                case 0 -> "[] sh:targetSubjectsOf " + property();
                                case 1 -> "[] sh:targetObjectsOf " + property();
                                case 2 -> oneOf(":Courier", ":Rate") + " a rdfs:Class, sh:NodeShape";
                                default -> "[] sh:targetClass " + oneOf(":Carrier", ":Courier", ":Rate");
                            }
                            + " ; " + (random.nextInt(4) == 0 ? constraint(0) : propertyShape(2)) + " .\n");
        }

        String propertyShape(int depth) {
            String path = switch (random.nextInt(12)) {
                case 0 -> "( " + property() + " " + oneOf(":p", ":code", ":within", "rdf:type") + " )";
                case 1 -> "[ sh:inversePath " + oneOf(":p", ":within") + " ]";
                case 2 -> "[ sh:alternativePath ( :p :q ) ]";
                case 3 -> "( " + property() + " [ sh:zeroOrMorePath rdf:rest ] rdf:first )";
                case 4 -> "[ sh:oneOrMorePath " + property() + " ]";
                case 5 -> "rdf:type";
                default -> property();
            };
            String constraint = random.nextInt(3) > 0
                    ? constraint(depth)
                    : oneOf(
                            "sh:minCount 1",
                            "sh:maxCount 1",
                            "sh:uniqueLang true",
                            "sh:lessThan :q",
                            "sh:disjoint :r",
                            "sh:equals :p",
                            "sh:qualifiedValueShape [ sh:class :Rate ] ; sh:qualifiedMinCount 1");
            return "sh:property [ sh:path " + path + " ; " + constraint
                    + oneOf("", "", "", "", " ; sh:severity sh:Warning", " ; sh:deactivated true") + " ]";
        }

        String constraint(int depth) {
            Supplier<String> inner =
                    () -> "[ " + (random.nextBoolean() ? constraint(depth - 1) : propertyShape(depth - 1)) + " ]";
            return switch (random.nextInt(depth <= 0 ? 7 : 10)) {
                case 0 -> "sh:class " + oneOf(":Zone", ":Rate", ":Carrier");
                case 1 ->
                    "sh:datatype "
                            + oneOf(
                                    "xsd:integer",
                                    "xsd:decimal",
                                    "xsd:string",
                                    "xsd:date",
                                    ":kg",
                                    "rdf:langString",
                                    "rdf:JSON",
                                    "rdf:HTML",
                                    "<https://schema.org/Date>");
                case 2 -> "sh:nodeKind " + oneOf("sh:IRI", "sh:BlankNode", "sh:Literal", "sh:BlankNodeOrIRI");
                case 3 -> oneOf("sh:minInclusive 2", "sh:maxExclusive 5.0", "sh:maxLength 9", "sh:languageIn ( 'en' )");
                case 4 ->
                    "sh:pattern "
                            + oneOf(
                                    "'^a'",
                                    "'t#(acme|eu)$'",
                                    "'^[0-9]+$'",
                                    "'^ABC' ; sh:flags 'i'",
                                    "'2.5' ; sh:flags 'q'",
                                    "'^(a|x)b*'");
                case 5 ->
                    random.nextBoolean() ? "sh:hasValue " + value() : "sh:in ( " + some(6, " ", this::value) + " )";
                case 6 ->
                    "sh:not [ sh:not [ sh:closed true ; sh:ignoredProperties ( rdf:type :code :within :p :q ) ] ]";
                case 7 -> oneOf("sh:and", "sh:or", "sh:xone") + " ( " + some(3, " ", inner) + " )";
                default -> oneOf("sh:not ", "sh:node ") + inner.get();
            };
        }
    }
}
