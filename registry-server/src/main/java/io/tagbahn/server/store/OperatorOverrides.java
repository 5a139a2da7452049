// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.HeapShare;
import io.tagbahn.server.limits.SharedLimit;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideChange;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.WeightOverride;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The status and weight overrides of the whole cluster: a last-writer-wins map that every node keeps in full. Confined to the
 * store's writer, except for {@link #active}.
 *
 * <p>A cleared override stays as a tombstone, so that a node which missed the clearing cannot restore it. Tombstones
 * are bounded by number, not by age, because a node may be away for any time.
 */
public final class OperatorOverrides {

    /** The number of tombstones kept, newest first. It is not a setting, because all nodes must keep the same ones. */
    public static final int CLEARED_MAX = 10_000;

    private static final String LIMIT_SETTING = "limits.operator-statuses";

    /** The memory of an override apart from its text: its objects here, and those with which it is saved. */
    private static final int OVERRIDE_BYTES = 512;

    /** The text is also in the copy of its file, and in the next version of that file while it is written. */
    private static final int BYTES_PER_TEXT_BYTE = 4;

    /** Caps the absence that a file or another node reports, so that it fits into nanoseconds. */
    private static final long ABSENT_MILLIS_MAX = Duration.ofDays(3_650).toMillis();

    private static final Comparator<Entry> OLDEST_FIRST = Comparator.comparingLong(
                    (Entry entry) -> entry.override().latestVersion())
            .thenComparing(Entry::id);

    /** A namespace loses a tombstone only while no other has more. The outcome does not depend on the order of merges. */
    private static final Comparator<NavigableSet<Entry>> EVICTION_ORDER = Comparator.comparingInt(
                    (NavigableSet<Entry> tombstones) -> -tombstones.size())
            .thenComparing(NavigableSet::first, OLDEST_FIRST);

    /** @param seenNanos when the instance was last known to be registered; irrelevant while it is stored here */
    private record Entry(InstanceId id, OperatorOverride override, long seenNanos) {

        boolean isCleared() {
            return !override.isInEffect();
        }

        long bytes() {
            return bytesOf(id, override);
        }

        long hash() {
            long hash = ContentHash.mixed(ContentHash.of(id.value()), override.version());
            hash = ContentHash.mixed(hash, ContentHash.of(override.status() + override.reason()));
            WeightOverride weight = override.weight();
            if (weight.version() == 0) {
                return hash; // as in the releases that have no weight overrides
            }
            hash = ContentHash.mixed(
                    ContentHash.mixed(hash, weight.version()), weight.value().orElse(-1));
            return ContentHash.mixed(hash, ContentHash.of(weight.reason()));
        }
    }

    /**
     * Memory that evictions have freed in a namespace, and that no write has taken yet. A write may take it even if stored or
     * replicated overrides exceed the limit, because it would otherwise evict the whole excess.
     */
    private record Room(Namespace namespace, long bytes) {

        static final Room NONE = new Room(Namespace.DEFAULT, 0);

        long bytesIn(Namespace other) {
            return namespace.equals(other) ? bytes : 0;
        }
    }

    private final NavigableMap<InstanceId, Entry> entries = new TreeMap<>();

    /** The overrides in effect, for readers on other threads. */
    private final Map<InstanceId, OperatorOverride> active = new ConcurrentHashMap<>();
    /** The tombstones of each namespace that has any, oldest first. */
    private final Map<Namespace, NavigableSet<Entry>> cleared = new HashMap<>();
    /** The number of overrides in effect in each namespace that has any. */
    private final Map<Namespace, Integer> inEffect = new HashMap<>();

    private final SharedLimit memory = new SharedLimit(HeapShare.OVERRIDES.bytesMax());
    private final int countMax;
    private final Predicate<InstanceId> isStored;
    private final Consumer<InstanceId> listener;
    private Room evicted = Room.NONE;
    private int clearedCount;
    private long digest;
    private long changes;
    private long sightings;

    /**
     * @param countMax the most overrides in effect in one namespace
     * @param isStored whether this node stores a registration of the instance
     * @param listener receives each instance whose override has changed
     */
    OperatorOverrides(int countMax, Predicate<InstanceId> isStored, Consumer<InstanceId> listener) {
        this.countMax = countMax;
        this.isStored = isStored;
        this.listener = listener;
    }

    /** Returns a hash that is equal on nodes with the same overrides and tombstones. */
    public long digest() {
        return digest;
    }

    /** Increases whenever an override is set or cleared. */
    public long changes() {
        return changes;
    }

    /** Increases whenever the time changes at which an instance with an override was last seen. */
    public long sightings() {
        return sightings;
    }

