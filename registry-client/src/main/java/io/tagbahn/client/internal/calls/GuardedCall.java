// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.AsyncHostCall;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.DeadlineExceeded;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.internal.calls.CallerCounters.Count;
import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.client.resilience.AdaptiveThrottle;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.ReasoningLimits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One call to a service. It passes these steps in order: closed check, deadline, bulkhead, host list, throttle, host
 * selection, circuit breaker, and the attempt with the remaining time. A failure is classified and, if its kind and the
 * retry budget allow, retried on another host after a backoff. No other layer retries calls to services.
 */
final class GuardedCall<T> {

    /** Declined attempts that a call repeats, in addition to its other attempts. */
    private static final int DECLINED_MAX = 5;

    /** The most calls of one caller that wait for a copy. Further calls fail at once. */
    static final int CATCH_UP_WAITERS_MAX = 1_000;

    private static final Duration CATCH_UP_CHECK = Duration.ofMillis(20);

    private final CallerContext context;
    private final Destination destination;
    private final Idempotency idempotency;
    private final AsyncHostCall<T> function;
    /** The function again, if a proxy makes the call. */
    private final @Nullable RelayedCall<T> relayed;

    private final Scheduler timer;
    private final Executor executor;
    private final boolean hasOwnTimeout;
    private final long deadlineNanos;

    private final CompletableFuture<T> result = new CompletableFuture<>();
    /** Completes after the call has released what it holds, because the application's continuations may block. */
    private final CompletableFuture<T> handed = new CompletableFuture<>();

    private final List<TrackedHost> tried = new CopyOnWriteArrayList<>();

    private final Bulkhead.Place place;
    /** Whether the call is one of those that wait for a copy. */
    private final AtomicBoolean awaitsCopy = new AtomicBoolean();

    private volatile @Nullable CallAttempt<T> attempt;
    private volatile Optional<AdaptiveThrottle> throttle = Optional.empty();
    private volatile @Nullable FailedAttempts failures;
    /** The destination's roster, once the call has passed the bulkhead. */
    private volatile HostRoster roster;

    /** The hosts from which the last attempt was chosen. */
    private HostSet offered = HostSet.UNKNOWN;

    /** The call waits only for the changes from before this time. */
    private long lackedHostNanos;

    private boolean hasCaughtUp;
    private boolean hasPassedThrottle;
    private int made;
    private int declined;
    private int prioritiesCounted;

    private volatile Failover failover = Failover.NONE;
    /** The refused attempts after which the call has moved on to another host. They do not count toward its limit. */
    private int failovers;

