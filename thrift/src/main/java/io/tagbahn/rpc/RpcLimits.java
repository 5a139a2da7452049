// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.tagbahn.rpc.codec.MessageLimits;
import java.time.Duration;

/**
 * The limits of an {@link RpcServer}. Each is checked before memory is allocated.
 *
 * @param frameBytesMax maximum size of a message, in or out
 * @param stringBytesMax maximum size of an incoming string or binary value
 * @param containerEntriesMax maximum total entries of the lists, sets and maps in an incoming message
 * @param depthMax maximum nesting of structs and containers; the arguments struct is level 1
 * @param connectionsMax maximum number of open connections; more are closed on accept
 * @param callsInFlightPerConnectionMax unfinished calls at which the server stops reading a connection
 * @param callsInFlightMax the same limit over all connections, which then take turns
 * @param inboundBytesMax total memory for partly received messages; a connection that exceeds it is closed
 * @param outboundBytesMax unsent response bytes above which the server stops reading a connection
 * @param firstFrameTimeout time allowed for the TLS handshake, and again for the first message, from their first byte
 * @param stalledFrameTimeout how long a partly received message, or a peer reading responses, may make no progress
 * @param idleTimeout how long a connection without calls in flight stays open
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

    /** Upper bound of the frame limit. The first bytes of TLS or HTTP, read as a frame length, exceed it. */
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

    static void check(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " must be between " + min + " and " + max + ", got " + value);
        }
    }

    static void check(String name, Duration value) {
        if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(name + " must be between 1 ms and " + TIMEOUT_MAX + ", got " + value);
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
