// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.TokenRule;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.access.cluster.TokenReplicator;
import io.tagbahn.server.access.cluster.TokenTable;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.changes.Retention;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.PeerConnections;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.table.ReplicatedTable;
import io.tagbahn.server.cluster.table.Tables;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.MemberSettings;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.gossip.Roster;
import io.tagbahn.server.health.HealthChecks;
import io.tagbahn.server.health.ProbeResult;
import io.tagbahn.server.health.cluster.HealthChecker;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.inference.InferencePeer;
import io.tagbahn.server.inference.LocalMatcher;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.ontology.OntologyFiles;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.protocol.LeaseEvent;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.ring.RingMember;
import io.tagbahn.server.sim.SimProcess;
import io.tagbahn.server.sim.SwimCluster;
import io.tagbahn.server.sim.VirtualTime;
import io.tagbahn.server.store.EntryListener;
import io.tagbahn.server.store.LeaseTerms;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.OperatorStatus;
import io.tagbahn.server.store.RegistrationStore;
import io.tagbahn.server.store.SelfPreservationConfig;
import io.tagbahn.server.store.StoreLimits;
import io.tagbahn.server.swim.Effect;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs real nodes in virtual time, without sockets or threads; only the transport is simulated. Depending on the seed,
 * calls between nodes are delayed, requests and responses are lost, and writes are redelivered much later.
 */
public final class SimulatedCluster {

    public static final long MILLI = 1_000_000;
    private static final long TICK_NANOS = 100 * MILLI;
    static final Duration CALL_TIMEOUT = Duration.ofMillis(200);
    static final Duration CLIENT_TIMEOUT = Duration.ofMillis(2_500);
    static final long CACHE_BYTES_MAX = 1 << 20;
    private static final long EPOCH_MILLIS = 1_700_000_000_000L;

    final SplittableRandom random;
    final SwimCluster members;
    final Map<String, SimulatedNode> nodes = new LinkedHashMap<>();

    /** How often a node has read the change log of another, and records by their ids. */
    int changeLogReads;

    int recordReads;

    /** The fractions of messages between nodes that are lost and that are duplicated. */
    double loss;

    double echoes;
    Duration echoAfterMax = Duration.ofSeconds(20);
    public long delayNanosMax = 5 * MILLI;
    /** Extra replication delay by node. */
    final Map<String, Duration> lateAt = new LinkedHashMap<>();

    /** The size limit of a message with copies; larger ones are dropped. Set it before nodes start. */
    int frameBytesMax = Integer.MAX_VALUE;

    /** Applies to nodes started later. */
    Duration repairInterval = Duration.ofSeconds(5);

    /** Applies to nodes started later. */
    public StoreLimits limits = NodeConfig.defaults().limits().store();

    /** The health prober of nodes started later, called with the node id; null for none. */
    @Nullable
    BiFunction<String, Instance, CompletionStage<ProbeResult>> prober;

    /** Applies to nodes started later. */
    SelfPreservationConfig selfPreservation = SelfPreservationConfig.off();

    /** Applies to nodes started later. */
    Set<String> lostNodes = Set.of();
    /** Applies to the voters of nodes started later, and not to their member lists. */
    Duration forget = NodeConfig.defaults().cluster().forget();

    final SimulatedTraffic traffic = new SimulatedTraffic();

    /** The setting of nodes started later. */
    int replicas;

    /** The longest time that a write waits for the store's writer on nodes started later; 0 to write at once. */
    long writerDelayNanosMax;

    /** The longest time that nodes started later take to load their ontologies; 0 to load them at once. */
    long loadNanosMax;

    /** The nodes that copy their data, but whose features do not become ready. */
    final Set<String> keptJoining = new HashSet<>();

    /** The nodes whose port refuses connections, because they were killed or have left. */
    final Set<String> refused = new HashSet<>();

    /** How far each node's wall clock is ahead. */
    final Map<String, Duration> clockSkews = new HashMap<>();

    /** The status overrides on each node's disk. */
    final Map<String, List<OperatorStatus>> disks = new HashMap<>();

    /** The persistent registrations on each node's disk. */
    final Map<String, Map<InstanceId, PersistentCopy>> logs = new HashMap<>();

    final Map<String, List<LeaseEvent>> leaseEvents = new HashMap<>();
    final SimulatedCheckpoints checkpoints = new SimulatedCheckpoints();
    final Map<String, OntologyFiles> ontologyFiles = new HashMap<>();
    final Map<String, InMemoryVoterStore> voterStores = new HashMap<>();
    private final Map<String, SimulatedTokenStore> tokenStores = new HashMap<>();

    /** The tables on disk, by node id, a slash and the table's name. */
    final Map<String, SimulatedTableStore> tableStores = new HashMap<>();

    /** Whether nodes started later have the table of namespaces and the services that use it. */
    boolean withServices;

