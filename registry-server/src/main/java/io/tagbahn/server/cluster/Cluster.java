// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.access.cluster.TokenReplicator;
import io.tagbahn.server.access.cluster.TokenTable;
import io.tagbahn.server.admission.QuotaTerms;
import io.tagbahn.server.admission.cluster.Quotas;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.ownership.StateTransfer;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.cluster.read.ChangeFeed;
import io.tagbahn.server.cluster.read.EntryListing;
import io.tagbahn.server.cluster.read.EntryPage;
import io.tagbahn.server.cluster.read.HedgeDelay;
import io.tagbahn.server.cluster.read.HedgedLookup;
import io.tagbahn.server.cluster.read.HotKeys;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.cluster.read.RecordReader;
import io.tagbahn.server.cluster.repair.AntiEntropy;
import io.tagbahn.server.cluster.repair.AntiEntropySchedule;
import io.tagbahn.server.cluster.repair.CopyTransfer;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.write.LeaseExpiry;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.cluster.write.WriteFanOut;
import io.tagbahn.server.health.HealthChecks;
import io.tagbahn.server.health.HealthLimits;
import io.tagbahn.server.health.HealthStats;
import io.tagbahn.server.health.cluster.HealthChecker;
import io.tagbahn.server.health.probe.Prober;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.inference.LocalMatcher;
import io.tagbahn.server.inference.SemanticLookup;
import io.tagbahn.server.inference.SemanticLookupResult;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.replication.Hints;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in its cluster: what it holds, what the others hold, and the way there.
 *
 * <p>Reads and writes of a node that is by itself go straight to its own replica.
 */
public final class Cluster implements AutoCloseable {

    private static final Duration LEAVE_STEP = Duration.ofMillis(50);

    private static final Logger log = LoggerFactory.getLogger(Cluster.class);

    private final ClusterConfig config;
    private final Membership membership;
    private final LocalStore replica;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final RandomGenerator random;
    private final Ownership state;
    private final InProcessReplica own;
    private final Replicas peers;
    private final Hints hints;
    private final WriteCoordinator coordinator;
    private final AntiEntropySchedule repairs;
    private final InferenceEngine meaning;
    private final OntologyReplicator spread;
    private volatile @Nullable HealthChecker health;
    private final HedgeDelay times = new HedgeDelay();
    private final HotKeys hot;
    private volatile @Nullable TokenReplicator tokenSpread;
    private volatile boolean closed;

    /**
     * Puts a node's part together; it begins with {@link #start}.
     *
     * @param connect makes a replica of another member, which connects when it is first asked
     * @param random for the times of repairs
     */
    public Cluster(
            String self,
            ClusterConfig config,
            Membership membership,
            LocalStore replica,
            InferenceEngine meaning,
            Function<ClusterMember, Replica> connect,
            Scheduler timer,
            LongSupplier ticker,
            InstantSource clock,
            RandomGenerator random) {
        this.config = config;
        this.membership = membership;
        this.replica = replica;
        this.timer = timer;
        this.ticker = ticker;
        this.random = random;
        this.hot = new HotKeys(config.hotPerSecond());
        this.hints = new Hints(ClusterConfig.HINTS_PER_NODE_MAX, ClusterConfig.HINTS_KEPT.toNanos());
        this.state = new Ownership(self, membership, config, replica, timer, ticker);
        this.meaning = meaning;
        meaning.wakeBy(timer);
        this.spread = new OntologyReplicator(meaning.shelf(), state, config, timer, ticker, random);
        this.own = new InProcessReplica(
                self,
                replica,
                state,
                new LocalMatcher(meaning, replica, state, spread, timer, ticker),
                config.copyBytesMax());
        this.peers = new Replicas(own, connect);
        CopyTransfer copying = new CopyTransfer(config.copyBytesMax());
        this.coordinator =
                new WriteCoordinator(replica, state, peers, hints, copying, config.peerTimeout(), timer, ticker, clock);
        this.repairs = new AntiEntropySchedule(
                new AntiEntropy(state, replica, peers, copying, ticker), config.repairInterval(), timer, random);
        state.onReunion(repairs::reunited);
    }

    public void start() {
        LeaseExpiry ends = new LeaseExpiry(replica, state, peers, hints, config.peerTimeout(), ticker);
        replica.onExpiry(ends::accept);
        state.start(
                peers,
                new StateTransfer(state, replica, peers, timer, ticker, random),
                () -> spread.isReady() && knowsTokens());
        spread.start(peers);
        TokenReplicator shared = tokenSpread;
        if (shared != null) {
            shared.start();
        }
        HealthChecker keeper = health;
        if (keeper != null) {
            keeper.start();
        }
        timer.after(ClusterConfig.HINT_INTERVAL, this::sendHints);
        repairs.start();
    }

