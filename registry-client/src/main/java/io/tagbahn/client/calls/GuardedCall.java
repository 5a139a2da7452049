// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.calls.CallerCounters.Count;
import io.tagbahn.client.calls.TrackedHost.FailureOrAnswer;
import io.tagbahn.client.resilience.AdaptiveThrottle;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Overloaded;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call to a service. It passes these steps in order: closed check, deadline, throttle, bulkhead, host list, host
 * selection, circuit breaker, and the attempt with the remaining time. A failure is classified and, if its kind and the
 * retry budget allow, retried on another host after a backoff. No other layer retries calls to services.
 */
final class GuardedCall<T> {

    /** An attempt that fails after this fraction of its timeout counts as timed out, whatever its exception. */
    private static final double TIMED_OUT = 0.95;

    private static final Logger log = LoggerFactory.getLogger(GuardedCall.class);

    private final CallerContext parts;
    private final Idempotency idempotency;
    private final AsyncHostCall<T> function;
    private final Executor goingOn;
    private final boolean blocking;
    private final long deadlineNanos;
    private final Duration timeout;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private final CompletionStage<T> end = answer;
    private final List<TrackedHost> tried = new ArrayList<>(2);

    private volatile @Nullable Attempt attempt;
    private volatile @Nullable Throwable lastError;
    private volatile FailureKind lastKind = FailureKind.CALLER_FAILED;
    private volatile boolean outcomeUnknown;
    private int made;

    /**
     * @param goingOn runs the steps that follow a wait, and all retries
     * @param blocking whether the function blocks, in which case its attempts cannot be cancelled
     */
    GuardedCall(
            CallerContext parts,
            Idempotency idempotency,
            Duration timeout,
            AsyncHostCall<T> function,
            Executor goingOn,
            boolean blocking) {
        this.parts = parts;
        this.idempotency = idempotency;
        this.function = function;
        this.goingOn = goingOn;
        this.blocking = blocking;
        this.timeout = timeout;
        this.deadlineNanos = parts.nanos().getAsLong() + timeout.toNanos();
    }

    CompletableFuture<T> start() {
        CallerCounters tally = parts.tally();
        tally.count(Count.CALLS);
        end.whenComplete((value, error) -> ended(error));
        if (parts.isClosed().getAsBoolean()) {
            reject(CallRejected.Reason.CLOSED, "the caller is closed");
        } else if (timeout.isNegative() || timeout.isZero()) {
            answer.completeExceptionally(new DeadlineExceeded("deadline exceeded before the call started"));
        } else if (parts.throttle().isPresent() && !parts.throttle().get().admits()) {
            reject(
                    CallRejected.Reason.THROTTLE,
                    "call throttled: the hosts of " + parts.target() + " are rejecting most calls");
        } else {
            parts.budget().called();
            enter();
        }
        return answer;
    }

    // ------------------------------------------------------------ bulkhead

    private void enter() {
        if (parts.bulkhead().isEmpty()) {
            awaitHosts();
            return;
        }
        Bulkhead bulkhead = parts.bulkhead().get();
        Optional<CompletableFuture<Void>> place = bulkhead.enter();
        if (place.isEmpty()) {
            reject(
                    CallRejected.Reason.BULKHEAD,
                    "too many calls to " + parts.target() + " are waiting; the bulkhead queue is full");
            return;
        }
        CompletableFuture<Void> given = place.get();
        end.whenComplete((value, error) -> {
            if (!bulkhead.abandon(given)) {
                bulkhead.leave();
            }
        });
        if (given.isDone()) {
            awaitHosts();
            return;
        }
        Duration wait = shorter(parts.waitMax(), left());
        Scheduler.Scheduled over = parts.timer().after(wait, () -> {
            if (!given.isDone()) {
                reject(
                        CallRejected.Reason.BULKHEAD,
                        "too many calls to " + parts.target() + " are in flight; no bulkhead slot within "
                                + wait.toMillis() + " ms");
            }
        });
        CompletionStage<Void> entered = given;
        entered.thenRunAsync(
                () -> {
                    over.cancel();
                    awaitHosts();
                },
                goingOn);
    }

