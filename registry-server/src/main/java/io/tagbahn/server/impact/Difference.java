// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import java.util.BitSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * How the answer to a question changes. The sets hold the numbers of groups of instances, and must not be modified.
 *
 * @param failure why the question fails afterwards, as a clause; empty if it does not, or already fails
 * @param admitted the gained groups that the question excludes today
 * @param lostServices the services of which it finds no instance any longer, or only instances of weight 0
 * @param gainedServices the services of which it finds no instance today
 * @param losesLastHost whether it finds an instance to call today, and none afterwards
 */
record Difference(
        Optional<String> failure,
        BitSet lost,
        BitSet gained,
        BitSet admitted,
        Set<String> lostServices,
        Set<String> gainedServices,
        boolean losesLastHost) {
    static final Difference NONE =
            new Difference(Optional.empty(), new BitSet(), new BitSet(), new BitSet(), Set.of(), Set.of(), false);

    boolean isNone() {
        return failure.isEmpty() && lost.isEmpty() && gained.isEmpty();
    }

    /** Returns what changes in either case. */
    Difference plus(Difference other) {
        Set<String> losing = union(lostServices, other.lostServices);
        Set<String> gaining = union(gainedServices, other.gainedServices);
        gaining.removeAll(losing);
        return new Difference(
                failure.or(other::failure),
                union(lost, other.lost),
                union(gained, other.gained),
                union(admitted, other.admitted),
                losing,
                gaining,
                losesLastHost || other.losesLastHost);
    }

    private static Set<String> union(Set<String> some, Set<String> others) {
        Set<String> all = new HashSet<>(some);
        all.addAll(others);
        return all;
    }

    static BitSet union(BitSet some, BitSet others) {
        BitSet all = (BitSet) some.clone();
        all.or(others);
        return all;
    }

    static BitSet without(BitSet some, BitSet others) {
        BitSet rest = (BitSet) some.clone();
        rest.andNot(others);
        return rest;
    }
}
