// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.shapes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShapeCheckTest {

    static final String PREFIXES = """
            PREFIX : <http://example.org/t#>
            PREFIX rdf: <http://www.w3.org/1999/02/22-rdf-syntax-ns#>
            PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#>
            PREFIX sh: <http://www.w3.org/ns/shacl#>
            PREFIX xsd: <http://www.w3.org/2001/XMLSchema#>
            """;

    private static final String PRICED =
            ":Priced sh:targetClass :Carrier ; sh:property [ sh:path :price ; sh:minCount 1 ; sh:maxCount 1 ] .";

    static Ontology ontology(String turtle) {
        return TestOntologies.turtle(PREFIXES + turtle);
    }

    static List<Tag> tags(String turtle) {
        return Description.read("d.ttl", (PREFIXES + turtle).getBytes(StandardCharsets.UTF_8))
                .tags();
    }

    private static ShapeCheck check(String turtle) {
        return compile(List.of(ontology(turtle)));
    }

    private static List<String> violations(ShapeCheck check, String description) {
        return check.judge(tags(description), Map.of()).violations();
    }

    @Test
    void errorNamesProviderPropertyValueAndMessageInTheDescriptionsPrefixes() {
        ShapeCheck check = check("""
                :S sh:targetClass :Carrier ;
                   sh:property [ sh:path :price ; sh:maxCount 1 ; sh:message "Un prix."@fr, "Give one price."@en ] .""");
        List<Tag> tags = tags(":acme a :Carrier ; :price 5,95 .");

        assertThat(check.judge(tags, Map.of("ship", TestOntologies.EX)).violations())
                .containsExactly("ship:acme has ship:price 5, 95: Give one price. (sh:maxCount 1)");
        assertThatThrownBy(check.judge(tags, Map.of())::enforce)
                .isInstanceOf(InvalidArgument.class)
                .hasMessage("description: violates the ontologies' shapes: :acme has :price 5, 95: Give one price."
                        + " (sh:maxCount 1)");
    }

    @Test
    void blankNodesOfDifferentOntologiesStayApart() {
        ShapeCheck check = compile(Stream.of(
                        "[] sh:targetClass :Air ; sh:property [ sh:path :zone ; sh:in ( :eu ) ] .",
                        "[] sh:targetClass :Sea ; sh:property [ sh:path :port ; sh:minCount 1 ] .")
                .map(turtle -> new OntologyParser()
                        .parse(
                                new Iri("urn:shapes:" + turtle.contains("Air")),
                                RdfFormat.TURTLE,
                                (PREFIXES + turtle).getBytes(StandardCharsets.UTF_8)))
                .toList());

        assertThat(check.warnings()).isEmpty();
        assertThat(violations(check, ":acme a :Sea ; :port :kiel ; :zone :us ."))
                .isEmpty();
        assertThat(violations(check, ":acme a :Sea .")).containsExactly(":acme has no :port (sh:minCount 1)");
        assertThat(violations(check, ":acme a :Air ; :zone :us .")).hasSize(1);
    }

    @Test
    void mistypedShapeGetsAWarning() {
        String carrier = ":Carrier rdfs:subClassOf :Service . ";

        assertThat(check(carrier + PRICED.replace(":Carrier", ":Carier")).warnings())
                .anyMatch(warning -> warning.contains("did you mean"));
        assertThat(check(carrier + "[] sh:targetclass :Carrier .").warnings())
                .anyMatch(warning -> warning.contains("no target"));
        assertThat(check("PREFIX sh: <https://www.w3.org/ns/shacl#> " + PRICED).warnings())
                .anyMatch(warning -> warning.contains("with http"));
        assertThat(check(carrier + PRICED).warnings()).isEmpty();
    }

    @Test
    void errorInABlankPartShowsThePartAndTheInnerCause() {
        ShapeCheck check = check("""
                :S sh:targetClass :Carrier ; sh:property [ sh:path :rate ; sh:node :Rate ] .
                :Rate sh:property [ sh:path :zone ; sh:in ( :eu :us ) ] .""");

        assertThat(violations(check, "<> a :Carrier ; :rate [ :zone :mars ] ."))
                .containsExactly("the :rate [ :zone :mars ] of the provider has :zone :mars (sh:in ( :eu :us ))");
    }

    @Test
    void lesserSeverityOnlyWarns() {
        ShapeCheck.Verdict verdict = check(PRICED.replace("sh:minCount", "sh:severity sh:Warning ; sh:minCount"))
                .judge(tags(":acme a :Carrier ."), Map.of());

        assertThat(verdict.violations()).isEmpty();
        assertThat(verdict.warnings()).containsExactly(":acme has no :price (sh:minCount 1)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rdfs:subClassOf", "owl:equivalentClass", "skos:broader"})
    void whateverALookupFindsUnderTheTargetClassIsJudged(String link) {
        assertThat(violations(check(PRICED + ":Courier " + link + " :Carrier ."), ":acme a :Courier ."))
                .hasSize(1);
    }

    @Test
    void instancesInTheOntologyAreNotJudged() {
        assertThat(violations(check(PRICED + ":post a :Carrier ."), ":acme a :Carrier ; :price 5 ; :partner :post ."))
                .isEmpty();
    }

    @Test
    void bothSchemesOfSchemaOrgAreOneTerm() {
        ShapeCheck check = check("""
                :S sh:targetClass <https://schema.org/Service> ;
                   sh:property [ sh:path <https://schema.org/name> ; sh:minCount 1 ] .""");

        assertThat(violations(check, ":a a <http://schema.org/Service> ; <http://schema.org/name> 'A' ."))
                .isEmpty();
        assertThat(violations(check, ":a a <http://schema.org/Service> .")).hasSize(1);
    }

    @Test
    void editedTagsAreJudgedButAnIncompleteDescriptionIsNot() {
        List<Tag> edited = new ArrayList<>(tags(":acme a :Carrier ; :price 5 ."));
        Tag price = edited.stream()
                .filter(tag -> tag.spelling().contains("#price"))
                .findFirst()
                .orElseThrow();
        edited.add(Tag.parse(price.spelling().replace("\"5\"", "\"6\"")));
        assertThat(check(PRICED).judge(edited, Map.of()).violations()).hasSize(1);

        edited.removeIf(tag -> tag.spelling().contains("#price"));
        assertThat(check(PRICED).judge(edited, Map.of()).violations()).isEmpty();
    }

    @Test
    void factsOfAnotherDocumentAreReadOnlyIfAShapeNeedsThem() {
        Ontology shapes =
                ontology(":S sh:targetClass :Carrier ; sh:property [ sh:path ( :zone :open ) ; sh:hasValue true ] .");
        Ontology zones = TestOntologies.turtle("urn:zones", ":eu :open true . :mars :open false .");
        Ontology unrelated = TestOntologies.turtle("urn:other", ":eu rdfs:label 'Europe' .");

        ShapeCheck check = compile(List.of(shapes.condensed(), zones, unrelated.condensed()));

        assertThat(violations(check, ":acme a :Carrier ; :zone :eu .")).isEmpty();
        assertThat(violations(check, ":acme a :Carrier ; :zone :mars ."))
                .containsExactly(":acme has :zone/:open false (sh:hasValue true)");
    }

    /** Each of these would refuse the valid description, or would not end, if it ran. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            :Priced sh:sparql [ sh:select "SELECT $this {}" ] .                            | sh:sparql that never runs
            :Priced sh:js [ sh:jsFunctionName "f" ] .                                      | sh:js that never runs
            :Priced sh:not [ sh:sparql [ sh:select "SELECT $this {}" ] ] .                 | sh:not that never runs
            :Priced sh:mincount 1 .                                                        | sh:mincount that never runs
            :Priced sh:minCount 1 .                                                        | has no sh:path
            :Priced sh:or ( [ sh:maxCount 0 ] ) .                                          | has no sh:path
            :Priced sh:uniqueLang true .                                                   | has no sh:path
            :Priced sh:qualifiedValueShape [ sh:class :Zone ] ; sh:qualifiedMinCount 1 .   | has no sh:path
            :Priced sh:node [ sh:path <java:a.B> ; sh:minCount 1 ] .                       | names a function
            :Priced sh:not :Priced .                                                       | recursive
            :Priced sh:node :Other . :Other sh:or ( :Priced ) .                            | recursive
            :Priced sh:pattern "(" .                                                       | invalid regular expression
            :Other sh:target [ sh:select "SELECT ?this {}" ] ; sh:class :None .            | has no target
            :Other sh:targetClass :Carrier ; sh:property [ sh:minCount 1 ] .               | malformed
            :Other sh:targetClass :Carrier ; sh:path :price ; sh:maxCount "none" .         | malformed
            :Other sh:targetClass :Carrier ; sh:in _:l . _:l rdf:first 1 ; rdf:rest _:l .  | malformed
            :Other sh:targetClass :Carrier ; sh:path _:p . _:p sh:inversePath _:p .        | malformed
            :Other sh:targetClass :Carrier ; sh:path ( :price <java:a.B> ) ; sh:minCount 1 . | malformed
            """)
    void whatCannotRunIsReportedAndTheRestStillApplies(String shapes, String warning) {
        ShapeCheck check = check(PRICED + shapes);

        assertThat(check.warnings()).anyMatch(text -> text.contains(warning));
        assertThat(violations(check, ":acme a :Carrier ; :price 5 .")).isEmpty();
        assertThat(violations(check, ":acme a :Carrier .")).hasSize(1);
    }

    @Test
    void slowPatternEndsAtTheLimit() {
        ShapeCheck check =
                check(":S sh:targetClass :Carrier ; sh:property [ sh:path :name ; sh:pattern '^(.*a){30}$' ] .");

        assertThat(violations(check, ":acme a :Carrier ; :name '" + "a".repeat(60) + "!' ."))
                .singleElement()
                .asString()
                .startsWith(":acme cannot be checked within 5000000 steps");
    }

    @Test
    @org.junit.jupiter.api.Tag("extended")
    void shapesThatDoubleAtEachLevelEndAtTheLimit() {
        String levels = IntStream.range(0, 40)
                .mapToObj(i -> ":L%d sh:and ( :L%d :L%d ) .".formatted(i, i + 1, i + 1))
                .collect(Collectors.joining("\n"));

        assertThat(violations(check(":L0 sh:targetClass :Carrier ." + levels), ":acme a :Carrier ."))
                .singleElement()
                .asString()
                .contains("cannot be checked");
    }

    @Test
    @org.junit.jupiter.api.Tag("extended")
    void longestListGetsItsVerdictOnASmallStack() throws Exception {
        ShapeCheck check = check("""
                :S sh:targetClass :Carrier ;
                   sh:property [ sh:path ( :stops [ sh:zeroOrMorePath rdf:rest ] rdf:first ) ; sh:maxExclusive 4998 ] .""");
        List<Tag> tags = tags(IntStream.range(0, Description.STATEMENTS_MAX / 2 - 1)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(" ", ":acme a :Carrier ; :stops ( ", " ) .")));
        FutureTask<ShapeCheck.Verdict> verdict = new FutureTask<>(() -> check.judge(tags, Map.of()));

        new Thread(null, verdict, "small-stack", 256 << 10).start();

        assertThat(verdict.get().violations()).singleElement().asString().endsWith("4998 (sh:maxExclusive 4998)");
    }

    @Test
    @org.junit.jupiter.api.Tag("extended")
    void compilingManyCostlyShapesEndsAtTheLimit() {
        String shapes = IntStream.range(0, 2_000)
                .mapToObj(i -> ":S" + i + " sh:targetClass :Carrier ; sh:in :endless .")
                .collect(Collectors.joining("\n", ":endless rdf:first 1 ; rdf:rest :endless .", ""));

        assertThat(check(shapes).warnings()).hasSize(2_000).allMatch(warning -> warning.contains("too complex"));
    }

    @ParameterizedTest
    @ValueSource(strings = {":kg", "rdf:JSON", "rdf:HTML", "rdf:XMLLiteral", "<https://schema.org/Date>"})
    void datatypeOutsideXmlSchemaIsRecognized(String datatype) {
        ShapeCheck check =
                check(":S sh:targetClass :Carrier ; sh:property [ sh:path :p ; sh:datatype " + datatype + " ] .");

        assertThat(violations(check, ":acme a :Carrier ; :p '3'^^" + datatype + " ."))
                .isEmpty();
        assertThat(violations(check, ":acme a :Carrier ; :p '3' .")).hasSize(1);
    }

    @Test
    void numbersInShapesAreComparedAsTagsSpellThem() {
        ShapeCheck check = check(":S sh:targetClass :Carrier ; sh:property [ sh:path :vat ; sh:in ( 0.10 0.20 ) ] .");

        assertThat(violations(check, ":acme a :Carrier ; :vat 0.20 .")).isEmpty();
    }

    @Test
    @org.junit.jupiter.api.Tag("extended")
    void descriptionAtItsSizeLimitIsJudged() {
        ShapeCheck check = check("""
                :S sh:targetClass :Carrier ; sh:property [ sh:path :rate ; sh:node :Rate ] .
                :Rate sh:property [ sh:path :price ; sh:minCount 1 ; sh:maxCount 1 ; sh:maxInclusive 9000 ;
                    sh:or ( [ sh:datatype xsd:decimal ] [ sh:datatype xsd:integer ] ) ] .""");
        String rates = IntStream.range(0, Description.STATEMENTS_MAX / 2 - 1)
                .mapToObj(i -> " ; :rate [ :price " + i + " ]")
                .collect(Collectors.joining("", ":acme a :Carrier", " ."));

        assertThat(violations(check, rates)).isEmpty();
        assertThat(violations(check, rates.replace(":price ", ":price 9999")))
                .hasSize(ShapeCheck.FINDINGS_MAX)
                .allMatch(line -> line.contains("sh:maxInclusive 9000"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            :price "5.95"                          | "5.95" has the wrong datatype
            :until "2027-01-01"                    | has the wrong datatype
            :days 1.5                              | has the wrong datatype
            :price :cheap                          | is a resource in place of a literal
            :zone "eu"                             | is a literal in place of an IRI
            :zone :antarctica                      | is an unknown value
            :price 5,95                            | is a second value
            :rate [ :days "1" ], [ :days "2" ]     | has the wrong datatype
            :price 5 ; :days 2.0 ; :zone :eu       |
            :zone :islands . :islands :days 3      |
            """)
    void rangesAndFunctionalPropertiesGiveOneWarningEach(String facts, String warning) {
        TermClosure closure = TermClosure.of(List.of(ontology("""
                :Carrier a owl:Class . :Zone a owl:Class . :eu a :Zone .
                :price a owl:FunctionalProperty ; rdfs:range xsd:decimal .
                :until rdfs:range xsd:date . :days rdfs:range xsd:integer . :zone rdfs:range :Zone .""")));

        List<String> messages = closure.warnings(tags(":acme a :Carrier ; " + facts + " .")).stream()
                .map(TagWarning::message)
                .toList();

        if (warning == null) {
            assertThat(messages).isEmpty();
        } else {
            assertThat(messages).singleElement().asString().contains(warning);
        }
    }

    static ShapeCheck compile(List<Ontology> ontologies) {
        return ShapeCheck.of(ontologies, TermClosure.of(ontologies));
    }
}
