// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.resilience.AdaptiveThrottle;
import io.tagbahn.client.resilience.RetryBudget;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The state that all calls of one {@code Caller} share.
 *
 * @param catchUpSlots limits the calls that wait for a copy
 * @param kinds classifies the exception of a failed attempt
 * @param timer runs the caller's own work, and never application code
 * @param callTimer runs the steps of calls, which include application code; its tasks may run concurrently
 * @param callbacks runs application code without a delay
 */
public record CallerContext(
        CallTarget target,
        CallerConfig config,
        HostPool pool,
        RefusedHosts refused,
        HostRoster roster,
        HostPicker picker,
        Bulkhead bulkhead,
        Semaphore catchUpSlots,
        Optional<Throttles> throttles,
        RetryBudget budget,
        Backoff backoff,
        Function<Throwable, FailureKind> kinds,
        CallerCounters counters,
        Scheduler timer,
        Scheduler callTimer,
        Executor callbacks,
        PauseDetector pauses,
        LongSupplier nanos,
        RandomGenerator random,
        BooleanSupplier isClosed)
        implements Destination {

    @Override
    public CompletableFuture<HostRoster> awaitRoster() {
        return roster.first();
    }

    @Override
    public Optional<RegistryException> lastFailure() {
        return roster.lastFailure();
    }

    static CallerContext of(
            CallTarget target,
            CallerConfig config,
            RefusedHosts refused,
            Function<Throwable, FailureKind> kinds,
            CallListener listener,
            Scheduler timer,
            Executor callbacks,
            LongSupplier nanos,
            RandomGenerator random,
            BooleanSupplier isClosed) {
        CallerCounters counters = new CallerCounters(listener, callbacks);
        PauseDetector pauses = new PauseDetector(timer, nanos, isClosed);
        HostPool pool = new HostPool(config, nanos, pauses::pausedNanos, counters);
        RetryConfig retry = config.retry();
        Bulkhead bulkhead = new Bulkhead(config.bulkhead(), timer, nanos);
        return new CallerContext(
                target,
                config,
                pool,
                refused,
                new HostRoster(config, nanos, counters, pool),
                new HostPicker(config, bulkhead, pool.probes(), nanos, random),
                bulkhead,
                new Semaphore(GuardedCall.CATCH_UP_WAITERS_MAX),
                config.throttle()
                        ? Optional.of(new Throttles(() -> AdaptiveThrottle.standard(nanos, random)))
                        : Optional.empty(),
                new RetryBudget(retry.budgetShare(), retry.budgetPerSecond(), Duration.ofSeconds(10), nanos),
                new Backoff(retry.backoffMin(), retry.backoffMax()),
                kinds,
                counters,
                timer,
                (delay, step) -> timer.after(delay, () -> callbacks.execute(step)),
                callbacks,
                pauses,
                nanos,
                random,
                isClosed);
    }
}
