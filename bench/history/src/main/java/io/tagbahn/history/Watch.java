// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records what a watch delivers. Each value is checked as a read that began one delay earlier. The watch must also
 * converge: it must not keep one value for that long while every lookup at its node says something else. This covers
 * the mark and the total, which the writes alone do not determine. Thread-safe.
 */
public final class Watch {

    private final History history;
    private final Query query;
    private final long delayNanos;
    private String via = "no node";
    private @Nullable Answer value;

    /** Since when no poll or lookup has failed. */
    private long workingSinceNanos = Interval.NEVER;

    /** Since when the value has stayed, and has differed from every lookup. */
    private long differingSinceNanos = Interval.NEVER;

    Watch(History history, Query query, Duration delay) {
        this.history = history;
        this.query = query;
        this.delayNanos = delay.toNanos();
    }

    /** Records a new value. */
    public synchronized void delivered(String node, Answer answer) {
        via = node;
        if (!answer.equals(value)) {
            differingSinceNanos = Interval.NEVER;
        }
        value = answer;
        responded();
        record(answer, delayNanos);
    }

    /** Records that a poll has succeeded, with or without a new value. */
    public synchronized void responded() {
        workingSinceNanos = Math.min(workingSinceNanos, history.nowNanos());
    }

    /** Records that a poll has failed. The value is in doubt until the next one succeeds. */
    public synchronized void failed() {
        workingSinceNanos = Interval.NEVER;
        differingSinceNanos = Interval.NEVER;
    }

    /** Records that a lookup of the query at the watch's node has failed, so that the watch may be behind as well. */
    public synchronized void lookupFailed() {
        workingSinceNanos = Math.max(workingSinceNanos, history.nowNanos());
        differingSinceNanos = Interval.NEVER;
    }

    /**
     * Compares the value with a lookup of the same query at the watch's node. Call it several times within the delay.
     *
     * @return true if they agree
     */
    public synchronized boolean compare(Answer lookup) {
        Answer held = value;
        long nowNanos = history.nowNanos();
        if (held == null || workingSinceNanos == Interval.NEVER) {
            return false;
        }
        if (nowNanos - workingSinceNanos >= delayNanos) {
            record(held, delayNanos);
        }
        // Two incomplete results may lack different instances.
        boolean agrees = held.equals(lookup) || (!held.isComplete() && !lookup.isComplete());
        differingSinceNanos = agrees ? Interval.NEVER : Math.min(differingSinceNanos, nowNanos);
        if (!agrees && nowNanos - differingSinceNanos >= delayNanos) {
            history.add(new Divergence(via, query, new Interval(differingSinceNanos, nowNanos), held, lookup));
            differingSinceNanos = nowNanos;
        }
        return agrees;
    }

    /**
     * Records the last value as a complete result, whatever its mark says. Writes must have stopped.
     *
     * @param lag how far the value may still be behind
     * @return false if the watch never had a value
     */
    public synchronized boolean finish(Duration lag) {
        Answer held = value;
        if (held != null) {
            record(new Answer(held.instances(), held.total(), Answer.Mark.NONE), lag.toNanos());
        }
        return held != null;
    }

    private void record(Answer answer, long lagNanos) {
        new Read(history, "a watch at " + via, history.nowNanos() - lagNanos, Cause.Effect.INCOMPLETE_QUERIES)
                .answered(Map.of(query, answer));
    }

    /** A time in which a watch kept a value that no lookup confirmed. */
    record Divergence(String via, Query query, Interval interval, Answer held, Answer lookup) {}
}
