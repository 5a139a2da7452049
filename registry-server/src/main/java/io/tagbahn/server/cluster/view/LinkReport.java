// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import io.tagbahn.model.MemberState;
import io.tagbahn.server.store.ContentHash;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a member tells the others about its connections to them.
 *
 * @param withdrawn whether it has stopped serving, because it cannot exchange writes with them
 * @param unreached short hashes of the ids of running members that do not answer its calls
 */
public record LinkReport(boolean withdrawn, List<String> unreached) {

    /** The most members that a report names, so that it fits into a datagram. */
    static final int UNREACHED_MAX = 8;

    public static final LinkReport HEALTHY = new LinkReport(false, List.of());
    public static final LinkReport WITHDRAWN = new LinkReport(true, List.of());

    private static final String WITHDRAWN_TEXT = "withdrawn";

    public LinkReport {
        unreached = unreached.stream().limit(UNREACHED_MAX).toList();
    }

    public static LinkReport of(Collection<String> unreachedIds) {
        return new LinkReport(false, unreachedIds.stream().map(LinkReport::hash).toList());
    }

    private static String hash(String id) {
        return Integer.toHexString(Long.hashCode(ContentHash.of(id)));
    }

    /** Reads the result of {@link #format}. */
    public static LinkReport parse(String text) {
        return text.equals(WITHDRAWN_TEXT)
                ? WITHDRAWN
                : new LinkReport(
                        false,
                        Stream.of(text.split(","))
                                .filter(hash -> !hash.isEmpty())
                                .toList());
    }

    /** Returns the report as gossip carries it. */
    public String format() {
        return withdrawn ? WITHDRAWN_TEXT : String.join(",", unreached);
    }

    public boolean names(String id) {
        return unreached.contains(hash(id));
    }

    /** Like {@link #names}, and also true if the report had no room for the member. */
    public boolean mayName(String id) {
        return names(id) || unreached.size() == UNREACHED_MAX;
    }

    /** Returns false if a running member is of an earlier release, which keeps withdrawn members on its ring. */
    public static boolean isUnderstoodBy(List<ClusterMember> members) {
        return members.stream()
                .filter(ClusterMember::isReachable)
                .allMatch(member -> member.links().isPresent());
    }

    /** Returns the members for a node's rings: other members that have withdrawn count as dead, if all nodes will agree on that. */
    public static List<ClusterMember> applyWithdrawals(String self, List<ClusterMember> members) {
        if (!isUnderstoodBy(members)) {
            return members;
        }
        return members.stream()
                .map(member -> member.isWithdrawn()
                                && member.isReachable()
                                && !member.id().equals(self)
                        ? member.withState(MemberState.DEAD)
                        : member)
                .toList();
    }
}
