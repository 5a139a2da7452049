// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.semantics.MatchQuery;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The queries by concept that a copy keeps up to date. Beyond its limit, it evicts the least recently used that nobody
 * follows. Thread-safe.
 */
public final class QueryCache {
    public static final int LIVE_QUERIES_MAX = 1_000;

    private final Function<MatchQuery, LiveQuery> factory;
    private final Consumer<LiveQuery> onEviction;
    private final Map<MatchQuery, LiveQuery> byQuery = new ConcurrentHashMap<>();

    public QueryCache(Function<MatchQuery, LiveQuery> factory, Consumer<LiveQuery> onEviction) {
        this.factory = factory;
        this.onEviction = onEviction;
    }

    public Optional<LiveQuery> find(MatchQuery query) {
        return Optional.ofNullable(byQuery.get(query));
    }

    public Collection<LiveQuery> all() {
        return Collections.unmodifiableCollection(byQuery.values());
    }

    /** Starts a query if need be. It is not evicted while it has a follower. */
    public synchronized LiveQuery follow(MatchQuery query, LiveQuery.Follower follower) {
        LiveQuery live = findOrStart(query);
        live.addFollower(follower);
        return live;
    }

    public LiveQuery findOrStart(MatchQuery query) {
        LiveQuery live = byQuery.get(query);
        if (live == null) {
            if (byQuery.size() >= LIVE_QUERIES_MAX) {
                evictOldest();
            }
            live = byQuery.computeIfAbsent(query, factory);
            live.refreshSoon();
        }
        return live;
    }

    private synchronized void evictOldest() {
        byQuery.values().stream()
                .filter(live -> !live.hasFollowers())
                .min(Comparator.comparingLong(LiveQuery::usedNanos))
                .filter(live -> byQuery.remove(live.query(), live))
                .ifPresent(live -> {
                    live.close();
                    onEviction.accept(live);
                });
    }
}
