// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * The differences that an anti-entropy comparison found.
 *
 * @param buckets the buckets whose hashes differ
 * @param digests the node's per-instance digests in those buckets
 */
public record CompareResponse(ReplicaStatus node, List<Integer> buckets, List<InstanceDigest> digests) {

    public CompareResponse {
        buckets = List.copyOf(buckets);
        digests = List.copyOf(digests);
    }
}
