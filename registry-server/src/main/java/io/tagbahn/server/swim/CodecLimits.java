// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/** Size limits of membership messages. */
public final class CodecLimits {

    /** Largest datagram that is decoded. */
    public static final int PACKET_BYTES_MAX = 65_507;

    /** Largest stream message. */
    public static final int STREAM_BYTES_MAX = 8 << 20;

    /** Most members in one push-pull state, including dead ones. */
    public static final int MEMBERS_MAX = 8_192;

    /** Most live members, chosen so that a state with the largest records fits into one stream message. */
    static final int LIVE_MAX = 7_000;

    /** Most dead or departed members in a push-pull state; the most recent are sent. */
    static final int DEAD_SENT_MAX = 512;

    static final int CLUSTER_BYTES_MAX = 64;
    static final int ID_BYTES_MAX = 128;
    static final int METADATA_ENTRIES_MAX = 16;
    static final int METADATA_BYTES_MAX = 255;
    static final int RECORD_BYTES_MAX = 1_000;
    static final int MESSAGES_MAX = 2_048;

    /** Highest incarnation: unreachable by counting, and far from overflow. */
    static final long INCARNATION_MAX = 1L << 52;

    private CodecLimits() {}
}
