// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.FollowedResult;
import io.tagbahn.semantics.MatchQuery;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the result of one query of a {@link SemanticCopy} up to date.
 *
 * <p>Updated on the copy's thread; readable from any thread.
 */
public final class LiveQuery {

    private static final Logger log = LoggerFactory.getLogger(LiveQuery.class);

    private enum State {
        /** The first result has not arrived yet. */
        LOADING,
        /** There is a result, which may be stale. */
        SERVING,
        /** The copy cannot answer the query, and has no result that it may serve instead. */
        FAILED
    }

    private final ClientContext runtime;
    private final LookupQuery.Semantic lookup;
    private final RegistryCopy data;
    private final FollowedResult<SemanticAnswer> followed;
    private final CoalescingTask refreshing;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private volatile State state = State.LOADING;
    private volatile long usedNanos;

    /** @param outages tracks the outages and grace periods of the whole copy */
    public LiveQuery(
            ClientContext runtime,
            MatchQuery query,
            RegistryCopy data,
            DiscoveryCache outages,
            ExecutorService thread) {
        this.runtime = runtime;
        this.lookup = new LookupQuery.Semantic(query, Optional.empty());
        this.data = data;
        this.refreshing = new CoalescingTask(thread, runtime.timer(), this::refresh);
        this.followed = new FollowedResult<>(runtime, lookup, outages, refreshing::request);
        this.usedNanos = runtime.nanos().getAsLong();
    }

    public MatchQuery query() {
        return lookup.query();
    }

    /** Returns when the result was last read. */
    public long usedNanos() {
        return usedNanos;
    }

    /** Completes when there is a result or a failure, or when the query is closed. */
    public CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Returns the result, if there is one. */
    public Optional<SemanticAnswer> answer() {
        usedNanos = runtime.nanos().getAsLong();
        Optional<SemanticAnswer> answer = state == State.SERVING ? followed.result() : Optional.empty();
        if (answer.isPresent() && answer.get().freshness().stale()) {
            runtime.calls().counters().servedStale(answer.get().freshness().age());
        }
        return answer;
    }

    /** Schedules a refresh. */
    public void refreshSoon() {
        refreshing.request();
    }

    /** Keeps the previous state while data is on its way. A failure affects only this query. */
    private void refresh() {
        try {
            data.answer(query()).ifPresent(this::answered);
        } catch (RuntimeException e) {
            log.debug("cannot update the result of a semantic query", e);
            state = followed.failed(Failures.of(e)) && followed.isStale() ? State.SERVING : State.FAILED;
        }
        if (state != State.LOADING) {
            loaded.complete(null);
        }
    }

    private void answered(SemanticAnswer answer) {
        followed.answered(answer);
        state = State.SERVING;
    }

    public void close() {
        refreshing.end();
        loaded.complete(null);
    }
}
