// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import java.time.Duration;

/**
 * What queries may cost.
 *
 * @param time of one query, with its wait for the copy of the registry
 * @param queriesAtOnce that are answered side by side, each by a thread
 * @param queriesWaiting that may wait for a thread; more are refused
 * @param queryBytes of the text of one query
 * @param rows of one answer, or triples
 * @param answerBytes of one answer
 * @param rowsHeld rows that one query may sort, group, join or tell apart in memory, in all
 * @param copyAge how old the copy of the registry may be that a query is answered from
 * @param copyBytes memory for that copy, about
 * @param ontologyTriples of all ontologies that are kept to be queried
 */
public record SparqlTerms(
        Duration time,
        int queriesAtOnce,
        int queriesWaiting,
        int queryBytes,
        int rows,
        int answerBytes,
        int rowsHeld,
        Duration copyAge,
        long copyBytes,
        int ontologyTriples) {

    public SparqlTerms {
        atLeast(1, "time", time.toMillis());
        atLeast(1, "queriesAtOnce", queriesAtOnce);
        atLeast(0, "queriesWaiting", queriesWaiting);
        atLeast(1, "queryBytes", queryBytes);
        atLeast(1, "rows", rows);
        atLeast(1, "answerBytes", answerBytes);
        atLeast(1, "rowsHeld", rowsHeld);
        atLeast(0, "copyAge", copyAge.toMillis());
        atLeast(1, "copyBytes", copyBytes);
        atLeast(0, "ontologyTriples", ontologyTriples);
    }

    private static void atLeast(long least, String name, long value) {
        if (value < least) {
            throw new IllegalArgumentException(name + " " + value + " < " + least);
        }
    }
}
