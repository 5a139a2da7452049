// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access.cluster;

import io.tagbahn.server.access.Token;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Where tokens outlive the process. */
public interface TokenStore {

    List<Token> load();

    /** Keeps these in place of those before; completes when they would survive the node. */
    CompletionStage<Void> keep(List<Token> tokens);
}
