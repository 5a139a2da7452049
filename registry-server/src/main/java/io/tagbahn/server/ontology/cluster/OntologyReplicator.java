// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Unreachable;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Broadcast;
import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.ontology.HeapBudget;
import io.tagbahn.server.ontology.OntologyDraft;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.ontology.OntologyRepository.IfUnwritable;
import io.tagbahn.server.ontology.OntologySet;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.OntologyHeads;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates ontologies to all nodes. Thread-safe.
 *
 * <p>A change is announced to all reachable nodes. They pull the document in parts, so that the receiver sets the pace
 * and messages stay small. Each node also compares digests with a few random peers periodically, to catch up on what it
 * missed.
 *
 * <p>Changes of one IRI have the same total order everywhere, so nodes converge whatever the order of delivery.
 */
public final class OntologyReplicator implements OntologyPeer, AutoCloseable {

    /** Bytes in one part of a document, which must fit into a frame. */
    static final int PART_BYTES = 1 << 20;

    /** Initial retry delay until the first synchronization. It doubles up to {@link #RETRY}. */
    private static final Duration UNTIL_SYNCED = Duration.ofMillis(50);

    /** Peers per round, so that the cost does not grow with the cluster. */
    private static final int PEERS_PER_ROUND = 3;

    private static final Duration RETRY = Duration.ofMillis(500);
    /** Time limit for fetching all parts of a document. */
    private static final Duration FETCH = Duration.ofSeconds(60);

    /** The pause after a document did not fit into the heap. Each attempt costs seconds of work and a collection. */
    private static final Duration AFTER_REFUSAL = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(OntologyReplicator.class);

    private final OntologyRepository repository;
    private final Ownership ownership;
    private final PeerLookup<OntologyPeer> peers;
    private final Duration interval;
    private final Duration peerTimeout;
    private final Scheduler timer;
    private final LongSupplier ticker;
    private final RandomGenerator random;
    private final Map<OntologyHead, CompletionStage<Boolean>> fetching = new ConcurrentHashMap<>();

    /** The latest version of each IRI that did not fit into the heap. */
    private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

    private record Refusal(OntologyHead head, Overloaded error, long untilNanos) {}

    private final MissedChanges missed = new MissedChanges();

    private volatile boolean synced;
    /** Used by one round at a time. */
    private volatile Duration untilSynced = UNTIL_SYNCED;

    private volatile boolean closed;
    /** Caches the last requested document, because its parts are requested in sequence. */
    private final AtomicReference<@Nullable Cached> last = new AtomicReference<>();

    private record Cached(OntologyHead head, CompletableFuture<byte[]> document) {}

    public OntologyReplicator(
            OntologyRepository repository,
            Ownership ownership,
            PeerLookup<OntologyPeer> peers,
            ClusterConfig config,
            Scheduler timer,
            LongSupplier ticker,
            RandomGenerator random) {
        this.repository = repository;
        this.ownership = ownership;
        this.peers = peers;
        this.interval = config.repairInterval();
        this.peerTimeout = config.peerTimeout();
        this.timer = timer;
        this.ticker = ticker;
        this.random = random;
    }

    public void start() {
        timer.after(Duration.ZERO, this::round);
    }

    /** Returns true once this node has loaded its own documents and synchronized with an older node, or is alone. */
    public boolean isReady() {
        return repository.isLoaded() && (synced || ownership.view().isAlone());
    }

    /** Returns false if this node may lack an acknowledged change. It then starts to catch up. */
    public boolean isCurrent() {
        ClusterView view = ownership.view();
        compareWithReturnedMembers(view);
        return missed.isEmpty(repository.active(), view, ticker.getAsLong());
    }

    private void compareWithReturnedMembers(ClusterView view) {
        for (String node : missed.startComparisons(view)) {
            compare(node).whenComplete((done, error) -> missed.comparisonEnded());
        }
    }

    /** Returns this node's repository. It may lack active documents until {@link #isReady}. */
    public OntologyRepository repository() {
        return repository;
    }

    private Optional<OntologyPeer> peer(String node) {
        return peers.get(node, ownership.view());
    }

    // ------------------------------------------------------------ changes

    /**
     * Activates a change on this node and on all reachable nodes.
     *
     * @param draft the document as this node has already read it
     * @param admission runs before anything changes, and may throw to abort the change
     */
    public CompletionStage<BroadcastResult> replicate(
            OntologyHead head, byte[] document, Optional<OntologyDraft> draft, Runnable admission, long deadlineNanos) {
        IfUnwritable ifUnwritable = ownership.view().isAlone() ? IfUnwritable.REJECT : IfUnwritable.USE_FROM_MEMORY;
        return repository
                .apply(head, document, draft, admission, ifUnwritable)
                .thenCompose(taken -> broadcast(head, deadlineNanos));
    }

