// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * Tokens that a node knows, a line of text each, in the order of their ids.
 *
 * @param digest of all that it knows
 * @param tokens none where the asker knows the same
 * @param more whether there are some behind the last one
 */
public record TokenPage(ReplicaStatus node, String digest, List<String> tokens, boolean more) {

    public TokenPage {
        tokens = List.copyOf(tokens);
    }
}
