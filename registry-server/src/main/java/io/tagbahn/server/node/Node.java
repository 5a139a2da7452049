// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.LoopLoad;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcServerStats;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.callers.report.CallerRecord;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.CallMeters;
import io.tagbahn.server.edge.dns.DnsServer;
import io.tagbahn.server.health.HealthStats;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.node.disk.AuditFile;
import io.tagbahn.server.node.disk.AuditRouter;
import io.tagbahn.server.node.disk.DataDirectory;
import io.tagbahn.server.node.disk.DiskWriter;
import io.tagbahn.server.security.ClusterKeys;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.admin.NamespaceService;
import io.tagbahn.server.service.gateway.Audit;
import io.tagbahn.server.service.gateway.NodeData;
import io.tagbahn.server.service.gateway.Phase;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.lookup.CallersService;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.service.lookup.QueryService;
import io.tagbahn.server.service.lookup.RegistrationsService;
import io.tagbahn.server.service.lookup.WatchService;
import io.tagbahn.server.service.ontology.DescriptionService;
import io.tagbahn.server.service.ontology.OntologyService;
import io.tagbahn.server.service.registration.NodeInfo;
import io.tagbahn.server.service.registration.RegistryService;
import io.tagbahn.server.store.Lateness;
import io.tagbahn.server.swim.SwimCounter;
import io.tagbahn.server.trace.Tracing;
import io.tagbahn.server.watch.NodeLoad;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running registry node. Use it to embed Tagbahn in an application or a test. Thread-safe.
 *
 * <pre>{@code
 * try (Node node = Node.start(NodeConfig.parse(Map.of("node.listen", "127.0.0.1:0", "node.data-dir", folder)))) {
 *     ... node.address() ...
 * }
 * }</pre>
 */
public final class Node implements AutoCloseable {

    private static final Duration READY_CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Logger log = LoggerFactory.getLogger(Node.class);

    private static final long COUNTERS_MILLIS = 500;

    /**
     * The node's sources of time and randomness.
     *
     * @param timeoutMin raises the default deadlines and the limits of stalls and lateness, for tests that share a busy machine
     */
    record Sources(LongSupplier ticker, InstantSource clock, RandomGenerator random, Duration timeoutMin) {

        static Sources system() {
            return new Sources(System::nanoTime, InstantSource.system(), new SecureRandom(), Duration.ZERO);
        }

        /** Returns a new generator that is seeded from this one. Thread-safe. */
        RandomGenerator forkRandom() {
            synchronized (random) {
                return new SplittableRandom(random.nextLong());
            }
        }
    }

    /** Supplies the cluster membership. */
    @FunctionalInterface
    interface Joining {
        /** @param self this node, which cannot serve reads yet */
        Membership join(ClusterMember self);
    }

    private final CloseStack opened = new CloseStack();
    private final NodeResources resources;
    private final String id;
    private final Optional<ClusterKeys> keys;
    private final NodeAccess access;
    private final RequestGuard guard;
    private final Services services;
    private final AdmissionController admission;
    private final NodeMetrics metrics;
    private final Optional<Tracing> tracing;
    private final RpcServer server;
    private final Optional<HttpPort> http;
    private final HostPort advertised;
    private final Optional<DnsServer> dns;
    private final Joined joined = new Joined();
    private final CompatApis compat;
    private final CallerParts callers;
    private boolean closed;

