// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable consistent-hash ring: the virtual nodes (points) of all members on a circle of 64-bit numbers.
 *
 * <p>A key belongs to the first point at or after its hash. A point is XXH64 of its index, seeded with XXH64 of the
 * member's id. A member's number of points is proportional to its weight; a change of weight only adds or removes its
 * last points, so only that share of the keys moves. Equal points are ordered by member id, in UTF-16 order, and each
 * survives the removal of the other.
 */
public final class Ring {

    /**
     * Points of a member with the default weight. Shares deviate by about 1/sqrt(points): 4.4% here, for 6 MB at 1,000
     * members. Twice the points would gain only 1.3 percentage points.
     */
    public static final int POINTS_DEFAULT = 512;

    private static final Comparator<RingMember> BY_ID = Comparator.comparing(RingMember::id);
    private static final long KEY_SEED = 0;
    private static final long MEMBER_SEED = 1;

    private final int basePoints;
    private final SortedMap<String, RingMember> byId;

    /** Sorted by id. */
    private final RingMember[] members;

    private final Points points;

    private final int zones;
    private final boolean unzoned;
    /** The share of each member, computed on first use. */
    private volatile double @Nullable [] shares;

    private Ring(int basePoints, SortedMap<String, RingMember> byId, Points points) {
        this.basePoints = basePoints;
        this.byId = byId;
        this.members = byId.values().toArray(RingMember[]::new);
        this.points = points;
        this.zones = (int) byId.values().stream()
                .map(RingMember::zone)
                .flatMap(Optional::stream)
                .distinct()
                .count();
        this.unzoned = byId.values().stream().anyMatch(member -> member.zone().isEmpty());
    }

    public static Ring empty() {
        return empty(POINTS_DEFAULT);
    }

    /**
     * Returns an empty ring.
     *
     * @param basePoints points of a member with the default weight; must be the same on all nodes
     */
    public static Ring empty(int basePoints) {
        if (basePoints < 1 || basePoints > 65_536) {
            throw new IllegalArgumentException("basePoints must be between 1 and 65536, got " + basePoints);
        }
        return new Ring(basePoints, new TreeMap<>(), Points.NONE);
    }

    /** Returns the ring of these members. */
    public static Ring of(Collection<RingMember> members) {
        return of(POINTS_DEFAULT, members);
    }

    /** Returns the ring of these members, with a custom number of points. */
    public static Ring of(int basePoints, Collection<RingMember> members) {
        return merged(empty(basePoints), byId(members));
    }

    /** Builds a ring from explicit points, to test equal points, which hashing almost never produces. */
    static Ring ofPoints(Map<String, long[]> pointsById) {
        TreeMap<String, RingMember> byId = new TreeMap<>();
        List<Points> all = new ArrayList<>();
        for (Map.Entry<String, long[]> entry : new TreeMap<>(pointsById).entrySet()) {
            all.add(Points.of(byId.size(), entry.getValue()));
            // The weight must match the number of points, so that the member counts as unchanged when others are added
            // or removed.
            int weight = entry.getValue().length * RingMember.WEIGHT_DEFAULT;
            byId.put(entry.getKey(), new RingMember(entry.getKey(), Optional.empty(), weight));
        }
        return new Ring(1, byId, Points.merged(all));
    }

    /** Returns the ring of these members, reusing the points of those that are unchanged. */
    public Ring withMembers(Collection<RingMember> newMembers) {
        SortedMap<String, RingMember> changed = byId(newMembers);
        return changed.equals(byId) ? this : merged(this, changed);
    }

    /** Returns whether the ring has exactly these members. */
    public boolean isOf(Collection<RingMember> others) {
        return byId(others).equals(byId);
    }

    private static SortedMap<String, RingMember> byId(Collection<RingMember> members) {
        TreeMap<String, RingMember> byId = new TreeMap<>();
        for (RingMember member : members) {
            if (byId.put(member.id(), member) != null) {
                throw new IllegalArgumentException("duplicate member id " + member.id());
            }
        }
        return byId;
    }

    /** Returns this ring with a member added, or with a new weight or zone for an existing member. */
    public Ring with(RingMember member) {
        if (member.equals(byId.get(member.id()))) {
            return this;
        }
        TreeMap<String, RingMember> changed = new TreeMap<>(byId);
        changed.put(member.id(), member);
        return merged(this, changed);
    }