    boolean servicesNeedTokens;
    long catalogBytesMax = Long.MAX_VALUE;
    Duration catalogTaskDelay = Duration.ZERO;

    /** The length of the change log of each node that starts from now on. */
    int changesKept = 1_000;

    /** What callers without a token may do. */
    Optional<TokenRule> anonymous = Optional.empty();
    /** The error with which a node answers the calls about overrides and persistent registrations. */
    final Map<String, RegistryFault> faults = new HashMap<>();

    final Set<String> fullDisks = new HashSet<>();

    /** The number of nodes started, which makes the epoch of each change log unique. */
    private long starts;

    private final LeaseTerms leases;
    private final VirtualTime time;

    public SimulatedCluster(long seed, int replicas) {
        this(seed, replicas, NodeConfig.defaults().lease());
    }

    SimulatedCluster(long seed, int replicas, LeaseTerms leases) {
        this.random = new SplittableRandom(seed);
        this.members = new SwimCluster(seed);
        this.time = members.time();
        this.replicas = replicas;
        this.leases = leases;
        time.run(Duration.ofMillis(1));
    }

    /** One run of a node, until it crashes or leaves. */
    public final class SimulatedNode {
        public final String id;
        final int number;
        final SimProcess process;
        final SimulatedThreads threads = new SimulatedThreads(this::later);
        public final RegistrationStore store;
        public final Cluster cluster;
        final ClusterInference inference;
        final Optional<HealthChecker> health;
        final OntologyReplicator ontologies;
        final LocalMatcher matcher;

        /** The semantic queries that other nodes have sent to this one. */
        int matchCalls;

        final ReadCache cache;
        final TokenReplicator tokens;
        final Tables tables;
        final ReplicatedTable<String> notes;
        final Optional<SimulatedServices> services;
        final Access access;
        private final SimulatedMembership membership;
        private final List<InlineWriter> writer = new ArrayList<>();
        private long tickedNanos = nowNanos();

        SimulatedNode(int number, SimProcess process, int replicas) {
            this.id = process.id();
            this.number = number;
            this.process = process;
            this.store = new RegistrationStore(limits, leases, selfPreservation);
            this.membership =
                    new SimulatedMembership(process, roster(number, replicas), task -> later(Duration.ZERO, task));
            LocalStore replica = new LocalStore(
                    store,
                    tick -> {
                        writer.add(new InlineWriter(tick, this::now, this::whenWriterRuns));
                        return writer.get(0);
                    },
                    now(),
                    disks.getOrDefault(id, List.of()),
                    this::save);
            replica.leaseEvents().restore(leaseEvents.getOrDefault(id, List.of()), this::saveLeaseEvents, nowNanos());
            checkpoints.attach(SimulatedCluster.this, this, replica, leases.tombstone());
            LongSupplier ticker = SimulatedCluster.this::nowNanos;
            InferenceEngine meaning = new InferenceEngine(
                    NodeConfig.defaults().ontologies(),
                    ontologyFiles.computeIfAbsent(id, node -> OntologyFiles.inMemory()),
                    threads.get(SimulatedThreads.Job.MATCHER),
                    threads.get(SimulatedThreads.Job.ONTOLOGIES),
                    1_000_000,
                    ticker);
            ChangeLogs changeLogs = new ChangeLogs(++starts, Retention.of(changesKept, 1 << 20, 1 << 20), ticker);
            replica.onEntries(EntryListener.both(meaning.indexer(), changeLogs));
            Map<InstanceId, PersistentCopy> log = logs.computeIfAbsent(id, node -> new LinkedHashMap<>());
            replica.restorePersistent(
                    log.values(),
                    new SimulatedLog(
                            log,
                            write -> later(Duration.ofNanos(random.nextLong(10 * MILLI)), write),
                            () -> fullDisks.contains(id)));
            if (loadNanosMax > 0) {
                threads.stall(SimulatedThreads.Job.ONTOLOGIES, Duration.ofNanos(random.nextLong(loadNanosMax)));
            }
            meaning.start();
            ClusterConfig config = new ClusterConfig(
                    "simulated",
                    replicas,
                    CALL_TIMEOUT,
                    Duration.ofSeconds(5),
                    repairInterval,
                    Duration.ofSeconds(10),
                    Math.min(1 << 20, frameBytesMax / 2),
                    200,
                    forget,
                    lostNodes);
            PeerConnections<SimulatedLink> links =
                    new PeerConnections<>(member -> new SimulatedLink(SimulatedCluster.this, this, member.id()));
            Scheduler timer = threads.scheduler(SimulatedThreads.Job.TIMER);
            SplittableRandom own = random.split();
            this.cluster = new Cluster(
                    id,
                    config,
                    membership,
                    replica,
                    voterStores.computeIfAbsent(id, node -> new InMemoryVoterStore()),
                    changeLogs,
                    links,
                    timer,
                    threads.get(SimulatedThreads.Job.OTHER),
                    ticker,
                    () -> Instant.ofEpochMilli(now().epochMillis()),
                    own);
            Ownership ownership = cluster.ownership();
            this.ontologies = new OntologyReplicator(
                    meaning.repository(), cluster.context(), links.role(SimulatedFeatureLink::new));
            this.matcher = new LocalMatcher(meaning, replica, ownership, ontologies::isReady, ontologies::isCurrent);
            PeerLookup<InferencePeer> matchers = links.role(SimulatedFeatureLink::new);
            cluster.reportOntologyVersion(matcher::ontologyVersion);
            this.cache = new ReadCache(cluster, meaning::closure, CACHE_BYTES_MAX);
            this.inference = new ClusterInference(meaning, ontologies, cluster, cache, matchers.withLocal(matcher));
            InstantSource clock = () -> Instant.ofEpochMilli(now().epochMillis());
            TokenTable table =
                    new TokenTable(tokenStores.computeIfAbsent(id, node -> new SimulatedTokenStore()), 1_000, clock);
            this.tokens = new TokenReplicator(table, cluster.context(), links.role(SimulatedFeatureLink::new));
            this.tables = new Tables(
                    cluster.context(),
                    links.role(SimulatedFeatureLink::new),
                    name -> tableStores.computeIfAbsent(
                            id + "/" + name, file -> new SimulatedTableStore(() -> fullDisks.contains(id))),
                    cluster.hybridClock());
            this.notes = tables.open(new NoteTable());

            this.access = new Access(AccessMode.TOKENS, anonymous, table::current, () -> tokens, clock);
            this.health = Optional.ofNullable(prober)
                    .map(probes -> new HealthChecker(
                            new HealthChecks(NodeConfig.defaults().health().terms(), own, nowNanos()),
                            instance -> probed(probes.apply(id, instance)),
                            cluster.context(),
                            links.roleUnlessStalled(SimulatedFeatureLink::new),
                            cluster.coordinator()));
            this.services = withServices
                    ? Optional.of(SimulatedServices.of(
                            this, servicesNeedTokens ? access : Access.open(), table, SimulatedCluster.this))
                    : Optional.empty();
        }

