// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.RegisterCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides the registrations, heartbeats and deregistrations of clients by their generations, and applies them. {@link
 * RegistrationStore} states the contracts, and {@link ReplicaMerge} applies what other nodes have decided. Writer only.
 */
final class LeaseWrites {

    private final StoreState state;
    private final PersistentRegistrations persistent;

    LeaseWrites(StoreState state, PersistentRegistrations persistent) {
        this.state = state;
        this.persistent = persistent;
    }

    RegisterResult register(RegisterCommand command, Now now) {
        state.listening.heard();
        InstanceId id = command.instance().id();
        StoredInstance known = state.find(id);
        state.checkAhead("generation", id, command.generation().orElse(0), now);
        if (known != null && isRepeated(command, known)) {
            // The first attempt may not have reached the owners of the tags that it removed.
            List<String> removed = command.mode() == RegisterMode.REMOVE ? removable(command, known) : List.of();
            return grantLease(known, known.generation(), known.leaseMillis(), removed, now);
        }
        if (command.mode() == RegisterMode.REPLACE) {
            long newest = state.newest(id, now);
            // If only postings are stored, the record of the same generation may have been lost in transit.
            boolean mayRepeat = known != null && !known.isHome() && newest > state.persistent.generation(id);
            long lowest = mayRepeat ? newest : newest + 1;
            long generation = chooseGeneration(command, newest, lowest, now);
            RegisterResult result = replace(known, command, generation, now);
            persistent.supersede(id, now);
            return result;
        }
        if (known == null || !known.isHome()) {
            throw new NotFound("instance " + id + " is not registered; send a full registration first");
        }
        if (known.isPersistent()) {
            throw new InvalidArgument("mode", "instance " + id + " is persistent; register it again with all its tags");
        }
        long lowest = known.generation() + (command.mode() == RegisterMode.ADD ? 0 : 1);
        long generation = chooseGeneration(command, known.generation(), lowest, now);
        return amend(known, command, generation, now);
    }

    /** Returns true if the stored generation is already the result of this command, so that it only renews the lease. */
    private boolean isRepeated(RegisterCommand command, StoredInstance known) {
        if (!known.hasLease() || !command.generation().equals(OptionalLong.of(known.generation()))) {
            return false;
        }
        boolean setsLease =
                command.mode() == RegisterMode.REPLACE || command.lease().isPresent();
        if (setsLease && state.leaseLimits.clampedMillis(command.lease()) != known.leaseMillis()) {
            return false;
        }
        List<String> entries = Arrays.asList(known.entries());
        return switch (command.mode()) {
            case REPLACE ->
                known.origin() == ContentHash.of(command.instance(), command.entries())
                        && EntrySets.minus(command.entries(), entries).isEmpty();
            case REMOVE -> EntrySets.minus(entries, removable(command, known)).size() == entries.size();
            case ADD -> false;
        };
    }

    /** Returns the tags that a command names, without the service name, which cannot be removed. */
    private static List<String> removable(RegisterCommand command, StoredInstance known) {
        return EntrySets.minus(command.tags(), List.of(StoreKeys.nameEntry(known.instance())));
    }

    private long chooseGeneration(RegisterCommand command, long newest, long lowest, Now now) {
        if (command.generation().isEmpty()) {
            return state.clock.after(newest, now);
        }
        long requested = command.generation().getAsLong();
        if (requested < lowest) {
            throw Generations.stale(command.instance().id(), newest, requested);
        }
        return requested;
    }

    private RegisterResult replace(@Nullable StoredInstance known, RegisterCommand command, long generation, Now now) {
        Instance instance = command.instance();
        List<String> entries = command.entries();
        List<String> before = known == null ? List.of() : Arrays.asList(known.entries());
        List<String> removed = EntrySets.minus(before, entries);
        state.capacity.checkEntries(entries);
        PostingDiff diff = state.postingDiff(known, state.ownedOf(entries));
        state.capacity.checkRoom(StoreMemory.Writer.of(command), known, instance, entries, diff);
        state.reportRemoval(known, removed, now);
        StoredInstance stored = state.upsert(
                known, instance, ContentHash.fingerprint(instance, entries), newVerdict(known, command, now), now);
        state.record(stored, entries, diff);
        stored.origin(ContentHash.of(instance, entries));
        return grantLease(stored, generation, state.leaseLimits.clampedMillis(command.lease()), removed, now);
    }

