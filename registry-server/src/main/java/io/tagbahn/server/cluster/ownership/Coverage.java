// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.ring.Placement;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries for which this node has complete data: those whose writes it has received without interruption since a
 * state transfer copied them. Immutable.
 *
 * @param transfers for each state transfer, the ownership it was made for and each later one. An entry is covered if
 *     this node owned it in every step of one history. A step lists placements, of which one is enough.
 */
public record Coverage(String self, List<List<List<Placement>>> transfers) {

    private static final int TRANSFERS_MAX = 8;
    private static final int STEPS_MAX = 64;

    public Coverage {
        transfers = List.copyOf(transfers);
    }

    static Coverage nothing(String self) {
        return new Coverage(self, List.of());
    }

    static Coverage transferred(String self, List<Placement> step) {
        return new Coverage(self, List.of(List.of(step)));
    }

    /** Returns the coverage after an ownership change, which can only shrink it. */
    Coverage and(List<Placement> step) {
        List<List<List<Placement>>> after = new ArrayList<>();
        for (List<List<Placement>> history : transfers) {
            if (history.size() < STEPS_MAX) {
                List<List<Placement>> longer = new ArrayList<>(history);
                longer.add(step);
                after.add(List.copyOf(longer));
            }
        }
        return new Coverage(self, after);
    }

    /** Returns the coverage after another state transfer, which can only extend it. */
    Coverage or(List<Placement> step) {
        List<List<List<Placement>>> more = new ArrayList<>(transfers);
        if (more.size() == TRANSFERS_MAX) {
            more.remove(0);
        }
        more.add(List.of(step));
        return new Coverage(self, more);
    }

    public boolean covers(String entry) {
        for (List<List<Placement>> history : transfers) {
            if (coversAll(history, entry)) {
                return true;
            }
        }
        return false;
    }

    private boolean coversAll(List<List<Placement>> history, String entry) {
        for (List<Placement> step : history) {
            if (!owns(step, entry)) {
                return false;
            }
        }
        return true;
    }

    private boolean owns(List<Placement> step, String entry) {
        for (Placement placement : step) {
            if (placement.owns(self, entry)) {
                return true;
            }
        }
        return false;
    }
}
