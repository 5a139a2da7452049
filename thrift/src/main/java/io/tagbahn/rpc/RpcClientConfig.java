// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.tagbahn.rpc.codec.MessageLimits;
import java.time.Duration;
import java.util.Set;

/**
 * Connection settings and limits of an {@link RpcClient}.
 *
 * @param connections number of connections, used round-robin
 * @param connectTimeout how long a connection attempt waits for the socket, and again for the TLS handshake. The handshake
 *     itself gets at least 10 s, and serves later calls
 * @param reconnectDelayMin upper bound of the random delay after the first failed attempt; doubles with each failure
 * @param reconnectDelayMax cap on that bound
 * @param whileDisconnected how calls behave while there is no connection
 * @param callsPendingMax maximum number of unfinished calls; more are rejected
 * @param callsInFlightMax maximum number of calls that a connection has sent and that are unanswered; more wait their turn
 * @param urgentMethods methods whose calls never wait behind others
 * @param frameBytesMax maximum size of a message, in or out
 * @param stringBytesMax maximum size of an incoming string or binary value
 * @param containerEntriesMax maximum total entries of the lists, sets and maps in an incoming message
 * @param depthMax maximum nesting of structs and containers in an incoming message
 * @param outboundBytesMax unsent bytes per connection above which calls wait
 * @param compact true for the compact protocol, false for binary
 * @param framed whether to use the framed transport
 */
public record RpcClientConfig(
        int connections,
        Duration connectTimeout,
        Duration reconnectDelayMin,
        Duration reconnectDelayMax,
        WhileDisconnected whileDisconnected,
        int callsPendingMax,
        int callsInFlightMax,
        Set<String> urgentMethods,
        int frameBytesMax,
        int stringBytesMax,
        int containerEntriesMax,
        int depthMax,
        int outboundBytesMax,
        boolean compact,
        boolean framed) {

    /** How calls behave while there is no connection. */
    public enum WhileDisconnected {
        /** Calls wait for a connection until their deadline. */
        WAIT,
        /** Calls wait for a running connection attempt and fail with it. Between attempts they fail immediately. */
        FAIL
    }

    public RpcClientConfig {
        RpcLimits.check("connections", connections, 1, 256);
        RpcLimits.check("connectTimeout", connectTimeout);
        RpcLimits.check("reconnectDelayMin", reconnectDelayMin);
        RpcLimits.check("reconnectDelayMax", reconnectDelayMax);
        if (reconnectDelayMin.compareTo(reconnectDelayMax) > 0) {
            throw new IllegalArgumentException("reconnectDelayMin must be at most reconnectDelayMax ("
                    + reconnectDelayMax + "), got " + reconnectDelayMin);
        }
        RpcLimits.check("callsPendingMax", callsPendingMax, 1, 1 << 24);
        RpcLimits.check("callsInFlightMax", callsInFlightMax, 1, 1 << 24);
        urgentMethods = Set.copyOf(urgentMethods);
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
                .callsInFlightMax(callsInFlightMax)
                .urgentMethods(urgentMethods)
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
        private int callsInFlightMax = 1 << 24;
        private Set<String> urgentMethods = Set.of();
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

        public Builder callsInFlightMax(int value) {
            callsInFlightMax = value;
            return this;
        }

        public Builder urgentMethods(Set<String> value) {
            urgentMethods = value;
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
                    callsInFlightMax,
                    urgentMethods,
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
