// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.cluster;

import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.protocol.CheckResponse;
import io.tagbahn.server.protocol.CheckStatus;
import java.util.concurrent.CompletionStage;

/**
 * A node, local or remote, in its role of confirming a failed health check and receiving reports.
 *
 * <p>Calls fail and complete as those of {@link io.tagbahn.server.cluster.replica.Replica} do.
 */
public interface HealthPeer {

    /**
     * Probes an instance once, using the check in the node's own record of that instance. A TTL check passes if the node
     * received a report within the TTL.
     */
    CompletionStage<CheckResponse> check(CheckKey key, long deadlineNanos);

    /** Delivers the report of a TTL check. Completes with false if the node has no such check. */
    CompletionStage<Boolean> report(CheckKey key, CheckStatus status, String output, long deadlineNanos);
}
