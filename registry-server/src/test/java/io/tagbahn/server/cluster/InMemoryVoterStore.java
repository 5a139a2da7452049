// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.server.cluster.ownership.VoterStore;
import io.tagbahn.server.protocol.VoterSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A node's file of voters, which outlives its process. */
public final class InMemoryVoterStore implements VoterStore {
    private VoterSet saved = VoterSet.UNKNOWN;

    @Override
    public VoterSet load() {
        return saved;
    }

    @Override
    public CompletionStage<Void> save(VoterSet voters) {
        saved = voters;
        return CompletableFuture.completedFuture(null);
    }
}
