// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static io.tagbahn.semantics.internal.reasoning.TestOntologies.EX;
import static io.tagbahn.semantics.internal.reasoning.TestOntologies.turtle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.reasoner.Reasoner;
import org.apache.jena.reasoner.ReasonerRegistry;
import org.apache.jena.reasoner.rulesys.BasicForwardRuleReasoner;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which tags match with a Jena reasoner, and how they are explained. */
class ReasoningTest {

    private static final String PREFIX = "@prefix : <" + EX + "> .\n";
    private static final String RESTRICTED = """
            :Payment a owl:Class . :Card a owl:Class ; rdfs:subClassOf :Payment .
            :EuroPayment a owl:Class ; owl:equivalentClass [ a owl:Class ; owl:intersectionOf (
                :Payment [ a owl:Restriction ; owl:onProperty :accepts ; owl:hasValue :EUR ] ) ] .
            :Girocard a owl:Class ;
                rdfs:subClassOf :Card , [ a owl:Restriction ; owl:onProperty :accepts ; owl:hasValue :EUR ] .
            :Contactless a owl:Class ; rdfs:subClassOf :Girocard .
            :Voucher a owl:Class ; rdfs:subClassOf [ a owl:Restriction ; owl:onProperty :accepts ; owl:hasValue :EUR ] .
            :till a :Card ; :accepts :EUR .
            """;

    static Reasoning rules(String text) {
        return Reasoning.rules("test.rules", (PREFIX + text).getBytes(StandardCharsets.UTF_8));
    }

    private static TermClosure compile(Reasoning reasoning, String ontology) {
        return reasoning.compile(List.of(turtle(ontology))).compiled();
    }

    private static Model model(String ontology) {
        return ModelFactory.createModelForGraph(turtle(ontology).graph());
    }

    private static boolean isUnder(TermClosure closure, String term, String concept) {
        return closure.isUnder(new Iri(EX + term), new Iri(EX + concept));
    }

    /** Each match as "tag distance [steps]", with local names only. */
    private static List<String> matches(TermClosure closure, String pattern, String... tags) {
        TagIndex index = TagIndex.of(
                closure, Arrays.stream(tags).map(tag -> Tag.parse(expand(tag))).toList());
        return index.match(MatchQuery.of(TagPattern.parse(expand(pattern))).explained()).matches().stream()
                .map(match -> (match.tag() + " " + match.distance() + " " + match.explanation())
                        .replaceAll("<?http://[^#]*#(\\w+)>?", "$1"))
                .toList();
    }

    private static String expand(String text) {
        return text.replaceAll(":(\\w+)", "<" + EX + "$1>");
    }

    @Test
    void restrictionMatchesWithOwlOnlyAndDerivedStepsAreMarked() {
        String[] tags = {":Card", ":Girocard", ":Contactless", ":Voucher", ":till"};
        assertThat(matches(TermClosure.of(List.of(turtle(RESTRICTED))), ":EuroPayment", tags))
                .isEmpty();
        assertThat(matches(compile(Reasoning.rdfs(), RESTRICTED), ":EuroPayment", tags))
                .isEmpty();
        assertThat(matches(compile(Reasoning.owl(), RESTRICTED), ":EuroPayment", tags))
                .containsExactly(
                        "Girocard 1 [Girocard subClassOf EuroPayment # derived]",
                        "till 1 [till type EuroPayment # derived]",
                        "Contactless 2 [Girocard subClassOf EuroPayment # derived, Contactless subClassOf Girocard]");
    }

    @Test
    void owlComparesRestrictionsByPropertyAndFiller() {
        TermClosure closure = compile(Reasoning.owl(), """
                :Coin rdfs:subClassOf :Money . :EUR a :Coin . :prefers rdfs:subPropertyOf :accepts .
                :Paid owl:equivalentClass [ owl:onProperty :accepts ; owl:someValuesFrom :Money ] .
                :OnlyMoney owl:equivalentClass [ owl:onProperty :accepts ; owl:allValuesFrom :Money ] .
                :Slot rdfs:subClassOf [ owl:onProperty :prefers ; owl:someValuesFrom :Coin ] .
                :Euro rdfs:subClassOf [ owl:onProperty :accepts ; owl:hasValue :EUR ] .
                :Meter rdfs:subClassOf [ owl:onProperty :accepts ; owl:allValuesFrom :Coin ] .
                :Mint rdfs:subClassOf [ owl:onProperty :makes ; owl:someValuesFrom :Coin ] .
                """);
        List<String> classes = List.of("Slot", "Euro", "Meter", "Mint");
        assertThat(classes).filteredOn(each -> isUnder(closure, each, "Paid")).containsExactly("Slot", "Euro");
        assertThat(classes)
                .filteredOn(each -> isUnder(closure, each, "OnlyMoney"))
                .containsExactly("Meter");
    }

