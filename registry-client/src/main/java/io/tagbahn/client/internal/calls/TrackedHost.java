// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.internal.calls.ProbeSchedule.Prospect;
import io.tagbahn.client.resilience.PeakEwma;
import io.tagbahn.model.Instance;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** A host and this caller's statistics about it. The object lives for as long as the host is listed. */
final class TrackedHost {

    /** Cap on a host's retry-after delay. The host may be wrong, and it can always ask again. */
    static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    private static final Duration LATENCY_DECAY = Duration.ofSeconds(5);
    /** Fraction of its share with which a host begins slow start. */
    private static final double RAMP_MIN = 0.1;
    /** A host is stalled if it has been silent for this multiple of its usual latency. */
    private static final double STALLING_TIMES = 3;
    /** Shorter silences may be scheduling jitter and do not count as stalls. */
    private static final double STALLING_NANOS_MIN = 10e6;

    /** Responses are missing once a host has been silent for this multiple of its mean latency. */
    private static final double OVERDUE_TIMES = 2;
    /** This many calls may be slow by chance. */
    private static final int SLOW_CALLS_MAX = 2;

    private static final int MISSING_RESPONSES_MAX = 8;

    private static final int DIVERTED_MAX = 10_000;
    private final Optional<CircuitBreaker> breaker;
    private final HostConcurrencyLimit limit;
    private final long slowStartNanos;
    private final LongSupplier callerPausedNanos;
    private final AtomicInteger pending = new AtomicInteger();
    /** The calls that have left the bulkhead's queue for this host, and are not sent yet. */
    private final AtomicInteger reserved = new AtomicInteger();
    /** The calls that were sent since the last response. Older ones may be long polls. */
    private final AtomicInteger unanswered = new AtomicInteger();

    private final ConnectTime connectTime = new ConnectTime();
    private final QueueDetector queue = new QueueDetector();

    private volatile Instance instance;
    private volatile int distance;
    private volatile int preference;
    private volatile long rampFromNanos;
    private volatile PeakEwma latency;
    private volatile MeanLatency meanLatency = MeanLatency.UNKNOWN;
    /** The mean latency at the last answer, or 0 before the first. */
    private volatile long usualNanos;

    private volatile double failureShare;

    private volatile long pausedUntilNanos;
    /** The end of a pause that applies only while other hosts can take the calls. */
    private volatile long avoidedUntilNanos;

    private volatile int lastChosenAmong;
    private volatile long calledNanos;
    private volatile long respondedNanos;
    private volatile long answeredNanos;
    /** When a pause first excused a timeout since the last response. */
    private volatile OptionalLong excusedNanos = OptionalLong.empty();
    /** Whether the breaker's last failure may say nothing about the next call, as after an abandoned or rejected one. */
    private volatile boolean isFailureDoubtful;

    private volatile boolean answered;
    private volatile Outcome lastOutcome = Outcome.NOTHING;
    private volatile Optional<HostFailure> lastFailure = Optional.empty();
    private volatile boolean ramping;
    /** When the host last responded, or got its first call after that. Meaningful only while calls are in flight. */
    private final AtomicLong quietSinceNanos;
    /** The sum of the caller's pauses at that time. */
    private volatile long pausedBeforeNanos;
    /**
     * Calls diverted because the host was stalled. They count as failures if its pending call times out; otherwise the
     * breaker would never open.
     */
    private final AtomicInteger diverted = new AtomicInteger();

    /** Statistics since the last outlier check. */
    @GuardedBy("this")
    private int calls;

    @GuardedBy("this")
    private int failures;

    @GuardedBy("this")
    private long latencySumNanos;

    /** Written only by the pool. */
    private volatile boolean ejected;

    private long ejectedUntilNanos;
    private int ejections;

    /** @param callerPausedNanos returns the sum of this process's pauses so far */
    TrackedHost(
            Instance instance,
            Optional<CircuitBreaker> breaker,
            int limitMax,
            Duration slowStart,
            LongSupplier callerPausedNanos,
            long nowNanos) {
        this.callerPausedNanos = callerPausedNanos;
        this.instance = instance;
        this.breaker = breaker;
        this.limit = new HostConcurrencyLimit(limitMax, nowNanos);
        this.slowStartNanos = slowStart.toNanos();
        this.latency = new PeakEwma(0, nowNanos);
        this.pausedUntilNanos = nowNanos;
        this.avoidedUntilNanos = nowNanos;
        this.calledNanos = nowNanos;
        this.quietSinceNanos = new AtomicLong(nowNanos);
        this.respondedNanos = nowNanos;
        this.answeredNanos = nowNanos;
    }

