// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.runtime.Subscription;

/**
 * A subscription to a discovery result, active until it is closed.
 *
 * <p>The client long-polls one node, because another node may lag behind and report an older result. It switches if that
 * node fails, and returns some time after it has recovered, so that the clients stay spread over the nodes. A slow listener skips intermediate results and receives the newest one. The node sends only what
 * has changed, and the client assembles the whole result for the listener.
 */
public final class Watch implements AutoCloseable {

    private final Subscription subscription;

    Watch(Subscription subscription) {
        this.subscription = subscription;
    }

    /** Stops the watch and gives up the poll in flight. Idempotent. */
    @Override
    public void close() {
        subscription.close();
    }
}
