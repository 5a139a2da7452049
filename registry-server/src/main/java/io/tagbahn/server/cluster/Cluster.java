// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Jitter;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.CatchUpTracker;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.ownership.Decommission;
import io.tagbahn.server.cluster.ownership.LinkMonitor;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.ownership.StateTransfer;
import io.tagbahn.server.cluster.ownership.VoterStore;
import io.tagbahn.server.cluster.read.AddressReuse;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.cluster.read.ChangeFeed;
import io.tagbahn.server.cluster.read.EntryListing;
import io.tagbahn.server.cluster.read.EntryPage;
import io.tagbahn.server.cluster.read.HedgeDelay;
import io.tagbahn.server.cluster.read.HedgedLookup;
import io.tagbahn.server.cluster.read.HotKeys;
import io.tagbahn.server.cluster.read.ImportSampler;
import io.tagbahn.server.cluster.read.LogFollower;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.LostInstances;
import io.tagbahn.server.cluster.read.RecordBatch;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.cluster.read.RecordMirror;
import io.tagbahn.server.cluster.read.RecordReader;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.cluster.read.WithdrawnInstances;
import io.tagbahn.server.cluster.repair.AntiEntropy;
import io.tagbahn.server.cluster.repair.AntiEntropySchedule;
import io.tagbahn.server.cluster.repair.HintedHandoff;
import io.tagbahn.server.cluster.repair.OverrideRepair;
import io.tagbahn.server.cluster.repair.PersistentRepair;
import io.tagbahn.server.cluster.replica.CopyTransfer;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.PeerConnections;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.write.LeaseExpiry;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.protocol.LeaseEventFilter;
import io.tagbahn.server.protocol.OntologyVersion;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverridePage;
import io.tagbahn.server.protocol.PersistentPage;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.replication.Hints;
import io.tagbahn.server.store.Now;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The facade of this node's replication: it wires writes, reads, repair and ownership together. Thread-safe.
 *
 * <p>A single-node cluster reads and writes its local store directly. Features such as inference and tokens are built
 * on top of this class, which knows none of them.
 */
public final class Cluster implements AutoCloseable {

    private final Membership membership;
    private final LocalStore local;
    private final Scheduler timer;
    private final Executor listings;
    private final LongSupplier ticker;
    private final RandomGenerator random;
    private final Ownership ownership;
    private final ClusterContext context;
    private final ChangeLogs changeLogs;
    private final ChangeLogServer logServer;
    private final InProcessReplica replica;
    private final Replicas peers;
    private final Hints hints;
    private final WriteCoordinator coordinator;
    private final AntiEntropySchedule antiEntropy;
    private final HintedHandoff handoff;
    private final OverrideRepair overrides;
    private final OverrideCleanup overrideCleanup;
    private final PersistentRepair persistent;
    private final InstantSource hybridClock;
    private final Decommission decommission;
    private final LinkMonitor links;
    private final HedgeDelay hedgeDelay = new HedgeDelay();
    private final HotKeys hotKeys;
    private final AddressReuse addressReuse;

    /**
     * Wires the parts. Nothing runs until {@link #start}.
     *
     * @param changeLogs of the store; closed with the cluster
     * @param connections to the other members; closed with the cluster
     * @param listings scans and merges pages of entries, which takes too long for an event loop
     * @param random jitters anti-entropy rounds and retries
     */
    public Cluster(
            String self,
            ClusterConfig config,
            Membership membership,
            LocalStore local,
            VoterStore voters,
            ChangeLogs changeLogs,
            PeerConnections<?> connections,
            Scheduler timer,
            Executor listings,
            LongSupplier ticker,
            InstantSource clock,
            RandomGenerator random) {
        this.changeLogs = changeLogs;
        this.membership = membership;
        this.local = local;
        this.timer = timer;
        this.listings = listings;
        this.ticker = ticker;
        this.random = random;
        this.hotKeys = new HotKeys(config.hotPerSecond());
        this.hints = new Hints(ClusterConfig.HINTS_PER_NODE_MAX, ClusterConfig.HINT_TTL.toNanos());
        this.ownership = new Ownership(self, membership, config, local, voters, timer, ticker);
        this.logServer = new ChangeLogServer(changeLogs, ownership, timer, ticker);
        changeLogs.onWakeNeeded(logServer::wakeSoon);
        Supplier<Now> now = () -> new Now(ticker.getAsLong(), clock.millis());
        this.hybridClock = () -> Instant.ofEpochMilli(local.clock().millis(now.get()));
        this.replica = new InProcessReplica(self, local, ownership, logServer, listings, config.copyBytesMax(), ticker);
        this.peers = new Replicas(replica, connections);
        this.context =
                new ClusterContext(ownership, local, peers, config, timer, ticker, new Jitter(random.nextLong()));
        this.addressReuse = new AddressReuse(context, timer);
        CopyTransfer transfer = new CopyTransfer(config.copyBytesMax());
        this.coordinator = new WriteCoordinator(context, hints, transfer, hybridClock);
        this.overrides = new OverrideRepair(context, now);
        this.overrideCleanup = new OverrideCleanup(context, overrides);
        this.persistent = new PersistentRepair(context);
        this.antiEntropy =
                new AntiEntropySchedule(new AntiEntropy(context, transfer), config.repairInterval(), timer, random);
        this.handoff = new HintedHandoff(hints, context);
        this.decommission = new Decommission(context, membership);
        this.links = new LinkMonitor(context, membership, connections);
        ownership.caughtUpWhen(() -> overrides.sync().freshness().hasMetMajority()
                && persistent.sync().freshness().hasMetMajority());
        ownership.onViewChanged(handoff::viewChanged);
        ownership.onPartitionHealed(antiEntropy::partitionHealed);
    }

