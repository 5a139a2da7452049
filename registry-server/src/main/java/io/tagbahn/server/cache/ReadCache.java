// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cache;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cache.CachedResults.Entry;
import io.tagbahn.server.cache.CachedResults.Part;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.read.HedgeDelay;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the results that other nodes supplied, bounded in bytes. Thread-safe; never blocks.
 *
 * <p>Before a result is reused, the nodes that supplied it confirm that it has not changed. Whenever they do not, the
 * read goes to the owners as if there were no cache. Only repeated reads are cached, and only reads cause messages.
 */
public final class ReadCache {
    /** The oldest confirmation that a {@link ReadMode#STALE} read accepts. */
    public static final Duration STALE_MAX = ClusterConfig.STALE_READ_MAX;

    /** A stale read renews an older confirmation in the background, so that later ones need not wait. */
    private static final long REFRESH_NANOS = STALE_MAX.toNanos() / 2;

    /** Reads that have no time to wait for a confirmation start one at this interval, to measure its latency. */
    private static final long PROBE_NANOS = Duration.ofMillis(100).toNanos();

    /** The results are discarded if none has been used for this long. */
    private static final Duration IDLE = Duration.ofMinutes(1);

    private final Cluster cluster;
    private final ClusterContext context;
    private final Supplier<TermClosure> closure;
    private final long bytesMax;
    private final Doorkeeper doorkeeper = new Doorkeeper();
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final LongAdder confirmations = new LongAdder();
    private volatile @Nullable CachedResults results;

    /** The number of hits at the last check for idleness. Confined to the timer. */
    private long hitsChecked;

    /** @param closure supplies the closure that queries currently use */
    public ReadCache(Cluster cluster, Supplier<TermClosure> closure, long bytesMax) {
        this.cluster = cluster;
        this.context = cluster.context();
        this.closure = closure;
        this.bytesMax = bytesMax;
    }

    /** Starts the periodic release of results that nobody reads. */
    public void start() {
        context.repeat(IDLE, IDLE, () -> {
            long total = hits.sum();
            if (total == hitsChecked) {
                results = null;
            }
            hitsChecked = total;
        });
    }

    public ReadCacheStats stats() {
        CachedResults current = results;
        return new ReadCacheStats(hits.sum(), misses.sum(), confirmations.sum(), current == null ? 0 : current.bytes());
    }

    /** Looks up the instances under plain entries of a namespace, which must be in canonical spelling. */
    public CompletionStage<LookupResult> find(
            Namespace namespace, List<String> entries, ReadMode mode, long deadlineNanos) {
        List<String> keys = List.copyOf(StoreKeys.keys(namespace, entries));
        return read(new EntryRead(namespace, keys), mode, deadlineNanos, () -> cluster.find(keys, deadlineNanos));
    }

    /** Returns the result of a read, from the cache if possible. */
    public <T> CompletionStage<T> read(CacheableRead<T> read, ReadMode mode, long deadlineNanos, Loader<T> loader) {
        if (mode == ReadMode.UNCACHED || read.isLocal(context.view())) {
            return loader.load();
        }
        long nowNanos = context.nowNanos();
        CachedResults current = results;
        Entry<T> entry = current == null ? null : current.get(read);
        if (current == null || entry == null) {
            if (doorkeeper.isRepeated(read, nowNanos)) {
                return load(read, loader);
            }
            misses.increment();
            return loader.load();
        }
        if (mode == ReadMode.STALE && all(entry, source -> source.isConfirmedSince(nowNanos - STALE_MAX.toNanos()))) {
            confirmInBackground(current, entry, nowNanos - REFRESH_NANOS);
            return reuse(read, loader, current, entry, source -> true);
        }
        if (deadlineNanos - nowNanos < neededNanos()) {
            // On a node that serves only concepts, nothing else would show that the other nodes respond quickly.
            confirmInBackground(current, entry, nowNanos - PROBE_NANOS);
            return load(read, loader);
        }
        List<Part> valid = current.validParts(entry, source -> source.call() != SourceLog.Call.OVERDUE);
        if (!isUseful(read, current, entry, valid) || read.needsNextOwner(cluster.hotKeys(), nowNanos)) {
            return load(read, loader);
        }
        return Span.carried(current.confirm(valid))
                .thenCompose(round -> reuse(read, loader, current, entry, source -> source.isConfirmedIn(round)));
    }

    /** Starts a confirmation for which no read waits, unless one is running or has started since a time. */
    private static void confirmInBackground(CachedResults current, Entry<?> entry, long sinceNanos) {
        if (!all(entry, source -> source.wasAskedSince(sinceNanos))
                && all(entry, source -> source.call() == SourceLog.Call.NONE)) {
            current.confirm(entry.parts());
        }
    }

    /**
     * A read may wait for two rounds and the pause between them, and must then have two hedging delays left to ask the
     * owners.
     */
    private long neededNanos() {
        HedgeDelay delay = cluster.hedgeDelay();
        return 2 * delay.shared().toNanos() + 3 * delay.hedge().toNanos();
    }

    private boolean isUseful(CacheableRead<?> read, CachedResults current, Entry<?> entry, List<Part> valid) {
        return (valid.size() == entry.parts().size() || (read.isDivisible() && !valid.isEmpty()))
                && current.isFor(context.view(), closure.get());
    }

    private static boolean all(Entry<?> entry, Predicate<SourceLog> condition) {
        for (Part part : entry.parts()) {
            if (!condition.test(part.source())) {
                return false;
            }
        }
        return true;
    }

    /** Answers a read with the parts that are confirmed and unchanged, and asks the owners for the rest. */
    private <T> CompletionStage<T> reuse(
            CacheableRead<T> read,
            Loader<T> loader,
            CachedResults current,
            Entry<T> entry,
            Predicate<SourceLog> isConfirmed) {
        List<Part> valid = current.validParts(entry, isConfirmed);
        if (!isUseful(read, current, entry, valid)) {
            return load(read, loader);
        }
        if (valid.size() == entry.parts().size()) {
            hits.increment();
            return CompletableFuture.completedFuture(entry.result());
        }
        Map<String, Part> kept = new HashMap<>();
        valid.forEach(part -> kept.put(part.source().node(), part));
        return fill(read, current, kept, () -> loader.reload(entry.result(), kept.keySet()));
    }

    private <T> CompletionStage<T> load(CacheableRead<T> read, Loader<T> loader) {
        return fill(read, current(), Map.of(), loader);
    }

    private <T> CompletionStage<T> fill(
            CacheableRead<T> read, CachedResults current, Map<String, Part> kept, Loader<T> loader) {
        misses.increment();
        long stamp = current.stamp();
        return loader.load().thenApply(result -> {
            current.put(read, result, kept, stamp);
            return result;
        });
    }

    private synchronized CachedResults current() {
        ClusterView view = context.view();
        TermClosure active = closure.get();
        CachedResults current = results;
        if (current == null || !current.isFor(view, active)) {
            current = new CachedResults(cluster, view, active, bytesMax, confirmations);
            results = current;
        }
        return current;
    }
}
