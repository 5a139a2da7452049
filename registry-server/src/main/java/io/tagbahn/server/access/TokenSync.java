// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import java.time.Instant;

/** Tells how far this node's copy of the tokens can be trusted. No method blocks. */
public interface TokenSync {
    /** Returns true if a token that this node lacks is invalid, and not merely newer than its last contact with the others. */
    boolean knowsAllTokens();

    /** @throws io.tagbahn.model.NotReady if this node may have missed revocations while it was stopped or paused */
    default void checkSynchronized() {}

    /** Returns false while requests with a token are refused. */
    default boolean isAvailable() {
        return true;
    }

    /** Records that this node has accepted a token, so that any node can tell when it was last used. */
    default void markUsed(String id, Instant now) {}
}
