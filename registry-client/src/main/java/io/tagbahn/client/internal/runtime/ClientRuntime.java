// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.CallCounters;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.leases.LeaseHandle;
import io.tagbahn.client.internal.leases.LeaseKeeper;
import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.client.internal.transport.ScopedQuery;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.client.internal.watches.WatchLoop;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NodeReport;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a {@code RegistryClient} or of one of its views: its configuration, its registrations and its shutdown hook.
 * A parent refers to a view only once the view has registered something, so other views need not be closed.
 */
public final class ClientRuntime implements ClientContext, ClientEngine, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ClientRuntime.class);

    private final RegistryClientConfig config;
    private final SharedResources shared;
    /** Empty for the client that owns the shared resources. */
    private final Optional<ClientRuntime> parent;

    private final Reporting reporting;
    private final Callbacks callbacks;
    private final RegistryCalls calls;
    private final LeaseKeeper keeper;
    /** The keepers of this client and of its views that have been used. */
    private final Set<LeaseKeeper> keepers = ConcurrentHashMap.newKeySet();

    /** What to stop when this client closes, including what was started on its views. */
    private final Set<Runnable> closeActions = ConcurrentHashMap.newKeySet();

    /** What closing waits for, including the work of views. */
    private final Set<CompletionStage<Void>> unfinished = ConcurrentHashMap.newKeySet();

    /** Used only in the {@link #root}, and guarded by itself. */
    private final Map<SharedCopy.Scope, SharedCopy> sharedCopies = new HashMap<>();

    private volatile State state = State.OPEN;
    private final AtomicReference<@Nullable Thread> hook = new AtomicReference<>();
    private volatile Runnable shutdownAction = this::close;

    private enum State {
        OPEN,
        DEREGISTERING,
        CLOSED
    }

    /**
     * How the reads of a view appear in the registry's record of callers.
     *
     * @param isBackground whether a read that starts now is left out
     * @param onWatch receives each watch that the view opens
     */
    record Reporting(BooleanSupplier isBackground, Consumer<WatchLoop> onWatch) {
        static final Reporting ALWAYS = new Reporting(() -> false, watch -> {});
        static final Reporting NEVER = new Reporting(() -> true, watch -> {});
    }

    private ClientRuntime(
            RegistryClientConfig config, SharedResources shared, Callbacks callbacks, Optional<ClientRuntime> parent) {
        this(
                config,
                shared,
                callbacks,
                parent,
                parent.map(ClientRuntime::reporting).orElse(Reporting.ALWAYS));
    }

    private ClientRuntime(
            RegistryClientConfig config,
            SharedResources shared,
            Callbacks callbacks,
            Optional<ClientRuntime> parent,
            Reporting reporting) {
        this.reporting = reporting;
        this.config = config;
        this.shared = shared;
        this.callbacks = callbacks;
        this.parent = parent;
        this.calls = shared.calls.withContext(this::context);
        this.keeper = new LeaseKeeper(
                calls,
                config,
                shared.timing,
                callbacks,
                shared.clock,
                config.token().isFixed());
        keepers.add(keeper);
    }

    /** The composition root: the only place where the client gets the system clock and a random source. */
    public static ClientRuntime start(RegistryClientConfig config, Optional<Executor> callbackExecutor) {
        ConfigConflicts.check(config);
        return start(
                config,
                new SharedResources(
                        config, InstantSource.system(), System::nanoTime, new Random(), ClientEnvironment.REAL),
                callbackExecutor);
    }

    public static ClientRuntime start(
            RegistryClientConfig config, SharedResources shared, Optional<Executor> callbackExecutor) {
        Callbacks callbacks = callbackExecutor
                .map(executor -> Callbacks.supplied(executor, shared.dispatcher))
                .orElseGet(() -> new Callbacks(shared.environment.executor(shared.callbacks)));
        return new ClientRuntime(config, shared, callbacks, Optional.empty());
    }

    @Override
    public ClientRuntime inNamespace(Namespace namespace) {
        return new ClientRuntime(config.withNamespace(namespace), shared, callbacks, Optional.of(this));
    }

    @Override
    public ClientRuntime withoutFallback() {
        return new ClientRuntime(config.withFallback(false), shared, callbacks, Optional.of(this));
    }

    @Override
    public ClientRuntime withCallbackExecutor(Executor executor) {
        return new ClientRuntime(
                config, shared, Callbacks.supplied(executor, executor(shared.dispatcher)), Optional.of(this));
    }

    ClientRuntime withReporting(Reporting other) {
        return new ClientRuntime(config, shared, callbacks, Optional.of(this), other);
    }

    @Override
    public ClientRuntime unrecorded() {
        return withReporting(Reporting.NEVER);
    }

    Reporting reporting() {
        return reporting;
    }

    private CompletableFuture<CallContext> context(Duration timeout) {
        if (state == State.CLOSED) {
            return CompletableFuture.failedFuture(new Unreachable("the client is closed"));
        }
        CompletableFuture<CallContext> context = shared.contexts.next(config, timeout);
        return reporting.isBackground().getAsBoolean() ? context.thenApply(CallContext::inBackground) : context;
    }

    public void identifyAs(String name, CallerKind kind) {
        shared.contexts.identifyAs(name, kind);
    }

    @Override
    public RegistryClientConfig config() {
        return config;
    }

    public RandomGenerator random() {
        return shared.random;
    }

    @Override
    public InstantSource clock() {
        return shared.clock;
    }

    @Override
    public LongSupplier nanos() {
        return shared.nanos;
    }

    @Override
    public long threadCpuNanos() {
        return shared.environment.threadCpuNanos().orElseGet(nanos());
    }

    @Override
    public Map<String, Executor> threads() {
        return shared.threads();
    }

    public Callbacks callbacks() {
        return callbacks;
    }

    public CallCounters counters() {
        return shared.counters();
    }

    @Override
    public String sharedSecret() {
        try {
            return config.token().token().orElse("");
        } catch (RegistryFault e) {
            return ""; // no call can be sent either
        }
    }

    @Override
    public RegistryCalls calls() {
        return calls;
    }

    /** Resolves a query in this client's namespace, through the cache. */
    <A> CompletableFuture<A> lookup(LookupQuery<A> query) {
        return whileOpen(() -> shared.cache.lookup(scoped(query)));
    }

    @Override
    public <A> CompletionStage<A> lookupAsync(LookupQuery<A> query) {
        return callbacks.on(lookup(query));
    }

    @Override
    public Watches rawWatches() {
        return Watches.raw(this);
    }

    @Override
    public SharedCopy acquireCopy() {
        return SharedCopy.acquire(this);
    }

    @Override
    public NodeReport report() {
        return awaitRead(calls.read(RegistryNode::report));
    }

    @Override
    public void clearCache() {
        shared.cache.clear();
    }

    @Override
    public <A> Optional<DiscoveryCache.CachedResult<A>> cached(LookupQuery<A> query) {
        return shared.cache.cached(scoped(query));
    }

    @Override
    public <A> void save(LookupQuery<A> query, A result, Duration age) {
        if (config.kept().file().isPresent()) {
            shared.cache.put(new DiscoveryCache.CachedResult<>(scoped(query), result, age));
        }
    }

    private <A> LookupQuery<A> scoped(LookupQuery<A> query) {
        return ScopedQuery.of(config.namespace(), config.fallback(), query);
    }

    @Override
    public MissingHosts missingHosts() {
        return shared.missingHosts;
    }

    @Override
    public RefusedHosts refusedHosts() {
        return shared.refusedHosts;
    }

    /** Starts work whose result fails as soon as this client is closed, even if a cache could still supply one. */
    public <T> CompletableFuture<T> whileOpen(Supplier<CompletableFuture<T>> work) {
        if (isClosed()) {
            return CompletableFuture.failedFuture(new Unreachable("the client is closed"));
        }
        CompletableFuture<T> started = work.get();
        if (started.isDone()) {
            return started;
        }
        CompletableFuture<T> result = started.copy();
        Runnable fail = () -> result.completeExceptionally(new Unreachable("the client is closed"));
        addCloseAction(fail);
        return result.whenComplete((value, error) -> removeCloseAction(fail));
    }

    @Override
    public DiscoveryCache newCache() {
        return shared.newCache();
    }

    @Override
    public void addCloseAction(Runnable action) {
        closeActions.add(action);
        parent.ifPresent(runtime -> runtime.addCloseAction(action));
        if (state != State.OPEN) {
            action.run();
        }
    }

    @Override
    public void removeCloseAction(Runnable action) {
        closeActions.remove(action);
        parent.ifPresent(runtime -> runtime.removeCloseAction(action));
    }

    @Override
    public void finishOnClose(CompletionStage<Void> work, Runnable hurry) {
        lineage().forEach(runtime -> runtime.unfinished.add(work));
        addCloseAction(hurry);
        work.thenRun(() -> {
            removeCloseAction(hurry);
            lineage().forEach(runtime -> runtime.unfinished.remove(work));
        });
    }

    public LeaseKeeper keeper() {
        lineage().forEach(runtime -> runtime.keepers.add(keeper));
        if (isClosed()) {
            lineage().skip(1).forEach(runtime -> runtime.keepers.remove(keeper));
            throw new Unreachable("the client is closed");
        }
        return keeper;
    }

    /** Reports the active registrations of this client and its views, with the namespaces that they name. */
    public void forEachRegistration(BiConsumer<Optional<Namespace>, LeaseHandle> action) {
        keepers.forEach(each -> each.leases().forEach(lease -> action.accept(each.namespace(), lease.handle)));
    }

    Map<SharedCopy.Scope, SharedCopy> sharedCopies() {
        return root().sharedCopies;
    }

    /** Returns the client that owns the shared resources. */
    public ClientRuntime root() {
        return parent.map(ClientRuntime::root).orElse(this);
    }

    /** Returns this runtime, its parent, and so on. */
    private Stream<ClientRuntime> lineage() {
        return Stream.concat(Stream.of(this), parent.stream().flatMap(ClientRuntime::lineage));
    }

    @Override
    public Scheduler timer() {
        return shared.timer;
    }

    @Override
    public void after(Duration delay, Runnable task) {
        CoalescingTask once = callbacks.coalesced(shared.timer, () -> {
            if (!isClosed()) {
                task.run();
            }
        });
        polling().after(delay, once::request);
    }

    @Override
    public PollingContext polling() {
        return new PollingContext(calls, shared.timer, shared.nanos, shared.random, this::isClosed);
    }

    @Override
    public boolean isClosed() {
        return state != State.OPEN || (parent.isPresent() && parent.get().isClosed());
    }

    @Override
    public Executor inference() {
        return executor(shared.inference);
    }

    /** Returns the given executor, unless the client is simulated. */
    Executor executor(Executor real) {
        return shared.environment.executor(real);
    }

    @Override
    public ExecutorService workers(Job job, ExecutorService real) {
        return shared.environment.workers(job, real);
    }

    public <T> T awaitRead(CompletableFuture<T> result) {
        return Failures.await(result, config.call().readTimeout());
    }

    public <T> T awaitWrite(CompletableFuture<T> result) {
        return Failures.await(result, config.call().writeTimeout());
    }

    public <T> T awaitQuery(CompletableFuture<T> result) {
        return Failures.await(result, config.inference().timeout());
    }

    public void closeOnShutdown() {
        Thread thread = new Thread(() -> shutdownAction.run(), SharedResources.NAME + "-shutdown");
        if (hook.compareAndSet(null, thread)) {
            Runtime.getRuntime().addShutdownHook(thread);
        }
    }

    /** Installs a shutdown hook that deregisters, waits for {@code drain}, stops the service and closes the client. */
    public void closeOnShutdown(Duration drain, Runnable stopService) {
        shutdownAction = () -> drainAndStop(drain, stopService);
        closeOnShutdown();
    }

    private void drainAndStop(Duration drain, Runnable stopService) {
        try {
            deregisterAll(Set.of());
            TimeUnit.NANOSECONDS.sleep(drain.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            try {
                stopService.run();
            } catch (Throwable e) {
                log.warn("cannot stop the service", e);
            }
            close();
        }
    }

    /** Ignores interrupts, because a service is often stopped by one and must still leave the registry. */
    private void deregisterAll(Set<CompletionStage<Void>> alsoAwaited) {
        Duration timeout = config.lease().closeTimeout();
        CompletableFuture<Void> deregistered = CompletableFuture.allOf(
                keepers.stream().map(each -> each.close(timeout)).toArray(CompletableFuture<?>[]::new));
        CompletableFuture<Void> done = deregistered;
        for (CompletionStage<Void> work : alsoAwaited) {
            done = done.thenCompose(before -> work);
        }
        // Not orTimeout: it starts a thread of the JDK that never ends, and that keeps the application's class loader
        // alive.
        long deadlineNanos =
                shared.nanos.getAsLong() + timeout.plus(Failures.GRACE).toNanos();
        boolean interrupted = false;
        boolean waiting = true;
        while (waiting) {
            try {
                done.get(deadlineNanos - shared.nanos.getAsLong(), TimeUnit.NANOSECONDS);
                waiting = false;
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException | TimeoutException e) {
                if (e instanceof ExecutionException || !deregistered.isDone()) {
                    log.warn(
                            "cannot deregister all instances within {} ms; their leases will expire",
                            timeout.toMillis());
                }
                waiting = false;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes the client. A second caller blocks until the first is done, so that the JVM cannot exit earlier. */
    @Override
    public synchronized void close() {
        if (state != State.OPEN) {
            return;
        }
        state = State.DEREGISTERING;
        unhook();
        closeActions.forEach(Runnable::run);
        deregisterAll(unfinished);
        state = State.CLOSED;
        lineage().skip(1).forEach(runtime -> runtime.keepers.removeAll(keepers));
        if (parent.isEmpty()) {
            boolean interrupted = Thread.interrupted(); // an interrupted thread cannot write the cache file
            shared.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void unhook() {
        Thread thread = hook.get();
        if (thread != null && Thread.currentThread() != thread) {
            try {
                Runtime.getRuntime().removeShutdownHook(thread);
            } catch (IllegalStateException e) {
                log.debug("cannot remove the shutdown hook: the JVM is already shutting down", e);
            }
        }
    }
}
