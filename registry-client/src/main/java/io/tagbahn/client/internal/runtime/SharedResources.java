// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.CallCounters;
import io.tagbahn.client.ConnectionConfig;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.cache.DiscoveryCacheFile;
import io.tagbahn.client.internal.cache.DiscoveryCacheWriter;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.inference.index.LookupQueue;
import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.client.internal.transport.HostBudget;
import io.tagbahn.client.internal.transport.NodeListRefresher;
import io.tagbahn.client.internal.transport.NodePicker;
import io.tagbahn.client.internal.transport.NodeTls;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.client.internal.transport.RestartDetector;
import io.tagbahn.client.internal.transport.ThriftChannel;
import io.tagbahn.client.internal.transport.ThriftChannel.Traffic;
import io.tagbahn.client.internal.transport.ThriftDialer;
import io.tagbahn.client.internal.transport.ThriftNode;
import io.tagbahn.client.internal.transport.ThriftPolls;
import io.tagbahn.client.internal.transport.ThriftWarmUp;
import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.concurrent.CallbackExecutor;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.PingPace;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.rpc.RpcClientConfig.WhileDisconnected;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The threads, connections and cache that a {@code RegistryClient} shares with its views. */
public final class SharedResources implements AutoCloseable {

    static final String NAME = "tagbahn-client";

    /** Larger cache files are neither read nor written. */
    private static final long CACHE_FILE_BYTES_MAX = 512L << 20;

    /** Calls per node that may wait for {@code connection.callsPendingMax}. Further calls are rejected. */
    private static final int CALLS_WAITING_MAX = 100_000;

    private static final long IDLE_SECONDS = 10;

    final RandomGenerator random;
    final InstantSource clock;
    final LongSupplier nanos;
    final Scheduler timer;
    final Timing timing;

    final ClientEnvironment environment;
    /** Runs callbacks, unless the application supplies an executor. */
    final Executor callbacks;
    /** Hands callbacks to supplied executors. It is separate, so that blocked listeners cannot use up its limit. */
    final Executor dispatcher;

    final ThreadPoolExecutor inference;
    final CallContexts contexts;
    final RegistryCalls calls;
    final DiscoveryCache cache;
    final MissingHosts missingHosts;
    final RefusedHosts refusedHosts;
    final ClientCounters counters = new ClientCounters();

    private final RegistryClientConfig config;
    private final Optional<NodeTls> tls;
    private final PlaintextGuard plaintext;
    private final ThreadScheduler timerThread = new ThreadScheduler(NAME + "-timer", ThreadScheduler.OnClose.REJECT);
    private final EventLoops loops;
    private final NodePicker nodes;
    private final RestartDetector restarts;
    private final PollingContext polling;
    private final Optional<DiscoveryCacheWriter> cacheWriter;
    private volatile boolean closed;

    public SharedResources(
            RegistryClientConfig config,
            InstantSource clock,
            LongSupplier nanos,
            RandomGenerator random,
            ClientEnvironment environment) {
        this.environment = environment;
        this.config = config;
        this.tls = config.tls().map(files -> new NodeTls(files, nanos));
        this.plaintext = new PlaintextGuard(config);
        this.random = random;
        this.clock = clock;
        this.nanos = nanos;
        this.timer = environment.timer(timerThread);
        this.timing = new Timing(timer, nanos, random);
        this.callbacks = new CallbackExecutor(NAME + "-callbacks", timerThread);
        this.dispatcher = new CallbackExecutor(NAME + "-dispatcher", timerThread);
        this.inference = inferenceThread();
        this.loops = EventLoops.start(NAME + "-io", 1, nanos);
        ThriftWarmUp.run(config, rpc(config.connection()), loops);
        Map<HostPort, Integer> given = new LinkedHashMap<>();
        config.registries()
                .forEach(address -> given.put(address, config.nodes().here().distanceTo(Locality.UNKNOWN)));
        this.nodes = new NodePicker(
                given, this::node, config.call().avoidFailedFor(), config.call().avoidFailedMax(), nanos, random);
        this.restarts = new RestartDetector(nodes, config.kept().refillTime(), nanos);
        this.contexts = new CallContexts(config, timer, new CallbackExecutor(NAME + "-token", timerThread), nanos);
        this.calls = new RegistryCalls(
                nodes, config.call(), timeout -> contexts.next(config, timeout), restarts, timing, counters);
        this.polling = new PollingContext(calls, timer, nanos, random, () -> closed);
        this.missingHosts = new MissingHosts(polling);
        this.refusedHosts = RefusedHosts.of(polling);
        this.cache = newCache();
        this.cacheWriter = config.kept()
                .file()
                .map(path -> new DiscoveryCacheWriter(
                        cache,
                        new DiscoveryCacheFile(path, CACHE_FILE_BYTES_MAX, clock, config),
                        counters,
                        timer,
                        NAME + "-kept"));
        cacheWriter.ifPresent(DiscoveryCacheWriter::start);
        if (config.nodes().following()) {
            new NodeListRefresher(polling, nodes, config, this::node, () -> counters.calls.sum() > 0).start();
        }
    }

