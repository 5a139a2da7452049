// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * What a home knows of leases that are about to be ended elsewhere.
 *
 * @param leftMillis what is left of each, in the order of the question; {@link #UNKNOWN} where it isn't known
 */
public record LeaseTtlResponse(ReplicaStatus node, List<Long> leftMillis) {

    public static final long UNKNOWN = -1;

    public LeaseTtlResponse {
        leftMillis = List.copyOf(leftMillis);
    }
}
