// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;
import java.util.Optional;

/**
 * The heads of a node's documents, including removals.
 *
 * @param digest of all heads; equal for equal sets
 * @param heads empty if the requester sent the same digest
 * @param history what the changes up to these heads took away; empty without heads, and from an earlier release
 */
public record OntologyHeads(ReplicaStatus node, String digest, List<OntologyHead> heads, Optional<byte[]> history) {

    public OntologyHeads {
        heads = List.copyOf(heads);
    }
}
