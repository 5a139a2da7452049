// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.HostRetention.Policy;
import io.tagbahn.client.Ranking;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SharedCopy;
import io.tagbahn.concurrent.ElasticExecutor;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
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

/**
 * Calls a service through client-side load balancing. It watches the service's instances ("hosts") in the registry,
 * picks one for each attempt, and applies a deadline, retries, circuit breakers, a bulkhead, outlier ejection and
 * throttling. For HTTP, wrap it in an {@link HttpCaller}. For any other protocol or client, supply the function that sends the request:
 *
 * <pre>{@code
 * Caller books = Caller.of(registry, CallTarget.named("books"));
 * String page = books.call(Idempotency.IDEMPOTENT, host -> http.get(host.address(), "/page/7", host.remaining()));
 * }</pre>
 *
 * <p>To choose among providers by their descriptions, create it {@linkplain #of(RegistryClient, SparqlSelector) with a SPARQL query},
 * which Apache Jena runs in this process.
 *
 * <p>Use one caller per service and process, because its host statistics and limits cover all of its calls. Close it
 * before the registry client. Thread-safe.
 */
public final class Caller implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Caller.class);
    private static final Duration SWEEP = Duration.ofSeconds(1);
    /** How often {@link #awaitReady} checks whether the caller was closed or refused. */
    private static final Duration READY_CHECK = Duration.ofMillis(100);

    static final RandomGenerator RANDOM = () -> ThreadLocalRandom.current().nextLong();
    static final InstantSource CLOCK = InstantSource.system();
    static final LongSupplier TICKER = System::nanoTime;

    private final CallerContext context;
    private final HostFeed feed;
    private final ValueRosters values;
    /** Completes when the caller has closed, which releases what it owns. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile boolean closed;
    private volatile Scheduler.Scheduled nextSweep = () -> {};

    private Caller(Function<BooleanSupplier, CallerContext> withClosedFlag, HostFeed feed, Runnable end) {
        this.context = withClosedFlag.apply(() -> closed);
        this.feed = feed;
        this.values = new ValueRosters(context, feed);
        var unused = ended.thenRun(end);
    }

    /** Returns whether a switch of the JDK is on, which it also is if its system property is empty. */
    static boolean isEnabledInJdk(String property) {
        String value = System.getProperty(property, "false");
        return value.isEmpty() || Boolean.parseBoolean(value);
    }

    /**
     * Creates a caller with {@link CallerConfig#defaults} and starts watching the target. Calls wait, within their
     * deadline, for the first host list.
     */
    public static Caller of(RegistryClient registry, CallTarget target) {
        return of(registry, target, CallerConfig.defaults());
    }

    /** Creates a caller with the given configuration. */
    public static Caller of(RegistryClient registry, CallTarget target, CallerConfig config) {
        return of(registry, target, config, FailureKind::of, CallListener.NONE);
    }

    /**
     * Creates a caller with a failure classifier and a listener.
     *
     * @param kinds classifies the exception of a failed attempt; {@link FailureKind#of} is the default, and the
     *     fallback if this function throws or returns null
     * @param listener receives the caller's events
     */
    public static Caller of(
            RegistryClient registry,
            CallTarget target,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener) {
        Objects.requireNonNull(registry, "registry");
        Duration gracePeriod = Objects.requireNonNull(config, "config").spread().keepWhenEmpty();
        return of(new RegistryFeed(registry, target, Policy.CALLS, gracePeriod), target, config, kinds, listener);
    }

    /**
     * Creates a caller with {@link CallerConfig#defaults} for the hosts that a SPARQL query selects. It reasons with RDFS over the tags,
     * and otherwise behaves like {@link #of(SemanticCopy, HostQuery)}. Such callers of one client and namespace share a {@link
     * SemanticCopy}, which closes with the last of them. It loads in the background, so call {@link #awaitReady} first.
     *
     * @since 0.6.0
     */
    public static Caller of(RegistryClient registry, SparqlSelector selector) {
        return of(registry, selector, CallerConfig.defaults());
    }

    /**
     * Like {@link #of(RegistryClient, SparqlSelector)}, with the given configuration.
     *
     * @since 0.6.0
     */
    public static Caller of(RegistryClient registry, SparqlSelector selector, CallerConfig config) {
        Objects.requireNonNull(selector, "selector");
        SharedCopy shared = SharedCopy.acquire(Objects.requireNonNull(registry, "registry"));
        try {
            Caller caller = of(shared.copy(), selector, config);
            var unused = caller.ended.thenRun(shared::release);
            return caller;
        } catch (RuntimeException e) {
            shared.release();
            throw e;
        }
    }

    /**
     * Creates a caller with {@link CallerConfig#defaults} for the hosts that inference in the client selects. Calls wait, within their deadline,
     * for the first host list, so call {@link #awaitReady} first. Close the caller before the copy.
     *
     * <p>{@link SpreadConfig#keepWhenEmpty} applies only to hosts that vanish, not to one that deregisters, is drained or no longer matches.
     */
    public static Caller of(SemanticCopy copy, MatchQuery query) {
        return of(copy, query, CallerConfig.defaults());
    }

    /** Like {@link #of(SemanticCopy, MatchQuery)}, with the given configuration. */
    public static Caller of(SemanticCopy copy, MatchQuery query, CallerConfig config) {
        return of(copy, query, config, FailureKind::of, CallListener.NONE);
    }

    /** Like {@link #of(RegistryClient, CallTarget, CallerConfig, Function, CallListener)}, for the hosts that a copy selects. */
    public static Caller of(
            SemanticCopy copy,
            MatchQuery query,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener) {
        return of(copy, (HostQuery) query, config, kinds, listener);
    }

    /**
     * Like {@link #of(SemanticCopy, MatchQuery)}, but also takes a {@link SparqlSelector}. Calls are spread over all selected hosts,
     * so {@code ORDER BY} steers them only together with {@code LIMIT}. The next ten providers are then backups, which get a call
     * only if no better host can take it. Under {@code LIMIT n}, at most {@code n} providers may have executed one call.
     *
     * <p>If a selector lacks a value, every call must {@linkplain #call(SparqlSelector, Duration, Idempotency, HostCall) bring its own}.
     *
     * @throws InvalidArgument if the query is a selector, and the copy's reasoner does not read the tags
     */
    public static Caller of(SemanticCopy copy, HostQuery query) {
        return of(copy, query, CallerConfig.defaults());
    }

    /** Like {@link #of(SemanticCopy, HostQuery)}, with the given configuration. */
    public static Caller of(SemanticCopy copy, HostQuery query, CallerConfig config) {
        return of(copy, query, config, FailureKind::of, CallListener.NONE);
    }

    /** Like {@link #of(SemanticCopy, HostQuery, CallerConfig)}, with a failure classifier and a listener. */
    public static Caller of(
            SemanticCopy copy,
            HostQuery query,
            CallerConfig config,
            Function<Throwable, FailureKind> kinds,
            CallListener listener) {
        CallTarget target = RegistryFeed.targetOf(query);
        Duration gracePeriod = Objects.requireNonNull(config, "config").spread().keepWhenEmpty();
        return of(
                new CopyFeed(Objects.requireNonNull(copy, "copy"), query, gracePeriod),
                target,
                config,
                kinds,
                listener);
    }

    /** Creates a caller for a fixed list of hosts, without a registry. */
    public static Caller of(List<Instance> hosts, CallTarget target, CallerConfig config) {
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
    private static Caller of(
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
        ElasticExecutor threads = new ElasticExecutor("tagbahn-caller-callbacks");
        Executor callbacks = task -> {
            try {
                threads.execute(task);
            } catch (RejectedExecutionException e) {
                task.run(); // a call must always end
            }
        };
        Runnable end = () -> {
            timer.close();
            threads.release();
        };
        return started(feed, target, config, kinds, listener, timer, callbacks, end, TICKER, RANDOM);
    }

    static Caller started(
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
        Caller caller = new Caller(
                isClosed ->
                        CallerContext.of(target, config, kinds, listener, timer, callbacks, nanos, random, isClosed),
                feed,
                end);
        caller.context.roster().catchUpWhile(feed::isCatchingUp);
        feed.start(caller.context.roster());
        caller.sweepLater();
        return caller;
    }

    private Stream<HostRoster> rosters() {
        return Stream.concat(Stream.of(context.roster()), values.followedRosters());
    }

    private void sweepLater() {
        Duration pause =
                context.config().ejection().map(EjectionConfig::interval).orElse(SWEEP);
        nextSweep = context.timer().after(pause, () -> {
            if (!closed) { // also ends the loop: a closed timer runs tasks immediately
                List<HostRoster> rosters = rosters().toList();

                context.pool().forgetGone(context.nanos().getAsLong());
                Stream<List<TrackedHost>> peerGroups = Stream.concat(
                        rosters.stream().flatMap(roster -> roster.peerGroups().stream()), values.sweep().stream());
                if (context.pool().ejectOutliers(peerGroups.distinct().toList())) {
                    rosters.forEach(HostRoster::ejectionsChanged);
                }
                sweepLater();
            }
        });
    }

    /**
     * Waits until a call would need no response from the registry. A caller is also ready if it knows that the target has no hosts.
     *
     * <p>A selector's query has then run once, so the first call does not have to load Jena's code. No host gets a request for this.
     *
     * @return false if the wait timed out. The caller keeps trying
     * @throws RegistryException if the registry refuses the caller, for example because of its token, if the tags do not fit into
     *     the heap, or if the query or the reasoner fails
     * @throws CallRejected if the caller is closed
     * @since 0.6.0
     */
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

    // ------------------------------------------------------------ calls

    /**
     * Makes a blocking call with the configured timeout.
     *
     * @param call runs on this thread, once per attempt
     * @return the function's result, which may be null
     * @throws CallFailure if the call failed; the subtype tells whether a host may have executed it
     * @throws RuntimeException the function's own exception, if it represents the host's response
     *     ({@link FailureKind#ANSWERED}) or a bug in the application
     */
    public <T extends @Nullable Object> T call(Idempotency idempotency, HostCall<T> call) {
        return call(context.config().timeout(), idempotency, call);
    }

    /** Makes a blocking call with its own timeout, typically what is left of an incoming request's deadline. */
    public <T extends @Nullable Object> T call(Duration timeout, Idempotency idempotency, HostCall<T> call) {
        return callAt(ownDestination(), timeout, idempotency, call);
    }

    /**
     * Makes a blocking call to the hosts that a selector chooses, which is typically the caller's own with other values. All calls share
     * the circuit breakers, the retry budget and the bulkhead. The first call with a set of values waits for the query, within its timeout.
     *
     * @throws InvalidArgument if the selector lacks a value, or the caller has no {@link SemanticCopy} that can run it
     */
    public <T extends @Nullable Object> T call(
            SparqlSelector selector, Duration timeout, Idempotency idempotency, HostCall<T> call) {
        return callAt(values.destination(selector), timeout, idempotency, call);
    }

    Destination destinationOf(SparqlSelector selector) {
        return values.destination(selector);
    }

    Destination ownDestination() {
        if (!context.roster().hosts().known() && context.target() instanceof CallTarget.Selected selected) {
            selected.selector().requireComplete();
        }
        feed.ownQueryCalled();
        return context;
    }

    private <T extends @Nullable Object> T callAt(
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

    /**
     * Makes a non-blocking call with the configured timeout. Cancelling the stage's future abandons the call.
     *
     * @param call should not block; runs on this thread, or on one of the caller's threads for retries and after a wait
     * @return a stage that completes on the thread that completed the function's stage, or on one of the caller's
     *     threads; it fails with the exceptions that {@link #call} throws
     */
    public <T extends @Nullable Object> CompletionStage<T> callAsync(Idempotency idempotency, AsyncHostCall<T> call) {
        return callAsync(context.config().timeout(), idempotency, call);
    }

    /** Makes a non-blocking call with its own timeout, typically what is left of an incoming request's deadline. */
    public <T extends @Nullable Object> CompletionStage<T> callAsync(
            Duration timeout, Idempotency idempotency, AsyncHostCall<T> call) {
        return callAsyncAt(ownDestination(), timeout, idempotency, call);
    }

    /** The non-blocking form of {@link #call(SparqlSelector, Duration, Idempotency, HostCall)}. It throws at once if the selector cannot run. */
    public <T extends @Nullable Object> CompletionStage<T> callAsync(
            SparqlSelector selector, Duration timeout, Idempotency idempotency, AsyncHostCall<T> call) {
        return callAsyncAt(values.destination(selector), timeout, idempotency, call);
    }

    private <T extends @Nullable Object> CompletionStage<T> callAsyncAt(
            Destination destination, Duration timeout, Idempotency idempotency, AsyncHostCall<T> call) {
        Objects.requireNonNull(call, "call");
        return new GuardedCall<>(context, destination, idempotency, timeout, call, context.callTimer(), false).start();
    }

    CallerContext context() {
        return context;
    }

    // ------------------------------------------------------------ monitoring

    /** Returns a snapshot of this caller's counters. */
    public CallCounters counters() {
        return context.counters().snapshot();
    }

    /** Returns a snapshot of the known hosts and their state. It has those that recent values select, but no backups. */
    public List<HostView> hosts() {
        long now = context.nanos().getAsLong();
        return Stream.concat(rosters().flatMap(roster -> roster.members().stream()), values.recentHosts().stream())
                .distinct()
                .map(host -> host.view(now))
                .toList();
    }

    /** Stops watching and makes no further attempts. Attempts in flight run to completion. Idempotent. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        nextSweep.cancel(); // the timer's thread would wait for it
        feed.close();
        context.roster().close();
        values.close();
        context.bulkhead().ifPresent(Bulkhead::admitAll);
        ended.complete(null);
    }

    @Override
    public String toString() {
        return "Caller[" + context.target() + "]";
    }
}