    Instance instance() {
        return instance;
    }

    int distance() {
        return distance;
    }

    /** Returns how strongly the caller's query prefers the host, which counts before its distance. */
    int preference() {
        return preference;
    }

    void prefer(int nowPreference) {
        preference = nowPreference;
    }

    /** Returns a number that is lower for a more strongly preferred host, and then for a nearer host. */
    int tier() {
        return distance - HostSet.TIERS * preference;
    }

    int pending() {
        return pending.get();
    }

    /** Returns the calls that count toward the bulkhead's limits. */
    int load() {
        return pending.get() + reserved.get();
    }

    void reserve(int calls) {
        reserved.addAndGet(calls);
    }

    QueueDetector queue() {
        return queue;
    }

    HostConcurrencyLimit limit() {
        return limit;
    }

    /** Applies the registry's newest data. */
    void update(Instance now, int nowDistance) {
        instance = now;
        distance = nowDistance;
    }

    /** Begins slow start, which ramps up the host's share of the calls. */
    void beginSlowStart(long nowNanos) {
        rampFromNanos = nowNanos;
        ramping = slowStartNanos > 0;
    }

    /** Returns whether the host is in slow start. */
    boolean inSlowStart() {
        return ramping;
    }

    /** Returns the part of its share that the host takes, which is below 1 during slow start. */
    double ramp(long nowNanos) {
        if (!ramping) {
            return 1;
        }
        double ramp = (double) (nowNanos - rampFromNanos) / slowStartNanos;
        if (ramp >= 1) {
            ramping = false;
        }
        return Math.max(RAMP_MIN, Math.min(1, ramp));
    }

    /** Returns the latency by which hosts are compared. It is unknown if it predates a failure. */
    MeanLatency meanLatency() {
        return answered && !isFailing() ? meanLatency : MeanLatency.UNKNOWN;
    }

    /** Returns whether the last call got an error. A broken release gives it at once, so its speed must not attract calls. */
    boolean isLatencyDoubtful() {
        return lastOutcome != Outcome.ANSWER && lastOutcome != Outcome.NOTHING;
    }

    /** Returns the part of the recent calls that failed. */
    double failureShare() {
        return failureShare;
    }

    synchronized void resetLowestLatency() {
        meanLatency = meanLatency.withoutLowerPast();
    }

    boolean hasAnsweredNewestCall() {
        return lastOutcome.isSuccess() && unanswered.get() == 0;
    }

    /** Returns the estimated latency, or 0 if it is unknown or predates a failure. */
    double latencyNanos(long nowNanos) {
        return answered && !isFailing() ? latency.now(nowNanos, LATENCY_DECAY) : 0;
    }

    /**
     * Returns whether the host has calls in flight and has been silent for much longer than its usual latency. It is
     * probably hung, which further calls would discover only by timing out.
     */
    boolean isStalled(long nowNanos) {
        if (pending.get() == 0 || nowNanos - quietSinceNanos.get() <= STALLING_NANOS_MIN) {
            return false;
        }
        double usualNanos = latencyNanos(nowNanos);
        return usualNanos > 0 && nowNanos - quietSinceNanos.get() > STALLING_TIMES * usualNanos;
    }

    /** Returns whether so many responses are missing that the host probably hangs. Unlike a stall, one or two slow calls do not cause it. */
    boolean isHanging(long nowNanos) {
        if (Math.min(unanswered.get(), pending.get()) <= SLOW_CALLS_MAX || isDueForCall(nowNanos)) {
            return false;
        } else if (!meanLatency.isKnown()) {
            return isSilent(nowNanos);
        }
        double usualNanos = meanLatency.longNanos();
        double patienceNanos = Math.max(OVERDUE_TIMES * usualNanos, STALLING_NANOS_MIN);
        double overdueNanos = nowNanos - quietSinceNanos.get() - patienceNanos;
        // Calls that began together may all be long polls, so it takes a later one to show that the host hangs.
        return calledNanos - quietSinceNanos.get() > patienceNanos
                && overdueNanos * (pending.get() - SLOW_CALLS_MAX) > MISSING_RESPONSES_MAX * usualNanos;
    }

    /** The open calls of a silent host may be long polls, so it gets another call after a second, and each time its silence has doubled. */
    private boolean isDueForCall(long nowNanos) {
        return pending.get() > 0
                && nowNanos - calledNanos
                        > Math.max(HostFeedback.SILENCE_MIN.toNanos(), calledNanos - quietSinceNanos.get())
                && !limit.wasOverloaded(nowNanos);
    }

