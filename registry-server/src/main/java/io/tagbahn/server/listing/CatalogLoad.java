// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A read of all entries of a namespace that is in progress. It follows the change logs between its pages, so that its position does not
 * fall out of them, and so that the waiting readers can learn of new entries. Not thread-safe.
 */
final class CatalogLoad {
    /** The memory of a change besides its characters. */
    private static final int CHANGE_BYTES = 96;

    private final List<SortedEntries> pages = new ArrayList<>();

    /** For each entry that has changed since the load began, whether it exists now. */
    private final Map<String, Boolean> present = new LinkedHashMap<>();

    private long bytes;

    void addPage(SortedEntries page) {
        pages.add(page);
        bytes += page.bytes();
    }

    void addChanges(Map<String, Boolean> changes) {
        changes.forEach((entry, exists) -> {
            if (present.put(entry, exists) == null) {
                bytes += CHANGE_BYTES + 2L * entry.length();
            }
        });
    }

    /** Returns the entries that were added since the load began, and still exist. */
    List<String> added() {
        return present.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the pages with the changes so far. The last page may be newer than those, so the later changes must be applied too. */
    SortedEntries entries() {
        return SortedEntries.concat(pages).changed(present, entry -> true);
    }

    long bytes() {
        return bytes;
    }
}