        private Now now() {
            Now real = SimulatedCluster.this.now();
            return new Now(
                    real.nanos(),
                    real.epochMillis()
                            + clockSkews.getOrDefault(id, Duration.ZERO).toMillis());
        }

        private CompletionStage<Void> save(List<OperatorStatus> overrides) {
            if (fullDisks.contains(id)) {
                return CompletableFuture.failedFuture(new RegistryFault("no space left on device"));
            }
            if (isRunning()) {
                disks.put(id, overrides);
            }
            return CompletableFuture.completedFuture(null);
        }

        private CompletionStage<Boolean> saveLeaseEvents(Supplier<List<LeaseEvent>> events) {
            boolean saves = isRunning() && !fullDisks.contains(id);
            if (saves) {
                leaseEvents.put(id, events.get());
            }
            return CompletableFuture.completedFuture(saves);
        }

        private void whenWriterRuns(Runnable write) {
            Executor thread = threads.get(SimulatedThreads.Job.WRITER);
            if (writerDelayNanosMax == 0) {
                thread.execute(write);
            } else {
                later(
                        Duration.ofNanos(random.nextLong(writerDelayNanosMax)),
                        () -> thread.execute(() -> {
                            // As in a real node, an overdue tick runs before the writes that have waited.
                            if (nowNanos() - tickedNanos > TICK_NANOS) {
                                tickStore();
                            }
                            write.run();
                        }));
            }
        }

        Scheduler.Scheduled schedule(Duration delay, Runnable task) {
            return threads.scheduler(SimulatedThreads.Job.OTHER).after(delay, task);
        }

        /** Delivers a probe's result only while the process runs. */
        private CompletionStage<ProbeResult> probed(CompletionStage<ProbeResult> probe) {
            CompletableFuture<ProbeResult> delivered = new CompletableFuture<>();
            probe.thenAccept(result -> process.run(() -> delivered.complete(result)));
            return delivered;
        }

        void close() {
            health.ifPresent(HealthChecker::close);
            cluster.close();
        }

        private void start() {
            membership.start();
            Access used = servicesNeedTokens ? access : Access.open();
            BooleanSupplier mayJoin = () -> !keptJoining.contains(id);
            cluster.start(List.of(ontologies::isReady, tokens::isReady, tables::isReady, mayJoin), used::isAvailable);
            cache.start();
            ontologies.start();
            tokens.start();
            tables.start();
            services.ifPresent(running -> running.replicator().start());
            health.ifPresent(HealthChecker::start);
            tick();
        }

