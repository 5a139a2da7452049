// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.model.Match;
import io.tagbahn.server.store.InstanceView;
import java.util.List;

/**
 * The result of a semantic query.
 *
 * @param found the matches, best first
 * @param ontologyVersion identifies the set of ontologies used
 * @param degraded true if the result may be incomplete or stale
 * @param diagnostics human-readable hints
 */
public record SemanticDiscoverResult(
        List<Found> found, String ontologyVersion, boolean degraded, List<String> diagnostics) {

    /** A matching tag and its instances, nearest first if the query gave a locality. */
    public record Found(Match match, List<InstanceView> peers) {}
}
