// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.MatchQuery;

/**
 * A semantic query against one node's tags in one namespace.
 *
 * @param ontologyVersion the set of ontologies that the node must use; empty to accept any
 * @param exhaustive whether the coordinator wants every match, to join or filter them. It is not sent: the response of
 *     another node must fit into a message
 */
public record MatchRequest(Namespace namespace, MatchQuery query, String ontologyVersion, boolean exhaustive) {

    /** Returns true if a node with this set of ontologies may answer. */
    public boolean accepts(OntologyVersion version) {
        return ontologyVersion.isEmpty() || version.agreesWith(ontologyVersion);
    }
}
