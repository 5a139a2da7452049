// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * Where what a node holds differs from what it should.
 *
 * @param buckets that differ
 * @param holdings what it holds in them
 */
public record CompareResponse(ReplicaStatus node, List<Integer> buckets, List<InstanceDigest> holdings) {

    public CompareResponse {
        buckets = List.copyOf(buckets);
        holdings = List.copyOf(holdings);
    }
}
