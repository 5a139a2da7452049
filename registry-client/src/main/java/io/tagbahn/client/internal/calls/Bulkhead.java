// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.resilience.PeakEwma;
import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls in flight, in all and at each host. One bounded queue holds the calls that wait for either limit, earliest deadline first. A call
 * that waits for a host holds no slot, and delays no call to other hosts. Thread-safe: its lock also guards the places.
 */
final class Bulkhead {

    /** Short, so that the slow first calls of a new JVM cost no later ones. */
    private static final Duration PEAK_DECAY = Duration.ofSeconds(1);
    /** A waiting call keeps this multiple of the peak duration of calls for its attempts. */
    private static final double RESERVE_TIMES = 2;

    final int perHostMax;
    private final int slots;
    private final int waitingMax;
    private final long waitMaxNanos;
    private final Scheduler timer;
    private final LongSupplier nanos;

    /** The waiting calls by what they wait for, so that only the first of each lane needs a check. */
    private final Map<Object, NavigableSet<Place>> lanes = new HashMap<>();

    private int free;
    private int waiting;
    private long arrivals;
    private boolean isClosed;
    /** How long calls hold a slot while others wait. */
    private PeakEwma peak;
    /** Whether no call has ended in time since one took a slot at {@link #quietSinceNanos}. */
    private boolean isQuiet;

    private long quietSinceNanos;

    /** @param config empty for no limits */
    Bulkhead(Optional<BulkheadConfig> config, Scheduler timer, LongSupplier nanos) {
        this.slots = config.map(BulkheadConfig::callsMax).orElse(Integer.MAX_VALUE);
        this.perHostMax = config.map(BulkheadConfig::perHostMax).orElse(Integer.MAX_VALUE);
        this.waitingMax = config.map(BulkheadConfig::waitingMax).orElse(0);
        this.waitMaxNanos = config.map(each -> each.waitMax().toNanos()).orElse(0L);
        this.timer = timer;
        this.nanos = nanos;
        this.free = slots;
        this.peak = new PeakEwma(0, nanos.getAsLong());
    }

    boolean hasRoom(TrackedHost host) {
        return host.load() < perHostMax;
    }

    /** Returns whether calls have reached the last quarter of the slots. */
    synchronized boolean isCrowded() {
        return free < slots / 4;
    }

    /** Returns whether the hosts of a priority that has a backup use three quarters of the slots that the better hosts have left. */
    boolean hasUsedItsShare(HostSet hosts, int priority) {
        int left = slots;
        for (int better = 0; better < priority; better++) {
            left -= hosts.at(better).load();
        }
        return priority < hosts.backups().size() && hosts.at(priority).load() >= left - left / 4;
    }

    /** Lets all waiting calls go on regardless of the limits, so that they fail promptly. */
    void close() {
        change(() -> isClosed = true);
    }

    /** Applies a change, and then resumes the calls that can go on. They may run application code, so that happens without the lock. */
    private void change(Runnable change) {
        List<Runnable> resumed = List.of();
        synchronized (this) {
            change.run();
            while (waiting > 0 && (free > 0 || isClosed)) {
                long now = nanos.getAsLong();
                Optional<Place> first = lanes.values().stream()
                        .map(NavigableSet::first)
                        .filter(place -> place.blockedNanos(now) <= 0)
                        .min(Place.BY_DEADLINE);
                if (first.isEmpty()) {
                    break;
                }
                resumed = resumed.isEmpty() ? new ArrayList<>() : resumed;
                resumed.add(first.get().resume(now));
            }
        }
        resumed.forEach(Runnable::run);
    }

    /** @param hosts null if the call waits only for a slot */
    private record Wait(Object lane, @Nullable HostWait hosts, Runnable onResume, Runnable onRefusal) {}

    /** One call's slot, or its place in the queue. */
    final class Place {

        private static final Comparator<Place> BY_DEADLINE = (one, other) -> Long.signum(
                one.deadlineNanos == other.deadlineNanos
                        ? one.arrival - other.arrival
                        : one.deadlineNanos - other.deadlineNanos);

        private final long deadlineNanos;
        /** The order in which the calls first had to wait, or 0 if this one has not. */
        private long arrival;

        private long waitedFromNanos;
        private boolean hasSlot;
        private long slotFromNanos;
        private boolean isEnded;
        private @Nullable Wait wait;
        private Scheduler.Scheduled review = () -> {};
        /** The host at which a resumed call has room, so that newer calls do not take it before the call's thread runs. */
        private volatile @Nullable TrackedHost reserved;

        Place(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }

        /** Takes a slot if one is free. */
        boolean enter() {
            synchronized (Bulkhead.this) {
                if (free > 0 && !isEnded) {
                    takeSlot(nanos.getAsLong());
                }
                return hasSlot;
            }
        }

        /** Returns what the call would wait for, if none of these hosts had room. */
        HostWait demand(Supplier<HostSet> hosts, List<TrackedHost> tried, Failover failover, boolean isPatient) {
            long now = nanos.getAsLong();
            long fromNanos = arrival == 0 ? now : waitedFromNanos;
            long quarterNanos = (deadlineNanos - fromNanos) / 4;
            long patienceNanos = isPatient && waitingMax > 0 ? Math.min(quarterNanos, waitMaxNanos) : 0;
            return new HostWait(
                    hosts,
                    tried,
                    failover,
                    arrival > 0,
                    fromNanos,
                    quarterNanos,
                    now - fromNanos < patienceNanos ? patienceNanos : 0);
        }

