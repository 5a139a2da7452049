// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.StringValues;
import java.util.HashMap;
import java.util.Map;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.expr.NodeValue;

/**
 * Counts the memory of {@link StoredRows} while their query runs, and ends the query at a limit. Confined to the
 * query's thread.
 */
final class RowMemory {

    private static final long ROW_BYTES = 200;
    private static final long REFERENCE_BYTES = 8;

    /** A parsed value and its term, without their text. */
    private static final long VALUE_BYTES = 200;

    /** A bucket with its key and its lists, and the map that collects its groups. */
    private static final long BUCKET_BYTES = 600;

    private final Budget budget;
    private final long rowsMax;
    private final long bytesMax;
    private final Map<Node, NodeValue> values = new HashMap<>();
    private final Map<Node, Node> shown = new HashMap<>();
    private long bytes;

    /** @param rowsMax the most rows in one bucket */
    RowMemory(Budget budget, long rowsMax, long bytesMax) {
        this.budget = budget;
        this.rowsMax = rowsMax;
        this.bytesMax = bytesMax;
    }

    void addBucket() {
        charge(BUCKET_BYTES);
    }

    /** @param rows the number of rows in its bucket, including this one */
    void addRow(long rows, int columns) {
        requireRoom(rows <= rowsMax);
        charge(ROW_BYTES + REFERENCE_BYTES * columns);
    }

    /** Parses a term. Rows with the same term share its value. */
    NodeValue keep(Node term) {
        return values.computeIfAbsent(term, first -> {
            charge(VALUE_BYTES + 2L * textOf(term).length());
            return StringValues.parse(term);
        });
    }

    /** Like {@link #keep}, for a term that is only shown. */
    Node share(Node term) {
        return shown.computeIfAbsent(term, first -> {
            charge(VALUE_BYTES + 2L * textOf(term).length());
            return term;
        });
    }

    private static String textOf(Node term) {
        return term.isLiteral() ? term.getLiteralLexicalForm() : term.toString();
    }

    private void charge(long more) {
        bytes += more;
        requireRoom(bytes <= bytesMax);
    }

    private void requireRoom(boolean hasRoom) {
        if (!hasRoom) {
            throw budget.fail(new InvalidArgument("query", "has too many rows to store"));
        }
    }

    long bytes() {
        return bytes;
    }
}
