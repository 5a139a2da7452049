// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

/** What the lookups of one caller have found. The constants are stored by name. */
public enum LookupOutcome {
    /** The caller has never got an instance. */
    NOTHING,
    /** The caller has got an instance, and has not asked in vain since. */
    FOUND,
    /** The caller has got an instance, but not from its last lookup. */
    LOST,
    /** The row is from an earlier release, or its watch has got its result from another node. */
    UNKNOWN;

    /** Returns the outcome of these lookups followed by others. */
    LookupOutcome then(LookupOutcome later) {
        if (later == FOUND || later == LOST || this == NOTHING) {
            return later;
        }
        return this == UNKNOWN ? UNKNOWN : LOST;
    }
}
