// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * The leases that a heartbeat did not renew.
 *
 * @param unknown leases that the registry does not know; register these instances again with all their tags
 * @param superseded leases replaced by a newer registration of the same instance id, made by another process
 */
public record HeartbeatResult(List<LeaseRef> unknown, List<LeaseRef> superseded) {

    public HeartbeatResult {
        unknown = List.copyOf(unknown);
        superseded = List.copyOf(superseded);
    }
}
