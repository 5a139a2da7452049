// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.server.protocol.OperatorOverride;
import java.time.Duration;
import java.util.List;

/**
 * The result of a registration.
 *
 * @param lease how long it lasts without a heartbeat
 * @param copiesMade homes that have the record
 * @param copiesWanted homes that should have it
 * @param displacing whether a persistent registration replaced a leased one, or the reverse
 * @param inherited the override that an earlier instance has left on the id
 * @param shapeWarnings what the shapes say about the description
 */
public record WriteResult(
        long generation,
        Duration lease,
        int copiesMade,
        int copiesWanted,
        boolean displacing,
        OperatorOverride inherited,
        List<String> shapeWarnings) {

    public WriteResult(long generation, Duration lease, int copiesMade, int copiesWanted) {
        this(generation, lease, copiesMade, copiesWanted, false);
    }

    WriteResult(long generation, Duration lease, int copiesMade, int copiesWanted, boolean displacing) {
        this(generation, lease, copiesMade, copiesWanted, displacing, OperatorOverride.NONE, List.of());
    }

    WriteResult asDisplacing() {
        return new WriteResult(generation, lease, copiesMade, copiesWanted, true, inherited, shapeWarnings);
    }

    public WriteResult withInherited(OperatorOverride override) {
        return new WriteResult(generation, lease, copiesMade, copiesWanted, displacing, override, shapeWarnings);
    }

    public WriteResult withShapeWarnings(List<String> warnings) {
        return new WriteResult(generation, lease, copiesMade, copiesWanted, displacing, inherited, warnings);
    }
}
