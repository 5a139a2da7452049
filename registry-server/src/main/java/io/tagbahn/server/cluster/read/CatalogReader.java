// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.EntryList;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChange;
import io.tagbahn.server.protocol.LoggedChanges;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.store.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads the catalog of entries, and its additions and removals, from the change logs of a set of nodes that covers the
 * ring. No node keeps the whole catalog.
 *
 * <p>For each entry only one node's log counts: that of its first owner in the set. Otherwise a change that one node
 * applies late could be reported out of order. A position is taken before the first page; replaying a change that a
 * page already contains is harmless.
 *
 * <p>A join or leave invalidates all positions and readers start over, which is the simplest correct behaviour.
 */
public final class CatalogReader {

    private final Ownership ownership;
    private final Replicas peers;
    private final Executor executor;
    private final int charsMax;
    private final ChangeLogs.Log log;
    private final UnaryOperator<ReplicaStatus> statusOf;

    /** @param charsMax characters of entries after which the changes of further nodes are left to the next call */
    public CatalogReader(Ownership ownership, Replicas peers, Executor executor, int charsMax) {
        this(ownership, peers, executor, charsMax, ChangeLogs.Log.ENTRIES, UnaryOperator.identity());
    }

    private CatalogReader(
            Ownership ownership,
            Replicas peers,
            Executor executor,
            int charsMax,
            ChangeLogs.Log log,
            UnaryOperator<ReplicaStatus> statusOf) {
        this.ownership = ownership;
        this.peers = peers;
        this.executor = executor;
        this.charsMax = charsMax;
        this.log = log;
        this.statusOf = statusOf;
    }

    /**
     * Returns a reader that treats the {@linkplain Ownership#asBestKnown best known} data of a recovering cluster as
     * complete.
     */
    public CatalogReader bestKnown() {
        return new CatalogReader(ownership, peers, executor, charsMax, log, ownership::asBestKnown);
    }

    /** Returns a reader of the plain names of all namespaces. It takes no prefix, and gets tags too from an earlier release. */
    public CatalogReader names() {
        return new CatalogReader(ownership, peers, executor, charsMax, ChangeLogs.Log.NAMES, statusOf);
    }

    /**
     * A reader's position in the cluster's logs.
     *
     * @param layout hash of the ownership for which the position is valid
     * @param nodes the log position of each node that is read
     */
    public record Position(long layout, Map<String, LogPosition> nodes) {}

    /** How much of their data the nodes of a position have, from best to worst. */
    public enum Coverage {
        COMPLETE,
        /** Entries may be missing, but no other node has them either. Only a {@link #bestKnown} reader reports this. */
        BEST_KNOWN,
        PARTIAL
    }

    /**
     * The changes since a position.
     *
     * @param present for each changed entry, whether it exists now
     * @param more whether more changes can be read at once
     */
    public record Part(Map<String, Boolean> present, Position next, boolean more, Coverage coverage) {}

    /**
     * A page of entries, ordered by their UTF-8 bytes.
     *
     * @param last the entry up to which the page is complete; empty on the last page
     */
    public record Page(List<String> entries, Optional<String> last, Coverage coverage) {}

    /**
     * Returns the current end of the logs. Fails with {@link NotReady} if the reachable, complete nodes do not cover
     * the ring.
     */
    public CompletionStage<Position> position(long deadlineNanos) {
        ClusterView view = ownership.view();
        ClusterView.ListableRing ring = view.listableRings().get(0);
        return new ScatterGather<>(
                        view,
                        peers,
                        replica -> replica.changes(log, Optional.empty(), 0, Duration.ZERO, deadlineNanos),
                        (LoggedChanges changes) -> statusOf.apply(changes.node()),
                        error -> false)
                .send()
                .thenApply(responses -> {
                    Map<String, LogPosition> nodes = new TreeMap<>();
                    responses.byNode().forEach((node, changes) -> {
                        if (responses.complete().contains(node) && isComplete(changes.node(), ring)) {
                            nodes.put(node, changes.next());
                        }
                    });
                    if (!ring.isCoveredBy(nodes.keySet())) {
                        throw (responses.anyFailed() ? ReadGap.NO_RESPONSE : ReadGap.PARTIAL_DATA).error();
                    }
                    return new Position(view.layout(), nodes);
                });
    }

    private boolean isComplete(ReplicaStatus node, ClusterView.ListableRing ring) {
        return statusOf.apply(node).completeRings().contains(ring.hash());
    }

    private Coverage coverage(ClusterView view, Stream<ReplicaStatus> nodes) {
        ClusterView.ListableRing ring = view.listableRings().get(0);
        return nodes.filter(node -> !node.completeRings().contains(ring.hash()))
                .map(node -> isComplete(node, ring) ? Coverage.BEST_KNOWN : Coverage.PARTIAL)
                .max(Comparator.naturalOrder())
                .orElse(Coverage.COMPLETE);
    }

