// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.tagbahn.model.HostPort;

/** Thrown if another live node has this node's id. */
public final class DuplicateNodeId extends RuntimeException {

    private static final long serialVersionUID = 1L;

    DuplicateNodeId(String id, HostPort holder) {
        super("node id " + id + " is already in use by a live node at " + holder);
    }
}
