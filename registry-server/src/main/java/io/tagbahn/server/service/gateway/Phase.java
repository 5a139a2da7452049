// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

/** The lifecycle phase of a node. */
public enum Phase {
    /** The node is starting. It reports its status and rejects other requests. */
    STARTING,
    READY,
    /** The node is shutting down. It reports its status and rejects other requests. */
    STOPPING
}
