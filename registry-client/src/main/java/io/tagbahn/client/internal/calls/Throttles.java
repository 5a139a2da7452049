// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.resilience.AdaptiveThrottle;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The throttles of one caller. Calls share a throttle if they select the same hosts, whatever their values. Thread-safe. */
final class Throttles {

    /** Beyond this number of host sets, the least recently used one starts afresh. */
    static final int HOST_SETS_MAX = 1_000;

    private final Supplier<AdaptiveThrottle> factory;
    private final AdaptiveThrottle own;

    @GuardedBy("this")
    private final Map<Long, AdaptiveThrottle> byHosts = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    Throttles(Supplier<AdaptiveThrottle> factory) {
        this.factory = factory;
        this.own = factory.get();
    }

    /** Returns the throttle of the caller's own target, which keeps its history while the hosts change. */
    AdaptiveThrottle own() {
        return own;
    }

    synchronized AdaptiveThrottle of(HostSet hosts) {
        AdaptiveThrottle throttle = byHosts.computeIfAbsent(hosts.fingerprint(), first -> factory.get());
        if (byHosts.size() > HOST_SETS_MAX) {
            byHosts.remove(byHosts.keySet().iterator().next());
        }
        return throttle;
    }
}
