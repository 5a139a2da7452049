// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.internal.watches.WatchLoop;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tracks whether an application still uses the watches that a library has opened for it. Idle watches stay current, but the registry
 * no longer counts them as a caller. Thread-safe.
 */
public final class Demand {

    public static final Duration IDLE_AFTER = Duration.ofMinutes(5);

    /** Uses are noted at most this often, so that busy threads do not contend for the field. */
    private static final long RESOLUTION_NANOS = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanos;
    private final AtomicLong usedNanos;
    private final Set<WatchLoop> watches = ConcurrentHashMap.newKeySet();

    /** Starts as if there had just been a use. */
    public Demand(LongSupplier nanos) {
        this.nanos = nanos;
        this.usedNanos = new AtomicLong(nanos.getAsLong());
    }

    /** Returns a view of a client whose reads count only while there is demand. */
    public ClientRuntime viewOf(ClientRuntime client) {
        return client.withReporting(new ClientRuntime.Reporting(this::isIdle, this::add));
    }

    /** Notes a use. If the watches were idle, the registry hears of it at once. */
    public void used() {
        long nowNanos = nanos.getAsLong();
        long beforeNanos = usedNanos.get();
        if (nowNanos - beforeNanos >= RESOLUTION_NANOS
                && usedNanos.compareAndSet(beforeNanos, nowNanos)
                && nowNanos - beforeNanos >= IDLE_AFTER.toNanos()) {
            watches.forEach(WatchLoop::announce);
        }
    }

    private boolean isIdle() {
        return nanos.getAsLong() - usedNanos.get() >= IDLE_AFTER.toNanos();
    }

    private void add(WatchLoop watch) {
        watches.removeIf(WatchLoop::hasEnded);
        watches.add(watch);
    }
}
