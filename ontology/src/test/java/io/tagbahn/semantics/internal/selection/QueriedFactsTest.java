// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.FactCounts;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.vocabulary.RDFS;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reasoner reads only the facts that a selector needs, and the selector cannot tell. */
@org.junit.jupiter.api.Tag("extended")
class QueriedFactsTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIXES = "PREFIX : <%s> PREFIX rdf: <%s> PREFIX rdfs: <%s> PREFIX owl: <%s>\n"
            .formatted(NS, Vocabulary.RDF, Vocabulary.RDFS, Vocabulary.OWL);

    /** In the templates, {@code $p} is a random property, {@code $v} a value and {@code $c} a class. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$([pvc])");

    private static final List<String> AXIOMS = List.of(
            "$p rdfs:subPropertyOf $p .",
            "$p rdfs:subPropertyOf [ rdfs:subPropertyOf $p ] .",
            "$p rdfs:subPropertyOf rdfs:isDefinedBy .",
            "$p a rdfs:ContainerMembershipProperty .",
            "$p owl:equivalentProperty $p .",
            "$p owl:inverseOf $p .",
            "$p a owl:SymmetricProperty .",
            "$p rdfs:domain $c .",
            "$p a owl:InverseFunctionalProperty .",
            "$c owl:equivalentClass [ a owl:Restriction ; owl:onProperty $p ; owl:hasValue 'text' ] .",
            "$v $p 'text' . $v $p 'text' ; $p 1 .",
            "$v a :card ; $p 'text' ; $p 2 ; rdfs:label 'one' ; rdfs:comment 'two' .",
            ":labelled rdfs:label 'only' ; :note 'only' . $c rdfs:label 'three' ; rdfs:seeAlso 'four' .",
            "$c owl:equivalentClass [ a owl:Restriction ; owl:onProperty $p ; owl:hasValue $v ] .");

    private static final List<String> QUERIES = List.of(
            "{ ?provider $p ?x }",
            "{ ?provider $p $v }",
            "{ ?provider a $c }",
            "{ ?provider a :card, ?class } ORDER BY ?class",
            "{ ?provider a rdfs:Resource FILTER (?provider IN (:labelled, $v, $c)) }",
            "{ ?provider rdfs:label ?x }",
            "{ ?provider $p 'text' }",
            "{ ?provider $p ?x FILTER (?x NOT IN (:labelled, :labeled, :note, :notes)) }",
            "{ ?provider a rdf:Property }",
            "{ ?provider rdfs:seeAlso ?x }",
            "{ ?provider rdfs:member ?x }",
            "{ ?provider ?any $v }",
            "{ ?provider ?bound ?x }",
            "{ ?provider ($p|^$p)+/$p? ?x }",
            "{ ?provider !($p|a) $v }",
            "{ ?provider $p* ?x }",
            "{ ?provider ($p?|$p)/^$p* ?x }",
            "{ ?x $p* ?provider . ?y $p ?x }",
            "{ ?provider :p0* ?x OPTIONAL { ?provider :p0* ?x ; $p ?y } }",
            "{ ?provider a :card FILTER NOT EXISTS { ?provider $p ?x } }",
            "{ ?provider a :card MINUS { ?provider $p ?x } }",
            "{ ?provider a :card OPTIONAL { ?provider $p ?x FILTER EXISTS { ?provider $p ?y } } } ORDER BY ?x",
            "{ ?provider a :card BIND (IF(EXISTS { ?provider $p ?x }, 1, 2) AS ?key) } ORDER BY ?key",
            "{ ?provider a :card } ORDER BY (EXISTS { ?provider $p ?x })",
            "{ ?provider a :card } GROUP BY ?provider HAVING (MAX(EXISTS { ?provider $p ?x }))",
            "{ { SELECT ?provider { ?provider $p ?x } } UNION { ?provider $p $v } }",
            "{ ?provider :label1x ?x }");

    private static String fill(String template, Random random) {
        return PLACEHOLDER.matcher(template).replaceAll(found -> ":" + found.group(1) + random.nextInt(7));
    }

    private static SparqlSelector selector(String where) {
        SparqlSelector selector = SparqlSelector.parse(PREFIXES + "SELECT ?provider " + where);
        return where.contains("?bound") ? selector.withTurtle("bound", ":p1") : selector;
    }

    private static Reasoning reasoning(int seed, Random random) {
        String rules = "@prefix : <" + NS + "> .\n" + (seed % 4 == 2 ? "@include <RDFS>.\n" : "")
                + fill("[(?a $p ?b) -> (?a $p ?b)] [(?a $p ?b) noValue(?a :label1) -> (?a rdf:type $c)]", random);
        return switch (seed % 4) {
            case 0 -> Reasoning.rdfs();
            case 1 -> Reasoning.owl();
            default -> Reasoning.rules("random.rules", rules.getBytes(StandardCharsets.UTF_8));
        };
    }

    /** One description lacks a statement that no query reads. */
    private static List<String> facts(Random random) {
        return IntStream.range(0, 6)
                .mapToObj(i ->
                        ":pay%1$s a :card ; :label%1$s :text%1$s ; $p $v ; $p [ $p :v0 ] . :v0 $p $v .".formatted(i))
                .map(template -> (PREFIXES + fill(template, random)).getBytes(StandardCharsets.UTF_8))
                .flatMap(turtle -> Description.read("provider.ttl", turtle).tags().stream())
                .map(Tag::spelling)
                .filter(fact -> !fact.contains("label0"))
                .distinct()
                .toList();
    }

    private static FactGraph graph(TagReasoner reasoner, List<String> facts) {
        return reasoner.concludeWithGraph(facts, MemoryBudget.UNLIMITED).graph().orElseThrow();
    }

    private static Budget budget() {
        return new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));
    }

    @Test
    void answersAndDiagnosticsEqualThoseFromAllFacts() {
        for (int seed = 0; seed < Integer.getInteger("seeds", 8); seed++) {
            Random random = new Random(seed);
            String axioms = AXIOMS.stream()
                    .filter(axiom -> random.nextBoolean())
                    .map(axiom -> fill(axiom, random))
                    .collect(Collectors.joining("\n", ":card a owl:Class .\n", ""));
            TagReasoner reasoner = new TagReasoner(
                    reasoning(seed, random).withTags().setup(),
                    List.of(TestOntologies.turtle(PREFIXES + axioms)),
                    OntologyScope.EVERYTHING);
            List<String> facts = facts(random);
            FactCounts counts = new FactCounts();
            facts.forEach(counts::add);
            FactGraph whole = graph(reasoner.querying(PredicateSet.ALL), facts);

            for (String template : QUERIES) {
                SparqlSelector selector = selector(fill(template, random));
                FactGraph part = graph(reasoner.querying(selector.predicates()), facts);
                assertThat(part.select(selector, budget(), counts.terms(), () -> {}))
                        .as("seed %s: %s under %s", seed, selector, axioms)
                        .isEqualTo(whole.select(selector, budget(), counts.terms(), () -> {}));
            }
        }
    }

    @Test
    void labelsOfAnOntologyAreReadOnlyIfAQueryAsksForThem() {
        Ontology schema = TestOntologies.turtle(PREFIXES
                + IntStream.range(0, 10)
                        .mapToObj(":c%1$d rdfs:subClassOf :card ; rdfs:label 'card %1$d' ."::formatted)
                        .collect(Collectors.joining("\n")));
        TagReasoner reasoner =
                new TagReasoner(Reasoning.rdfs().withTags().setup(), List.of(schema), OntologyScope.EVERYTHING);

        assertThat(Stream.of("{ ?provider a :card }", "{ ?provider a/rdfs:label ?label }"))
                .map(where -> graph(reasoner.querying(selector(where).predicates()), List.of()).graph().stream(
                                Node.ANY, RDFS.Nodes.label, Node.ANY)
                        .count())
                .containsExactly(1L, 10L);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider :p1 ?x                              | p0 p1
            ?provider :p0 ?x                              | p0
            ?provider ?bound ?x                           | p0 p1
            ?provider :p2* :v0                            | p2
            ?provider :p2* ?bound                         | p2
            ?provider :p0/:p2* ?x                         | p0 p2
            ?provider a ?c . ?c :p2* ?d . ?d :p0? ?e      | p0 p2
            ?provider :p2 ?x FILTER (?x != :p3)           | p2
            ?provider ?any ?x                             | p0 p1 p2 p3
            """)
    void otherPredicatesAreNotRead(String where, String expected) {
        Ontology schema = TestOntologies.turtle(PREFIXES + ":p0 rdfs:subPropertyOf :p1 . :p3 rdfs:subPropertyOf :p4 .");
        PredicateSet read = new TagReasoner(Reasoning.rdfs().setup(), List.of(schema), OntologyScope.EVERYTHING)
                .querying(selector("{ " + where + " }").predicates())
                .predicates();

        assertThat(Stream.of("p0", "p1", "p2", "p3").filter(name -> read.test(NS + name)))
                .containsExactly(expected.split(" ", -1));
    }
}
