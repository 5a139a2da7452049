// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.mirror.Lag;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.concurrent.Future;

/** The hosts that a selector with its values has chosen from one state of a copy. Immutable and thread-safe. */
public final class SelectedHosts {
    private final SemanticAnswer answer;
    private final Ranking ranking;
    private final SparqlSelector selector;
    private final Lag lag = new Lag();
    private final Future<?> nextChange;
    private final long askedNanos;
    private final long expiresNanos;
    private final boolean hadHosts;

    /** @param lifetime how long the selection is current if the state does not change */
    SelectedHosts(SemanticAnswer answer, Ranking ranking, SelectionRun run, Duration lifetime) {
        this.answer = answer;
        this.ranking = ranking;
        this.selector = run.selector();
        this.lag.add(run.lag()); // only the marks, because the rest has all providers of the query
        this.nextChange = run.nextChange();
        this.askedNanos = run.askedNanos();
        this.expiresNanos = askedNanos + lifetime.toNanos();
        this.hadHosts = run.hadHosts();
    }

    public SparqlSelector selector() {
        return selector;
    }

    /** Returns the answer, without the marks of its {@link #lag}. */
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

    boolean isCurrent(long nowNanos) {
        return !isOutdated() && nowNanos - expiresNanos < 0;
    }

    /** Returns how much longer it is current if the copy does not change. */
    Duration timeLeft(long nowNanos) {
        return Duration.ofNanos(isOutdated() ? 0 : Math.max(0, expiresNanos - nowNanos));
    }

    /** Returns whether a later selection may have a change of which the client had heard by this time. */
    public boolean isCatchingUp(long nanos) {
        return lag.isCatchingUp(nanos) || (askedNanos - nanos < 0 && isOutdated());
    }
}
