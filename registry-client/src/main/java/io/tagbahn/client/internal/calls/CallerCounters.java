// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallCounters;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallFailed;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.DeadlineExceeded;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.concurrent.SerialExecutor;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the live counters of a caller and notifies its listener. */
final class CallerCounters {

    /** The counters. */
    enum Count {
        CALLS,
        ANSWERED,
        FAILED,
        OUTCOME_UNKNOWN,
        NOT_SENT,
        HOST_REJECTED,
        NO_HOSTS,
        DEADLINE_EXCEEDED,
        BULKHEAD_FULL,
        BREAKERS_OPEN,
        THROTTLED,
        ATTEMPTS,
        BACKUP_ATTEMPTS,
        RETRIES,
        BUDGET_SPENT,
        BREAKERS_OPENED,
        EJECTIONS
    }

    private static final Logger log = LoggerFactory.getLogger(CallerCounters.class);

    private final CallListener listener;
    private final Executor hostEvents;
    private volatile boolean dropping;
    private final Map<Count, LongAdder> counts = new EnumMap<>(Count.class);
    private final List<LongAdder> byDistance =
            Stream.generate(LongAdder::new).limit(HostSet.TIERS).toList();

    /** @param callbacks runs application code */
    CallerCounters(CallListener listener, Executor callbacks) {
        this.listener = listener;
        this.hostEvents = new SerialExecutor(callbacks);
        for (Count each : Count.values()) {
            counts.put(each, new LongAdder());
        }
    }

    void count(Count what) {
        adder(what).increment();
    }

    void attempt(int distance) {
        count(Count.ATTEMPTS);
        byDistance.get(distance).increment();
    }

    /** Reports an event of a host on another thread, because it occurs under a lock that all calls need. */
    @SuppressWarnings("ReferenceEquality") // compares identities
    void publishLater(CallEvent event) {
        if (listener == CallListener.NONE) {
            return;
        }
        try {
            hostEvents.execute(() -> publish(event));
            dropping = false;
        } catch (RejectedExecutionException e) {
            if (!dropping) {
                dropping = true;
                log.warn("dropping events because the listener is too slow: {}", e.getMessage());
            }
        }
    }

    /** Reports an event of a call on the thread of that call. */
    void publish(CallEvent event) {
        try {
            listener.on(event);
        } catch (Throwable e) {
            // Listeners run in the middle of a call, which must continue.
            log.warn("listener threw an exception", e);
        }
    }

    CallCounters snapshot() {
        return new CallCounters(
                sum(Count.CALLS),
                sum(Count.ANSWERED),
                sum(Count.FAILED),
                sum(Count.OUTCOME_UNKNOWN),
                sum(Count.NOT_SENT),
                sum(Count.HOST_REJECTED),
                sum(Count.NO_HOSTS),
                sum(Count.DEADLINE_EXCEEDED),
                sum(Count.BULKHEAD_FULL),
                sum(Count.BREAKERS_OPEN),
                sum(Count.THROTTLED),
                sum(Count.ATTEMPTS),
                sum(Count.RETRIES),
                sum(Count.BUDGET_SPENT),
                sum(Count.BREAKERS_OPENED),
                sum(Count.EJECTIONS),
                byDistance.stream().map(LongAdder::sum).toList(),
                sum(Count.BACKUP_ATTEMPTS));
    }

    private long sum(Count what) {
        return adder(what).sum();
    }

    private LongAdder adder(Count what) {
        LongAdder adder = counts.get(what);
        if (adder == null) {
            throw new IllegalStateException("no counter for " + what);
        }
        return adder;
    }

    /** Counts a call by how it ended. */
    void countEnd(@Nullable Throwable error) {
        count(outcome(error));
    }

    private static Count outcome(@Nullable Throwable error) {
        if (error == null) {
            return Count.ANSWERED;
        }
        if (!(error instanceof CallFailure failure)) {
            return Count.FAILED;
        }
        return switch (failure) {
            case CallRejected rejected ->
                switch (rejected.reason()) {
                    case BULKHEAD -> Count.BULKHEAD_FULL;
                    case BREAKER -> Count.BREAKERS_OPEN;
                    case THROTTLE -> Count.THROTTLED;
                    case CLOSED -> Count.FAILED;
                };
            case CallOutcomeUnknown _ -> Count.OUTCOME_UNKNOWN;
            case NotSent _ -> Count.NOT_SENT;
            case HostRejected _ -> Count.HOST_REJECTED;
            case NoHosts _ -> Count.NO_HOSTS;
            case DeadlineExceeded _ -> Count.DEADLINE_EXCEEDED;
            case CallFailed _ -> Count.FAILED;
        };
    }
}
