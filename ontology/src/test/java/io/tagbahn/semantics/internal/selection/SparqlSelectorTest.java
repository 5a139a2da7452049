// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ResourceFactory;
import org.apache.jena.sparql.exec.QueryExec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Selectors on the graph of a reasoner, without a registry. */
class SparqlSelectorTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIXES =
            "PREFIX : <" + NS + "> PREFIX rdfs: <" + Vocabulary.RDFS + "> PREFIX xsd: <" + Vocabulary.XSD + ">\n";
    private static final AtomicBoolean IS_LOADED = new AtomicBoolean();

    private static final List<Ontology> SHOP =
            List.of(new OntologyParser().parse(new Iri(NS), RdfFormat.TURTLE, utf8(PREFIXES + """
            :card rdfs:subClassOf :payment . :prefers rdfs:subPropertyOf :accepts .
            :invoice :days 30 . <urn:tagbahn:service:invoices> rdfs:subClassOf :invoice .
            """)));

    private static final List<Description> DESCRIPTIONS = Stream.of(
                    ":a a :card ; :days 1 ; :prefers :EUR ; :offers [ :in :EUR ; :fee 0.40 ], [ :in :USD ; :fee 0.1 ] .",
                    ":b a :payment ; :days 10 ; :accepts :USD ; :offers [ :in :EUR ; :fee 0.2 ] ; :beta true .",
                    ":c a :checkout ; :days 2 ; rdfs:label 'Shop'@en ; :needs [ a :payment ] .")
            .map(turtle -> Description.read("provider.ttl", utf8(PREFIXES + turtle)))
            .toList();

    private static final List<Tag> TAGS = DESCRIPTIONS.stream()
            .flatMap(description -> description.tags().stream())
            .toList();
    private static final TagReasoner.Conclusions UNDER_RDFS = conclude(Reasoning.rdfs());

    /** Notes whether a query has made Jena load it. */
    public static final class Tripwire {
        static {
            IS_LOADED.set(true);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static TagReasoner.Conclusions conclude(Reasoning reasoning) {
        return new TagReasoner(reasoning.setup(), SHOP, OntologyScope.EVERYTHING)
                .querying(PredicateSet.ALL)
                .concludeWithGraph(TAGS.stream().map(Tag::spelling).toList(), MemoryBudget.UNLIMITED);
    }

    private static SparqlSelector selector(String where) {
        return SparqlSelector.parse(PREFIXES + "SELECT ?provider " + where);
    }

    /** The budget allows a thousand reads of the clock. */
    private static MatchResult select(SparqlSelector selector, TagReasoner.Conclusions conclusions) {
        Budget budget = new Budget(
                1_000,
                new AtomicLong()::incrementAndGet,
                Duration.ofNanos(1_000),
                () -> new InvalidArgument("query", "too slow"));
        TagIndex index = TagIndex.of(conclusions.closure(), TAGS)
                .with(List.of(new Iri(NS + "tagged")), List.of())
                .withNames("invoices"::equals);
        Providers providers = conclusions.graph().orElseThrow().select(selector.requireComplete(), budget);
        MatchResult found = index.select(providers, Integer.MAX_VALUE);
        List<String> diagnostics = index.diagnose(providers, !found.matches().isEmpty());
        return new MatchResult(found.matches(), diagnostics, found.nearMisses(), found.serviceNames());
    }

    private static String names(SparqlSelector selector) {
        return select(selector, UNDER_RDFS).matches().stream()
                .map(match -> match.tag().replaceAll("^[^#]*#|~.*", ""))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            { ?provider a ?x }                                                          | :payment    | a b
            { ?provider :accepts ?x }                                                   | :EUR        | a
            { ?provider :offers/:fee ?x }                                               | 0.400       | a
            { ?provider :offers [ :in ?x ; :fee 0.40 ] }                                | :EUR        | a
            { ?provider :beta ?x }                                                      | true        | b
            { ?provider rdfs:label ?l FILTER (UCASE(?l) = ?x) }                         | "SHOP"@en   | c
            { ?provider :days ?d FILTER (?d >= ?x) } ORDER BY DESC(?d) LIMIT 1          | "2"^^xsd:int | invoices b c
            { ?provider :days ?d } ORDER BY ABS(?d - ?x)                                | 9           | b c a invoices
            { ?provider :offers [ :in ?x ; :fee ?fee ] } ORDER BY ?fee                  | :EUR        | b a
            { ?provider a ?x ; :offers/:fee ?fee } ORDER BY ?fee                        | :payment    | a b
            { ?provider a :payment FILTER NOT EXISTS { ?provider :accepts ?x } }        | :EUR        | b
            { ?provider a :payment FILTER EXISTS { ?provider :days ?d FILTER (?d > ?x) } } | 5        | b
            { ?provider a :payment MINUS { ?provider :accepts+ ?x } }                   | :USD        | a
            { ?provider a :payment OPTIONAL { ?provider :days ?d FILTER (?d < ?x) } } ORDER BY ?d | 5 | a b
            { ?provider :days ?d BIND (?d * ?x AS ?e) FILTER (?e = 20) }                | 2           | b
            { { SELECT * { ?provider :days ?d FILTER (?d > ?x) } ORDER BY ?d LIMIT 1 } } | 1          | c
            { ?provider :offers/:fee ?f } GROUP BY ?provider HAVING (MIN(?f) < ?x) (COUNT(*) > ?x) | 1 | a
            { ?provider :offers/:fee ?f } GROUP BY ?provider ORDER BY SUM(?f * ?x)      | 2           | b a
            { VALUES ?provider { :tagged :card } FILTER (?x) }                          | true        | a tagged
            { ?provider a :payment FILTER (?x != "de") }                                | "en"^^xsd:language | a b
            { ?provider :beta true BIND (?x AS ?y) FILTER STRSTARTS(?y, "D"^^xsd:NCName) } | "DE-1"^^xsd:token | b
            { ?provider :beta true FILTER (STRDT(?x, xsd:token) < "b") }                | "a"         | b
            { ?provider :beta true . ?x :within* :nowhere }                             | :nowhere    | b
            { ?provider :beta true FILTER EXISTS { ?x :within? :nowhere } }             | :nowhere    | b
            """)
    void valueIsBoundInEveryPartOfAQuery(String where, String value, String expected) {
        assertThat(names(selector(where).withTurtle("x", value))).isEqualTo(expected);
    }

    @Test
    void javaValuesAreTermsAndNeverQueryText() {
        SparqlSelector any = selector("{ ?provider ?property ?x }");

        assertThat(List.of(new Iri(NS + "EUR"), URI.create(NS + "EUR"), ResourceFactory.createResource(NS + "EUR")))
                .allSatisfy(eur -> assertThat(any.with("?x", eur)).isEqualTo(any.withTurtle("x", ":EUR")));
        assertThat(any.with("x", new BigDecimal("0.40"))).isEqualTo(any.withTurtle("x", "0.4"));
        assertThat(names(any.with("x", 1).with("x", 10L))).isEqualTo("b");
        assertThat(names(any.with("x", "\" } UNION { ?provider ?p ?o } #"))).isEmpty();
        assertThat(any.with("x", 2)).hasToString("SELECT ?provider { ?provider ?property ?x } with x=…");
        assertThatThrownBy(() -> any.with("x", List.of())).hasMessageContaining("not an IRI or a literal");
        assertThatThrownBy(() -> any.with("x", "x".repeat(Tag.BYTES_MAX))).hasMessageContaining("longer than");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SELECT ?p { ?p a ?provider }                                           | must select the variable ?provider
            SELECT ?provider { ?p a :card }                                        | no pattern has that variable
            ASK { ?provider a :card }                                              | must be a SELECT query
            SELECT * FROM <urn:other> { ?provider a :card }                        | FROM is not supported
            SELECT * { ?provider a :card FILTER EXISTS { SERVICE <urn:x> {} } }    | SERVICE is not supported
            SELECT * { GRAPH ?g { ?provider a :card } }                            | GRAPH is not supported
            SELECT * { ?provider a :card } OFFSET 1                                | OFFSET is not supported
            SELECT * { ?provider a :card } ORDER BY <java:example.Function>(1)     | is not supported
            SELECT * { ?provider :days ?d FILTER (?d < ?days) }                    | ?days has no value
            SELECT * { ?provider :days ?d } ORDER BY ?fee                          | ?fee has no value
            SELECT * { ?provider a shop:card }                                     | line 2, column 24: the prefix
            """)
    void errorNamesTheFileAndTheCause(String query, String cause) {
        assertThatThrownBy(() ->
                        SparqlSelector.parse("my.rq", utf8(PREFIXES + query)).requireComplete())
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll("my.rq", cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dayz | 2                  | did you mean ?days?
            set  | 2                  | sets it with AS or VALUES
            days | EUR                | not one Turtle term
            days | shop:EUR           | not one Turtle term
            days | 1 2                | not one Turtle term
            days | ?other             | not one Turtle term
            days | _:b                | not one Turtle term
            days | ''                 | not one Turtle term
            days | "two"^^xsd:integer | ill-typed
            """)
    void badValueIsRefused(String variable, String value, String cause) {
        assertThatThrownBy(() ->
                        selector("{ ?provider :days ?days BIND (1 AS ?set) }").withTurtle(variable, value))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll("?" + variable, cause);
    }

    @Test
    void fileMayHaveAnyUsualEncodingButNotAnySize() {
        String text = selector("{ ?provider a :card }").text();
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(SparqlSelector.parse("my.rq", ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(charset)))
                    .isEqualTo(SparqlSelector.parse(text));
        }
        for (String where :
                List.of("{ ?provider a :card }" + " ".repeat(SparqlSelector.BYTES_MAX), "{".repeat(60_000))) {
            assertThatThrownBy(() -> selector(where)).isInstanceOf(InvalidArgument.class);
        }
    }

    @Test
    void predicateLoadsNoClass() {
        String iri = "java:" + Tripwire.class.getName();

        assertThat(names(selector("{ ?provider <" + iri + ">+ 1 }"))).isEmpty();
        assertThat(names(selector("{ ?provider ?x 1 }").with("x", new Iri(iri))))
                .isEmpty();
        assertThat(IS_LOADED).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { ?provider ?a [] . [] ?d [] . [] ?g [] . [] ?j ?k . ?k :none+ ?provider }            | too slow
            { ?provider :days [] FILTER REGEX("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", "(.*a){30}b") } | too slow
            { ?provider ?a [] . [] ?d [] }                                                       | rows in memory
            """)
    void costlyQueryIsStopped(String where, String cause) {
        assertThatThrownBy(() -> names(selector(where)))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining(cause);
    }

    @Test
    void likelyMistakesGetDiagnostics() {
        assertThat(select(selector("{ ?provider a :paymnet ; :ofers/:fee 1 }"), UNDER_RDFS)
                        .diagnostics())
                .map(text -> text.replaceAll(".*did you mean ", ""))
                .containsExactly(NS + "offers?", NS + "payment?");
        assertThat(select(selector("{ ?provider a :payment FILTER (?provider != :tagged) }"), UNDER_RDFS)
                        .diagnostics())
                .isEmpty();
        assertThat(select(selector("{ ?provider a :payment FILTER (?provider != :a) }"), UNDER_RDFS)
                        .diagnostics())
                .isEmpty();
        assertThat(select(selector("{ [] :offers ?provider }"), UNDER_RDFS).diagnostics())
                .singleElement()
                .asString()
                .contains("no host offers");
        assertThat(select(selector("{ ?provider a :payment }"), conclude(rules("")))
                        .diagnostics())
                .singleElement()
                .asString()
                .contains("@include <RDFS>");
    }

    private static Reasoning rules(String include) {
        return Reasoning.rules(
                "my.rules",
                utf8("@prefix : <" + NS + "> .\n" + include + "\n[(?p :takes ?c) <- (?p :offers ?o) (?o :in ?c)]"));
    }

    @Test
    void inferReturnsTheOntologiesTheFactsAndTheConclusions() {
        Model model = rules("@include <OWLMicro>.").infer(SHOP, DESCRIPTIONS);

        assertThat(QueryExec.graph(model.getGraph())
                        .query(PREFIXES + "ASK { :invoice :days 30 . "
                                + DESCRIPTIONS.get(0).provider().ntriples()
                                + " a :payment ; :days 1 ; :accepts :EUR ; :takes :USD }")
                        .ask())
                .isTrue();
        assertThat(model.listStatements().toList().toString()).doesNotContain("urn:x-hp-");
    }

    @Test
    @org.junit.jupiter.api.Tag("slow")
    void damagedQueryOrValueRunsOrIsRefused() {
        long seed = Long.getLong("selectors.seed", 1);
        Random random = new Random(seed);
        String query =
                "{ ?provider :offers/:fee ?f OPTIONAL { ?provider :days ?d } FILTER (?f < ?x || REGEX(STR(?d), '1+')) } GROUP BY ?provider ORDER BY DESC(MAX(?f)) LIMIT 2";
        for (int i = 0; i < 3_000; i++) {
            StringBuilder where = new StringBuilder(query);
            StringBuilder value = new StringBuilder("'0.3'^^xsd:decimal");
            StringBuilder damaged = i % 3 == 0 ? value : where;
            int from = random.nextInt(damaged.length());
            damaged.replace(from, from + random.nextInt(12), Character.toString(random.nextInt(128)));
            assertThat(catchThrowable(() -> names(selector(where.toString()).withTurtle("x", value.toString()))))
                    .as("seed %d: %s", seed, damaged)
                    .matches(error -> error == null || error instanceof InvalidArgument);
        }
    }
}
