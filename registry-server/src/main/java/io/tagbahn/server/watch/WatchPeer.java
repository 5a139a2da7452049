// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A node, local or remote, in its role of serving watches. */
public interface WatchPeer {

    /** Lists the node's open watches whose results depend on the ontologies. */
    CompletionStage<Listing> openWatches(long deadlineNanos);

    /** @param omitted the number of watches that did not fit into the response */
    record Listing(List<OpenWatch> watches, int omitted) {

        private static final long BYTES_MAX = 8 << 20;

        /** The ontologies affect an exact lookup only through the limits of its token. */
        static Listing of(Collection<Subscription> subscriptions) {
            List<OpenWatch> watches = new ArrayList<>();
            long bytes = 0;
            int omitted = 0;
            for (Subscription subscription : subscriptions) {
                WatchTarget target = subscription.target;
                if (target instanceof WatchTarget.Entries
                        && !target.visibility().isLimited()) {
                    continue;
                }
                OpenWatch watch = OpenWatch.of(subscription);
                bytes += watch.bytes();
                if (bytes <= BYTES_MAX) {
                    watches.add(watch);
                } else {
                    omitted++;
                }
            }
            return new Listing(watches, omitted);
        }
    }
}
