// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

/**
 * The size of a cluster and its data.
 *
 * @param replicas owners per tag
 */
public record Setup(int nodes, int replicas, int instances, int tagsPerInstance) {

    public Setup {
        if (nodes < 1 || replicas < 1 || instances < 1 || tagsPerInstance < 1) {
            throw new IllegalArgumentException("all sizes must be at least 1, got nodes " + nodes + ", replicas "
                    + replicas + ", instances " + instances + ", tags " + tagsPerInstance);
        }
    }

    Setup withInstances(int others) {
        return new Setup(nodes, replicas, others, tagsPerInstance);
    }
}
