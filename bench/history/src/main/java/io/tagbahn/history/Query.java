// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.List;

/**
 * What a read asks for, whatever its interface. A term matches the entry that it spells, and every entry that the {@link
 * Taxonomy} places under it. The first namespace that has a matching instance answers.
 *
 * @param namespaces the requested namespace and then its fallback list
 * @param all an instance must match each of these terms; there is at least one
 * @param not an instance must match none of these terms
 */
public record Query(List<String> namespaces, List<String> all, List<String> not) {

    private static final List<String> DEFAULT = List.of(History.DEFAULT_NAMESPACE);

    public Query {
        if (namespaces.isEmpty() || all.isEmpty()) {
            throw new IllegalArgumentException("a query needs a namespace and a term, got " + namespaces + all);
        }
        namespaces = List.copyOf(namespaces);
        all = List.copyOf(all);
        not = List.copyOf(not);
    }

    /** Returns a query in the default namespace. */
    public static Query of(String... all) {
        return new Query(DEFAULT, List.of(all), List.of());
    }

    public Query without(String... terms) {
        return new Query(namespaces, all, List.of(terms));
    }

    public Query in(List<String> newNamespaces) {
        return new Query(newNamespaces, all, not);
    }

    @Override
    public String toString() {
        return String.join(" and ", all)
                + (not.isEmpty() ? "" : " but not " + String.join(" or ", not))
                + (namespaces.equals(DEFAULT) ? "" : " in " + String.join(", then ", namespaces));
    }
}