    /**
     * Starts state transfer, hinted handoff and anti-entropy.
     *
     * @param readiness conditions that must all hold, besides the end of state transfer, before this node announces that it
     *     can serve reads; they must not block
     * @param authenticates whether the node can check its clients' credentials; it must not take a lock
     */
    public void start(List<BooleanSupplier> readiness, BooleanSupplier authenticates) {
        local.acceptsHeartbeatsWhen(() -> isReady() && !isStalled() && authenticates.getAsBoolean());
        LeaseExpiry expiry = new LeaseExpiry(context, hints);
        local.onLateness(expiry::announceLateness);
        local.onExpiry(expiry::accept, id -> view().isCurrentHome(replica.id(), id));
        List<BooleanSupplier> conditions = new ArrayList<>(readiness);
        conditions.addAll(List.of(
                overrides.sync()::isReady, persistent.sync()::isReady, ownership.voters()::isSaved, links::allowsJoin));
        ownership.start(
                context,
                new StateTransfer(ownership::view, membership, local, peers, persistent::pull, timer, ticker, random),
                // Asking a condition starts its work, so all are asked.
                () -> conditions.stream().filter(BooleanSupplier::getAsBoolean).count() == conditions.size());
        overrides.start();
        persistent.start();
        coordinator.start();
        handoff.start();
        links.start();
        antiEntropy.start();
        ImportSampler.start(local.imported(), context);
    }

    public ClusterStats stats() {
        ClusterView view = view();
        return new ClusterStats(
                view.pendingRing().share(view.self()),
                view.pendingRing().members().size(),
                !view.isStable(),
                isReady(),
                antiEntropy.done(),
                antiEntropy.failed(),
                antiEntropy.copies(),
                replica.recordsListed(),
                hints.count(),
                overrides.skew().largest());
    }

    /** Returns the clock that orders writes. Unlike the wall clock, it agrees across nodes and does not step back. */
    public InstantSource hybridClock() {
        return hybridClock;
    }

    /** Returns this node's own replica, which serves the calls of other nodes. */
    public Replica self() {
        return peers.self();
    }

    public ClusterView view() {
        return ownership.view();
    }

    /** Returns true once this node has the data it owns and serves reads. */
    public boolean isReady() {
        return !ownership.isRestoring() && (ownership.isReady() || (view().isAlone() && ownership.isBootstrapped()));
    }

    /** Returns true if this is the only node and its local store can answer every query completely. */
    public boolean isAlone() {
        return view().isAlone() && !mayLackInstances() && isolation().isNone();
    }

    /** See {@link Ownership#isRecovering}. */
    public boolean isRecovering() {
        return ownership.isRecovering();
    }

    public Isolation isolation() {
        return ownership.isolation();
    }

    /** Returns true while every read is incomplete, whichever nodes respond. {@link #isolation} marks further results. */
    public boolean mayLackInstances() {
        return ownership.isDegraded() || ownership.isStale();
    }

    /** See {@link Ownership#mayLackServices}. */
    public boolean mayLackServices() {
        return ownership.mayLackServices();
    }

    /** See {@link Ownership#mayLackLeases}. */
    public boolean mayLackLeases() {
        return ownership.mayLackLeases();
    }

    /** Returns this node's ownership state, for the features that are built on the cluster. */
    public Ownership ownership() {
        return ownership;
    }

    public ClusterContext context() {
        return context;
    }

    /** Returns the sorted ids of the nodes of which a durable change needs a majority. */
    public List<String> voters() {
        return ownership.quorum().voters().stream().sorted().toList();
    }

    /**
     * Returns true if this node reaches a majority of the voters. A suspected member does not count, because a node that is cut off has nobody to
     * confirm its suspicions, and so takes longer than a short lease to declare the others dead. Nor does a returning member, whose records
     * this node may still lack.
     */
    public boolean hasMajority() {
        List<String> reached = view().reachable().values().stream()
                .filter(member -> member.state() != MemberState.SUSPECT)
                .map(member -> member.id())
                .filter(node -> !view().returning().contains(node))
                .toList();
        return context.quorum().isMajority(reached);
    }

