// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

import io.tagbahn.model.Criticality;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Load shedding for one event loop, based on queueing delay and criticality.
 *
 * <p>The loop is overloaded if it is busy and the mean queueing delay exceeds the target for several consecutive
 * windows. Calls are then admitted at the loop's recent peak service rate, scaled up while the delay is below the
 * target and down while it is above. Critical calls take their share of that rate first, then normal calls, then
 * sheddable calls, which have a lower target. No critical call is shed while the delay is tolerable for that class.
 * Within a class, calls are shed at random, so that no connection is favoured.
 *
 * <p>A call that has queued for too long is rejected regardless of the rate. This bounds the queueing delay after a
 * sudden load spike, before the rate is known. Only time in a queue counts ({@link QueueingDelay}), so a process pause
 * or a cold JVM sheds nothing by itself.
 *
 * <p>Confined to one thread.
 */
public final class LoopAdmission {

    static final long WINDOW_NANOS = 20_000_000;

    /**
     * Consecutive windows above the target before shedding starts. A GC pause delays calls only once, and is not
     * overload.
     */
    private static final int WINDOWS_TO_BEGIN = 5;

    /** A loop that is busy for less than this fraction of the time is not overloaded, however long some calls wait. */
    private static final double BUSY_SHARE = 0.9;

    /**
     * A loop that is far behind sheds most calls, because callers keep sending at full rate until rejections reach
     * them.
     */
    private static final double TRIM_MIN = 0.2;

    private static final double TRIM_MAX = 1.3;
    private static final double TRIM_GAIN = 0.5;

    /**
     * Decay per window of the peak service rate. The current rate cannot be used instead: it would collapse, because a
     * loop that admits little is less efficient.
     */
    private static final double CAPACITY_DECAY = 0.99;

    /**
     * A delay below the target divided by this value counts as none. A divisor of 2 would favour the connections that
     * are read first in each iteration.
     */
    private static final int CAUGHT_UP_PART = 3;

    /** Minimum fraction of each class that is admitted, so that its cost can still be measured. */
    private static final double SHARE_MIN = 0.005;

    private final long targetNanos;
    private final LongSupplier idleNanos;
    private final RandomGenerator random;
    private final QueueingDelay queueing = new QueueingDelay();

    private final Map<Criticality, Load> loads = new EnumMap<>(Criticality.class);
    /** Most critical first. */
    private final List<Load> inOrder = new ArrayList<>();

    private boolean begun;
    private long windowNanos;
    private long idleBefore;
    private long waitedNanos;
    private int calls;
    private int admitted;
    private int windowsOver;
    private boolean shedding;
    private double servedPerNano;
    /** Recent peak service rate. The current rate underestimates the capacity while few calls are admitted. */
    private double capacityPerNano;

    private double excess = 1;

    /** The state of one criticality class. */
    private static final class Load {
        private final long delayNanosMax;
        /** No call of this class is shed while the mean delay is at most this value. */
        private final long delayNanosTolerated;

        private final long targetNanos;
        private int offered;
        private double perNano;
        private double share = 1;

        Load(AdmissionTerms config, Criticality criticality) {
            this.delayNanosMax = config.delayNanosMax(criticality);
            this.delayNanosTolerated = config.delayNanosTolerated(criticality);
            this.targetNanos = config.delayNanosTarget(criticality);
        }

        /** Returns the factor on the service rate that steers the delay towards the target. */
        double trim(long delayNanos) {
            double trim = 1 + TRIM_GAIN * (targetNanos - delayNanos) / targetNanos;
            return Math.max(TRIM_MIN, Math.min(TRIM_MAX, trim));
        }
    }

    /** @param idleNanos supplies the loop's cumulative idle time */
    public LoopAdmission(AdmissionTerms config, LongSupplier idleNanos, RandomGenerator random) {
        this.targetNanos = config.delayTarget().toNanos();
        this.idleNanos = idleNanos;
        this.random = random;
        for (Criticality each : Criticality.values()) {
            Load load = new Load(config, each);
            loads.put(each, load);
            inOrder.add(0, load);
        }
    }

    /**
     * Decides whether to admit a call.
     *
     * @param totalWaitNanos upper bound of the time since the call arrived
     */
    public AdmissionDecision decide(Criticality criticality, long totalWaitNanos, long nowNanos) {
        return decide(criticality, true, totalWaitNanos, nowNanos);
    }