        InlineWriter writer() {
            return writer.get(0);
        }

        /** Sets whether this node considers another member dead. */
        void lookAway(String member, boolean away) {
            membership.lookAway(member, away);
        }

        private void tickStore() {
            tickedNanos = nowNanos();
            writer().tick();
        }

        private void tick() {
            threads.get(SimulatedThreads.Job.WRITER).execute(() -> {
                tickStore();
                later(Duration.ofNanos(TICK_NANOS), this::tick);
            });
        }

        void later(Duration delay, Runnable task) {
            time.after(delay, () -> process.runTimer(task));
        }

        boolean isRunning() {
            return process.running();
        }
    }

    private static Roster roster(int number, int replicas) {
        HostPort address = SwimCluster.address(number);
        return new Roster(new ClusterMember(
                        SwimCluster.id(number),
                        address,
                        address,
                        Locality.UNKNOWN,
                        RingMember.WEIGHT_DEFAULT,
                        NodeStage.JOINING,
                        MemberState.ALIVE,
                        1)
                .withSettings(MemberSettings.starting(replicas, "")));
    }

    public SimulatedNode node(String id) {
        return Objects.requireNonNull(nodes.get(id), id);
    }

    /** The nodes that have joined the cluster and are still running. */
    public List<SimulatedNode> running() {
        return nodes.values().stream().filter(SimulatedNode::isRunning).toList();
    }

    long nowNanos() {
        return time.nowNanos();
    }

    public Now now() {
        return new Now(nowNanos(), EPOCH_MILLIS + nowNanos() / MILLI);
    }

    public long deadline() {
        return nowNanos() + 2_000 * MILLI;
    }

    /** Sends a client's request to a node. Its deadline starts when the node reads it, as with a request in a socket. */
    <T> CompletionStage<T> call(SimulatedNode node, Function<Long, CompletionStage<T>> request) {
        CompletableFuture<T> response = new CompletableFuture<>();
        node.process.run(() -> request.apply(deadline()).whenComplete((value, error) -> {
            if (error == null) {
                response.complete(value);
            } else {
                response.completeExceptionally(error);
            }
        }));
        at(CLIENT_TIMEOUT, () -> response.completeExceptionally(new OutcomeUnknown("timed out")));
        return response;
    }

    void at(Duration delay, Runnable task) {
        time.after(delay, task);
    }

    public void run(Duration length) {
        time.run(length);
    }

    /** Advances time until the condition holds. Returns false on timeout. */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        return time.runUntil(condition, limit);
    }

    /** Starts an empty node. It counts as running once it has joined the cluster. */
    public void start(int number) {
        int[] seeds = running().stream().mapToInt(node -> node.number).limit(3).toArray();
        start(number, seeds.length == 0 ? new int[] {0} : seeds);
    }

    void start(int number, int[] seeds) {
        int setting = replicas;
        members.metadata(roster(number, setting).ownMetadata());
        SimProcess process = members.start(number, seeds);
        process.watch(effect -> {
            if (effect instanceof Effect.Joined) {
                SimulatedNode node = new SimulatedNode(number, process, setting);
                nodes.put(node.id, node);
                refused.remove(node.id);
                node.start();
            }
        });
        if (process.notable().stream().anyMatch(Effect.Joined.class::isInstance)) {
            throw new IllegalStateException("joined before anybody looked");
        }
    }

    /** Starts nodes 0 to {@code count - 1} and waits until all are ready. */
    public void startAll(int count) {
        for (int i = 0; i < count; i++) {
            start(i);
        }
        if (!runUntil(() -> running().size() == count && allReady(), Duration.ofSeconds(60))) {
            throw new AssertionError(members.seedText() + ": " + count + " nodes did not become ready");
        }
    }

    /** Returns whether every running node sees all running nodes as ready. */
    boolean allReady() {
        List<SimulatedNode> running = running();
        for (SimulatedNode node : running) {
            if (node.cluster.view().currentRing().size() != running.size()
                    || !node.cluster.view().isStable()
                    || node.cluster.view().hasJoiningMembers()
                    || !node.cluster
                            .self()
                            .hello(deadline())
                            .toCompletableFuture()
                            .join()
                            .bootstrapped()) {
                return false;
            }
        }
        return true;
    }

    /** Crashes a node and discards its data. The other nodes must detect the failure. */
    void crash(String id) {
        SimulatedNode node = node(id);
        nodes.remove(id);
        node.process.crash();
        node.close();
    }

    /** Like {@link #crash}, but its host then refuses connections, as after {@code kill -9}. */
    void kill(String id) {
        crash(id);
        refused.add(id);
    }

    /** Decommissions a node: it announces its leave and stops once the others have taken over. */
    void leave(String id) {
        SimulatedNode node = node(id);
        new SimulatedLeave(this, node, () -> nodes.remove(id, node)).start();
    }
}
