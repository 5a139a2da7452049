// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;

/**
 * Receives the results of a {@link Watch} in order, one at a time, on a callback thread. A listener may block and may
 * call the client. Its exceptions are logged and otherwise ignored.
 *
 * @param <A> the result type
 */
public interface WatchListener<A> {

    /**
     * Called with the full current result: once initially, and then whenever it changes. It is what a lookup would return. So
     * an outage delivers the last result again, marked stale, and missing instances are retained afterwards; see {@link
     * KeptConfig}.
     */
    void changed(A answer);

    /**
     * Called when a poll fails, so the last result may be stale. The watch keeps retrying until it or the client is closed, even
     * after {@code InvalidArgument}, which a result that is too large can cause for a while.
     */
    default void failed(RegistryException error) {}

    /** Called when the registry responds again after a failure. Unless {@link #changed} follows, the last result holds. */
    default void recovered() {}

    /**
     * Called when the registry has restarted. For about one lease, the registry may lack instances that are alive but have
     * not registered again. By default, this is reported as a failure.
     */
    default void restarted() {
        failed(new Unreachable("the connection was lost, and the registry seems to have restarted"));
    }
}
