// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.time.Duration;

/**
 * Settings of gossip dissemination.
 *
 * @param interval time between rounds; a round sends nothing if no claims are queued
 * @param fanout members contacted per round
 * @param retransmit each member that learns a claim sends it {@code retransmit · ⌈log10(n + 1)⌉} times
 * @param packetBytesMax largest datagram, before encryption
 * @param claimsMax most queued claims; beyond it the one sent most often is dropped
 * @param toDead how long dead members still receive gossip, so that one that is alive can refute
 */
public record GossipConfig(
        Duration interval, int fanout, int retransmit, int packetBytesMax, int claimsMax, Duration toDead) {

    public static final GossipConfig DEFAULTS =
            new GossipConfig(Duration.ofMillis(100), 3, 4, 1_400, 4_096, Duration.ofSeconds(30));

    /**
     * Validates the settings.
     *
     * @throws io.tagbahn.model.InvalidArgument if a value is out of range
     */
    public GossipConfig {
        Validation.range("gossip.interval", interval, Duration.ofMillis(10), Duration.ofMinutes(1));
        Validation.range("gossip.fanout", fanout, 1, 64);
        Validation.range("gossip.retransmit", retransmit, 1, 64);
        // The header and the largest claim must fit.
        Validation.range("gossip.packetBytesMax", packetBytesMax, 1_350, 60_000);
        Validation.range("gossip.claimsMax", claimsMax, 16, 1_000_000);
        Validation.range("gossip.toDead", toDead, Duration.ZERO, Duration.ofHours(1));
    }

    /** Returns how often each member sends a claim in a cluster of {@code members} live members. */
    int transmitsMax(int members) {
        return retransmit * (int) StrictMath.ceil(StrictMath.log10(members + 1.0));
    }
}
