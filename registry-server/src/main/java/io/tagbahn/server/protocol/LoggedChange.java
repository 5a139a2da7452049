// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/** One change of an entry in a node's change log. */
public record LoggedChange(String entry, Kind kind) {

    /** Kinds of change. */
    public enum Kind {
        /** The entry got its first instance. */
        ADDED,
        /** The entry lost its last instance. */
        REMOVED,
        /** The entry's instances, or their data, changed. */
        TOUCHED
    }
}