    /**
     * Reads the entries with a prefix, after a given one. They come from the nodes of the position, whose logs supply the later
     * changes. If they came from other owners, an entry that such an owner removes late would stay in the reader's copy
     * forever.
     *
     * @return empty if the position is no longer valid; fails with {@link NotReady} if a node cannot be read
     */
    public CompletionStage<Optional<Page>> page(
            Position position, String prefix, Optional<String> after, int limit, long deadlineNanos) {
        ClusterView view = ownership.view();
        return sendToAll(
                        view,
                        position,
                        (node, replica) -> log == ChangeLogs.Log.NAMES
                                ? replica.names(after, limit, deadlineNanos)
                                : replica.entries(prefix, after, limit, deadlineNanos))
                .thenApplyAsync(lists -> lists.map(each -> page(view, position, each, limit)), executor);
    }

    private Page page(ClusterView view, Position position, Map<String, EntryList> lists, int limit) {
        Coverage coverage = coverage(view, lists.values().stream().map(EntryList::node));
        if (coverage == Coverage.PARTIAL) {
            throw ReadGap.PARTIAL_DATA.error();
        }
        Optional<String> last = Optional.empty();
        for (EntryList list : lists.values()) {
            if (list.more()) {
                String end = list.entries().get(list.entries().size() - 1);
                if (last.isEmpty() || Utf8.ORDER.compare(end, last.get()) < 0) {
                    // The page must end here, because this node's later entries have not been read.
                    last = Optional.of(end);
                }
            }
        }
        List<String> entries = new ArrayList<>();
        for (Map.Entry<String, EntryList> node : lists.entrySet()) {
            for (String entry : node.getValue().entries()) {
                boolean isBeyond = last.isPresent() && Utf8.ORDER.compare(entry, last.get()) > 0;
                if (!isBeyond && isAuthoritative(view, node.getKey(), entry, position)) {
                    entries.add(entry);
                }
            }
        }
        entries.sort(Utf8.ORDER);
        return entries.size() <= limit
                ? new Page(entries, last, coverage)
                : new Page(List.copyOf(entries.subList(0, limit)), Optional.of(entries.get(limit - 1)), coverage);
    }

    /** Sends a request to each node of a position. Returns empty if the position is no longer valid. */
    private <A> CompletionStage<Optional<Map<String, A>>> sendToAll(
            ClusterView view, Position position, BiFunction<String, Replica, CompletionStage<A>> request) {
        if (position.layout() != view.layout()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Map<String, CompletionStage<A>> calls = new LinkedHashMap<>();
        for (String node : position.nodes().keySet()) {
            Optional<Replica> replica = peers.get(node, view);
            if (replica.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            calls.put(node, request.apply(node, replica.get()));
        }
        return Futures.all(new ArrayList<>(calls.values())).thenApply(done -> {
            Map<String, A> responses = new LinkedHashMap<>();
            for (Map.Entry<String, CompletionStage<A>> node : calls.entrySet()) {
                CompletableFuture<A> response = node.getValue().toCompletableFuture();
                if (response.isCompletedExceptionally()) {
                    throw ReadGap.NO_RESPONSE.error();
                }
                responses.put(node.getKey(), response.join());
            }
            return Optional.of(responses);
        });
    }

    /**
     * Reads the changes since a position, up to {@code limit} from each node.
     *
     * @return empty if the position is no longer valid; fails with {@link NotReady} if a node cannot be read
     */
    public CompletionStage<Optional<Part>> since(Position position, int limit, long deadlineNanos) {
        ClusterView view = ownership.view();
        return sendToAll(
                        view,
                        position,
                        (node, replica) -> replica.changes(
                                log,
                                Optional.ofNullable(position.nodes().get(node)),
                                limit,
                                Duration.ZERO,
                                deadlineNanos))
                .thenApply(responses -> responses.flatMap(each -> merge(view, position, each, limit)));
    }

    private Optional<Part> merge(ClusterView view, Position position, Map<String, LoggedChanges> responses, int limit) {
        Map<String, Boolean> present = new LinkedHashMap<>();
        Map<String, LogPosition> next = new TreeMap<>();
        long chars = 0;
        boolean more = false;
        for (Map.Entry<String, LoggedChanges> node : responses.entrySet()) {
            LoggedChanges changes = node.getValue();
            LogPosition before = position.nodes().get(node.getKey());
            if (chars >= charsMax && before != null) {
                next.put(node.getKey(), before); // left for the next call
                more = true;
                continue;
            }
            if (changes.reset()) {
                return Optional.empty();
            }
            long charsOfNode = 0;
            for (LoggedChange change : changes.changes()) {
                charsOfNode += change.entry().length();
                if (isAuthoritative(view, node.getKey(), change.entry(), position)) {
                    present.put(change.entry(), change.kind() == LoggedChange.Kind.ADDED);
                    chars += change.entry().length();
                }
            }
            // A response may be shorter than requested. Only an empty one is certainly the last.
            more |= !changes.changes().isEmpty()
                    && (changes.changes().size() * 2 >= limit || charsOfNode * 2 >= charsMax);
            next.put(node.getKey(), changes.next());
        }
        Coverage coverage = coverage(view, responses.values().stream().map(LoggedChanges::node));
        return Optional.of(new Part(present, new Position(position.layout(), next), more, coverage));
    }

    private static boolean isAuthoritative(ClusterView view, String node, String entry, Position position) {
        List<String> owners = view.owners(entry);
        for (String owner : owners) {
            if (position.nodes().containsKey(owner)) {
                return owner.equals(node);
            }
        }
        return false;
    }
}
