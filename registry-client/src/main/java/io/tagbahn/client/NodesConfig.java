// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.config.Ranges;
import io.tagbahn.model.Locality;
import java.time.Duration;
import java.util.Objects;

/**
 * Settings that select the registry nodes to call. A value outside its range causes an
 * {@link IllegalArgumentException}.
 *
 * @param here this client's locality; nearby nodes are preferred; unknown by default
 * @param following whether to discover further nodes from the cluster membership, in addition to the configured
 *     addresses; default true
 * @param refreshEvery interval between refreshes of the node list; 1 s to 1 h, default 30 s
 * @param nodesMax maximum number of nodes to use, nearest first; the configured addresses are always used; 1 to 64,
 *     default 16
 */
public record NodesConfig(Locality here, boolean following, Duration refreshEvery, int nodesMax) {

    public NodesConfig {
        Objects.requireNonNull(here, "nodes.here");
        Ranges.check("nodes.refreshEvery", refreshEvery, Duration.ofSeconds(1), Duration.ofHours(1));
        Ranges.check("nodes.nodesMax", nodesMax, 1, 64);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static NodesConfig defaults() {
        return new NodesConfig(Locality.UNKNOWN, true, Duration.ofSeconds(30), 16);
    }

    public NodesConfig withHere(Locality newHere) {
        return new NodesConfig(newHere, following, refreshEvery, nodesMax);
    }

    /**
     * Returns a copy that uses only the configured addresses. Use it to address one specific node, or if the nodes are
     * behind a proxy.
     */
    public NodesConfig withoutFollowing() {
        return new NodesConfig(here, false, refreshEvery, nodesMax);
    }

    public NodesConfig withRefreshEvery(Duration newEvery) {
        return new NodesConfig(here, following, newEvery, nodesMax);
    }

    public NodesConfig withNodesMax(int newMax) {
        return new NodesConfig(here, following, refreshEvery, newMax);
    }
}
