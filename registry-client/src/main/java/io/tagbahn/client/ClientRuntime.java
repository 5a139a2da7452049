// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.RegistryException;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.rpc.RpcClientConfig.WhileDisconnected;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the components of a {@link RegistryClient} together and closes them in order. */
final class ClientRuntime implements AutoCloseable {

    private static final String NAME = "tagbahn-client";
    /** Queries that may wait for the inference thread. Further queries are rejected. */
    private static final int INFERENCES_WAITING_MAX = 1_000;

    /** Larger cache files are neither read nor written. */
    private static final long CACHE_FILE_BYTES_MAX = 512L << 20;

    private static final long IDLE_SECONDS = 10;
    private static final Logger log = LoggerFactory.getLogger(ClientRuntime.class);

    private final RegistryClientConfig config;
    private final Optional<NodeTls> tls;
    private final RandomGenerator random;
    private final LongSupplier nanos;
    private final ThreadScheduler timer;
    private final Callbacks callbacks;
    private final ThreadPoolExecutor inference;
    private final EventLoops loops;
    private final ClientCounters counters = new ClientCounters();
    private final NodePicker nodes;
    private final RegistryCalls calls;
    private final LeaseKeeper keeper;
    private final DiscoveryCache cache;
    private final Optional<DiscoveryCacheWriter> cacheWriter;
    private boolean closed;
    private volatile boolean ended;
    private final AtomicBoolean hooked = new AtomicBoolean();
    private volatile Runnable shutdownAction = this::close;
    private final Thread hook = new Thread(() -> shutdownAction.run(), NAME + "-shutdown");

    private ClientRuntime(
            RegistryClientConfig config, InstantSource clock, LongSupplier nanos, RandomGenerator random) {
        this.config = config;
        this.tls = config.tls().map(files -> new NodeTls(files, nanos));
        this.random = random;
        this.nanos = nanos;
        this.timer = new ThreadScheduler(NAME + "-timer", ThreadScheduler.OnClose.REJECT);
        this.callbacks = Callbacks.onThread(NAME + "-callbacks");
        this.inference = inferenceThread();
        this.loops = EventLoops.start(NAME + "-io", 1, nanos);
        Map<HostPort, Integer> given = new LinkedHashMap<>();
        config.registries()
                .forEach(address -> given.put(address, config.nodes().here().distanceTo(Locality.UNKNOWN)));
        this.nodes = new NodePicker(
                given, this::node, config.call().avoidFailedFor(), config.call().avoidFailedMax(), nanos, random);
        this.calls = new RegistryCalls(nodes, config.call(), config::context, timer, nanos, random, counters);
        this.keeper = new LeaseKeeper(calls, config, timer, callbacks, clock, nanos, random);
        this.cache = new DiscoveryCache(polling(), config.kept(), counters);
        this.cacheWriter = config.kept()
                .file()
                .map(path -> new DiscoveryCacheWriter(
                        cache,
                        new DiscoveryCacheFile(path, CACHE_FILE_BYTES_MAX, clock),
                        counters,
                        timer,
                        NAME + "-kept"));
        cacheWriter.ifPresent(DiscoveryCacheWriter::start);
        if (config.nodes().following()) {
            new NodeListRefresher(polling(), nodes, config, this::node, () -> counters.calls.sum() > 0).start();
        }
    }

    /** The composition root: the only place where the client gets the system clock and a random source. */
    static ClientRuntime start(RegistryClientConfig config) {
        return new ClientRuntime(config, InstantSource.system(), System::nanoTime, new Random());
    }

    private RegistryNode node(HostPort address) {
        return new ThriftNode(address, connection(address), connection(address));
    }

    /** Creates a connection that opens on the first call. */
    private RpcClient connection(HostPort address) {
        return RpcClient.create(
                loops, socketAddress(address), rpc(config.connection()), tls.map(each -> each.to(address)), random);
    }

