// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.AsyncHostCall;
import io.tagbahn.client.calls.CallCounters;
import io.tagbahn.client.calls.CallFailed;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.EjectionConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostCall;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.mirror.QueryQueue.Urgency;
import io.tagbahn.concurrent.CallbackExecutor;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.Instance;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of a {@code Caller}: its hosts, limits and threads. It is the composition root of calls. Thread-safe. */
public final class CallerRuntime implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CallerRuntime.class);
    private static final Duration SWEEP = Duration.ofSeconds(1);
    /** How often {@link #awaitReady} checks whether the caller was closed or refused. */
    private static final Duration READY_CHECK = Duration.ofMillis(100);

    static final RandomGenerator RANDOM = () -> ThreadLocalRandom.current().nextLong();
    static final InstantSource CLOCK = InstantSource.system();
    static final LongSupplier TICKER = System::nanoTime;

    private final CallerContext context;
    private final HostFeed feed;
    private final SelectionRosters rosters;
    private final ValueDestinations values;
    /** Completes when the caller has closed, which releases what it owns. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile boolean closed;
    private volatile Scheduler.Scheduled nextSweep = () -> {};

    private CallerRuntime(Function<BooleanSupplier, CallerContext> withClosedFlag, HostFeed feed, Runnable end) {
        this.context = withClosedFlag.apply(() -> closed);
        this.feed = feed;
        this.rosters = new SelectionRosters(context, feed);
        this.values = new ValueDestinations(context, feed, rosters);
        var _ = ended.thenRun(end);
    }

    /** Returns whether a switch of the JDK is on, which it also is if its system property is empty. */
    public static boolean isEnabledInJdk(String property) {
        String value = System.getProperty(property, "false");
        return value.isEmpty() || Boolean.parseBoolean(value);
    }

    /** Creates a caller for a fixed list of hosts. */
    public static CallerRuntime of(List<Instance> hosts, CallTarget target, CallerConfig config) {
        List<Instance> given = List.copyOf(hosts);
        return of(
                new HostFeed() {
                    @Override
                    public void start(Sink sink) {
                        sink.listed(HostList.of(given, Ranking.NONE));
                    }

                    @Override
                    public void close() {}
                },
                target,
                config,
                FailureKind::of,
                CallListener.NONE);
    }

    /** Creates a caller with its own threads. */
    public static CallerRuntime of(
            HostFeed feed,
            CallTarget target,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener) {
        Objects.requireNonNull(target, "target");
        Objects.requireNonNull(config, "config");
        Objects.requireNonNull(kinds, "kinds");
        Objects.requireNonNull(listener, "listener");
        if (config.attemptTimeout().isPresent() && config.retry().attemptsMax() == 1) {
            log.warn("attemptTimeout has no effect, because retry.attemptsMax is 1; set timeout instead");
        }
        ThreadScheduler timer = new ThreadScheduler("tagbahn-caller", ThreadScheduler.OnClose.DRAIN);
        Executor threads = new CallbackExecutor("tagbahn-caller-callbacks", timer);
        Executor callbacks = task -> {
            try {
                threads.execute(task);
            } catch (RejectedExecutionException e) {
                task.run(); // a call must always end
            }
        };
        return started(feed, target, config, kinds, listener, timer, callbacks, timer::close, TICKER, RANDOM);
    }

    static CallerRuntime started(
            HostFeed feed,
            CallTarget target,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener,
            Scheduler timer,
            Executor callbacks,
            Runnable end,
            LongSupplier nanos,
            RandomGenerator random) {
        CallerRuntime caller = new CallerRuntime(
                isClosed -> CallerContext.of(
                        target,
                        config,
                        feed.refusedHosts(),
                        kinds,
                        listener,
                        timer,
                        callbacks,
                        nanos,
                        random,
                        isClosed),
                feed,
                end);
        caller.context.roster().catchUpWhile(feed::isCatchingUp);
        feed.start(caller.context.roster());
        caller.sweepLater();
        return caller;
    }

    private void sweepLater() {
        Duration pause =
                context.config().ejection().map(EjectionConfig::interval).orElse(SWEEP);
        nextSweep = context.timer().after(pause, () -> {
            if (!closed) { // also ends the loop: a closed timer runs tasks immediately

                context.pool().forgetGone(context.nanos().getAsLong());
                Stream<List<TrackedHost>> peerGroups =
                        Stream.concat(context.roster().peerGroups().stream(), rosters.sweep().stream());
                if (context.pool().ejectOutliers(peerGroups.distinct().toList())) {
                    context.roster().ejectionsChanged();
                    rosters.forgetLists();
                }
                sweepLater();
            }
        });
    }

    public boolean awaitReady(Duration timeout) throws InterruptedException {
        long deadlineNanos = context.nanos().getAsLong() + Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        boolean needsValues = context.target() instanceof CallTarget.Selected selected
                && !selected.selector().isComplete();
        while (!closed) {
            long leftNanos = Math.max(0, deadlineNanos - context.nanos().getAsLong());
            Duration step = Duration.ofNanos(Math.min(leftNanos, READY_CHECK.toNanos()));
            if (feed.awaitReady(step) && (needsValues || context.roster().awaitFirst(step))) {
                return true;
            }
            if (leftNanos <= READY_CHECK.toNanos()) {
                return false;
            }
        }
        throw withStack(new CallRejected(CallRejected.Reason.CLOSED, "the caller is closed"));
    }

    public Destination destinationOf(SparqlSelector selector) {
        return values.destination(selector, Urgency.AWAITED);
    }

    ValueDestinations values() {
        return values;
    }

    public Destination ownDestination() {
        if (!context.roster().hosts().known() && context.target() instanceof CallTarget.Selected selected) {
            selected.selector().requireComplete();
        }
        return context;
    }

    public <T extends @Nullable Object> T callAt(
            Destination destination, Duration timeout, Idempotency idempotency, HostCall<T> call) {
        Objects.requireNonNull(call, "call");
        return callBlocking(
                destination, timeout, idempotency, host -> CompletableFuture.completedFuture(call.on(host)));
    }

    /** @param call runs on this thread, and returns a stage that is already complete */
    <T extends @Nullable Object> T callBlocking(
            Destination destination, Duration timeout, Idempotency idempotency, AsyncHostCall<T> call) {
        CallingThread thread = new CallingThread();
        GuardedCall<T> guarded = new GuardedCall<>(context, destination, idempotency, timeout, call, thread, true);
        CompletableFuture<T> result = guarded.start();
        try {
            thread.runUntil(result);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw withStack(guarded.interrupted(e));
        }
        return result(result);
    }

    private static <T extends @Nullable Object> T result(CompletableFuture<T> result) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw withStack(unchecked(e.getCause()));
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while reading a completed future", e);
        }
    }

    /** Leaves the application's own exceptions as they are, and so too the failure of a nested call. */
    static RuntimeException withStack(RuntimeException error) {
        return error instanceof CallFailure failure && failure.getStackTrace().length == 0
                ? failure.withCurrentStack()
                : error;
    }

    static RuntimeException unchecked(@Nullable Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        }
        if (cause == null) {
            return new CallFailed("the call failed without a cause", null);
        }
        return cause instanceof RuntimeException known ? known : new CallFailed(cause);
    }

    public <T extends @Nullable Object> CompletionStage<T> callAsyncAt(
            Destination destination, Duration timeout, Idempotency idempotency, AsyncHostCall<T> call) {
        Objects.requireNonNull(call, "call");
        return new GuardedCall<>(context, destination, idempotency, timeout, call, context.callTimer(), false).start();
    }

    public CallerContext context() {
        return context;
    }

    /** Runs an action once the caller has closed. */
    public void onClose(Runnable action) {
        var _ = ended.thenRun(action);
    }

    public CallCounters counters() {
        return context.counters().snapshot();
    }

    public List<HostView> hosts() {
        long now = context.nanos().getAsLong();
        return Stream.concat(context.roster().members().stream(), rosters.recentHosts().stream())
                .distinct()
                .map(host -> host.view(now))
                .toList();
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        nextSweep.cancel(); // the timer's thread would wait for it
        feed.close();
        context.roster().close();
        context.bulkhead().close();
        ended.complete(null);
    }
}
