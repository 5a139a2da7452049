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
 * How many calls of each operation ended how, and how long they took. May be used by many threads.
 *
 * <p>Edges fetch a meter once for each operation; what is left to do in a call is to increment three counters.
 */
public final class CallMeters {

    /** How a call ended, as its caller has to take it. */
    public enum Outcome {
        OK,
        /** There is nothing of the kind. */
        NOT_FOUND,
        /** The call makes no sense, and won't later. */
        INVALID,
        /** A newer generation is there. */
        STALE,
        UNAUTHORIZED,
        NOT_READY,
        OVERLOADED,
        /** A fault of this node. */
        FAILED;

        /** How a call ended that came to an error. */
        public static Outcome of(Throwable error) {
            if (error instanceof NoPeersAvailable || error instanceof NotFound) {
                return NOT_FOUND;
            } else if (error instanceof InvalidArgument || error instanceof InvalidServiceName) {
                return INVALID;
            } else if (error instanceof StaleGeneration) {
                return STALE;
            } else if (error instanceof Unauthorized) {
                return UNAUTHORIZED;
            } else if (error instanceof NotReady) {
                return NOT_READY;
            }
            return error instanceof Overloaded ? OVERLOADED : FAILED;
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

    /** A caller was told what to do instead. */
    public void signalled(Signal signal) {
        adder(signal).increment();
    }

    public long signals(Signal signal) {
        return adder(signal).sum();
    }

    private LongAdder adder(Signal signal) {
        return Objects.requireNonNull(signals.get(signal));
    }

    /** The meter of an operation, the same each time. */
    public Meter of(String protocol, String operation) {
        return meters.computeIfAbsent(new Key(protocol, operation), key -> new Meter(key.protocol(), key.operation()));
    }

    /** All of them, in the order of their names. */
    public List<Meter> all() {
        Collection<Meter> all = meters.values();
        return all.stream()
                .sorted(Comparator.comparing(Meter::protocol).thenComparing(Meter::operation))
                .toList();
    }

    /** Counts the calls of one operation by one protocol. */
    public static final class Meter {

        /** The end of the first interval is 2 to this, in nanoseconds: 16 microseconds. */
        private static final int SHORTEST_BITS = 14;

        /** Each interval is twice as long as the one before; what takes longer than 17 s falls into the last one. */
        private static final int INTERVALS = 21;

        private final String protocol;
        private final String operation;
        private final Map<Outcome, LongAdder> outcomes = new EnumMap<>(Outcome.class);
        private final LongAdder[] intervals = new LongAdder[INTERVALS + 1];
        private final LongAdder nanos = new LongAdder();

        private Meter(String protocol, String operation) {
            this.protocol = protocol;
            this.operation = operation;
            for (Outcome outcome : Outcome.values()) {
                outcomes.put(outcome, new LongAdder());
            }
            for (int i = 0; i < intervals.length; i++) {
                intervals[i] = new LongAdder();
            }
        }

        /** A call has ended. */
        public void ended(Outcome outcome, long tookNanos) {
            adder(outcome).increment();
            intervals[intervalOf(tookNanos)].increment();
            nanos.add(tookNanos);
        }

        private LongAdder adder(Outcome outcome) {
            return Objects.requireNonNull(outcomes.get(outcome));
        }

        private static int intervalOf(long tookNanos) {
            int bits = Long.SIZE - Long.numberOfLeadingZeros(Math.max(1, tookNanos) - 1);
            return Math.min(INTERVALS, Math.max(0, bits - SHORTEST_BITS));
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

        /** How long all of them took together. */
        public double seconds() {
            return nanos.sum() / 1e9;
        }

        /** How many took at most as long as each interval's end, and more than the one before; the last are those beyond. */
        public List<Long> counts() {
            List<Long> counts = new ArrayList<>();
            for (LongAdder interval : intervals) {
                counts.add(interval.sum());
            }
            return counts;
        }

        /** Where the intervals end, in seconds; the last one has no end. */
        public static List<Double> ends() {
            List<Double> ends = new ArrayList<>();
            for (int i = 0; i < INTERVALS; i++) {
                ends.add((1L << (SHORTEST_BITS + i)) / 1e9);
            }
            ends.add(Double.POSITIVE_INFINITY);
            return ends;
        }
    }
}
