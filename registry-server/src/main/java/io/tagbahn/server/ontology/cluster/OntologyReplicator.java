// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Unreachable;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.Broadcast;
import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.table.TableSync;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.ontology.OntologyDraft;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.ontology.OntologyRepository.IfUnwritable;
import io.tagbahn.server.ontology.OntologySet;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.OntologyHeads;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates ontologies to all nodes. Thread-safe.
 *
 * <p>A change is announced to all reachable nodes. They pull the document in parts, so that the receiver sets the pace
 * and messages stay small. To catch up on what it missed, a node compares digests with the nodes
 * that {@link TableSync} chooses.
 *
 * <p>Changes of one IRI have the same total order everywhere, so nodes converge whatever the order of delivery.
 */
public final class OntologyReplicator implements OntologyPeer {

    /** Bytes in one part of a document, which must fit into a frame. */
    static final int PART_BYTES = 1 << 20;

    /** Comparisons per {@code cluster.repair-interval}. They are rare, because one may repeat a fetch that keeps failing. */
    private static final int ROUNDS_PER_INTERVAL = 3;

    private static final Duration RETRY = Duration.ofMillis(500);
    /** Time limit for fetching all parts of a document. */
    private static final Duration FETCH = Duration.ofSeconds(60);

    /** The pause after a document did not fit into the heap. Each attempt costs seconds of work and a collection. */
    private static final Duration AFTER_REFUSAL = Duration.ofMinutes(1);

    private static final String LOADING = "the node is still loading its ontologies";
    private static final String BEHIND =
            "this node may lack a change to the ontologies, and is catching up; retry later or on another node";

    private static final Logger log = LoggerFactory.getLogger(OntologyReplicator.class);

    /** The steps to readiness, which is never lost again. */
    private enum Stage {
        STARTED,
        /** It has tried to fetch all documents of one node. {@link TableSync} alone would stop waiting for a long fetch. */
        COPIED,
        READY
    }

    private final OntologyRepository repository;
    private final ClusterContext context;
    private final PeerLookup<OntologyPeer> peers;
    private final TableSync sync;
    private final WaitingRequests waiting;
    private final Map<OntologyHead, CompletionStage<Boolean>> fetching = new ConcurrentHashMap<>();

    /** The latest version of each IRI that did not fit into the heap. */
    private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

    private record Refusal(OntologyHead head, Overloaded error, long untilNanos) {}

