// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.client.RegistrationState;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The {@link LeaseKeeper}'s state of one registration. Confined to the timer thread, except where noted. */
public final class LeaseState {

    /** Updates of one registration that may be waiting for the registry's response. */
    public static final int UPDATES_WAITING_MAX = 1_000;

    /** A caller waiting for the registry to accept this generation or a later one. */
    private record Waiter(long generation, CompletableFuture<LeaseGrant> answer) {}

    /** A snapshot of the newest data and the current state. */
    public record View(
            Instance instance,
            List<Tag> tags,
            RegistrationState state,
            Optional<LeaseGrant> grant,
            long renewedAtNanos) {}

    private final CompletableFuture<LeaseGrant> firstResponse = new CompletableFuture<>();
    private final CompletableFuture<LeaseGrant> firstGrant = new CompletableFuture<>();
    private volatile View view;

    public final InstanceId id;
    public final LeaseHandle handle;
    /** Delivers the listener's events in order. */
    final Executor events;

    /** The newest data, which the next call sends. */
    LeaseData wanted;
    /** The data that the registry last accepted. */
    Optional<LeaseData> accepted = Optional.empty();

    Optional<LeaseGrant> grant = Optional.empty();
    RegistrationState state = RegistrationState.REGISTERING;
    /** True from a grant until the registry reports the lease unknown. Only known leases get heartbeats. */
    boolean known;
    /** The highest generation that may have reached the registry; 0 if none was sent, or if all are superseded. */
    long generationSent;
    /** The highest generation that the registry has confirmed or reported; 0 if none. */
    long generationKnown;
    /** The value of {@link #generationSent} before the last call. */
    private long generationSentBefore;
    /** When the last successful renewal was sent. */
    long renewedAtNanos;

    /** When the last call was sent, whatever its outcome. */
    long lastCallAtNanos;

    /**
     * Time between the last two calls. The registry may have lost the lease this long ago without the client noticing.
     */
    long callGapNanos;
    /** At most one register call is in flight, so that the next one can carry the newest data. */
    boolean inFlight;
    /** Consecutive failures. */
    int failures;
    /** Consecutive times the generation had to be raised above the registry's. */
    int raises;

    Optional<Scheduler.Scheduled> retry = Optional.empty();

    private final Deque<Waiter> waiters = new ArrayDeque<>(); // in ascending order of generation

    LeaseState(Function<LeaseState, LeaseHandle> newHandle, Executor events, LeaseData wanted) {
        this.id = wanted.instance().id();
        this.events = events;
        this.wanted = wanted;
        this.view = new View(wanted.instance(), wanted.tags(), state, grant, 0);
        this.handle = newHandle.apply(this);
    }

    /** Returns the state that was last published. Thread-safe. */
    public View view() {
        return view;
    }

    /** Returns the outcome of the first attempt, which fails if the registry is not reachable yet. Thread-safe. */
    public CompletableFuture<LeaseGrant> firstResponse() {
        return firstResponse;
    }

    /** Returns the first grant, however many attempts that takes. Thread-safe. */
    public CompletableFuture<LeaseGrant> firstGrant() {
        return firstGrant;
    }

    /** Returns whether this is a standby that waits for its id to become free. */
    boolean isProbing() {
        return state == RegistrationState.STANDBY && !inFlight && retry.isEmpty();
    }

    /**
     * Records that a heartbeat is being sent, and the time since the previous call.
     *
     * @param gapMin the gap to assume for an early call, since reconnecting or jitter has spread the clients apart
     */
    void recordCall(long nowNanos, Duration gapMin) {
        callGapNanos = Math.max(nowNanos - lastCallAtNanos, gapMin.toNanos());
        lastCallAtNanos = nowNanos;
    }

    void recordSent(long generation) {
        generationSentBefore = generationSent;
        generationSent = Math.max(generationSent, generation);
    }

    /**
     * Falls back to counting generations, because the registry has rejected one as too far ahead of its clock. If the
     * new one is too low, the registry reports its own, and the next fallback exceeds that.
     *
     * @return false if no lower generation is possible
     */
    boolean lowerGeneration(long rejected) {
        long lowered = generationKnown + 1;
        if (lowered >= rejected) {
            return false;
        }
        generationSent = generationSentBefore < rejected ? generationSentBefore : generationKnown;
        wanted = wanted.withGeneration(lowered);
        for (int left = waiters.size(); left > 0; left--) {
            waiters.add(new Waiter(lowered, waiters.remove().answer()));
        }
        return true;
    }

    void cancelRetry() {
        retry.ifPresent(Scheduler.Scheduled::cancel);
        retry = Optional.empty();
    }

    /** Adds a waiter. Returns false if there are too many already. */
    boolean await(long generation, CompletableFuture<LeaseGrant> answer) {
        waiters.removeIf(waiter -> waiter.answer().isDone()); // waiters that timed out
        return waiters.size() < UPDATES_WAITING_MAX && waiters.add(new Waiter(generation, answer));
    }

    void complete(long generation, LeaseGrant answer) {
        for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            if (waiter.generation() <= generation) {
                each.remove();
                waiter.answer().complete(answer);
            }
        }
    }

    void fail(long generation, RegistryException error) {
        for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            if (waiter.generation() <= generation) {
                each.remove();
                waiter.answer().completeExceptionally(error);
            }
        }
    }

    /** Publishes the current state to the handle. */
    void publish() {
        view = new View(wanted.instance(), wanted.tags(), state, grant, renewedAtNanos);
    }
}
