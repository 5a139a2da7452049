// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import java.time.Duration;

/**
 * Resource limits for SPARQL queries.
 *
 * @param time time limit per query, including the wait for a registry snapshot
 * @param queriesAtOnce maximum concurrent queries, each on its own thread
 * @param queriesWaiting maximum queries queued for a thread; further ones are rejected
 * @param queryBytes maximum size of a query's text
 * @param rows maximum rows or triples in a result
 * @param answerBytes maximum size of a result
 * @param rowsHeld maximum total rows that a query may keep in memory to sort, group, join or deduplicate
 * @param copyAge the age at which a registry snapshot is brought up to date
 * @param copyBytes approximate memory limit for the snapshot
 * @param ontologyTriples maximum total triples of the ontologies cached for queries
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
            throw new IllegalArgumentException(name + " must be at least " + least + ", got " + value);
        }
    }
}
