// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.RecordFingerprint;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges a change received from another node into the local state. The merge is idempotent and commutative.
 *
 * <ul>
 *   <li>The higher generation wins.
 *   <li>If two callers registered one instance with the same generation, the greater {@linkplain ContentHash#compare
 *       hash} wins. Copies that derive from the same full registration are parts of one tag list and are merged.
 *   <li>A deregistration wins over its own generation and all earlier ones.
 *   <li>A lease expiry wins over its own generation only if the lease has expired here too. Otherwise the minority side
 *       of a healed partition could remove instances that stayed alive on the other side.
 *   <li>Up to its generation, an entry of the {@link PersistentTable} decides, and no expiry removes its record.
 *   <li>Status overrides are merged by their own version. So are health verdicts, as long as the check is the same.
 *   <li>A record counts as restored only while no copy of its version has been confirmed by a heartbeat.
 * </ul>
 */
final class ReplicaMerge {

    private final StoreState state;

    ReplicaMerge(StoreState state) {
        this.state = state;
    }

    ApplyOutcome apply(Change change, Now now) {
        try {
            if (change instanceof Change.RecordCopy copy) {
                observe(copy.verdict(), now);
                return record(copy, now);
            } else if (change instanceof Change.PostedCopy copy) {
                observe(copy.verdict(), now);
                return posted(copy, now);
            } else if (change instanceof Change.Removal removal) {
                return removal(removal, now);
            }
        } catch (InvalidArgument | Overloaded e) {
            return new ApplyOutcome(ApplyOutcome.Kind.REFUSED, 0);
        }
        throw new IllegalArgumentException("unknown change " + change);
    }

    /** A verdict is forgotten with its registration, so only the clock can order the next registration's after it. */
    private void observe(HealthVerdict verdict, Now now) {
        if (verdict.version() > 0) {
            state.clock.observe(verdict.version(), now);
        }
    }

    private ApplyOutcome record(Change.RecordCopy copy, Now now) {
        StoredInstance known = state.find(copy.id());
        Order order = known == null && state.checkpointed.isOutdated(copy, now)
                ? Order.GONE
                : order(known, copy.instance(), copy.generation(), copy.origin(), now);
        if (order == Order.GONE || order == Order.OLDER) {
            mergeOverride(copy.id(), copy.override(), now);
            mergeVerdict(copy.instance(), copy.verdict(), known);
            return rejected(order, copy.id(), known, now);
        }
        List<String> entries = known != null && order == Order.SAME && known.isHome()
                ? EntrySets.union(Arrays.asList(known.entries()), copy.entries())
                : copy.entries();
        PostingDiff diff = state.postingDiff(known, state.ownedOf(entries));
        state.capacity.checkRoom(StoreMemory.Writer.REPLICA, known, copy.instance(), entries, diff);
        mergeOverride(copy.id(), copy.override(), now);
        // Too little time does no harm, because the other homes are asked before a lease expires.
        long left = Math.min(copy.leftMillis(), copy.leaseMillis())
                - Duration.ofNanos(state.listening.backlogNanos(now.nanos())).toMillis();
        if (known != null && order == Order.SAME && diff.isEmpty() && isDuplicate(copy, known)) {
            state.confirm(known);
            left = Math.max(left, state.leftMillis(known, now));
            state.lease(known, copy.leaseMillis(), Math.max(0, left), now);
            return applied(copy.generation());
        }
        List<String> removed = EntrySets.minus(recorded(known), entries);
        state.reportRemoval(known, removed, now);
        RecordFingerprint fingerprint = merged(known, order, ContentHash.fingerprint(copy.instance(), entries));
        if (known == null && copy.restored()) {
            state.imported.addRestored(copy.instance());
        }
        StoredInstance stored = state.upsert(known, copy.instance(), fingerprint, copy.verdict(), now);
        state.record(stored, entries, diff);
        boolean wasHome = stored.isHome();
        if (order == Order.SAME && wasHome) {
            // A restored lease that another home passes on is no sign of life, and each delay would add to its time.
            boolean isPassedOn = copy.restored() && left < copy.leaseMillis();
            left = Math.max(isPassedOn ? 0 : left, state.leftMillis(stored, now));
        }
        boolean confirmedHere = order == Order.SAME && wasHome && !stored.isRestored();
        state.checkpointed.restored(stored, copy.restored() && !confirmedHere);
        state.lease(stored, copy.leaseMillis(), Math.max(0, left), now);
        stored.generation(copy.generation());
        stored.origin(copy.origin());
        return new ApplyOutcome(ApplyOutcome.Kind.TAKEN, copy.generation(), removed);
    }

