// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * The status that a node attaches to every response.
 *
 * @param ring hash of its pending ring
 * @param bootstrapped whether it is bootstrapped for that ring
 * @param selfPreserving whether self-preservation is pausing lease expiry
 * @param completeRings hashes of the rings for which it has complete data, which may include previous ones
 */
public record ReplicaStatus(long ring, boolean bootstrapped, boolean selfPreserving, List<Long> completeRings) {

    public ReplicaStatus {
        completeRings = List.copyOf(completeRings);
    }
}
