// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.server.admission.AdaptiveConcurrencyLimit;
import io.tagbahn.server.admission.AdmissionDecision;
import io.tagbahn.server.admission.AdmissionMode;
import io.tagbahn.server.admission.AdmissionTerms;
import io.tagbahn.server.admission.LoopAdmission;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The decision on each call from outside, whatever protocol it comes by: whether it is begun, and what those that are not
 * are told.
 *
 * <p>Decided twice: by how much calls of its kind matter, before anything else is read, and by what the call says of itself
 * once that is known.
 */
public final class AdmissionController {

    /** Callers are told to wait in proportion to how many times too much comes. */
    private static final double WAIT_MILLIS = 100;

    /** With more than so many times too much here, other nodes will have too much as well. */
    private static final double EXCESS_MAX = 2;

    private static final Duration QUOTA_WAIT = Duration.ofMillis(500);

    private final AdmissionTerms terms;
    private final BooleanSupplier othersHaveRoom;
    private final Predicate<String> hasQuota;
    private final LongSupplier ticker;
    private final Supplier<RandomGenerator> randoms;
    private final AdaptiveConcurrencyLimit reading;
    private final AdaptiveConcurrencyLimit writing;
    private final AdmissionCounts counts = new AdmissionCounts();
    /** One for each loop, by its thread, on which calls are begun too. */
    private final Map<Thread, LoopDoor> doors = new ConcurrentHashMap<>();

    private final LongAdder sentElsewhere = new LongAdder();
    private final LongAdder sentLater = new LongAdder();
    private volatile long shedNanos;
    private volatile boolean hasShed;

    /**
     * Makes one.
     *
     * @param othersHaveRoom whether there are other nodes
     * @param hasQuota whether a caller, by its name or else its address, may make another call; that is then used up
     * @param ticker the one by which calls arrive
     * @param randoms makes a source of chance for each loop
     */
    public AdmissionController(
            AdmissionTerms terms,
            BooleanSupplier othersHaveRoom,
            Predicate<String> hasQuota,
            LongSupplier ticker,
            Supplier<RandomGenerator> randoms) {
        this.hasQuota = hasQuota;
        this.terms = terms;
        this.othersHaveRoom = othersHaveRoom;
        this.ticker = ticker;
        this.reading = new AdaptiveConcurrencyLimit(terms.waitingMax(), terms.fast(Criticality.NORMAL));
        this.writing = new AdaptiveConcurrencyLimit(terms.waitingMax(), terms.fast(Criticality.CRITICAL));
        this.randoms = randoms;
    }

    /**
     * The door of an event loop; asked for once for each, on its thread.
     *
     * @return nothing where every call is begun
     */
    public Optional<LoopDoor> at(LoopTimes times) {
        if (terms.mode() == AdmissionMode.OFF) {
            return Optional.empty();
        }
        LoopDoor door = new LoopDoor(new LoopAdmission(terms, times::idleNanos, randoms.get()));
        doors.put(Thread.currentThread(), door);
        return Optional.of(door);
    }

    public AdmissionCounts counts() {
        return counts;
    }

    /** How many calls were given a signal here, before anything else of them was read. */
    public long signals(Signal signal) {
        return switch (signal) {
            case TRY_ELSEWHERE -> sentElsewhere.sum();
            case RETRY_AFTER -> sentLater.sum();
            case STOP -> 0;
        };
    }

    /** Reads that may wait for other nodes at present. */
    public int readingLimit() {
        return reading.limit();
    }

    /** Writes that may wait for other nodes at present: they bear a longer wait, and find room when reads find none. */
    public int writingLimit() {
        return writing.limit();
    }

    private AdaptiveConcurrencyLimit waiting(Criticality criticality) {
        return criticality == Criticality.CRITICAL ? writing : reading;
    }

    /** Whether calls were refused for want of time within the last second. */
    public boolean isBusy() {
        return hasShed && ticker.getAsLong() - shedNanos < Duration.ofSeconds(1).toNanos();
    }

    /**
     * The context of a call as it stands when the call is begun: the caller's, its deadline less the time that the call
     * has already spent here. The call is the one that this thread's door has decided on or {@linkplain LoopDoor#resume
     * resumed} last.
     *
     * @param told what the call says of itself
     * @param arrivedNanos when it was read, by the ticker
     * @param peer where it came from
     * @throws Overloaded where the call says that it may be refused before others, and others are being refused; and
     *     where its caller has used up what it may use
     */
    public CallContext admitted(CallContext told, long arrivedNanos, SocketAddress peer) {
        LoopDoor door = doors.get(Thread.currentThread());
        if (door != null && told.criticality() == Criticality.SHEDDABLE) {
            door.checkTold();
        }
        if (door != null && door.begun != Criticality.CRITICAL) {
            checkQuota(told, door.begun, peer);
        }
        if (told.deadline().isEmpty()) {
            return told;
        }
        Duration waited = Duration.ofNanos(ticker.getAsLong() - arrivedNanos);
        Duration remaining = told.deadline().get().minus(waited);
        if (remaining.isNegative() || remaining.isZero()) {
            if (door != null) {
                counts.count(AdmissionDecision.EXPIRED, door.begun);
            }
            return told.withDeadline(Duration.ZERO);
        }
        return told.withDeadline(remaining);
    }

