// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * What became of the leases of a heartbeat that was denied for some of them. A lease that is in none of the lists could not be
 * checked, and was not renewed.
 *
 * @param renewed leases that were renewed
 * @param denied leases outside the token's limits
 * @param unknown see {@link HeartbeatResult}
 * @param superseded see {@link HeartbeatResult}
 */
public record PartialHeartbeat(
        List<LeaseRef> renewed, List<LeaseRef> denied, List<LeaseRef> unknown, List<LeaseRef> superseded) {

    public PartialHeartbeat {
        renewed = List.copyOf(renewed);
        denied = List.copyOf(denied);
        unknown = List.copyOf(unknown);
        superseded = List.copyOf(superseded);
    }
}
