// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The hosts that a selector with its values has chosen from one state of a copy. Immutable and thread-safe. */
public final class SelectedHosts {
    /** A selection that is in use is made again after this time, which keeps it in the record of callers. */
    private static final Duration LIFETIME = Duration.ofSeconds(10);

    /** The same if time alone may change it. */
    static final Duration TIMED_LIFETIME = Duration.ofMillis(250);

    private final SemanticAnswer answer;
    private final Ranking ranking;
    private final SparqlSelector selector;
    private final Lag lag = new Lag();
    private final CompletableFuture<Long> nextChange;
    private final long askedNanos;
    private final long madeNanos;
    private final boolean isTimed;
    private final boolean isStandIn;
    private final boolean hadHosts;

    /** @param isTimed whether time alone may change the selection, as with {@code NOW()} or during a grace period */
    SelectedHosts(SemanticAnswer answer, Ranking ranking, SelectionRun run, boolean isTimed) {
        this.answer = answer;
        this.ranking = ranking;
        this.selector = run.selector();
        this.lag.add(run.lag()); // a copy, because the run's lag also refers to all providers of the query
        this.nextChange = run.nextChange();
        // A stand-in has only the providers that were known when the former selection was made.
        this.isStandIn = run.standsInFor().isPresent();
        this.askedNanos = run.standsInFor().map(former -> former.askedNanos).orElse(run.askedNanos());
        this.madeNanos = run.nowNanos();
        this.isTimed = isTimed;
        this.hadHosts = run.hadHosts();
    }

    public SparqlSelector selector() {
        return selector;
    }

    /** Returns the answer, which its {@link #lag} has not yet marked as stale. */
    public SemanticAnswer answer() {
        return answer;
    }

    public Ranking ranking() {
        return ranking;
    }

    public Lag lag() {
        return lag;
    }

    /** Returns whether the same values had hosts before, beside which a new host needs a slow start. */
    public boolean hadHosts() {
        return hadHosts;
    }

    /** Returns whether the copy has changed since. */
    public boolean isOutdated() {
        return nextChange.isDone();
    }

    boolean isTimed() {
        return isTimed;
    }

    Duration lifetime() {
        return isTimed ? TIMED_LIFETIME : LIFETIME;
    }

    boolean isCurrent(long nowNanos) {
        return !isOutdated() && nowNanos - madeNanos < lifetime().toNanos();
    }

    /** Returns whether no change, of the copy or of {@code NOW()}, has been unanswered for more than a moment. */
    boolean mayServeMeanwhile(long nowNanos) {
        long ageNanos = nowNanos - madeNanos;
        return Math.min(ageNanos, nowNanos - nextChange.getNow(nowNanos)) < Lag.PATIENCE.toNanos()
                && !(selector.needsCurrentTime()
                        && ageNanos >= TIMED_LIFETIME.plus(Lag.PATIENCE).toNanos());
    }

    /** Returns whether a later selection may have a change of which the client had heard by this time. */
    public boolean isCatchingUp(long nanos) {
        return lag.isCatchingUp(nanos) || (askedNanos - nanos <= 0 && (isStandIn || isOutdated()));
    }
}
