// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Outcome counters and latency histograms per operation. Thread-safe.
 *
 * <p>An edge fetches each operation's meter once, so recording a call costs three increments.
 */
public final class CallMeters {

    /** The outcome of a call, as seen by the caller. */
    public enum Outcome {
        OK,
        /** The requested item does not exist. */
        NOT_FOUND,
        /** The request is invalid; retrying will not help. */
        INVALID,
        /** A newer generation is registered. */
        STALE,
        UNAUTHORIZED,
        NOT_READY,
        OVERLOADED,
        /** An internal error on this node. */
        FAILED;

        /** Classifies an error. */
        public static Outcome of(Throwable error) {
            return switch (error) {
                case NoPeersAvailable _, NotFound _ -> NOT_FOUND;
                case InvalidArgument _, InvalidServiceName _ -> INVALID;
                case StaleGeneration _ -> STALE;
                case Unauthorized _ -> UNAUTHORIZED;
                case NotReady _ -> NOT_READY;
                default -> error instanceof Overloaded ? OVERLOADED : FAILED;
            };
        }
    }

    private record Key(String protocol, String operation) {}

    private final Map<Key, Meter> meters = new ConcurrentHashMap<>();
    private final Map<Signal, LongAdder> signals = new EnumMap<>(Signal.class);

    public CallMeters() {
        for (Signal signal : Signal.values()) {
            signals.put(signal, new LongAdder());
        }
    }

    /** Counts an overload signal sent to a caller. */
    public void signalled(Signal signal) {
        adder(signal).increment();
    }

    public long signals(Signal signal) {
        return adder(signal).sum();
    }

    private LongAdder adder(Signal signal) {
        return Objects.requireNonNull(signals.get(signal));
    }

    /** Returns the meter of an operation, creating it on first use. */
    public Meter of(String protocol, String operation) {
        return meters.computeIfAbsent(new Key(protocol, operation), key -> new Meter(key.protocol(), key.operation()));
    }

    /** Returns all meters, sorted by protocol and operation. */
    public List<Meter> all() {
        Collection<Meter> all = meters.values();
        return all.stream()
                .sorted(Comparator.comparing(Meter::protocol).thenComparing(Meter::operation))
                .toList();
    }

    /** The meter of one operation over one protocol. */
    public static final class Meter {

        /** The first bucket ends at 2^14 ns, about 16 microseconds. */
        private static final int SHORTEST_BITS = 14;

        /** Each bucket's bound is twice the previous one. Calls slower than 17 s go into an extra overflow bucket. */
        private static final int BUCKETS = 21;

        private final String protocol;
        private final String operation;
        private final Map<Outcome, LongAdder> outcomes = new EnumMap<>(Outcome.class);
        private final LongAdder[] buckets = new LongAdder[BUCKETS + 1];
        private final LongAdder nanos = new LongAdder();

        private Meter(String protocol, String operation) {
            this.protocol = protocol;
            this.operation = operation;
            for (Outcome outcome : Outcome.values()) {
                outcomes.put(outcome, new LongAdder());
            }
            for (int i = 0; i < buckets.length; i++) {
                buckets[i] = new LongAdder();
            }
        }

        /** Records a completed call. */
        public void ended(Outcome outcome, long tookNanos) {
            adder(outcome).increment();
            buckets[bucketOf(tookNanos)].increment();
            nanos.add(tookNanos);
        }

        private LongAdder adder(Outcome outcome) {
            return Objects.requireNonNull(outcomes.get(outcome));
        }

        private static int bucketOf(long tookNanos) {
            int bits = Long.SIZE - Long.numberOfLeadingZeros(Math.max(1, tookNanos) - 1);
            return Math.min(BUCKETS, Math.max(0, bits - SHORTEST_BITS));
        }

        public String protocol() {
            return protocol;
        }

        public String operation() {
            return operation;
        }

        public long ended(Outcome outcome) {
            return adder(outcome).sum();
        }

        /** Returns the total duration of all calls. */
        public double seconds() {
            return nanos.sum() / 1e9;
        }

        /** Returns the count per bucket, not cumulative. The last bucket is the overflow bucket. */
        public List<Long> counts() {
            List<Long> counts = new ArrayList<>();
            for (LongAdder interval : buckets) {
                counts.add(interval.sum());
            }
            return counts;
        }

        /** Returns the upper bound of each bucket in seconds. The last is infinity. */
        public static List<Double> bucketBounds() {
            List<Double> ends = new ArrayList<>();
            for (int i = 0; i < BUCKETS; i++) {
                ends.add((1L << (SHORTEST_BITS + i)) / 1e9);
            }
            ends.add(Double.POSITIVE_INFINITY);
            return ends;
        }
    }
}
