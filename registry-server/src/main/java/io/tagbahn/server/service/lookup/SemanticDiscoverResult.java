// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Match;
import io.tagbahn.server.store.InstanceView;
import java.util.List;

/**
 * The result of a semantic query.
 *
 * @param found the matches, best first
 * @param ontologyVersion identifies the set of ontologies used
 * @param diagnostics human-readable hints
 */
public record SemanticDiscoverResult(
        List<Found> found, String ontologyVersion, DegradedReason degradedReason, List<String> diagnostics)
        implements Degradable {

    /** A matching tag and its instances, nearest first if the query gave a locality. */
    public record Found(Match match, List<InstanceView> peers) {}
}
