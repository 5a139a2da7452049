// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.tagbahn.rpc.codec.MessageLimits;
import java.time.Duration;

/**
 * How a client connects, and what it allows.
 *
 * @param connections how many are opened to the address; calls take turns
 * @param connectTimeout for one attempt to connect
 * @param reconnectDelayMin bound of the random delay after the first failed attempt; it doubles with each further one
 * @param reconnectDelayMax bound of the random delay after many
 * @param whileDisconnected what becomes of calls when there is no connection
 * @param callsPendingMax calls begun and not ended; more are refused
 * @param frameBytesMax bytes of one message, in or out
 * @param stringBytesMax bytes of one string or binary value that comes in
 * @param containerEntriesMax entries of all lists, sets and maps of one message that comes in
 * @param depthMax structs and containers inside each other in one message that comes in
 * @param outboundBytesMax requests that a connection has not taken yet; above it, calls wait
 * @param compact whether messages are in the compact protocol, or else binary
 * @param framed whether messages are in frames
 */
public record RpcClientConfig(
        int connections,
        Duration connectTimeout,
        Duration reconnectDelayMin,
        Duration reconnectDelayMax,
        WhileDisconnected whileDisconnected,
        int callsPendingMax,
        int frameBytesMax,
        int stringBytesMax,
        int containerEntriesMax,
        int depthMax,
        int outboundBytesMax,
        boolean compact,
        boolean framed) {

    /** What becomes of calls when there is no connection. */
    public enum WhileDisconnected {
        /** They wait for one until their deadline. */
        WAIT,
        /** They wait for an attempt that is under way, and fail with it; between attempts they fail at once. */
        FAIL
    }

    public RpcClientConfig {
        RpcLimits.check("connections", connections, 1, 256);
        RpcLimits.check("connectTimeout", connectTimeout);
        RpcLimits.check("reconnectDelayMin", reconnectDelayMin);
        RpcLimits.check("reconnectDelayMax", reconnectDelayMax);
        if (reconnectDelayMin.compareTo(reconnectDelayMax) > 0) {
            throw new IllegalArgumentException(
                    "reconnectDelayMin " + reconnectDelayMin + " > reconnectDelayMax " + reconnectDelayMax);
        }
        RpcLimits.check("callsPendingMax", callsPendingMax, 1, 1 << 24);
        RpcLimits.check("frameBytesMax", frameBytesMax, 64, RpcLimits.FRAME_BYTES_MAX);
        RpcLimits.check("stringBytesMax", stringBytesMax, 1, RpcLimits.FRAME_BYTES_MAX);
        RpcLimits.check("containerEntriesMax", containerEntriesMax, 1, RpcLimits.FRAME_BYTES_MAX);
        RpcLimits.check("depthMax", depthMax, 1, 512);
        RpcLimits.check("outboundBytesMax", outboundBytesMax, 2, 1 << 30);
    }

    /** Returns the default values. */
    public static RpcClientConfig defaults() {
        return builder().build();
    }

    /** Returns a builder that starts from the default values. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that starts from these values. */
    public Builder toBuilder() {
        return builder()
                .connections(connections)
                .connectTimeout(connectTimeout)
                .reconnectDelayMin(reconnectDelayMin)
                .reconnectDelayMax(reconnectDelayMax)
                .whileDisconnected(whileDisconnected)
                .callsPendingMax(callsPendingMax)
                .frameBytesMax(frameBytesMax)
                .stringBytesMax(stringBytesMax)
                .containerEntriesMax(containerEntriesMax)
                .depthMax(depthMax)
                .outboundBytesMax(outboundBytesMax)
                .compact(compact)
                .framed(framed);
    }

    WireForm form() {
        return WireForm.of(framed, compact);
    }

    MessageLimits message() {
        return new MessageLimits(frameBytesMax, stringBytesMax, containerEntriesMax, depthMax);
    }

    /** Builds {@link RpcClientConfig}, which documents each value. */
    public static final class Builder {

        private int connections = 1;
        private Duration connectTimeout = Duration.ofSeconds(2);
        private Duration reconnectDelayMin = Duration.ofMillis(50);
        private Duration reconnectDelayMax = Duration.ofSeconds(2);
        private WhileDisconnected whileDisconnected = WhileDisconnected.WAIT;
        private int callsPendingMax = 10_000;
        private int frameBytesMax = 16_384_000;
        private int stringBytesMax = 16_384_000;
        private int containerEntriesMax = 1_000_000;
        private int depthMax = 32;
        private int outboundBytesMax = 1 << 20;
        private boolean compact = false;
        private boolean framed = true;

        private Builder() {}

        public Builder connections(int value) {
            connections = value;
            return this;
        }

        public Builder connectTimeout(Duration value) {
            connectTimeout = value;
            return this;
        }

        public Builder reconnectDelayMin(Duration value) {
            reconnectDelayMin = value;
            return this;
        }

        public Builder reconnectDelayMax(Duration value) {
            reconnectDelayMax = value;
            return this;
        }

        public Builder whileDisconnected(WhileDisconnected value) {
            whileDisconnected = value;
            return this;
        }

        public Builder callsPendingMax(int value) {
            callsPendingMax = value;
            return this;
        }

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

        public Builder outboundBytesMax(int value) {
            outboundBytesMax = value;
            return this;
        }

        public Builder compact(boolean value) {
            compact = value;
            return this;
        }

        public Builder framed(boolean value) {
            framed = value;
            return this;
        }

        /** @throws IllegalArgumentException if a value is out of range */
        public RpcClientConfig build() {
            return new RpcClientConfig(
                    connections,
                    connectTimeout,
                    reconnectDelayMin,
                    reconnectDelayMax,
                    whileDisconnected,
                    callsPendingMax,
                    frameBytesMax,
                    stringBytesMax,
                    containerEntriesMax,
                    depthMax,
                    outboundBytesMax,
                    compact,
                    framed);
        }
    }
}