    private CompletionStage<BroadcastResult> broadcast(OntologyHead head, long deadlineNanos) {
        ClusterView view = ownership.view();
        Set<String> unsaved = ConcurrentHashMap.newKeySet();
        if (!repository.isSaved(head.iri())) {
            unsaved.add(view.self());
        }
        return Broadcast.send(
                        view, peers, peer -> peer.ontologyChanged(view.self(), head, deadlineNanos), (node, error) -> {
                            if (error.isEmpty()) {
                                unsaved.add(node);
                            } else {
                                log.warn(
                                        "node {} has not activated ontology {} yet: {}",
                                        node,
                                        head.iri(),
                                        error.get().getMessage());
                                announceAgain(node, head, ticker.getAsLong() + 2 * interval.toNanos());
                            }
                        })
                .thenApply(failed -> BroadcastResult.of(view.reachable().size(), failed, unsaved));
    }

    /** Repeats an announcement while it cannot be delivered, until anti-entropy has had its turn. */
    private void announceAgain(String node, OntologyHead head, long untilNanos) {
        timer.after(RETRY, () -> {
            if (!closed && untilNanos - ticker.getAsLong() > 0) {
                peer(node)
                        .ifPresent(peer -> peer.ontologyChanged(ownership.view().self(), head, untilNanos)
                                .whenComplete((saved, error) -> {
                                    if (error != null && Futures.cause(error) instanceof Unreachable) {
                                        announceAgain(node, head, untilNanos);
                                    }
                                }));
            }
        });
    }

    /** Fetches a change from another node and activates it. Returns true once it or a newer one is active. */
    private CompletionStage<Boolean> fetch(String from, OntologyHead head, long deadlineNanos) {
        if (!repository.isLoaded()) {
            return CompletableFuture.failedFuture(
                    new NotReady("the node is still loading its ontologies", Optional.of(RETRY)));
        }
        if (repository.active().has(head)) {
            // It may be accepted but not active yet. Queue behind it, since documents are processed in order.
            return repository.submit(() -> true);
        }
        if (head.bytes() > repository.config().document().bytesMax()) {
            return CompletableFuture.failedFuture(new InvalidArgument(
                    "document",
                    "must be at most " + repository.config().document().bytesMax() + " bytes, got " + head.bytes()));
        }
        Refusal refusal = refusals.get(head.iri());
        if (refusal != null && refusal.head().equals(head) && refusal.untilNanos() - ticker.getAsLong() > 0) {
            return CompletableFuture.failedFuture(refusal.error());
        }
        CompletableFuture<Boolean> fresh = new CompletableFuture<>();
        CompletionStage<Boolean> inProgress = fetching.putIfAbsent(head, fresh);
        if (inProgress != null) {
            return inProgress;
        }
        CompletionStage<byte[]> document = head.isRemoved()
                ? CompletableFuture.completedFuture(new byte[0])
                : buffer(head).thenCompose(into -> part(from, head, into, 0, deadlineNanos));
        document.thenCompose(bytes -> repository.apply(head, bytes)).whenComplete((taken, error) -> {
            if (error != null
                    && Futures.cause(error) instanceof Overloaded overloaded
                    && HeapBudget.isRefusal(overloaded)) {
                refusals.put(head.iri(), new Refusal(head, overloaded, ticker.getAsLong() + AFTER_REFUSAL.toNanos()));
            }
            fetching.remove(head);
            if (error == null) {
                fresh.complete(true);
            } else {
                fresh.completeExceptionally(Futures.cause(error));
            }
        });
        return fresh;
    }

    private CompletionStage<byte[]> buffer(OntologyHead head) {
        return head.bytes() <= PART_BYTES
                ? CompletableFuture.completedFuture(new byte[head.bytes()])
                : repository.allocate(head);
    }

