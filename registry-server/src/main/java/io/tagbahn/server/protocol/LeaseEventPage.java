// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;
import java.util.OptionalLong;

/**
 * Some of the recent lease events that one node has seen.
 *
 * @param next the position after which the next page starts; empty on the last page
 */
public record LeaseEventPage(List<LeaseEvent> events, OptionalLong next) {

    public LeaseEventPage {
        events = List.copyOf(events);
    }
}
