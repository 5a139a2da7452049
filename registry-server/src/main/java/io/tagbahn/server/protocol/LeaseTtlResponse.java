// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * A home's remaining times for leases that are about to expire on another home.
 *
 * @param leftMillis in request order; {@link #UNKNOWN} for a lease that the home does not have
 */
public record LeaseTtlResponse(ReplicaStatus node, List<Long> leftMillis) {

    public static final long UNKNOWN = -1;

    public LeaseTtlResponse {
        leftMillis = List.copyOf(leftMillis);
    }
}
