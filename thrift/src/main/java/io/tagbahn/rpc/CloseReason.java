// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

/** The reason why a server connection ended. */
public enum CloseReason {
    /** The peer closed the connection. */
    PEER,
    /** The first bytes were not Thrift. */
    NOT_THRIFT,
    /** The first bytes were not TLS, on a port that requires it. */
    NOT_TLS,
    /** The TLS handshake or a record was invalid, or the peer was not accepted. */
    TLS_FAILED,
    /** Later bytes were not valid Thrift, or exceeded a message limit. */
    PROTOCOL_ERROR,
    /** The handshake or the first message did not complete in time. */
    FIRST_FRAME_TIMEOUT,
    /** A partly received message made no progress. */
    STALLED_FRAME,
    /** The peer did not read its responses. */
    STALLED_READER,
    /** The idle timeout expired. */
    IDLE,
    /** The connection limit was reached, so this connection was refused, or evicted because it had sent nothing. */
    CONNECTION_LIMIT,
    /** Partly received messages exceeded the memory limit. */
    INBOUND_LIMIT,
    /** The server was closed. */
    SERVER_CLOSED,
    /** An I/O error occurred. */
    NETWORK_ERROR
}