    @Test
    void rdfsFollowsASubpropertyOfSubClassOf() {
        String ontology = ":kindOf rdfs:subPropertyOf rdfs:subClassOf . :Card :kindOf :Payment .";
        assertThat(matches(compile(Reasoning.rdfs(), ontology), ":Payment", ":Card"))
                .containsExactly("Card 1 [Card subClassOf Payment # derived]");
    }

    @Test
    void rulesDeriveEveryKindOfAxiom() {
        TermClosure closure = compile(rules("""
                [(?a :kindOf ?b) -> (?a rdfs:subClassOf ?b)]
                [(?a :alias ?b) -> (?a owl:sameAs ?b)]
                [(?a :opposite ?b) -> (?a owl:inverseOf ?b)]
                [(?a rdfs:subPropertyOf ?b) <- (?a :refines ?b)]
                [(?a :mutual 'yes') -> (?a rdf:type owl:SymmetricProperty)]
                """), """
                :A :kindOf :B , :C . :B :kindOf :C . :D :alias :C .
                :sells :opposite :soldBy . :rents :refines :sells . :partner :mutual "yes" .
                """);
        assertThat(matches(closure, ":C", ":A", ":D"))
                .containsExactly(
                        "D 0 [D sameAs C # derived]", "A 2 [B subClassOf C # derived, A subClassOf B # derived]");
        assertThat(matches(closure, ":x :soldBy :y", ":y :rents :x")).hasSize(1);
        assertThat(matches(closure, ":x :partner :y", ":y :partner :x")).hasSize(1);
    }

    @Test
    void conclusionAboutABlankNodeReachesTheNamesBelowIt() {
        TermClosure closure = compile(rules("[(?r owl:hasValue :EUR) -> (?r rdfs:subClassOf :Euro)]"), RESTRICTED);
        assertThat(matches(closure, ":Euro", ":Voucher", ":Card"))
                .containsExactly("Voucher 1 [Voucher subClassOf Euro # derived]");
    }

    @Test
    void blankNodesOfDifferentDocumentsStayApart() {
        TermClosure closure = Reasoning.owl()
                .compile(List.of(
                        turtle("urn:a", ":A rdfs:subClassOf [ owl:onProperty :p ; owl:hasValue :x ] ."),
                        turtle("urn:b", ":B owl:equivalentClass [ owl:onProperty :q ; owl:hasValue :y ] .")))
                .compiled();
        assertThat(isUnder(closure, "A", "B")).isFalse();
    }

    static Stream<Reasoner> jenaReasoners() {
        return Stream.of(
                ReasonerRegistry.getRDFSReasoner(),
                ReasonerRegistry.getRDFSSimpleReasoner(),
                ReasonerRegistry.getTransitiveReasoner(),
                ReasonerRegistry.getOWLMicroReasoner(),
                ReasonerRegistry.getOWLMiniReasoner(),
                ReasonerRegistry.getOWLReasoner());
    }

    @ParameterizedTest
    @MethodSource("jenaReasoners")
    void domainRangeAndTopClassesCauseNoMatch(Reasoner reasoner) {
        TermClosure closure = compile(Reasoning.of(reasoner), """
                :Work a owl:Class . :Genre a owl:Class . :Game a owl:Class .
                :genre a owl:ObjectProperty ; rdfs:domain :Work ; rdfs:range :Genre .
                :Game :genre :Horror .
                """);
        String[] tags = {":Game", ":Horror", ":Game :genre :Horror"};
        for (String pattern : List.of(":Work", ":Genre", ":Work :genre *", "* :genre :Genre", RDFS.Resource.getURI())) {
            assertThat(matches(closure, pattern, tags)).as(pattern).isEmpty();
        }
    }

    /** The metered engines are ours in part, so they are compared with the reasoner as Jena runs it. */
    @ParameterizedTest
    @MethodSource("jenaReasoners")
    void conclusionsIncludeThoseOfPlainJena(Reasoner reasoner) {
        Ontology ontology = turtle(RESTRICTED);
        TermClosure closure = Reasoning.of(reasoner).compile(List.of(ontology)).compiled();
        Graph plain = reasoner.bind(ontology.graph());
        List<Triple> expected = Stream.of(RDFS.Nodes.subClassOf, RDF.Nodes.type)
                .flatMap(predicate -> plain.find(Node.ANY, predicate, Node.ANY).toList().stream())
                .filter(triple -> Stream.of(triple.getSubject(), triple.getObject())
                        .allMatch(node -> node.isURI() && node.getURI().startsWith(EX)))
                .toList();
        assertThat(expected)
                .isNotEmpty()
                .allMatch(triple -> closure.isUnder(
                        new Iri(triple.getSubject().getURI()),
                        new Iri(triple.getObject().getURI())));
        assertThat(isUnder(closure, "Voucher", "EuroPayment")).isFalse();
    }

