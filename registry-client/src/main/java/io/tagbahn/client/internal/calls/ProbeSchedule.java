// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.BreakerConfig;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Spaces out the probes of each provider or service, with an exponential backoff that is counted in calls. A pause in time alone would
 * make every call a probe if calls are rare or replicas are many.
 *
 * <p>A provider has one probe in flight. After a probe has lost its call, the next one waits for {@code openFor} and for 20 calls, and each
 * further loss doubles that number. Unreachable hosts are exempt until one of them loses a call, because their calls usually move on.
 * Thread-safe.
 */
public final class ProbeSchedule {

    static final int WAIT_CALLS_MIN = 20;
    static final int WAIT_CALLS_MAX = 640;
    static final Duration WAIT_MAX = Duration.ofMinutes(5);

    /** What is known of a host whose breaker is not closed. */
    public enum Prospect {
        UNREACHABLE,
        FAILING,
        /** Its last probe has succeeded, so the next one need not wait. */
        RECOVERING
    }

    /**
     * The state of one provider.
     *
     * @param last the probe that is in flight, or else the one that ended last
     * @param waitCalls the length of the latest wait, or 0 if no probe was lost
     */
    private record State(Probe last, boolean isInFlight, int waitCalls, int callsLeft, long lostNanos) {

        static State before(Probe first) {
            return new State(first, false, 0, 0, 0);
        }

        State afterLoss(Probe lost, long nowNanos) {
            int calls = Math.min(WAIT_CALLS_MAX, Math.max(WAIT_CALLS_MIN, 2 * waitCalls));
            return new State(lost, false, calls, calls, nowNanos);
        }

        State afterCall() {
            return callsLeft == 0 ? this : new State(last, isInFlight, waitCalls, callsLeft - 1, lostNanos);
        }

        State with(Probe probe, boolean inFlight) {
            return new State(probe, inFlight, waitCalls, callsLeft, lostNanos);
        }

        boolean appliesTo(Prospect prospect) {
            return prospect == Prospect.FAILING || (prospect == Prospect.UNREACHABLE && last.prospect == prospect);
        }
    }

    private final long openForNanos;
    private final long probeTimeoutNanos;
    private final LongSupplier nanos;

    /** Only the providers with a probe in flight or a lost one, so at most one for each known host. */
    private final Map<String, State> states = new ConcurrentHashMap<>();

    public ProbeSchedule(BreakerConfig config, LongSupplier nanos) {
        this.openForNanos = config.openFor().toNanos();
        this.probeTimeoutNanos = config.probeTimeout().toNanos();
        this.nanos = nanos;
    }

    /** Returns whether the probe of such a host has to wait. Lock-free. */
    public boolean holds(String provider, Prospect prospect) {
        State state = states.get(provider);
        return state != null && state.appliesTo(prospect) && isWaiting(current(state));
    }

    private boolean isWaiting(State state) {
        long now = nanos.getAsLong();
        if (state.isInFlight()) {
            return now - state.last().startNanos < WAIT_MAX.toNanos();
        }
        long waitedNanos = now - state.lostNanos();
        return state.waitCalls() > 0
                && (waitedNanos < openForNanos || (state.callsLeft() > 0 && waitedNanos < WAIT_MAX.toNanos()));
    }

    /** Counts an overdue probe as lost. */
    private State current(State state) {
        return state.isInFlight() && state.last().isOverdue()
                ? state.afterLoss(state.last(), state.last().startNanos + probeTimeoutNanos)
                : state;
    }

    private void update(String provider, UnaryOperator<State> change) {
        states.computeIfPresent(provider, (same, before) -> {
            State after = change.apply(current(before));
            return after.isInFlight() || after.waitCalls() > 0 ? after : null;
        });
    }

    private void updateAll(Predicate<String> providers, UnaryOperator<State> change) {
        if (!states.isEmpty()) {
            states.keySet().stream().filter(providers).forEach(provider -> update(provider, change));
        }
    }

    /**
     * Starts a probe, unless it has to wait.
     *
     * @param host identifies the host in {@link #forget}
     */
    public Optional<Probe> tryStart(String provider, Object host, Prospect prospect) {
        State known = states.get(provider);
        boolean isExclusive = known == null ? prospect == Prospect.FAILING : known.appliesTo(prospect);
        Probe probe = new Probe(provider, host, prospect, isExclusive);
        if (!isExclusive) {
            return Optional.of(probe);
        }
        State after = states.compute(provider, (same, before) -> {
            State state = before == null ? State.before(probe) : current(before);
            return isWaiting(state) ? state : state.with(probe, true);
        });
        return Optional.of(after.last()).filter(probe::equals);
    }

    /** Counts a call that these providers could have got. */
    public void countCall(Predicate<String> providers) {
        updateAll(providers, State::afterCall);
    }

    /** Ends the waits of these providers, because no other host can take their calls. */
    public void endWaits(Predicate<String> providers) {
        updateAll(providers, state -> State.before(state.last()).with(state.last(), state.isInFlight()));
    }

    /** Records that a probe has succeeded, whether it was started here or not. */
    public void succeeded(String provider) {
        states.remove(provider);
    }

    /** Ends the wait that a host has caused, so that its successors do not inherit it. */
    public void forget(Object host) {
        states.values().removeIf(state -> state.last().host.equals(host));
    }

    /** A probe, which must be {@linkplain #end ended}. */
    public final class Probe {
        private final String provider;
        private final Object host;
        private final boolean isExclusive;
        private final long startNanos = nanos.getAsLong();
        private volatile Prospect prospect;
        private volatile @Nullable Duration duration;

        private Probe(String provider, Object host, Prospect prospect, boolean isExclusive) {
            this.provider = provider;
            this.host = host;
            this.prospect = prospect;
            this.isExclusive = isExclusive;
        }

        private boolean isOverdue() {
            Duration taken = duration;
            return (taken == null ? nanos.getAsLong() - startNanos : taken.toNanos()) >= probeTimeoutNanos;
        }

        /** Records that the host has failed, while a retry may still save the call. */
        void failed(Prospect found) {
            prospect = found;
            duration = Duration.ofNanos(nanos.getAsLong() - startNanos);
        }

        public void end(boolean hasLostCall) {
            boolean isCounted = isExclusive && isOverdue();
            if (hasLostCall && !isCounted) {
                states.compute(
                        provider,
                        (same, before) ->
                                (before == null ? State.before(this) : before).afterLoss(this, nanos.getAsLong()));
            } else {
                update(provider, state -> state.last().equals(this) ? state.with(this, false) : state);
            }
        }
    }
}
