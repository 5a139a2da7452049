// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.model.ImportMetadata;
import java.util.Set;

/**
 * Identifies the copies of one import. Importers with the same name share the copies of the namespaces that both read.
 *
 * @param namespaces the namespaces of the source that this importer reads; empty for all
 * @param formerNames names that an earlier run may have used for the same source; their copies are adopted
 */
public record Origin(String name, Set<String> namespaces, Set<String> formerNames) {

    public Origin {
        namespaces = Set.copyOf(namespaces);
        formerNames = Set.copyOf(formerNames);
    }

    public Origin(String name, Set<String> namespaces) {
        this(name, namespaces, Set.of());
    }

    /** Returns this origin under a name that the user has chosen. */
    Origin named(String chosen) {
        return new Origin(chosen, namespaces);
    }

    boolean owns(Entry entry) {
        return entry.metadata(ImportMetadata.SOURCE)
                        .filter(source -> source.equals(name) || formerNames.contains(source))
                        .isPresent()
                && (namespaces.isEmpty()
                        || entry.metadata(ImportMetadata.NAMESPACE)
                                .filter(namespaces::contains)
                                .isPresent());
    }
}
