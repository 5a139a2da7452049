// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;

/**
 * A page of registered entries, in UTF-8 byte order.
 *
 * @param nextCursor the cursor of the next page; empty on the last page
 * @param degraded whether the page may be incomplete
 */
public record NamesPage(List<String> names, Optional<String> nextCursor, boolean degraded) {

    public NamesPage {
        names = List.copyOf(names);
    }
}
