// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.protocol.EntryList;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChange;
import io.tagbahn.server.protocol.LoggedChanges;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.store.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads the catalog of entries, and its additions and removals, from the change logs of a set of nodes that covers the
 * ring. Like a listing, it uses an earlier ring while the state transfer for the current one runs.
 *
 * <p>For each entry only one node's log counts: that of its first owner in the set. Otherwise a change that one node
 * applies late could be reported out of order. A position is taken before the first page; replaying a change that a
 * page already contains is harmless.
 *
 * <p>A position is valid for as long as its nodes respond and are complete for its ring, so it outlasts most joins and leaves of
 * other nodes.
 */
public final class CatalogReader {

    private final ClusterContext context;
    private final Executor executor;
    private final int charsMax;
    private final ChangeLogs.Log log;
    private final Coverage worst;

    /** @param charsMax characters of entries after which the changes of further nodes are left to the next call */
    public CatalogReader(ClusterContext context, Executor executor, int charsMax) {
        this(context, executor, charsMax, ChangeLogs.Log.ENTRIES, Coverage.COMPLETE);
    }

    private CatalogReader(ClusterContext context, Executor executor, int charsMax, ChangeLogs.Log log, Coverage worst) {
        this.context = context;
        this.executor = executor;
        this.charsMax = charsMax;
        this.log = log;
        this.worst = worst;
    }

    /**
     * Returns a reader that treats the {@linkplain Ownership#asBestKnown best known} data of a recovering cluster as
     * complete.
     */
    public CatalogReader bestKnown() {
        return new CatalogReader(context, executor, charsMax, log, Coverage.BEST_KNOWN);
    }

    /** Like {@link #bestKnown}, but reads whatever the nodes have if they cover no ring, as a listing does. */
    public CatalogReader bestEffort() {
        return new CatalogReader(context, executor, charsMax, log, Coverage.UNCOVERED);
    }

    /** Returns a reader of the plain names of all namespaces. It takes no prefix. */
    public CatalogReader names() {
        return new CatalogReader(context, executor, charsMax, ChangeLogs.Log.NAMES, worst);
    }

    /**
     * A reader's position in the cluster's logs.
     *
     * @param layout hash of the ownership when the position was issued. It is inverted unless the nodes covered the current ring,
     *     because releases before 0.6.0 read only that one.
     * @param ring hash of the ring that the nodes cover; empty if they cover none, or if an earlier release issued the position
     * @param nodes the log position of each node that is read
     */
    public record Position(long layout, OptionalLong ring, Map<String, LogPosition> nodes) {

        /** Returns whether this position is in the same logs as another one, and nowhere before it. */
        public boolean hasReached(Position other) {
            return ring.equals(other.ring)
                    && (ring.isPresent() || layout == other.layout)
                    && nodes.size() == other.nodes.size()
                    && other.nodes.entrySet().stream().allMatch(node -> hasReached(node.getKey(), node.getValue()));
        }

        private boolean hasReached(String node, LogPosition other) {
            LogPosition own = nodes.get(node);
            return own != null && own.epoch() == other.epoch() && own.next() >= other.next();
        }
    }

    /** How much of their data the nodes of a position have, from best to worst. */
    public enum Coverage {
        COMPLETE,
        /** Entries may be missing, but no node within reach has them either. See {@link #bestKnown} and {@link Isolation}. */
        BEST_KNOWN,
        /** The position has all nodes that responded, because they cover no ring. See {@link #bestEffort}. */
        UNCOVERED,
        /** A node that was complete when the position was taken no longer is. */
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
     * A valid position, as this node sees it.
     *
     * @param ring the ring that its nodes cover, if any
     */
    private record Source(ClusterView view, Optional<ClusterView.ListableRing> ring, Position position) {

        /** Without a ring, any node may be the only one that has the entry. */
        boolean mayAdd(String node, String entry) {
            if (ring.isEmpty()) {
                return true;
            }
            for (String owner : ring.get().owners(entry)) {
                if (position.nodes().containsKey(owner)) {
                    return owner.equals(node);
                }
            }
            return false;
        }

        /** A node that does not own the entry may only have dropped a leftover copy. */
        boolean mayRemove(String node, String entry) {
            return ring.isPresent() ? mayAdd(node, entry) : view.owners(entry).contains(node);
        }
    }

    private static Position issue(
            ClusterView view, Optional<ClusterView.ListableRing> ring, Map<String, LogPosition> nodes) {
        boolean isCurrent = ring.equals(Optional.of(view.listableRings().get(0)));
        return new Position(
                isCurrent ? view.layout() : ~view.layout(),
                ring.stream().mapToLong(ClusterView.ListableRing::hash).findFirst(),
                nodes);
    }

