// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.resilience.Displacement;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The queries that a copy keeps up to date. Beyond its limits, it evicts the least recently used that nobody follows. Thread-safe. */
public final class QueryCache {

    /** The most queries whose hosts are watched. Beyond it, the least recently used query is evicted. */
    public static final int LIVE_QUERIES_MAX = 1_000;

    /** The most selectors among them that nobody follows. There are fewer, because each runs again when a fact changes. */
    private static final int LIVE_SELECTORS_MAX = 100;

    /** The most tags in the results of those selectors, apart from the newest. */
    private static final int SELECTED_TAGS_MAX = 20_000;

    private final Function<HostQuery, LiveQuery> factory;
    private final Consumer<LiveQuery> onEviction;
    private final Map<HostQuery, LiveQuery> byQuery = new ConcurrentHashMap<>();
    private final Displacement displacement = new Displacement(LIVE_SELECTORS_MAX);

    public QueryCache(Function<HostQuery, LiveQuery> factory, Consumer<LiveQuery> onEviction) {
        this.factory = factory;
        this.onEviction = onEviction;
    }

    public Optional<LiveQuery> find(HostQuery query) {
        return Optional.ofNullable(byQuery.get(query));
    }

    public Collection<LiveQuery> all() {
        return Collections.unmodifiableCollection(byQuery.values());
    }

    /** Starts a query if need be. It is not evicted while it has a follower. */
    public synchronized LiveQuery follow(HostQuery query, LiveQuery.Follower follower) {
        LiveQuery live = findOrStart(query);
        live.addFollower(follower);
        return live;
    }

    public LiveQuery findOrStart(HostQuery query) {
        LiveQuery known = byQuery.get(query);
        if (known != null) {
            return known;
        }
        if (query instanceof SparqlSelector) {
            makeRoomForSelector();
        }
        makeRoom();
        return start(query);
    }

    /** Starts or refreshes a query without evicting another. */
    public LiveQuery start(HostQuery query) {
        LiveQuery live = byQuery.computeIfAbsent(query, factory);
        live.refreshSoon();
        return live;
    }

    private void makeRoom() {
        if (byQuery.size() >= LIVE_QUERIES_MAX) {
            synchronized (this) {
                byQuery.values().stream()
                        .filter(live -> !live.hasFollowers())
                        .min(Comparator.comparingLong(LiveQuery::usedNanos))
                        .ifPresent(this::evict);
            }
        }
    }

    private synchronized void makeRoomForSelector() {
        List<LiveQuery> selectors = new ArrayList<>(byQuery.values());
        selectors.removeIf(live -> !(live.query() instanceof SparqlSelector) || live.hasFollowers());
        while (selectors.size() >= LIVE_SELECTORS_MAX
                || selectors.stream().mapToLong(LiveQuery::size).sum() > SELECTED_TAGS_MAX) {
            LiveQuery oldest = Collections.min(selectors, Comparator.comparingLong(LiveQuery::usedNanos));
            selectors.remove(oldest);
            evict(oldest);
        }
    }

    /**
     * Notes a use of values that are not kept up to date. They still displace the selectors that are idle.
     *
     * @param keepsOne whether the last used selector stays, because nothing else shows that the copy still selects
     */
    public void noteOtherValues(long nowNanos, boolean keepsOne) {
        displacement.count(nowNanos).ifPresent(sinceNanos -> {
            Optional<HostQuery> kept = byQuery.values().stream()
                    .filter(live -> keepsOne && live.query() instanceof SparqlSelector)
                    .max(Comparator.comparingLong(LiveQuery::usedNanos))
                    .map(LiveQuery::query);
            evictSelectors(live -> live.loaded().isDone()
                    && live.usedNanos() - sinceNanos < 0
                    && !kept.equals(Optional.of(live.query())));
        });
    }

    /** Evicts the selectors that nobody follows and that pass a test. */
    public synchronized void evictSelectors(Predicate<LiveQuery> test) {
        byQuery.values().stream()
                .filter(live -> live.query() instanceof SparqlSelector && !live.hasFollowers() && test.test(live))
                .forEach(this::evict);
    }

    private void evict(LiveQuery live) {
        if (byQuery.remove(live.query(), live)) {
            live.close();
            onEviction.accept(live);
        }
    }
}
