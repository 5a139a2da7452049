// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

/** Another node's replica, reached over a connection that must be closed. */
public interface RemoteReplica extends Replica, AutoCloseable {

    /** Returns true if the latest call ended without a response. */
    boolean isFailing();

    /** Closes the connection without blocking. */
    @Override
    void close();
}
