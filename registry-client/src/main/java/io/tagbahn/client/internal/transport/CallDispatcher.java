// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.CallConfig;
import io.tagbahn.client.resilience.AdaptiveThrottle;
import io.tagbahn.client.resilience.RetryBudget;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends calls to registry nodes with deadlines, throttling, failover and retries. No other layer retries a call.
 *
 * <p>Each attempt passes these steps in order: the client is open; the deadline has not passed; no retry-after window
 * is active; the {@link AdaptiveThrottle} admits it; the {@link NodePicker} picks a node. A failed attempt is retried
 * if the error's signal, the {@link RetryBudget} and the deadline allow it, either immediately on another node or after
 * a {@link Backoff}.
 *
 * <p>Retries after overload and retries of background refreshes may use only the proportional part of the budget,
 * because the fixed allowances of many small clients add up. {@code RETRY_AFTER} pauses the whole client, unless the
 * throttle has enough recent samples to know the client's share. In that case only the rejected call waits; otherwise a
 * few busy clients would leave the registry mostly idle.
 *
 * <p>Registry calls are idempotent by key, so a call with an unknown outcome is retried too: a retried registration
 * carries the same generation. A call that a node without a majority has answered is repeated on a node that has one.
 */
final class CallDispatcher {

    /** The sliding window of the retry budget. */
    private static final Duration RETRY_WINDOW = Duration.ofSeconds(10);

    /** Decides how a call picks its node, when it completes, and which part of the retry budget it may use. */
    enum Kind {
        ORDINARY,
        LOOKUP,
        LONG_POLL,
        REFRESH,
        HOUSEKEEPING;

        boolean waitsForRestartDetector() {
            return this != ORDINARY && this != HOUSEKEEPING;
        }

        /** Such a call may use only the proportional part of the budget: no caller is waiting, and the call recurs anyway. */
        boolean isBackground() {
            return this == REFRESH || this == HOUSEKEEPING;
        }
    }

    /** @param contexts supplies a new token to a long poll that was denied */
    record Call<T>(
            Kind kind,
            Duration timeout,
            Criticality criticality,
            NodeAffinity affinity,
            ContextSource contexts,
            NodeCall<T> attempt) {}

    /** Calls that may wait for a retry-after window to end. Further calls fail immediately. */
    static final int HELD_MAX = 1_000;

    /** How long an overloaded node is avoided if it gives no retry-after delay. */
    private static final Duration BUSY_FOR = Duration.ofMillis(100);

    private static final long NANOS_PER_MILLI = 1_000_000;

    final CallConfig config;
    final RestartDetector restarts;
    final MajorityTracker majority;
    final ClientCounters counters;

    private final NodePicker nodes;
    private final SharedLookups sharedLookups;
    private final NodeRace race;
    private final Timing timing;
    private final Backoff backoff;
    private final RetryBudget budget;
    private final RetryAfterWindows retryAfterWindows;
    /**
     * One throttle per criticality. Lease calls have none: they are few, and losing a lease costs more than sending
     * them.
     */
    private final Map<Criticality, AdaptiveThrottle> throttles = new EnumMap<>(Criticality.class);

    private final Set<Attempts<?>> waiting = ConcurrentHashMap.newKeySet(); // at most one per application call
    private final Semaphore holds = new Semaphore(HELD_MAX);
    private final AtomicBoolean closed = new AtomicBoolean();

    CallDispatcher(
            NodePicker nodes, CallConfig config, RestartDetector restarts, Timing timing, ClientCounters counters) {
        this.nodes = nodes;
        this.config = config;
        this.restarts = restarts;
        this.majority =
                new MajorityTracker(nodes, NodeListRefresher.timeout(config), timing, restarts::notifyListeners);
        this.sharedLookups = new SharedLookups(timing);
        this.race = new NodeRace(nodes, timing);
        this.timing = timing;
        this.counters = counters;
        this.backoff = new Backoff(config.backoffMin(), config.backoffMax());
        this.budget = new RetryBudget(config.retryShare(), config.retriesPerSecond(), RETRY_WINDOW, timing.nanos());
        this.retryAfterWindows = new RetryAfterWindows(timing.nanos());
        throttles.put(Criticality.SHEDDABLE, AdaptiveThrottle.tight(timing.nanos(), timing.random()));
        throttles.put(Criticality.NORMAL, AdaptiveThrottle.tight(timing.nanos(), timing.random()));
    }