    /** Like {@link #decide}, for a call that is rejected only if it has queued for too long. */
    public AdmissionDecision decideByDelay(Criticality criticality, long totalWaitNanos, long nowNanos) {
        return decide(criticality, false, totalWaitNanos, nowNanos);
    }

    private AdmissionDecision decide(Criticality criticality, boolean mayShed, long totalWaitNanos, long nowNanos) {
        if (!begun) {
            begun = true;
            windowNanos = nowNanos;
            idleBefore = idleNanos.getAsLong();
        } else if (nowNanos - windowNanos >= WINDOW_NANOS) {
            closeWindow(nowNanos);
        }
        long waited = queueing.of(totalWaitNanos, nowNanos, shedding);
        Load of = load(criticality);
        of.offered++;
        calls++;
        // Cap the delay, so that a few calls that a slow sender delayed by seconds do not look like overload.
        waitedNanos += Math.min(waited, of.delayNanosMax);
        if (waited > of.delayNanosMax) {
            return AdmissionDecision.LATE;
        }
        // Shares lag behind the load. Without this check, a loop that has caught up would shed calls and then sit idle.
        if (mayShed && waited >= of.targetNanos / CAUGHT_UP_PART && !passes(of.share)) {
            return AdmissionDecision.SHED;
        }
        admitted++;
        return AdmissionDecision.ADMITTED;
    }

    /**
     * Returns whether an admitted call may proceed after it turns out to declare a lower criticality than its
     * operation's default.
     */
    public boolean admitsDowngraded(Criticality usual, Criticality declared) {
        double usually = load(usual).share;
        double now = load(declared).share;
        return declared.compareTo(usual) >= 0 || now >= usually || passes(now / usually);
    }

    private Load load(Criticality criticality) {
        return Objects.requireNonNull(loads.get(criticality));
    }

    private boolean passes(double part) {
        return part >= 1 || random.nextDouble() < part;
    }

    /** Returns whether calls are being shed. */
    public boolean isShedding() {
        return shedding;
    }

    /** Returns the ratio of offered to admitted load, which is 1 if nothing is shed. */
    public double excess() {
        return excess;
    }

    private void closeWindow(long nowNanos) {
        long lengthNanos = nowNanos - windowNanos;
        long idle = idleNanos.getAsLong();
        long busyNanos = Math.max(1, lengthNanos - (idle - idleBefore));
        long delayNanos = calls == 0 ? 0 : waitedNanos / calls;
        // Weight by window length, so that a quiet second erases the history.
        double old = Math.pow(0.5, (double) lengthNanos / WINDOW_NANOS);
        for (Load load : inOrder) {
            load.perNano = load.perNano * old + (double) load.offered / lengthNanos * (1 - old);
            load.offered = 0;
        }
        if (admitted > 0) {
            double served = (double) admitted / busyNanos;
            servedPerNano = servedPerNano == 0 ? served : servedPerNano * old + served * (1 - old);
        }
        boolean busy = busyNanos > BUSY_SHARE * lengthNanos;
        windowsOver = busy && delayNanos > targetNanos ? windowsOver + 1 : 0;
        if (!shedding || busy) {
            // The service rate of a lightly loaded loop says little about its capacity.
            double kept = shedding ? Math.pow(CAPACITY_DECAY, (double) lengthNanos / WINDOW_NANOS) : 0;
            capacityPerNano = Math.max(servedPerNano, capacityPerNano * kept);
        }
        shedding |= windowsOver >= WINDOWS_TO_BEGIN;
        if (shedding) {
            allocateShares(delayNanos);
        }
        windowNanos = nowNanos;
        idleBefore = idle;
        waitedNanos = 0;
        calls = 0;
        admitted = 0;
    }

    private void allocateShares(long delayNanos) {
        double before = 0;
        double admittedPerNano = 0;
        for (Load load : inOrder) {
            double left = Math.max(0, capacityPerNano * load.trim(delayNanos) - before);
            boolean all = delayNanos <= load.delayNanosTolerated || load.perNano <= left;
            load.share = all ? 1 : Math.max(SHARE_MIN, left / load.perNano);
            admittedPerNano += load.share * load.perNano;
            before += load.perNano;
        }
        excess = admittedPerNano == 0 ? 1 : before / admittedPerNano;
        shedding = admittedPerNano < before || windowsOver > 0;
    }
}
