// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Match;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.protocol.RetaggedInstances;
import io.tagbahn.server.store.InstanceView;
import java.util.List;
import java.util.Set;

/**
 * The result of a semantic query across the cluster.
 *
 * @param found best first, up to the query's limit
 * @param ontologyVersion the set of ontologies that was used
 * @param diagnostics human-readable hints
 * @param nodes the nodes that supplied the result
 */
public record PatternLookupResult(
        List<Found> found,
        String ontologyVersion,
        DegradedReason degradedReason,
        List<String> diagnostics,
        Set<String> nodes,
        RetaggedInstances retagged)
        implements Degradable {

    public PatternLookupResult(
            List<Found> found,
            String ontologyVersion,
            DegradedReason degradedReason,
            List<String> diagnostics,
            Set<String> nodes) {
        this(found, ontologyVersion, degradedReason, diagnostics, nodes, RetaggedInstances.NONE);
    }

    /** A matching tag and its instances, of which there is at least one. */
    public record Found(Match match, List<InstanceView> peers) {}

    PatternLookupResult withDiagnostic(Diagnostic diagnostic) {
        Diagnostics all = Diagnostics.from(diagnostics).plus(diagnostic);
        return new PatternLookupResult(found, ontologyVersion, degradedReason, all, nodes, retagged);
    }

    /** Returns this result for a client, which is incomplete if it came from nodes that may be missing writes. */
    public PatternLookupResult marked(Isolation isolation) {
        return isolation.affects(nodes)
                ? new PatternLookupResult(
                        found, ontologyVersion, DegradedReason.INCOMPLETE, diagnostics, nodes, retagged)
                : this;
    }
}
