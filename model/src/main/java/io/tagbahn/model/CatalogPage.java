// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;

/**
 * A page of the catalog: registered entries, or additions and removals since the previous page.
 *
 * @param token the position from which to request the next page
 * @param more whether another page is available immediately
 * @param reset whether the reader must discard its copy and start over from this page
 * @param incomplete whether entries may be missing, because the cluster is recovering from a restart
 * @hidden
 */
@Internal
public record CatalogPage(
        List<String> added, List<String> removed, String token, boolean more, boolean reset, boolean incomplete) {

    public CatalogPage {
        added = List.copyOf(added);
        removed = List.copyOf(removed);
    }

    public CatalogPage(List<String> added, List<String> removed, String token, boolean more, boolean reset) {
        this(added, removed, token, more, reset, false);
    }
}
