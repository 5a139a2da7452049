// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Counts the facts of a namespace by their terms, whether or not a reasoner reads them. Not thread-safe. */
public final class FactCounts {

    private final Map<String, Integer> byPredicate = new HashMap<>();
    private final Map<String, Integer> byTerm = new ConcurrentHashMap<>();

    /** @param fact the canonical spelling of a statement that is not counted yet */
    public void add(String fact) {
        count(fact, 1);
    }

    public void remove(String fact) {
        count(fact, -1);
    }

    private void count(String fact, int change) {
        int subjectEnd = fact.indexOf('>');
        int predicateEnd = fact.indexOf('>', subjectEnd + 1);
        String predicate = fact.substring(subjectEnd + "> <".length(), predicateEnd);
        adjust(byPredicate, predicate, change);
        if (!predicate.equals(Facts.SPECIALIZATION_OF.value())) {
            countTerm(fact.substring(1, subjectEnd), change);
            countTerm(predicate, change);
            if (fact.startsWith("> <", predicateEnd)) {
                countTerm(fact.substring(predicateEnd + "> <".length(), fact.length() - 1), change);
            }
        }
    }

    private void countTerm(String iri, int change) {
        if (OwnedIri.parse(iri).isEmpty()) {
            adjust(byTerm, iri, change);
        }
    }

    private static void adjust(Map<String, Integer> counts, String key, int change) {
        counts.merge(key, change, (count, more) -> count + more == 0 ? null : count + more);
    }

    /** Returns the number of facts whose predicate passes a test. */
    public long withPredicate(Predicate<String> test) {
        return byPredicate.entrySet().stream()
                .filter(count -> test.test(count.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Returns a thread-safe view of the IRIs in the facts, without the generated ones and their originals. */
    public Set<String> terms() {
        return Collections.unmodifiableSet(byTerm.keySet());
    }
}