    <T> CompletableFuture<T> send(Call<T> call) {
        Attempts<T> attempts = new Attempts<>(call);
        CompletionStage<CallContext> next = call.contexts().next(call.timeout());
        next.whenComplete((baseContext, error) -> {
            if (error == null) {
                attempts.start(baseContext);
            } else {
                attempts.result.completeExceptionally(Failures.of(error)); // no token, or the client is closed
            }
        });
        return attempts.result;
    }

    /** Sends a lookup, unless it can share the call of an equal one with the same token, because tokens may see different instances. */
    <T> CompletableFuture<T> sendShared(LookupQuery<T> query, Call<T> call) {
        return call.contexts()
                .next(call.timeout())
                .thenCompose(baseContext -> sharedLookups.lookup(List.of(query, baseContext.token()), () -> {
                    Attempts<T> attempts = new Attempts<>(call);
                    attempts.start(baseContext);
                    return attempts.result;
                }));
    }

    void close() {
        closed.set(true);
        waiting.forEach(Attempts::resume);
    }

    /** The latest attempt on a node, if that attempt got no response. */
    private record Unanswered(KnownNode node, RegistryException error) {}

    /** The sequential attempts of one call. */
    private final class Attempts<T> {
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final Call<T> call;
        private final boolean mayMove;
        private final List<KnownNode> tried = new ArrayList<>(2);
        private CallContext context = CallContext.NONE;
        private long deadlineNanos;
        private int attemptsMade;
        /** Attempts that a limit of this client kept from being sent. */
        private int unsent;

        private int waits;
        private boolean isHeld;
        private boolean outcomeUnknown;
        private Optional<RegistryException> lastError = Optional.empty();
        private Optional<RegistryException> refusal = Optional.empty();
        private Optional<Unanswered> unanswered = Optional.empty();
        /** Completes the call with the response of a node without a majority, if no other node responds. */
        private Optional<Runnable> lastResort = Optional.empty();

        private Attempts(Call<T> call) {
            this.call = call;
            this.mayMove = call.affinity().released.getAndSet(false);
        }

        void start(CallContext baseContext) {
            context = new CallContext(
                    Optional.empty(),
                    call.criticality(),
                    baseContext.caller(),
                    baseContext.traceParent(),
                    baseContext.token(),
                    0,
                    Optional.empty(),
                    baseContext.namespace(),
                    baseContext.fallback(),
                    baseContext.stale(),
                    baseContext.callerKind(),
                    Optional.empty(),
                    baseContext.background());
            deadlineNanos = timing.nowNanos() + call.timeout().toNanos();
            counters.calls.increment();
            budget.called();
            next();
        }

        private void next() {
            if (result.isCancelled()) {
                return;
            }
            long leftNanos = deadlineNanos - timing.nowNanos();
            if (closed.get()) {
                fail(new Unreachable("the client is closed"));
            } else if (leftNanos <= 0) {
                fail(lastError.orElseGet(() -> new Unreachable("deadline exceeded before the request was sent")));
            } else if (!holdIfPaused(leftNanos)) {
                if (isThrottled()) {
                    counters.throttled.increment();
                    fail(lastError.orElseGet(() -> new Overloaded(
                            "not sent: throttled by the client because the registry is rejecting most calls",
                            Signal.RETRY_AFTER,
                            Optional.empty())));
                } else {
                    pickNode(leftNanos);
                }
            }
        }

        /** Returns whether a retry-after window is active. If so, the call has been delayed or failed. */
        private boolean holdIfPaused(long leftNanos) {
            Optional<Duration> retryAfter = retryAfterWindows.left(call.criticality());
            if (retryAfter.isEmpty()) {
                return false;
            }
            Duration delay = retryAfter.get().plus(backoff.pause(waits++, timing.random()));
            if (delay.toNanos() >= leftNanos || !holds.tryAcquire()) {
                counters.heldBack.increment();
                fail(lastError.orElseGet(() -> new Overloaded(
                        "not sent: the registry asked this client to retry later", Signal.RETRY_AFTER, retryAfter)));
            } else {
                isHeld = true;
                counters.held.increment();
                resumeAfter(delay, new Unreachable("the client is closed"));
            }
            return true;
        }

        private boolean isThrottled() {
            AdaptiveThrottle throttle = throttles.get(call.criticality());
            return throttle != null && !throttle.admits();
        }

        private void pickNode(long leftNanos) {
            NodePicker.Pick pick = call.kind() == Kind.LONG_POLL
                    ? nodes.pickForPoll(tried, mayMove && attemptsMade == 0 ? Optional.empty() : call.affinity().node)
                    : nodes.pick(tried, call.affinity().node);
            if (call.kind() == Kind.LONG_POLL || !race.isNeeded(pick.known(), leftNanos)) {
                send(pick, leftNanos);
                return;
            }
            race.run(pick.known(), Duration.ofNanos(leftNanos / 2)).thenAccept(winner -> {
                if (!result.isDone()) {
                    send(nodes.take(winner), deadlineNanos - timing.nowNanos());
                }
                pick.released();
            });
        }

