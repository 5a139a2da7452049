// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerKind;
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
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Admission control for client requests over all protocols: decides whether to execute or shed each one. Thread-safe.
 *
 * <p>There are two checks. The first uses the operation's criticality, before the body is decoded. The second uses the
 * request's context (criticality, caller and deadline), which in Thrift comes at the end of the arguments. A request
 * can lower its criticality but not raise it, since every caller would do so. Calls between nodes are never shed.
 */
public final class AdmissionController {

    /** The error message of a shed request, in every protocol. */
    public static final String OVERLOADED_MESSAGE = "node is overloaded; the request was not executed";

    /** The retry delay per multiple of the node's capacity. */
    private static final double WAIT_MILLIS = 100;

    /** Above this multiple of capacity, other nodes are probably overloaded too, so callers are not redirected. */
    private static final double EXCESS_MAX = 2;

    private static final Duration QUOTA_WAIT = Duration.ofMillis(500);

    private final AdmissionTerms config;
    private final BooleanSupplier othersHaveRoom;
    private final BiPredicate<CallContext, String> hasQuota;
    private final LongSupplier ticker;
    private final Supplier<RandomGenerator> randoms;
    private final AdaptiveConcurrencyLimit reads;
    private final AdaptiveConcurrencyLimit writes;
    private final AdmissionCounts counts = new AdmissionCounts();
    /** The gate of each event loop, keyed by the loop's thread. */
    private final Map<Thread, LoopGate> gates = new ConcurrentHashMap<>();

    private final LongAdder sentElsewhere = new LongAdder();
    private final LongAdder sentLater = new LongAdder();
    private volatile long shedNanos;
    private volatile boolean hasShed;
    private volatile LongConsumer heartbeatWaited = nanos -> {};
    private volatile Runnable heartbeatShed = () -> {};

    /**
     * Creates a controller.
     *
     * @param othersHaveRoom reports whether there are other nodes to redirect callers to
     * @param hasQuota takes one call from the quota of a request's caller, identified by name or else by address; false
     *     if none is left
     * @param ticker the time source of the arrival timestamps
     * @param randoms creates a random source for each event loop
     */
    public AdmissionController(
            AdmissionTerms config,
            BooleanSupplier othersHaveRoom,
            BiPredicate<CallContext, String> hasQuota,
            LongSupplier ticker,
            Supplier<RandomGenerator> randoms) {
        this.hasQuota = hasQuota;
        this.config = config;
        this.othersHaveRoom = othersHaveRoom;
        this.ticker = ticker;
        this.reads = new AdaptiveConcurrencyLimit(config.waitingMax(), config.fast(Criticality.NORMAL));
        this.writes = new AdaptiveConcurrencyLimit(config.waitingMax(), config.fast(Criticality.CRITICAL));
        this.randoms = randoms;
    }

    /**
     * Sets the listeners for heartbeats. They run on the event loops, also if admission control is off.
     *
     * @param waited receives the nanoseconds for which a heartbeat has waited for its event loop
     * @param shed runs for each heartbeat that is rejected, unless it was only held up by its client's other requests
     */
    public void onHeartbeat(LongConsumer waited, Runnable shed) {
        heartbeatWaited = waited;
        heartbeatShed = shed;
    }

    /** Creates the gate of an event loop. Call this once per loop, on the loop's thread. */
    public LoopGate newGate(LoopTimes times) {
        LoopGate gate = new LoopGate(new LoopAdmission(config, times::idleNanos, randoms.get()), times);
        if (config.mode() != AdmissionMode.OFF) {
            gates.put(Thread.currentThread(), gate);
        }
        return gate;
    }

    public AdmissionCounts counts() {
        return counts;
    }

    /** Counts the requests shed with this signal before their body was decoded. */
    public long signals(Signal signal) {
        return switch (signal) {
            case TRY_ELSEWHERE -> sentElsewhere.sum();
            case RETRY_AFTER -> sentLater.sum();
            case STOP -> 0;
        };
    }

    /** Returns the current concurrency limit for reads that wait for other nodes. */
    public int readLimit() {
        return reads.limit();
    }

    /**
     * Returns the current concurrency limit for writes. It is separate and tolerates more latency, so reads cannot
     * starve writes.
     */
    public int writeLimit() {
        return writes.limit();
    }

