// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Finds the reports that add nothing to the record of callers. Beyond the first values of a query, the registry keeps only one row
 * for each selection and one for each set of the ontologies' terms, and sending a report costs more than running the query. Thread-safe.
 */
final class RepeatedSelections {

    /** As many as get rows of their own on a node. */
    private static final int SEPARATE_VALUES = 100;

    /** Beyond this number of queries or keys, all are forgotten, which only causes more reports. */
    private static final int ENTRIES_MAX = 1_000;

    /** A key is sent again after this time, which keeps its row in use. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

    /** Stands for a row that values share. */
    private sealed interface Key {}

    /** Holds hashes, because a selection may have thousands of providers. */
    private record Selection(String text, boolean hasTies, int matchesHash, List<Integer> candidateHashes)
            implements Key {}

    private record Terms(String text, boolean hasTies, List<String> iris) implements Key {}

    private final Predicate<String> isProtected;
    private final Map<String, Integer> valuesByText = new HashMap<>();
    private final Map<Key, Long> sent = new HashMap<>();

    /** Compares only the selections. */
    RepeatedSelections() {
        this(term -> false);
    }

    /** @param isProtected tests whether a change of the ontologies could remove a term, so that the registry must hear of its use */
    RepeatedSelections(Predicate<String> isProtected) {
        this.isProtected = isProtected;
    }

    /** Returns whether other values have just reported the same selection and the same terms. If not, the caller must send this one. */
    synchronized boolean isRedundant(SparqlSelector selector, QueryReports.Selected selected, long nowNanos) {
        if (valuesByText.size() >= ENTRIES_MAX) {
            valuesByText.clear();
        }
        if (valuesByText.getOrDefault(selector.text(), 0) < SEPARATE_VALUES) {
            valuesByText.merge(selector.text(), 1, Integer::sum);
            return false;
        }
        // Each run of the reasoner makes a new list of descriptions.
        Key selection = new Selection(
                selector.text(),
                selector.hasTies(),
                selected.matches().hashCode(),
                selected.lag().consulted().stream()
                        .map(found -> Objects.hash(found.providers(), found.judged()))
                        .toList());
        Key terms = new Terms(
                selector.text(),
                selector.hasTies(),
                selector.terms().stream().filter(isProtected).toList());
        if (isRecent(selection, nowNanos) && isRecent(terms, nowNanos)) {
            return true;
        }
        if (sent.size() >= ENTRIES_MAX) {
            sent.clear();
        }
        sent.put(selection, nowNanos);
        sent.put(terms, nowNanos);
        return false;
    }

    private boolean isRecent(Key key, long nowNanos) {
        Long sentNanos = sent.get(key);
        return sentNanos != null && nowNanos - sentNanos < REPEAT_AFTER.toNanos();
    }
}
