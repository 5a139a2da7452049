// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * A page of a node's status overrides, ordered by instance id.
 *
 * @param copies empty if the requester has the same digest
 * @param more whether another page follows
 * @param clock the node's time when it built the page
 */
public record OverridePage(List<OverrideCopy> copies, boolean more, ClockReading clock) {

    public OverridePage {
        copies = List.copyOf(copies);
    }
}
