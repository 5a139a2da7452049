// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Remembers the fingerprints of records that meet none of a query's excluded terms. Thread-safe.
 *
 * <p>A fingerprint stands for a set of tags, so this never becomes outdated. A node thus reads one record for each set of
 * tags, however many instances have it and however often the query runs.
 */
final class ExclusionCache {

    /** The capacity in fingerprints, which take about 64 bytes each. A full cache is emptied. */
    static final int FINGERPRINTS_MAX = 250_000;

    /** The characters of a key that count as one fingerprint. */
    private static final int CHARS_PER_FINGERPRINT = 8;

    /** The objects of a key and of its set, counted in fingerprints. */
    private static final int KEY_WEIGHT = 32;

    private record Key(Visibility visibility, String ontologyVersion, List<ResolvedTerm> excluded) {}

    private final Map<Key, Set<Long>> byQuery = new ConcurrentHashMap<>();
    private final AtomicLong weight = new AtomicLong();

    /** The fingerprints that pass one list of excluded terms. A query keeps them even if the cache is emptied. */
    final class Passed {
        private final Set<Long> fingerprints;

        private Passed(Set<Long> fingerprints) {
            this.fingerprints = fingerprints;
        }

        boolean contains(long fingerprint) {
            return fingerprints.contains(fingerprint);
        }

        void add(long fingerprint) {
            if (fingerprints.add(fingerprint)) {
                grow(1);
            }
        }
    }

    Passed of(QueryPlan plan, Visibility visibility) {
        Key key = new Key(visibility, plan.closure().version(), plan.excluded());
        Set<Long> fingerprints = byQuery.get(key);
        if (fingerprints == null) {
            grow(KEY_WEIGHT + plan.excluded().toString().length() / CHARS_PER_FINGERPRINT);
            fingerprints = byQuery.computeIfAbsent(key, first -> ConcurrentHashMap.newKeySet());
        }
        return new Passed(fingerprints);
    }

    private void grow(int added) {
        if (weight.addAndGet(added) > FINGERPRINTS_MAX) {
            byQuery.clear();
            weight.set(added);
        }
    }
}
