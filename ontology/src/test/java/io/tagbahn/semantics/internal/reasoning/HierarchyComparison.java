// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.rules.StandardRules;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.RDFSRuleReasoner;
import org.apache.jena.reasoner.rulesys.RDFSRuleReasonerFactory;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.sparql.exec.QueryExec;

/**
 * Compares selectors over random hierarchies with ARQ over Jena's unmodified rule engine. It uses only public types and no test library, so that
 * tests/java-hosts can run it on other versions of Jena.
 */
public final class HierarchyComparison {

    private static final String PREFIXES = """
            PREFIX : <urn:shop:>
            PREFIX rdf: <http://www.w3.org/1999/02/22-rdf-syntax-ns#>
            PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#>
            PREFIX owl: <http://www.w3.org/2002/07/owl#>
            """;
    private static final String RULES = """
            [(?x <urn:shop:p0> ?c) (?c rdfs:subClassOf ?d) -> (?x <urn:shop:serves> ?d)]
            [(?x <urn:shop:p1> ?c) -> (?x rdfs:subClassOf ?c)]
            """;
    private static final int CLASSES = 24;
    private static final List<String> PATTERNS = List.of(
            "?a ?b ?c",
            "?a a CLASS",
            "?a a ?b . ?b rdfs:subClassOf CLASS",
            "CLASS ?a ?b",
            "?a ?b CLASS",
            "CLASS ?a CLASS",
            "?a rdfs:subClassOf ?b . ?b rdfs:subClassOf ?a",
            "?a rdfs:subClassOf+ CLASS",
            "CLASS ^rdfs:subClassOf*/^a ?a",
            "?a a/rdfs:subClassOf* CLASS",
            "?b rdfs:subPropertyOf :p3 . ?a ?b ?c",
            "?a :p0 ?b FILTER NOT EXISTS { ?b rdfs:subClassOf CLASS }");

    /** An ontology cannot redefine a reserved term directly, but it can through these properties. */
    static final String ALIASES = """
            :narrows rdfs:subPropertyOf rdfs:subClassOf . :refines rdfs:subPropertyOf rdfs:subPropertyOf .
            """;

    static final List<String> AXIOMS_WITH_RESERVED_TERMS = List.of(
            ":retired rdfs:subClassOf owl:Nothing .",
            "CLASS rdfs:subClassOf owl:Nothing .",
            "CLASS :narrows owl:Nothing .",
            ":unused rdfs:subPropertyOf owl:Nothing .",
            "owl:Thing rdfs:subClassOf 'anything' .",
            "rdfs:Resource :narrows CLASS .",
            "rdfs:Class :narrows CLASS .",
            "rdfs:subClassOf :refines :p3 .",
            "rdfs:subClassOf :refines <http://www.w3.org/2004/02/skos/core#broader> .",
            "rdfs:subPropertyOf :refines :p3 .",
            "rdf:type :refines :p3 .");

    private final Random random;
    private final int shape;
    private final String furtherAxioms;

    private HierarchyComparison(long seed, String furtherAxioms) {
        this.furtherAxioms = furtherAxioms;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.shape = Math.floorMod(seed, 4);
    }

    public static void main(String[] args) {
        List<String> differences = LongStream.range(0, 4)
                .mapToObj(HierarchyComparison::differences)
                .flatMap(List::stream)
                .toList();
        if (!differences.isEmpty()) {
            throw new AssertionError(differences);
        }
    }

    /** The seed also decides whether the hierarchy is deep, wide, has multiple inheritance or has cycles. */
    static List<String> differences(long seed) {
        HierarchyComparison run = new HierarchyComparison(seed, "");
        return Stream.of(
                        run.compareRdfs(),
                        run.compare(
                                "rules",
                                Reasoning.rules("shop.rules", ("@include <RDFS>.\n" + RULES).getBytes(UTF_8)),
                                List.of(StandardRules.named("rdfs").orElseThrow(), Rule.parseRules(RULES))),
                        run.compare(
                                "owl",
                                Reasoning.owl(),
                                List.of(
                                        StandardRules.named("owlmicro").orElseThrow(),
                                        StandardRules.classification(),
                                        StandardRules.transitivity())))
                .flatMap(List::stream)
                .toList();
    }

    static List<String> differencesOfRdfs(long seed, String axiom) {
        return new HierarchyComparison(seed, ALIASES + axiom).compareRdfs();
    }

    private List<String> compareRdfs() {
        Reasoning rdfs = Reasoning.rdfs();
        List<Rule> ofRdfs = new RDFSRuleReasoner(RDFSRuleReasonerFactory.theInstance()).getRules();
        return compare("rdfs", rdfs, List.of(ofRdfs, StandardRules.transitivity()));
    }

    private String anyClass() {
        return ":c" + random.nextInt(CLASSES);
    }

