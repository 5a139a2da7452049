// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * An immutable snapshot of who must take part in a durable write.
 *
 * @param voters the nodes that the cluster has agreed on, whether or not they run
 * @param members the voters that have not left, and the nodes that may have become voters unknown to this node
 * @param confirmed the reachable nodes that are known to have no newer voters, including this node
 * @param caughtUp the other reachable nodes that have caught up with a majority since they started
 */
public record Quorum(Set<String> voters, Set<String> members, Set<String> confirmed, Set<String> caughtUp) {
    public Quorum {
        voters = Set.copyOf(voters);
        members = Set.copyOf(members);
        confirmed = Set.copyOf(confirmed);
        caughtUp = Set.copyOf(caughtUp);
    }

    /** Returns true if these nodes together have every acknowledged write. */
    public boolean isMajority(Collection<String> nodes) {
        return 2
                        * voters.stream()
                                .filter(voter -> confirmed.contains(voter) && nodes.contains(voter))
                                .count()
                > voters.size();
    }

    /** Returns true if these nodes may acknowledge a write. As in a joint consensus, that takes a majority of both sets. */
    public boolean allowsWrite(Collection<String> nodes) {
        return isMajority(nodes) && 2 * members.stream().filter(nodes::contains).count() > members.size();
    }

    public boolean isReachable() {
        return isMajority(confirmed);
    }

    /** Returns true if this is the only node of its cluster. */
    public boolean isOnly(String node) {
        return voters.equals(Set.of(node)) && members.equals(voters);
    }

    /** Returns the quorum in which these nodes have no vote. */
    private Quorum without(Set<String> nodes) {
        return new Quorum(minus(voters, nodes), minus(members, nodes), confirmed, caughtUp);
    }

    /** Returns the voters that this node does not reach, sorted by id. */
    public Set<String> absent() {
        return minus(voters, confirmed);
    }

    /** Omits a former member that is away and votes only to break ties. Nobody waits for it, and a majority is as large without it. */
    public Quorum withoutAbsentTieBreaker() {
        return without(minus(absent(), members));
    }

    private static Set<String> minus(Set<String> nodes, Set<String> excluded) {
        Set<String> rest = new TreeSet<>(nodes);
        rest.removeAll(excluded);
        return rest;
    }

    /** Describes too few nodes for an error message, as in "only 1 of 3 nodes". */
    public String tooFew(Collection<String> nodes) {
        Set<String> counted = isMajority(nodes) ? members : voters;
        return "only " + counted.stream().filter(nodes::contains).count() + " of " + counted.size() + " nodes";
    }

    /** Returns what an operator can do, to be appended to an error message. It is empty while a majority is reachable. */
    public String advice() {
        String absent = String.join(",", absent());
        return isReachable()
                ? ""
                : "; check the network, and start the missing nodes, or, if they are gone for good,"
                        + " restart this node with cluster.lost-nodes="
                        + absent;
    }
}