    /**
     * Returns whether the host is at a limit that a recent rejection or timeout has confirmed.
     *
     * @param sample a uniform random number from 0 to 1
     */
    boolean isOverloaded(double sample, long nowNanos) {
        return limit.wasOverloaded(nowNanos) && !limit.admits(pending.get(), sample);
    }

    /** Like {@link #isOverloaded}, for a limit that slow responses have set. */
    boolean isQueueing(double sample, long nowNanos) {
        // A queue keeps yielding responses, whereas long polls fill the limit in silence.
        boolean mayHoldPolls = !meanLatency.isKnown() || nowNanos - quietSinceNanos.get() > meanLatency.unqueuedNanos();
        return limit.mayQueue() && !limit.admits(pending.get(), sample) && !(mayHoldPolls && isDueForCall(nowNanos));
    }

    /** Returns whether the last call failed or was rejected, or the host is stalled, even though its breaker is not open. */
    boolean isSuspect(long nowNanos) {
        return lastOutcome.isFailure() || isRefusing() || isStalled(nowNanos);
    }

    /** Returns false if the last attempt got no connection. Unlike other failures, no request can provoke that. */
    boolean isReachable() {
        return lastOutcome != Outcome.UNREACHABLE;
    }

    /** Records that an attempt has a connection. Its call may take too long to wait for the breaker. */
    void connected() {
        if (!isReachable()) {
            lastOutcome = Outcome.NOTHING;
            isFailureDoubtful = true;
        }
    }

    ConnectTime connectTime() {
        return connectTime;
    }

    /** Records that a call was diverted because the host is stalled. */
    void recordDiverted() {
        diverted.updateAndGet(before -> Math.min(DIVERTED_MAX, before + 1));
    }

    /** Returns whether the host has calls in flight, and is stalled or has not responded for a second. */
    boolean isSilent(long nowNanos) {
        return isStalled(nowNanos) || silentNanos(nowNanos) >= HostFeedback.SILENCE_MIN.toNanos();
    }

    /** Returns for how long the host has had calls in flight without responding, apart from pauses of the caller. */
    long silentNanos(long nowNanos) {
        return pending.get() == 0
                ? 0
                : nowNanos - quietSinceNanos.get() - (callerPausedNanos.getAsLong() - pausedBeforeNanos);
    }

    long usualNanos() {
        return usualNanos;
    }