    /** Returns whether this thread does a client's own work, which application code must not hold up. */
    static boolean isOwnThread() {
        String thread = Thread.currentThread().getName();
        return thread.startsWith(NAME) && !thread.endsWith("-callbacks");
    }

    Map<String, Executor> threads() {
        return Map.of(NAME + "-io", loops.group(), NAME + "-timer", timer);
    }

    DiscoveryCache newCache() {
        return new DiscoveryCache(polling, config.kept(), missingHosts);
    }

    private RegistryNode node(HostPort address) {
        PingPace pace = new PingPace();
        ThriftDialer dialer = new ThriftDialer(
                address,
                config.registries().contains(address),
                () -> connection(address, pace),
                () -> calls.majority(),
                timing);
        return environment.node(new ThriftNode(
                address,
                new ThriftChannel(dialer, Traffic.CALLS),
                new ThriftPolls(dialer, config.connection().callsPendingMax(), pace)));
    }

    /** Creates a connection that opens on the first call. */
    private RpcClient connection(HostPort address, PingPace pace) {
        RpcClient rpc = RpcClient.create(
                loops, socketAddress(address), rpc(config.connection()), tls.map(each -> each.to(address)), random);
        rpc.onConnectionLost(() -> restarts.connectionLost());
        rpc.guardPlaintext(() -> plaintext.refusal(address));
        rpc.guardResponses((method, bytes) -> HostBudget.refuseDecoding(method, bytes, timing.nowNanos()));
        rpc.tolerateSilence(pace::busySilence);
        config.connection().handshakeTimeout().ifPresent(rpc::awaitHandshakesFor);
        return rpc;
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
                .reconnectDelayMin(connection.reconnectDelayMin())
                .reconnectDelayMax(connection.reconnectDelayMax())
                // Fail fast, so that RegistryCalls can retry on another node immediately.
                .whileDisconnected(WhileDisconnected.FAIL)
                .callsInFlightMax(connection.callsPendingMax())
                .callsPendingMax(connection.callsPendingMax() + CALLS_WAITING_MAX)
                // A burst of lookups must not cost a lease. A heartbeat may need the probe for namespaces.
                .urgentMethods(Set.of("heartbeat", "listNamespaces", "status"))
                .frameBytesMax(connection.frameBytesMax())
                .stringBytesMax(connection.frameBytesMax())
                .compact(connection.compact())
                .build();
    }

    private static ThreadPoolExecutor inferenceThread() {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(LookupQueue.PENDING_MAX),
                Threads.daemon(NAME + "-inference"));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    CallCounters counters() {
        return counters.snapshot(nodes);
    }

    @Override
    public void close() {
        closed = true;
        calls.close();
        nodes.closeAll();
        timerThread.close();
        cacheWriter.ifPresent(DiscoveryCacheWriter::close);
        inference.shutdown();
        loops.close();
    }
}
