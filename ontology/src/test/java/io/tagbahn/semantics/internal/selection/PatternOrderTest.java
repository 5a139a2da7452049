// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.reasoning.IncrementalReasoner;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The work of a query, counted in the steps of its budget, among providers that it does not select. */
@org.junit.jupiter.api.Tag("extended")
class PatternOrderTest {

    private static final String PREFIX = "PREFIX : <https://shop.example/ns#> ";
    private static final List<FactGraph> FEW = graphsAmong(20);
    private static final List<FactGraph> MANY = graphsAmong(300);

    /** Returns the graph of a run over all facts, and that of local reasoning. */
    private static List<FactGraph> graphsAmong(int others) {
        List<String> descriptions = IntStream.range(-5, others)
                .mapToObj(i -> ":p%s a :service, %s ; :offers [ :currency :EUR ; :fee %s %s ] ."
                        .formatted(i, i < 0 ? ":payment" : ":shipping", 10 + i, i < 0 ? "; :instant true" : ""))
                .toList();
        Map<String, Boolean> facts = descriptions.stream()
                .flatMap(turtle ->
                        Description.read("p.ttl", (PREFIX + turtle).getBytes(StandardCharsets.UTF_8)).tags().stream())
                .collect(Collectors.toMap(Tag::spelling, tag -> true));
        TagReasoner reasoner = new TagReasoner(Reasoning.rdfs().setup(), List.of(), OntologyScope.EVERYTHING)
                .querying(PredicateSet.ALL);
        return List.of(
                TestFacts.graphOf(descriptions),
                new IncrementalReasoner(Duration.ZERO)
                        .conclude(reasoner, true, facts, kept -> MemoryBudget.UNLIMITED)
                        .graph()
                        .orElseThrow());
    }

    private static long checksOfBudget(FactGraph graph, String where) {
        AtomicLong clock = new AtomicLong();
        Budget budget = new Budget(
                100_000, clock::incrementAndGet, Duration.ofDays(1), () -> new InvalidArgument("query", "too slow"));
        Providers found = graph.select(SparqlSelector.parse(PREFIX + "SELECT ?provider {" + where + "}"), budget);
        assertThat(found.iris()).hasSize(5);
        return clock.get();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "?provider a :payment ; :offers [ :currency :EUR ; :fee ?fee ] FILTER isNumeric(?fee)",
                "?offer :fee ?fee FILTER (?fee > 0) ?provider :offers ?offer ; a :payment",
                "?provider a :service ; :offers/:instant ?any",
                "?provider a :payment OPTIONAL { ?provider :offers [ :currency :EUR ; :fee ?fee ] FILTER (?fee > 0) }",
                "{ ?provider :offers/:currency :EUR ; a :payment } UNION { ?provider :offers [] ; a :loan }"
            })
    void otherProvidersAddNoWork(String where) {
        for (int kind = 0; kind < FEW.size(); kind++) {
            assertThat(checksOfBudget(MANY.get(kind), where)).isEqualTo(checksOfBudget(FEW.get(kind), where));
        }
    }
}
