// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A finished read. */
record Result(
        Kind kind,
        String via,
        Interval interval,
        boolean complete,
        Map<String, Set<String>> instancesByEntry,
        Optional<Listing> listing) {

    enum Kind {
        /** Holds the instances that are in service. */
        LOOKUP,
        /** Holds the persistent registrations, whatever their status and health. */
        EXPORT,
        /** Holds a token under its own id if the token was accepted. */
        AUTHENTICATION
    }

    /** The entries that a listing returned for a prefix. */
    record Listing(String prefix, Set<String> listed) {}
}