    /** See {@link CatchUpTracker#epoch}. */
    public long epoch() {
        return context().freshness().epoch();
    }

    /** See {@link CatchUpTracker#isCurrent}. */
    public boolean isCurrent(long copiedIn) {
        return context().freshness().isCurrent(copiedIn);
    }

    /** See {@link CatchUpTracker#isStalled}. */
    public boolean isStalled() {
        return context().freshness().isStalled();
    }

    /** See {@link CatchUpTracker#checkNotStalled}. */
    public void checkNotStalled() {
        context().freshness().checkNotStalled();
    }

    /** See {@link CatchUpTracker#isHolding}. */
    public boolean isHolding() {
        return context().freshness().isHolding();
    }

    /** See {@link CatchUpTracker#hold}. */
    public CompletionStage<Void> hold(Optional<Duration> patience) {
        return context().freshness().hold(patience);
    }

    /** Returns how many bytes of records fit into one message. */
    public int pageBytesMax() {
        return context.config().copyBytesMax();
    }

    public HotKeys hotKeys() {
        return hotKeys;
    }

    public HedgeDelay hedgeDelay() {
        return hedgeDelay;
    }

    /** Sets the source of the ontology version that each page of a change log reports. It must not block. */
    public void reportOntologyVersion(Supplier<OntologyVersion> version) {
        logServer.reportOntologyVersion(version);
    }

    public WriteCoordinator coordinator() {
        return coordinator;
    }

    // ------------------------------------------------------------ reads

    /** Looks up the instances under entries, which must be in canonical spelling. */
    public CompletionStage<LookupResult> find(List<String> entries, long deadlineNanos) {
        return find(entries, Set.of(), deadlineNanos);
    }

    /**
     * Looks up the instances under entries, which must be in canonical spelling.
     *
     * @param preferred owners to ask before nearer ones
     */
    public CompletionStage<LookupResult> find(List<String> entries, Set<String> preferred, long deadlineNanos) {
        ClusterView queried = view();
        return find(entries, preferred, queried, deadlineNanos).thenCompose(found -> {
            ClusterView now = view();
            // An owner may have left during the lookup. Retry with the owners of the new view.
            return found.mayBeIncomplete() && now != queried && deadlineNanos - ticker.getAsLong() > 0
                    ? find(entries, preferred, now, deadlineNanos)
                    : CompletableFuture.completedFuture(found);
        });
    }

    private CompletionStage<LookupResult> find(
            List<String> entries, Set<String> preferred, ClusterView queried, long deadlineNanos) {
        Set<String> first = isolation().prefer(preferred, queried);
        return HedgedLookup.of(entries, first, queried, peers, timer, hedgeDelay, hotKeys, ticker, deadlineNanos);
    }

    /** Lists up to {@code limit} entries with a prefix, in order, starting after a given entry. */
    public CompletionStage<EntryPage> list(String prefix, Optional<String> after, int limit, long deadlineNanos) {
        return new EntryListing(view(), isolation(), peers, prefix, after, limit, deadlineNanos).page(listings);
    }

    /** Returns the executor for listings of entries. */
    public Executor listings() {
        return listings;
    }

    public CompletionStage<RecordList> select(
            Namespace namespace, InstanceSelector selector, ScanCursor from, int limit, long deadlineNanos) {
        return select(namespace, selector, IsolationMarking.MARKED, from, limit, deadlineNanos);
    }

    /** Lists up to {@code limit} selected records of a namespace from a cursor, ordered by bucket and instance id. */
    public CompletionStage<RecordList> select(
            Namespace namespace,
            InstanceSelector selector,
            IsolationMarking marking,
            ScanCursor from,
            int limit,
            long deadlineNanos) {
        return new RecordReader(ownership, peers, marking)
                .select(namespace, selector, Optional.empty(), from, limit, deadlineNanos);
    }

    /** Lists at least the records that a filter selects, or all if there is none, in the same order. */
    public CompletionStage<RecordList> select(
            Namespace namespace, Optional<RecordFilter> filter, ScanCursor from, int limit, long deadlineNanos) {
        return new RecordReader(ownership, peers)
                .select(namespace, InstanceSelector.ALL, filter, from, limit, deadlineNanos);
    }

    public AddressReuse addressReuse() {
        return addressReuse;
    }

    /** Reads instances from all their homes. */
    public CompletionStage<RecordBatch> newestRecords(List<InstanceId> ids, long deadlineNanos) {
        return RecordBatch.read(ids, view(), peers, context.readDeadline(deadlineNanos));
    }

