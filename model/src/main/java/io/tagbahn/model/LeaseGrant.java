// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.List;

/**
 * The registry's response to a registration.
 *
 * @param generation increases with each registration of the instance
 * @param lease how long the registration lasts without a heartbeat
 * @param heartbeat how often to send a heartbeat
 * @param copiesMade number of replicas that stored the record before this response
 * @param copiesWanted number of replicas that should store it
 * @param persistent whether the registration has no lease. If so, {@code lease} and {@code heartbeat} are zero, and the
 *     copies are those on disk
 */
public record LeaseGrant(
        InstanceId instanceId,
        long generation,
        Duration lease,
        Duration heartbeat,
        int copiesMade,
        int copiesWanted,
        List<TagWarning> warnings,
        boolean persistent) {

    public LeaseGrant {
        warnings = List.copyOf(warnings);
    }

    /** Creates the grant of a lease. */
    public LeaseGrant(
            InstanceId instanceId,
            long generation,
            Duration lease,
            Duration heartbeat,
            int copiesMade,
            int copiesWanted,
            List<TagWarning> warnings) {
        this(instanceId, generation, lease, heartbeat, copiesMade, copiesWanted, warnings, false);
    }
}
