// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.view.ClusterView;

/**
 * What readers see of the {@link OwnershipMachine} between two steps.
 *
 * @param bootstrapped whether state transfer has finished for the pending ring
 * @param storeUpToDate whether the store's postings follow the view's rings
 * @param dataLost whether data may be missing from the whole cluster
 * @param cutOff whether other nodes may be using a ring without this node
 * @param resuming whether requests from before the end of a pause may still be unread
 */
record OwnershipState(
        ClusterView view,
        Coverage coverage,
        boolean bootstrapped,
        boolean storeUpToDate,
        boolean dataLost,
        boolean cutOff,
        boolean resuming) {

    /** Returns what holds during a pause or a stall of which the machine has not been told yet. */
    OwnershipState interrupted() {
        return view.isAlone()
                ? new OwnershipState(view, coverage, bootstrapped, storeUpToDate, dataLost, cutOff, true)
                : new OwnershipState(view, Coverage.nothing(view.self()), false, storeUpToDate, dataLost, true, true);
    }
}
