// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.tagbahn.rpc.codec.MessageLimits;
import java.time.Duration;

/**
 * What a server allows. All are checked before memory is spent.
 *
 * @param frameBytesMax bytes of one message, in or out
 * @param stringBytesMax bytes of one string or binary value that comes in
 * @param containerEntriesMax entries of all lists, sets and maps of one message that comes in
 * @param depthMax structs and containers inside each other in one message; the arguments are the first
 * @param connectionsMax connections open at once; more are closed as they come
 * @param callsInFlightPerConnectionMax calls begun and not answered; at it, the connection is not read
 * @param callsInFlightMax the same over all connections; at it, connections wait their turn to be read
 * @param inboundBytesMax memory for messages that are not yet whole, over all connections; a connection that would
 *     pass it is closed
 * @param outboundBytesMax answers that one connection has not taken yet; above it, the connection is not read
 * @param firstFrameTimeout from the connection to its first bytes that tell the protocol, and then for the rest of
 *     the first message
 * @param stalledFrameTimeout how long a message on its way, or a reader of answers, may make no headway
 * @param idleTimeout how long a connection with no call in flight is kept
 */
public record RpcLimits(
        int frameBytesMax,
        int stringBytesMax,
        int containerEntriesMax,
        int depthMax,
        int connectionsMax,
        int callsInFlightPerConnectionMax,
        int callsInFlightMax,
        long inboundBytesMax,
        int outboundBytesMax,
        Duration firstFrameTimeout,
        Duration stalledFrameTimeout,
        Duration idleTimeout) {

    /** Largest frame that can be allowed: the first bytes of TLS or HTTP, read as a length, are above it. */
    public static final int FRAME_BYTES_MAX = 256 << 20;

    private static final Duration TIMEOUT_MAX = Duration.ofDays(1);

    public RpcLimits {
        check("frameBytesMax", frameBytesMax, 64, FRAME_BYTES_MAX);
        check("stringBytesMax", stringBytesMax, 1, FRAME_BYTES_MAX);
        check("containerEntriesMax", containerEntriesMax, 1, FRAME_BYTES_MAX);
        check("depthMax", depthMax, 1, 512);
        check("connectionsMax", connectionsMax, 1, 1 << 24);
        check("callsInFlightPerConnectionMax", callsInFlightPerConnectionMax, 1, 1 << 24);
        check("callsInFlightMax", callsInFlightMax, 1, 1 << 24);
        check("inboundBytesMax", inboundBytesMax, 1, Long.MAX_VALUE);
        check("outboundBytesMax", outboundBytesMax, 2, 1 << 30);
        check("firstFrameTimeout", firstFrameTimeout);
        check("stalledFrameTimeout", stalledFrameTimeout);
        check("idleTimeout", idleTimeout);
    }

    /** Returns the default values. */
    public static RpcLimits defaults() {
        return builder().build();
    }

    /** Returns a builder that starts from the default values. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that starts from these values. */
    public Builder toBuilder() {
        return builder()
                .frameBytesMax(frameBytesMax)
                .stringBytesMax(stringBytesMax)
                .containerEntriesMax(containerEntriesMax)
                .depthMax(depthMax)
                .connectionsMax(connectionsMax)
                .callsInFlightPerConnectionMax(callsInFlightPerConnectionMax)
                .callsInFlightMax(callsInFlightMax)
                .inboundBytesMax(inboundBytesMax)
                .outboundBytesMax(outboundBytesMax)
                .firstFrameTimeout(firstFrameTimeout)
                .stalledFrameTimeout(stalledFrameTimeout)
                .idleTimeout(idleTimeout);
    }

    public MessageLimits message() {
        return new MessageLimits(frameBytesMax, stringBytesMax, containerEntriesMax, depthMax);
    }

    public static void check(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " " + value + "; " + min + ".." + max + " are allowed");
        }
    }

    static void check(String name, Duration value) {
        if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(name + " " + value + "; 1 ms to " + TIMEOUT_MAX + " are allowed");
        }
    }

    /** Builds {@link RpcLimits}, which documents each value. */
    public static final class Builder {

        private int frameBytesMax = 16_384_000;
        private int stringBytesMax = 16_384_000;
        private int containerEntriesMax = 1_000_000;
        private int depthMax = 32;
        private int connectionsMax = 10_000;
        private int callsInFlightPerConnectionMax = 1_024;
        private int callsInFlightMax = 65_536;
        private long inboundBytesMax = 256L << 20;
        private int outboundBytesMax = 1 << 20;
        private Duration firstFrameTimeout = Duration.ofSeconds(10);
        private Duration stalledFrameTimeout = Duration.ofSeconds(30);
        private Duration idleTimeout = Duration.ofMinutes(10);

        private Builder() {}

        public Builder frameBytesMax(int value) {
            frameBytesMax = value;
            return this;
        }

        public Builder stringBytesMax(int value) {
            stringBytesMax = value;
            return this;
        }

        public Builder containerEntriesMax(int value) {
            containerEntriesMax = value;
            return this;
        }

        public Builder depthMax(int value) {
            depthMax = value;
            return this;
        }

        public Builder connectionsMax(int value) {
            connectionsMax = value;
            return this;
        }

        public Builder callsInFlightPerConnectionMax(int value) {
            callsInFlightPerConnectionMax = value;
            return this;
        }

        public Builder callsInFlightMax(int value) {
            callsInFlightMax = value;
            return this;
        }

        public Builder inboundBytesMax(long value) {
            inboundBytesMax = value;
            return this;
        }

        public Builder outboundBytesMax(int value) {
            outboundBytesMax = value;
            return this;
        }

        public Builder firstFrameTimeout(Duration value) {
            firstFrameTimeout = value;
            return this;
        }

        public Builder stalledFrameTimeout(Duration value) {
            stalledFrameTimeout = value;
            return this;
        }

        public Builder idleTimeout(Duration value) {
            idleTimeout = value;
            return this;
        }

        /** @throws IllegalArgumentException if a value is out of range */
        public RpcLimits build() {
            return new RpcLimits(
                    frameBytesMax,
                    stringBytesMax,
                    containerEntriesMax,
                    depthMax,
                    connectionsMax,
                    callsInFlightPerConnectionMax,
                    callsInFlightMax,
                    inboundBytesMax,
                    outboundBytesMax,
                    firstFrameTimeout,
                    stalledFrameTimeout,
                    idleTimeout);
        }
    }
}