        /**
         * Gives up the call's slot and joins the queue, unless that is full. One of the two actions ends the wait, on any thread.
         *
         * @param hosts null to wait only for a slot
         */
        boolean await(@Nullable HostWait hosts, Runnable onResume, Runnable onRefusal) {
            Wait next = new Wait(hosts == null ? Bulkhead.this : hosts.lane(), hosts, onResume, onRefusal);
            synchronized (Bulkhead.this) {
                if (waiting >= waitingMax || isEnded) {
                    return false;
                } else if (arrival == 0) {
                    arrival = ++arrivals;
                    waitedFromNanos = nanos.getAsLong();
                }
                releaseSlot(/* isProgress= */ true);
                wait = next;
                waiting++;
                lanes.computeIfAbsent(next.lane(), _ -> new TreeSet<>(BY_DEADLINE))
                        .add(this);
            }
            review();
            return true;
        }

        /** Ends a wait that has lost its reason or its prospect, or else schedules the next check. */
        private void review() {
            List<Runnable> ending = new ArrayList<>(1);
            change(() -> {});
            synchronized (Bulkhead.this) {
                Wait current = wait;
                if (current == null) {
                    return;
                }
                long now = nanos.getAsLong();
                long blockedNanos = blockedNanos(now);
                long leftNanos = Math.min(waitedFromNanos + waitMaxNanos - now, usefulNanos(blockedNanos, now));
                if (blockedNanos <= 0 && (free > 0 || isClosed)) {
                    ending.add(resume(now));
                } else if (leftNanos <= 0) {
                    leaveQueue();
                    ending.add(current.onRefusal());
                } else {
                    review = timer.after(Duration.ofNanos(leftNanos), this::review);
                }
            }
            ending.forEach(Runnable::run);
        }

        /** Returns how much longer waiting makes sense. For a slot, a configured {@code waitMax} replaces this judgement. */
        private long usefulNanos(long blockedNanos, long now) {
            if (blockedNanos <= 0 && waitMaxNanos < Limits.TIME_MAX.toNanos()) {
                return deadlineNanos - now;
            }
            long quarterNanos = Math.max(0, deadlineNanos - waitedFromNanos) / 4;
            // Under a lasting overload, calls would otherwise be sent with too little time left, and all would time
            // out.
            long reserveNanos =
                    Math.clamp((long) (RESERVE_TIMES * peak.now(now, PEAK_DECAY)), quarterNanos, 3 * quarterNanos);
            long untilSilentNanos =
                    blockedNanos > 0 ? blockedNanos : quarterNanos - (isQuiet ? now - quietSinceNanos : 0);
            return Math.min(deadlineNanos - reserveNanos - now, untilSilentNanos);
        }

        private long blockedNanos(long now) {
            HostWait hosts = wait == null || isClosed ? null : wait.hosts();
            return hosts == null ? 0 : hosts.check(Bulkhead.this, now).blockedNanos();
        }

        private Runnable resume(long now) {
            Wait ended = leaveQueue();
            TrackedHost room = ended.hosts() == null
                    ? null
                    : ended.hosts().check(Bulkhead.this, now).room();
            if (room != null) {
                room.reserve(1);
            }
            reserved = room;
            takeSlot(now);
            return ended.onResume();
        }

        private Wait leaveQueue() {
            Wait ended = Objects.requireNonNull(wait);
            wait = null;
            waiting--;
            review.cancel();
            lanes.computeIfPresent(ended.lane(), (_, lane) -> lane.remove(this) && lane.isEmpty() ? null : lane);
            return ended;
        }

        /** Chooses a host, which may use the room that was reserved for the call. */
        <T> T choose(Supplier<T> choice) {
            if (reserved == null) {
                return choice.get();
            }
            try {
                synchronized (Bulkhead.this) {
                    unreserve();
                    return choice.get();
                }
            } finally {
                hostHasRoom(); // the call may have taken another host
            }
        }

        private void unreserve() {
            TrackedHost host = reserved;
            reserved = null;
            if (host != null) {
                host.reserve(-1);
            }
        }

        /** Passes the room of an attempt that has ended on to the waiting calls. */
        void hostHasRoom() {
            change(() -> {});
        }

        /**
         * Gives up all that the call holds.
         *
         * @param isFinal whether the call has ended
         * @param isProgress false if the call has timed out or was abandoned
         */
        void leave(boolean isFinal, boolean isProgress) {
            change(() -> {
                isEnded |= isFinal;
                unreserve();
                releaseSlot(isProgress);
                if (wait != null) {
                    leaveQueue();
                }
            });
        }

        private void takeSlot(long now) {
            quietSinceNanos = isQuiet && free < slots ? quietSinceNanos : now;
            isQuiet = true;
            hasSlot = true;
            slotFromNanos = now;
            free--;
        }

        private void releaseSlot(boolean isProgress) {
            if (hasSlot) {
                hasSlot = false;
                free++;
                isQuiet &= !isProgress;
                if (waiting > 0) {
                    long now = nanos.getAsLong();
                    peak = peak.with(now - slotFromNanos, now, PEAK_DECAY);
                }
            }
        }
    }
}
