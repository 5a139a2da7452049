// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.OptionalDouble;

/**
 * A node as the cluster's membership lists it.
 *
 * @param address the address of its public API
 * @param ringShare the fraction of the ring that it owns, from 0 to 1
 */
public record Member(
        String id,
        HostPort address,
        MemberState state,
        long incarnation,
        Locality locality,
        OptionalDouble ringShare) {}
