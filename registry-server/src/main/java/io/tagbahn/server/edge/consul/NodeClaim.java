// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * How much an instance's description of its node counts, strongest first.
 *
 * <p>A node has no record of its own. Each instance on it carries an address and metadata, and the strongest claim gives
 * those of the node. A limited token may name any node, so its claim is fixed when it registers, by comparing it with the
 * instances outside its limits. Refusing a different description instead would let the first caller lock others out.
 */
enum NodeClaim {
    /** Registered with an unlimited token. */
    FULL,
    /** No instance outside the token's limits describes the node differently. */
    AGREED,
    /** Only the node's metadata differs. */
    SAME_ADDRESS,
    /** Registered through another API, which describes no nodes. */
    IMPLIED,
    /** The address differs, so the description applies only to the instance's own entries. */
    CONTESTED;

    /** If a node is named after an address, that address is right. */
    private static final Comparator<ConsulInstance> BY_STRENGTH = Comparator.comparing(
                    (ConsulInstance instance) -> !instance.isNodeNamedAfterAddress())
            .thenComparing(ConsulInstance::nodeClaim);

    /** Puts first the instance that describes a node. */
    static final Comparator<ConsulInstance> STRONGEST_FIRST =
            BY_STRENGTH.thenComparing(instance -> instance.instance().id());

    /**
     * Returns the instance that describes a node after the one that did so has changed or gone. No other instance is stronger
     * than that one was, so the search ends at the first that is as strong.
     *
     * @param remaining the instances on the node, sorted by id
     */
    static Optional<ConsulInstance> successor(ConsulInstance former, Collection<ConsulInstance> remaining) {
        return remaining.stream()
                .filter(each -> BY_STRENGTH.compare(each, former) <= 0)
                .findFirst()
                .or(() -> remaining.stream().min(STRONGEST_FIRST));
    }

    /**
     * Returns the claim of a registration with a limited token.
     *
     * @param neighbours the instances on the node
     * @param earlier the claim that the instance has on this node already
     */
    static NodeClaim of(
            ConsulNode described,
            Collection<ConsulInstance> neighbours,
            Optional<NodeClaim> earlier,
            Predicate<ConsulInstance> isOwn) {
        // An instance does not lose its place to those that came later.
        NodeClaim weakestRival = earlier.filter(claim -> claim.compareTo(IMPLIED) < 0)
                .map(claim -> claim == FULL ? AGREED : claim)
                .orElse(IMPLIED);
        Optional<ConsulInstance> rival = neighbours.stream()
                .filter(other -> other.nodeClaim().compareTo(weakestRival) <= 0)
                .sorted(STRONGEST_FIRST)
                .filter(isOwn.negate())
                .findFirst();
        return rival.map(other -> against(described, other)).orElse(AGREED);
    }

    private static NodeClaim against(ConsulNode described, ConsulInstance rival) {
        if (!described.address().toString().equals(rival.nodeAddress())) {
            return CONTESTED;
        }
        return described.hasDetailsOf(rival) ? AGREED : SAME_ADDRESS;
    }

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Reads a stored claim. One that this release does not know counts least. */
    static NodeClaim parse(String text) {
        for (NodeClaim claim : values()) {
            if (claim.text().equals(text)) {
                return claim;
            }
        }
        return CONTESTED;
    }
}
