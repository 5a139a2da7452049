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

        private Optional<Change> copy(InstanceSnapshot held) {
            boolean home = held.home() && view.homes(held.id()).contains(self);
            return shares.copyFor(requester, held, home, view::ownsForWrites);
        }
    }

    private CopyPages(Request asked, RegistrationStore store, Now now) {
        this.request = asked;
        this.store = store;
        this.now = now;
    }

    /** Returns a page of everything the requester should have, from a cursor. */
    public static CopyPage page(Request asked, ScanCursor from, RegistrationStore store, Now now) {
        return new CopyPages(asked, store, now).from(from);
    }

    /**
     * Returns the requester's share of these instances. If the page ends early, its cursor names the last one covered.
     */
    public static CopyPage of(Request asked, List<InstanceId> ids, RegistrationStore store, Now now) {
        return new CopyPages(asked, store, now).of(ids);
    }

    private CopyPage from(ScanCursor place) {
        Optional<InstanceId> after = place.after();
        for (int bucket = place.bucket(); bucket < Buckets.COUNT; bucket++) {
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
                    add(gone.removal());
                }
            }
        }
        List<InstanceId> taken = new ArrayList<>();
        boolean[] stopped = new boolean[1];
        store.visitSnapshots(bucket, after, now, held -> {
            boolean first = before == 0 && taken.isEmpty();
            stopped[0] = !(first || !isFull()) || !take(request.copy(held), first);
            if (!stopped[0]) {
                taken.add(held.id());
                scanned += 1 + Math.max(held.entries().size(), held.posted().size());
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

    private CopyPage of(List<InstanceId> ids) {
        Optional<InstanceId> last = Optional.empty();
        for (InstanceId id : ids) {
            Optional<InstanceSnapshot> held = store.snapshot(id, now);
            Optional<Change> copy = held.isPresent()
                    ? request.copy(held.get())
                    : store.deregistered(id, now).map(Tombstone::removal);
            if (last.isPresent() && (isFull() || !take(copy, changes.isEmpty()))) {
                return toPage(last.map(behind -> new ScanCursor(Buckets.of(behind), Optional.of(behind))));
            }
            if (last.isEmpty()) {
                take(copy, true);
            }
            scanned += 1
                    + held.map(here -> Math.max(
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
    private boolean take(Optional<Change> copy, boolean whateverItTakes) {
        if (copy.isEmpty()) {
            return true;
        }
        boolean fits = whateverItTakes || bytes + BatchLimits.bytesOf(copy.get()) <= request.bytesMax();
        if (fits) {
            add(copy.get());
        }
        return fits;
    }

    private void add(Change change) {
        changes.add(change);
        bytes += BatchLimits.bytesOf(change);
    }

    private CopyPage toPage(Optional<ScanCursor> next) {
        return new CopyPage(request.node(), changes, next);
    }
}