    private Node(NodeConfig config, Sources sources, Optional<Joining> joining, BooleanSupplier cancelled) {
        try {
            long startedNanos = sources.ticker().getAsLong();
            this.resources = NodeResources.open(config, sources, opened);
            DataDirectory directory = resources.directory();
            Watchdog watchdog = resources.watchdog();
            this.id = resources.id();
            this.keys = resources.keys();
            this.access = resources.access();
            NodeStorage storage = NodeStorage.open(resources, opened);
            this.guard = new RequestGuard(
                    access.access(), data(storage.store()), id, sources.ticker(), sources.timeoutMin());
            opened.add(guard.shapes());
            this.callers = opened.add(new CallerParts(resources, guard));
            this.services = services(config, startedNanos);
            Audit audit = openAudit(directory, sources);
            guard.auditor().writeTo(audit);
            this.admission = admission(config, sources);
            this.tracing = config.tracing().map(settings -> opened.add(new Tracing(settings, id, version())));
            EventLoops loops = opened.add(config.rpc().startLoops(sources.ticker()));
            this.compat = new CompatApis(config, services, this::advertised, directory, watchdog, sources, opened);
            ClientPorts ports = new ClientPorts(services, compat, admission, tracing, joined, opened, resources);
            this.metrics = new NodeMetrics(
                    parts(storage.store(), storage.inference(), ports.meters(), directory.writer()), watchdog);
            DegradedCause.register(metrics.metrics(), joined);
            CredentialMetrics.register(metrics.metrics(), access, keys, sources.clock());

            this.server = ports.openThrift(loops);
            this.advertised = AdvertisedAddress.of(config, server.address().getPort());
            this.http = ports.openHttp(server, metrics);
            reportWaits(storage.store().lateness(), loops, sources.ticker());

            storage.restoreLeases(resources);
            join(joining, cancelled, storage, loops, ports.connections());
            compat.start();
            this.dns = ports.openDns(advertised);
            access.start(id, audit);
            dns.ifPresent(started -> started.progress().forEach(watchdog::watch));
            opened.add(watchdog).start();
            guard.phase(Phase.READY);
            log.info(
                    "node {} has started, listening on {}, advertised as {}",
                    id,
                    Addresses.format(server.address()),
                    advertised);
            logOnceReady();
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /** A node that has started may still wait for its data, or for a majority. */
    private void logOnceReady() {
        AtomicBoolean logged = new AtomicBoolean();
        cluster().context().repeat(READY_CHECK_INTERVAL, READY_CHECK_INTERVAL, () -> {
            if (!logged.get() && guard.isServing()) {
                logged.set(true);
                log.info("node {} is ready", id);
            }
        });
    }

    private Audit openAudit(DataDirectory directory, Sources sources) {
        return new AuditRouter(
                opened.add(new AuditFile(directory.file("audit.log"), directory.writer())),
                opened.add(new AuditFile(directory.file("denied.log"), directory.writer())),
                sources.ticker());
    }

    private AdmissionController admission(NodeConfig config, Sources sources) {
        return new AdmissionController(
                config.admission(),
                joined::hasOtherNodes,
                (context, caller) ->
                        !config.quotas().isLimited() || joined.hasQuota(guard.quotaAccount(context, caller)),
                sources.ticker(),
                sources::forkRandom);
    }

    private void reportWaits(Lateness lateness, EventLoops loops, LongSupplier ticker) {
        LongConsumer waited = nanos -> lateness.waited(nanos, ticker.getAsLong());
        admission.onHeartbeat(waited, () -> lateness.shed(ticker.getAsLong()));
        loops.onHandshakeWait(waited);
        http.ifPresent(port -> port.onHandshakeWait(waited));
    }

    private void join(
            Optional<Joining> joining,
            BooleanSupplier cancelled,
            NodeStorage storage,
            EventLoops loops,
            ConnectionBudget connections) {
        Runnable evicted = () -> guard.phase(Phase.STOPPING);
        LoopLoad rpcLoad = loops.load();
        NodeLoad load = http.map(port -> port.loadWith(rpcLoad)).orElse(new NodeLoad(rpcLoad::isBusy, () -> 0));
        new ClusterStartup(
                        resources,
                        advertised,
                        loops,
                        load,
                        tracing,
                        connections.probes(),
                        guard.namespaces(),
                        callers,
                        joined,
                        evicted,
                        opened)
                .join(joining, cancelled, storage.store(), storage.changeLogs(), storage.inference());
    }

    private NodeData data(LocalStore store) {
        return new NodeData(
                store,
                this::cluster,
                joined::cache,
                joined::inference,
                joined::ontologies,
                joined::watches,
                () -> joined.parts().catalog(),
                (id, view) -> joined.parts().watchPeers().get(id, view),
                () -> joined.parts().health());
    }

    private Services services(NodeConfig config, long startedNanos) {
        ServiceLimits limits = config.limits().service();
        NodeInfo info = new NodeInfo(
                id,
                version(),
                startedNanos,
                () -> joined.replicas(config.cluster().replicas()),
                joined::clusterId);

        return new Services(
                guard,
                new RegistryService(guard, info, limits),
                new DiscoveryService(guard, limits),
                new RegistrationsService(guard),
                access.backup(guard),
                new QueryService(guard),
                new OntologyService(guard, limits),
                opened.add(new DescriptionService(guard, limits)),
                new WatchService(guard, limits),
                access.service(guard, limits),
                new NamespaceService(guard, () -> joined.parts().namespaces()),
                new CallersService(guard, limits));
    }

    private NodeMetrics.Parts parts(LocalStore store, InferenceEngine inference, CallMeters meters, DiskWriter disk) {
        return new NodeMetrics.Parts(
                services,
                store,
                inference,
                admission,
                meters,
                disk,
                () -> server.stats(),
                joined::presentMemberPort,
                joined::presentCluster,
                joined::cacheStats,
                joined::presentHealth,
                joined::presentWatches,
                joined::presentCatalog,
                joined::presentNamespaces,
                compat::consulWaiting,
                this::memberCounts,
                () -> Optional.ofNullable(http).flatMap(opened -> opened.map(HttpPort::stats)),
                () -> Optional.ofNullable(dns).flatMap(opened -> opened.map(DnsServer::stats)),
                keys);
    }

    HealthStats healthStats() {
        return joined.parts().health().stats();
    }

    Cluster cluster() {
        return joined.cluster();
    }

    CallerRecord callers() {
        return services.guard().callers();
    }

    TermClosure closure() {
        return services.guard().closure();
    }

    RegistrationsService registrations() {
        return services.registrations();
    }

    /**
     * Starts a node. It accepts requests when this method returns.
     *
     * @throws InvalidConfig if the settings do not fit this machine or the data directory
     * @throws UncheckedIOException if the data directory cannot be opened or a port cannot be bound
     */
    public static Node start(NodeConfig config) {
        return start(config, Sources.system());
    }

    /**
     * Like {@link #start(NodeConfig)}, but the wait for a cluster can be cancelled. A new node waits for as long as its seeds refuse it.
     *
     * @param cancelled is polled once a second during that wait
     * @throws io.tagbahn.model.NotReady if the wait was cancelled
     */
    public static Node start(NodeConfig config, BooleanSupplier cancelled) {
        return new Node(config, Sources.system(), Optional.empty(), cancelled);
    }

    /** Starts a node with a {@link Sources#timeoutMin}. The JUnit extension calls this by reflection. */
    static Node startPatient(NodeConfig config, Duration timeoutMin) {
        return start(config, new Sources(System::nanoTime, InstantSource.system(), new SecureRandom(), timeoutMin));
    }

    static Node start(NodeConfig config, Sources sources) {
        return new Node(config, sources, Optional.empty(), () -> false);
    }

    /** Starts a node with the given membership. It is {@linkplain NodeStatus#ready() ready} after state transfer. */
    static Node start(NodeConfig config, Sources sources, Joining joining) {
        return new Node(config, sources, Optional.of(joining), () -> false);
    }

    public String id() {
        return id;
    }

    /** Returns the bound address of the Thrift port. */
    public InetSocketAddress address() {
        return server.address();
    }

    /** Returns the bound address of the HTTP port, or empty if HTTP is disabled. */
    public Optional<InetSocketAddress> httpAddress() {
        return http.map(HttpPort::address);
    }

    /** Returns the Thrift address that the node advertises to clients and other nodes. */
    public HostPort advertised() {
        return advertised;
    }

    /** Returns the bound address of the DNS port (UDP and TCP), or empty if DNS is disabled. */
    public Optional<InetSocketAddress> dnsAddress() {
        return dns.map(DnsServer::address);
    }

    /** Returns the address for traffic between nodes, or empty if the node does not use gossip. */
    public Optional<HostPort> memberAddress() {
        return joined.presentMemberPort().map(MemberPort::address);
    }

    /** Returns the gossip counters since startup, or an empty map if the node does not use gossip. */
    public CompletableFuture<Map<SwimCounter, Long>> memberCounts() {
        return joined.presentMemberPort()
                .map(port -> port.gossip().counts().toCompletableFuture())
                .orElseGet(() -> CompletableFuture.completedFuture(Map.of()));
    }

    /**
     * Returns all counters since startup, by name. The prefixes are {@code gossip.} (membership), {@code packets.}
     * (gossip datagrams), {@code peer.} (the port for other nodes), {@code rpc.} (the Thrift port), {@code http.} (the
     * HTTP port), {@code admission.} (load shedding), {@code access.} (denied requests) and {@code keys.} (cluster key
     * reloads).
     */
    public CompletableFuture<Map<String, Long>> counters() {
        return memberCounts().thenApply(gossip -> counters(gossip).all());
    }

    private NodeCounters counters(Map<SwimCounter, Long> gossip) {
        NodeCounters counters = new NodeCounters()
                .gossip(gossip)
                .port("rpc", server.stats())
                .admission(admission)
                .cache(joined.cacheStats())
                .denials(guard.denials());
        joined.presentMemberPort()
                .ifPresent(port -> counters.port("peer", port.stats()).packets(port.cipher()));
        http.ifPresent(port -> counters.http(port.stats()));
        keys.ifPresent(counters::keys);
        return counters;
    }

    /** Logs the counters at shutdown, for later diagnosis. */
    private void logCounters() {
        try {
            log.info("node {} counters: {}", id, counters(memberCounts().get(COUNTERS_MILLIS, TimeUnit.MILLISECONDS)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.debug("cannot read counters: {}", e.toString());
        }
    }

    /**
     * Returns true once the node has its ontologies and its share of the data. If tokens are required, a restarted node becomes {@linkplain
     * NodeStatus#ready() ready} only when it has also met a majority, which may need other nodes to start.
     */
    public boolean hasJoined() {
        return guard.isReady() && guard.data().isReady();
    }

    /**
     * Reads the TLS certificate and the cluster keys again. The node also does so by itself when their files change.
     * Invalid files are logged and not used.
     */
    public void reload() {
        resources.reload();
    }

    public NodeStatus status() {
        return services.registry().status();
    }

    /** Returns the number of open client connections on the Thrift and HTTP ports. */
    public int connectionsOpen() {
        return server.stats().connectionsOpen()
                + http.map(port -> port.stats().connectionsOpen()).orElse(0);
    }

    public RpcServerStats rpcStats() {
        return server.stats();
    }

    private static String version() {
        return Objects.requireNonNullElse(Node.class.getPackage().getImplementationVersion(), "development");
    }

    /**
     * Shuts the node down gracefully: it leaves the cluster, stops accepting requests, finishes those in flight,
     * persists its state and releases the data directory. Idempotent.
     */
    @Override
    public void close() {
        synchronized (opened) {
            if (closed) {
                return;
            }
            closed = true;
            log.info("node {} is stopping", id);
            logCounters();
            // The handover needs the node's threads. Without it, the other nodes see a crash.
            if (resources.watchdog().isLive()) {
                cluster().leave(() -> guard.phase(Phase.STOPPING));
                callers.handOver();
            } else {
                log.warn("node {} has a stalled thread, so it stops without a handover and counts as failed", id);
            }
            guard.phase(Phase.STOPPING);
            opened.close();
            log.info("node {} has stopped", id);
        }
    }

    /** Stops the node without notifying other nodes, to simulate a crash. Idempotent. */
    public void kill() {
        synchronized (opened) {
            if (!closed) {
                closed = true;
                guard.phase(Phase.STOPPING);
                callers.abandon();
                opened.close();
            }
        }
    }
}
