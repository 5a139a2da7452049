// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** What the nodes of a simulated cluster have sent each other. */
final class SimulatedTraffic {

    /** The number of first-page requests: one per source in each state transfer. */
    int firstPages;

    /** The number of copies that nodes have sent or fetched, by receiving node. */
    final Map<String, Integer> copiesTransferred = new HashMap<>();

    /** Gets each entry of the listings and change logs that nodes send each other. */
    Consumer<String> onEntrySent = entry -> {};
}
