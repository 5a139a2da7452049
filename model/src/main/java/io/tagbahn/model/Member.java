// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A node as the cluster's membership lists it.
 *
 * @param address the address of its public API
 * @param ringShare the fraction of the ring that it owns, from 0 to 1
 * @param commit the commit that it was built from; empty if it does not announce one
 * @param replicas the number of replicas that it uses, or {@code all}; empty if that is not known
 * @param requestedReplicas its value of {@code cluster.replicas}, which applies once every member has the same; empty if
 *     that is not known
 */
public record Member(
        String id,
        HostPort address,
        MemberState state,
        long incarnation,
        Locality locality,
        OptionalDouble ringShare,
        Optional<String> commit,
        Optional<String> replicas,
        Optional<String> requestedReplicas) {

    /** Creates a member whose numbers of replicas are unknown. */
    public Member(
            String id,
            HostPort address,
            MemberState state,
            long incarnation,
            Locality locality,
            OptionalDouble ringShare,
            Optional<String> commit) {
        this(id, address, state, incarnation, locality, ringShare, commit, Optional.empty(), Optional.empty());
    }
}
