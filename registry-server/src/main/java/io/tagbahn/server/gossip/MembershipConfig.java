// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.tagbahn.server.swim.SwimConfig;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * A node's membership settings.
 *
 * @param swim settings of the SWIM state machine
 * @param bind the address on which datagrams are received
 * @param seeds public addresses of seed nodes, as {@code HOST:PORT}
 */
public record MembershipConfig(SwimConfig swim, InetSocketAddress bind, List<String> seeds) {

    /** Most open outbound streams; further ones fail. */
    static final int STREAMS_MAX = 256;

    /** Most inbound stream messages awaiting a reply; further ones are rejected. */
    static final int ACCEPTS_MAX = 256;

    /** Most bytes of datagrams queued for sending; further datagrams are dropped. */
    static final int OUTBOUND_BYTES_MAX = 4 << 20;

    /** Socket receive buffer, which absorbs bursts while the thread is busy. */
    static final int RECEIVE_BUFFER_BYTES = 1 << 20;

    static final Duration STREAM_TIMEOUT = Duration.ofSeconds(3);

    /** Longest wait for a leave to be gossiped. */
    static final Duration LEAVE_MAX = Duration.ofSeconds(4);

    static final Duration STOP_MAX = Duration.ofSeconds(2);

    public MembershipConfig {
        seeds = List.copyOf(seeds);
    }
}