    private static InetSocketAddress socketAddress(HostPort address) {
        // Leave host names unresolved, so that each new connection resolves them again.
        return address.host()
                .address()
                .map(known -> new InetSocketAddress(known, address.port()))
                .orElseGet(
                        () -> InetSocketAddress.createUnresolved(address.host().toString(), address.port()));
    }

    private static RpcClientConfig rpc(ConnectionConfig connection) {
        return RpcClientConfig.builder()
                .connectTimeout(connection.connectTimeout())
                .reconnectDelayMin(min(connection.reconnectDelayMin(), connection.reconnectDelayMax()))
                .reconnectDelayMax(connection.reconnectDelayMax())
                // Fail fast, so that RegistryCalls can retry on another node immediately.
                .whileDisconnected(WhileDisconnected.FAIL)
                .callsPendingMax(connection.callsPendingMax())
                .frameBytesMax(connection.frameBytesMax())
                .stringBytesMax(connection.frameBytesMax())
                .compact(connection.compact())
                .build();
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    private static ThreadPoolExecutor inferenceThread() {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(INFERENCES_WAITING_MAX),
                Threads.daemon(NAME + "-inference"));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    RegistryClientConfig config() {
        return config;
    }

    RandomGenerator random() {
        return random;
    }

    LongSupplier nanos() {
        return nanos;
    }

    Callbacks callbacks() {
        return callbacks;
    }

    CallCounters counters() {
        return counters.snapshot(nodes);
    }

    RegistryCalls calls() {
        return calls;
    }

    DiscoveryCache cache() {
        return cache;
    }

    LeaseKeeper keeper() {
        return keeper;
    }

    Scheduler timer() {
        return timer;
    }

    /** Returns the context for polling loops, which run until the client is closed. */
    PollingContext polling() {
        return new PollingContext(calls, timer, nanos, random, this::isClosed);
    }

    boolean isClosed() {
        return ended;
    }

    /** Returns the single inference thread, which rejects tasks when its queue is full. */
    Executor inference() {
        return inference;
    }

    <T> T awaitRead(CompletableFuture<T> result) {
        return Failures.await(result, config.call().readTimeout());
    }

    <T> T awaitWrite(CompletableFuture<T> result) {
        return Failures.await(result, config.call().writeTimeout());
    }

    <T> T awaitQuery(CompletableFuture<T> result) {
        return Failures.await(result, config.inference().timeout());
    }

    void closeOnShutdown() {
        if (hooked.compareAndSet(false, true)) {
            Runtime.getRuntime().addShutdownHook(hook);
        }
    }

    /** Installs a shutdown hook that deregisters, waits for {@code drain}, stops the service and closes the client. */
    void closeOnShutdown(Duration drain, Runnable stopService) {
        shutdownAction = () -> drainAndStop(drain, stopService);
        closeOnShutdown();
    }

    private void drainAndStop(Duration drain, Runnable stopService) {
        try {
            deregisterAll();
            TimeUnit.NANOSECONDS.sleep(drain.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            try {
                stopService.run();
            } catch (RuntimeException e) {
                log.warn("cannot stop the service", e);
            }
            close();
        }
    }

    private void deregisterAll() {
        Duration timeout = config.lease().closeTimeout();
        try {
            Failures.await(keeper.close(timeout), timeout);
        } catch (RegistryException e) {
            log.warn("cannot deregister all instances; their leases will expire: {}", e.getMessage());
        }
    }

    /** Closes the client. A second caller blocks until the first is done, so that the JVM cannot exit earlier. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        ended = true;
        unhook();
        deregisterAll();
        calls.close();
        nodes.closeAll();
        timer.close();
        cacheWriter.ifPresent(DiscoveryCacheWriter::close);
        inference.shutdown();
        callbacks.close();
        loops.close();
    }

    private void unhook() {
        if (hooked.get() && Thread.currentThread() != hook) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                log.debug("cannot remove the shutdown hook: the JVM is already shutting down", e);
            }
        }
    }
}