    /** Has callers keep to what they may use of the cluster; once, before it starts. */
    public Quotas limit(QuotaTerms terms) {
        Quotas limits = new Quotas(terms, state, peers, timer, ticker);
        own.keepAccounts(limits);
        limits.start();
        return limits;
    }

    /** Has tokens hold at all nodes; once, before it starts. */
    public TokenReplicator share(TokenTable tokens) {
        TokenReplicator shared = new TokenReplicator(tokens, state, peers, config.peerTimeout(), timer, ticker, random);
        own.share(tokens);
        tokenSpread = shared;
        return shared;
    }

    /**
     * Has this node do its part of the checks of instances; once, before it starts.
     *
     * @param prober makes the checks; it is closed by whoever made it
     */
    public void check(HealthLimits terms, Prober prober) {
        WriteFanOut telling = new WriteFanOut(state::view, peers, hints, config.peerTimeout(), ticker);
        HealthChecks checks = new HealthChecks(terms, random, ticker.getAsLong());
        HealthChecker keeper =
                new HealthChecker(checks, prober, replica, state, peers, telling, config.peerTimeout(), timer, ticker);
        own.check(keeper);
        health = keeper;
    }

    /** What this node has done for the checks of instances; absent where it does nothing. */
    public Optional<HealthStats> health() {
        return Optional.ofNullable(health).map(HealthChecker::figures);
    }

    private boolean knowsTokens() {
        TokenReplicator shared = tokenSpread;
        return shared == null || shared.isReady();
    }

    public ClusterStats figures() {
        ClusterView view = view();
        return new ClusterStats(
                view.nextRing().share(view.self()),
                view.nextRing().members().size(),
                !view.isStable(),
                isReady(),
                repairs.done(),
                repairs.failed(),
                repairs.copies(),
                hints.count());
    }

    /** This node as the others may ask it. */
    public Replica self() {
        return peers.self();
    }

    public ClusterView view() {
        return state.view();
    }

    /** Whether this node holds what it owns, and may be asked for it. */
    public boolean isReady() {
        return view().isAlone() || state.isReady();
    }

    /** Whether this node answers all questions from what it holds by itself. */
    public boolean isAlone() {
        return view().isAlone() && !state.isUnsure();
    }

    public WriteCoordinator coordinator() {
        return coordinator;
    }

    // ------------------------------------------------------------ reads

    /** What is registered under entries in canonical spelling. */
    public CompletionStage<LookupResult> find(List<String> entries, long deadlineNanos) {
        return find(entries, Set.of(), deadlineNanos);
    }

    /**
     * What is registered under entries in canonical spelling.
     *
     * @param preferred the nodes that are asked rather than others that are nearer, where they are owners
     */
    public CompletionStage<LookupResult> find(List<String> entries, Set<String> preferred, long deadlineNanos) {
        ClusterView asked = view();
        return find(entries, preferred, asked, deadlineNanos).thenCompose(found -> {
            ClusterView now = view();
            // An owner may have left while it was asked; whoever took over can be asked by now.
            return found.degraded() && now != asked && deadlineNanos - ticker.getAsLong() > 0
                    ? find(entries, preferred, now, deadlineNanos)
                    : CompletableFuture.completedFuture(found);
        });
    }

    private CompletionStage<LookupResult> find(
            List<String> entries, Set<String> preferred, ClusterView asked, long deadlineNanos) {
        return HedgedLookup.of(entries, preferred, asked, peers, timer, times, hot, ticker, deadlineNanos);
    }

    /** Entries in order, behind one of them, at most so many. */
    public CompletionStage<EntryPage> list(String prefix, Optional<String> after, int limit, long deadlineNanos) {
        return new EntryListing(view(), peers, prefix, after, limit, deadlineNanos).page();
    }

    /** Records of registrations, in the order of their buckets and ids, at most so many, from a place on. */
    public CompletionStage<RecordList> records(ScanCursor from, int limit, long deadlineNanos) {
        return new RecordReader(state, peers).page(from, limit, deadlineNanos);
    }

    /** The record of an instance; absent where it isn't registered. */
    public CompletionStage<Optional<Change.RecordCopy>> record(InstanceId id, long deadlineNanos) {
        return new RecordReader(state, peers).of(id, deadlineNanos);
    }

    /** The tags that answer a question by meaning, and who carries them. */
    public CompletionStage<SemanticLookupResult> match(MatchQuery query, long deadlineNanos) {
        return new SemanticLookup(query, meaning, state, peers, timer, ticker, deadlineNanos).find();
    }

    /** The comings and goings of entries. */
    public CatalogReader catalog() {
        return new CatalogReader(state, peers, meaning.changes().readCharsMax());
    }

