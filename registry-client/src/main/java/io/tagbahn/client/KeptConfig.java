// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.config.Ranges;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of the discovery cache ("kept" means cached). The client caches the last complete result of each query and
 * serves it, marked stale, while the registry is unavailable. A value outside its range causes an
 * {@link IllegalArgumentException}.
 *
 * @param refreshEvery if 0 (the default), every call goes to the registry and the cache is only a fallback. Otherwise
 *     calls are served from the cache, and each query is refreshed in the background at this interval, however often it
 *     is used; 0, or 10 ms to 1 h
 * @param idleAfter a query that is unused for this long is no longer refreshed; 1 s to 24 h, default 10 min
 * @param refillTime grace period after an outage, during which cached instances missing from a response are retained
 *     because they may not have registered again yet; 0 to 1 h, default 30 s
 * @param entriesMax maximum number of cached results; the least recently used are evicted; 0 (no cache) to 1,000,000,
 *     default 1,000
 * @param bytesMax approximate memory limit in bytes; 0 to 2 GiB, default 64 MiB
 * @param file file that persists the cache across restarts; none by default
 */
public record KeptConfig(
        Duration refreshEvery,
        Duration idleAfter,
        Duration refillTime,
        int entriesMax,
        long bytesMax,
        Optional<Path> file) {

    private static final Duration REFRESH_MIN = Duration.ofMillis(10);

    public KeptConfig {
        if (!refreshEvery.isZero()) {
            Ranges.check("kept.refreshEvery", refreshEvery, REFRESH_MIN, Duration.ofHours(1));
        }
        Ranges.check("kept.idleAfter", idleAfter, Duration.ofSeconds(1), Duration.ofHours(24));
        Ranges.check("kept.refillTime", refillTime, Duration.ZERO, Duration.ofHours(1));
        Ranges.check("kept.entriesMax", entriesMax, 0, 1_000_000);
        Ranges.check("kept.bytesMax", bytesMax, 0, 1L << 31);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static KeptConfig defaults() {
        return new KeptConfig(
                Duration.ZERO, Duration.ofMinutes(10), Duration.ofSeconds(30), 1_000, 64L << 20, Optional.empty());
    }

    /** Returns a copy with caching disabled, so that calls fail while the registry is unavailable. */
    public KeptConfig none() {
        return new KeptConfig(Duration.ZERO, idleAfter, refillTime, 0, bytesMax, Optional.empty());
    }

    /** Returns a copy that serves calls from the cache and refreshes it at this interval. */
    public KeptConfig withRefreshEvery(Duration newEvery) {
        return new KeptConfig(newEvery, idleAfter, refillTime, entriesMax, bytesMax, file);
    }

    public KeptConfig withIdleAfter(Duration newIdle) {
        return new KeptConfig(refreshEvery, newIdle, refillTime, entriesMax, bytesMax, file);
    }

    public KeptConfig withRefillTime(Duration newTime) {
        return new KeptConfig(refreshEvery, idleAfter, newTime, entriesMax, bytesMax, file);
    }

    public KeptConfig withMax(int newEntries, long newBytes) {
        return new KeptConfig(refreshEvery, idleAfter, refillTime, newEntries, newBytes, file);
    }

    /**
     * Returns a copy that persists the cache in this file. Changes are saved every few seconds, and
     * {@link RegistryClient#connect} loads the file.
     */
    public KeptConfig withFile(Path newFile) {
        return new KeptConfig(refreshEvery, idleAfter, refillTime, entriesMax, bytesMax, Optional.of(newFile));
    }
}