        private void send(NodePicker.Pick pick, long leftNanos) {
            tried.add(pick.known());
            int attempt = attemptsMade++;
            counters.attempts.increment();
            if (attempt > 0) {
                counters.retries.increment();
            }
            CompletionStage<T> stage;
            try {
                stage = call.attempt()
                        .on(
                                pick.node(),
                                context.withDeadline(attemptTimeout(leftNanos)).withAttempt(attempt));
            } catch (RuntimeException e) {
                stage = CompletableFuture.failedFuture(e);
            }
            if (call.kind() == Kind.LONG_POLL) {
                Futures.cancelling(stage, result);
                pick.known().addPoll(stage, tried);
            }
            stage.whenComplete((value, error) -> {
                if (result.isCancelled()) {
                    pick.released();
                } else if (error != null && Futures.cause(error) instanceof CancellationException) {
                    pick.released();
                    next();
                } else if (error == null) {
                    call.affinity().node = Optional.of(pick.known());
                    onResponse(pick, () -> result.complete(value));
                } else if (Futures.cause(error) instanceof LocalLimit) {
                    pick.released();
                    unsent++;
                    lastError = Optional.of(Failures.of(error));
                    retry(lastError.get(), Optional.empty());
                } else {
                    onFailure(pick, Failures.of(error));
                }
            });
        }

        /**
         * Returns the timeout of one attempt: half of the remaining time if a retry could follow, so that a hung node
         * cannot use up the deadline.
         */
        private Duration attemptTimeout(long remainingNanos) {
            boolean last = attemptsMade >= config.attemptsMax() || nodes.size() == 1;
            long share = last ? remainingNanos : remainingNanos / 2;
            return Duration.ofNanos(Math.max(share, NANOS_PER_MILLI));
        }

        private void onResponse(NodePicker.Pick pick, Runnable complete) {
            AdaptiveThrottle throttle = throttles.get(call.criticality());
            if (throttle != null) {
                throttle.accepted();
            }
            if (call.kind() == Kind.LONG_POLL) {
                pick.respondedUntimed();
            } else {
                pick.responded();
            }
            if (pick.known().side() != KnownNode.Side.MINORITY) {
                accept(complete);
                return;
            }
            Duration patience = Duration.ofNanos(Math.max(0, deadlineNanos - timing.nowNanos()) / 2);
            majority.searched(patience).thenRun(() -> {
                if (nodes.isAvoided(pick.known(), tried)) {
                    lastResort = Optional.of(complete);
                    next();
                } else {
                    accept(complete);
                }
            });
        }

        private void accept(Runnable complete) {
            lastResort = Optional.empty();
            counters.succeeded.increment();
            CompletionStage<Void> checked = restarts.responded();
            if (call.kind().waitsForRestartDetector()) {
                checked.thenRun(complete);
            } else {
                complete.run();
            }
        }

        private void onFailure(NodePicker.Pick pick, RegistryException error) {
            lastError = Optional.of(error);
            unanswered = error instanceof OutcomeUnknown
                    ? Optional.of(new Unanswered(pick.known(), error))
                    : unanswered.filter(earlier -> !earlier.node().equals(pick.known()));
            switch (error) {
                case Overloaded overloaded -> onOverloaded(pick, overloaded);
                case OutcomeUnknown _ -> {
                    outcomeUnknown = true;
                    if (error.getCause() instanceof LocalLimit) {
                        pick.released();
                    } else {
                        pick.timedOut();
                    }
                    retry(error, Optional.empty());
                }
                case Unreachable _ -> {
                    if (refusal.isEmpty() && Failures.isFailedHandshake(error)) {
                        refusal = Optional.of(error);
                    }
                    pick.unavailable();
                    retry(error, Optional.empty());
                }
                case NotReady notReady -> {
                    refusal = Optional.of(notReady);
                    pick.unavailable();
                    retry(error, notReady.retryAfter());
                }
                case RegistryFault _
                when tried.size() < nodes.size() -> {
                    // An unreadable response leaves the outcome unknown, and another node may work.
                    outcomeUnknown = true;
                    pick.busy(BUSY_FOR);
                    retry(error, Optional.empty());
                }
                case Unauthorized _
                when call.kind() == Kind.LONG_POLL && attemptsMade < config.attemptsMax() ->
                    onResponse(pick, () -> repeatIfTokenChanged(error));
                case RegistryFault _,
                        Unauthorized _,
                        InvalidArgument _,
                        InvalidServiceName _,
                        NoPeersAvailable _,
                        NotFound _,
                        StaleGeneration _ -> onResponse(pick, () -> result.completeExceptionally(error));
            }
        }

