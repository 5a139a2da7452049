// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ring;

import java.util.Optional;

/**
 * A node on the ring.
 *
 * @param id the node id; it also orders equal points
 * @param zone the node's zone, if known; the owners of a key are spread over zones
 * @param weight relative share of the ring, from 1 to 10,000; the default is 100
 */
public record RingMember(String id, Optional<String> zone, int weight) {

    public static final int WEIGHT_DEFAULT = 100;
    public static final int WEIGHT_MAX = 10_000;

    public RingMember {
        if (id.isEmpty()) {
            throw new IllegalArgumentException("id must not be empty");
        }
        if (weight < 1 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException("weight must be between 1 and " + WEIGHT_MAX + ", got " + weight);
        }
    }
}
