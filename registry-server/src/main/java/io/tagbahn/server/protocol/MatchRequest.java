// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.semantics.MatchQuery;

/**
 * A semantic query against one node's tags.
 *
 * @param ontologyVersion the set of ontologies that the node must use; empty to accept any
 */
public record MatchRequest(MatchQuery query, String ontologyVersion) {

    /** Returns true if a node with this set of ontologies may answer. */
    public boolean accepts(String version) {
        return ontologyVersion.isEmpty() || ontologyVersion.equals(version);
    }
}
