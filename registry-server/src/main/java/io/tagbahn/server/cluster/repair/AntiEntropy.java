// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.CopyTransfer;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.ApplyResponse;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CompareResponse;
import io.tagbahn.server.protocol.CopyDigest;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.InstanceDigest;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.replication.BatchLimits;
import io.tagbahn.server.replication.CopyDigests;
import io.tagbahn.server.replication.Digests;
import io.tagbahn.server.replication.ExpectedCopies;
import io.tagbahn.server.replication.RepairPlan;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import io.tagbahn.server.store.Tombstone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One anti-entropy round for the instances whose home this node is.
 *
 * <p>It compares hashes of 1,024 buckets with each other node (8 kB per node), and gets per-instance digests for the
 * buckets that differ. It sends what the other node lacks and fetches what is newer there. For an instance unknown here
 * it asks the other homes, and deletes it only if a quorum responds and none has it. Records whose home this node no
 * longer is are offered to their homes by digest, sent to those that lack them, and then dropped.
 */
public final class AntiEntropy {

    private static final Duration ROUND_DEADLINE = Duration.ofSeconds(10);
    private static final int PER_NODE_MAX = 5_000;

    private static final Logger log = LoggerFactory.getLogger(AntiEntropy.class);

    private final ClusterContext context;
    private final CopyTransfer transfer;
    private final AtomicInteger rounds = new AtomicInteger();

    public AntiEntropy(ClusterContext context, CopyTransfer transfer) {
        this.context = context;
        this.transfer = transfer;
    }

    /** The result of scanning the local store: the bucket hashes expected of each node, and local anomalies. */
    private static final class Findings {
        private final Map<String, long[]> digests = new HashMap<>();
        private final List<InstanceSnapshot> misplaced = new ArrayList<>();
        /** Instances posted under entries that this node does not own, by messages that arrived after a ring change. */
        private final List<InstanceId> strays = new ArrayList<>();

        /** Instances whose postings came from a node of an earlier release. The digests do not cover fingerprints. */
        private final List<InstanceId> withoutFingerprint = new ArrayList<>();

        long[] digest(String node) {
            return digests.computeIfAbsent(node, _ -> new long[Buckets.COUNT]);
        }

        /** Instances with postings but no record here, although this node is their home. */
        private final List<InstanceDigest> orphans = new ArrayList<>();
    }

    /**
     * Runs a round and returns the number of copies sent, removed or moved.
     *
     * <p>Each round compares as first home, and then as home of one other rank in rotation, because a first home may be
     * unable to reach a node that others can.
     */
    CompletionStage<Integer> round() {
        int other = 1 + rounds.getAndIncrement() % (ClusterView.HOMES - 1);
        return round(0).thenCompose(first -> round(other).thenApply(second -> first + second));
    }

    private CompletionStage<Integer> round(int rank) {
        ClusterView view = context.view();
        if (view.isAlone() || !context.ownership().isBootstrapped() || !view.isStable()) {
            return CompletableFuture.completedFuture(0);
        }
        long deadlineNanos = context.deadlineAfter(ROUND_DEADLINE);
        ExpectedCopies shares = view.expectedCopies();
        Digests digests = view.digests();
        Findings findings = new Findings();
        String self = view.self();
        return context.local()
                .walk(deadlineNanos, (store, bucket, now) -> {
                    if (!context.view().uses(digests)) {
                        return;
                    }
                    digests.refresh(store, bucket, now);
                    for (String node : view.reachable().keySet()) {
                        findings.digest(node)[bucket] = digests.expected(node, rank, bucket);
                    }
                    if (digests.hasMisplaced(bucket)) {
                        store.snapshots(bucket, Optional.empty(), now)
                                .forEach(stored -> inspect(findings, view, rank, stored));
                    }
                    for (Tombstone gone : tombstones(store, shares, self, rank, bucket, now)) {
                        for (String home : shares.expected(gone)) {
                            findings.digest(home)[bucket] += ExpectedCopies.inBucket(ExpectedCopies.digest(gone));
                        }
                    }
                })
                .thenCompose(done -> {
                    if (!context.view().uses(digests)) {
                        return CompletableFuture.completedFuture(0);
                    }
                    List<CompletionStage<Integer>> repairs = new ArrayList<>();
                    for (String node : view.reachable().keySet()) {
                        Optional<Replica> peer = context.peers().get(node, view);
                        if (!node.equals(self)
                                && peer.isPresent()
                                && !peer.get().isStalled()) {
                            long[] digest = findings.digest(node);
                            repairs.add(compare(view, shares, rank, peer.get(), digest, deadlineNanos));
                        }
                    }
                    repairs.add(resolve(view, self, findings.orphans, deadlineNanos));
                    repairs.add(fetchFingerprints(view, findings.withoutFingerprint, deadlineNanos));
                    repairs.add(moveHome(view, findings.misplaced, deadlineNanos));
                    repairs.add(context.local().write(deadlineNanos, (store, now) -> {
                        findings.strays.forEach(id -> store.releasePosted(id, now));
                        return findings.strays.size();
                    }));
                    return sum(repairs);
                });
    }

