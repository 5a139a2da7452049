// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ring;

import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Zone-aware replica placement: chooses the owners of each key on a ring. Immutable and thread-safe.
 *
 * <p>The owners are distinct members. Walking clockwise from the key's hash, a first pass picks members of zones that
 * have no owner yet, until there are enough owners or no zone is left. A second pass adds the nearest remaining
 * members. A member without a zone counts as a zone of its own. The owners for k replicas are a prefix of the owners
 * for k + 1.
 */
public final class Placement {

    /** Highest replication factor, apart from {@link #ALL}. */
    public static final int REPLICAS_MAX = 64;

    /** The replication factor that makes every member an owner of every key, however many there are. */
    public static final int ALL = Integer.MAX_VALUE;

    private final Ring ring;
    private final int replicas;
    /** Interns owner lists. A small cluster has few distinct ones, so they stay in the CPU cache. */
    private final Map<List<String>, List<String>> distinct = new ConcurrentHashMap<>();

    /**
     * Allocated on the first lookup, since many rings are never queried while nodes join. The race is benign: the lists
     * are immutable, and all threads compute the same ones.
     */
    private volatile @Nullable List<String> @Nullable [] ownersByPoint;

    /**
     * Creates a placement.
     *
     * @param replicas owners per key; a ring with fewer members uses all of them
     */
    public Placement(Ring ring, int replicas) {
        checkReplicas(replicas);
        this.ring = ring;
        this.replicas = replicas;
    }

    /** @throws IllegalArgumentException if the number is not a replication factor */
    public static void checkReplicas(int replicas) {
        if (replicas != ALL && (replicas < 1 || replicas > REPLICAS_MAX)) {
            throw new IllegalArgumentException("replicas must be between 1 and " + REPLICAS_MAX + ", got " + replicas);
        }
    }

