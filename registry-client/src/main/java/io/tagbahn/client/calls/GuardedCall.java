// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.calls.CallerCounters.Count;
import io.tagbahn.client.calls.TrackedHost.Outcome;
import io.tagbahn.client.resilience.AdaptiveThrottle;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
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

    /** Declined attempts that a call repeats, in addition to its other attempts. */
    private static final int DECLINED_MAX = 5;

    /** How long a proxy waits for a connection while another host could take the call. A lost SYN takes a second. */
    private static final Duration CONNECT_MAX = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(GuardedCall.class);

    private final CallerContext context;
    private final Destination destination;
    private final Idempotency idempotency;
    private final AsyncHostCall<T> function;
    /** The function again, if a proxy makes the call. */
    private final @Nullable RelayedCall<T> relayed;

    private final Scheduler timer;
    private final Executor executor;
    private final boolean blocking;
    private final long deadlineNanos;
    private final Duration timeout;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    /** Completes after the call has released what it holds, because the application's continuations may block. */
    private final CompletableFuture<T> handed = new CompletableFuture<>();

    private final List<TrackedHost> tried = new ArrayList<>(2);

    private volatile @Nullable CompletableFuture<Void> bulkheadSlot;
    private volatile @Nullable Attempt attempt;
    private volatile @Nullable FailedAttempts failures;
    /** The destination's roster, once the call has passed the bulkhead. */
    private HostRoster roster;

    private int made;
    private int declined;

    private Failover failover = Failover.NONE;
    /** The refused attempts after which the call has moved on toward the backups. They do not count toward its limit. */
    private int failovers;

    /**
     * @param executor runs the steps that follow a wait, and all retries
     * @param blocking whether the function blocks, in which case its attempts cannot be cancelled
     */
    GuardedCall(
            CallerContext context,
            Destination destination,
            Idempotency idempotency,
            Duration timeout,
            AsyncHostCall<T> function,
            Executor executor,
            boolean blocking) {
        this.context = context;
        this.destination = destination;
        this.roster = context.roster();
        this.idempotency = idempotency;
        this.function = function;
        this.relayed = function instanceof RelayedCall<T> call ? call : null;
        this.timer = relayed == null ? context.callTimer() : relayed.loop();
        this.executor = executor;
        this.blocking = blocking;
        this.timeout = timeout;
        this.deadlineNanos = context.nanos().getAsLong() + timeout.toNanos();
    }

    CompletableFuture<T> start() {
        CallerCounters counters = context.counters();
        counters.count(Count.CALLS);
        CompletionStage<T> end = result;
        end.whenComplete((value, error) -> {
            try {
                ended(error);
            } finally {
                Futures.complete(handed, value, error);
            }
        });
        if (context.isClosed().getAsBoolean()) {
            reject(CallRejected.Reason.CLOSED, "the caller is closed");
        } else if (timeout.isNegative() || timeout.isZero()) {
            result.completeExceptionally(new DeadlineExceeded("deadline exceeded before the call started"));
        } else if (isThrottled()) {
            reject(
                    CallRejected.Reason.THROTTLE,
                    "call throttled: the hosts of " + destination.target() + " are rejecting most calls");
        } else {
            context.budget().called();
            enter();
        }
        if (!handed.isDone()) {
            CompletionStage<T> abandoned = handed;
            abandoned.whenComplete((value, error) -> Futures.complete(result, value, error));
        }
        return handed;
    }

    /** A proxy does not throttle, because the rejections that one of its clients provokes would hit the others. */
    private boolean isThrottled() {
        return relayed == null
                && context.throttle().isPresent()
                && !context.throttle().get().admits();
    }

    // ------------------------------------------------------------ bulkhead

    private void enter() {
        if (context.bulkhead().isEmpty()) {
            awaitHosts();
            return;
        }
        Bulkhead bulkhead = context.bulkhead().get();
        Optional<CompletableFuture<Void>> slot = bulkhead.enter();
        if (slot.isEmpty()) {
            reject(
                    CallRejected.Reason.BULKHEAD,
                    "too many calls to " + destination.target() + " are waiting; the bulkhead queue is full");
            return;
        }
        CompletableFuture<Void> given = slot.get();
        bulkheadSlot = given;
        if (given.isDone()) {
            awaitHosts();
            return;
        }
        Duration wait = shorter(context.waitMax(), left());
        Scheduler.Scheduled over = timer.after(wait, () -> {
            if (!given.isDone()) {
                reject(
                        CallRejected.Reason.BULKHEAD,
                        "too many calls to " + destination.target() + " are in flight; no bulkhead slot within "
                                + wait.toMillis() + " ms");
            }
        });
        CompletionStage<Void> entered = given;
        entered.thenRunAsync(
                () -> {
                    over.cancel();
                    awaitHosts();
                },
                executor);
    }

    // ------------------------------------------------------------ host selection

    private void awaitHosts() {
        try {
            roster = destination.rosterUntil(deadlineNanos);
        } catch (RegistryException e) {
            result.completeExceptionally(
                    new NoHosts("cannot select the hosts of " + destination.target() + ": " + e.getMessage()));
            return;
        }
        if (roster.hosts().known() || context.isClosed().getAsBoolean()) {
            next();
            return;
        }
        Scheduler.Scheduled over = timer.after(left(), () -> result.completeExceptionally(noFirstList()));
        CompletionStage<HostSet> first = roster.first();
        first.thenRunAsync(
                () -> {
                    over.cancel();
                    next();
                },
                executor);
    }

    private NoHosts noFirstList() {
        String cause =
                roster.lastFailure().map(failure -> ": " + failure.getMessage()).orElse("");
        return new NoHosts("the registry has not returned the hosts of " + destination.target() + " yet" + cause);
    }

    private void next() {
        if (result.isDone()) {
            return;
        }
        if (context.isClosed().getAsBoolean()) {
            refuse(CallRejected.Reason.CLOSED, "the caller is closed");
            return;
        }
        if (left().isZero()) {
            fail(new DeadlineExceeded(
                    "deadline exceeded before the call was sent to a host of " + destination.target()));
            return;
        }
        HostSet hosts = roster.hosts();
        if (hosts.size() == 0) {
            fail(new NoHosts("no host of " + destination.target() + " is available"));
            return;
        }
        Optional<HostPicker.Chosen> chosen = context.picker().choose(hosts, tried, failover);
        if (chosen.isEmpty() && relayed != null) {
            // The proxy's client would have tried to connect, so a host that is back must not be refused.
            chosen = context.picker().chooseAny(hosts, tried, failover);
        }
        if (chosen.isEmpty()) {
            refuse(
                    CallRejected.Reason.BREAKER,
                    "all hosts of " + destination.target() + " are failing or at their concurrency limit");
            return;
        }
        attempt(chosen.get(), hosts);
    }

    // ------------------------------------------------------------ attempts

    private void attempt(HostPicker.Chosen chosen, HostSet hosts) {
        TrackedHost host = chosen.host();
        tried.add(host);
        Duration share = attemptTimeout();
        int number = made++;
        context.counters().attempt(host.distance());
        if (number > 0) {
            context.counters().count(Count.RETRIES);
        }
        if (chosen.priority() > 0) {
            context.counters().count(Count.BACKUP_ATTEMPTS);
        }
        Attempt now = new Attempt(chosen, hosts, share);
        attempt = now;
        now.make(new CalledHost(host.instance(), share, number, host.distance()));
    }

    /**
     * Returns the next attempt's timeout: the remaining time, capped by {@code attemptTimeout} unless it is the last.
     */
    private Duration attemptTimeout() {
        boolean last =
                made - declined - failovers + 1 >= context.config().retry().attemptsMax();
        return context.config()
                .attemptTimeout()
                .filter(each -> !last)
                .map(each -> shorter(each, left()))
                .orElseGet(this::left);
    }

    /** One attempt on one host. Its permit is returned exactly once, whatever the outcome. */
    private final class Attempt {
        private final HostPicker.Chosen chosen;
        private final HostSet hosts;
        private final Duration share;
        private final long sentNanos = context.nanos().getAsLong();
        private final AtomicBoolean settled = new AtomicBoolean();
        private volatile @Nullable CompletionStage<T> stage;

        Attempt(HostPicker.Chosen chosen, HostSet hosts, Duration share) {
            this.chosen = chosen;
            this.hosts = hosts;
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
                settle(Outcome.NOTHING, false);
                result.completeExceptionally(e);
                throw e;
            }
            stage = made;
            Scheduler.Scheduled over = blocking ? () -> {} : timer.after(share, this::timedOut);
            Scheduler.Scheduled connecting = limitConnecting();
            made.whenComplete((value, error) -> {
                over.cancel();
                connecting.cancel();
                if (error == null) {
                    succeeded(value);
                } else {
                    failed(error);
                }
            });
            if (result.isDone()) {
                giveUp(); // the application cancelled while the function was running
            }
        }

        /** Leaves a proxy enough time to try another host if this one does not respond to the handshake. */
        private Scheduler.Scheduled limitConnecting() {
            if (relayed == null || !relayed.isConnecting() || !hasUntriedHost() || isLastAttempt()) {
                return () -> {};
            }
            Duration limit = shorter(CONNECT_MAX, share.dividedBy(3));
            return timer.after(limit, () -> {
                if (relayed.isConnecting()) {
                    failed(new NotSent("no connection within " + limit.toMillis() + " ms"));
                    cancel();
                }
            });
        }

        private void succeeded(T value) {
            if (settle(relayed != null && relayed.isStream() ? Outcome.STREAM : Outcome.ANSWER, false)) {
                result.complete(value);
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
                log.debug(
                        "cannot cancel a call to {}", destination.target(), e); // stages need not support cancellation
            }
        }

        private void failed(Throwable error) {
            Throwable cause = Futures.cause(error);
            boolean isOver = context.nanos().getAsLong() - sentNanos >= share.toNanos() * TIMED_OUT;
            FailureKind classified = kind(cause);
            // A host also signals STOP if it got to an attempt after its deadline. Another host may still be in time.
            boolean dropped = isOver && classified == FailureKind.ANSWERED && cause instanceof Overloaded;
            FailureKind kind = dropped ? FailureKind.REJECTED : classified;
            boolean timedOut = isOver && kind == FailureKind.HOST_FAILED;
            boolean wasDeclined = kind == FailureKind.NOT_SENT && relayed != null && relayed.wasDeclined();
            boolean first = settle(
                    switch (kind) {
                        case NOT_SENT -> wasDeclined ? Outcome.NOTHING : Outcome.UNREACHABLE;
                        case HOST_FAILED -> Outcome.HOST_FAILURE;
                        case REJECTED -> Outcome.REJECTION;
                        case ANSWERED -> Outcome.ANSWER;
                        case CALLER_FAILED -> Outcome.NOTHING;
                    },
                    timedOut);
            if (!first) {
                return;
            }
            FailedAttempts failed =
                    new FailedAttempts(kind, cause, made, kind == FailureKind.HOST_FAILED || isOutcomeUnknown());
            failures = failed;
            if (kind == FailureKind.REJECTED) {
                failed.retryAfter()
                        .ifPresent(each ->
                                chosen.host().pauseFor(each, context.nanos().getAsLong()));
            }
            if (wasDeclined) {
                repeatDeclined(chosen.host(), failed);
            } else {
                int refusers = failover.refusers().size();
                failover = failover.after(kind, chosen, hosts);
                retryOrFail(chosen.host(), failed, failover.refusers().size() > refusers);
            }
        }

        /** Cancels the attempt because its result is no longer needed. */
        void giveUp() {
            if (settle(Outcome.NOTHING, false)) {
                cancel();
            }
        }

        private boolean settle(Outcome outcome, boolean timedOut) {
            if (!settled.compareAndSet(false, true)) {
                return false;
            }
            chosen.host()
                    .settle(chosen.permit(), outcome, sentNanos, context.nanos().getAsLong(), timedOut);
            return true;
        }
    }

    /** Applies the application's classifier, falling back to the default because the attempt must be settled. */
    private FailureKind kind(Throwable cause) {
        try {
            return Objects.requireNonNull(context.kinds().apply(cause), "the failure classifier returned null");
        } catch (Throwable e) {
            log.warn("cannot classify a failure of a call to {}", destination.target(), e);
            return FailureKind.of(cause);
        }
    }

    // ------------------------------------------------------------ retries

    private void repeatDeclined(TrackedHost host, FailedAttempts failed) {
        if (declined == DECLINED_MAX || !mayRetry(FailureKind.NOT_SENT, true)) {
            result.completeExceptionally(failed.toError(destination.target()));
            return;
        }
        if (declined++ == 0) {
            tried.remove(tried.size() - 1); // it will probably accept the call on a new connection
        }
        context.counters().publish(new CallEvent.Retried(host.instance(), FailureKind.NOT_SENT, made));
        executor.execute(this::next);
    }

    /** @param isNewRefusal whether the host has backups, and has refused this call for the first time */
    private void retryOrFail(TrackedHost host, FailedAttempts failed, boolean isNewRefusal) {
        FailureKind kind = failed.kind();
        boolean elsewhere = hasUntriedHost();
        // While the best provider is down or overloaded, every call has to get past it, which no budget would allow.
        boolean failsOver =
                isNewRefusal && elsewhere && context.config().retry().attemptsMax() > 1;
        failovers += failsOver ? 1 : 0;
        if (!mayRetry(kind, elsewhere) || isLastAttempt() || context.isClosed().getAsBoolean()) {
            result.completeExceptionally(failed.toError(destination.target()));
            return;
        }
        Duration pause = elsewhere && kind != FailureKind.HOST_FAILED
                ? Duration.ZERO
                : context.backoff().pause(made - failovers - 1, context.random());
        if (left().compareTo(pause) <= 0) {
            result.completeExceptionally(failed.toError(destination.target()));
            return;
        }
        // One overloaded host says nothing about the others. Restrict the budget only if most calls end up rejected.
        boolean crowded = kind == FailureKind.REJECTED
                && context.throttle().map(each -> each.refusedShare() > 0).orElse(true);
        // A call that reached no host has added no load, and a proxy sends many at once to a host that has just
        // stopped.
        boolean free = relayed != null && kind == FailureKind.NOT_SENT && elsewhere;
        boolean granted = free
                || failsOver
                || (crowded
                        ? context.budget().tryRetryWithinShare()
                        : context.budget().tryRetry());
        if (!granted) {
            context.counters().count(Count.BUDGET_SPENT);
            context.counters().publish(new CallEvent.BudgetSpent(kind));
            result.completeExceptionally(failed.toError(destination.target()));
            return;
        }
        context.counters().publish(new CallEvent.Retried(host.instance(), kind, made));
        if (pause.isZero()) {
            executor.execute(this::next);
        } else {
            timer.after(pause, () -> executor.execute(this::next));
        }
    }

    private boolean hasUntriedHost() {
        HostSet hosts = roster.hosts();
        return IntStream.range(0, hosts.size())
                .mapToObj(hosts::host)
                .anyMatch(host -> !tried.contains(host) && failover.permits(host, hosts.ranking()));
    }

    /** Returns whether the attempt that was started last is the last one allowed. */
    private boolean isLastAttempt() {
        return made - declined - failovers >= context.config().retry().attemptsMax();
    }

    /** A proxy passes a rejection on instead of repeating the call on the same host; its client may retry. */
    private boolean mayRetry(FailureKind kind, boolean elsewhere) {
        return kind.mayGoElsewhere(idempotency)
                && (relayed == null || ((elsewhere || kind != FailureKind.REJECTED) && relayed.mayRetry(kind)));
    }

    /** Fails a call that cannot continue, with the error of its last attempt if there was one. */
    private void fail(CallFailure withoutAttempts) {
        FailedAttempts failed = failures;
        result.completeExceptionally(failed == null ? withoutAttempts : failed.toError(destination.target()));
    }

    private boolean isOutcomeUnknown() {
        FailedAttempts failed = failures;
        return failed != null && failed.outcomeUnknown();
    }

    /**
     * Fails a call whose next attempt is not allowed. Uses {@link CallRejected} only before the first attempt, because
     * it promises that no host received the call.
     */
    private void refuse(CallRejected.Reason reason, String message) {
        FailedAttempts failed = failures;
        if (failed == null) {
            reject(reason, message);
        } else {
            result.completeExceptionally(failed.toError(destination.target()));
        }
    }

    private void reject(CallRejected.Reason reason, String message) {
        if (result.completeExceptionally(new CallRejected(reason, message))) {
            context.counters().publish(new CallEvent.Rejected(reason));
        }
    }

    /** Ends the call because the waiting thread was interrupted. */
    CallFailure interrupted(InterruptedException interruption) {
        CallFailure failure = isOutcomeUnknown()
                ? new CallOutcomeUnknown("interrupted; a host may have executed the call", interruption)
                : new NotSent("interrupted before the call was sent", interruption);
        result.completeExceptionally(failure);
        return failure;
    }

    private void ended(@Nullable Throwable error) {
        CompletableFuture<Void> slot = bulkheadSlot;
        if (slot != null && !context.bulkhead().orElseThrow().abandon(slot)) {
            context.bulkhead().orElseThrow().leave();
        }
        Attempt under = attempt;
        if (under != null) {
            under.giveUp();
            context.throttle().ifPresent(each -> learn(each, error));
        }
        context.counters().countEnd(error);
    }

    /** Updates the throttle per call, not per attempt: a call that another host took counts as accepted. */
    private void learn(AdaptiveThrottle throttle, @Nullable Throwable error) {
        FailedAttempts failed = failures;
        FailureKind lastKind = failed == null ? FailureKind.CALLER_FAILED : failed.kind();
        if (error == null || lastKind == FailureKind.ANSWERED || lastKind == FailureKind.HOST_FAILED) {
            throttle.accepted();
        } else if (lastKind == FailureKind.REJECTED) {
            throttle.rejected();
        }
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(0, deadlineNanos - context.nanos().getAsLong()));
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
