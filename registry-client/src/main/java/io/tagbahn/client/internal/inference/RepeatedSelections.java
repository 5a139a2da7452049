// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the reports that add nothing to the record of callers. Beyond the first values of a query, the registry keeps only one row
 * for each selection, and sending a report costs more than running the query. Thread-safe.
 */
final class RepeatedSelections {

    /** As many as get rows of their own on a node. */
    private static final int SEPARATE_VALUES = 100;

    /** Beyond this number of queries or selections, all are forgotten, which only causes more reports. */
    private static final int ENTRIES_MAX = 1_000;

    /** A selection is sent again after this time, which keeps its row in use. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

    /** Holds hashes, because a selection may have thousands of providers. */
    private record Key(String text, boolean hasTies, int matchesHash, List<Integer> candidateHashes) {}

    private final Map<String, Integer> valuesByText = new HashMap<>();
    private final Map<Key, Long> sent = new HashMap<>();

    /** Returns whether another value has just reported the same selection. If not, the caller must send this one. */
    synchronized boolean isRedundant(SparqlSelector selector, QueryReports.Selected selected, long nowNanos) {
        if (valuesByText.size() >= ENTRIES_MAX) {
            valuesByText.clear();
        }
        if (valuesByText.getOrDefault(selector.text(), 0) < SEPARATE_VALUES) {
            valuesByText.merge(selector.text(), 1, Integer::sum);
            return false;
        }
        // Each run of the reasoner makes a new list of descriptions.
        Key key = new Key(
                selector.text(),
                selector.hasTies(),
                selected.matches().hashCode(),
                selected.lag().consulted().stream()
                        .map(found -> Objects.hash(found.providers(), found.judged()))
                        .toList());
        Long sentNanos = sent.get(key);
        if (sentNanos != null && nowNanos - sentNanos < REPEAT_AFTER.toNanos()) {
            return true;
        }
        if (sent.size() >= ENTRIES_MAX) {
            sent.clear();
        }
        sent.put(key, nowNanos);
        return false;
    }
}
