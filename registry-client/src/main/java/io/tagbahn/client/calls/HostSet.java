// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A snapshot of the hosts that take calls. Immutable except for the turn counters, so calls read it without a lock.
 *
 * @param known whether a list has been received yet
 * @param tiers hosts by score or prefer terms met, and then by distance, best first; no tier is empty
 * @param all the hosts of all tiers
 * @param ejected the outliers, which take only calls that no other host can take
 */
record HostSet(boolean known, List<Tier> tiers, Tier all, Tier ejected) {

    /** The number of distances: node, zone, region, elsewhere. */
    static final int TIERS = 4;

    static final HostSet UNKNOWN = new HostSet(false, List.of(), Tier.NONE, Tier.NONE);

    HostSet {
        tiers = List.copyOf(tiers);
    }

    /** Hosts that are equally preferred and equally near. */
    static final class Tier {
        static final Tier NONE = new Tier(List.of(), new AtomicLong());

        private final List<TrackedHost> hosts;
        /** The turn of the host that got the last call. Carries over when the hosts change. */
        private final AtomicLong turn;

        Tier(List<TrackedHost> hosts, AtomicLong turn) {
            this.hosts = List.copyOf(hosts);
            this.turn = turn;
        }

        int size() {
            return hosts.size();
        }

        TrackedHost host(int place) {
            return hosts.get(place);
        }

        AtomicLong turn() {
            return turn;
        }
    }
}