    // ------------------------------------------------------------ host selection

    private void awaitHosts() {
        if (parts.roster().hosts().known()) {
            next();
            return;
        }
        Scheduler.Scheduled over = parts.timer()
                .after(
                        left(),
                        () -> answer.completeExceptionally(
                                new NoHosts("the registry has not returned the hosts of " + parts.target() + " yet")));
        CompletionStage<HostSet> first = parts.roster().first();
        first.thenRunAsync(
                () -> {
                    over.cancel();
                    next();
                },
                goingOn);
    }

    private void next() {
        if (answer.isDone()) {
            return;
        }
        if (parts.isClosed().getAsBoolean()) {
            refuse(CallRejected.Reason.CLOSED, "the caller is closed");
            return;
        }
        if (left().isZero()) {
            fail(new DeadlineExceeded("deadline exceeded before the call was sent to a host of " + parts.target()));
            return;
        }
        HostSet hosts = parts.roster().hosts();
        if (hosts.all().size() == 0) {
            fail(new NoHosts("no host of " + parts.target() + " is available"));
            return;
        }
        Optional<HostPicker.Chosen> chosen = parts.choice().choose(hosts, tried);
        if (chosen.isEmpty()) {
            refuse(
                    CallRejected.Reason.BREAKER,
                    "all hosts of " + parts.target() + " are failing or at their concurrency limit");
            return;
        }
        attempt(chosen.get());
    }

    // ------------------------------------------------------------ attempts

    private void attempt(HostPicker.Chosen chosen) {
        TrackedHost host = chosen.host();
        tried.add(host);
        Duration share = share();
        int number = made++;
        parts.tally().attempt(host.distance());
        if (number > 0) {
            parts.tally().count(Count.RETRIES);
        }
        Attempt now = new Attempt(chosen, share);
        attempt = now;
        now.make(new CalledHost(host.instance(), share, number, host.distance()));
    }

    /**
     * Returns the next attempt's timeout: the remaining time, capped by {@code attemptTimeout} unless it is the last.
     */
    private Duration share() {
        boolean last = made + 1 >= parts.config().retry().attemptsMax();
        return parts.config()
                .attemptTimeout()
                .filter(each -> !last)
                .map(each -> shorter(each, left()))
                .orElseGet(this::left);
    }

    /** One attempt on one host. Its permit is returned exactly once, whatever the outcome. */
    private final class Attempt {
        private final HostPicker.Chosen chosen;
        private final Duration share;
        private final long sentNanos = parts.nanos().getAsLong();
        private final AtomicBoolean settled = new AtomicBoolean();
        private volatile @Nullable CompletionStage<T> stage;

        Attempt(HostPicker.Chosen chosen, Duration share) {
            this.chosen = chosen;
            this.share = share;
        }

        void make(CalledHost host) {
            CompletionStage<T> made;
            try {
                made = Objects.requireNonNull(function.on(host), "the call function returned null instead of a stage");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failed(e);
                return;
            } catch (Exception e) {
                failed(e);
                return;
            } catch (Error e) {
                settle(FailureOrAnswer.NOTHING, false);
                answer.completeExceptionally(e);
                throw e;
            }
            stage = made;
            Scheduler.Scheduled over = blocking ? () -> {} : parts.timer().after(share, this::timedOut);
            made.whenComplete((value, error) -> {
                over.cancel();
                if (error == null) {
                    succeeded(value);
                } else {
                    failed(error);
                }
            });
            if (answer.isDone()) {
                giveUp(); // the application cancelled while the function was running
            }
        }

        private void succeeded(T value) {
            if (settle(FailureOrAnswer.ANSWER, false)) {
                answer.complete(value);
            }
        }

        private void timedOut() {
            failed(new TimeoutException("no response within " + share.toMillis() + " ms"));
            cancel();
        }

        private void cancel() {
            CompletionStage<T> under = stage;
            if (under == null) {
                return;
            }
            try {
                under.toCompletableFuture().cancel(true);
            } catch (RuntimeException e) {
                log.debug("cannot cancel a call to {}", parts.target(), e); // stages need not support cancellation
            }
        }

