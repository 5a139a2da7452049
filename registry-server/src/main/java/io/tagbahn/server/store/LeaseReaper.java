// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.LeaseRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Removes lapsed leases and old tombstones from a {@link RegistrationStore}. A lease that another home may have renewed
 * is only reported, and stays until that home has been asked. Writer only.
 */
final class LeaseReaper {

    private final StoreState state;
    private final PersistentRegistrations persistent;
    private final int perTickMax;
    private boolean hasOtherHomes;

    LeaseReaper(StoreState state, PersistentRegistrations persistent, int perTickMax) {
        this.state = state;
        this.persistent = persistent;
        this.perTickMax = perTickMax;
    }

    void hasOtherHomes(boolean hasOtherHomes) {
        this.hasOtherHomes = hasOtherHomes;
    }

    Expiry tick(Now now) {
        List<InstanceSnapshot> ended = new ArrayList<>();
        List<InstanceSnapshot> ending = new ArrayList<>();
        List<StoredInstance> due = state.leases().due(perTickMax, now.nanos());
        for (StoredInstance stored : due) {
            if (!hasOtherHomes && state.listening.allowsExpiry(stored)) {
                ended.add(expire(stored, now));
                continue;
            }
            if (hasOtherHomes && !state.listening.awaitsFirstHeartbeat(stored)) {
                ending.add(state.snapshot(stored, now));
            }
            state.leases().keepLapsed(stored, now.nanos());
        }
        state.capacity.tick(now);
        state.postings.former.tick(now.nanos());
        state.checkpointed.index().tick();
        boolean more = state.showImported(perTickMax) || due.size() == perTickMax;
        if (!more) {
            state.tombstones.forget(now.nanos());
            state.checkpointed.forgetExpired(now);
            persistent.purge(now);
        }
        return new Expiry(ended, ending, state.leases().publishHeld(now.nanos()), more);
    }

    Optional<InstanceSnapshot> expire(LeaseRef lease, long askedNanos, Now now) {
        return lapsedSince(lease, askedNanos)
                .filter(stored -> state.allowsExpiry(stored, now))
                .map(stored -> expire(stored, now));
    }

    private InstanceSnapshot expire(StoredInstance stored, Now now) {
        InstanceSnapshot last = state.snapshot(stored, now);
        state.reportDeparture(stored, true, now);
        state.drop(stored, stored.generation(), true, now);
        return last;
    }

    void discard(LeaseRef lease, long askedNanos, Now now) {
        lapsedSince(lease, askedNanos).ifPresent(stored -> state.drop(stored, stored.generation(), true, now));
    }

    private Optional<StoredInstance> lapsedSince(LeaseRef lease, long sinceNanos) {
        return Optional.ofNullable(state.find(lease.instanceId()))
                .filter(stored -> stored.generation() == lease.generation() && stored.isEndingSince(sinceNanos));
    }
}
