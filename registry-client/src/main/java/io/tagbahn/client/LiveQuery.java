// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.MatchQuery;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the result of one query of a {@link SemanticCopy} up to date. It treats an outage as the {@link DiscoveryCache}
 * does: the last good result is served as stale, and missing instances are retained during the grace period.
 *
 * <p>Updated on the copy's thread; readable from any thread.
 */
final class LiveQuery {

    /** How often a result with retained instances is checked for the end of the grace period. */
    private static final Duration RECHECK = Duration.ofMillis(250);

    private static final Logger log = LoggerFactory.getLogger(LiveQuery.class);

    private sealed interface State {}

    /** The first result has not arrived yet. */
    private record Loading() implements State {}

    private record Current(SemanticAnswer answer) implements State {}

    /** @param sinceNanos when the copy learned that the result may no longer be current */
    private record Stale(SemanticAnswer answer, long sinceNanos) implements State {}

    /** The copy cannot answer the query, and has no result that it may serve instead. */
    private record Failed() implements State {}

    private final ClientRuntime runtime;
    private final LookupQuery.Semantic lookup;
    private final RegistryCopy data;
    private final DiscoveryCache outages;
    private final CoalescingTask refreshing;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private volatile State state = new Loading();
    private volatile long usedNanos;
    private volatile boolean isRecheckScheduled;

    /** The last result that was not merged with an earlier one. Confined to the copy's thread. */
    private @Nullable SemanticAnswer good;

    /** @param outages tracks the outages and grace periods of the whole copy */
    LiveQuery(
            ClientRuntime runtime,
            MatchQuery query,
            RegistryCopy data,
            DiscoveryCache outages,
            ExecutorService thread) {
        this.outages = outages;
        this.runtime = runtime;
        this.lookup = new LookupQuery.Semantic(query, Optional.empty());
        this.data = data;
        this.refreshing = new CoalescingTask(thread, runtime.timer(), this::refresh);
        this.usedNanos = runtime.nanos().getAsLong();
    }

    MatchQuery query() {
        return lookup.query();
    }

    /** Returns when the result was last read. */
    long usedNanos() {
        return usedNanos;
    }

    /** Completes when there is a result or a failure, or when the query is closed. */
    CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Returns the result, if there is one. */
    Optional<SemanticAnswer> answer() {
        long now = runtime.nanos().getAsLong();
        usedNanos = now;
        State known = state;
        if (known instanceof Stale stale) {
            Freshness freshness = new Freshness(Duration.ofNanos(Math.max(0, now - stale.sinceNanos())), true);
            runtime.calls().counters().servedStale(freshness.age());
            return Optional.of(stale.answer().aged(DegradedReason.INCOMPLETE, freshness));
        }
        return known instanceof Current current ? Optional.of(current.answer()) : Optional.empty();
    }

    /** Schedules a refresh. */
    void refreshSoon() {
        refreshing.request();
    }

    /** Keeps the previous state while data is on its way. A failure affects only this query. */
    private void refresh() {
        try {
            data.answer(query()).ifPresent(this::answered);
        } catch (RuntimeException e) {
            log.debug("cannot update the result of a semantic query", e);
            failed(Failures.of(e));
        }
        if (!(state instanceof Loading)) {
            loaded.complete(null);
        }
    }

    private void answered(SemanticAnswer answer) {
        SemanticAnswer before = good;
        long sinceNanos = staleSinceNanos();
        boolean isYoung = runtime.nanos().getAsLong() - sinceNanos
                < runtime.config().kept().refillTime().toNanos();
        boolean isSuspect = outages.isInGracePeriod() || (answer.mayBeIncomplete() && isYoung);
        if (before == null || !isSuspect || lookup.hasMoved(answer, before) || lookup.covers(answer, before)) {
            good = answer;
            state = new Current(answer);
            return;
        }
        state = new Stale(lookup.merge(answer, before), sinceNanos);
        if (!isRecheckScheduled) {
            isRecheckScheduled = true;
            runtime.polling().after(RECHECK, () -> {
                isRecheckScheduled = false;
                refreshSoon();
            });
        }
    }

    private void failed(RegistryException error) {
        SemanticAnswer before = good;
        boolean isOutage = outages.recordFailure(error);
        state = isOutage && before != null ? new Stale(before, staleSinceNanos()) : new Failed();
    }

    private long staleSinceNanos() {
        return state instanceof Stale stale
                ? stale.sinceNanos()
                : runtime.nanos().getAsLong();
    }

    void close() {
        refreshing.end();
        loaded.complete(null);
    }
}
