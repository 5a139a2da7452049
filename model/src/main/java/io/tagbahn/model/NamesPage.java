// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;

/**
 * A page of registered entries, in UTF-8 byte order.
 *
 * @param nextCursor the cursor of the next page; empty on the last page
 * @param degraded whether the page may be incomplete or stale
 * @param degradedReason why the result is degraded, or {@code NONE}
 */
public record NamesPage(
        List<String> names, Optional<String> nextCursor, boolean degraded, DegradedReason degradedReason)
        implements Degradable {

    public NamesPage {
        names = List.copyOf(names);
        degradedReason.checkFlag(degraded);
    }

    public NamesPage(List<String> names, Optional<String> nextCursor, DegradedReason degradedReason) {
        this(names, nextCursor, degradedReason.isDegraded(), degradedReason);
    }

    /** Creates a page that, if it is degraded, may be incomplete. */
    public NamesPage(List<String> names, Optional<String> nextCursor, boolean degraded) {
        this(names, nextCursor, DegradedReason.assumed(degraded));
    }
}
