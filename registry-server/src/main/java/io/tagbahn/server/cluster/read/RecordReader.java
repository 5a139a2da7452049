// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.Buckets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Reads records from their homes: all of them page by page, or one by its instance id. */
public final class RecordReader {

    private static final Comparator<Change.RecordCopy> ORDER = Comparator.comparingInt(
                    (Change.RecordCopy record) -> Buckets.of(record.id()))
            .thenComparing(Change::id);

    private final Ownership ownership;
    private final Replicas peers;

    public RecordReader(Ownership ownership, Replicas peers) {
        this.ownership = ownership;
        this.peers = peers;
    }

    /** Reads a page from a cursor. Fails with {@link NotReady} if no node is reachable. */
    public CompletionStage<RecordList> page(ScanCursor from, int limit, long deadlineNanos) {
        return page(from, limit, Set.of(), deadlineNanos);
    }

    private CompletionStage<RecordList> page(ScanCursor from, int limit, Set<String> failed, long deadlineNanos) {
        ClusterView view = ownership.view();
        Set<String> among = new LinkedHashSet<>(view.reachable().keySet());
        among.removeIf(node -> view.isJoining(node) && !node.equals(view.self()));
        among.removeAll(failed);
        Map<String, CopyPage> responses = new ConcurrentHashMap<>();
        Set<String> lost = ConcurrentHashMap.newKeySet();
        List<CompletionStage<?>> calls = new ArrayList<>();
        for (String node : among) {
            Optional<Replica> replica = peers.get(node, view);
            if (replica.isEmpty()) {
                lost.add(node);
                continue;
            }
            calls.add(replica.get()
                    .registrations(from, among, limit, deadlineNanos)
                    .whenComplete((copies, error) -> {
                        if (error == null) {
                            responses.put(node, copies);
                        } else {
                            lost.add(node);
                        }
                    }));
        }
        if (calls.isEmpty()) {
            return CompletableFuture.failedFuture(ReadGap.NO_RESPONSE.error());
        }
        return Futures.all(calls).thenCompose(done -> {
            if (!lost.isEmpty()) {
                // Retry without the failed nodes, so that the next homes supply their records.
                Set<String> out = new HashSet<>(failed);
                out.addAll(lost);
                return page(from, limit, out, deadlineNanos);
            }
            return CompletableFuture.completedFuture(merged(view, responses, limit, failed.size()));
        });
    }

    private static RecordList merged(ClusterView view, Map<String, CopyPage> responses, int limit, int failed) {
        boolean incomplete = failed >= view.homesWanted();
        boolean expiryPaused = false;
        Optional<ScanCursor> end = Optional.empty();
        for (CopyPage copies : responses.values()) {
            expiryPaused |= copies.node().selfPreserving();
            incomplete |= copies.node().ring() != view.hash()
                    || !copies.node().bootstrapped()
                    || copies.node().completeRings().isEmpty();
            if (copies.next().isPresent()
                    && (end.isEmpty() || isBefore(copies.next().get(), end.get()))) {
                end = copies.next(); // beyond it, this node may have unread records that sort before those of others
            }
        }
        Map<InstanceId, Change.RecordCopy> byId = new HashMap<>();
        for (CopyPage copies : responses.values()) {
            for (Change change : copies.changes()) {
                if (change instanceof Change.RecordCopy record && (end.isEmpty() || isUpTo(record, end.get()))) {
                    byId.merge(record.id(), record, RecordReader::newer);
                }
            }
        }
        List<Change.RecordCopy> records = new ArrayList<>(byId.values());
        records.sort(ORDER);
        if (records.size() > limit) {
            records = records.subList(0, limit);
            InstanceId last = records.get(limit - 1).id();
            end = Optional.of(new ScanCursor(Buckets.of(last), Optional.of(last)));
        }
        return new RecordList(records, end, ReadGap.degradedReason(incomplete, expiryPaused));
    }

    private static boolean isBefore(ScanCursor one, ScanCursor other) {
        if (one.bucket() != other.bucket()) {
            return one.bucket() < other.bucket();
        }
        if (one.after().isEmpty() || other.after().isEmpty()) {
            return one.after().isEmpty() && other.after().isPresent();
        }
        return one.after().get().compareTo(other.after().get()) < 0;
    }

    private static boolean isUpTo(Change.RecordCopy record, ScanCursor end) {
        int bucket = Buckets.of(record.id());
        return bucket != end.bucket()
                ? bucket < end.bucket()
                : end.after().isPresent() && record.id().compareTo(end.after().get()) <= 0;
    }

    private static Change.RecordCopy newer(Change.RecordCopy one, Change.RecordCopy other) {
        if (one.generation() != other.generation()) {
            return one.generation() > other.generation() ? one : other;
        }
        return one.leftMillis() >= other.leftMillis() ? one : other;
    }

    /**
     * Reads an instance's record from all its homes and returns the newest, or empty if there is none.
     *
     * @return fails with {@link NotReady} if no home is reachable
     */
    public CompletionStage<Optional<Change.RecordCopy>> of(InstanceId id, long deadlineNanos) {
        ClusterView view = ownership.view();
        List<CompletionStage<CopyPage>> calls = new ArrayList<>();
        for (String home : view.homes(id)) {
            peers.get(home, view).ifPresent(replica -> calls.add(replica.copiesOf(home, List.of(id), deadlineNanos)));
        }
        return Futures.all(calls).thenApply(done -> {
            Optional<Change.RecordCopy> newest = Optional.empty();
            long goneUpTo = 0;
            int silent = 0;
            for (CompletionStage<CopyPage> stage : calls) {
                CompletableFuture<CopyPage> response = stage.toCompletableFuture();
                if (response.isCompletedExceptionally()) {
                    silent++;
                    continue;
                }
                for (Change change : response.join().changes()) {
                    if (change instanceof Change.RecordCopy record) {
                        newest = Optional.of(
                                newest.map(known -> newer(known, record)).orElse(record));
                    } else if (change instanceof Change.Removal removal) {
                        goneUpTo = Math.max(goneUpTo, removal.generation());
                    }
                }
            }
            long gone = goneUpTo;
            Optional<Change.RecordCopy> present = newest.filter(record -> record.generation() > gone);
            if (present.isEmpty() && gone == 0 && silent > 0 && silent == calls.size()) {
                throw new NotReady(
                        "no home of instance " + id + " could be reached", Optional.of(Duration.ofSeconds(1)));
            }
            return present;
        });
    }
}