    /** A feed of everything that changes answers; it reads nothing until it is wanted. */
    public ChangeFeed feed(ChangeFeed.Listener listener) {
        return new ChangeFeed(state, peers, config.peerTimeout(), timer, ticker, listener);
    }

    // ------------------------------------------------------------ ontologies

    /** What this node knows of meaning. */
    public InferenceEngine meaning() {
        return meaning;
    }

    /** Whether the ontologies that are in force are known here. */
    public boolean knowsOntologies() {
        return spread.isReady();
    }

    /**
     * Takes a change of a document into force here and at all nodes that can be reached.
     *
     * @param admission is run before anything changes; what it throws ends the change
     * @return the nodes that don't have it yet
     */
    public CompletionStage<List<String>> spread(
            OntologyHead head, byte[] document, Runnable admission, long deadlineNanos) {
        return spread.spread(head, document, admission, deadlineNanos);
    }

    // ------------------------------------------------------------ what goes on by itself

    private void sendHints() {
        ClusterView view = state.view();
        hints.keepOnly(view.reachable().keySet());
        for (String node : view.reachable().keySet()) {
            peers.get(node, view).ifPresent(this::sendHints);
        }
        if (!closed) {
            timer.after(ClusterConfig.HINT_INTERVAL, this::sendHints);
        }
    }

    private void sendHints(Replica peer) {
        long nowNanos = ticker.getAsLong();
        long untilNanos = nowNanos + config.peerTimeout().toNanos();
        if (peer.isStalled()) {
            // An answer ends the stall, and what it has missed is due at once.
            peer.hello(untilNanos).thenAccept(there -> sendHints(peer));
            return;
        }
        List<Change> changes = hints.take(peer.id(), CopyTransfer.CHANGES_MAX, config.copyBytesMax(), nowNanos);
        if (changes.isEmpty()) {
            return;
        }
        peer.apply(changes, untilNanos).whenComplete((applied, error) -> {
            if (error == null) {
                sendHints(peer);
            } else if (isWorthAgain(Futures.cause(error))) {
                changes.forEach(change -> hints.add(peer.id(), change, nowNanos));
            } else if (!closed) {
                log.warn(
                        "node {} can't be told of {} changes: {}",
                        peer.id(),
                        changes.size(),
                        Futures.cause(error).toString());
            }
        });
    }

    private static boolean isWorthAgain(Throwable failure) {
        return failure instanceof Unreachable
                || failure instanceof OutcomeUnknown
                || failure instanceof NotReady
                || failure instanceof Overloaded;
    }

    // ------------------------------------------------------------ the end

    /**
     * Has the others take over what this node owns, and waits until they have; then it has left. Not to be called on a
     * thread that answers calls.
     */
    public void leave() {
        if (!view().isAlone()) {
            long endNanos = ticker.getAsLong() + config.handover().toNanos();
            beginLeaving();
            while (ticker.getAsLong() - endNanos < 0
                    && !othersHaveTakenOver(endNanos).toCompletableFuture().join()) {
                if (!pause()) {
                    break;
                }
            }
        }
        membership.close();
    }

    void beginLeaving() {
        membership.announce(NodeStage.LEAVING);
    }

    /** Whether all others hold what this node leaves to them. */
    CompletionStage<Boolean> othersHaveTakenOver(long endNanos) {
        ClusterView view = view();
        if (view.reachable().values().stream().allMatch(member -> member.stage() == NodeStage.LEAVING)) {
            return CompletableFuture.completedFuture(true); // nobody is left who could
        }
        if (view.nextRing().member(view.self()).isPresent()) {
            return CompletableFuture.completedFuture(false); // word of it has not come round to this node itself
        }
        AtomicBoolean all = new AtomicBoolean(true);
        List<CompletionStage<?>> asked = new ArrayList<>();
        for (String node : view.reachable().keySet()) {
            Optional<Replica> peer = peers.get(node, view);
            if (node.equals(view.self()) || peer.isEmpty() || peer.get().isStalled()) {
                continue;
            }
            asked.add(peer.get()
                    .hello(Math.min(
                            endNanos, ticker.getAsLong() + config.peerTimeout().toNanos()))
                    .whenComplete((there, error) -> {
                        if (error != null || !there.filled() || there.ring() != view.hash()) {
                            all.set(false);
                        }
                    }));
        }
        return Futures.all(asked).thenApply(done -> all.get());
    }

    private static boolean pause() {
        try {
            Thread.sleep(LEAVE_STEP.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Stops; without {@link #leave} the others take it for a crash. */
    @Override
    public void close() {
        closed = true;
        coordinator.close();
        repairs.close();
        HealthChecker keeper = health;
        if (keeper != null) {
            keeper.close();
        }
        state.close();
        meaning.changes().close();
        spread.close();
        TokenReplicator shared = tokenSpread;
        if (shared != null) {
            shared.close();
        }
        peers.close();
    }
}
