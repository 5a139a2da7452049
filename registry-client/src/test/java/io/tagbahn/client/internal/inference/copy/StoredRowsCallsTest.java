// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.VirtualTimeClient;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.internal.calls.VirtualTimeCallers;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.SparqlSelector;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls whose new values only the outer filter compares, in virtual time. */
class StoredRowsCallsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final SparqlSelector CHEAPEST =
            SparqlSelector.parse(TestShop.cheapest(1).text());

    private final SteppedTimer timer = new SteppedTimer();
    private final InMemoryNamespace node = new InMemoryNamespace(timer);
    private final VirtualTimeClient client = VirtualTimeClient.connect(timer, node, job -> Duration.ofMillis(40));
    private final SemanticCopy copy =
            SemanticCopy.of(client.client(), List.of(), TestShop.rules("").withTags());
    private final Caller caller = VirtualTimeCallers.of(timer, copy, CHEAPEST);
    private int values;

    @BeforeEach
    void start() {
        node.register(1, TestShop.offer("acme", 1));
        node.register(2, TestShop.offer("giro", 5));
        timer.run(SECOND);
    }

    @AfterEach
    void stop() {
        copy.close();
        client.close();
    }

    /** Returns the port that the call reaches. A query takes 40 ms, so a shorter pause shows whether one has run. */
    private CompletableFuture<Integer> call(int feeMax, Duration pause) {
        CompletableFuture<Integer> call = caller.callAsync(
                        CHEAPEST.with("max", BigDecimal.valueOf(++values, 6).add(BigDecimal.valueOf(feeMax))),
                        SECOND,
                        Idempotency.NOT_IDEMPOTENT,
                        host -> CompletableFuture.completedFuture(
                                host.instance().port()))
                .toCompletableFuture();
        timer.run(pause);
        return call;
    }

    private void useOften() {
        assertThat(Stream.generate(() -> call(9, Duration.ofMillis(100)))
                        .limit(20)
                        .toList())
                .allMatch(CompletableFuture::isDone);
    }

    @Test
    void newValuesRunNoQueryUntilADescriptionChanges() {
        useOften();
        assertThat(call(9, Duration.ZERO)).isCompletedWithValue(1);

        node.register(1, TestShop.offer("acme", 7));
        timer.run(SECOND);
        assertThat(call(9, Duration.ofMillis(100))).isCompletedWithValue(2);
        useOften();
        assertThat(call(5, Duration.ZERO)).isCompletedWithValue(2);
        assertThat(call(4, SECOND)).isCompletedExceptionally();
    }

    @Test
    void storedRowsFollowTheHostsAndOutlastTheRegistry() {
        useOften();
        node.register(SimulatedClient.instance("pay", 1).withWeight(0), TestShop.offer("acme", 1));
        timer.run(SECOND);
        assertThat(call(9, Duration.ZERO)).isCompletedWithValue(2);

        node.rejection = Optional.of(new Unreachable("refused"));
        timer.run(Duration.ofMinutes(1));
        assertThat(call(9, Duration.ZERO)).isCompletedWithValue(2);
        var answer = copy.selectAsync(CHEAPEST.with("max", 8)).toCompletableFuture();
        timer.run(Duration.ofMillis(1));
        assertThat(answer)
                .isCompletedWithValueMatching(found -> found.freshness().stale());
    }

    @Test
    void callsThatKeepAllQueryThreadsBusyStillGetStoredRows() {
        List<CompletableFuture<Integer>> calls = Stream.generate(() -> call(9, Duration.ofMillis(2)))
                .limit(1_000)
                .toList();
        timer.run(SECOND);

        assertThat(calls).allMatch(call -> call.isDone() && !call.isCompletedExceptionally());
    }
}