    /** Returns empty if the position is no longer valid. */
    private Optional<Source> source(Position position) {
        ClusterView view = context.view();
        Optional<ClusterView.ListableRing> ring = position.layout() == view.layout()
                ? Optional.of(view.listableRings().get(0))
                : view.listableRings().stream()
                        .filter(each -> position.ring().equals(OptionalLong.of(each.hash())))
                        .findFirst();
        boolean isUncovered = position.ring().isEmpty() && position.layout() == ~view.layout();
        // A returning member reports its share as complete, although it lacks the writes of this side.
        boolean isCovered = ring.isPresent()
                && Collections.disjoint(view.returning(), position.nodes().keySet());
        boolean isKnown = isCovered || (isUncovered && worst == Coverage.UNCOVERED);
        return isKnown && view.reachable().keySet().containsAll(position.nodes().keySet())
                ? Optional.of(new Source(view, ring, position))
                : Optional.empty();
    }

    /**
     * Returns the current end of the logs. Fails with {@link NotReady} if the reachable, complete nodes cover no
     * ring, unless this is a {@link #bestEffort} reader.
     */
    public CompletionStage<Position> position(long deadlineNanos) {
        ClusterView view = context.view();
        Map<String, CompletionStage<LoggedChanges>> calls = new ConcurrentHashMap<>();
        Function<Replica, CompletionStage<LoggedChanges>> endOfLog = replica ->
                calls.computeIfAbsent(replica.id(), first -> changes(replica, Optional.empty(), 0, deadlineNanos));
        return new ScatterGather<>(
                        view,
                        context.ownership().isolation().unreached(),
                        context.peers(),
                        endOfLog,
                        changes -> status(changes.node()),
                        error -> false)
                .send()
                .thenCompose(responses -> {
                    Optional<Position> covering = covering(view, responses.counted());
                    if (covering.isPresent()) {
                        return CompletableFuture.completedFuture(covering.get());
                    } else if (worst != Coverage.UNCOVERED) {
                        throw (responses.anyFailed() ? ReadGap.NO_RESPONSE : ReadGap.PARTIAL_DATA).error();
                    }
                    return Futures.all(context.replicas(view).stream()
                                    .map(endOfLog)
                                    .toList())
                            .thenApply(done -> issue(view, Optional.empty(), ends(successes(calls))));
                });
    }

    private Optional<Position> covering(ClusterView view, Map<String, LoggedChanges> responses) {
        return view.listableRings().stream()
                .filter(ring -> responses.values().stream().allMatch(changes -> isComplete(changes.node(), ring))
                        && ring.isCoveredBy(responses.keySet()))
                .findFirst()
                .map(ring -> issue(view, Optional.of(ring), ends(responses)));
    }

    private static Map<String, LogPosition> ends(Map<String, LoggedChanges> responses) {
        Map<String, LogPosition> nodes = new TreeMap<>();
        responses.forEach((node, changes) -> nodes.put(node, changes.next()));
        return nodes;
    }

    /** A node that hangs must not use up the time of a long poll, whose reader would fall behind without knowing it. */
    private CompletionStage<LoggedChanges> changes(
            Replica replica, Optional<LogPosition> since, int limit, long deadlineNanos) {
        return replica.isStalled()
                ? CompletableFuture.failedFuture(ReadGap.NO_RESPONSE.error())
                : replica.changes(log, since, limit, Duration.ZERO, context.callDeadline(deadlineNanos));
    }

    private ReplicaStatus status(ReplicaStatus reported) {
        return worst == Coverage.COMPLETE ? reported : context.ownership().asBestKnown(reported);
    }

    private boolean isComplete(ReplicaStatus node, ClusterView.ListableRing ring) {
        return status(node).completeRings().contains(ring.hash());
    }

    private Coverage coverage(Source source, Stream<ReplicaStatus> nodes) {
        if (source.ring().isEmpty()) {
            return Coverage.UNCOVERED;
        }
        ClusterView.ListableRing ring = source.ring().get();
        return nodes.filter(node -> !node.completeRings().contains(ring.hash()))
                .map(node -> isComplete(node, ring) ? Coverage.BEST_KNOWN : Coverage.PARTIAL)
                .max(Comparator.naturalOrder())
                .orElse(
                        context.ownership()
                                        .isolation()
                                        .affects(source.position().nodes().keySet())
                                ? Coverage.BEST_KNOWN
                                : Coverage.COMPLETE);
    }

