// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a {@link Query} means in one namespace and under one taxonomy.
 *
 * @param all for each required term, the entries that match it
 * @param not the entries that match an excluded term
 */
record Filter(List<Set<String>> all, Set<String> not) {

    static Filter of(Query query, String namespace, Taxonomy taxonomy) {
        Set<String> not = new HashSet<>();
        query.not().forEach(term -> not.addAll(entries(term, namespace, taxonomy)));
        return new Filter(
                query.all().stream()
                        .map(term -> entries(term, namespace, taxonomy))
                        .toList(),
                not);
    }

    private static Set<String> entries(String term, String namespace, Taxonomy taxonomy) {
        return taxonomy.under(term).stream()
                .map(entry -> History.inNamespace(namespace, entry))
                .collect(Collectors.toSet());
    }

    boolean hasRequired(Set<String> entries) {
        for (Set<String> term : all) {
            if (Collections.disjoint(term, entries)) {
                return false;
            }
        }
        return true;
    }

    boolean excludes(Set<String> entries) {
        return !Collections.disjoint(entries, not);
    }
}
