// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The store as a checkpoint sees it: what to save, and which leases have been restored and still await a heartbeat. Confined to
 * the store's writer, unless a method says otherwise.
 */
public final class CheckpointedLeases {

    /** By default, clients send a registration with more tags in several parts, which all have the same generation. */
    static final int TAGS_IN_ONE_PART = 10_000;

    private final StoreState state;

    private final RestoredIndex restored = new RestoredIndex();

    /** The instances that have changed in this round. Some may be there twice. */
    private List<InstanceId> changed = new ArrayList<>();

    /** The restored leases that have expired here. They are forgotten together, once the last one's tombstone has ended. */
    private Set<InstanceId> expired = new HashSet<>();

    private long expiredUntilNanos;
    private int round = 1;
    private int changedMax;
    private volatile boolean stopped;

    CheckpointedLeases(StoreState state) {
        this.state = state;
    }

    /** Starts noting the instances whose {@link #latest} state changes, up to this many in a round. A heartbeat is not a change. */
    public void noteChanges(int max) {
        changedMax = max;
    }

    void changed(StoredInstance stored) {
        if (stored.changesIn(round)) {
            changed(stored.id());
        }
    }

    void changed(InstanceId id) {
        if (changed.size() < changedMax) {
            changed.add(id);
        }
    }

    /** Returns the number of changes in this round. At the maximum, further ones have been omitted. */
    public int changeCount() {
        return changed.size();
    }

    /** Returns the instances that have changed, and begins the next round. */
    public List<InstanceId> takeChanged() {
        List<InstanceId> taken = changed;
        changed = new ArrayList<>();
        round++;
        return taken;
    }

    /** Returns an instance's leased record or its deregistration. If it has neither, returns the end of a lease. */
    public Change latest(InstanceId id, Now now) {
        StoredInstance stored = state.find(id);
        if (stored != null && stored.hasLease()) {
            return record(stored, stored.leaseMillis());
        }
        return state.tombstones
                .get(id, now.nanos())
                .filter(tombstone -> stored == null)
                .map(Tombstone::removal)
                .orElseGet(() -> new Change.Removal(id, 1, true));
    }

    /** Reports that no heartbeat can follow, so that {@link #forEach} can give the time that each lease really has left. */
    public void stop() {
        stopped = true;
    }

    /** Visits the leased records and the deregistrations of a bucket. */
    public void forEach(int bucket, Now now, Consumer<Change> visitor) {
        state.forEach(bucket, stored -> {
            if (stored.hasLease()) {
                visitor.accept(record(stored, stopped ? state.leftMillis(stored, now) : stored.leaseMillis()));
            }
        });
        for (Tombstone tombstone : state.tombstones.sorted(bucket, now.nanos())) {
            if (!tombstone.ended() && state.find(tombstone.id()) == null) {
                visitor.accept(tombstone.removal());
            }
        }
    }

    /** Omits the status override, which has a file of its own. */
    private static Change.RecordCopy record(StoredInstance stored, long leftMillis) {
        return new Change.RecordCopy(
                stored.instance(),
                List.of(stored.entries()),
                stored.generation(),
                stored.leaseMillis(),
                leftMillis,
                OperatorOverride.NONE,
                stored.origin(),
                stored.verdict(),
                stored.isRestored());
    }

    /** Returns true if the checkpoint may have only the first parts of a registration. A heartbeat cannot confirm such a record. */
    static boolean mayLackTags(StoredInstance stored) {
        return stored.isRestored() && stored.entries().length > TAGS_IN_ONE_PART;
    }

    void restored(StoredInstance stored, boolean isRestored) {
        if (stored.isRestored() != isRestored) {
            stored.restored(isRestored);
            restored.set(stored.id(), isRestored);
        }
    }

    void expires(StoredInstance stored, Now now) {
        if (stored.isRestored() && expired.size() < state.limits.tombstonesMax()) {
            expired.add(stored.id());
            expiredUntilNanos = now.nanos() + state.leaseLimits.tombstone().toNanos();
        }
    }

    /** Returns true for a late copy of a restored lease that has expired. Unlike other copies, it is no sign of life. */
    boolean isOutdated(Change.RecordCopy copy, Now now) {
        return copy.restored()
                && expired.contains(copy.id())
                && copy.generation() <= state.tombstones.newest(copy.id(), now.nanos());
    }

    void forgetExpired(Now now) {
        if (!expired.isEmpty() && now.nanos() - expiredUntilNanos >= 0) {
            expired = new HashSet<>();
        }
    }

    /** Returns a live view of the namespaces that have restored leases. Thread-safe. */
    public Set<Namespace> restoredIn() {
        return restored.namespaces();
    }

    public RestoredIndex index() {
        return restored;
    }

    /** Removes the restored leases without leaving tombstones, and returns their records. */
    public List<Change> withdraw(Now now) {
        List<Change> withdrawn = new ArrayList<>();
        for (int bucket = 0; bucket < Buckets.COUNT && !restoredIn().isEmpty(); bucket++) {
            for (StoredInstance stored : state.sorted(bucket)) {
                if (stored.isRestored()) {
                    withdrawn.add(record(stored, state.leftMillis(stored, now)));
                    state.forget(stored, now);
                }
            }
        }
        return withdrawn;
    }
}
