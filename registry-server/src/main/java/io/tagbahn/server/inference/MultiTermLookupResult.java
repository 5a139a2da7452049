// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.QueryResult;
import io.tagbahn.server.cluster.view.Isolation;
import java.util.List;
import java.util.Set;

/**
 * The result of a query over several terms.
 *
 * @param nodes the nodes that supplied the result
 * @param bytes an upper bound on its encoded size
 */
public record MultiTermLookupResult(QueryResult result, Set<String> nodes, long bytes) {

    /** See {@link PatternLookupResult#marked}. */
    public MultiTermLookupResult marked(Isolation isolation) {
        return isolation.affects(nodes) ? with(result.diagnostics(), DegradedReason.INCOMPLETE, nodes) : this;
    }

    MultiTermLookupResult with(List<String> diagnostics, DegradedReason reason, Set<String> suppliers) {
        return new MultiTermLookupResult(
                new QueryResult(
                        result.instances(),
                        result.total(),
                        result.ontologyVersion(),
                        diagnostics,
                        reason,
                        result.freshness()),
                suppliers,
                bytes);
    }
}
