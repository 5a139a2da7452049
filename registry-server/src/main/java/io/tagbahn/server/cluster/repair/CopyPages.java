// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.HeldShare;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyDigest;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.protocol.TransferScope;
import io.tagbahn.server.replication.BatchLimits;
import io.tagbahn.server.replication.CopyDigests;
import io.tagbahn.server.replication.ExpectedCopies;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import io.tagbahn.server.store.Tombstone;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds pages of the local data that another node should have, for state transfer and anti-entropy.
 *
 * <p>A page ends when the next copy would not fit or enough entries were scanned, because writes wait meanwhile. One
 * copy always fits.
 */
public final class CopyPages {

    private static final int COPIES_MAX = 1_000;
    /** Maximum entries scanned for one page, included or not. Each costs a ring lookup. */
    private static final int SCANNED_MAX = 10_000;

    private final Request request;
    private final TransferScope.Pass pass;
    private final Optional<HeldShare> held;
    private final RegistrationStore store;
    private final Now now;
    private final List<Change> changes = new ArrayList<>();
    private final List<CopyDigest> digests = new ArrayList<>();
    private long bytes;
    private int scanned;

    /**
     * A request for copies.
     *
     * @param self the responding node
     * @param requester the node that should have the data
     * @param bytesMax bytes of copies in one message
     */
    public record Request(
            String self, String requester, ReplicaStatus node, ClusterView view, ExpectedCopies shares, int bytesMax) {

        private Optional<Change> copy(InstanceSnapshot stored) {
            return shares.copyFor(requester, stored, isHome(stored), view::ownsForWrites);
        }

        /** Unlike {@link #copy}, a home also says so if the requester should have nothing. */
        private Optional<Change> copyOrNothing(InstanceSnapshot stored) {
            return copy(stored)
                    .or(() -> isHome(stored) ? Optional.of(shares.shareOf(requester, stored)) : Optional.empty());
        }

        private boolean isHome(InstanceSnapshot stored) {
            return stored.home() && view.homes(stored.id()).contains(self);
        }
    }

    private CopyPages(
            Request request, TransferScope.Pass pass, Optional<HeldShare> held, RegistrationStore store, Now now) {
        this.request = request;
        this.pass = pass;
        this.held = held;
        this.store = store;
        this.now = now;
    }

    /** Returns a page of a state transfer, from a cursor. */
    public static CopyPage page(
            Request request, ScanCursor from, TransferScope scope, RegistrationStore store, Now now) {
        Optional<Placement> ring = scope.heldRing().isPresent()
                ? request.view().ringOf(scope.heldRing().getAsLong())
                : Optional.empty();
        Optional<HeldShare> held = ring.map(known -> HeldShare.of(request.requester(), known, request.view()));
        return new CopyPages(request, scope.pass(), held, store, now).from(from);
    }

    /**
     * Returns the requester's share of these instances. If the page ends early, its cursor names the last one covered.
     */
    public static CopyPage of(Request request, List<InstanceId> ids, RegistrationStore store, Now now) {
        return new CopyPages(request, TransferScope.Pass.ALL, Optional.empty(), store, now).of(ids);
    }

    private CopyPage from(ScanCursor cursor) {
        Optional<InstanceId> after = cursor.after();
        for (int bucket = cursor.bucket(); bucket < Buckets.COUNT; bucket++) {
            if (isFull()) {
                return toPage(Optional.of(new ScanCursor(bucket, after)));
            }
            Optional<ScanCursor> stop = bucket(bucket, after);
            if (stop.isPresent()) {
                return toPage(stop);
            }
            after = Optional.empty();
        }
        return toPage(Optional.empty());
    }

