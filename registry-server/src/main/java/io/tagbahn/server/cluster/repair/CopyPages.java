// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyPage;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.replication.BatchLimits;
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
    private final Optional<Placement> heldHomes;
    private final RegistrationStore store;
    private final Now now;
    private final List<Change> changes = new ArrayList<>();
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

    private CopyPages(Request request, Optional<Placement> heldHomes, RegistrationStore store, Now now) {
        this.request = request;
        this.heldHomes = heldHomes;
        this.store = store;
        this.now = now;
    }

    /**
     * Returns a page of everything the requester should have, from a cursor.
     *
     * @param heldHomes if present, the requester has every entry, and the records of which these make it a home
     */
    public static CopyPage page(
            Request request, ScanCursor from, Optional<Placement> heldHomes, RegistrationStore store, Now now) {
        return new CopyPages(request, heldHomes, store, now).from(from);
    }

    /**
     * Returns the requester's share of these instances. If the page ends early, its cursor names the last one covered.
     */
    public static CopyPage of(Request request, List<InstanceId> ids, RegistrationStore store, Now now) {
        return new CopyPages(request, Optional.empty(), store, now).of(ids);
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
        scanned++;
        if (after.isEmpty()) {
            for (Tombstone gone : store.tombstones(bucket, now)) {
                if (!gone.ended() && request.shares().isHome(request.self(), gone.id())) {
                    take(Optional.of(gone.removal()), true);
                }
            }
        }
        List<InstanceId> taken = new ArrayList<>();
        boolean[] stopped = new boolean[1];
        store.scan(Optional.empty()).visitSnapshots(bucket, after, now, stored -> {
            boolean first = before == 0 && taken.isEmpty();
            stopped[0] = !(first || !isFull()) || !take(missingCopy(stored), first);
            if (!stopped[0]) {
                taken.add(stored.id());
                scanned += 1 + Math.max(stored.entries().size(), stored.posted().size());
            }
            return !stopped[0];
        });
        if (!stopped[0]) {
            return Optional.empty();
        }
        if (taken.isEmpty() && after.isEmpty()) {
            // The next page starts this bucket again and includes its tombstones.
            changes.subList(before, changes.size()).clear();
        }
        return Optional.of(new ScanCursor(bucket, taken.isEmpty() ? after : Optional.of(taken.get(taken.size() - 1))));
    }

    /** Returns the requester's copy of an instance, unless it is known to have it. */
    private Optional<Change> missingCopy(InstanceSnapshot stored) {
        String requester = request.requester();
        boolean isHeld = heldHomes.isPresent()
                && (!stored.home()
                        || !request.shares().isHome(requester, stored.id())
                        || heldHomes.get().owns(requester, stored.id().value()));
        return isHeld ? Optional.empty() : request.copy(stored);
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
        if (copy.isEmpty()) {
            return true;
        }
        long bytesWithCopy = bytes + BatchLimits.bytesOf(copy.get());
        boolean fits = force || bytesWithCopy <= request.bytesMax();
        if (fits) {
            changes.add(copy.get());
            bytes = bytesWithCopy;
        }
        return fits;
    }

    private CopyPage toPage(Optional<ScanCursor> next) {
        return new CopyPage(request.node(), changes, next);
    }
}
