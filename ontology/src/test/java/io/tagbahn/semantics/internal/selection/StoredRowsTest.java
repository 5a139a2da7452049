// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.reasoning.IncrementalReasoner;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new value selects from stored rows, and nothing but the cost shows it. */
class StoredRowsTest {

    private static final int SEEDS = Integer.getInteger("rows.seeds", 20);
    private static final int PROVIDERS = 8;
    private static final long MEMORY = 1L << 30;
    private static final String CHEAPEST = "?provider :fee ?fee ; :upTo ?max FILTER (?amount <= ?max)";

    private static Budget budget() {
        return new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));
    }

    private static List<String> factsOf(String turtle) {
        return Description.read("provider.ttl", turtle.getBytes(StandardCharsets.UTF_8)).tags().stream()
                .map(Tag::spelling)
                .toList();
    }

    private static TagReasoner reasonerOf(Reasoning reasoning) {
        return new TagReasoner(
                        reasoning.setup(),
                        List.of(TestOntologies.turtle(RandomComparisons.ONTOLOGY)),
                        OntologyScope.EVERYTHING)
                .querying(PredicateSet.ALL);
    }

    @Test
    void providersRanksAndDiagnosticsEqualThoseOfAFullRunWhileDescriptionsChange() {
        Coverage seen = new Coverage();
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            RandomComparisons source = new RandomComparisons(random);
            TagReasoner reasoner =
                    reasonerOf(seed % 5 == 4 ? RandomDescriptions.reasoning("@include <RDFS> .") : Reasoning.rdfs());
            List<IncrementalReasoner> twins =
                    List.of(new IncrementalReasoner(Duration.ZERO), new IncrementalReasoner(Duration.ZERO));
            Map<Integer, List<String>> described = new HashMap<>();
            List<SparqlSelector> queries = IntStream.range(0, 6)
                    .mapToObj(i -> SparqlSelector.parse(source.query()))
                    .toList();
            for (int changed : List.of(PROVIDERS, 3)) {
                Map<String, Boolean> changes = new HashMap<>();
                for (int provider = 0; provider < changed; provider++) {
                    described.getOrDefault(provider, List.of()).forEach(fact -> changes.put(fact, false));
                    described.put(provider, factsOf(source.description(provider)));
                    described.get(provider).forEach(fact -> changes.put(fact, true));
                }
                List<FactGraph> graphs = twins.stream()
                        .map(twin ->
                                twin.conclude(reasoner, /* withGraph= */ true, changes, kept -> MemoryBudget.UNLIMITED))
                        .map(conclusions -> conclusions.graph().orElseThrow())
                        .toList();
                for (SparqlSelector query : queries) {
                    compare("seed " + seed, query, source, graphs.get(0), graphs.get(1), seen);
                }
            }
            twins.forEach(IncrementalReasoner::close);
        }
        assertThat(seen.filtered).isGreaterThan(seen.selections / 5);
        assertThat(seen.withTies).isGreaterThan(seen.filtered / 10);
        assertThat(seen.withRanks).isGreaterThan(seen.filtered / 10);
        assertThat(seen.byIris).isGreaterThan(seen.filtered / 20);
        assertThat(seen.byLiterals).isGreaterThan(seen.filtered / 20);
        assertThat(seen.byCalculations).isGreaterThan(seen.filtered / 100);
        assertThat(seen.withMixedKinds).isPositive();
        assertThat(seen.withMismatches).isPositive();
    }

    /** Counts the cases that the random queries have reached. */
    private static final class Coverage {
        int selections;
        int filtered;
        int withTies;
        int withRanks;
        int withMixedKinds;
        int withMismatches;
        int byIris;
        int byLiterals;
        int byCalculations;
    }

    private static void compare(
            String seed,
            SparqlSelector query,
            RandomComparisons source,
            FactGraph graph,
            FactGraph neverStored,
            Coverage seen) {
        SparqlSelector selector = query;
        SparqlSelector unsplit = withoutSteps(query);
        for (int i = 0; i < 32; i++) {
            for (String name : List.of("a", "b", "c", "d")) {
                boolean isNew = i == 0 || !name.equals("b") || i > 24;
                if (isNew && query.text().matches("(?s).*\\?" + name + "\\b.*")) {
                    String value = name.equals("d") ? source.place() : source.value();
                    selector = selector.withTurtle(name, value);
                    unsplit = unsplit.withTurtle(name, value);
                }
            }
            Providers expected = neverStored.select(selector, budget());
            Optional<Providers> filtered = graph.filterStoredRows(selector, budget(), Set.of());
            assertThat(List.of(filtered.orElse(expected), select(graph, selector, MEMORY)))
                    .as("%s: %s with %s", seed, query.text(), selector.values())
                    .containsOnly(expected);
            Providers ofArq = neverStored.select(unsplit, budget());
            assertThat(List.of(expected.iris(), expected.ranks(), expected.columns()))
                    .as("%s: %s with %s", seed, query.text(), selector.values())
                    .isEqualTo(List.of(ofArq.iris(), ofArq.ranks(), ofArq.columns()));
            long ranks = expected.ranks().stream().distinct().count();
            boolean isFound = filtered.isPresent() && !expected.iris().isEmpty();
            seen.byIris += isFound && selector.values().containsKey("d") ? 1 : 0;
            seen.byLiterals += isFound && selector.values().containsKey("c") ? 1 : 0;
            seen.byCalculations +=
                    isFound && ranks > 1 && query.text().matches("(?s).*\\?[ab].{0,3} AS \\?(cost|z).*") ? 1 : 0;
            seen.selections++;
            seen.filtered += filtered.isPresent() ? 1 : 0;
            seen.withTies += filtered.isPresent() && ranks < expected.iris().size() ? 1 : 0;
            seen.withRanks += filtered.isPresent() && ranks > 1 ? 1 : 0;
            seen.withMismatches += filtered.toString().contains("the condition") ? 1 : 0;
            seen.withMixedKinds += expected.diagnostics().toString().contains("sort key") ? 1 : 0;
        }
    }

    /** Returns a query with the same meaning, all of whose expressions ARQ evaluates where they are written. */
    private static SparqlSelector withoutSteps(SparqlSelector query) {
        String uses = query.query().stepParameters().stream()
                .map(name -> " FILTER (BOUND(?" + name + "))")
                .collect(Collectors.joining("", "{ {", " } "));
        SparqlSelector unsplit = SparqlSelector.parse(query.text().replaceFirst("\\{", uses));
        assertThat(unsplit.query().stepParameters()).isEmpty();
        return unsplit;
    }

    /** Selects as the client does, but stores at once. */
    private static Providers select(FactGraph graph, SparqlSelector selector, long memory) {
        return graph.select(selector, budget(), Set.of(), () -> tryToStore(graph, selector, memory));
    }

    private static long tryToStore(FactGraph graph, SparqlSelector selector, long memory) {
        Budget budget = budget();
        try {
            graph.store(selector, budget, memory);
        } catch (InvalidArgument e) {
            assertThat(e).hasMessageMatching(".*(too slow|too many rows|outside its outer filter|no index).*");
        }
        return budget.steps();
    }

    private static FactGraph shop(Reasoning reasoning, int providers) {
        return TestFacts.graphOf(
                reasoning,
                List.of(),
                IntStream.range(0, providers)
                        .mapToObj(i -> ":p%1$d a :card ; :fee %1$d ; :upTo %1$d ; :serves :c%1$d .".formatted(i))
                        .toList());
    }

    private static SparqlSelector selector(String where) {
        return SparqlSelector.parse(RandomComparisons.PREFIXES + "SELECT ?provider { " + where + " } ORDER BY ?fee");
    }

    private static void use(FactGraph graph, SparqlSelector query, int times, long memory) {
        IntStream.range(0, times).forEach(amount -> select(graph, query.with("amount", amount), memory));
    }

    private static boolean isStored(FactGraph graph, SparqlSelector query) {
        return graph.filterStoredRows(query.with("amount", 7), budget(), Set.of())
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            ?amount <= ?max                                   ; true
            ?amount > 0 && ?max * 2 >= ?amount && ?fee != 3   ; true
            !BOUND(?max) || ?amount IN (?max, ?fee)           ; true
            ?amount * 2 <= ?max                               ; true
            ?amount <= ?max && ?fee < ABS(?amount)            ; true
            EXISTS { ?provider :fee ?f FILTER (?f < ?amount) } ; false
            """)
    void aConditionRunsOnStoredRowsUnlessItsValueIsInAPattern(String condition, boolean isStored) {
        FactGraph graph = shop(Reasoning.rdfs(), 10);
        SparqlSelector query = selector("?provider :fee ?fee ; :upTo ?max FILTER (" + condition + ")");
        use(graph, query, 3, MEMORY);
        assertThat(isStored(graph, query)).as("after three runs").isFalse();
        use(graph, query, 13, MEMORY);
        assertThat(isStored(graph, query)).isEqualTo(isStored);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider :upTo ?max BIND (?max * ?amount AS ?fee)                                  | true
            ?provider :upTo ?max BIND (?max * ?amount AS ?fee) ?provider a :card                | true
            ?provider :upTo ?max BIND (?max * ?amount AS ?fee) FILTER (?fee > 7)                | true
            ?provider :upTo ?max BIND (COALESCE(?unset, ?max) * ?amount AS ?fee)                | true
            ?provider :upTo ?max BIND (?max * ?amount AS ?fee) ?other :fee ?fee ; a :card       | false
            ?provider :upTo ?max OPTIONAL { ?provider :fee ?f BIND (?f * ?amount AS ?fee) }     | false
            { SELECT ?provider (MIN(?f * ?amount) AS ?fee) { ?provider :fee ?f } GROUP BY ?provider } | false
            """)
    void aCalculationRunsOnStoredRowsUnlessAPatternOrGroupNeedsIt(String where, boolean isStored) {
        FactGraph graph = shop(Reasoning.rdfs(), 10);
        use(graph, selector(where), 16, MEMORY);

        assertThat(isStored(graph, selector(where))).isEqualTo(isStored);
    }

    @Test
    void aRegularExpressionReadsStoredRowsButNotOnTheCallingThread() {
        FactGraph graph = shop(Reasoning.rdfs(), 100);
        SparqlSelector query =
                selector("?provider :fee ?fee ; :upTo [] ; a :card FILTER REGEX('7', STR(?fee + ?amount))");
        Budget first = budget();
        Providers expected = graph.select(query.with("amount", 2), first);
        use(graph, query, 16, MEMORY);
        Budget later = budget();

        assertThat(graph.select(query.with("amount", 2), later)).isEqualTo(expected);
        assertThat(TestFacts.names(expected)).containsExactly("p5");
        assertThat(later.steps()).isLessThan(first.steps() * 3 / 4);
        assertThat(isStored(graph, query)).isFalse();
    }

    @Test
    void theDeepestCalculationRunsOnASmallStack() throws Exception {
        FactGraph graph = shop(Reasoning.rdfs(), 10);
        SparqlSelector query = selector("?provider :upTo ?max BIND (?amount" + " - ?max".repeat(32) + " AS ?fee)");
        use(graph, query, 16, MEMORY);
        FutureTask<Optional<Providers>> call =
                new FutureTask<>(() -> graph.filterStoredRows(query.with("amount", 7), budget(), Set.of()));

        Thread.ofPlatform().stackSize(192 << 10).start(call);

        assertThat(call.get().map(TestFacts::names).orElseThrow()).startsWith("p9", "p8");
    }

    @Test
    void stepsAndMemoryGrowInProportionToTheProviders() {
        SparqlSelector query = selector("?provider :upTo ?max BIND (?max * ?amount AS ?fee)");
        Map<Integer, Long> steps = new HashMap<>();
        for (int providers : List.of(100, 1_000)) {
            FactGraph graph = shop(Reasoning.rdfs(), providers);
            use(graph, query, 16, providers * 20_000L);
            Budget budget = budget();
            assertThat(graph.filterStoredRows(query.with("amount", 7), budget, Set.of()))
                    .isPresent();
            steps.put(providers, budget.steps());
        }

        assertThat(steps.get(1_000)).isLessThanOrEqualTo(10 * Objects.requireNonNull(steps.get(100)));
    }

    @ParameterizedTest
    @CsvSource({"2, 20, true", "2, 100, false", "250, 20, false"})
    void theCallingThreadFiltersOnlyShallowConditionsAndFewValues(int providers, int alternatives, boolean isFiltered) {
        FactGraph graph = shop(Reasoning.rdfs(), providers);
        String condition = String.join(" || ", Collections.nCopies(alternatives, "?amount < ?fee"));
        SparqlSelector query = selector("?provider :fee ?fee FILTER (" + condition + ")");
        use(graph, query, 64, MEMORY);

        assertThat(isStored(graph, query)).isEqualTo(isFiltered);
        assertThat(select(graph, query.with("amount", 0), MEMORY).iris()).hasSize(providers - 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider :serves ?customer ; :fee ?fee                                | true
            ?provider :serves ?customer ; :fee ?fee FILTER (?amount >= ?fee)       | true
            ?provider :fee ?fee OPTIONAL { ?provider :serves ?customer }           | false
            ?provider :serves+ ?customer ; :fee ?fee                               | false
            ?provider :serves ?customer ; :fee ?fee FILTER (isIRI(?customer))      | false
            """)
    void aNewValueInARequiredPatternRunsNoQuery(String where, boolean isStored) {
        FactGraph graph = shop(Reasoning.rdfs(), 100);
        Set<String> customers = IntStream.range(0, 100)
                .mapToObj(i -> "https://shop.example/ns#c" + i)
                .collect(Collectors.toSet());
        SparqlSelector query = where.contains("?amount") ? selector(where).with("amount", 100) : selector(where);

        for (int i = 0; i < 256; i++) {
            SparqlSelector used = query.withTurtle("customer", ":c" + i % 99);
            graph.select(used, budget(), customers, () -> tryToStore(graph, used, MEMORY));
        }

        assertThat(graph.filterStoredRows(query.withTurtle("customer", ":c99"), budget(), customers)
                        .map(TestFacts::names))
                .isEqualTo(Optional.of(List.of("p99")).filter(_ -> isStored));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'a'^^xsd:token       | 'a'                   | ?provider :serves [ :x ?c ]
            'a'                  | 'a'^^xsd:token        | ?provider :serves [ :x ?c ]
            'PT1H'^^xsd:duration | 'PT60M'^^xsd:duration | ?provider :serves :bavaria . :bavaria :x ?c
            """)
    void aLiteralThatOnlySomeSearchesMatchSelectsTheSameProvidersEveryTime(String stated, String value, String where) {
        FactGraph graph = TestFacts.graphOf(
                Reasoning.rdfs(),
                List.of(TestOntologies.turtle(RandomComparisons.PREFIXES + ":bavaria :x " + stated + " .")),
                IntStream.range(0, PROVIDERS)
                        .mapToObj(i -> ":p%1$d a :card ; :fee %1$d ; :serves :bavaria .".formatted(i))
                        .toList());
        SparqlSelector selector = selector(where + " . ?provider :fee ?fee").withTurtle("c", value);

        assertThat(IntStream.range(0, 64).mapToObj(_ -> select(graph, selector, MEMORY)))
                .allSatisfy(found -> assertThat(found.iris()).hasSize(PROVIDERS));
    }

    @Test
    void rowsForOneValueAreStoredIfThoseForAllDoNotFit() {
        FactGraph graph = shop(Reasoning.rdfs(), 100);
        SparqlSelector query = selector(CHEAPEST + " ?provider :serves ?customer");
        long roomForFewRows = 700_000;

        use(graph, query.withTurtle("customer", ":c9"), 1_024, roomForFewRows);

        assertThat(List.of(":c8", ":c9"))
                .map(customer -> query.withTurtle("customer", customer).with("amount", 7))
                .map(selector -> select(graph, selector, roomForFewRows).iris().size() + " "
                        + graph.filterStoredRows(selector, budget(), Set.of()).isPresent())
                .containsExactly("1 false", "1 true");
    }

    @Test
    void decimalStringsAmongNumbersAreStoredInOrder() {
        FactGraph graph = TestFacts.graphOf(List.of(
                ":a a :card ; :fee '10.00' ; :upTo 9 .",
                ":b a :card ; :fee 9.5 ; :upTo 9 .",
                ":c a :card ; :fee 'free' ; :upTo 9 ."));
        use(graph, selector(CHEAPEST), 16, MEMORY);

        assertThat(graph.filterStoredRows(selector(CHEAPEST).with("amount", 1), budget(), Set.of()))
                .map(TestFacts::names)
                .contains(List.of("b", "a", "c"));
    }

    @Test
    void aTermThatOnlyUnreadFactsGainIsNoLongerUnknown() {
        FactGraph graph = shop(Reasoning.rdfs(), 10);
        SparqlSelector query = selector(CHEAPEST + " OPTIONAL { ?provider :fee :later }");
        use(graph, query, 16, MEMORY);
        SparqlSelector selector = query.with("amount", 1);
        Set<String> terms = Set.of("https://shop.example/ns#later");
        assertThat(graph.filterStoredRows(selector, budget(), Set.of())
                        .orElseThrow()
                        .unknownTerms())
                .containsOnlyKeys(terms);

        assertThat(graph.filterStoredRows(selector, budget(), terms)).isEmpty();
        assertThat(graph.select(selector, budget(), terms, () -> {}).unknownTerms())
                .isEmpty();
        assertThat(graph.filterStoredRows(selector, budget(), terms)
                        .orElseThrow()
                        .unknownTerms())
                .isEmpty();
    }

    @Test
    void aQueryThatIsHugeWithoutItsComparisonWastesAboutAsMuchAsItsRunsTake() {
        FactGraph graph = shop(Reasoning.rdfs(), 100);
        SparqlSelector query = selector(
                "?provider :fee ?fee OPTIONAL { ?provider :upTo ?x . ?b :upTo ?y FILTER (?x + ?y < 0) } FILTER (?fee > ?amount)");
        List<Long> wasted = new ArrayList<>();
        long useful = 0;
        for (int amount = 100; amount < 200; amount++) {
            SparqlSelector selector = query.with("amount", amount);
            Budget budget = budget();
            graph.select(selector, budget, Set.of(), () -> wasted.add(tryToStore(graph, selector, MEMORY)));
            useful += budget.steps();
        }
        assertThat(isStored(graph, query)).isFalse();
        assertThat(wasted).hasSize(3);
        assertThat(wasted.stream().mapToLong(Long::longValue).sum()).isLessThan(useful * 3 / 2);
    }

    @Test
    void aLookupInAnIndexIsNotReplacedByAScanOfManyRows() {
        FactGraph graph = shop(Reasoning.rdfs(), 50);
        SparqlSelector query =
                selector("?provider :fee ?fee ; :serves ?c . ?other :serves ?d FILTER (?c = ?one && ?d = ?two)");
        SparqlSelector selector = query.withTurtle("one", ":c1").withTurtle("two", ":c2");
        IntStream.range(0, 4_096).forEach(i -> graph.select(selector, budget(), Set.of(), () -> {}));

        assertThatThrownBy(() -> graph.store(selector, budget(), MEMORY)).hasMessageContaining("too many rows");
    }

    @Test
    void rowsCountTowardTheSizeLimitOfTheReasoner() {
        int size = 100;
        FactGraph graph = null;
        while (graph == null) {
            try {
                graph = shop(Reasoning.rdfs().withLimits(new ReasoningLimits(Duration.ofMinutes(1), size)), 100);
            } catch (InvalidArgument e) {
                assertThat(e.field()).isEqualTo(ReasoningLimits.SIZE);
                size += 100;
            }
        }
        SparqlSelector query = selector(CHEAPEST);
        use(graph, query, 16, MEMORY);

        assertThat(isStored(graph, query)).isFalse();
        assertThat(select(graph, query.with("amount", 98), MEMORY).iris()).hasSize(2);
    }

    @Test
    void busyQueriesKeepTheirRowsAndIdleOnesMakeRoom() {
        FactGraph graph = shop(Reasoning.rdfs(), 100);
        long roomForTwo = 900_000;
        List<SparqlSelector> queries = IntStream.range(0, 3)
                .mapToObj(i -> selector(CHEAPEST + " ".repeat(i)))
                .toList();
        for (int round = 0; round < 20; round++) {
            queries.forEach(query -> use(graph, query, 1, roomForTwo));
        }
        assertThat(queries).map(query -> isStored(graph, query)).containsExactly(true, true, false);

        for (int round = 0; round < 250; round++) {
            queries.subList(1, 3).forEach(query -> use(graph, query, 1, roomForTwo));
        }
        assertThat(queries).map(query -> isStored(graph, query)).containsExactly(false, true, true);
    }
}