    /** Adds a bucket's copies. Returns the cursor at which the page became full, if it did. */
    private Optional<ScanCursor> bucket(int bucket, Optional<InstanceId> after) {
        int before = changes.size();
        boolean wasEmpty = bytes == 0;
        scanned++;
        if (after.isEmpty() && sendsCopies()) {
            for (Tombstone gone : store.tombstones(bucket, now)) {
                if (!gone.ended() && request.shares().isHome(request.self(), gone.id())) {
                    take(Optional.of(gone.removal()), true);
                }
            }
        }
        List<InstanceId> taken = new ArrayList<>();
        boolean[] stopped = new boolean[1];
        boolean withPostings = pass == TransferScope.Pass.ALL || pass == TransferScope.Pass.DIGESTS_WITH_POSTINGS;
        store.scan(Optional.empty()).visitSnapshots(bucket, after, this::isInPass, withPostings, now, stored -> {
            boolean first = wasEmpty && taken.isEmpty();
            stopped[0] = !(first || !isFull()) || !offer(stored, first);
            if (!stopped[0]) {
                taken.add(stored.id());
                scanned += 1 + Math.max(stored.entries().size(), stored.posted().size());
            }
            return !stopped[0];
        });
        scanned += store.instanceCount(bucket) - taken.size();
        if (!stopped[0]) {
            return Optional.empty();
        }
        if (taken.isEmpty() && after.isEmpty()) {
            // The next page starts this bucket again and includes its tombstones.
            changes.subList(before, changes.size()).clear();
        }
        return Optional.of(new ScanCursor(bucket, taken.isEmpty() ? after : Optional.of(taken.get(taken.size() - 1))));
    }

    private boolean sendsCopies() {
        return pass == TransferScope.Pass.ALL || pass == TransferScope.Pass.COPIES;
    }

    private boolean isInPass(InstanceId id) {
        return pass == TransferScope.Pass.ALL || request.view().isSender(id, request.requester()) == sendsCopies();
    }

    /** Adds the requester's copy of an instance, its digest, or nothing. Returns false if that does not fit. */
    private boolean offer(InstanceSnapshot stored, boolean force) {
        boolean hasRecord = held.isPresent() && held.get().hasRecord(stored.id());
        boolean gains = held.isEmpty()
                || (!hasRecord && stored.home() && request.shares().isHome(request.requester(), stored.id()))
                || held.get().gainsAny(stored.home() ? stored.entries() : stored.posted());
        if (gains && !hasRecord && sendsCopies()) {
            return take(request.copy(stored), force);
        }
        // Anti-entropy would come too late for a write that only a leaving node has.
        boolean confirms =
                pass != TransferScope.Pass.ALL && (gains || request.view().isLeaving(request.self()));
        Optional<CopyDigest> digest =
                confirms ? request.copy(stored).map(copy -> CopyDigests.of(stored, copy)) : Optional.empty();
        return digest.isEmpty() || add(digests, digest.get(), BatchLimits.bytesOf(digest.get()), force);
    }

    private CopyPage of(List<InstanceId> ids) {
        Optional<InstanceId> last = Optional.empty();
        for (InstanceId id : ids) {
            Optional<InstanceSnapshot> stored = store.snapshot(id, now);
            Optional<Change> copy = stored.isPresent()
                    ? request.copyOrNothing(stored.get())
                    : store.deregistered(id, now).map(Tombstone::removal);
            if (last.isPresent() && (isFull() || !take(copy, changes.isEmpty()))) {
                return toPage(last.map(lastId -> new ScanCursor(Buckets.of(lastId), Optional.of(lastId))));
            }
            if (last.isEmpty()) {
                take(copy, true);
            }
            scanned += 1
                    + stored.map(here -> Math.max(
                                    here.entries().size(), here.posted().size()))
                            .orElse(0);
            last = Optional.of(id);
        }
        return toPage(Optional.empty());
    }

    private boolean isFull() {
        return changes.size() >= COPIES_MAX || scanned >= SCANNED_MAX || bytes >= request.bytesMax();
    }

    /** Adds the copy, if any. Returns false if it does not fit. */
    private boolean take(Optional<Change> copy, boolean force) {
        return copy.isEmpty() || add(changes, copy.get(), BatchLimits.bytesOf(copy.get()), force);
    }

    private <T> boolean add(List<T> items, T item, long itemBytes, boolean force) {
        boolean fits = force || bytes + itemBytes <= request.bytesMax();
        if (fits) {
            items.add(item);
            bytes += itemBytes;
        }
        return fits;
    }

    private CopyPage toPage(Optional<ScanCursor> next) {
        return new CopyPage(
                request.node(), changes, next, digests, pass == TransferScope.Pass.COPIES && store.instanceCount() > 0);
    }
}
