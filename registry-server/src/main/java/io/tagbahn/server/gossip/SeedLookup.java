// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.tagbahn.model.HostPort;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Resolves the public addresses of seeds to their gossip addresses. */
@FunctionalInterface
public interface SeedLookup {

    /**
     * Queries seeds.
     *
     * @param seeds public addresses, as {@code HOST:PORT}
     * @return the gossip addresses of the seeds that responded, by seed; never fails
     */
    CompletionStage<Map<String, HostPort>> find(List<String> seeds);
}
