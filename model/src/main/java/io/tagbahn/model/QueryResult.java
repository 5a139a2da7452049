// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * The result of an {@link InstanceQuery}.
 *
 * @param instances best first, according to the query's {@link Rank}; empty if none matches
 * @param total the number of instances before the query's limit was applied
 * @param ontologyVersion identifies the set of ontologies used
 * @param diagnostics human-readable hints, such as unknown terms
 * @param freshness the age of the result
 */
public record QueryResult(
        List<RankedInstance> instances,
        int total,
        String ontologyVersion,
        List<String> diagnostics,
        DegradedReason degradedReason,
        Freshness freshness)
        implements Degradable {

    public QueryResult {
        instances = List.copyOf(instances);
        diagnostics = Diagnostics.from(diagnostics);
    }

    /** Returns this result with other instances, and the same total. */
    public QueryResult withInstances(List<RankedInstance> newInstances) {
        return new QueryResult(newInstances, total, ontologyVersion, diagnostics, degradedReason, freshness);
    }
}
