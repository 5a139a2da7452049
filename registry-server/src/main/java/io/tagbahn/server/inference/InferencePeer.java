// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.server.protocol.MatchRequest;
import io.tagbahn.server.protocol.MatchResponse;
import io.tagbahn.server.store.InstanceView;
import java.util.concurrent.CompletionStage;

/**
 * A node, local or remote, in its role of matching the tags it stores.
 *
 * <p>Calls fail and complete as those of {@link io.tagbahn.server.cluster.replica.Replica} do.
 */
public interface InferencePeer {

    /** Returns the node's tags that match a query, best first. */
    CompletionStage<MatchResponse<InstanceView>> match(MatchRequest request, long deadlineNanos);
}