    private HealthVerdict newVerdict(@Nullable StoredInstance known, RegisterCommand command, Now now) {
        HealthVerdict previous = known == null ? HealthVerdict.NONE : known.verdict();
        // A process whose lease has expired before its check ever passed is still starting.
        boolean isStarting = known == null
                && state.tombstones.hasNeverPassed(command.instance().id(), now.nanos());
        return InitialVerdicts.registered(
                command.instance(),
                isStarting ? Registrant.NEW_PROCESS : command.registrant(),
                known == null ? null : known.instance(),
                previous,
                () -> state.clock.after(previous.version(), now));
    }

    private RegisterResult amend(StoredInstance known, RegisterCommand command, long generation, Now now) {
        List<String> before = Arrays.asList(known.entries());
        List<String> named = command.tags();
        List<String> after;
        List<String> removed = List.of();
        if (command.mode() == RegisterMode.ADD) {
            after = EntrySets.union(before, EntrySets.minus(named, before));
            state.capacity.checkEntries(after);
        } else {
            after = EntrySets.minus(before, removable(command, known));
            removed = EntrySets.minus(before, after);
        }
        PostingDiff diff = state.postingDiff(known, state.ownedOf(after));
        if (command.mode() == RegisterMode.ADD) {
            state.capacity.checkRoom(StoreMemory.Writer.of(command), known, known.instance(), after, diff);
        }
        state.reportRemoval(known, removed, now);
        state.retag(known, after);
        state.record(known, after, diff);
        int leaseMillis =
                command.lease().isPresent() ? state.leaseLimits.clampedMillis(command.lease()) : known.leaseMillis();
        return grantLease(known, generation, leaseMillis, removed, now);
    }

    private RegisterResult grantLease(
            StoredInstance stored, long generation, int leaseMillis, List<String> removed, Now now) {
        stored.generation(generation);
        state.checkpointed.restored(stored, false);
        state.lease(stored, leaseMillis, leaseMillis, now);
        return new RegisterResult(generation, Duration.ofMillis(leaseMillis), removed);
    }

    HeartbeatResult heartbeat(List<LeaseRef> renewed, Now now) {
        state.listening.heard();
        List<LeaseRef> unknown = new ArrayList<>();
        List<LeaseRef> superseded = new ArrayList<>();
        for (LeaseRef lease : renewed) {
            StoredInstance stored = state.find(lease.instanceId());
            if (stored != null && lease.generation() < stored.generation()) {
                superseded.add(lease);
            } else if (stored == null
                    || !stored.isHome()
                    || lease.generation() > stored.generation()
                    || CheckpointedLeases.mayLackTags(stored)) {
                unknown.add(lease);
            } else {
                state.checkpointed.restored(stored, false);
                state.lease(stored, stored.leaseMillis(), stored.leaseMillis(), now);
            }
        }
        return new HeartbeatResult(unknown, superseded);
    }

    DeregisterResult deregister(LeaseRef lease, Now now) {
        state.checkAhead("lease.generation", lease.instanceId(), lease.generation(), now);
        InstanceId id = lease.instanceId();
        StoredInstance stored = state.find(id);
        if (stored == null) {
            long newest = state.tombstones.newest(id, now.nanos());
            if (lease.generation() > newest
                    || (lease.generation() == newest && newest > 0 && state.tombstones.isEnded(id, now.nanos()))) {
                state.tombstones.put(id, lease.generation(), now.nanos());
                persistent.supersede(id, now);
            }
            return new DeregisterResult(false, Math.max(newest, lease.generation()), List.of());
        }
        if (lease.generation() != 0 && lease.generation() < stored.generation()) {
            throw new StaleGeneration(
                    "instance " + id + " is registered with generation " + stored.generation() + ", got "
                            + lease.generation(),
                    stored.generation());
        }
        boolean home = stored.isHome();
        List<String> removed = Arrays.asList(home ? stored.entries() : stored.posted());
        long generation = Math.max(stored.generation(), lease.generation());
        state.reportDeparture(stored, false, now);
        state.drop(stored, generation, false, now);
        persistent.supersede(id, now);
        return new DeregisterResult(home, generation, removed);
    }
}