        /**
         * Repeats a denied long poll if the client's token has changed since the poll began. A poll can outlast a token
         * rotation, and the revocation of the old token must not fail it.
         */
        private void repeatIfTokenChanged(RegistryException denial) {
            CompletionStage<CallContext> current = call.contexts().next(config.readTimeout());
            current.whenComplete((baseContext, error) -> {
                if (error == null && !baseContext.token().equals(context.token())) {
                    tried.clear();
                    start(baseContext);
                } else {
                    result.completeExceptionally(denial);
                }
            });
        }

        private void onOverloaded(NodePicker.Pick pick, Overloaded error) {
            counters.rejected.increment();
            AdaptiveThrottle throttle = throttles.get(call.criticality());
            if (throttle != null && !(canReturn() && error.signal() == Signal.TRY_ELSEWHERE)) {
                throttle.rejected();
            }
            switch (error.signal()) {
                case STOP -> {
                    pick.respondedUntimed();
                    fail(error);
                }
                case RETRY_AFTER -> {
                    pick.respondedUntimed();
                    Duration retryAfter = error.retryAfter().orElse(BUSY_FOR);
                    if (throttle == null || !throttle.knowsItsShare()) {
                        retryAfterWindows.open(call.criticality(), retryAfter);
                    }
                    scheduleRetry(error, retryAfter.plus(backoff.pause(waits++, timing.random())));
                }
                case TRY_ELSEWHERE -> {
                    pick.busy(error.retryAfter().orElse(BUSY_FOR));
                    retry(error, Optional.empty());
                }
            }
        }

        /** Retries immediately on another node, or after a backoff if all nodes have been tried. */
        private void retry(RegistryException error, Optional<Duration> retryAfter) {
            // Add the backoff to the requested delay, so that rejected clients do not all return at once.
            scheduleRetry(
                    error,
                    tried.size() < nodes.size()
                            ? Duration.ZERO
                            : retryAfter.orElse(Duration.ZERO).plus(backoff.pause(waits++, timing.random())));
        }

        private void scheduleRetry(RegistryException error, Duration delay) {
            long leftNanos = deadlineNanos - timing.nowNanos() - delay.toNanos();
            if (attemptsMade >= config.attemptsMax() || leftNanos < NANOS_PER_MILLI) {
                fail(error);
            } else if (!takeRetry(error)) {
                counters.retriesRefused.increment();
                fail(error);
            } else if (delay.isZero()) {
                next();
            } else {
                resumeAfter(delay, error);
            }
        }

        /** Returns whether the call was released from its pinned node, and can still go back to that node. */
        private boolean canReturn() {
            return mayMove
                    && call.affinity()
                            .node
                            .filter(node -> !tried.contains(node))
                            .isPresent();
        }

        private boolean takeRetry(RegistryException error) {
            // Two kinds of retry add no load, and so need no budget: that of a call that was never sent, and that of a
            // long poll that moves to another node. All polls of a failed node move at once.
            boolean moves = call.kind() == Kind.LONG_POLL && (canReturn() || !(error instanceof Overloaded));
            if (unsent == attemptsMade || (moves && nodes.hasHealthy(tried))) {
                return true;
            }
            if (call.kind().isBackground() && !nodes.hasHealthy(tried)) {
                return false; // the refresh recurs anyway; save the budget for then
            }
            boolean withinShare = error instanceof Overloaded || call.kind().isBackground();
            return withinShare ? budget.tryRetryWithinShare() : budget.tryRetry();
        }

        private void resumeAfter(Duration delay, RegistryException otherwise) {
            waiting.add(this);
            if (!timing.after(delay, this::resume)) {
                if (waiting.remove(this)) {
                    releaseHold();
                    fail(otherwise);
                }
            } else if (closed.get()) { // close() may have missed this call
                resume();
            }
        }

        private void resume() {
            if (waiting.remove(this)) {
                releaseHold();
                next();
            }
        }

        private void releaseHold() {
            if (isHeld) {
                isHeld = false;
                holds.release();
            }
        }

        private void fail(RegistryException last) {
            lastResort.ifPresentOrElse(this::accept, () -> {
                counters.failed.increment();
                result.completeExceptionally(
                        Failures.ofAttempts(last, refusal, unanswered.map(Unanswered::error), outcomeUnknown));
            });
        }
    }
}
