// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.time.Duration;

/**
 * Settings of the membership protocol. They may differ between members, as during a rolling change.
 *
 * @param cluster the cluster name; messages with another name are dropped
 * @param membersMax most live members; further ones are ignored
 */
public record SwimConfig(
        String cluster,
        ProbeConfig probe,
        SuspicionConfig suspicion,
        GossipConfig gossip,
        ExchangeConfig exchange,
        JoinConfig join,
        HealConfig heal,
        int membersMax) {

    /**
     * Validates the settings.
     *
     * @throws io.tagbahn.model.InvalidArgument if a value is out of range
     */
    public SwimConfig {
        Validation.text("cluster", cluster, 1, CodecLimits.CLUSTER_BYTES_MAX);
        Validation.range("membersMax", membersMax, 2, CodecLimits.LIVE_MAX);
    }

    /** Returns a copy with another maximum datagram size. */
    public SwimConfig withPacketBytesMax(int bytes) {
        return new SwimConfig(
                cluster,
                probe,
                suspicion,
                new GossipConfig(
                        gossip.interval(),
                        gossip.fanout(),
                        gossip.retransmit(),
                        bytes,
                        gossip.claimsMax(),
                        gossip.toDead()),
                exchange,
                join,
                heal,
                membersMax);
    }

    /** Returns the default settings for the named cluster. */
    public static SwimConfig defaults(String cluster) {
        return new SwimConfig(
                cluster,
                ProbeConfig.DEFAULTS,
                SuspicionConfig.DEFAULTS,
                GossipConfig.DEFAULTS,
                ExchangeConfig.DEFAULTS,
                JoinConfig.DEFAULTS,
                HealConfig.DEFAULTS,
                4_096);
    }

    /** Returns a copy with another time for which dead and departed members stay in the member list. */
    public SwimConfig withForget(Duration shown) {
        return new SwimConfig(cluster, probe, suspicion, gossip, exchange, join, heal.withShown(shown), membersMax);
    }
}