    /**
     * @param executor runs the steps that follow a wait, and all retries
     * @param hasOwnTimeout whether the function ends its attempts in time by itself, as one that blocks must
     */
    GuardedCall(
            CallerContext context,
            Destination destination,
            Idempotency idempotency,
            Duration timeout,
            AsyncHostCall<T> function,
            Executor executor,
            boolean hasOwnTimeout) {
        this.context = context;
        this.destination = destination;
        this.roster = context.roster();
        this.idempotency = idempotency;
        this.function = function;
        this.relayed = function instanceof RelayedCall<T> call ? call : null;
        this.timer = relayed == null ? context.callTimer() : relayed.loop();
        this.executor = executor;
        this.hasOwnTimeout = hasOwnTimeout;

        this.deadlineNanos =
                context.nanos().getAsLong() + Limits.usable(timeout).toNanos();
        this.place = context.bulkhead().new Place(deadlineNanos);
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
        } else if (left().isZero()) {
            result.completeExceptionally(new DeadlineExceeded("deadline exceeded before the call started"));
        } else {
            enter(this::awaitHosts);
        }
        if (!handed.isDone()) {
            CompletionStage<T> abandoned = handed;
            abandoned.whenComplete((value, error) -> Futures.complete(result, value, error));
        }
        return handed;
    }

    // ------------------------------------------------------------ bulkhead

    private void enter(Runnable step) {
        if (place.enter()) {
            step.run();
        } else if (!place.await(null, () -> executor.execute(step), this::giveUpWaiting)) {
            refuseAsTooMany("are in flight, and the bulkhead's queue is full");
        }
    }

    /** Returns whether the call waits for a host that is at its limit. */
    private boolean awaitsRoom(HostWait wanted, HostSet hosts) {
        long now = context.nanos().getAsLong();
        // A call that is already waiting outlasts a pause of its hosts, but a new one does not join it.
        return (wanted.isPatient() || wanted.hasWaited())
                && hosts.anyMatch(host -> wanted.nanosFor(host, hosts, now) > 0)
                && place.await(wanted, () -> executor.execute(this::retry), this::giveUpWaiting);
    }

    private void giveUpWaiting() {
        executor.execute(() -> refuseAsTooMany(
                "are in flight, and this one can wait no longer; raise its timeout or the bulkhead's limits"));
    }

    private void refuseAsTooMany(String state) {
        refuse(CallRejected.Reason.BULKHEAD, "too many calls to " + destination.target() + ' ' + state);
    }

    // ------------------------------------------------------------ choice of a host

    private void awaitHosts() {
        if (result.isDone()) {
            return;
        }
        CompletableFuture<HostRoster> known = destination.awaitRoster();
        if (context.isClosed().getAsBoolean()) {
            next();
        } else {
            continueWith(known, this::next, () -> result.completeExceptionally(noFirstList()));
        }
    }

    private void retry() {
        hasCaughtUp = false;
        refresh(Urgency.AWAITED, this::next);
    }

    private void refresh(Urgency urgency, Runnable step) {
        HostRoster used = roster;
        CompletableFuture<HostRoster> current = destination.rosterForRetry(used, urgency);
        continueWith(current, step, () -> current.complete(used));
    }

    private void continueWith(CompletableFuture<HostRoster> known, Runnable step, Runnable atDeadline) {
        if (known.isDone() && !known.isCompletedExceptionally()) {
            roster = known.join();
            step.run();
            return;
        }
        Scheduler.Scheduled over = timer.after(left(), atDeadline);
        CompletionStage<HostRoster> pending = known;
        pending.whenCompleteAsync(
                (found, error) -> {
                    over.cancel();
                    if (error == null) {
                        roster = found;
                        step.run();
                    } else {
                        result.completeExceptionally(failedSelection(Futures.cause(error)));
                    }
                },
                executor);
    }

    /**
     * Returns whether a call that has reached no host waits for newer hosts, instead of failing.
     *
     * @param refusals how many attempts then do not count toward the limit
     */
    @SuppressWarnings("ReferenceEquality") // each change makes a new set
    private boolean awaitsNewerHosts(int refusals) {
        lackedHostNanos = context.nanos().getAsLong();
        if (hasCaughtUp
                || !(roster.isCatchingUp(lackedHostNanos) || roster.hosts() != offered)
                || !context.catchUpSlots().tryAcquire()) {
            return false;
        }
        failovers += refusals;
        awaitsCopy.set(true);
        place.leave(/* isFinal= */ false, /* isProgress= */ true);
        if (result.isDone()) {
            stopAwaitingCopy();
        }
        executor.execute(this::checkForNewerHosts);
        return true;
    }

    private void checkForNewerHosts() {
        if (result.isDone()) {
            return;
        } else if (left().isZero()) {
            fail(new DeadlineExceeded(
                    "no host of " + destination.target() + " is available, and the client is still reading changes"));
            return;
        }
        // The call has had an answer, so it must not delay those that have had none.
        refresh(Urgency.REFRESH, () -> {
            boolean isBehind =
                    roster.isCatchingUp(lackedHostNanos) && !context.isClosed().getAsBoolean();
            boolean hasHost = roster.hosts()
                    .anyMatch(host -> host.isReachable()
                            && !tried.contains(host)
                            && !failover.refusers().contains(host));
            if (isBehind && !hasHost) {
                timer.after(shorter(CATCH_UP_CHECK, left()), () -> executor.execute(this::checkForNewerHosts));
            } else {
                hasCaughtUp = !hasHost || tried.size() >= Failover.REFUSALS_MAX;
                stopAwaitingCopy();
                enter(this::next);
            }
        });
    }

    private void stopAwaitingCopy() {
        if (awaitsCopy.getAndSet(false)) {
            context.catchUpSlots().release();
        }
    }

    private CallFailure failedSelection(Throwable cause) {
        String message = "cannot select the hosts of " + destination.target() + ": " + cause.getMessage();
        return cause instanceof InvalidArgument invalid && invalid.field().equals(ReasoningLimits.TIME)
                ? new DeadlineExceeded(message)
                : new NotSent(message, cause);
    }

    private CallFailure noFirstList() {
        String cause = destination
                .lastFailure()
                .map(failure -> ": " + failure.getMessage())
                .orElse("");
        return new DeadlineExceeded("the hosts of " + destination.target() + " are not known yet" + cause);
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
        offered = hosts;
        if (hosts.size() == 0) {
            if (awaitsNewerHosts(0)) {
                return;
            } else if (!hasCaughtUp && roster.isCatchingUp(lackedHostNanos)) {
                refuseAsTooMany("are waiting for the client to read changes");
            } else {
                fail(new NoHosts("no host of " + destination.target() + " is available"));
            }
            return;
        }
        if (!hasPassedThrottle) {
            hasPassedThrottle = true;
            if (isThrottled(hosts)) {
                reject(
                        CallRejected.Reason.THROTTLE,
                        "call throttled: the hosts of " + destination.target() + " are rejecting most calls");
                return;
            }
            context.budget().called();
        }
        choose(hosts, /* isPatient= */ true);
    }

    private void choose(HostSet hosts, boolean isPatient) {
        HostWait wanted = place.demand(roster::hosts, tried, failover, isPatient);
        Optional<HostPicker.Chosen> chosen = place.choose(() -> context.picker().choose(hosts, wanted));
        if (chosen.isEmpty() && awaitsRoom(wanted, hosts)) {
            return;
        } else if (chosen.isEmpty() && wanted.isPatient()) {
            choose(hosts, /* isPatient= */ false);
            return;
        }
        if (chosen.isEmpty() && relayed != null) {
            // The proxy's client would have tried to connect, so a host that is back must not be refused.
            chosen = context.picker().chooseAny(hosts, wanted);
        }
        if (chosen.isPresent()) {
            attempt(chosen.get(), hosts);
        } else if (hosts.anyMatch(host ->
                !host.isFailing() && (wanted.hasWaited() || !context.bulkhead().hasRoom(host)))) {
            refuseAsTooMany("are in flight, and its hosts are silent or the bulkhead's queue is full");
        } else if (hosts.anyMatch(TrackedHost::isReachable) || !awaitsNewerHosts(0)) {
            refuse(CallRejected.Reason.BREAKER, "all hosts of " + destination.target() + " are failing");
        }
    }

    /** A proxy does not throttle, because the rejections that one of its clients provokes would hit the others. */
    private boolean isThrottled(HostSet hosts) {
        throttle = context.throttles().map(all -> roster.equals(context.roster()) ? all.own() : all.of(hosts));
        if (relayed != null || throttle.isEmpty() || throttle.get().refusedShare() == 0) {
            return false;
        }
        long now = context.nanos().getAsLong();
        return !hosts.anyMatch(host -> host.isHealthy(now)) && !throttle.get().admits();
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
        countTowardProbes(hosts, chosen.priority());
        CallAttempt.Listener<T> listener = new CallAttempt.Listener<>() {
            @Override
            public void succeeded(T value) {
                result.complete(value);
            }

            @Override
            public void failed(FailureKind kind, Throwable cause) {
                attemptFailed(chosen, hosts, kind, cause);
            }
        };
        CallAttempt<T> next = new CallAttempt<>(
                context, function, new HostFeedback(context, chosen, hosts), share, attempt, listener);
        attempt = next;
        CompletableFuture<Boolean> isDisplaced = context.refused().isDisplaced(host.instance(), share);
        if (isDisplaced.isDone()) {
            run(next, host, hosts, share, number, isDisplaced.join());
        } else {
            var _ = isDisplaced.thenAcceptAsync(
                    skips -> run(next, host, hosts, shorter(share, left()), number, skips), executor);
        }
    }

    private void run(
            CallAttempt<T> next, TrackedHost host, HostSet hosts, Duration share, int number, boolean isDisplaced) {
        try {
            if (isDisplaced) {
                next.skip(new NotSent("another service has registered at the address of the host"));
            } else if (!result.isDone()) {
                next.start(
                        new CalledHost(
                                host.instance(),
                                share,
                                number,
                                host.distance(),
                                hosts.ranking().rowOf(host.instance())),
                        hasOwnTimeout ? null : timer,
                        () -> hasFasterHost(host, share));
            }
        } catch (Error e) {
            result.completeExceptionally(e);
            throw e;
        }
        if (result.isDone() && next.equals(attempt)) {
            next.callEnded(); // the application may have cancelled while the function was running
        }
    }

    /** Counts this call once for each provider that it has reached or passed over. */
    private void countTowardProbes(HostSet hosts, int priority) {
        int first = prioritiesCounted;
        if (priority >= first) {
            prioritiesCounted = priority + 1;
            context.pool().probes().countCall(provider -> hosts.hasProvider(provider, first, priority));
        }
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

    private void attemptFailed(HostPicker.Chosen chosen, HostSet hosts, FailureKind kind, Throwable cause) {
        TrackedHost host = chosen.host();
        boolean wasSent = function instanceof ProtocolCall<T> protocol && protocol.wasSentEarlier();
        FailedAttempts failed = FailedAttempts.after(
                failures, new HostFailure(hosts.providerOf(host), host.instance(), cause), kind, wasSent);
        failures = failed;
        if (kind == FailureKind.REJECTED) {
            failed.retryAfter()
                    .ifPresent(each -> host.pauseFor(each, context.nanos().getAsLong()));
        }
        place.hostHasRoom();
        if (kind == FailureKind.NOT_SENT && relayed != null && hasFunctionRun() && relayed.wasDeclined()) {
            repeatDeclined(host, failed);
        } else {
            int refusers = failover.refusers().size();
            failover = failover.after(kind, chosen, hosts);
            boolean isNewRefusal = failover.refusers().size() > refusers;
            if (hosts.backups().isEmpty()
                    && made - declined >= context.config().retry().attemptsMax()) {
                failover = failover.withoutReturns(tried);
            }
            retryOrFail(host, failed, isNewRefusal);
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

    /** @param isNewRefusal whether the host has just become one of the {@link Failover#refusers} */
    private void retryOrFail(TrackedHost host, FailedAttempts failed, boolean isNewRefusal) {
        FailureKind kind = failed.kind();
        boolean elsewhere = hasUntriedHost(other -> true);
        // While hosts are down, or the best provider is overloaded, every call has to get past them, which no budget
        // would allow.
        boolean failsOver =
                isNewRefusal && elsewhere && context.config().retry().attemptsMax() > 1;
        failovers += failsOver ? 1 : 0;
        if (!mayRetry(kind, elsewhere) || context.isClosed().getAsBoolean()) {
            result.completeExceptionally(failed.toError(destination.target()));
            return;
        }
        // The host may have stopped after it had deregistered. Moving on to its successor is no retry.
        if (kind == FailureKind.NOT_SENT
                && !failsOver
                && context.config().retry().attemptsMax() > 1
                && awaitsNewerHosts(1)) {
            return;
        }
        Duration pause = elsewhere && kind != FailureKind.HOST_FAILED
                ? Duration.ZERO
                : context.backoff().pause(made - failovers - 1, context.random());
        boolean isLast = made - declined - failovers >= context.config().retry().attemptsMax();
        if (isLast || (!elsewhere && failover.barred().containsAll(tried)) || left().compareTo(pause) <= 0) {
            result.completeExceptionally(failed.toError(destination.target()));
            return;
        }
        // One overloaded host says nothing about the others. Restrict the budget only if most calls end up rejected.
        boolean crowded = kind == FailureKind.REJECTED
                && throttle.map(each -> each.refusedShare() > 0).orElse(true);
        // A call that reached no host has added no load, and many may be waiting for a host that has just stopped.
        boolean free = failsOver || (kind == FailureKind.NOT_SENT && elsewhere);
        boolean granted = free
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
            executor.execute(this::retry);
        } else {
            timer.after(pause, () -> executor.execute(this::retry));
        }
    }

    private boolean hasUntriedHost(Predicate<TrackedHost> matches) {
        HostSet hosts = roster.hosts();
        return hosts.anyMember(
                host -> !tried.contains(host) && failover.permits(host, hosts.ranking()) && matches.test(host));
    }

    /** Returns whether the call gains by giving up a host that is still connecting. Thread-safe. */
    private boolean hasFasterHost(TrackedHost slow, Duration attemptTimeout) {
        long nowNanos = context.nanos().getAsLong();
        return context.config().retry().attemptsMax() > 1
                && hasUntriedHost(other -> slow.connectTime()
                        .yieldsTo(
                                other.connectTime(),
                                other.isReachable(),
                                attemptTimeout.toNanos(),
                                deadlineNanos - nowNanos,
                                nowNanos));
    }

    /** A proxy or an HTTP caller passes a rejection on instead of repeating the call on the same host; its client may retry. */
    private boolean mayRetry(FailureKind kind, boolean elsewhere) {
        return kind.mayGoElsewhere(idempotency)
                && (!hasFunctionRun()
                        || !(function instanceof ProtocolCall<T> protocol)
                        || ((elsewhere || !protocol.needsAnotherHost(kind)) && protocol.mayRetry(kind)));
    }

    private boolean hasFunctionRun() {
        return Objects.requireNonNull(attempt).isStarted();
    }

    /** Fails a call that cannot continue, with the error of its last attempt if there was one. */
    private void fail(CallFailure withoutAttempts) {
        FailedAttempts failed = failures;
        result.completeExceptionally(failed == null ? withoutAttempts : failed.toError(destination.target()));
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

    /** A proxy shows the message to clients that may be outsiders, so only its log names the host. */
    private void reject(CallRejected.Reason reason, String message) {
        boolean isDueToHosts = reason == CallRejected.Reason.BREAKER || reason == CallRejected.Reason.THROTTLE;
        Optional<HostFailure> last =
                relayed == null && isDueToHosts ? roster.hosts().lastFailure() : Optional.empty();
        CallRejected error = last.map(
                        failure -> new CallRejected(reason, message + "; last failure: " + failure, failure.cause()))
                .orElseGet(() -> new CallRejected(reason, message));
        if (result.completeExceptionally(error)) {
            context.counters().publish(new CallEvent.Rejected(reason));
        }
    }

    /** Ends the call because the waiting thread was interrupted. */
    CallFailure interrupted(InterruptedException interruption) {
        FailedAttempts failed = failures;
        CallFailure failure = failed != null && failed.outcomeUnknown()
                ? new CallOutcomeUnknown("interrupted", failed.executors(), interruption)
                : new NotSent("interrupted before the call was sent", interruption);
        result.completeExceptionally(failure);
        return failure;
    }

    private void ended(@Nullable Throwable error) {
        stopAwaitingCopy();
        destination.callEnded();
        CallAttempt<T> under = attempt;
        if (under != null) {
            under.callEnded();
            throttle.ifPresent(each -> learn(each, error));
        }
        place.leave(/* isFinal= */ true, /* isProgress= */ under != null && !under.ranOutOfTime());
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