    @Test
    void unsatisfiableClassDoesNotMatchEverything() {
        TermClosure closure = compile(Reasoning.owl(), """
                :Other a owl:Class . :Broken a owl:Class ; rdfs:subClassOf owl:Nothing , :Payment .
                """);
        assertThat(isUnder(closure, "Broken", "Other")).isFalse();
        assertThat(isUnder(closure, "Broken", "Payment")).isTrue();
    }

    @Test
    void axiomsThatTheClosureOmitsAreNotDerivedAgain() {
        TermClosure reserved = compile(Reasoning.owl(), ":A a owl:Class . owl:Thing rdfs:subClassOf :Everything .");
        assertThat(isUnder(reserved, "A", "Everything")).isFalse();
        List<Ontology> foreign = List.of(turtle("http://example.org/other", ":A rdfs:subClassOf :B ."));
        assertThat(isUnder(
                        Reasoning.owl()
                                .compile(foreign, OntologyScope.OWN_NAMESPACE)
                                .compiled(),
                        "A",
                        "B"))
                .isFalse();
        assertThat(isUnder(Reasoning.owl().compile(foreign).compiled(), "A", "B"))
                .isTrue();
    }

    @Test
    void modelIsUsedAsStatedAndInfModelWithItsReasoner() {
        Model model = model(RESTRICTED);
        long size = model.size();
        TermClosure plain = Reasoning.of(model).compile(List.of()).compiled();
        assertThat(isUnder(plain, "Girocard", "Payment")).isTrue();
        assertThat(isUnder(plain, "till", "EuroPayment")).isFalse();
        Model inferred = ModelFactory.createInfModel(ReasonerRegistry.getOWLMicroReasoner(), model);
        TagIndex index =
                TagIndex.of(Reasoning.of(inferred).compile(List.of()).compiled(), List.of(new Iri(EX + "till")));
        Match match = index.match(
                        MatchQuery.of(TagPattern.parse(EX + "EuroPayment")).explained())
                .matches()
                .get(0);
        assertThat(match.derivedSteps())
                .containsExactly("<" + EX + "till> <" + RDF.type.getURI() + "> <" + EX + "EuroPayment>");
        assertThat(model.size()).isEqualTo(size);
    }

    static Stream<Reasoner> reasonersThatTakeASchema() {
        GenericRuleReasoner caching = new GenericRuleReasoner(List.of());
        caching.setTransitiveClosureCaching(true);
        return Stream.of(
                ReasonerRegistry.getTransitiveReasoner(),
                ReasonerRegistry.getRDFSSimpleReasoner(),
                ReasonerRegistry.getRDFSReasoner(),
                ReasonerRegistry.getOWLMicroReasoner(),
                ReasonerRegistry.getOWLMiniReasoner(),
                caching);
    }

    @ParameterizedTest
    @MethodSource("reasonersThatTakeASchema")
    void whateverJenaDerivesWithABoundSchemaMatchesInEveryScope(Reasoner reasoner) {
        Reasoner bound = reasoner.bindSchema(model("""
                :Card rdfs:subClassOf :Payment . :kindOf rdfs:subPropertyOf rdfs:subClassOf . :Debit :kindOf :Card .
                """));
        Ontology data = turtle(EX, ":Giro rdfs:subClassOf :Debit . :Visa :kindOf :Card .");
        List<String> derived = bound.bind(data.graph())
                .find(Node.ANY, RDFS.Nodes.subClassOf, NodeFactory.createURI(EX + "Payment"))
                .mapWith(triple -> triple.getSubject().getURI())
                .filterKeep(iri -> iri.startsWith(EX))
                .toList();
        assertThat(derived).contains(EX + "Card");
        for (OntologyScope scope : OntologyScope.values()) {
            TermClosure closure =
                    Reasoning.of(bound).compile(List.of(data), scope).compiled();
            assertThat(derived).allMatch(iri -> closure.isUnder(new Iri(iri), new Iri(EX + "Payment")), scope.name());
        }
    }

    @Test
    void schemaWithAReasonerOfItsOwnIsRejected() {
        Model schema = ModelFactory.createRDFSModel(model(":Card rdfs:subClassOf :Payment ."));
        GenericRuleReasoner backward = new GenericRuleReasoner(List.of());
        backward.setMode(GenericRuleReasoner.BACKWARD);
        for (Reasoner reasoner : List.of(ReasonerRegistry.getTransitiveReasoner(), backward)) {
            assertThatThrownBy(() -> Reasoning.of(reasoner.bindSchema(schema)))
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContaining("copy the inferences into a plain Model");
        }
    }