    private final MissedChanges missed = new MissedChanges();

    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.STARTED);
    /** Caches the last requested document, because its parts are requested in sequence. */
    private final AtomicReference<@Nullable Cached> last = new AtomicReference<>();

    /** The documents that are being announced. Reading them back would queue behind the compilation of the next upload. */
    private final Map<OntologyHead, byte[]> announced = new ConcurrentHashMap<>();

    private record Cached(OntologyHead head, CompletableFuture<byte[]> document) {}

    public OntologyReplicator(OntologyRepository repository, ClusterContext context, PeerLookup<OntologyPeer> peers) {
        this.repository = repository;
        this.context = context;
        this.peers = peers;
        this.sync = new TableSync("ontologies", context, this::pull);
        this.waiting = new WaitingRequests(context, this::acceptsChanges);
    }

    public void start() {
        sync.start(context.config().repairInterval().dividedBy(ROUNDS_PER_INTERVAL), this::pull);
    }

    /** Returns true once this node has loaded its own documents and those of the other nodes. */
    public boolean isReady() {
        // A node that was alone has the full set, also once others join it.
        if (stage.get() != Stage.READY
                && repository.isLoaded()
                && (context.view().reachable().size() == 1 || (sync.isReady() && stage.get() == Stage.COPIED))) {
            stage.set(Stage.READY);
        }
        return stage.get() == Stage.READY;
    }

    /**
     * Returns true if results from this node's ontologies need no mark. They do while it starts, after a pause, and while it lacks
     * a change that it knows of or a document that it has stored. A partition alone does not count.
     */
    public boolean isCaughtUp() {
        return acceptsChanges() && repository.unreadable().isEmpty();
    }

    private boolean acceptsChanges() {
        return !sync.freshness().isCatchingUp() && hasStarted() && !lacksKnownChange();
    }

    /** Returns true once this node has compared its ontologies with those of the nodes that it met at its start. */
    public boolean hasStarted() {
        // A node that started alone becomes ready with the documents on its disk, and meets the others later.
        return isReady()
                && (sync.freshness().hasMetMajority() || !(context.view().isJoiningOthers() || sync.isCatchingUp()));
    }

    private boolean lacksKnownChange() {
        return !missed.isEmpty(repository.active(), context.view(), context.ticker());
    }

    /** Returns true if this node is known to lack a change or a stored document. That may last until an operator acts. */
    public boolean isLate() {
        return lacksKnownChange() || !repository.unreadable().isEmpty();
    }

    /** Returns true just after a start or a pause, when a short wait usually spares a result its mark. */
    public boolean isAboutToCatchUp() {
        return !acceptsChanges() && (context.freshness().isHolding() || !hasStarted());
    }

    /** @throws NotReady until this node {@linkplain #isReady is ready} */
    public void checkReady() {
        if (!isReady()) {
            throw new NotReady(LOADING, Optional.of(RETRY));
        }
    }

    /** @throws NotReady if this node is behind, and has no previous version from which it could answer for a concept */
    public void checkHasVersion() {
        if (!repository.unreadable().isEmpty()
                || repository.active().ontologies().isEmpty()) {
            checkCaughtUp();
        }
    }

    /** @throws NotReady unless this node {@linkplain #isCaughtUp has caught up} */
    public void checkCaughtUp() {
        checkAcceptsChanges();
        unreadableAdvice().ifPresent(advice -> {
            throw new NotReady(advice, Optional.empty());
        });
    }

    /** Names the stored documents that this node could not load, if there are any, and says how to repair them. */
    public Optional<String> unreadableAdvice() {
        List<String> unreadable = repository.unreadable();
        return unreadable.isEmpty()
                ? Optional.empty()
                : Optional.of("this node could not load the stored ontology " + String.join(", nor ", unreadable)
                        + "; upload it again, or remove it");
    }

    /** Like {@link #checkCaughtUp}, but an unreadable document does not prevent the upload or removal that repairs it. */
    public void checkAcceptsChanges() {
        if (!acceptsChanges()) {
            throw isReady()
                    ? new NotReady(BEHIND, Optional.of(RETRY)).dueTo(ErrorCause.ONTOLOGIES_BEHIND)
                    : new NotReady(LOADING, Optional.of(RETRY));
        }
    }

    /**
     * Delays a request while the ontologies catch up. A node that is starting does not make its callers wait, because
     * another node can serve them sooner. The request must still call {@link #checkCaughtUp}.
     */
    public CompletionStage<Void> awaitCaughtUp(Duration patience) {
        return isReady() ? waiting.add(patience) : CompletableFuture.completedFuture(null);
    }

    /**
     * Returns false if this node may lack an acknowledged change, also one from the other side of a partition that has just
     * healed. It then starts to catch up.
     */
    public boolean isCurrent() {
        return !sync.mayHaveMissedChanges() && !isLate();
    }

    /** Returns this node's repository. It may lack active documents until {@link #isReady}. */
    public OntologyRepository repository() {
        return repository;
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
        if (isLeaving()) {
            return CompletableFuture.failedFuture(leaving());
        }
        IfUnwritable ifUnwritable = context.view().isAlone() ? IfUnwritable.REJECT : IfUnwritable.USE_FROM_MEMORY;
        return repository.apply(head, document, draft, admission, ifUnwritable).thenCompose(taken -> {
            announced.put(head, document);
            return broadcast(head, deadlineNanos).whenComplete((result, error) -> announced.remove(head));
        });
    }

    /**
     * Makes a change that depends on the current ontologies. It runs under the {@link ChangeLock}, once this node has every
     * change that a majority has. Two such changes therefore never succeed without one having seen the other.
     *
     * @param change checks its condition, and then writes
     * @return fails with {@link NotReady} without a majority
     */
    public <T> CompletionStage<T> exclusively(Function<ChangeLock, CompletionStage<T>> change, long deadlineNanos) {
        return ChangeLock.holding(
                context,
                deadlineNanos,
                lock -> sync.pullFromMajority().thenCompose(pulled -> {
                    checkAcceptsChanges();
                    return change.apply(lock);
                }));
    }

    /** Like {@link #exclusively} while a majority responds. Otherwise the change is made with what this node knows. */
    public <T> CompletionStage<T> exclusivelyIfPossible(Supplier<CompletionStage<T>> change, long deadlineNanos) {
        return ChangeLock.holdingIfPossible(
                context,
                deadlineNanos,
                lock -> lock.isEmpty()
                        ? change.get()
                        : sync.pullFromMajority().exceptionally(error -> null).thenCompose(pulled -> change.get()));
    }

    /** Returns the history of concepts, as much of it as fits into a message. */
    public CompletionStage<byte[]> history() {
        return repository.history(context.config().copyBytesMax());
    }

    /** Adds a history of concepts on all reachable nodes, and returns the nodes that did not take it. */
    public CompletionStage<List<String>> restoreHistory(byte[] history, long deadlineNanos) {
        return addHistory(history, deadlineNanos)
                .thenCompose(added -> Broadcast.send(
                        context.view(),
                        peers,
                        peer -> peer.addHistory(history, deadlineNanos),
                        (node, error) -> log.warn(
                                "node {} did not take the history of concepts: {}",
                                node,
                                error.map(Causes::describe).orElse("refused"))));
    }

    /** The others pull a document from the node that has it, so a change that only a leaving node has would be lost. */
    private boolean isLeaving() {
        ClusterView view = context.view();
        ClusterMember self = view.reachable().get(view.self());
        return view.reachable().size() > 1 && self != null && self.stage() == NodeStage.LEAVING;
    }

    private static NotReady leaving() {
        return new NotReady("this node is leaving its cluster; retry on another node", Optional.empty());
    }

    private CompletionStage<BroadcastResult> broadcast(OntologyHead head, long deadlineNanos) {
        ClusterView view = context.view();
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
                                announceAgain(
                                        node,
                                        head,
                                        context.deadlineAfter(context.config()
                                                .repairInterval()
                                                .multipliedBy(2)));
                            }
                        })
                .thenApply(failed -> {
                    if (isLeaving() && failed.size() == view.reachable().size() - 1) {
                        throw leaving();
                    }
                    return BroadcastResult.of(view.reachable().size(), failed, unsaved);
                });
    }

    /** Repeats an announcement while it cannot be delivered, until anti-entropy has had its turn. */
    private void announceAgain(String node, OntologyHead head, long untilNanos) {
        context.timer().after(RETRY, () -> {
            if (!context.isClosed() && untilNanos - context.nowNanos() > 0) {
                peers.get(node, context.view())
                        .ifPresent(peer -> peer.ontologyChanged(context.view().self(), head, untilNanos)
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
            return stillLoading();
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
        if (refusal != null && refusal.head().equals(head) && refusal.untilNanos() - context.nowNanos() > 0) {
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
                    && overloaded.isDueTo(ErrorCause.HEAP_LIMIT)) {
                refusals.put(head.iri(), new Refusal(head, overloaded, context.deadlineAfter(AFTER_REFUSAL)));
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
        long partNanos = context.deadlineAfter(context.config().peerTimeout().multipliedBy(10));
        long untilNanos = partNanos - deadlineNanos < 0 ? partNanos : deadlineNanos;
        return peers.call(from, context.view(), peer -> peer.ontologyPart(head, offset, untilNanos))
                .thenCompose(bytes -> {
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
        byte[] document = announced.get(head);
        if (document != null) {
            return CompletableFuture.completedFuture(document);
        }
        Cached cached = last.get();
        if (cached != null && cached.head().equals(head) && !cached.document().isCompletedExceptionally()) {
            return cached.document();
        }
        CompletableFuture<byte[]> read = repository.document(head).toCompletableFuture();
        Cached fresh = new Cached(head, read);
        last.set(fresh);
        context.timer().after(FETCH, () -> last.compareAndSet(fresh, null));
        return read;
    }

    // ------------------------------------------------------------ anti-entropy

    /** Fetches the documents for which another node has a newer version. */
    private CompletionStage<Void> pull(String node) {
        if (!repository.isLoaded()) {
            return stillLoading();
        }
        ClusterView view = context.view();
        // A joining node may have nothing yet, so it counts only if all nodes are joining.
        boolean established =
                !view.isJoining(node) || view.reachable().keySet().stream().allMatch(view::isJoining);
        OntologySet set = repository.active();
        return peers.call(node, view, peer -> peer.ontologies(set.digest(), context.callDeadline()))
                .thenCompose(heads -> fetchNewer(node, set, heads).whenComplete((done, error) -> {
                    if (established) {
                        stage.compareAndSet(Stage.STARTED, Stage.COPIED);
                    }
                }));
    }

    private static <T> CompletionStage<T> stillLoading() {
        return CompletableFuture.failedFuture(new NotReady(LOADING, Optional.of(RETRY)));
    }

    /** Tries all documents. Fails only if a call was lost, because only then can a prompt retry help. */
    private CompletionStage<Void> fetchNewer(String node, OntologySet set, OntologyHeads heads) {
        missed.retain(node, heads.heads(), context.nowNanos());
        AtomicReference<@Nullable Throwable> lost = new AtomicReference<>();
        CompletionStage<Void> all = heads.history()
                .filter(history -> !heads.heads().stream().allMatch(set::has))
                .map(history -> repository.mergeHistory(history, heads.heads()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
        for (OntologyHead head : heads.heads()) {
            if (!set.has(head)) {
                // An announced change that is being fetched is not overdue, because its caller still waits for this
                // node.
                if (!fetching.containsKey(head) || sync.freshness().isCatchingUp()) {
                    missed.add(head, node, context.nowNanos());
                }
                all = all.thenCompose(done -> fetch(node, head, context.deadlineAfter(FETCH)))
                        .handle((taken, error) -> {
                            if (error != null && !context.isClosed()) {
                                log.warn(
                                        "could not fetch ontology {} from node {}: {}",
                                        head.iri(),
                                        node,
                                        Causes.describe(error));
                                if (Futures.cause(error) instanceof OutcomeUnknown
                                        || Futures.cause(error) instanceof Unreachable) {
                                    lost.set(error);
                                }
                            }
                            return null;
                        });
            }
        }
        return all.thenCompose(done -> lost.get() == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(lost.get()));
    }

    // ------------------------------------------------------------ requests from other nodes

    @Override
    public CompletionStage<OntologyHeads> ontologies(String digest, long deadlineNanos) {
        if (!repository.isLoaded()) {
            return stillLoading();
        }
        OntologySet set = repository.active();
        ReplicaStatus status = context.ownership().status();
        if (set.digest().equals(digest)) {
            return CompletableFuture.completedFuture(new OntologyHeads(status, digest, List.of(), Optional.empty()));
        }
        List<OntologyHead> heads = List.copyOf(set.heads().values());
        return history().thenApply(history -> new OntologyHeads(status, set.digest(), heads, Optional.of(history)));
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
                        missed.add(head, sender, context.nowNanos());
                    }
                })
                .thenApply(active -> repository.isSaved(head.iri()));
    }

    @Override
    public CompletionStage<Boolean> addHistory(byte[] history, long deadlineNanos) {
        return repository.isLoaded() ? repository.addHistory(history).thenApply(done -> true) : stillLoading();
    }
}
