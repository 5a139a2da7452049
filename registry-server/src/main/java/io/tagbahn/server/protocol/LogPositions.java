// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.Map;

/**
 * How far a reader has read the change logs of the nodes that supply a listing.
 *
 * @param layout the hash of the rings, which decide the node that supplies each record
 */
public record LogPositions(long layout, Map<String, LogPosition> byNode) {

    /** The position of a reader that cannot learn what has changed. */
    public static final LogPositions NONE = new LogPositions(0, Map.of());

    public LogPositions {
        byNode = Map.copyOf(byNode);
    }
}
