// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.internal.calls.Relay;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;

/** Tells the new values of one route from those that it has served, and refuses new ones while too many wait for their query. Thread-safe. */
final class ValueAdmission {

    static final int WAITING_MAX = 128;

    /** The cache evicts by frequency, so values that come only once do not displace those that repeat. */
    private static final int KNOWN_MAX = 2_000;

    /** Holds hashes, because values may be long. A collision only admits one more set. */
    private final Cache<Integer, Boolean> known =
            Caffeine.newBuilder().maximumSize(KNOWN_MAX).executor(Runnable::run).build();

    /**
     * Admits a set of values, and returns whether it is new.
     *
     * @throws RateLimited if it is new, and the relay cannot keep up
     */
    boolean admit(SparqlSelector values, Relay relay, CallTarget target) {
        if (known.getIfPresent(values.hashCode()) != null) {
            return false;
        }
        if (relay.waitingNewValues() >= WAITING_MAX) {
            throw new RateLimited("too many requests with new values are waiting for " + target, Duration.ofSeconds(1));
        }
        known.put(values.hashCode(), true);
        return true;
    }
}
