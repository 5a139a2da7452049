// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.InstanceHealth;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The newest records of several instances, read from all their homes with one message per node.
 *
 * @param absent the instances that are certainly not registered
 * @param deregistered those of the absent instances that have a tombstone
 * @param unread the instances that did not fit into a response
 * @param unknown the instances that were not found but may exist, because no home with complete data responded
 * @param unanswered the instances of which a home that is not leaving did not respond, so that a write in progress may be missing
 */
public record RecordBatch(
        List<Change.RecordCopy> present,
        List<InstanceId> absent,
        List<InstanceId> deregistered,
        List<InstanceId> unread,
        List<InstanceId> unknown,
        Set<InstanceId> unanswered) {

    /** Reads the instances. Never fails. */
    public static CompletionStage<RecordBatch> read(
            Collection<InstanceId> ids, ClusterView view, Replicas peers, long deadlineNanos) {
        return read(ids, view::homes, view, peers, deadlineNanos);
    }

    /** Reads each instance from its nearest home alone, which may lack the latest writes. Never fails. */
    public static CompletionStage<RecordBatch> readNearest(
            Collection<InstanceId> ids, ClusterView view, Replicas peers, long deadlineNanos) {
        Comparator<String> nearestFirst = Comparator.comparingInt(view::distance);
        return read(
                ids, id -> view.homes(id).stream().sorted(nearestFirst).limit(1).toList(), view, peers, deadlineNanos);
    }

    /** Reads each instance from the given homes. Never fails. */
    static CompletionStage<RecordBatch> read(
            Collection<InstanceId> ids,
            Function<InstanceId, Collection<String>> homes,
            ClusterView view,
            Replicas peers,
            long deadlineNanos) {
        Map<InstanceId, Evidence> evidence = new LinkedHashMap<>();
        Map<String, List<InstanceId>> byHome = new HashMap<>();
        for (InstanceId id : ids) {
            Evidence known = new Evidence();
            evidence.put(id, known);
            for (String home : homes.apply(id)) {
                // While no member is ready, the joining ones form the current ring.
                if (!view.isJoining(home) || view.isCurrentHome(home, id)) {
                    byHome.computeIfAbsent(home, node -> new ArrayList<>()).add(id);
                    // A leaving home may stop at any moment, and its successor gets the same writes.
                    if (!view.isLeaving(home)) {
                        known.awaited++;
                    }
                }
            }
        }
        List<CompletionStage<?>> calls = new ArrayList<>();
        byHome.forEach((home, asked) -> peers.get(home, view)
                .filter(replica -> !replica.isStalled())
                .ifPresent(replica ->
                        calls.add(replica.copiesOf(home, asked, deadlineNanos).thenAccept(page -> {
                            synchronized (evidence) {
                                add(page, home, view, asked, evidence);
                            }
                        }))));
        return Futures.all(calls).thenApply(done -> {
            synchronized (evidence) {
                return of(evidence);
            }
        });
    }

    private static void add(
            CopyPage page, String home, ClusterView view, List<InstanceId> asked, Map<InstanceId, Evidence> evidence) {
        Optional<InstanceId> last = page.next().flatMap(ScanCursor::after);
        boolean complete = page.node().bootstrapped() && !page.node().hasLostData();
        // A node that is copying a larger share still has all of its current one.
        boolean hasCurrentShare =
                page.node().completeRings().contains(view.listableRings().get(0).hash());
        if (view.isJoining(home) && !view.isAlone() && !hasCurrentShare) {
            // This node may have records from before a deletion, so the other homes decide.
            asked.forEach(id -> Objects.requireNonNull(evidence.get(id)).awaited--);
            return;
        }
        boolean beyond = false;
        for (InstanceId id : asked) {
            Evidence known = Objects.requireNonNull(evidence.get(id));
            known.unread |= beyond;
            // A former home still receives writes, but no longer returns the record.
            boolean wouldHaveIt = view.isCurrentHome(home, id)
                    ? complete || hasCurrentShare
                    : complete && view.pendingHomes(id).contains(home);
            known.vouched |= wouldHaveIt && !view.returning().contains(home);
            if (!view.isLeaving(home)) {
                known.awaited--;
            }
            beyond |= last.isPresent() && last.get().equals(id);
        }
        for (Change change : page.changes()) {
            Evidence known = evidence.get(change.id());
            if (known != null) {
                known.add(change);
            }
        }
    }

    private static RecordBatch of(Map<InstanceId, Evidence> evidence) {
        RecordBatch batch = new RecordBatch(
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new HashSet<>());
        evidence.forEach((id, known) -> {
            if (known.awaited > 0) {
                batch.unanswered.add(id);
            }
            Change.RecordCopy record = known.record;
            if (known.unread) {
                batch.unread.add(id);
            } else if (record != null && record.generation() > known.goneUpTo) {
                batch.present.add(record);
            } else if (known.goneUpTo > 0) {
                batch.absent.add(id);
                batch.deregistered.add(id);
            } else {
                (known.vouched ? batch.absent : batch.unknown).add(id);
            }
        });
        return batch;
    }

    /** Returns true if lookups return the instance of this record. */
    public static boolean isAvailable(Change.RecordCopy record) {
        return InstanceHealth.of(record).status() == InstanceStatus.UP;
    }

    /** The responses about one instance. */
    private static final class Evidence {
        private Change.@Nullable RecordCopy record;
        private long goneUpTo;
        private int awaited;
        private boolean vouched;
        private boolean unread;

        void add(Change change) {
            if (change instanceof Change.Removal removal) {
                goneUpTo = Math.max(goneUpTo, removal.generation());
            } else if (change instanceof Change.RecordCopy copy) {
                Change.RecordCopy known = record == null ? copy : record;
                OperatorOverride override = known.override().merge(copy.override());
                record = (isNewer(copy, known) ? copy : known).withOverride(override);
            }
        }

        private static boolean isNewer(Change.RecordCopy one, Change.RecordCopy other) {
            if (one.generation() != other.generation()) {
                return one.generation() > other.generation();
            }
            if (!one.verdict().equals(other.verdict())) {
                return one.verdict().supersedes(other.verdict());
            }
            return one.entries().size() == other.entries().size()
                    ? one.leftMillis() > other.leftMillis()
                    : one.entries().size() > other.entries().size();
        }
    }
}