    /** Returns an instance's override if it is in effect. Thread-safe. */
    public Optional<OperatorOverride> active(InstanceId id) {
        return Optional.ofNullable(active.get(id));
    }

    /** Returns true if the service of any override in effect is unknown. */
    public boolean lacksServices() {
        return active.values().stream()
                .anyMatch(override -> override.latestService().isEmpty());
    }

    /** Returns the newest override, with status UP if it was cleared. */
    public OperatorOverride newest(InstanceId id) {
        Entry entry = entries.get(id);
        return entry == null ? OperatorOverride.NONE : entry.override();
    }

    /**
     * Checks that an instance which is not registered may get this change. Clearing twice is allowed, so that a caller
     * can repeat a call that failed halfway.
     *
     * @param newest the instance's current override
     * @throws NotFound if it may not
     */
    public static void checkUnregistered(OverrideChange change, OperatorOverride newest) {
        if (newest.latestVersion() == 0 || (!newest.isInEffect() && change.sets())) {
            throw new NotFound("instance " + change.id() + " is not registered");
        }
    }

    /**
     * Checks the limit before a client's write. Copies are exempt: a node that dropped one would return a drained
     * instance.
     *
     * @throws InvalidArgument if the write would exceed the limit on the number or the memory of overrides
     */
    public void checkLimit(OverrideChange change) {
        InstanceId id = change.id();
        boolean adds = change.sets() && !newest(id).isInEffect();
        if (adds && inEffect.getOrDefault(StoreKeys.namespace(id), 0) >= countMax) {
            throw new InvalidArgument(
                            "instanceId",
                            "the limit of " + countMax
                                    + " status overrides is reached in this namespace; set some instances"
                                    + " back to UP and clear their weights, or raise " + LIMIT_SETTING)
                    .dueTo(ErrorCause.OVERRIDE_LIMIT);
        }
        if (change.sets()) {
            checkMemory(change);
        }
    }

    private void checkMemory(OverrideChange change) {
        InstanceId id = change.id();
        Namespace namespace = StoreKeys.namespace(id);
        OperatorOverride known = newest(id);
        long growth = bytesOf(id, known.merge(change.at(known.latestVersion() + 1))) - bytesOf(id, known);
        if (growth > evicted.bytesIn(namespace) && !memory.allows(namespace, growth)) {
            throw new InvalidArgument(
                            "instanceId",
                            "overrides have reached their limit of " + HeapShare.OVERRIDES.describe()
                                    + "; set some instances back to UP and clear their weights, or raise the heap with -Xmx")
                    .dueTo(ErrorCause.OVERRIDE_LIMIT);
        }
    }

    /** Leaves out the service, which a client's write does not name, and tombstones, which have their own limit. */
    private static long bytesOf(InstanceId id, OperatorOverride override) {
        WeightOverride weight = override.weight();
        long textBytes = (long) Utf8.length(id.value())
                + Utf8.length(override.reason())
                + Utf8.length(override.author())
                + Utf8.length(weight.reason())
                + Utf8.length(weight.author());
        return override.isInEffect() ? OVERRIDE_BYTES + BYTES_PER_TEXT_BYTE * textBytes : 0;
    }

    /** Clears an instance's override to make room for another one in its namespace. */
    public void evict(InstanceId id, Now now) {
        Namespace namespace = StoreKeys.namespace(id);
        OperatorOverride known = newest(id);
        merge(new OverrideCopy(id, known.cleared(0), 0), now);
        evicted = new Room(namespace, evicted.bytesIn(namespace) + bytesOf(id, known));
    }

    /** Returns true for the error of {@link #checkLimit}. */
    public static boolean isLimitReached(Throwable error) {
        return error instanceof InvalidArgument invalid && invalid.isDueTo(ErrorCause.OVERRIDE_LIMIT);
    }

    /** Stores each part of a copy unless a newer one is known. Of equal copies, the shorter absence counts. */
    public void merge(OverrideCopy copy, Now now) {
        InstanceId id = copy.id();
        OperatorOverride override = copy.override().status() == InstanceStatus.UP
                ? new OperatorOverride(InstanceStatus.UP, "", copy.override().version())
                        .withWeight(copy.override().weight())
                : copy.override();
        long absentMillis = Math.max(0, Math.min(ABSENT_MILLIS_MAX, copy.absentMillis()));
        long seenNanos = now.nanos() - Duration.ofMillis(absentMillis).toNanos();
        OperatorOverride known = newest(id);
        if (override.sharesWriteWith(known)) {
            seen(id, seenNanos);
            seenNanos = Objects.requireNonNull(entries.get(id)).seenNanos();
        }
        OperatorOverride merged = known.merge(override);
        if (!merged.equals(known)) {
            put(new Entry(id, merged, seenNanos));
        }
    }