    /** An address as people write it. */
    public static String shown(SocketAddress peer) {
        if (peer instanceof InetSocketAddress address && !address.isUnresolved()) {
            String host = address.getAddress().getHostAddress();
            return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + address.getPort();
        }
        return peer.toString();
    }

    private void checkQuota(CallContext context, Criticality usual, SocketAddress peer) {
        String caller = context.caller()
                .orElseGet(() -> peer instanceof InetSocketAddress address
                        ? address.getAddress().getHostAddress()
                        : peer.toString());
        if (hasQuota.test(caller)) {
            return;
        }
        counts.count(AdmissionDecision.OVER_QUOTA, usual);
        if (terms.mode() == AdmissionMode.ENFORCE) {
            throw new Overloaded(
                    "'" + caller + "' makes more calls than it may", Signal.RETRY_AFTER, Optional.of(QUOTA_WAIT));
        }
    }

    /**
     * What a call that is refused is told.
     *
     * @param elsewhere whether to ask another node
     * @param waitMillis after how long to come back otherwise
     */
    public record Refusal(boolean elsewhere, double waitMillis) {}

    /** The door of one loop, used by its thread alone. */
    public final class LoopDoor {

        private final LoopAdmission loop;
        private Criticality begun = Criticality.NORMAL;

        private LoopDoor(LoopAdmission loop) {
            this.loop = loop;
        }

        /**
         * Whether a call is not to be begun.
         *
         * @param criticality of calls of its kind
         * @param waitedNanos how long it may have waited until now, unread or unbegun
         */
        public Optional<Refusal> refusal(Criticality criticality, long waitedNanos, long nowNanos) {
            begun = criticality;
            AdmissionDecision decision = waiting(begun).hasRoom(begun)
                    ? loop.decide(begun, waitedNanos, nowNanos)
                    : AdmissionDecision.CROWDED;
            counts.count(decision, begun);
            if (decision == AdmissionDecision.ADMITTED) {
                return Optional.empty();
            }
            noteShed(nowNanos);
            if (terms.mode() == AdmissionMode.OBSERVE) {
                return Optional.empty();
            }
            boolean elsewhere = isBetterElsewhere();
            (elsewhere ? sentElsewhere : sentLater).increment();
            return Optional.of(new Refusal(elsewhere, WAIT_MILLIS * loop.excess()));
        }

        /**
         * Turns back to a call that was let in, where others may have come to the door while the rest of it was read.
         *
         * @param criticality of calls of its kind
         */
        public void resume(Criticality criticality) {
            begun = criticality;
        }

        private boolean isBetterElsewhere() {
            return loop.excess() <= EXCESS_MAX && othersHaveRoom.getAsBoolean();
        }

        /** A second look at the call that was begun just now, as one that says that it is sheddable. */
        void checkTold() {
            if (loop.holds(begun, Criticality.SHEDDABLE)) {
                return;
            }
            counts.count(AdmissionDecision.SHED, Criticality.SHEDDABLE);
            if (terms.mode() == AdmissionMode.ENFORCE) {
                boolean elsewhere = isBetterElsewhere();
                throw new Overloaded(
                        "more calls come than this node can answer; nothing was done",
                        elsewhere ? Signal.TRY_ELSEWHERE : Signal.RETRY_AFTER,
                        elsewhere
                                ? Optional.empty()
                                : Optional.of(Duration.ofMillis(Math.round(WAIT_MILLIS * loop.excess()))));
            }
        }

        /** A call that was begun waits for other nodes, and tells by how long it takes how busy they are. */
        public void waits(Criticality criticality) {
            waiting(criticality).begin();
        }

        /** Such a call has its answer, after so long. */
        public void answered(Criticality criticality, long tookNanos) {
            waiting(criticality).end(tookNanos, ticker.getAsLong());
        }
    }

    private void noteShed(long nowNanos) {
        // Many times a millisecond when it matters: written once in a while only.
        if (!hasShed || nowNanos - shedNanos > 1_000_000) {
            shedNanos = nowNanos;
            hasShed = true;
        }
    }
}