    /** Returns this ring without a member. */
    public Ring without(String id) {
        if (!byId.containsKey(id)) {
            return this;
        }
        TreeMap<String, RingMember> changed = new TreeMap<>(byId);
        changed.remove(id);
        return merged(this, changed);
    }

    /** Reuses the points of unchanged members and merges in those of the others. */
    private static Ring merged(Ring old, SortedMap<String, RingMember> byId) {
        RingMember[] members = byId.values().toArray(RingMember[]::new);
        int[] places = new int[old.members.length];
        Arrays.fill(places, -1);
        List<Points> fresh = new ArrayList<>();
        int kept = 0;
        for (int i = 0; i < members.length; i++) {
            int count = old.pointsOf(members[i]);
            int before = Arrays.binarySearch(old.members, members[i], BY_ID);
            if (before >= 0 && old.pointsOf(old.members[before]) == count) {
                places[before] = i;
                kept += count;
            } else {
                fresh.add(Points.of(i, pointsOf(members[i].id(), count)));
            }
        }
        return new Ring(old.basePoints, byId, old.points.kept(places, kept).with(Points.merged(fresh)));
    }

    private static long[] pointsOf(String id, int count) {
        long base = XxHash64.hash(id, MEMBER_SEED);
        long[] at = new long[count];
        for (int p = 0; p < count; p++) {
            at[p] = XxHash64.hash(p, base);
        }
        return at;
    }

    private int pointsOf(RingMember member) {
        return (int) Math.max(1, Math.round((double) basePoints * member.weight() / RingMember.WEIGHT_DEFAULT));
    }

    /** Returns the members, sorted by id. */
    public List<RingMember> members() {
        return List.of(members);
    }

    public Optional<RingMember> member(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    public boolean contains(String id) {
        return byId.containsKey(id);
    }

    public boolean isEmpty() {
        return members.length == 0;
    }

    public int size() {
        return members.length;
    }

    /** Returns the number of distinct zones. */
    int zones() {
        return zones;
    }

    /** Returns whether any member has no zone. */
    boolean hasUnzoned() {
        return unzoned;
    }

    /** Returns the sorted ids of all members. */
    public Set<String> ids() {
        return Collections.unmodifiableSet(byId.keySet());
    }

    int pointCount() {
        return points.count();
    }

    RingMember memberAt(int place) {
        return members[place];
    }

    int holder(int point) {
        return points.holder(point);
    }

    /**
     * Returns a key's position on the ring. It mixes the cached {@link String#hashCode}, which hash tables need anyway,
     * because hashing the full text again would be a noticeable part of a large registration. Keys with the same hash
     * code have the same owners.
     */
    static long hash(CharSequence key) {
        return XxHash64.hash((long) key.toString().hashCode(), KEY_SEED);
    }

    /** Returns the first point at or after a hash, wrapping around. The ring must not be empty. */
    int firstPoint(long hash) {
        int first = points.firstFrom(hash);
        return first == points.count() ? 0 : first;
    }

    /**
     * Returns the fraction of the hash space, from 0 to 1, whose first owner is this member; 0 if it is not on the
     * ring.
     */
    public double share(String id) {
        RingMember member = byId.get(id);
        if (member == null) {
            return 0;
        }
        double[] known = shares;
        if (known == null) {
            known = countShares();
            shares = known;
        }
        return known[Arrays.binarySearch(members, member, BY_ID)];
    }

    private double[] countShares() {
        if (members.length == 1) {
            return new double[] {1};
        }
        double[] counted = new double[members.length];
        for (int i = 0; i < points.count(); i++) {
            // The arc from the previous point, unsigned and wrapping around.
            counted[points.holder(i)] += arc(points.at(i == 0 ? points.count() - 1 : i - 1), points.at(i));
        }
        return counted;
    }

    private static double arc(long from, long to) {
        long length = to - from;
        return ((length >>> 1) * 2.0 + (length & 1)) / 0x1p64;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Ring ring && basePoints == ring.basePoints && byId.equals(ring.byId);
    }

    @Override
    public int hashCode() {
        return 31 * basePoints + byId.hashCode();
    }

    @Override
    public String toString() {
        return "Ring" + byId.values();
    }
}
