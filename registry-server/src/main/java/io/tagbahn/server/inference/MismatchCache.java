// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.InstanceId;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.protocol.RetaggedInstances.Drop;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Remembers the records that meet none of a list of terms, so that requests need not read them from their homes again. Thread-safe.
 *
 * <p>For a query's excluded terms, it keeps fingerprints. A fingerprint stands for a set of tags, so this never becomes outdated. A node thus
 * reads one record for each set of tags, however many instances have it and however often the query runs.
 *
 * <p>For the terms that a lookup requires, it keeps the instances that have dropped their last matching tag.
 */
final class MismatchCache {

    /** The capacity in fingerprints, which take about 64 bytes each. A full cache is emptied. */
    static final int FINGERPRINTS_MAX = 250_000;

    /** The characters of a key that count as one fingerprint. */
    private static final int CHARS_PER_FINGERPRINT = 8;

    /** The objects of a key and of its tables, counted in fingerprints. */
    private static final int KEY_WEIGHT = 32;

    /** The objects of an instance's entry, counted in fingerprints. */
    private static final int INSTANCE_WEIGHT = 3;

    private record Key(Visibility visibility, String ontologyVersion, List<ResolvedTerm> terms) {}

    private final Map<Key, Mismatches> byTerms = new ConcurrentHashMap<>();
    private final AtomicLong weight = new AtomicLong();

    /** The records that meet no term of one list. A request keeps them even if the cache is emptied. */
    final class Mismatches {
        private final Set<Long> fingerprints = ConcurrentHashMap.newKeySet();
        private final Map<InstanceId, Drop> drops = new ConcurrentHashMap<>();

        boolean contains(long fingerprint) {
            return fingerprints.contains(fingerprint);
        }

        void add(long fingerprint) {
            if (fingerprints.add(fingerprint)) {
                grow(1);
            }
        }

        /** Returns true if the instance met no term after this drop. The time counts too, because an id's generations can start over. */
        boolean contains(InstanceId id, Drop drop) {
            Drop known = drops.get(id);
            return known != null && known.generation() >= drop.generation() && known.nanos() - drop.nanos() >= 0;
        }

        void add(InstanceId id, Drop drop) {
            if (drops.put(id, drop) == null) {
                grow(INSTANCE_WEIGHT + id.value().length() / CHARS_PER_FINGERPRINT);
            }
        }
    }

    Mismatches of(List<ResolvedTerm> terms, TermClosure closure, Visibility visibility) {
        Key key = new Key(visibility, closure.version(), terms);
        Mismatches known = byTerms.get(key);
        if (known == null) {
            grow(KEY_WEIGHT + terms.toString().length() / CHARS_PER_FINGERPRINT);
            known = byTerms.computeIfAbsent(key, first -> new Mismatches());
        }
        return known;
    }

    private void grow(int added) {
        if (weight.addAndGet(added) > FINGERPRINTS_MAX) {
            byTerms.clear();
            weight.set(added);
        }
    }
}
