// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Refuses a query with a misspelled negation until it has passed that check once, with any values and in any namespace. So no change of
 * the facts makes a running caller fail. Thread-safe.
 */
final class AnsweredQueries {

    /** Beyond this number, no query is refused, because forgetting one could refuse a running caller. */
    static final int QUERIES_MAX = 10_000;

    /** The hashes of the texts. */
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