    /** Returns true if a copy of the stored version can only extend the lease. */
    private static boolean isDuplicate(Change.RecordCopy copy, StoredInstance known) {
        return known.isHome()
                && !known.isRestored()
                && !known.isEnding()
                && copy.leaseMillis() == known.leaseMillis()
                && !copy.verdict().supersedes(known.verdict())
                && copy.entries().equals(Arrays.asList(known.entries()));
    }

    /** Returns the entries of the local record, or none if this node has no record. */
    private static List<String> recorded(@Nullable StoredInstance known) {
        return known != null && known.isHome() ? List.of(known.entries()) : List.of();
    }

    private ApplyOutcome posted(Change.PostedCopy copy, Now now) {
        StoredInstance known = state.find(copy.id());
        Order order = order(known, copy.instance(), copy.generation(), copy.origin(), now);
        if (order == Order.GONE || order == Order.OLDER) {
            mergeOverride(copy.id(), copy.override(), now);
            mergeVerdict(copy.instance(), copy.verdict(), known);
            return rejected(order, copy.id(), known, now);
        }
        List<String> entries = order == Order.SAME && known != null
                ? EntrySets.union(Arrays.asList(known.posted()), copy.entries())
                : copy.entries();
        if (entries.isEmpty()) {
            // This node owns none of the entries any more. The tombstone keeps an older copy from restoring the removed
            // ones.
            if (known == null) {
                if (copy.generation() > state.tombstones.newest(copy.id(), now.nanos())) {
                    state.tombstones.put(copy.id(), copy.generation(), true, Long.MAX_VALUE, now.nanos());
                }
            } else if (!(order == Order.SAME && known.isHome())) {
                // Unlike a drop alone, this lets a query that overlaps the change of tags find the instance.
                state.postOnly(known, state.postingDiff(known, List.of()));
                state.drop(known, copy.generation(), true, now);
            }
            return applied(copy.generation());
        }
        PostingDiff diff = state.postingDiff(known, entries);
        List<String> recorded = order == Order.SAME ? recorded(known) : List.of();
        state.capacity.checkRoom(StoreMemory.Writer.REPLICA, known, copy.instance(), recorded, diff);
        mergeOverride(copy.id(), copy.override(), now);
        RecordFingerprint fingerprint = merged(known, order, copy.fingerprint());
        if (known != null
                && order == Order.SAME
                && diff.isEmpty()
                && fingerprint.equals(known.fingerprint())
                && !copy.verdict().supersedes(known.verdict())) {
            state.confirm(known);
            return applied(copy.generation());
        }
        if (known != null && order == Order.NEWER) {
            // The local record is outdated; another home will send the new one.
            state.dropRecord(known);
        }
        StoredInstance stored = state.upsert(known, copy.instance(), fingerprint, copy.verdict(), now);
        state.postOnly(stored, diff);
        stored.generation(copy.generation());
        stored.origin(copy.origin());
        return applied(copy.generation());
    }

    private static RecordFingerprint merged(@Nullable StoredInstance known, Order order, RecordFingerprint received) {
        if (known == null || order != Order.SAME) {
            return received;
        }
        // A node of an earlier release may have added tags. Anti-entropy then gets the fingerprint from a home.
        return received.equals(RecordFingerprint.UNKNOWN) && !known.isHome()
                ? received
                : known.fingerprint().later(received);
    }

