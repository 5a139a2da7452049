// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.tagbahn.model.Instance;
import io.tagbahn.server.health.ProbeResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Probes the health of an instance. */
@FunctionalInterface
public interface Prober {

    /**
     * Runs the instance's check once, within its timeout. Resolving a host name may take up to the same time in
     * addition. Never blocks. The stage never fails and may complete on any thread.
     */
    CompletionStage<ProbeResult> probe(Instance instance);

    /** Returns the prober for a node with health checks disabled. Its results still clear earlier failing verdicts. */
    static Prober off() {
        return instance ->
                CompletableFuture.completedFuture(ProbeResult.notAllowed("health checks are disabled on this node"));
    }
}
