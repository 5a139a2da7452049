// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.cluster.TokenStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A node's token file, which outlives its process. */
final class SimulatedTokenStore implements TokenStore {
    private List<Token> saved = List.of();

    @Override
    public List<Token> load() {
        return saved;
    }

    @Override
    public CompletionStage<Boolean> save(List<Token> tokens) {
        saved = tokens;
        return CompletableFuture.completedFuture(true);
    }
}
