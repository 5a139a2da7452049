// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/** The reason why a stream failed. */
public enum StreamFailure {
    /**
     * The connection was refused, so the process has exited. The host of a slow or paused process still accepts
     * connections.
     */
    REFUSED,
    /** The stream timed out, had no route, or was closed without a reply. */
    OTHER
}
