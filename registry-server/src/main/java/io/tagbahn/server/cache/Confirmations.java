// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.read.HedgeDelay;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.LoggedChanges;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Asks nodes for their changes, in rounds that all waiting reads share, as etcd's ReadIndex does. Thread-safe.
 *
 * <p>One round runs at a time. A read joins the next one, because the running round may have asked a node before a write
 * that was acknowledged before the read. A round waits for a slow node for {@link HedgeDelay#shared}.
 *
 * <p>The callers that a round has just answered tend to come back. So, as in a database's group commit, the next round
 * pauses until as many reads wait as did at the end of either of the last two. A caller that is alone therefore does
 * not wait for others.
 */
final class Confirmations {
    /** With more changes than this, reading the results again is cheaper than following the log. */
    static final int CHANGES_MAX = 1_000;

    /** The limit on a pause is twice the duration of the last round, but at least this, and at most the hedging delay. */
    private static final Duration PAUSE_MIN = Duration.ofMillis(1);

    private static final class Round {
        private final long number;
        private final Set<SourceLog> sources = new LinkedHashSet<>();
        private final CompletableFuture<Long> ended = new CompletableFuture<>();
        private Scheduler.Scheduled timeout = () -> {};
        private int reads;
        private long startNanos;
        private int awaited;

        Round(long number) {
            this.number = number;
        }
    }

    private final ClusterContext context;
    private final ClusterView view;
    private final String ontologyVersion;
    private final ChangeStamps stamps;
    private final HedgeDelay hedgeDelay;
    private final LongAdder calls;
    private final Map<String, SourceLog> sources = new ConcurrentHashMap<>();

    // The lock also guards the fields of the rounds.
    @GuardedBy("this")
    private Round next = new Round(1);

    @GuardedBy("this")
    private @Nullable Round running;

    @GuardedBy("this")
    private int readsExpected;

    /** The reads that were waiting when the last round ended. */
    @GuardedBy("this")
    private int readsBefore;

    @GuardedBy("this")
    private long pauseEndNanos;

    @GuardedBy("this")
    private Scheduler.@Nullable Scheduled pause;

    /** @param calls counts the calls that are sent */
    Confirmations(
            ClusterContext context,
            ClusterView view,
            String ontologyVersion,
            ChangeStamps stamps,
            HedgeDelay hedgeDelay,
            LongAdder calls) {
        this.context = context;
        this.view = view;
        this.ontologyVersion = ontologyVersion;
        this.stamps = stamps;
        this.hedgeDelay = hedgeDelay;
        this.calls = calls;
    }

    SourceLog source(String node) {
        return sources.computeIfAbsent(node, first -> new SourceLog(node, context.nowNanos()));
    }

    /** Asks these nodes in a round that has not started yet. Completes with its number when it ends; never fails. */
    CompletionStage<Long> request(List<SourceLog> wanted) {
        Round round;
        synchronized (this) {
            round = next;
            round.sources.addAll(wanted);
            round.reads++;
        }
        startIfDue(round, false);
        return round.ended;
    }

    /** Starts a round, unless it is not the next one, another one is running, or it should wait for more reads. */
    private void startIfDue(Round round, boolean pauseEnded) {
        synchronized (this) {
            if (round != next || running != null || round.reads == 0) {
                return;
            }
            long leftNanos = pauseEndNanos - context.nowNanos();
            if (!pauseEnded && round.reads < readsExpected && leftNanos > 0) {
                if (pause == null) {
                    pause = context.timer().after(Duration.ofNanos(leftNanos), () -> startIfDue(round, true));
                }
                return;
            }
            advance();
        }
        // A round serves many requests, so it belongs to the trace of none.
        Span.within(null, () -> send(round));
    }

    /** Makes the next round the running one. */
    @GuardedBy("this")
    private void advance() {
        if (pause != null) {
            pause.cancel();
            pause = null;
        }
        Round round = next;
        running = round;
        next = new Round(round.number + 1);
        round.sources.removeIf(source -> source.call() != SourceLog.Call.NONE);
        long nowNanos = context.nowNanos();
        round.sources.forEach(source -> source.asked(nowNanos));
        round.awaited = round.sources.size() + 1; // one more until all calls are sent
        round.startNanos = nowNanos;
    }

    private Round send(Round round) {
        long sentNanos = context.nowNanos();
        for (SourceLog source : round.sources) {
            changes(source).whenComplete((page, error) -> {
                if (error == null && !source.node().equals(view.self())) {
                    hedgeDelay.add(context.nowNanos() - sentNanos);
                }
                responded(round, source, page);
            });
        }
        Scheduler.Scheduled timeout =
                context.timer().after(hedgeDelay.shared(), () -> countDown(round, Integer.MAX_VALUE));
        synchronized (this) {
            round.timeout = timeout;
        }
        countDown(round, 1);
        return round;
    }

    private CompletionStage<LoggedChanges> changes(SourceLog source) {
        calls.increment();
        // Writers do not wait for a stalled node, so its log proves nothing.
        return context.peers()
                .get(source.node(), view)
                .filter(replica -> !replica.isStalled())
                .map(replica -> replica.changes(
                        ChangeLogs.Log.TOUCHES, source.position(), CHANGES_MAX, Duration.ZERO, context.callDeadline()))
                .orElseGet(() -> CompletableFuture.failedFuture(ReadGap.NO_RESPONSE.error()));
    }

    private void responded(Round round, SourceLog source, @Nullable LoggedChanges page) {
        if (page != null && confirms(page)) {
            if (!page.changes().isEmpty()) {
                stamps.record(source.node(), page.changes());
            }
            synchronized (this) {
                source.confirmed(page, round.number, stamps);
            }
        } else {
            synchronized (this) {
                source.failed();
            }
        }
        countDown(round, 1);
    }

    /** Returns true if the page has all changes, and the node would give complete results that are not degraded. */
    private boolean confirms(LoggedChanges page) {
        ReplicaStatus node = page.node();
        return page.atEnd()
                && page.ontologyVersion().agreesWith(ontologyVersion)
                && !node.selfPreserving()
                && node.layout().equals(OptionalLong.of(view.layout()))
                && node.completeRings().contains(view.listableRings().get(0).hash());
    }

    /** Ends the round if no more responses are awaited, and then starts the next one. */
    private void countDown(Round round, int responses) {
        synchronized (this) {
            if (round.awaited == 0) {
                return;
            }
            round.awaited = Math.max(0, round.awaited - responses);
            if (round.awaited > 0) {
                return;
            }
            round.timeout.cancel();
            round.sources.forEach(SourceLog::roundEnded);
            long nowNanos = context.nowNanos();
            long pauseNanos = Math.min(
                    2 * (nowNanos - round.startNanos), hedgeDelay.hedge().toNanos());
            pauseEndNanos = nowNanos + Math.max(PAUSE_MIN.toNanos(), pauseNanos);
            readsExpected = Math.max(readsBefore, round.reads + next.reads);
            readsBefore = round.reads + next.reads;
        }
        round.ended.complete(round.number);
        Round following;
        synchronized (this) {
            running = null;
            following = next;
        }
        startIfDue(following, false);
    }
}
