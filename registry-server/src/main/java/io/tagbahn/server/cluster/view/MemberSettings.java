// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import java.util.OptionalInt;

/**
 * What a member tells the others about the settings on which nodes must agree.
 *
 * @param replicas the number of owners with which it places entries; empty if that is not known
 * @param digests short hashes of its other settings; empty if it announces none
 */
public record MemberSettings(OptionalInt replicas, String digests) {

    public static final MemberSettings UNKNOWN = new MemberSettings(OptionalInt.empty(), "");

    /**
     * Returns true if the member chooses other owners than a node with this number of replicas. Different numbers are
     * harmless while both make every node an owner.
     */
    public boolean placesOtherwise(int ownReplicas, long nodes) {
        return Math.min(replicas.orElse(ownReplicas), nodes) != Math.min(ownReplicas, nodes);
    }
}
