// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.tagbahn.model.Instance;
import io.tagbahn.server.health.ProbeResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What makes a check of an instance. */
@FunctionalInterface
public interface Prober {

    /**
     * Makes the check that the instance has, once, and within its time-out; looking up a host name may take as long
     * again. Never blocks; the stage never fails and completes on any thread.
     */
    CompletionStage<ProbeResult> probe(Instance instance);

    /** That of a node that checks nothing, and still has to end what was found before. */
    static Prober off() {
        return instance -> CompletableFuture.completedFuture(ProbeResult.notAllowed("this node checks nothing"));
    }
}
