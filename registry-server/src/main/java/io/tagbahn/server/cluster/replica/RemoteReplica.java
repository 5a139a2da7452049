// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

/** Another node's replica, reached over a connection that must be closed. */
public interface RemoteReplica extends Replica, AutoCloseable {

    /** Closes the connection without blocking. */
    @Override
    void close();
}
