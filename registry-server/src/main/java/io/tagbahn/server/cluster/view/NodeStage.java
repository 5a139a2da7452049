// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

/** The lifecycle stage that a node announces for itself. Gossip carries the constants by name. */
public enum NodeStage {
    /** Bootstrapping: receives writes and serves no reads. */
    JOINING,
    /** Bootstrapped: serves reads once all nodes that joined with it are bootstrapped too. */
    FILLED,
    READY,
    /** Decommissioning: still serves reads while the other nodes copy what it owns. */
    LEAVING;

    /** Returns how many changes of stage a node has announced when it reaches this one. */
    public int announcements() {
        return switch (this) {
            case JOINING -> 0;
            case FILLED -> 1;
            case READY -> 2;
            case LEAVING -> 3;
        };
    }
}
