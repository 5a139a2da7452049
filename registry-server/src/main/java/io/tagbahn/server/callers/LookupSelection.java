// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Namespace;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Selects rows of the record.
 *
 * @param namespaces empty for all
 * @param sinceMillis if present, only the rows that were seen since then
 */
public record LookupSelection(Set<Namespace> namespaces, OptionalLong sinceMillis) {

    public LookupSelection {
        namespaces = Set.copyOf(namespaces);
    }

    boolean covers(Namespace namespace) {
        return namespaces.isEmpty() || namespaces.contains(namespace);
    }

    boolean accepts(Namespace namespace, long lastSeenMillis, long nowMillis) {
        return covers(namespace)
                && lastSeenMillis >= sinceMillis.orElse(0)
                && nowMillis - lastSeenMillis <= LookupLog.RETENTION.toMillis();
    }
}
