// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.limits.Heap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * What the readers of the catalog on one node share, as in the watch cache of Kubernetes: a {@link CachedCatalog} for each namespace
 * in which a reader has recently started or resumed, the reads of the change logs, and the queue of downloads. Thread-safe.
 */
public final class SharedCatalog implements AutoCloseable {

    /** How long a cache outlives its last reader. A namespace that did not fit is tried again after the same time. */
    private static final Duration IDLE_RETENTION = Duration.ofMinutes(1);

    private static final Duration IDLE_CHECK = Duration.ofSeconds(5);

    private final CatalogReader reader;
    private final LongSupplier ticker;
    private final Scheduler thread;
    private final long bytesMax;
    private final DownloadQueue queue;
    private final SharedChanges changes;
    private final HiddenRanges hiddenRanges = new HiddenRanges();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong downloads = new AtomicLong();
    private final AtomicLong resumptions = new AtomicLong();

    /** Bounded by the node's limits on calls in flight. */
    private final Set<OpenRequest> open = ConcurrentHashMap.newKeySet();

    private record OpenRequest(CompletableFuture<CatalogResponse> response) {}

    /** Confined to the thread. */
    private final Map<Namespace, CachedCatalog> caches = new HashMap<>();

    /** @param bytesMax the memory for the caches of all namespaces */
    public SharedCatalog(CatalogReader reader, LongSupplier ticker, Scheduler thread, long bytesMax) {
        this.reader = reader;
        this.ticker = ticker;
        this.thread = thread;
        this.bytesMax = bytesMax;
        this.queue = new DownloadQueue(thread);
        this.changes = new SharedChanges(reader, ticker, thread);
    }

    /** Returns an eighth of the heap. It is working memory for a burst of readers, so it takes no share from the lasting caches. */
    public static long defaultBytesMax() {
        return Heap.usableBytes() / 8;
    }

    /** Returns how many full downloads have begun. */
    public long downloads() {
        return downloads.get();
    }

    /** Returns how often a reader has resumed by its digests. */
    public long resumptions() {
        return resumptions.get();
    }

    /** Returns the estimated memory of the caches. */
    public long bytes() {
        return bytes.get();
    }

    /** Counts a response when it is ready, or fails it if the node stops first. */
    CompletionStage<CatalogResponse> track(CompletionStage<CatalogResponse> pending) {
        OpenRequest request = new OpenRequest(new CompletableFuture<>());
        open.add(request);
        pending.whenComplete((response, error) -> {
            open.remove(request);
            if (error == null) {
                count(response);
            }
            Futures.complete(request.response(), response, error);
        });
        return request.response();
    }

    /** Fails the open requests, so that they move to another node and do not delay the shutdown. */
    @Override
    public void close() {
        NotReady stopping = new NotReady("node is stopping; retry on another node", Optional.empty());
        open.forEach(request -> request.response().completeExceptionally(stopping));
    }

    private void count(CatalogResponse response) {
        if (response.page().reset()) {
            downloads.incrementAndGet();
        } else if (response.buckets().isPresent()) {
            resumptions.incrementAndGet();
        }
    }

    SharedChanges changes() {
        return changes;
    }

    DownloadQueue queue() {
        return queue;
    }

    HiddenRanges hiddenRanges() {
        return hiddenRanges;
    }

    /**
     * Returns the current entries of a view, or empty if they do not fit. Fails with {@link StillLoading} if they are still
     * loading after {@code patience}.
     *
     * @param resumes whether the reader has entries, so that it can use new ones before the load ends
     */
    CompletionStage<Optional<CachedCatalog.Snapshot>> current(
            Namespace namespace, CatalogView view, Duration patience, boolean resumes) {
        CompletableFuture<Optional<CachedCatalog.Snapshot>> result = new CompletableFuture<>();
        thread.execute(() -> {
            Scheduler.Scheduled timeout =
                    thread.after(patience, () -> result.completeExceptionally(new StillLoading(List.of())));
            CachedCatalog cache = caches.computeIfAbsent(namespace, this::newCache);
            cache.current(view).whenComplete((snapshot, error) -> {
                timeout.cancel();
                // In a task of its own, because thousands of readers may have waited for the same refresh.
                thread.execute(() -> Futures.complete(result, snapshot, error));
            });
            if (resumes) {
                cache.interruptForAdditions(view, result);
            }
        });
        return result;
    }

    CompletionStage<Void> after(Duration delay) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        thread.after(delay, () -> elapsed.complete(null));
        return elapsed;
    }

    private CachedCatalog newCache(Namespace namespace) {
        CachedCatalog cache = new CachedCatalog(namespace, reader, ticker, thread, this::reserve);
        discardWhenIdle(namespace, cache);
        return cache;
    }

    private void discardWhenIdle(Namespace namespace, CachedCatalog cache) {
        thread.after(IDLE_CHECK, () -> {
            if (cache.discardIfIdleFor(IDLE_RETENTION)) {
                caches.remove(namespace);
            } else {
                discardWhenIdle(namespace, cache);
            }
        });
    }

    private boolean reserve(long moreBytes) {
        if (bytes.get() + moreBytes > bytesMax) {
            return false;
        }
        bytes.addAndGet(moreBytes);
        return true;
    }
}
