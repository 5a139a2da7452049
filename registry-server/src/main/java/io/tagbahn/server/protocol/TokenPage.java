// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * A page of a node's tokens, one line of text each, in id order.
 *
 * @param digest of the node's whole set
 * @param tokens empty if the requester has the same set
 * @param more whether more tokens follow
 */
public record TokenPage(ReplicaStatus node, String digest, List<String> tokens, boolean more) {

    public TokenPage {
        tokens = List.copyOf(tokens);
    }
}
