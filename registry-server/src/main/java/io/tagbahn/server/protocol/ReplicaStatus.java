// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * The status that a node attaches to every response.
 *
 * @param ring hash of its pending ring
 * @param filled whether it is bootstrapped for that ring
 * @param holding whether self-preservation is pausing lease expiry
 * @param whole hashes of the rings for which it has complete data, which may include previous ones
 */
public record ReplicaStatus(long ring, boolean filled, boolean holding, List<Long> whole) {

    public ReplicaStatus {
        whole = List.copyOf(whole);
    }
}
