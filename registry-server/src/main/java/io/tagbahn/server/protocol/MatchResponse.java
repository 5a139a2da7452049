// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Match;
import java.util.List;

/**
 * A node's response to a semantic query.
 *
 * @param <P> the representation of an instance
 * @param ontologyVersion the node's set of ontologies; if it is not the requested one, the lists are empty
 * @param found best first
 * @param diagnostics human-readable hints
 * @param nearMisses the diagnostics that apply only if no node found anything
 */
public record MatchResponse<P>(
        ReplicaStatus node,
        OntologyVersion ontologyVersion,
        List<Found<P>> found,
        List<String> diagnostics,
        List<String> nearMisses,
        RetaggedInstances retagged) {

    /** Returns this response with the times of the receiver's clock. */
    public MatchResponse<P> receivedAt(long nowNanos) {
        return retagged.isEmpty()
                ? this
                : new MatchResponse<>(
                        node, ontologyVersion, found, diagnostics, nearMisses, retagged.receivedAt(nowNanos));
    }

    /**
     * A matching tag in its plain spelling, and its instances as they are stored.
     *
     * @param complete false if the node's data for this tag may be incomplete
     */
    public record Found<P>(Match match, List<P> peers, boolean complete) {}
}