    /** Like {@link #select}, for all records of all namespaces. */
    public CompletionStage<RecordList> records(ScanCursor from, int limit, long deadlineNanos) {
        return new RecordReader(ownership, peers).page(from, limit, deadlineNanos);
    }

    public ServiceCensus census(Namespace namespace, long deadlineNanos) {
        return census(namespace, IsolationMarking.MARKED, deadlineNanos);
    }

    /** Returns a counter of the instances of all services in a namespace. */
    public ServiceCensus census(Namespace namespace, IsolationMarking marking, long deadlineNanos) {
        return new ServiceCensus(ownership, peers, namespace, marking, deadlineNanos);
    }

    /** See {@link LostInstances#read}. */
    public CompletionStage<List<LostInstances.Lost>> lost(LeaseEventFilter filter, long deadlineNanos) {
        return LostInstances.read(context, filter, deadlineNanos);
    }

    /** Counts the registered instances of every namespace that has any. */
    public CompletionStage<Map<Namespace, Integer>> countByNamespace(long deadlineNanos) {
        return ServiceCensus.byNamespace(ownership, peers, deadlineNanos);
    }

    /** Like {@link #record}, for a response that cannot be marked as incomplete. It fails where the record may be stale. */
    public CompletionStage<Optional<Change.RecordCopy>> currentRecord(InstanceId id, long deadlineNanos) {
        return record(id, deadlineNanos).thenApply(found -> {
            if (ownership.isStale()
                    && found.map(Change.RecordCopy::isPersistent).orElse(true)) {
                throw new NotReady(
                        "this node has not met a majority since it started, so its persistent registrations may be outdated"
                                + ownership.quorum().advice(),
                        Optional.of(Duration.ofSeconds(1)));
            }
            return found;
        });
    }

    /** Returns the record of an instance, or empty if it is not registered. */
    public CompletionStage<Optional<Change.RecordCopy>> record(InstanceId id, long deadlineNanos) {
        return new RecordReader(ownership, peers).of(id, deadlineNanos);
    }

    /**
     * Returns a page of a namespace's persistent registrations and their tombstones. Each page has every write that was
     * acknowledged before it, so a listing may continue on another node.
     *
     * @return fails with {@link io.tagbahn.model.NotReady} without a majority
     */
    public CompletionStage<PersistentPage> persistentRegistrations(
            Namespace namespace, Optional<InstanceId> after, long deadlineNanos) {
        return persistent
                .sync()
                .pullFromMajority()
                .thenCompose(done -> NamespacePages.persistent(context, namespace, after, deadlineNanos));
    }

    /** Like {@link #persistentRegistrations}, for the status overrides, including cleared ones. */
    public CompletionStage<OverridePage> statusOverrides(
            Namespace namespace, Optional<InstanceId> after, long deadlineNanos) {
        return overrides
                .sync()
                .pullFromMajority()
                .thenCompose(done -> NamespacePages.overrides(context, namespace, after, deadlineNanos));
    }

    /** Returns an instance's override if it is in effect. It needs a majority. */
    public CompletionStage<Optional<OperatorOverride>> override(InstanceId id) {
        return overrides
                .sync()
                .pullFromMajority()
                .thenApply(done -> context.local().findOverride(id));
    }

    public Jitter jitter() {
        return context.jitter();
    }

    public OverrideCleanup overrideCleanup() {
        return overrideCleanup;
    }

    /** Returns those of the instances that were deregistered or are not {@code UP}. See {@link WithdrawnInstances}. */
    public CompletionStage<List<InstanceId>> withdrawn(
            List<InstanceId> ids, WithdrawnInstances.Criteria criteria, long deadlineNanos) {
        return WithdrawnInstances.among(ids, criteria, context, deadlineNanos);
    }

    /** Returns a reader of the additions and removals of entries in the whole cluster. */
    public CatalogReader catalog() {
        return new CatalogReader(context, listings, changeLogs.readCharsMax());
    }

    /** Returns a feed of one log from the whole cluster. It is idle until it is requested. */
    public ChangeFeed feed(ChangeLogs.Log log, LogFollower.Listener listener) {
        return new ChangeFeed(log, context, listener);
    }

    /** Returns a copy of all records that follows the cluster once it is started. */
    public RecordMirror mirror(Scheduler thread, RecordMirror.Listener listener) {
        return new RecordMirror(context, thread, listener);
    }

    // ------------------------------------------------------------ shutdown

    /** Hands over this node's data and leaves the cluster. Blocks; see {@link Decommission#leave}. */
    public void leave(Runnable stopServing) {
        decommission.leave(stopServing);
    }

    Decommission decommission() {
        return decommission;
    }

    /** Stops at once. Without a prior {@link #leave}, the other nodes see a crash. */
    @Override
    public void close() {
        coordinator.close();
        antiEntropy.close();
        ownership.close();
        changeLogs.close();
        peers.close();
    }
}