    private AdaptiveConcurrencyLimit limitFor(Criticality criticality) {
        return criticality == Criticality.CRITICAL ? writes : reads;
    }

    /** Returns true if a request was shed in the last second. */
    public boolean isBusy() {
        return hasShed && ticker.getAsLong() - shedNanos < Duration.ofSeconds(1).toNanos();
    }

    /**
     * Runs the second check, and returns the context with its deadline reduced by the time already spent on this node.
     * Applies to the request that this thread's gate last admitted or {@linkplain LoopGate#resume resumed}.
     *
     * @param requested the context sent by the caller
     * @param arrivedNanos the ticker's value when the request was read
     * @param peer the caller's address
     * @throws Overloaded if the request is marked sheddable and such requests are being shed, or if the caller is over
     *     its quota
     */
    public CallContext admitted(CallContext requested, long arrivedNanos, SocketAddress peer) {
        LoopGate gate = gates.get(Thread.currentThread());
        if (gate != null && requested.criticality() == Criticality.SHEDDABLE) {
            gate.checkSheddable();
        }
        if (gate != null && gate.current != Criticality.CRITICAL) {
            checkQuota(requested, gate.current, peer);
        }
        if (requested.deadline().isEmpty()) {
            return requested;
        }
        Duration waited = Duration.ofNanos(ticker.getAsLong() - arrivedNanos);
        Duration remaining = requested.deadline().get().minus(waited);
        if (remaining.isNegative() || remaining.isZero()) {
            if (gate != null) {
                counts.count(AdmissionDecision.EXPIRED, gate.current);
            }
            return requested.withDeadline(Duration.ZERO);
        }
        return requested.withDeadline(remaining);
    }

    /** Formats an address as {@code host:port}, or as its host if the port is unknown. */
    public static String formatAddress(SocketAddress peer) {
        String host = host(peer);
        if (peer instanceof InetSocketAddress address && address.getPort() != 0) {
            return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + address.getPort();
        }
        return host;
    }

    private static String host(SocketAddress peer) {
        if (peer instanceof InetSocketAddress address) {
            return address.isUnresolved()
                    ? address.getHostString()
                    : address.getAddress().getHostAddress();
        }
        return peer.toString();
    }

    private void checkQuota(CallContext context, Criticality criticality, SocketAddress peer) {
        String caller = context.callerKind() == CallerKind.CONFIGURED
                        && context.caller().isPresent()
                ? context.caller().get()
                : host(peer);
        if (hasQuota.test(context, caller)) {
            return;
        }
        counts.count(AdmissionDecision.OVER_QUOTA, criticality);
        if (config.mode() == AdmissionMode.ENFORCE) {
            throw new Overloaded(
                    "caller '" + caller + "' exceeded its request quota", Signal.RETRY_AFTER, Optional.of(QUOTA_WAIT));
        }
    }

    /**
     * The advice for the caller of a shed request.
     *
     * @param elsewhere true to retry on another node
     * @param waitMillis otherwise, the delay before retrying
     */
    public record Rejection(boolean elsewhere, double waitMillis) {}

    /** The admission gate of one event loop. Confined to the loop's thread. */
    public final class LoopGate {

        private final LoopAdmission loop;
        private final LoopTimes times;
        private Criticality current = Criticality.NORMAL;
        private long burstBeganNanos;
        private long burstEndsNanos = ticker.getAsLong();

        private LoopGate(LoopAdmission loop, LoopTimes times) {
            this.loop = loop;
            this.times = times;
        }

        /**
         * Runs the first check, and returns a rejection if the request must be shed.
         *
         * @param operation one that has a criticality
         * @param waitedNanos an upper bound on the time the request has been queued
         */
        public Optional<Rejection> reject(Operation operation, long waitedNanos, long nowNanos) {
            if (operation == Operation.HEARTBEAT) {
                heartbeatWaited.accept(waitForLoopNanos(waitedNanos, nowNanos));
            }
            if (config.mode() == AdmissionMode.OFF) {
                return Optional.empty();
            }
            current = operation.criticality().orElseThrow();
            AdmissionDecision decision = operation == Operation.HEARTBEAT
                    ? decideRenewal(waitedNanos, nowNanos)
                    : decide(operation, waitedNanos, nowNanos);
            counts.count(decision, current);
            if (decision == AdmissionDecision.ADMITTED) {
                return Optional.empty();
            }
            noteShed(nowNanos);
            if (config.mode() == AdmissionMode.OBSERVE) {
                return Optional.empty();
            }
            if (operation == Operation.HEARTBEAT && !isClientsFault(decision, waitedNanos, nowNanos)) {
                heartbeatShed.run();
            }
            boolean elsewhere = isBetterElsewhere();
            (elsewhere ? sentElsewhere : sentLater).increment();
            return Optional.of(new Rejection(elsewhere, WAIT_MILLIS * loop.excess()));
        }

