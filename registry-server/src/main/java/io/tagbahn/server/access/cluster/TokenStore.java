// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access.cluster;

import io.tagbahn.server.access.Token;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Persists tokens across restarts. */
public interface TokenStore {

    List<Token> load();

    /**
     * Replaces all persisted tokens. Completes with true once they are durable, or with false if the write has failed
     * and will be retried.
     */
    CompletionStage<Boolean> save(List<Token> tokens);
}