    /** After a change of the rings, a node that is no longer complete may be dropping entries instead of catching up. */
    private static boolean isRetired(Source source, Coverage coverage) {
        return coverage == Coverage.PARTIAL
                && source.position().layout() != source.view().layout();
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
        Optional<Source> source = source(position);
        if (source.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return sendToAll(
                        source.get(),
                        replica -> log == ChangeLogs.Log.NAMES
                                ? replica.names(after, limit, deadlineNanos)
                                : replica.entries(prefix, after, limit, deadlineNanos))
                .thenApplyAsync(lists -> page(source.get(), lists, limit), executor);
    }

    private Optional<Page> page(Source source, Map<String, EntryList> lists, int limit) {
        Coverage coverage = coverage(source, lists.values().stream().map(EntryList::node));
        if (isRetired(source, coverage)) {
            return Optional.empty();
        } else if (coverage == Coverage.PARTIAL) {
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
                if (!isBeyond && source.mayAdd(node.getKey(), entry)) {
                    entries.add(entry);
                }
            }
        }
        entries.sort(Utf8.ORDER);
        if (source.ring().isEmpty()) {
            entries = entries.stream().distinct().toList();
        }
        return Optional.of(
                entries.size() <= limit
                        ? new Page(entries, last, coverage)
                        : new Page(
                                List.copyOf(entries.subList(0, limit)), Optional.of(entries.get(limit - 1)), coverage));
    }

    /** Sends a request to each node of a position. Fails unless all of them respond. */
    private <A> CompletionStage<Map<String, A>> sendToAll(
            Source source, Function<Replica, CompletionStage<A>> request) {
        Set<String> nodes = source.position().nodes().keySet();
        Map<String, CompletionStage<A>> calls = new LinkedHashMap<>();
        for (String node : nodes) {
            context.peers().get(node, source.view()).ifPresent(replica -> calls.put(node, request.apply(replica)));
        }
        return Futures.all(new ArrayList<>(calls.values())).thenApply(done -> {
            Map<String, A> responses = successes(calls);
            if (responses.size() < nodes.size()) {
                throw ReadGap.NO_RESPONSE.error();
            }
            return responses;
        });
    }

    /** Returns the responses to calls that have all ended. */
    private static <A> Map<String, A> successes(Map<String, CompletionStage<A>> calls) {
        Map<String, A> responses = new LinkedHashMap<>();
        calls.forEach((node, call) -> {
            CompletableFuture<A> response = call.toCompletableFuture();
            if (!response.isCompletedExceptionally()) {
                responses.put(node, response.join());
            }
        });
        return responses;
    }

    /**
     * Reads the changes since a position, up to {@code limit} from each node.
     *
     * @return empty if the position is no longer valid; fails with {@link NotReady} if a node cannot be read
     */
    public CompletionStage<Optional<Part>> since(Position position, int limit, long deadlineNanos) {
        Optional<Source> source = source(position);
        if (source.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        } else if (source.get().ring().isPresent()) {
            return readLogs(source.get(), limit, deadlineNanos);
        }
        // A position without a ring is valid only until there is a better one.
        return position(deadlineNanos)
                .thenCompose(best -> best.ring().isEmpty()
                                && position.nodes()
                                        .keySet()
                                        .containsAll(best.nodes().keySet())
                        ? readLogs(source.get(), limit, deadlineNanos)
                        : CompletableFuture.completedFuture(Optional.empty()));
    }

    private CompletionStage<Optional<Part>> readLogs(Source source, int limit, long deadlineNanos) {
        Map<String, LogPosition> nodes = source.position().nodes();
        return sendToAll(
                        source,
                        replica -> changes(replica, Optional.ofNullable(nodes.get(replica.id())), limit, deadlineNanos))
                .thenApply(responses -> merge(source, responses, limit));
    }

    private Optional<Part> merge(Source source, Map<String, LoggedChanges> responses, int limit) {
        Coverage coverage = coverage(source, responses.values().stream().map(LoggedChanges::node));
        if (isRetired(source, coverage)) {
            return Optional.empty();
        }
        Position position = source.position();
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
                boolean isAdded = change.kind() == LoggedChange.Kind.ADDED;
                if (isAdded
                        ? source.mayAdd(node.getKey(), change.entry())
                        : source.mayRemove(node.getKey(), change.entry())) {
                    present.put(change.entry(), isAdded);
                    chars += change.entry().length();
                }
            }
            // A response may be shorter than requested. Only an empty one is certainly the last.
            more |= !changes.changes().isEmpty()
                    && (changes.changes().size() * 2 >= limit || charsOfNode * 2 >= charsMax);
            next.put(node.getKey(), changes.next());
        }
        return Optional.of(new Part(present, issue(source.view(), source.ring(), next), more, coverage));
    }
}
