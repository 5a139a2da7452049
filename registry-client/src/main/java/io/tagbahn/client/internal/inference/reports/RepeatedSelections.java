// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.reports;

import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.internal.inference.mirror.Consulted;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Finds the reports that would add nothing to the record of callers, because sending a report costs more than running
 * the query. The registry keeps separate rows only for the first values of a query. For later values, it keeps one row
 * for each selection and one for each term of the ontologies. Thread-safe.
 */
public final class RepeatedSelections {

    /** The number of values of one query for which a node keeps separate rows. */
    private static final int SEPARATE_VALUES = 100;

    /** Beyond this number of queries or keys, all are forgotten, which only causes more reports. */
    private static final int ENTRIES_MAX = 1_000;

    /** A key is reported again after this time, so that its row does not expire. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

    /** Identifies a row of the record that several values share. */
    private sealed interface Key {}

    /** Holds hashes, because a selection may have thousands of providers. */
    private record Selection(String text, boolean hasTies, int matchesHash, int candidatesHash) implements Key {}

    private record Term(String text, boolean hasTies, String iri) implements Key {}

    private final Predicate<String> isProtected;
    private final Map<String, Integer> valuesByText = new HashMap<>();
    private final Map<Key, Long> sent = new HashMap<>();

    /** Compares only the selections. */
    public RepeatedSelections() {
        this(term -> false);
    }

    /** @param isProtected tests whether a change of the ontologies could remove a term, whose use must be reported */
    RepeatedSelections(Predicate<String> isProtected) {
        this.isProtected = isProtected;
    }

    /**
     * Returns whether the same selection and the same terms were recently reported for other values. If not, the caller
     * must send this report.
     */
    public synchronized boolean isRedundant(SparqlSelector selector, QueryReports.Selected selected, long nowNanos) {
        if (valuesByText.size() >= ENTRIES_MAX) {
            valuesByText.clear();
        }
        if (valuesByText.getOrDefault(selector.text(), 0) < SEPARATE_VALUES) {
            valuesByText.merge(selector.text(), 1, Integer::sum);
            return false;
        }
        // Each run of the reasoner makes a new list of descriptions.
        int candidatesHash = 0;
        for (Consulted found : selected.lag().consulted()) {
            candidatesHash = Objects.hash(candidatesHash, found.providers().selectionHash(), found.judged());
        }
        Key selection = new Selection(selector.text(), selector.hasTies(), hashOf(selected.matches()), candidatesHash);
        List<Key> keys = new ArrayList<>(List.of(selection));
        boolean isRecent = isRecent(selection, nowNanos);
        // Every report has the terms of the query itself.
        for (Object value : selector.boundTerms().values()) {
            if (value instanceof Iri iri && isProtected.test(iri.value())) {
                keys.add(new Term(selector.text(), selector.hasTies(), iri.value()));
                isRecent &= isRecent(keys.getLast(), nowNanos);
            }
        }
        if (isRecent) {
            return true;
        }
        if (sent.size() >= ENTRIES_MAX) {
            sent.clear();
        }
        keys.forEach(key -> sent.put(key, nowNanos));
        return false;
    }

    /** Hashes only what a report contains, which excludes the query's rows. */
    private static int hashOf(List<SemanticMatch> matches) {
        int hash = 0;
        for (SemanticMatch match : matches) {
            hash = 31 * (31 * hash + match.tag().hashCode()) + match.distance();
            for (Instance host : match.instances()) {
                hash = 31 * (31 * hash + host.id().hashCode())
                        + host.serviceName().hashCode()
                        + (host.canTakeCalls() ? 1 : 0);
            }
        }
        return hash;
    }

    private boolean isRecent(Key key, long nowNanos) {
        Long sentNanos = sent.get(key);
        return sentNanos != null && nowNanos - sentNanos < REPEAT_AFTER.toNanos();
    }
}
