// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

/** Delivers results until it is closed. */
public interface Subscription extends AutoCloseable {
    /** Idempotent. */
    @Override
    void close();
}