    /** Returns a replication factor as users write it. */
    public static String format(int replicas) {
        return replicas == ALL ? "all" : Integer.toString(replicas);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // generic array creation
    private static @Nullable List<String>[] lists(int count) {
        return new List[count];
    }

    public Ring ring() {
        return ring;
    }

    public int replicas() {
        return replicas;
    }

    /** Returns the ids of a key's owners in preference order; empty if the ring is empty. */
    public List<String> owners(CharSequence key) {
        if (ring.isEmpty()) {
            return List.of();
        }
        return ownersAt(ring.firstPoint(Ring.hash(key)));
    }

    /** Returns the owners of the arc that ends at a point, computing them on first use. */
    private List<String> ownersAt(int point) {
        @Nullable List<String>[] byPoint = ownersByPoint;
        if (byPoint == null) {
            byPoint = lists(ring.pointCount());
            ownersByPoint = byPoint;
        }
        List<String> known = byPoint[point];
        if (known == null) {
            int[] places = places(point);
            String[] ids = new String[places.length];
            for (int i = 0; i < ids.length; i++) {
                ids[i] = ring.memberAt(places[i]).id();
            }
            known = distinct.computeIfAbsent(List.of(ids), Function.identity());
            byPoint[point] = known;
        }
        return known;
    }

    /** Returns whether every member owns every key, as in small clusters. */
    public boolean isFullyReplicated() {
        return replicas >= ring.size();
    }

    /** Returns whether a member owns here every key that it owns in the other placement. */
    public boolean includesShare(String id, Placement other) {
        return ring.contains(id)
                && (replicas >= other.replicas || isFullyReplicated())
                && other.ring.members().containsAll(ring.members());
    }

    /** Returns whether a member is among the owners of a key. */
    public boolean owns(String id, CharSequence key) {
        if (isFullyReplicated()) {
            return ring.contains(id);
        }
        return !ring.isEmpty() && ownersAt(ring.firstPoint(Ring.hash(key))).contains(id);
    }

    /** Returns the member indexes of the owners of the arc that ends at a point. */
    private int[] places(int first) {
        int[] chosen = new int[Math.min(replicas, ring.size())];
        int count = 0;
        int points = ring.pointCount();
        int zonesLeft = ring.zones();
        // Without zones, skip the first pass.
        boolean hasZones = zonesLeft > 0;
        for (int pass = hasZones ? 0 : 1; pass < 2 && count < chosen.length; pass++) {
            for (int i = 0; i < points && count < chosen.length; i++) {
                int place = ring.holder(first + i < points ? first + i : first + i - points);
                if (contains(chosen, count, place)) {
                    continue;
                }
                if (pass == 1) {
                    chosen[count++] = place;
                } else if (!zoneTaken(chosen, count, place)) {
                    chosen[count++] = place;
                    if (ring.memberAt(place).zone().isPresent() && --zonesLeft == 0 && !ring.hasUnzoned()) {
                        break;
                    }
                }
            }
        }
        return chosen;
    }

    private static boolean contains(int[] chosen, int count, int place) {
        for (int i = 0; i < count; i++) {
            if (chosen[i] == place) {
                return true;
            }
        }
        return false;
    }

    private boolean zoneTaken(int[] chosen, int count, int place) {
        RingMember member = ring.memberAt(place);
        if (member.zone().isEmpty()) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if (ring.memberAt(chosen[i]).zone().equals(member.zone())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether every key has an owner among these members. */
    public boolean coversAll(Set<String> usable) {
        if (isFullyReplicated()) {
            return ring.isEmpty() || usable.stream().anyMatch(ring::contains);
        }
        for (int point = 0; point < ring.pointCount(); point++) {
            boolean covered = false;
            for (int place : places(point)) {
                covered |= usable.contains(ring.memberAt(place).id());
            }
            if (!covered) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns a small set of members that together own every key, for scatter-gather queries (greedy set cover). Almost
     * any k members share some key, so the result has about n - k + 1 of n members for k replicas.
     *
     * @param usable ids of the members that may be queried; keys that none of them owns stay uncovered
     * @param preferred ids of the members that win ties
     */
    public Set<String> cover(Set<String> usable, Set<String> preferred) {
        int points = ring.pointCount();
        BitSet[] owned = new BitSet[ring.size()];
        for (int i = 0; i < owned.length; i++) {
            owned[i] = new BitSet(points);
        }
        if (isFullyReplicated()) {
            Arrays.stream(owned).forEach(all -> all.set(0, points));
        } else {
            for (int point = 0; point < points; point++) {
                for (int place : places(point)) {
                    owned[place].set(point);
                }
            }
        }
        BitSet missing = new BitSet(points);
        missing.set(0, points);
        Set<String> cover = new LinkedHashSet<>();
        int[] gains = new int[owned.length];
        Arrays.fill(gains, Integer.MAX_VALUE);
        while (!missing.isEmpty()) {
            int best = bestCandidate(owned, missing, gains, usable, preferred);
            if (best < 0) {
                break;
            }
            cover.add(ring.memberAt(best).id());
            missing.andNot(owned[best]);
            gains[best] = 0;
        }
        return cover;
    }

    /**
     * Lazy greedy step: gains only shrink as the cover grows, so a member whose last gain is below the best is skipped.
     */
    private int bestCandidate(BitSet[] owned, BitSet missing, int[] gains, Set<String> usable, Set<String> preferred) {
        int best = -1;
        for (int i = 0; i < owned.length; i++) {
            String id = ring.memberAt(i).id();
            if (gains[i] == 0 || !usable.contains(id) || (best >= 0 && gains[i] < gains[best])) {
                continue;
            }
            BitSet gain = (BitSet) owned[i].clone();
            gain.and(missing);
            gains[i] = gain.cardinality();
            boolean preferredToBest = best >= 0
                    && gains[i] == gains[best]
                    && preferred.contains(id)
                    && !preferred.contains(ring.memberAt(best).id());
            if (gains[i] > 0 && (best < 0 || gains[i] > gains[best] || preferredToBest)) {
                best = i;
            }
        }
        return best;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Placement placement
                        && replicas == placement.replicas
                        && ring.equals(placement.ring));
    }

    @Override
    public int hashCode() {
        return 31 * replicas + ring.hashCode();
    }

    @Override
    public String toString() {
        return format(replicas) + " of " + ring;
    }
}
