// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.protocol.VoterSet;
import java.util.concurrent.CompletionStage;

/** Keeps the voters across restarts. */
public interface VoterStore {
    /** Returns {@link VoterSet#UNKNOWN} if none were saved. */
    VoterSet load();

    /** Queues a write. Completes once it is durable, or has failed and will be retried. */
    CompletionStage<Void> save(VoterSet voters);

    /** Returns how many other members this node knew in its last run. They stand in for voters that it has lost. */
    default int formerPeers() {
        return 0;
    }
}