    private CompletionStage<byte[]> part(String from, OntologyHead head, byte[] into, int offset, long deadlineNanos) {
        if (offset == into.length) {
            return CompletableFuture.completedFuture(into);
        }
        Optional<OntologyPeer> peer = peer(from);
        if (peer.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new NotReady("node " + from + " is no longer a member", Optional.empty()));
        }
        long partNanos = ticker.getAsLong() + 10 * peerTimeout.toNanos();
        long untilNanos = partNanos - deadlineNanos < 0 ? partNanos : deadlineNanos;
        return peer.get().ontologyPart(head, offset, untilNanos).thenCompose(bytes -> {
            if (bytes.length == 0 || bytes.length > into.length - offset) {
                throw new InvalidArgument(
                        "document",
                        "node " + from + " sent a part with an invalid length of " + bytes.length + " bytes");
            }
            System.arraycopy(bytes, 0, into, offset, bytes.length);
            return part(from, head, into, offset + bytes.length, deadlineNanos);
        });
    }

    /** Reads the document of a local head. */
    private CompletionStage<byte[]> bytes(OntologyHead head) {
        Cached cached = last.get();
        if (cached != null && cached.head().equals(head) && !cached.document().isCompletedExceptionally()) {
            return cached.document();
        }
        CompletableFuture<byte[]> read = repository.document(head).toCompletableFuture();
        Cached fresh = new Cached(head, read);
        last.set(fresh);
        timer.after(FETCH, () -> last.compareAndSet(fresh, null));
        return read;
    }

    // ------------------------------------------------------------ anti-entropy

    private void round() {
        if (closed) {
            return;
        }
        List<String> others = someOthers();
        if (others.isEmpty() || !repository.isLoaded()) {
            // A node that was alone has the full set, also once others join it.
            synced |= repository.isLoaded();
            timer.after(next(), this::round);
            return;
        }
        compareWithReturnedMembers(ownership.view());
        List<CompletionStage<?>> calls = new ArrayList<>();
        List<String> answered = new ArrayList<>();
        for (String node : others) {
            calls.add(compare(node).thenAccept(done -> {
                synchronized (answered) {
                    answered.add(node);
                }
            }));
        }
        Futures.all(calls).whenComplete((done, error) -> {
            boolean any;
            synchronized (answered) {
                any = !answered.isEmpty();
            }
            synced |= any;
            Duration twice = untilSynced.multipliedBy(2);
            untilSynced = twice.compareTo(RETRY) < 0 ? twice : RETRY;
            timer.after(any || !synced ? next() : RETRY, this::round);
        });
    }

    /** Picks random peers. Until the first synchronization, it prefers nodes that are not joining themselves. */
    private List<String> someOthers() {
        ClusterView view = ownership.view();
        List<String> others = new ArrayList<>();
        List<String> before = new ArrayList<>();
        for (ClusterMember member : view.reachable().values()) {
            if (!member.id().equals(view.self())) {
                others.add(member.id());
                if (member.stage() != NodeStage.JOINING) {
                    before.add(member.id());
                }
            }
        }
        List<String> from = synced || before.isEmpty() ? others : before;
        Collections.sort(from); // so that the choice depends on the random source only
        List<String> some = new ArrayList<>();
        while (some.size() < PEERS_PER_ROUND && !from.isEmpty()) {
            some.add(from.remove(random.nextInt(from.size())));
        }
        return some;
    }

    private Duration next() {
        if (!synced) {
            return untilSynced;
        }
        // Jitter, so that nodes started together do not compare together.
        return Duration.ofNanos(interval.toNanos() / 2 + random.nextLong(interval.toNanos()));
    }

    /** Fetches the documents for which another node has a newer version. */
    private CompletionStage<Void> compare(String node) {
        OntologySet set = repository.active();
        Optional<OntologyPeer> peer = peer(node);
        if (peer.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new NotReady("node " + node + " is no longer a member", Optional.empty()));
        }
        long nowNanos = ticker.getAsLong();
        return peer.get()
                .ontologies(set.digest(), nowNanos + peerTimeout.toNanos())
                .thenCompose(heads -> fetchNewer(node, set, heads));
    }

    private CompletionStage<Void> fetchNewer(String node, OntologySet set, OntologyHeads heads) {
        missed.retain(node, heads.heads(), ticker.getAsLong());
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        for (OntologyHead head : heads.heads()) {
            if (!set.has(head)) {
                missed.add(head, node, ticker.getAsLong());
                all = all.thenCompose(done -> fetch(node, head, ticker.getAsLong() + FETCH.toNanos()))
                        .handle((taken, error) -> {
                            if (error != null && !closed) {
                                log.warn(
                                        "could not fetch ontology {} from node {}: {}",
                                        head.iri(),
                                        node,
                                        Causes.describe(error));
                            }
                            return null;
                        });
            }
        }
        return all;
    }

    // ------------------------------------------------------------ requests from other nodes

    @Override
    public CompletionStage<OntologyHeads> ontologies(String digest, long deadlineNanos) {
        if (!repository.isLoaded()) {
            return CompletableFuture.failedFuture(
                    new NotReady("the node is still loading its ontologies", Optional.of(Duration.ofSeconds(1))));
        }
        OntologySet set = repository.active();
        List<OntologyHead> heads = set.digest().equals(digest)
                ? List.of()
                : List.copyOf(set.heads().values());
        return CompletableFuture.completedFuture(new OntologyHeads(ownership.status(), set.digest(), heads));
    }

    @Override
    public CompletionStage<byte[]> ontologyPart(OntologyHead head, int offset, long deadlineNanos) {
        if (head.isRemoved()) {
            return CompletableFuture.failedFuture(new NotFound(head.iri() + " was removed"));
        }
        return bytes(head).thenApply(document -> {
            if (offset < 0 || offset > document.length) {
                throw new InvalidArgument("offset", "must be between 0 and " + document.length + ", got " + offset);
            }
            return Arrays.copyOfRange(document, offset, (int) Math.min(document.length, (long) offset + PART_BYTES));
        });
    }

    @Override
    public CompletionStage<Boolean> ontologyChanged(String sender, OntologyHead head, long deadlineNanos) {
        missed.add(head, sender, deadlineNanos);
        return fetch(sender, head, deadlineNanos)
                .whenComplete((active, error) -> {
                    if (error != null) {
                        missed.add(head, sender, ticker.getAsLong());
                    }
                })
                .thenApply(active -> repository.isSaved(head.iri()));
    }

    @Override
    public void close() {
        closed = true;
    }
}
