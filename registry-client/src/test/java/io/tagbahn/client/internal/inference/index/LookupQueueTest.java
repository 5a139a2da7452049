// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.index;

import static io.tagbahn.client.internal.inference.index.LookupQueue.RUNNING_PER_TEXT_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.InferenceConfig;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.model.Overloaded;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The queue's limits, while slow lookups of one selector have all of its turns. */
final class LookupQueueTest {

    private static final SparqlSelector SLOW = SparqlSelector.parse("SELECT ?provider { ?provider <urn:fee> ?fee }");

    private final AtomicLong nanos = new AtomicLong();
    private final LookupQueue queue = new LookupQueue(Runnable::run, (_, _) -> () -> {}, RUNNING_PER_TEXT_MAX + 1);
    private final CompletableFuture<String> slow = new CompletableFuture<>();

    @BeforeEach
    void takeAllTurns() {
        for (int i = 0; i < RUNNING_PER_TEXT_MAX; i++) {
            var _ = queue.run(SLOW.with("fee", i), deadline(), () -> slow);
        }
    }

    private QueryDeadline deadline() {
        return new QueryDeadline(nanos::get, InferenceConfig.defaults());
    }

    private CompletableFuture<String> lookUp(HostQuery query) {
        return queue.run(query, deadline(), () -> CompletableFuture.completedFuture("found"));
    }

    @Test
    void otherQueriesDoNotWait() {
        assertThat(lookUp(MatchQuery.parse("payment"))).isCompletedWithValue("found");
    }

    @Test
    void lookupBeyondTheLimitIsRefusedAndAFailurePassesTheTurnOn() {
        CompletableFuture<String> waiting = lookUp(SLOW);
        assertThat(waiting).isNotDone();
        assertThat(lookUp(SLOW).exceptionNow()).isInstanceOf(Overloaded.class).hasMessageContaining("already pending");

        slow.completeExceptionally(new IllegalStateException());

        assertThat(waiting).isCompletedWithValue("found");
        assertThat(lookUp(SLOW)).isCompletedWithValue("found");
    }

    @Test
    void lookupWhoseTurnComesTooLateIsRefused() {
        CompletableFuture<String> waiting = lookUp(SLOW);
        nanos.set(InferenceConfig.defaults().timeout().minusSeconds(1).toNanos());

        slow.complete("late");

        assertThat(waiting.exceptionNow()).isInstanceOf(Overloaded.class).hasMessageContaining("inference.timeout");
    }
}