    private static void inspect(Findings findings, ClusterView view, int rank, InstanceSnapshot stored) {
        if (rank == 0 && !stored.posted().stream().allMatch(view::ownsForWrites)) {
            findings.strays.add(stored.id());
        }
        if (rank == 0
                && stored.fingerprint().equals(RecordFingerprint.UNKNOWN)
                && findings.withoutFingerprint.size() < PER_NODE_MAX) {
            findings.withoutFingerprint.add(stored.id());
        }
        boolean first = view.expectedCopies().isHome(view.self(), rank, stored.id());
        if (first && !stored.home() && findings.orphans.size() < PER_NODE_MAX) {
            findings.orphans.add(new InstanceDigest(stored.id(), stored.generation(), InstanceDigest.Kind.POSTINGS, 0));
        } else if (rank == 0
                && stored.home()
                && !view.pendingHomes(stored.id()).contains(view.self())
                && findings.misplaced.size() < PER_NODE_MAX) {
            findings.misplaced.add(stored);
        }
    }

    /** Returns the deregistration tombstones in a bucket for which this node is the home of this rank. */
    private static List<Tombstone> tombstones(
            RegistrationStore store, ExpectedCopies shares, String self, int rank, int bucket, Now now) {
        List<Tombstone> gone = store.tombstones(bucket, now);
        gone.removeIf(tombstone -> tombstone.ended() || !shares.isHome(self, rank, tombstone.id()));
        return gone;
    }

    private static CompletionStage<Integer> sum(List<CompletionStage<Integer>> parts) {
        int[] sum = new int[1];
        List<CompletionStage<?>> counted = new ArrayList<>();
        for (CompletionStage<Integer> part : parts) {
            counted.add(part.whenComplete((count, error) -> {
                if (error == null) {
                    synchronized (sum) {
                        sum[0] += count;
                    }
                } else {
                    log.debug("an anti-entropy exchange ended early: {}", error.toString());
                }
            }));
        }
        return Futures.all(counted).thenApply(done -> {
            synchronized (sum) {
                return sum[0];
            }
        });
    }

    private CompletionStage<Integer> compare(
            ClusterView view, ExpectedCopies shares, int rank, Replica peer, long[] digest, long deadlineNanos) {
        return peer.compare(view.self(), rank, digest, deadlineNanos).thenCompose(compared -> {
            if (compared.buckets().isEmpty() || compared.node().ring() != view.hash()) {
                return CompletableFuture.completedFuture(0);
            }
            return plan(view.digests(), rank, peer, compared, deadlineNanos)
                    .thenCompose(repair -> execute(view, shares, peer, repair, deadlineNanos));
        });
    }

    private CompletionStage<RepairPlan> plan(
            Digests digests, int rank, Replica peer, CompareResponse compared, long deadlineNanos) {
        ExpectedCopies shares = digests.copies();
        List<InstanceDigest> expected = new ArrayList<>();
        Set<Integer> different = Set.copyOf(compared.buckets());
        return context.local()
                .walk(deadlineNanos, (store, bucket, now) -> {
                    if (different.contains(bucket)) {
                        digests.refresh(store, bucket, now);
                        expected.addAll(digests.expectedInstances(peer.id(), rank, bucket));
                        for (Tombstone gone :
                                tombstones(store, shares, context.view().self(), rank, bucket, now)) {
                            if (shares.isHome(peer.id(), gone.id())) {
                                expected.add(ExpectedCopies.digest(gone));
                            }
                        }
                    }
                })
                .thenApply(done -> RepairPlan.of(expected, compared.digests(), PER_NODE_MAX));
    }

    private CompletionStage<Integer> execute(
            ClusterView view, ExpectedCopies shares, Replica peer, RepairPlan repair, long deadlineNanos) {
        return fetch(view, peer, repair.fetch(), deadlineNanos)
                .thenCompose(fetched -> sendRecords(shares, peer, repair.send(), deadlineNanos))
                .thenCombine(resolve(view, peer.id(), repair.unconfirmed(), deadlineNanos), Integer::sum);
    }

    /** Fetches a node's copies of instances and merges them into the local store. */
    private CompletionStage<Void> fetch(ClusterView view, Replica peer, List<InstanceId> ids, long deadlineNanos) {
        return transfer.fetch(peer, view.self(), ids, deadlineNanos, copies -> merge(copies, deadlineNanos));
    }

