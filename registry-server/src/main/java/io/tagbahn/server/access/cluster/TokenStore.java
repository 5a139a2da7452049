// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access.cluster;

import io.tagbahn.server.access.Token;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Persists tokens across restarts. */
public interface TokenStore {

    List<Token> load();

    /** Replaces all persisted tokens. Completes once they are durable. */
    CompletionStage<Void> save(List<Token> tokens);
}
