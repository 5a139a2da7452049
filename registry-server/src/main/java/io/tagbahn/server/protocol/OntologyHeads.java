// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * The heads of a node's documents, including removals.
 *
 * @param digest of all heads; equal for equal sets
 * @param heads empty if the requester sent the same digest
 */
public record OntologyHeads(ReplicaStatus node, String digest, List<OntologyHead> heads) {

    public OntologyHeads {
        heads = List.copyOf(heads);
    }
}
