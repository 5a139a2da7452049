// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.resilience;

import io.tagbahn.annotation.Internal;
import java.util.OptionalLong;

/**
 * Lets uses that bypass a least-recently-used cache displace its idle entries, as if they had entered it. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class Displacement {

    private final int capacity;

    // Guarded by this.
    private int uses;
    private long firstUseNanos;

    public Displacement(int capacity) {
        this.capacity = capacity;
    }

    /** Counts a use. Whenever the uses would have filled the cache, it returns the time since which an entry must have been used. */
    public synchronized OptionalLong count(long nowNanos) {
        if (uses == 0) {
            firstUseNanos = nowNanos;
        }
        uses = (uses + 1) % capacity;
        return uses == 0 ? OptionalLong.of(firstUseNanos) : OptionalLong.empty();
    }
}