    private ApplyOutcome removal(Change.Removal removal, Now now) {
        StoredInstance known = state.find(removal.id());
        if (known == null) {
            if (removal.generation() > state.tombstones.newest(removal.id(), now.nanos())
                    || (!removal.ended() && state.tombstones.isEnded(removal.id(), now.nanos()))) {
                state.tombstones.put(
                        removal.id(), removal.generation(), removal.ended(), removal.keptMillis(), now.nanos());
            }
            return applied(removal.generation());
        }
        if (known.generation() > removal.generation()) {
            return new ApplyOutcome(ApplyOutcome.Kind.STALE, known.generation());
        }
        boolean liveHere = removal.ended()
                && known.isHome()
                && known.generation() == removal.generation()
                && state.leftMillis(known, now) > 0;
        if (liveHere || (removal.ended() && state.persistent.isLive(known.id(), known.generation()))) {
            return new ApplyOutcome(ApplyOutcome.Kind.STALE, known.generation());
        }
        List<String> removed = recorded(known);
        state.reportDeparture(known, removal.ended(), now);
        state.drop(known, removal.generation(), removal.ended(), removal.keptMillis(), now);
        return new ApplyOutcome(ApplyOutcome.Kind.TAKEN, removal.generation(), removed);
    }

    private enum Order {
        GONE,
        OLDER,
        SAME,
        NEWER
    }

    /** Orders an incoming copy relative to the local state. */
    private Order order(@Nullable StoredInstance known, Instance instance, long generation, long origin, Now now) {
        PersistentCopy persisted = state.persistent.get(instance.id());
        if (persisted != null && generation <= persisted.generation()) {
            if (!persisted.isLive()) {
                return Order.GONE;
            }
            if (generation < persisted.generation()
                    || origin != persisted.record().orElseThrow().origin()) {
                return Order.OLDER;
            }
            if (known == null || (known.generation() == generation && known.origin() != origin)) {
                return Order.NEWER;
            }
        }
        if (known != null) {
            if (generation != known.generation()) {
                return generation < known.generation() ? Order.OLDER : Order.NEWER;
            }
            int byContent = ContentHash.compare(instance, origin, known.instance(), known.origin());
            return byContent == 0 ? Order.SAME : byContent < 0 ? Order.OLDER : Order.NEWER;
        }
        long gone = state.tombstones.newest(instance.id(), now.nanos());
        if (generation > gone) {
            return Order.NEWER;
        }
        boolean leaseMayBeLive = generation == gone && state.tombstones.isEnded(instance.id(), now.nanos());
        return leaseMayBeLive ? Order.NEWER : Order.GONE;
    }

    private ApplyOutcome rejected(Order order, InstanceId id, @Nullable StoredInstance known, Now now) {
        long newest = state.newest(id, now);
        boolean deregistered = known == null
                && order == Order.GONE
                && (newest == state.persistent.generation(id)
                        ? !state.persistent.isLive(id, newest)
                        : !state.tombstones.isEnded(id, now.nanos()));
        return new ApplyOutcome(deregistered ? ApplyOutcome.Kind.GONE : ApplyOutcome.Kind.STALE, newest);
    }

    private void mergeOverride(InstanceId id, OperatorOverride override, Now now) {
        OperatorOverride known = state.overrides.newest(id);
        if (override.version() > known.version()
                || override.weight().version() > known.weight().version()) {
            state.overrides.merge(new OverrideCopy(id, override, 0), now);
        }
    }

    private void mergeVerdict(Instance checked, HealthVerdict verdict, @Nullable StoredInstance known) {
        if (known != null && known.instance().isCheckedAs(checked)) {
            state.verdict(known, verdict);
        }
    }

    private static ApplyOutcome applied(long generation) {
        return new ApplyOutcome(ApplyOutcome.Kind.TAKEN, generation);
    }
}
