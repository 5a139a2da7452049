// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Namespace;
import java.util.Collections;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Selects rows of the record.
 *
 * @param namespaces empty for all
 * @param sinceMillis if present, only the rows that were seen since then
 * @param digests if present, only the queries whose {@link #digest} is among these
 * @param samples whether one row stands for all rows of its query. The digests then leave out only the queries by
 *     name, because only a replay tells what the others find
 */
public record RowSelection(
        Set<Namespace> namespaces, OptionalLong sinceMillis, Optional<Set<Integer>> digests, boolean samples) {

    /** Beyond this number of digests, all queries are selected. */
    static final int DIGESTS_MAX = 50_000;

    public RowSelection {
        namespaces = Set.copyOf(namespaces);
        // Not Set.copyOf, whose linear probing is slow for the close hash codes of numbered names.
        digests = digests.filter(all -> all.size() <= DIGESTS_MAX)
                .map(all -> Collections.unmodifiableSet(new HashSet<>(all)));
    }

    public RowSelection(Set<Namespace> namespaces, OptionalLong sinceMillis) {
        this(namespaces, sinceMillis, Optional.empty(), false);
    }

    /** Returns a hash of a query's terms that is the same on every node. A collision only selects more rows. */
    public static int digest(RecordedQuery query) {
        // All versions of a question are read together, because one may replace another.
        return query instanceof RecordedQuery.Inferred inferred
                ? digest(inferred.report().question().text())
                : digest(String.join(" ", query.terms()));
    }

    /** Returns the digest of the queries for one name, in any case. */
    public static int digest(String name) {
        return name.toLowerCase(Locale.ROOT).hashCode();
    }

    boolean covers(Namespace namespace) {
        return namespaces.isEmpty() || namespaces.contains(namespace);
    }

    boolean accepts(Namespace namespace, long lastSeenMillis, long nowMillis) {
        return covers(namespace)
                && lastSeenMillis >= sinceMillis.orElse(0)
                && nowMillis - lastSeenMillis <= CallerLog.RETENTION.toMillis();
    }
}