        private void failed(Throwable error) {
            Throwable cause = Futures.cause(error);
            boolean isOver = parts.nanos().getAsLong() - sentNanos >= share.toNanos() * TIMED_OUT;
            FailureKind said = kind(cause);
            // A host also signals STOP if it got to an attempt after its deadline. Another host may still be in time.
            boolean dropped = isOver && said == FailureKind.ANSWERED && cause instanceof Overloaded;
            FailureKind kind = dropped ? FailureKind.REJECTED : said;
            boolean timedOut = isOver && kind == FailureKind.HOST_FAILED;
            boolean first = settle(
                    switch (kind) {
                        case NOT_SENT, HOST_FAILED -> FailureOrAnswer.HOST_FAILURE;
                        case REJECTED -> FailureOrAnswer.REJECTION;
                        case ANSWERED -> FailureOrAnswer.ANSWER;
                        case CALLER_FAILED -> FailureOrAnswer.NOTHING;
                    },
                    timedOut);
            if (!first) {
                return;
            }
            if (kind == FailureKind.REJECTED) {
                retryAfter(cause)
                        .ifPresent(
                                each -> chosen.host().rest(each, parts.nanos().getAsLong()));
            }
            lastError = cause;
            lastKind = kind;
            outcomeUnknown |= kind == FailureKind.HOST_FAILED;
            again(chosen.host(), kind, cause);
        }

        /** Cancels the attempt because its result is no longer needed. */
        void giveUp() {
            if (settle(FailureOrAnswer.NOTHING, false)) {
                cancel();
            }
        }

        private boolean settle(FailureOrAnswer outcome, boolean timedOut) {
            if (!settled.compareAndSet(false, true)) {
                return false;
            }
            chosen.host()
                    .settle(chosen.permit(), outcome, sentNanos, parts.nanos().getAsLong(), timedOut);
            return true;
        }
    }

    /** Applies the application's classifier, falling back to the default because the attempt must be settled. */
    private FailureKind kind(Throwable cause) {
        try {
            return Objects.requireNonNull(parts.kinds().apply(cause), "the failure classifier returned null");
        } catch (RuntimeException | Error e) {
            log.warn("cannot classify a failure of a call to {}", parts.target(), e);
            return FailureKind.of(cause);
        }
    }

    private static Optional<Duration> retryAfter(Throwable cause) {
        if (cause instanceof HostRejected rejected) {
            return rejected.retryAfter();
        }
        return cause instanceof Overloaded overloaded ? overloaded.retryAfter() : Optional.empty();
    }

    // ------------------------------------------------------------ retries

    private void again(TrackedHost host, FailureKind kind, Throwable cause) {
        RetryConfig retry = parts.config().retry();
        if (!kind.mayGoElsewhere(idempotency)
                || made >= retry.attemptsMax()
                || parts.isClosed().getAsBoolean()) {
            answer.completeExceptionally(last(kind, cause));
            return;
        }
        boolean elsewhere = tried.size() < parts.roster().hosts().all().size();
        Duration pause = elsewhere && kind != FailureKind.HOST_FAILED
                ? Duration.ZERO
                : parts.backoff().pause(made - 1, parts.random());
        if (left().compareTo(pause) <= 0) {
            answer.completeExceptionally(last(kind, cause));
            return;
        }
        // One overloaded host says nothing about the others. Restrict the budget only if most calls end up rejected.
        boolean crowded = kind == FailureKind.REJECTED
                && parts.throttle().map(each -> each.refusedShare() > 0).orElse(true);
        boolean granted =
                crowded ? parts.budget().tryRetryWithinShare() : parts.budget().tryRetry();
        if (!granted) {
            parts.tally().count(Count.BUDGET_SPENT);
            parts.tally().tell(new CallEvent.BudgetSpent(kind));
            answer.completeExceptionally(last(kind, cause));
            return;
        }
        parts.tally().tell(new CallEvent.Retried(host.instance(), kind, made));
        if (pause.isZero()) {
            goingOn.execute(this::next);
        } else {
            parts.timer().after(pause, () -> goingOn.execute(this::next));
        }
    }

