// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * A page of the catalog: registered entries, or additions and removals since the previous page.
 *
 * @param token the position from which to request the next page
 * @param more whether another page is available immediately
 * @param reset whether the reader must discard its copy and start over from this page
 */
public record CatalogPage(List<String> added, List<String> removed, String token, boolean more, boolean reset) {

    public CatalogPage {
        added = List.copyOf(added);
        removed = List.copyOf(removed);
    }
}
