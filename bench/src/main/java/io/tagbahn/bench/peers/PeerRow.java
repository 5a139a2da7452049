// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import java.util.Locale;

/** A measurement of the comparison with other registries, in the order in which they run. */
public enum PeerRow {
    /** DNS lookups per second. */
    DNS,
    /** HTTP lookups per second. */
    HTTP,
    /** Resident memory per node: empty, and after each turn of {@link #HTTP}, which it implies. */
    MEMORY,
    /** HTTP lookups per second through Consul's API, at the first cluster size only. */
    CONSUL_API,
    /** Time from sending a registration until a watcher has the change. */
    WATCH,
    /** Delay, bytes and CPU time while a watched service's instances are replaced, at the first cluster size only. */
    DEPLOYMENT,
    /** Registrations of new instances per second. */
    REGISTER,
    /** Registrations with ten tags per second, and resident memory, while a new cluster fills. It runs alone. */
    MULTI_TAG;

    /** The name used in reports and on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
