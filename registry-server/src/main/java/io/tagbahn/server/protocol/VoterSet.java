// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InvalidArgument;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nodes of which a durable write needs a majority.
 *
 * @param version rises with every change; 0 if the voters are not known yet
 * @param members sorted by id
 * @param tieBreaker a former member that still votes, because the number of members is even. That costs nothing while it is
 *     away, since a majority of three is as large as one of two, and it can complete a majority if it returns.
 */
public record VoterSet(long version, List<String> members, Optional<String> tieBreaker) {
    public static final VoterSet UNKNOWN = new VoterSet(0, List.of(), Optional.empty());

    /** Any fixed order would do for equal versions. Fewer members come last, so that a node's resignation holds. */
    private static final Comparator<VoterSet> AGE = Comparator.comparingLong(VoterSet::version)
            .thenComparingInt(set -> -set.members().size())
            .thenComparing(VoterSet::toString);

    /** @throws InvalidArgument if the version does not fit the members */
    public VoterSet {
        members = members.stream().distinct().sorted().toList();
        if (version < 0 || (version == 0) != members.isEmpty()) {
            throw new InvalidArgument("voters", "version " + version + " does not fit the members " + members);
        }
    }

    /** Returns a cluster's first voters. A node that started alone by mistake gets a lower version than any cluster. */
    public static VoterSet first(Collection<String> members) {
        return new VoterSet(members.size(), List.copyOf(members), Optional.empty());
    }

    public boolean isKnown() {
        return version > 0;
    }

    /** Returns the members and the tie-breaker, sorted by id. */
    public Set<String> voters() {
        Set<String> voters = new TreeSet<>(members);
        tieBreaker.ifPresent(voters::add);
        return voters;
    }

    /** Returns the next version, or this one if the members are the same or there would be none. */
    public VoterSet withMembers(Set<String> next) {
        if (next.isEmpty() || next.equals(Set.copyOf(members))) {
            return this;
        }
        Optional<String> former = Stream.concat(members.stream(), tieBreaker.stream())
                .filter(node -> next.size() % 2 == 0 && !next.contains(node))
                .findFirst();
        return new VoterSet(version + 1, List.copyOf(next), former);
    }

    public boolean supersedes(VoterSet other) {
        return !equals(other) && AGE.compare(this, other) > 0; // a tie would format both sets
    }
}
