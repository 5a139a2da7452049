// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import java.util.List;

/** Ends a reader's wait for the cache of the catalog. The load continues for its next request. */
final class StillLoading extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<String> added;

    StillLoading(List<String> added) {
        super("the catalog is still loading", null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.added = added;
    }

    /** Returns some or all of the entries that were added during the load, as far as the reader may see them. */
    List<String> added() {
        return added;
    }
}