    /** Returns the silence that a working host would not keep, which is a second or more. It is unknown before the first answer. */
    OptionalLong longSilenceNanos() {
        return usualNanos == 0
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(HostFeedback.SILENCE_MIN.toNanos(), (long) (OVERDUE_TIMES * usualNanos)));
    }

    /** Returns whether the last attempt was rejected or got no connection. */
    boolean isRefusing() {
        return lastOutcome.isRefusal();
    }

    /** Returns whether the host has answered its last call, and has had no recent rejection or timeout. */
    boolean isHealthy(long nowNanos) {
        return lastOutcome.isSuccess() && !limit.wasOverloaded(nowNanos) && isAvailable(nowNanos);
    }

    /** Returns whether the host, although it is not available, should get the calls that no other host can take. */
    boolean isLastResort() {
        return isFailureDoubtful || !isFailing();
    }

    /** Meaningful only while the host {@link #isFailing}. */
    Prospect prospect() {
        if (breaker.isPresent() && breaker.get().isRecovering()) {
            return Prospect.RECOVERING;
        }
        return isReachable() ? Prospect.FAILING : Prospect.UNREACHABLE;
    }

    /** Returns when the host's last attempt began, or else when the host was listed. */
    long calledNanos() {
        return calledNanos;
    }

    /** Returns when the host last responded, or else when it was listed. */
    long respondedNanos() {
        return respondedNanos;
    }

    /** Returns how many hosts there were to choose from when this host was last chosen. */
    int lastChosenAmong() {
        return lastChosenAmong;
    }

    void recordChosenAmong(int hosts) {
        lastChosenAmong = hosts;
    }

    /** Returns whether the breaker is open or half open. */
    boolean isFailing() {
        return breaker.isPresent() && breaker.get().state() != CircuitBreaker.State.CLOSED;
    }

    /** Returns whether the breaker is half open. */
    boolean isOnProbation() {
        return breaker.isPresent() && breaker.get().state() == CircuitBreaker.State.HALF_OPEN;
    }

    /** Returns whether the host may be called: no retry-after delay is active, and its breaker would admit a call. */
    boolean isAvailable(long nowNanos) {
        return isPauseOver(nowNanos)
                && nowNanos - avoidedUntilNanos >= 0
                && (breaker.isEmpty() || breaker.get().admits(nowNanos));
    }

    /** Returns whether the delay of {@link #pauseFor} is over. */
    boolean isPauseOver(long nowNanos) {
        return nowNanos - pausedUntilNanos >= 0;
    }

    String breakerState() {
        return breaker.map(each -> each.state().name()).orElse(CircuitBreaker.State.CLOSED.name());
    }

    // ------------------------------------------------------------ calls

    /** Returns a permit, which must later be settled, or {@link CircuitBreaker#REFUSED}. */
    long acquire(long nowNanos) {
        return counted(breaker.map(CircuitBreaker::acquire).orElse(0L), nowNanos);
    }

    /** Like {@link #acquire}, for a call that no other host can take. */
    long acquireEarly(long nowNanos) {
        return counted(breaker.map(CircuitBreaker::acquireEarly).orElse(0L), nowNanos);
    }

    /** Like {@link #acquireEarly}, however recently the breaker has opened. */
    long acquireAtOnce(long nowNanos) {
        return counted(breaker.map(CircuitBreaker::acquireAtOnce).orElse(0L), nowNanos);
    }

    /** Returns a permit whatever the state of the breaker. The call is a probe if one is due. */
    long acquireAnyway(long nowNanos) {
        long permit = acquire(nowNanos);
        return permit == CircuitBreaker.REFUSED ? counted(CircuitBreaker.BYPASS, nowNanos) : permit;
    }

    private long counted(long permit, long nowNanos) {
        if (permit != CircuitBreaker.REFUSED) {
            if (pending.getAndIncrement() == 0) {
                unanswered.set(0);
            }
            if (unanswered.getAndIncrement() == 0) {
                beQuietSince(nowNanos);
            }
            calledNanos = nowNanos;
        }
        return permit;
    }

    /** A virtual thread may have read the time seconds ago, which must not make a responding host look silent. */
    private void beQuietSince(long nanos) {
        pausedBeforeNanos = callerPausedNanos.getAsLong();
        quietSinceNanos.accumulateAndGet(nanos, (known, given) -> given - known > 0 ? given : known);
    }

    /** Stops counting an attempt as in flight, and returns how many there were. */
    int release() {
        return pending.getAndDecrement();
    }

    /**
     * Records the end of an attempt. Call it exactly once per permit.
     *
     * @param under the result of {@link #release}
     * @param timedOut whether the attempt used up its timeout
     */
    void record(long permit, Outcome outcome, int under, long sentNanos, long nowNanos, boolean timedOut) {
        boolean recovering = isFailing();
        switch (outcome) {
            case ANSWER, ERROR_ANSWER, UNTIMED_ANSWER -> breaker.ifPresent(each -> each.succeeded(permit));
            case HOST_FAILURE, UNREACHABLE, ABANDONED -> {
                if (timedOut && respondedAfter(sentNanos)) {
                    breaker.ifPresent(each -> each.released(permit)); // the request was slow, not the host
                } else {
                    // The host was silent throughout a timeout, so the diverted calls would have failed too.
                    int others = timedOut ? diverted.getAndSet(0) : 0;
                    isFailureDoubtful = outcome == Outcome.ABANDONED;
                    breaker.ifPresent(each -> each.failed(permit, others));
                }
            }
            case REJECTION, NOTHING -> breaker.ifPresent(each -> each.released(permit));
        }
        if (outcome == Outcome.NOTHING) {
            return;
        }
        lastOutcome = outcome;
        if (outcome.isSuccess()) {
            answeredNanos = nowNanos;
        }
        if (!timedOut) {
            beQuietSince(nowNanos);
            respondedNanos = nowNanos;
            excusedNanos = OptionalLong.empty();
            diverted.set(0);
            unanswered.set(0);
        }
        synchronized (this) {
            calls++;
            double formerShare = recovering ? 0 : failureShare;
            failureShare = formerShare + ((outcome.isFailure() ? 1 : 0) - formerShare) / MeanLatency.SAMPLES_MAX;
            if (outcome.isTimed() || timedOut) {
                boolean afresh = recovering || !answered;
                meanLatency =
                        (afresh ? MeanLatency.UNKNOWN : meanLatency).with((double) (nowNanos - sentNanos), nowNanos);
                PeakEwma before = afresh ? new PeakEwma(0, nowNanos) : latency;
                latency = before.with(nowNanos - sentNanos, nowNanos, LATENCY_DECAY);
                answered = true;
            }
            if (recovering && outcome.isSuccess()) {
                limit.recovered();
            }
            if (outcome.isTimed()) {
                usualNanos = Math.max(1, (long) meanLatency.longNanos());
                latencySumNanos += nowNanos - sentNanos;
                limit.recordLatency(nowNanos - sentNanos, nowNanos);
            } else if (outcome.isFailure()) {
                failures++;
            }
            if (outcome == Outcome.REJECTION || timedOut) {
                limit.recordOverload(under, sentNanos, nowNanos);
            }
        }
    }

    /** Call it before {@link #record}, so that a breaker that opens can name the cause. */
    void noteFailure(HostFailure failure) {
        lastFailure = Optional.of(failure);
    }

    Optional<HostFailure> lastFailure() {
        return lastFailure;
    }

    /** Counts a settled rejection toward the breaker, because its call could not move on. */
    void recordLostCall(long permit) {
        isFailureDoubtful = true;
        breaker.ifPresent(each -> each.failed(permit));
    }

    /** Notes a timeout during a pause, and returns whether its attempt began before the first such timeout. */
    synchronized boolean excuse(long sentNanos, long nowNanos) {
        long firstNanos = excusedNanos.orElse(nowNanos);
        excusedNanos = OptionalLong.of(firstNanos);
        return sentNanos - firstNanos < 0;
    }

    boolean answeredAfter(long sentNanos) {
        return answered && answeredNanos - sentNanos > 0;
    }

    boolean respondedAfter(long sentNanos) {
        return respondedNanos - sentNanos > 0;
    }

    /** What the outcome of an attempt says about the host. */
    enum Outcome {
        ANSWER,
        /** An answer such as HTTP 404. */
        ERROR_ANSWER,
        /** The host has answered, but the duration says nothing about its latency, as for a stream or during a pause of the caller. */
        UNTIMED_ANSWER,
        HOST_FAILURE,
        /** The host accepted no connection. */
        UNREACHABLE,
        /** The client gave up while the host was silent. */
        ABANDONED,
        REJECTION,
        NOTHING;

        boolean isFailure() {
            return this == HOST_FAILURE || this == UNREACHABLE || this == ABANDONED;
        }

        boolean isSuccess() {
            return isTimed() || this == UNTIMED_ANSWER;
        }

        boolean isTimed() {
            return this == ANSWER || this == ERROR_ANSWER;
        }

        boolean isRefusal() {
            return this == UNREACHABLE || this == REJECTION;
        }
    }

    /** Pauses calls to the host for the retry-after delay that it requested. */
    void pauseFor(Duration duration, long nowNanos) {
        if (!duration.isNegative()) {
            pausedUntilNanos = nowNanos + cappedNanos(duration);
        }
    }

    /** Like {@link #pauseFor}, but the host still gets the calls that the others cannot take. */
    void avoidFor(Duration duration, long nowNanos) {
        avoidedUntilNanos = nowNanos + cappedNanos(duration);
    }

    private static long cappedNanos(Duration pause) {
        return (pause.compareTo(PAUSE_MAX) < 0 ? pause : PAUSE_MAX).toNanos();
    }

    // ------------------------------------------------------------ outlier ejection, used by the pool

    /** Returns the statistics since the last call of this method and resets them. */
    synchronized OutlierDetector.Stats takeStats() {
        int good = calls - failures;
        OutlierDetector.Stats taken = new OutlierDetector.Stats(
                calls, failures, tier(), instance.weight(), good == 0 ? 0 : (double) latencySumNanos / good);
        calls = 0;
        failures = 0;
        latencySumNanos = 0;
        return taken;
    }

    boolean isEjected() {
        return ejected;
    }

    /** Ejects the host and returns the ejection time, which grows with each consecutive ejection. */
    Duration eject(Duration once, int timesMax, long nowNanos) {
        ejected = true;
        ejections = Math.min(ejections + 1, timesMax);
        Duration out = once.multipliedBy(ejections);
        ejectedUntilNanos = nowNanos + out.toNanos();
        return out;
    }

    /** Restores the host if its ejection time is over. Returns whether it did. */
    boolean restoreIfDue(long nowNanos) {
        if (!ejected || nowNanos - ejectedUntilNanos < 0) {
            return false;
        }
        ejected = false;
        answered = false; // forget the old latency, or the host would never be picked
        return true;
    }

    /** Shortens the next ejection after a healthy interval. */
    void decayEjections() {
        ejections = Math.max(0, ejections - 1);
    }

    HostView view(long nowNanos) {
        return new HostView(
                instance,
                distance,
                pending.get(),
                limit.limit(),
                Duration.ofNanos((long) latencyNanos(nowNanos)),
                breakerState(),
                ejected);
    }
}