    @Test
    void schemaBoundToAReasonerIsUsed() {
        Reasoner bound =
                ReasonerRegistry.getRDFSReasoner().bindSchema(model(":kindOf rdfs:subPropertyOf rdfs:subClassOf ."));
        assertThat(isUnder(compile(Reasoning.of(bound), ":A :kindOf :B ."), "A", "B"))
                .isTrue();
    }

    @Test
    void settingsOfAGenericReasonerAreHonoured() {
        // A forward rule sees the conclusions of a backward rule only if all rules run backward.
        GenericRuleReasoner reasoner = new GenericRuleReasoner(Rule.parseRules(PREFIX + """
                [(?a :q ?b) <- (?a :p ?b)]
                [(?a :q ?b) -> (?a rdfs:subClassOf ?b) (?b :seen ?a)]
                [(:X rdfs:subClassOf :Z) -> (:Saw rdfs:subClassOf :Indirect)]
                """));
        String ontology = ":A :p :B . :X rdfs:subClassOf :Y . :Y rdfs:subClassOf :Z .";
        TermClosure hybrid = compile(Reasoning.of(reasoner), ontology);
        assertThat(isUnder(hybrid, "A", "B") || isUnder(hybrid, "Saw", "Indirect"))
                .isFalse();
        reasoner.setTransitiveClosureCaching(true);
        assertThat(isUnder(compile(Reasoning.of(reasoner), ontology), "Saw", "Indirect"))
                .isTrue();
        reasoner.setMode(GenericRuleReasoner.BACKWARD);
        assertThat(isUnder(compile(Reasoning.of(reasoner), ontology), "A", "B")).isTrue();
    }

    @Test
    void stringBuiltinsWork() {
        TermClosure closure = compile(
                rules("""
                [(?c rdfs:label ?l) regex(?l, '(\\\\w+) card', ?kind) uriConcat(:, ?kind, ?super) -> (?c rdfs:subClassOf ?super)]
                """.replace("(:,", "('" + EX + "',")),
                ":Visa rdfs:label \"Credit card\" . :Cash rdfs:label \"cash\" .");
        assertThat(matches(closure, ":Credit", ":Visa", ":Cash")).hasSize(1);
    }

    @Test
    void reasonerThatCannotBeCheckedIsRejected() {
        Model stacked = ModelFactory.createRDFSModel(ModelFactory.createRDFSModel(model("")));
        assertThatThrownBy(() -> Reasoning.of(
                        new GenericRuleReasoner(Rule.parseRules("[(?a ?p ?b) -> [(?a ?p ?a) <- (?a ?p ?b) now(?a)]]"))))
                .hasMessageContaining("builtin 'now' is not allowed");
        assertThatThrownBy(() -> Reasoning.of(new BasicForwardRuleReasoner(List.of())))
                .hasMessageContaining("BasicForwardRuleReasoner cannot run within limits");
        assertThatThrownBy(() -> Reasoning.of(stacked)).hasMessageContaining("InfModel over another InfModel");
    }

    @Test
    void resultDoesNotDependOnTheOrderOfOntologies() {
        Ontology first = turtle("urn:a", RESTRICTED);
        Ontology second = turtle("urn:b", ":Eur owl:equivalentClass [ owl:onProperty :accepts ; owl:hasValue :EUR ] .");
        Set<List<String>> results = Set.copyOf(Stream.of(List.of(first, second), List.of(second, first))
                .map(all ->
                        matches(Reasoning.owl().compile(all).compiled(), ":Eur", ":Contactless", ":Voucher", ":till"))
                .toList());
        assertThat(results).singleElement().satisfies(found -> assertThat(found).hasSize(3));
    }

    @Test
    void rdfsReadsOtherPredicatesOnceTheyAreSubpropertiesOfAnAxiom() {
        String facts = ":Card :sortOf :Payment . :sortOf rdfs:subPropertyOf :kindOf . :Debit rdfs:subClassOf :Card .";
        assertThat(isUnder(compile(Reasoning.rdfs(), facts), "Debit", "Payment"))
                .isFalse();
        String alias = " :kindOf rdfs:subPropertyOf rdfs:subClassOf .";
        assertThat(isUnder(compile(Reasoning.rdfs(), facts + alias), "Debit", "Payment"))
                .isTrue();
    }

    @Test
    void rdfsStoresNoFactsAboutAnnotations() {
        String labels = IntStream.range(0, 3_000)
                .mapToObj(i -> ":Card rdfs:label 'card " + i + "' .\n")
                .collect(Collectors.joining());
        Reasoning frugal = Reasoning.rdfs().withLimits(new ReasoningLimits(Duration.ofMinutes(1), 6_000));
        assertThat(isUnder(compile(frugal, labels + ":Card rdfs:subClassOf :Payment ."), "Card", "Payment"))
                .isTrue();
    }
}
