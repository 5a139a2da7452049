// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.replica.CopyTransfer;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyDigest;
import io.tagbahn.server.replication.CopyDigests;
import io.tagbahn.server.replication.ExpectedCopies;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import io.tagbahn.server.store.Tombstone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Offers another node its share of the local records by digest, and sends what it lacks and the deregistrations, page by page. */
final class ShareOffer {

    private static final Duration PAGE_DEADLINE = Duration.ofSeconds(5);

    /** A page ends with the bucket in which it has scanned this many entries, because writes wait meanwhile. */
    private static final int SCANNED_MAX = 5_000;

    private final ClusterContext context;
    private final ClusterView view;
    private final Replica receiver;
    private final CopyTransfer transfer;

    private record Page(List<CopyDigest> digests, List<Change> copies, List<Change> removals, int nextBucket) {}

    ShareOffer(ClusterContext context, ClusterView view, Replica receiver) {
        this.context = context;
        this.view = view;
        this.receiver = receiver;
        this.transfer = new CopyTransfer(context.config().copyBytesMax());
    }

    /** Delivers the page that begins at a bucket. Returns the first bucket of the next page, or {@link Buckets#COUNT}. */
    CompletionStage<Integer> deliverPage(int firstBucket) {
        long deadlineNanos = context.deadlineAfter(PAGE_DEADLINE);
        return context.local()
                .write(deadlineNanos, (store, now) -> read(firstBucket, store, now))
                .thenCompose(page -> deliver(page, deadlineNanos));
    }

    private Page read(int firstBucket, RegistrationStore store, Now now) {
        ExpectedCopies shares = view.neededCopies(receiver.id());
        List<CopyDigest> digests = new ArrayList<>();
        List<Change> copies = new ArrayList<>();
        List<Change> removals = new ArrayList<>();
        int bucket = firstBucket;
        for (int scanned = 0; bucket < Buckets.COUNT && scanned < SCANNED_MAX; bucket++) {
            for (InstanceSnapshot stored : store.snapshots(bucket, Optional.empty(), now)) {
                scanned += 1 + stored.entries().size();
                if (stored.home() && stored.leftMillis() > 0) {
                    shares.copyFor(receiver.id(), stored, isHome(stored.id()), view::ownsForWrites)
                            .ifPresent(copy -> {
                                copies.add(copy);
                                digests.add(CopyDigests.of(stored, copy));
                            });
                }
            }
            for (Tombstone gone : store.tombstones(bucket, now)) {
                scanned++;
                if (!gone.ended() && isHome(gone.id())) {
                    removals.add(gone.removal());
                }
            }
        }
        return new Page(digests, copies, removals, bucket);
    }

    private boolean isHome(InstanceId id) {
        return view.homes(id).contains(view.self());
    }

    private CompletionStage<Integer> deliver(Page page, long deadlineNanos) {
        return transfer.offer(receiver, page.digests(), deadlineNanos)
                .thenCompose(missing -> {
                    List<Change> changes = new ArrayList<>(page.removals());
                    page.copies().stream()
                            .filter(copy -> missing.contains(copy.id()))
                            .forEach(changes::add);
                    // A receiver that is full marks its own data as incomplete, so the outcomes need no handling.
                    return transfer.send(
                            receiver,
                            changes,
                            deadlineNanos,
                            (sent, applied) -> CompletableFuture.completedFuture(applied));
                })
                .thenApply(sent -> page.nextBucket());
    }
}
