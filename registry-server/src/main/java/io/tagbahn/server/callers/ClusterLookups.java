// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import java.util.List;

/**
 * The merged rows of all nodes.
 *
 * @param knownSinceMillis no caller is missing since this time, unless {@code incomplete} gives a reason
 * @param incomplete says in sentences why callers may be missing
 */
public record ClusterLookups(List<RecordedLookup> lookups, long knownSinceMillis, List<String> incomplete) {

    public ClusterLookups {
        lookups = List.copyOf(lookups);
        incomplete = List.copyOf(incomplete);
    }
}