        /** Leaves out the part of a wait that a request has spent behind others on its own connection. */
        private long waitForLoopNanos(long waitedNanos, long nowNanos) {
            return Math.min(waitedNanos, nowNanos - times.unreadSince(nowNanos));
        }

        private boolean isClientsFault(AdmissionDecision decision, long waitedNanos, long nowNanos) {
            return decision == AdmissionDecision.LATE
                    && waitForLoopNanos(waitedNanos, nowNanos)
                            <= config.criticalDelayMax().toNanos();
        }

        private AdmissionDecision decide(Operation operation, long waitedNanos, long nowNanos) {
            if (!limitFor(current).hasCapacity(current)) {
                return AdmissionDecision.CROWDED;
            }
            AdmissionDecision decision = loop.decide(current, waitedNanos, nowNanos);
            boolean shedsWatch = decision != AdmissionDecision.ADMITTED && operation == Operation.WATCH;
            return shedsWatch && !isBusy() && extendBurst(nowNanos) ? AdmissionDecision.ADMITTED : decision;
        }

        /**
         * Watches that open together queue behind each other, and would only return if they were shed. Returns false once
         * such a burst has lasted for half the time that a heartbeat behind it may wait.
         */
        private boolean extendBurst(long nowNanos) {
            long burstNanosMax = config.criticalDelayMax().toNanos() / 2;
            if (nowNanos - burstEndsNanos >= 0) {
                burstBeganNanos = nowNanos;
            }
            burstEndsNanos = nowNanos + burstNanosMax;
            return nowNanos - burstBeganNanos < burstNanosMax;
        }

        /**
         * Only the configured maximums apply to a heartbeat. Shedding one saves little, and a lost lease adds a registration
         * and wakes all its watchers twice, which can keep the node overloaded for good.
         */
        private AdmissionDecision decideRenewal(long waitedNanos, long nowNanos) {
            if (writes.isAtMaximum()) {
                return AdmissionDecision.CROWDED;
            }
            return loop.decideByDelay(current, waitedNanos, nowNanos);
        }

        /**
         * Makes an admitted request current again. Other requests may have passed the gate while its body was read.
         *
         * @param criticality the operation's criticality
         */
        public void resume(Criticality criticality) {
            current = criticality;
        }

        private boolean isBetterElsewhere() {
            return loop.excess() <= EXCESS_MAX && othersHaveRoom.getAsBoolean();
        }

        /** Checks the current request again, because its context marks it as sheddable. */
        void checkSheddable() {
            if (loop.admitsDowngraded(current, Criticality.SHEDDABLE)) {
                return;
            }
            counts.count(AdmissionDecision.SHED, Criticality.SHEDDABLE);
            if (config.mode() == AdmissionMode.ENFORCE) {
                boolean elsewhere = isBetterElsewhere();
                throw new Overloaded(
                        OVERLOADED_MESSAGE,
                        elsewhere ? Signal.TRY_ELSEWHERE : Signal.RETRY_AFTER,
                        elsewhere
                                ? Optional.empty()
                                : Optional.of(Duration.ofMillis(Math.round(WAIT_MILLIS * loop.excess()))));
            }
        }

        /** Records that a request has started to wait for other nodes. */
        public void waitStarted(Criticality criticality) {
            limitFor(criticality).begin();
        }

        /** Records the latency of a request that waited for other nodes. */
        public void waitEnded(Criticality criticality, long tookNanos) {
            limitFor(criticality).end(tookNanos, ticker.getAsLong());
        }
    }

    private void noteShed(long nowNanos) {
        // Runs for every shed request, so write the volatile fields at most once per millisecond.
        if (!hasShed || nowNanos - shedNanos > 1_000_000) {
            shedNanos = nowNanos;
            hasShed = true;
        }
    }
}
