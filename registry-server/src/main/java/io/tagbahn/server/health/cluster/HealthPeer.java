// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.cluster;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.CheckResponse;
import java.util.concurrent.CompletionStage;

/**
 * A node, local or remote, in its role of confirming a failed health check.
 *
 * <p>Calls fail and complete as those of {@link io.tagbahn.server.cluster.replica.Replica} do.
 */
public interface HealthPeer {

    /** Probes an instance once, using the check in the node's own record of that instance. */
    CompletionStage<CheckResponse> check(InstanceId id, long deadlineNanos);
}
