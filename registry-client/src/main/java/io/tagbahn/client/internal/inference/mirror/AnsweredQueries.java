// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Refuses a query whose negation has a misspelled term. Once a query has passed this check, with any values and in any
 * namespace, it is not checked again, so a change of the facts cannot make a running caller fail. Thread-safe.
 */
final class AnsweredQueries {

    /** Beyond this number, no query is refused, because forgetting one could refuse a running caller. */
    static final int QUERIES_MAX = 10_000;

    /** The hashes of the texts of the queries that have passed the check. */
    private final Set<Integer> passed = ConcurrentHashMap.newKeySet();

    private final int max;

    AnsweredQueries(int max) {
        this.max = max;
    }

    /** @throws InvalidArgument if the query is refused */
    void check(SparqlSelector selector, FactGraph graph, Set<String> factTerms) {
        if (!selector.query().negatedIris().isEmpty()
                && passed.size() < max
                && !passed.contains(selector.text().hashCode())) {
            graph.checkNegations(selector, factTerms);
            passed.add(selector.text().hashCode());
        }
    }
}