    /** Fails a call that cannot continue, with the error of its last attempt if there was one. */
    private void fail(CallFailure withoutAttempts) {
        Throwable error = lastError;
        answer.completeExceptionally(error == null ? withoutAttempts : last(lastKind, error));
    }

    private Throwable last(FailureKind kind, Throwable cause) {
        switch (kind) {
            case ANSWERED -> {
                return cause instanceof RuntimeException || cause instanceof Error ? cause : new CallFailed(cause);
            }
            case CALLER_FAILED -> {
                if (outcomeUnknown || cause instanceof InterruptedException || cause instanceof CancellationException) {
                    return new CallOutcomeUnknown("call to " + parts.target() + " was abandoned: " + cause, cause);
                }
                return cause instanceof RuntimeException || cause instanceof Error ? cause : new CallFailed(cause);
            }
            default -> {
                return lastOfHosts(kind, cause);
            }
        }
    }

    private CallFailure lastOfHosts(FailureKind kind, Throwable cause) {
        String told = "after " + made + (made == 1 ? " attempt: " : " attempts: ") + cause.getMessage();
        if (outcomeUnknown) {
            return new CallOutcomeUnknown("no valid response from " + parts.target() + ' ' + told, cause);
        }
        if (kind == FailureKind.REJECTED) {
            return cause instanceof HostRejected rejected
                    ? rejected
                    : new HostRejected(parts.target() + " is overloaded " + told, retryAfter(cause));
        }
        return cause instanceof NotSent notSent
                ? notSent
                : new NotSent(parts.target() + " could not be reached " + told, cause);
    }

    /**
     * Fails a call whose next attempt is not allowed. Uses {@link CallRejected} only before the first attempt, because
     * it promises that no host received the call.
     */
    private void refuse(CallRejected.Reason reason, String message) {
        Throwable error = lastError;
        if (error == null) {
            reject(reason, message);
        } else {
            answer.completeExceptionally(last(lastKind, error));
        }
    }

    private void reject(CallRejected.Reason reason, String message) {
        if (answer.completeExceptionally(new CallRejected(reason, message))) {
            parts.tally().tell(new CallEvent.Rejected(reason));
        }
    }

    /** Ends the call because the waiting thread was interrupted. */
    CallFailure interrupted(InterruptedException interruption) {
        CallFailure failure = outcomeUnknown
                ? new CallOutcomeUnknown("interrupted; a host may have executed the call", interruption)
                : new NotSent("interrupted before the call was sent", interruption);
        answer.completeExceptionally(failure);
        return failure;
    }

    private void ended(@Nullable Throwable error) {
        Attempt under = attempt;
        if (under != null) {
            under.giveUp();
            parts.throttle().ifPresent(each -> learn(each, error));
        }
        parts.tally().count(outcome(error));
    }

    /** Updates the throttle per call, not per attempt: a call that another host took counts as accepted. */
    private void learn(AdaptiveThrottle throttle, @Nullable Throwable error) {
        if (error == null || lastKind == FailureKind.ANSWERED || lastKind == FailureKind.HOST_FAILED) {
            throttle.accepted();
        } else if (lastKind == FailureKind.REJECTED) {
            throttle.rejected();
        }
    }

    private static Count outcome(@Nullable Throwable error) {
        if (error == null) {
            return Count.ANSWERED;
        }
        if (error instanceof CallRejected rejected) {
            return switch (rejected.reason()) {
                case BULKHEAD -> Count.BULKHEAD_FULL;
                case BREAKER -> Count.BREAKERS_OPEN;
                case THROTTLE -> Count.THROTTLED;
                case CLOSED -> Count.FAILED;
            };
        }
        if (error instanceof CallOutcomeUnknown) {
            return Count.OUTCOME_UNKNOWN;
        }
        if (error instanceof NotSent) {
            return Count.NOT_SENT;
        }
        if (error instanceof HostRejected) {
            return Count.HOST_REJECTED;
        }
        if (error instanceof NoHosts) {
            return Count.NO_HOSTS;
        }
        return error instanceof DeadlineExceeded ? Count.DEADLINE_EXCEEDED : Count.FAILED;
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(0, deadlineNanos - parts.nanos().getAsLong()));
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