    private void put(Entry entry) {
        long growth = entry.bytes() - bytesOf(entry.id(), newest(entry.id()));
        remove(entry.id());
        entries.put(entry.id(), entry);
        digest += entry.hash();
        changes++;
        Namespace namespace = StoreKeys.namespace(entry.id());
        memory.add(namespace, growth);
        if (growth > 0 && evicted.bytesIn(namespace) > 0) {
            evicted = new Room(namespace, Math.max(0, evicted.bytes() - growth));
        }
        if (entry.isCleared()) {
            cleared.computeIfAbsent(namespace, first -> new TreeSet<>(OLDEST_FIRST))
                    .add(entry);
            clearedCount++;
            active.remove(entry.id());
        } else {
            inEffect.merge(namespace, 1, Integer::sum);
            active.put(entry.id(), entry.override());
        }
        listener.accept(entry.id());
        if (clearedCount > CLEARED_MAX) {
            InstanceId oldest =
                    Collections.min(cleared.values(), EVICTION_ORDER).first().id();
            remove(oldest);
            listener.accept(oldest);
        }
    }

    private void remove(InstanceId id) {
        Entry entry = entries.remove(id);
        if (entry == null) {
            return;
        }
        digest -= entry.hash();
        if (entry.isCleared()) {
            cleared.computeIfPresent(
                    StoreKeys.namespace(id), (same, rest) -> rest.remove(entry) && rest.isEmpty() ? null : rest);
            clearedCount--;
        } else {
            inEffect.computeIfPresent(StoreKeys.namespace(id), (same, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Records that an instance was registered at this time. */
    void seen(InstanceId id, long nanos) {
        Entry entry = entries.get(id);
        if (entry != null && !entry.isCleared() && nanos - entry.seenNanos() >= 0) {
            entries.put(id, new Entry(id, entry.override(), nanos));
            sightings++;
        }
    }

    private long absentMillis(Entry entry, Now now) {
        return entry.isCleared() || isStored.test(entry.id())
                ? 0
                : Duration.ofNanos(now.nanos() - entry.seenNanos()).toMillis();
    }

    /** Visits the overrides and tombstones in the order of their ids, until the visitor returns false. */
    public void visit(Optional<InstanceId> after, Now now, Predicate<OverrideCopy> visitor) {
        for (Entry entry :
                after.map(id -> entries.tailMap(id, false)).orElse(entries).values()) {
            if (!visitor.test(new OverrideCopy(entry.id(), entry.override(), absentMillis(entry, now)))) {
                return;
            }
        }
    }

    /** Like {@link #visit(Optional, Now, Predicate)}, for one namespace. It reads nothing of the others. */
    public void visit(Namespace namespace, Optional<InstanceId> after, Now now, Predicate<OverrideCopy> visitor) {
        new IdRange(namespace)
                .visit(
                        entries,
                        after,
                        entry ->
                                visitor.test(new OverrideCopy(entry.id(), entry.override(), absentMillis(entry, now))));
    }

    /** Returns the overrides whose instances have been absent for longer than this. */
    public List<OverrideCopy> absentFor(Duration time, Now now) {
        List<OverrideCopy> absent = new ArrayList<>();
        visit(Optional.empty(), now, copy -> {
            if (copy.absentMillis() > time.toMillis()) {
                absent.add(copy);
            }
            return true;
        });
        return absent;
    }

    /** Returns all overrides and tombstones, to be persisted. */
    public List<OperatorStatus> snapshot(Now now) {
        List<OperatorStatus> all = new ArrayList<>(entries.size());
        for (Entry entry : entries.values()) {
            OperatorOverride override = entry.override();
            OptionalLong goneSince = entry.isCleared() || isStored.test(entry.id())
                    ? OptionalLong.empty()
                    : OptionalLong.of(now.epochMillis() - absentMillis(entry, now));
            all.add(new OperatorStatus(
                    entry.id(),
                    override.status(),
                    override.reason(),
                    override.version(),
                    goneSince,
                    override.author(),
                    override.service(),
                    override.weight()));
        }
        return all;
    }

    /** Loads a snapshot. Instances that were registered when it was taken count as last seen now. */
    public void restore(List<OperatorStatus> persisted, Now now) {
        for (OperatorStatus saved : persisted) {
            long absentMillis = now.epochMillis() - saved.goneSinceEpochMillis().orElse(now.epochMillis());
            OperatorOverride override = new OperatorOverride(
                    saved.status(), saved.reason(), saved.version(), saved.author(), saved.service(), saved.weight());
            merge(new OverrideCopy(saved.id(), override, absentMillis), now);
        }
    }
}
