// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.view.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The results cached under one view of the cluster and one closure. They are discarded with either. Thread-safe. */
final class CachedResults {
    /** The memory of a cached result besides what its read reports. */
    private static final int FIXED_BYTES = 512;

    private static final int BYTES_PER_NODE = 48;

    /** A result may take at most this fraction of the cache, so that it does not displace all others. */
    private static final int LARGEST_SHARE = 4;

    /**
     * A cached result.
     *
     * @param topics the hashes of its topics
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared or modified
    record Entry<T>(T result, int[] topics, List<Part> parts, int bytes) {}

    /**
     * What one node has supplied to a result.
     *
     * @param stamp taken before the node was asked
     */
    record Part(SourceLog source, long stamp) {}

    private final ClusterContext context;
    private final ClusterView view;
    private final TermClosure closure;
    private final long bytesMax;
    private final ChangeStamps stamps;
    private final Confirmations confirmations;
    private final Cache<CacheableRead<?>, Entry<?>> entries;

    /** @param calls counts the confirmation calls */
    CachedResults(Cluster cluster, ClusterView view, TermClosure closure, long bytesMax, LongAdder calls) {
        this.context = cluster.context();
        this.view = view;
        this.closure = closure;
        this.bytesMax = bytesMax;
        this.stamps = new ChangeStamps(closure);
        this.confirmations = new Confirmations(context, view, closure.version(), stamps, cluster.hedgeDelay(), calls);
        this.entries = Caffeine.newBuilder()
                .maximumWeight(bytesMax)
                .<CacheableRead<?>, Entry<?>>weigher((read, entry) -> entry.bytes())
                .executor(Runnable::run)
                .build();
    }

    @SuppressWarnings("ReferenceEquality") // an equal view or closure may follow a different one
    boolean isFor(ClusterView currentView, TermClosure currentClosure) {
        return view == currentView && closure == currentClosure;
    }

    @SuppressWarnings("unchecked") // put is the only writer
    <T> @Nullable Entry<T> get(CacheableRead<T> read) {
        return (Entry<T>) entries.getIfPresent(read);
    }

    /** Returns the stamp for a read that starts now. */
    long stamp() {
        return stamps.now();
    }

    /**
     * Caches a result if it can be confirmed later, and starts to follow the logs that are missing for that.
     *
     * @param kept the parts that may come from an earlier result, by node
     * @param stamp that of the other parts
     */
    <T> void put(CacheableRead<T> read, T result, Map<String, Part> kept, long stamp) {
        if (!read.isReusable(result, view, closure)) {
            return;
        }
        // Sorted, so that a simulation sends its calls in the same order each time.
        List<Part> parts = read.nodes(result).stream()
                .sorted()
                .map(node -> kept.getOrDefault(node, new Part(confirmations.source(node), stamp)))
                .toList();
        if (!parts.stream().allMatch(part -> part.source().covers(part.stamp()))) {
            long nowNanos = context.nowNanos();
            List<Part> unfollowed = parts.stream()
                    .filter(part -> part.source().needsStart(nowNanos))
                    .toList();
            if (!unfollowed.isEmpty()) {
                confirm(unfollowed);
            }
            return;
        }
        int[] topics = ChangeStamps.hashes(read.namespace(), read.topics(result, closure));
        long bytes = FIXED_BYTES
                + read.bytes(result)
                + (long) Integer.BYTES * topics.length
                + (long) BYTES_PER_NODE * parts.size();
        if (bytes <= bytesMax / LARGEST_SHARE) {
            entries.put(read, new Entry<>(result, topics, parts, Math.toIntExact(bytes)));
        }
    }

    /**
     * Returns the parts whose sources meet a condition, except those that a known change or gap outdates. The condition
     * is checked first, because a confirmation is published after its changes.
     */
    List<Part> validParts(Entry<?> entry, Predicate<SourceLog> condition) {
        List<Part> valid = new ArrayList<>(entry.parts().size());
        for (Part part : entry.parts()) {
            SourceLog source = part.source();
            if (condition.test(source)
                    && source.covers(part.stamp())
                    && stamps.isUnchanged(source.node(), entry.topics(), part.stamp())) {
                valid.add(part);
            }
        }
        return valid;
    }

    /** See {@link Confirmations#request}. */
    CompletionStage<Long> confirm(List<Part> parts) {
        List<SourceLog> sources = new ArrayList<>(parts.size());
        parts.forEach(part -> sources.add(part.source()));
        return confirmations.request(sources);
    }

    long bytes() {
        return entries.policy().eviction().orElseThrow().weightedSize().orElseThrow();
    }
}
