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
 * @param trustedUntilNanos if no step has happened by then, the process was paused and may have missed writes
 */
record OwnershipState(
        ClusterView view,
        Coverage coverage,
        boolean bootstrapped,
        boolean storeUpToDate,
        boolean dataLost,
        boolean cutOff,
        boolean resuming,
        long trustedUntilNanos) {}
