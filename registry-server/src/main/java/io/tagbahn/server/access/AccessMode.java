// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import java.util.Locale;

/** Selects whether requests need a token. */
public enum AccessMode {
    /** Anyone who can reach the node may read and change everything. */
    OPEN,
    /** Every request needs a token that permits it. */
    TOKENS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
