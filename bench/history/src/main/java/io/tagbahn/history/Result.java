// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A finished read. */
record Result(
        String via,
        Interval interval,
        boolean complete,
        Map<String, Set<String>> instancesByEntry,
        Optional<Listing> listing) {

    /** The entries that a listing returned for a prefix. */
    record Listing(String prefix, Set<String> listed) {}
}
