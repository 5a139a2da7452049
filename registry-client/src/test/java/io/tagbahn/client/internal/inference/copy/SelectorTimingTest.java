// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.client.TestShop.offer;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.internal.inference.copy.SimulatedInference.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.client.internal.inference.mirror.QueryQueue;
import io.tagbahn.client.internal.inference.reports.RepeatedSelections;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the queries of selectors run, and what is served meanwhile, in virtual time. */
class SelectorTimingTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimulatedInference client = new SimulatedInference(
            TestShop.rules("").withLimits(ReasoningLimits.DEFAULT.withTime(Duration.ofSeconds(3))));

    @BeforeEach
    void register() {
        client.node.register(1, offer("acme", 10));
        client.node.register(2, offer("giro", 20));
    }

    @Test
    void queryRunsAgainOnlyAfterAFactHasChanged() {
        var live = client.follow(cheapest(1));
        client.node.register(3, offer("acme", 10));
        client.node.register(4, NS + "other");
        client.timer.run(Duration.ofSeconds(10));

        assertThat(ports(answer(live))).containsExactly(1, 3);
        assertThat(List.of(client.runsStarted, client.queriesStarted)).containsExactly(1, 1);
        for (int lookup = 0; lookup < 2; lookup++) {
            assertThat(ports(client.await(client.newIndex().answer(cheapest(1)))))
                    .containsExactly(1, 3);
            assertThat(client.queriesStarted)
                    .as("the queries of the copy and the index")
                    .isEqualTo(2);
        }

        client.node.register(5, offer("wire", 5));
        client.timer.run(SECOND);

        assertThat(ports(answer(live))).containsExactly(5);
        assertThat(client.queriesStarted).isEqualTo(3);
    }

    @Test
    void newValueRunsBeforeTheFollowedOnesAreRefreshed() {
        IntStream.range(0, 20).forEach(i -> client.follow(cheapest(1).with("max", 100 + i)));
        client.queryTime = Duration.ofMillis(250);
        client.node.register(3, offer("wire", 5));
        client.timer.run(SECOND.dividedBy(2));

        var once = client.selectOnce(cheapest(1).with("max", 7));
        client.timer.run(client.queryTime.plusMillis(1));

        assertThat(once).isDone();
        assertThat(ports(once.join().orElseThrow().answer())).containsExactly(3);
    }

    @Test
    void graphIsKeptOnlyWhileThereIsASelector() {
        Supplier<Boolean> hasGraph = () -> client.await(
                CompletableFuture.supplyAsync(() -> client.tags.runs().graph().isPresent(), client.tags.thread()));
        client.follow(MatchQuery.parse(NS + "payment"));
        assertThat(hasGraph.get()).isFalse();

        SelectorWatch watch = client.startWatch(cheapest(1), Duration.ZERO, update -> {});
        assertThat(hasGraph.get()).isTrue();

        watch.close();
        client.timer.run(NamespaceCopy.GRAPH_LINGER.plus(SECOND));
        assertThat(hasGraph.get()).isFalse();
    }

    @Test
    void cheapestHostKeepsAllCallsWhileASlowQueryReadsNewDescriptions() {
        var live = client.follow(cheapest(1));
        Runnable check = () -> assertThat(ports(answer(live))).containsExactly(1);
        client.queryTime = Duration.ofSeconds(2);

        for (int port : List.of(1, 2)) {
            client.node.register(port, offer("new", 10 + port));
            client.throughout(Duration.ofMillis(1_500), check);
            assertThat(answer(live).freshness().stale()).isTrue();
            client.throughout(Duration.ofSeconds(3), check);
            assertThat(answer(live).degraded()).isFalse();
        }
    }

    @Test
    void laterValuesShareOneReportForEachSelection() {
        RepeatedSelections repeated = new RepeatedSelections();
        client.follow(cheapest(1));
        SparqlSelector cheapest = cheapest(1);
        Supplier<Long> reportsOfManyValues = () -> IntStream.range(0, 200)
                .filter(i -> !repeated.isRedundant(
                        cheapest.with("max", 100 + i), client.selectForReport(cheapest), client.timer.getAsLong()))
                .count();
        assertThat(reportsOfManyValues.get()).isEqualTo(101);

        client.node.remove(2);
        client.timer.run(SECOND);
        assertThat(reportsOfManyValues.get()).isEqualTo(1);
        client.timer.run(Duration.ofMinutes(1));
        assertThat(reportsOfManyValues.get()).isEqualTo(1);
    }

    @Test
    void failoverWaitsForNeitherTheReasonerNorTheQuery() {
        var live = client.follow(cheapest(1));
        client.runTime = Duration.ofSeconds(30);

        client.node.remove(1);
        client.throughout(SECOND, () -> assertThat(ports(answer(live))).hasSize(1));

        assertThat(ports(answer(live))).containsExactly(2);
    }

    @Test
    void slowQueryWithManyValuesFailsAloneAndNamesTheLimit() {
        RegistryIndex index = client.newIndex();
        client.queryTime = Duration.ofSeconds(4);
        List<CompletableFuture<SemanticAnswer>> slow = IntStream.range(0, 50)
                .mapToObj(max -> index.answer(cheapest(1).with("max", max)))
                .toList();
        client.timer.run(SECOND);
        assertThat(client.queriesStarted).isEqualTo(QueryQueue.RUNNING_PER_TEXT_MAX);
        client.queryTime = Duration.ZERO;

        assertThat(ports(client.await(index.answer(cheapest(2))))).containsExactly(1, 2);
        assertThat(slow).noneMatch(CompletableFuture::isDone);
        assertThat(slow)
                .allSatisfy(lookup -> assertThatThrownBy(() -> client.await(lookup))
                        .hasMessageContainingAll(ReasoningLimits.TIME, "3000 ms"));
    }

    @Test
    void queryThatBeginsToFailKeepsItsProvidersUntilItRecovers() {
        var live = client.follow(cheapest(1));
        client.queryTime = Duration.ofSeconds(4);
        client.node.register(3, offer("wire", 5));
        client.timer.run(Duration.ofSeconds(6));

        assertThat(ports(answer(live))).containsExactly(1);
        assertThat(answer(live).diagnostics()).anyMatch(text -> text.contains("did not finish"));

        client.queryTime = Duration.ZERO;
        client.node.remove(2);
        client.timer.run(Duration.ofSeconds(15));

        assertThat(ports(answer(live))).containsExactly(3);
        assertThat(answer(live).degraded()).isFalse();
    }
}