    private String ontology() {
        StringBuilder turtle = new StringBuilder(PREFIXES);
        for (int i = 1; i < CLASSES; i++) {
            String parents = switch (shape) {
                case 0 -> ":c" + (i - 1);
                case 1 -> ":c" + (i - 1) / 10;
                case 2 -> ":c" + random.nextInt(i) + ", :c" + random.nextInt(i);
                default -> anyClass();
            };
            turtle.append(":c" + i + (random.nextInt(8) == 0 ? " :kindOf " : " rdfs:subClassOf ") + parents + " .\n");
        }
        turtle.append(random.nextBoolean() ? ":kindOf rdfs:subPropertyOf rdfs:subClassOf .\n" : "");
        turtle.append(random.nextBoolean() ? ":p2 rdfs:subPropertyOf rdf:type .\n" : "");
        return turtle + withClasses("""
                :p0 rdfs:subPropertyOf :p2 ; rdfs:domain CLASS ; rdfs:range CLASS . :p2 rdfs:subPropertyOf :p3 .
                CLASS a owl:Class . :thing a CLASS . :some owl:onProperty :p3 ; owl:someValuesFrom CLASS . CLASS rdfs:subClassOf :some .
                """ + furtherAxioms);
    }

    private String withClasses(String text) {
        return Pattern.compile("CLASS").matcher(text).replaceAll(match -> anyClass());
    }

    private List<String> compare(String name, Reasoning reasoning, List<List<Rule>> rules) {
        String turtle = ontology();
        Ontology ontology = new OntologyParser().parse(new Iri("urn:shop:"), RdfFormat.TURTLE, turtle.getBytes(UTF_8));
        TagReasoner reasoner = new TagReasoner(reasoning.setup(), List.of(ontology), OntologyScope.EVERYTHING)
                .querying(PredicateSet.ALL);
        IncrementalReasoner incremental = new IncrementalReasoner(Duration.ofMillis(1));
        Graph stated = RDFParser.fromString(turtle, Lang.TURTLE).toGraph();
        List<FactGraph> versions = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String description = PREFIXES + withClasses(":provider" + i + " a CLASS ; :p0 CLASS, :thing ; :p1 CLASS .");
            Map<String, Boolean> facts = Description.read("provider.ttl", description.getBytes(UTF_8)).tags().stream()
                    .filter(TagReasoner::isFact)
                    .collect(Collectors.toMap(Tag::spelling, tag -> true));
            // A selector sees each provider under its original name.
            facts.keySet()
                    .forEach(fact -> RDFParser.fromString(fact.replaceAll("~d[0-9a-f-]+", "") + " .", Lang.TURTLE)
                            .parse(stated));
            versions.add(incremental
                    .conclude(reasoner, true, facts, kept -> MemoryBudget.UNLIMITED)
                    .graph()
                    .orElseThrow());
        }
        incremental.close();
        Graph expected = inferWithJena(stated, rules);
        expected.remove(Node.ANY, NodeFactory.createURI("http://www.w3.org/ns/prov#specializationOf"), Node.ANY);
        List<String> differences = new ArrayList<>();
        for (String pattern : PATTERNS) {
            // Each row becomes an IRI, which also has the number of times that the row occurs.
            String query = PREFIXES + "SELECT ?provider { { SELECT ?a ?b ?c (COUNT(*) AS ?n) { " + withClasses(pattern)
                    + " OPTIONAL { ?a :never ?b, ?c } } GROUP BY ?a ?b ?c } BIND (IRI(CONCAT('urn:row:', ENCODE_FOR_URI(CONCAT("
                    + "STR(?a), COALESCE(STR(?b), ''), COALESCE(STR(?c), ''), STR(?n))))) AS ?provider) FILTER BOUND(?provider) }";
            Budget budget = new Budget(
                    1_000_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));
            Set<String> found = Set.copyOf(
                    versions.get(2).select(SparqlSelector.parse(query), budget).iris());
            Set<String> wanted = selectWithArq(expected, query);
            Stream.concat(found.stream(), wanted.stream())
                    .filter(row -> found.contains(row) != wanted.contains(row))
                    .limit(1)
                    .forEach(row -> differences.add(
                            name + ": " + pattern + (found.contains(row) ? " adds " : " lacks ") + row));
        }
        return differences;
    }

    private static Graph inferWithJena(Graph stated, List<List<Rule>> rules) {
        GenericRuleReasoner reasoner = new GenericRuleReasoner(rules.stream()
                .flatMap(List::stream)
                .filter(rule -> !"rdfs2".equals(rule.getName()) && !"rdfs3".equals(rule.getName()))
                .collect(Collectors.toCollection(ArrayList::new)));
        reasoner.tablePredicate(Node.ANY);
        Graph copy = ModelFactory.createDefaultModel().getGraph();
        reasoner.bind(stated)
                .find()
                .filterDrop(triple -> triple.toString().matches(".*urn:(tagbahn:reasoning|x-hp).*"))
                .forEach(copy::add);
        return copy;
    }

    private static Set<String> selectWithArq(Graph graph, String query) {
        try (QueryExec execution = QueryExec.graph(graph).query(query).build()) {
            return execution.select().stream()
                    .map(row -> row.get("provider").getURI())
                    .collect(Collectors.toSet());
        }
    }
}
