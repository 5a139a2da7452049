// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value of the wrong kind within a negation leaves out its own provider, and no other. */
class NegationDoubtTest {

    /** Only the provider {@code sloppy} has values of the wrong kinds. */
    private static final List<String> DESCRIPTIONS = List.of(
            ":banned a :card ; :embargo :IR ; :risk 9 ; :fee 1 ; :paused true ; :offers [ :in :IR ] ; :bans (:IR :KP) .",
            ":clean a :card ; :embargo :KP ; :risk 1 ; :fee 2 ; :paused false ; :offers [ :in :EU ] ; :bans (:KP) .",
            ":plain a :card ; :fee 3 .",
            ":sloppy a :card ; :embargo 'Iran' ; :risk 'high' ; :fee 'low' ; :paused 'yes' ; :offers [ :in 'IR' ] ;"
                    + " :bans ('IR') .");

    private static final FactGraph SHOP = TestFacts.graphOf(DESCRIPTIONS);

    private static Providers select(String pattern, Map<String, String> values) {
        return TestFacts.select(SHOP, "{ ?provider a :card . " + pattern + " }", values);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FILTER NOT EXISTS { ?provider :embargo :IR }",
                "FILTER (!EXISTS { ?provider :embargo :IR })",
                "MINUS { ?provider :embargo :IR }",
                "MINUS { :IR ^:embargo ?provider }",
                "MINUS { VALUES ?c { :IR :SY } ?provider :embargo ?c }",
                "FILTER NOT EXISTS { ?provider :embargo ?c FILTER (?c = :IR) }",
                "FILTER NOT EXISTS { ?provider :embargo ?c FILTER (?c IN (:IR, :SY)) }",
                "FILTER NOT EXISTS { ?provider :embargo ?c FILTER (!(:IR != ?c)) }",
                "OPTIONAL { ?provider :embargo ?c FILTER sameTerm(?c, :IR) } FILTER (!BOUND(?c))",
                "FILTER NOT EXISTS { ?provider :offers [ :in :IR ] }",
                "FILTER NOT EXISTS { ?provider :offers/:in :IR }",
                "FILTER NOT EXISTS { ?provider :bans/<http://jena.apache.org/ARQ/list#member> :IR }",
                "FILTER NOT EXISTS { ?provider :paused true }",
                "FILTER NOT EXISTS { ?provider :risk ?r FILTER (?r > 5) }",
                "FILTER NOT EXISTS { ?provider :risk ?r FILTER (!(?r <= 5)) }",
                "FILTER NOT EXISTS { ?provider :risk ?r FILTER (xsd:decimal(?r) * 2 > 5) }",
                "FILTER NOT EXISTS { ?provider :risk ?r BIND (?r * 2 AS ?twice) FILTER (?twice > 5) }",
                "FILTER NOT EXISTS { { ?provider :risk 9 } UNION { ?provider :embargo :SY } }",
                "MINUS { ?provider :risk ?r FILTER (?r > 5) }",
                "MINUS { SELECT ?provider { ?provider :risk ?r FILTER (?r > 5) } }"
            })
    void providerInDoubtIsLeftOutAndNamed(String negation) {
        Providers found = select(negation, Map.of());

        assertThat(TestFacts.names(found)).containsExactly("clean", "plain");
        assertThat(found.diagnostics()).singleElement().asString().contains("#sloppy'", "a string", "left out");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            FILTER NOT EXISTS { ?provider :risk ?r FILTER (isNumeric(?r) && ?r > 5) }                 ; clean plain sloppy
            FILTER NOT EXISTS { ?provider :embargo ?c FILTER (isIRI(?c) && ?c = :IR) }                ; clean plain sloppy
            FILTER NOT EXISTS { ?provider :embargo ?c FILTER (?c IN (:IR, 'Syria')) }                 ; clean plain sloppy
            FILTER NOT EXISTS { ?provider :embargo :IR . ?provider :fee 7 }                           ; banned clean plain sloppy
            FILTER NOT EXISTS { ?provider :fee 'free' }                                               ; banned clean plain sloppy
            FILTER NOT EXISTS { OPTIONAL { ?provider :none ?n } FILTER (?n > 5) }                     ; banned clean plain sloppy
            FILTER NOT EXISTS { ?provider :offers ?o FILTER NOT EXISTS { ?o :in :EU } }               ; clean plain
            FILTER NOT EXISTS { :sloppy :risk ?r FILTER (?r > 5) }                                    ; banned clean plain sloppy
            FILTER NOT EXISTS { [] :embargo :SY }                                                     ; banned clean plain sloppy
            ?provider :fee ?fee FILTER NOT EXISTS { [] :fee ?f FILTER (?f < ?fee) }                   ; banned
            ?provider :fee ?fee OPTIONAL { ?rival :fee ?f FILTER (?f < ?fee) } FILTER (!BOUND(?rival)) ; banned
            """)
    void doubtGoesNoFurther(String negation, String expected) {
        assertThat(String.join(" ", TestFacts.names(select(negation, Map.of()))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"?c != :IR", "?c NOT IN (:IR, :SY)", "!BOUND(?c) || :IR != ?c"})
    void nameOfAnIriDoesNotPassAsADifferentValue(String condition) {
        Providers found = select("?provider :offers/:in ?c FILTER (" + condition + ")", Map.of());

        assertThat(TestFacts.names(found)).containsExactly("clean");
        assertThat(found.diagnostics()).singleElement().asString().contains("#sloppy'", "a string");
    }

    @Test
    void providerThatIsLeftOutIsNoRivalEither() {
        FactGraph graph = TestFacts.graphOf(List.of(
                ":cheap a :card ; :fee 1 ; :embargo 'IR' .",
                ":dear a :card ; :fee 2 ; :embargo :KP .",
                ":dearest a :card ; :fee 3 ."));
        String allowed = "FILTER NOT EXISTS { ?provider :embargo :IR } ";
        String rival = "?rival :fee ?f FILTER NOT EXISTS { ?rival :embargo :IR } ";

        for (String cheapest : List.of(
                "FILTER NOT EXISTS { " + rival + "FILTER (?f < ?fee) }",
                "{ SELECT (MIN(?f) AS ?fee) { " + rival + "} }")) {
            assertThat(TestFacts.names(TestFacts.select(graph, "{ ?provider :fee ?fee " + allowed + cheapest + " }")))
                    .containsExactly("dear");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FILTER NOT EXISTS { ?provider :trades/:zone :Asia }                                    | one three two
            FILTER NOT EXISTS { ?provider :trades [ :risk ?r ] FILTER (?r > 5) }                   | one three two
            ?provider :fee ?fee FILTER NOT EXISTS { ?provider :trades/:member/:fee ?f FILTER (?f < ?fee) } | one
            """)
    void wrongValueOfASharedResourceExcludesNobody(String negation, String expected) {
        FactGraph graph = TestFacts.graphOf(List.of(
                ":one a :card ; :fee 1 ; :trades :EUR .",
                ":two a :card ; :fee 2 ; :trades :EUR .",
                ":three a :card ; :fee 'low' ; :trades :EUR .",
                ":bank a :bank ; :issues :EUR . :EUR :zone 'Europe' ; :risk 'low' ; :member :one, :two, :three ."));

        assertThat(String.join(
                        " ", TestFacts.names(TestFacts.select(graph, "{ ?provider a :card . " + negation + " }"))))
                .isEqualTo(expected);
    }

    @Test
    void providerToWhichOthersReferIsStillInDoubt() {
        FactGraph graph = TestFacts.graphOf(List.of(
                ":one a :card ; :partner :hub .",
                ":two a :card ; :partner :hub .",
                ":hub a :card ; :offers [ :in 'IR' ] ."));
        String where = "{ ?provider a :card FILTER NOT EXISTS { ?provider :offers/:in :IR } }";

        assertThat(TestFacts.names(TestFacts.select(graph, where))).containsExactly("one", "two");
        assertThat(TestFacts.select(graph, where, Map.of("provider", ":hub")).iris())
                .isEmpty();
    }

    @Test
    void textThatIsBoundForAnIriLeavesOutEveryProviderThatItMayMean() {
        Providers found = select("FILTER NOT EXISTS { ?provider :embargo ?country }", Map.of("country", "'secret'"));

        assertThat(TestFacts.names(found)).containsExactly("plain", "sloppy");
        assertThat(found.diagnostics())
                .singleElement()
                .asString()
                .contains("?country")
                .doesNotContain("secret");
    }

    @Test
    void quotedNumberIsInDoubtOnlyIfItSpellsTheNumber() {
        FactGraph graph = TestFacts.graphOf(
                List.of(":one a :card ; :tier '1' .", ":two a :card ; :tier '2.0' .", ":three a :card ; :tier 3 ."));

        assertThat(TestFacts.names(TestFacts.select(graph, "{ ?provider :tier [] MINUS { ?provider :tier 2 } }")))
                .containsExactly("one", "three");
    }

    @Test
    void storedRowsLeaveOutTheSameProviders() {
        FactGraph graph = TestFacts.graphOf(DESCRIPTIONS);
        SparqlSelector selector = SparqlSelector.parse(
                        "PREFIX : <https://shop.example/ns#> SELECT ?provider { ?provider a :card"
                                + " FILTER (?provider != ?other) FILTER NOT EXISTS { ?provider :embargo :IR } }")
                .withTurtle("other", ":plain");
        Providers full = graph.select(selector, budget());
        Set<String> terms = Set.of("https://shop.example/ns#plain");
        for (int i = 0; i < 16; i++) {
            graph.select(selector, budget(), terms, () -> graph.store(selector, budget(), 1L << 30));
        }

        assertThat(TestFacts.names(full)).containsExactly("clean");
        assertThat(graph.filterStoredRows(selector, budget(), terms)).contains(full);
    }

    private static Budget budget() {
        return new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));
    }

    @ParameterizedTest
    @CsvSource({":unlimited, capped closed", "0, capped open"})
    void numberAndIriAreNeverMeantAsEachOther(String excluded, String expected) {
        FactGraph graph = TestFacts.graphOf(List.of(
                ":capped a :card ; :limit 5 .", ":closed a :card ; :limit 0 .", ":open a :card ; :limit :unlimited ."));
        String where = "{ ?provider a :card MINUS { ?provider :limit " + excluded + " } }";

        assertThat(String.join(" ", TestFacts.names(TestFacts.select(graph, where))))
                .isEqualTo(expected);
    }
}