    /**
     * Fetches postings again from their first homes, which add the fingerprint once they are upgraded. Without it, every query
     * over several terms must read the record. This does not count as a repair, because the copies were right.
     */
    private CompletionStage<Integer> fetchFingerprints(ClusterView view, List<InstanceId> ids, long deadlineNanos) {
        Map<String, List<InstanceId>> byHome = new LinkedHashMap<>();
        for (InstanceId id : ids) {
            byHome.computeIfAbsent(view.pendingHomes(id).iterator().next(), home -> new ArrayList<>())
                    .add(id);
        }
        List<CompletionStage<?>> fetches = new ArrayList<>();
        byHome.forEach((home, ofHome) -> context.peers()
                .get(home, view)
                .filter(peer -> !home.equals(view.self()) && !peer.isStalled())
                .ifPresent(peer -> fetches.add(fetch(view, peer, ofHome, deadlineNanos))));
        return Futures.all(fetches).thenApply(done -> 0);
    }

    private CompletionStage<Void> merge(CopyPage copies, long deadlineNanos) {
        return context.local().merge(copies.changes(), deadlineNanos).thenAccept(taken -> {});
    }

    /** Sends a node its share of instances. Each batch is read from the store just before it is sent. */
    private CompletionStage<Integer> sendRecords(
            ExpectedCopies shares, Replica peer, List<InstanceId> ids, long deadlineNanos) {
        if (ids.isEmpty()) {
            return CompletableFuture.completedFuture(0);
        }
        return context.local()
                .write(deadlineNanos, (store, now) -> batch(shares, peer.id(), ids, store, now))
                .thenCompose(batch -> send(peer, batch.changes(), deadlineNanos)
                        .thenCompose(
                                count -> sendRecords(shares, peer, ids.subList(batch.of(), ids.size()), deadlineNanos)
                                        .thenApply(more -> count + more)));
    }

    /**
     * One message's worth of changes.
     *
     * @param of the number of instances it covers
     */
    private record Batch(List<Change> changes, int of) {}

    private Batch batch(ExpectedCopies shares, String node, List<InstanceId> ids, RegistrationStore store, Now now) {
        List<Change> changes = new ArrayList<>();
        long bytes = 0;
        int of = 0;
        while (of < ids.size() && changes.size() < CopyTransfer.CHANGES_MAX && bytes < transfer.bytesMax()) {
            InstanceId id = ids.get(of++);
            Optional<Change> change = store.snapshot(id, now)
                    .filter(InstanceSnapshot::home)
                    .map(stored -> shares.shareOf(node, stored))
                    .or(() -> store.deregistered(id, now).map(Tombstone::removal));
            bytes += change.map(BatchLimits::bytesOf).orElse(0L);
            change.ifPresent(changes::add);
        }
        return new Batch(changes, of);
    }

    private CompletionStage<Integer> send(Replica peer, List<Change> changes, long deadlineNanos) {
        return transfer.send(
                peer, changes, deadlineNanos, (sent, applied) -> applyTombstones(sent, applied, deadlineNanos));
    }

    /** Applies locally the deregistrations that the receiver reported. */
    private CompletionStage<Void> applyTombstones(List<Change> sent, ApplyResponse applied, long deadlineNanos) {
        List<Change> gone = new ArrayList<>();
        for (int i = 0; i < Math.min(sent.size(), applied.outcomes().size()); i++) {
            ApplyOutcome outcome = applied.outcomes().get(i);
            if (outcome.kind() == ApplyOutcome.Kind.GONE) {
                gone.add(new Change.Removal(sent.get(i).id(), outcome.generation(), false));
            }
        }
        if (gone.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return context.local().write(deadlineNanos, (store, now) -> {
            gone.forEach(removal -> store.apply(removal, now));
            return null;
        });
    }

    // ------------------------------------------------------------ instances without a record here

    /** Asks the other homes about instances of which some node has data and this node has no record. */
    private CompletionStage<Integer> resolve(
            ClusterView view, String holder, List<InstanceDigest> orphans, long deadlineNanos) {
        if (orphans.isEmpty()) {
            return CompletableFuture.completedFuture(0);
        }
        Map<String, List<InstanceId>> byHome = new LinkedHashMap<>();
        for (InstanceDigest instance : orphans) {
            Set<String> homes = new LinkedHashSet<>(view.pendingHomes(instance.id()));
            homes.add(holder);
            homes.remove(view.self());
            homes.forEach(home ->
                    byHome.computeIfAbsent(home, node -> new ArrayList<>()).add(instance.id()));
        }
        Set<String> silent = new HashSet<>();
        List<CompletionStage<?>> asked = new ArrayList<>();
        byHome.forEach((home, ids) -> {
            CompletionStage<Void> fetched = context.peers()
                    .get(home, view)
                    .<CompletionStage<Void>>map(peer -> fetch(view, peer, ids, deadlineNanos))
                    .orElseGet(() -> CompletableFuture.failedFuture(
                            new IllegalStateException("node " + home + " is no longer a member")));
            asked.add(fetched.whenComplete((done, error) -> {
                if (error != null) {
                    synchronized (silent) {
                        silent.add(home);
                    }
                }
            }));
        });
        return Futures.all(asked).thenCompose(done -> {
            Set<String> unresponsive;
            synchronized (silent) {
                unresponsive = Set.copyOf(silent);
            }
            return drop(view, holder, orphans, unresponsive, deadlineNanos);
        });
    }

    private CompletionStage<Integer> drop(
            ClusterView view, String holder, List<InstanceDigest> orphans, Set<String> silent, long deadlineNanos) {
        ExpectedCopies shares = context.view().expectedCopies();
        return context.local()
                .write(deadlineNanos, (store, now) -> {
                    List<Change> removals = new ArrayList<>();
                    for (InstanceDigest instance : orphans) {
                        Optional<Tombstone> deregistered = store.deregistered(instance.id(), now);
                        if (deregistered.isPresent() && deregistered.get().generation() >= instance.generation()) {
                            removals.add(deregistered.get().removal());
                            continue;
                        }
                        Optional<InstanceSnapshot> record =
                                store.snapshot(instance.id(), now).filter(InstanceSnapshot::home);
                        if (record.isPresent()) {
                            // A record has turned up. Send the holder its share, which may be nothing.
                            removals.add(shares.shareOf(holder, record.get()));
                        } else if (hasQuorum(view.pendingHomes(instance.id()), silent)) {
                            removals.add(new Change.Removal(instance.id(), instance.generation(), true));
                        }
                    }
                    return removals;
                })
                .thenCompose(removals -> context.peers()
                        .get(holder, view)
                        .map(peer -> send(peer, removals, deadlineNanos))
                        .orElseGet(() -> CompletableFuture.completedFuture(0)));
    }

    /** Returns true if a quorum of the homes has responded, counting this node. */
    private static boolean hasQuorum(Collection<String> homes, Set<String> silent) {
        long answered = homes.stream().filter(home -> !silent.contains(home)).count();
        return answered > homes.size() / 2;
    }

    // ------------------------------------------------------------ misplaced records

    private CompletionStage<Integer> moveHome(ClusterView view, List<InstanceSnapshot> misplaced, long deadlineNanos) {
        Map<String, List<InstanceSnapshot>> byHome = new LinkedHashMap<>();
        for (InstanceSnapshot stored : misplaced) {
            for (String home : view.pendingHomes(stored.id())) {
                byHome.computeIfAbsent(home, node -> new ArrayList<>()).add(stored);
            }
        }
        Map<InstanceId, Integer> taken = new ConcurrentHashMap<>();
        List<CompletionStage<?>> sent = new ArrayList<>();
        byHome.forEach((home, records) -> context.peers()
                .get(home, view)
                .ifPresent(peer ->
                        sent.add(handOver(peer, records, id -> taken.merge(id, 1, Integer::sum), deadlineNanos))));
        return Futures.all(sent)
                .thenCompose(done -> context.local().write(deadlineNanos, (store, now) -> {
                    int moved = 0;
                    for (InstanceSnapshot stored : misplaced) {
                        // The ring may have changed during the round.
                        boolean isHomeAgain = context.view().isHome(stored.id());
                        if (!isHomeAgain
                                && taken.getOrDefault(stored.id(), 0)
                                        > view.pendingHomes(stored.id()).size() / 2) {
                            store.releaseHome(new LeaseRef(stored.id(), stored.generation()), now);
                            moved++;
                        }
                    }
                    return moved;
                }));
    }

    /** @param taken gets each instance whose record the home has, or has accepted */
    private CompletionStage<Integer> handOver(
            Replica home, List<InstanceSnapshot> records, Consumer<InstanceId> taken, long deadlineNanos) {
        List<CopyDigest> digests = records.stream()
                .map(stored -> CopyDigests.of(stored, ExpectedCopies.record(stored)))
                .toList();
        return transfer.offer(home, digests, deadlineNanos).thenCompose(missing -> {
            List<Change> changes = new ArrayList<>();
            for (InstanceSnapshot stored : records) {
                if (missing.contains(stored.id())) {
                    changes.add(ExpectedCopies.record(stored));
                } else {
                    taken.accept(stored.id());
                }
            }
            return transfer.send(home, changes, deadlineNanos, (delivered, applied) -> {
                for (int i = 0; i < applied.outcomes().size(); i++) {
                    if (applied.outcomes().get(i).kind() != ApplyOutcome.Kind.REFUSED) {
                        taken.accept(delivered.get(i).id());
                    }
                }
                return CompletableFuture.completedFuture(null);
            });
        });
    }
}
