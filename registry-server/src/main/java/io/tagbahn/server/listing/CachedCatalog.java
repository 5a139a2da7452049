// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.cluster.read.ReadGap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's cache of the catalog of one namespace. Confined to the thread of the {@link SharedCatalog}.
 *
 * <p>It is refreshed on demand: from the change logs while its position is valid, and otherwise by reading all entries. A reader gets
 * the result of a refresh that began after it had asked, and so sees every write that was acknowledged before. The readers that arrive
 * during one refresh share the next.
 */
final class CachedCatalog {

    private static final Logger log = LoggerFactory.getLogger(CachedCatalog.class);

    /** The most filters whose entries are kept. The least recently used are computed again when they are needed. */
    static final int FILTERS_MAX = 256;

    /** The most entries that one task reads or filters, so that other readers get their turn. */
    private static final int BATCH = 10_000;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    /** How often a refresh may start over because the ring has changed or a node has failed. */
    private static final int RETRIES_MAX = 3;

    /** A reader gets the entries that were added during a load at most this often. */
    private static final Duration ADDITIONS_INTERVAL = Duration.ofSeconds(1);

    /** The entries of a view at a position. */
    record Snapshot(CatalogReader.Position position, CatalogReader.Coverage coverage, SortedEntries entries) {}

    private record Filtered(Predicate<String> isVisible, CompletableFuture<SortedEntries> entries) {
        long bytes() {
            return entries.isDone() && !entries.isCompletedExceptionally()
                    ? entries.join().slotBytes()
                    : 0;
        }
    }

    private record Waiter(CatalogView view, CompletableFuture<Optional<Snapshot>> result) {}

    private record AdditionsWaiter(CatalogView view, long askedNanos, CompletableFuture<?> result) {}

    private final Namespace namespace;
    private final LongSupplier ticker;
    private final CatalogReader reader;
    private final Executor thread;
    private final LongPredicate reserve;
    private final Map<CatalogView.Filter, Filtered> filters = new LinkedHashMap<>(16, 0.75f, true);

    /** Bounded by the node's limits on calls in flight. */
    private final List<Waiter> waiting = new ArrayList<>();

    private final List<AdditionsWaiter> waitingForAdditions = new ArrayList<>();

    private enum State {
        IDLE,
        REFRESHING,
        /** The entries did not fit, or nobody needs them any more. This state is final. */
        DISCARDED
    }

    private State state = State.IDLE;
    private Optional<Snapshot> snapshot = Optional.empty();
    private CatalogLoad loading = new CatalogLoad();
    private long reservedBytes;
    private long usedNanos;

    /** @param reserve changes the memory in use by a number of bytes, or returns false if that would exceed the limit */
    CachedCatalog(
            Namespace namespace, CatalogReader reader, LongSupplier ticker, Executor thread, LongPredicate reserve) {
        this.namespace = namespace;
        this.ticker = ticker;
        this.reader = reader.bestEffort();
        this.thread = thread;
        this.reserve = reserve;
    }

    /** Returns the current entries of a view, or empty if the catalog does not fit. */
    CompletionStage<Optional<Snapshot>> current(CatalogView view) {
        Waiter waiter = new Waiter(view, new CompletableFuture<>());
        waiting.add(waiter);
        serveWaiting();
        return waiter.result();
    }

    /** Ends a reader's wait with {@link StillLoading} if entries are added during a long load. Otherwise it would find no new provider meanwhile. */
    void interruptForAdditions(CatalogView view, CompletableFuture<?> result) {
        if (state == State.REFRESHING) {
            waitingForAdditions.add(new AdditionsWaiter(view, ticker.getAsLong(), result));
        }
    }

    /** Frees the memory if there has been no refresh for this long, and returns whether it did. */
    boolean discardIfIdleFor(Duration time) {
        if (state == State.REFRESHING || ticker.getAsLong() - usedNanos < time.toNanos()) {
            return false;
        }
        state = State.DISCARDED;
        clear();
        return true;
    }

    private void serveWaiting() {
        if (state == State.REFRESHING || waiting.isEmpty()) {
            return;
        }
        List<Waiter> served = List.copyOf(waiting);
        waiting.clear();
        if (state == State.DISCARDED) {
            served.forEach(waiter -> waiter.result().complete(Optional.empty()));
            return;
        }
        state = State.REFRESHING;
        usedNanos = ticker.getAsLong();
        CompletableFuture.completedStage(snapshot.isPresent())
                .thenCompose(isLoaded -> retrying(isLoaded ? catchUp() : load(), RETRIES_MAX))
                .whenCompleteAsync((done, error) -> finishRefresh(served, error), thread);
    }

    private void finishRefresh(List<Waiter> served, @Nullable Throwable error) {
        if (error != null) {
            clear();
            served.forEach(waiter -> waiter.result().completeExceptionally(error));
        } else {
            served.forEach(waiter -> visibleTo(waiter.view())
                    .whenComplete((visible, failure) -> Futures.complete(waiter.result(), visible, failure)));
        }
        if (state == State.REFRESHING) {
            state = State.IDLE;
        }
        waitingForAdditions.removeIf(
                waiter -> waiting.isEmpty() || waiter.result().isDone());
        serveWaiting();
    }

    // ------------------------------------------------------------ reading the cluster

    private CompletionStage<Void> retrying(CompletionStage<Void> attempt, int retriesLeft) {
        return attempt.exceptionallyComposeAsync(
                error -> retriesLeft > 0 && Futures.cause(error) instanceof NotReady
                        ? retrying(load(), retriesLeft - 1)
                        : CompletableFuture.failedFuture(error),
                thread);
    }

    private CompletionStage<Void> load() {
        return reader.position(deadline()).thenComposeAsync(this::loadAt, thread);
    }

    private CompletionStage<Void> loadAt(CatalogReader.Position position) {
        if (snapshot.isPresent() && position.hasReached(snapshot.get().position())) {
            return catchUp(); // a node was only slow
        }
        clear();
        return loadAfter(position, StoreKeys.after(namespace, Optional.empty()));
    }

    private CompletionStage<Void> loadAfter(CatalogReader.Position position, Optional<String> key) {
        return reader.page(position, StoreKeys.prefix(namespace, ""), key, BATCH, deadline())
                .thenComposeAsync(page -> addPage(position, page.orElseThrow(ReadGap.RING_CHANGED::error)), thread);
    }

    private CompletionStage<Void> addPage(CatalogReader.Position position, CatalogReader.Page page) {
        loading.addPage(
                SortedEntries.of(page.entries().stream().map(StoreKeys::plain).toList()));
        if (!fitOrDiscard()) {
            return CompletableFuture.completedFuture(null);
        } else if (page.last().isPresent()) {
            return followLogs(position, page.last());
        }
        snapshot = Optional.of(new Snapshot(position, page.coverage(), loading.entries()));
        loading = new CatalogLoad();
        return catchUp(); // the pages were read at different times
    }

    /** Reads the changes since a position, and then the page after a key. */
    private CompletionStage<Void> followLogs(CatalogReader.Position position, Optional<String> key) {
        long beganNanos = ticker.getAsLong();
        return reader.since(position, BATCH, deadline())
                .thenComposeAsync(
                        changes -> {
                            CatalogReader.Part part = requireValid(changes);
                            loading.addChanges(ownChanges(part));
                            if (!fitOrDiscard()) {
                                return CompletableFuture.completedFuture(null);
                            } else if (part.more()) {
                                return followLogs(part.next(), key);
                            }
                            offerAdditions(beganNanos);
                            return loadAfter(part.next(), key);
                        },
                        thread);
    }

    /** @param readNanos when the logs were read. A reader that asked later may already have seen the removal of an entry. */
    private void offerAdditions(long readNanos) {
        List<String> added = loading.added();
        for (AdditionsWaiter waiter : waitingForAdditions) {
            if (readNanos - waiter.askedNanos() >= ADDITIONS_INTERVAL.toNanos()) {
                List<String> visible =
                        added.stream().filter(waiter.view().isVisible()).toList();
                if (!visible.isEmpty()) {
                    thread.execute(
                            () -> waiter.result().completeExceptionally(new StillLoading(pageOf(visible, readNanos))));
                }
            }
        }
        waitingForAdditions.removeIf(waiter -> waiter.result().isDone());
    }

    /** The node cannot know which additions a reader has. If they exceed a page, half of it has the newest, and the others take turns. */
    private static List<String> pageOf(List<String> oldestFirst, long nowNanos) {
        List<String> entries = new ArrayList<>(oldestFirst);
        if (entries.size() <= CatalogPages.SMALL_PAGE_MAX) {
            return Collections.unmodifiableList(entries);
        }
        int half = CatalogPages.SMALL_PAGE_MAX / 2;
        Collections.reverse(entries);
        List<String> older = entries.subList(half, entries.size());
        Collections.rotate(older, Math.floorMod(nowNanos / ADDITIONS_INTERVAL.toNanos() * half, older.size()));
        return List.copyOf(entries.subList(0, CatalogPages.SMALL_PAGE_MAX));
    }

    private CompletionStage<Void> catchUp() {
        return reader.since(snapshot.orElseThrow().position(), BATCH, deadline())
                .thenComposeAsync(this::apply, thread);
    }

    private CatalogReader.Part requireValid(Optional<CatalogReader.Part> changes) {
        if (changes.isEmpty()) {
            clear();
            throw ReadGap.RING_CHANGED.error();
        }
        CatalogReader.Part part = changes.get();
        if (part.coverage() == CatalogReader.Coverage.PARTIAL) {
            throw ReadGap.PARTIAL_DATA.error();
        }
        return part;
    }

    private Map<String, Boolean> ownChanges(CatalogReader.Part part) {
        return part.present().entrySet().stream()
                .filter(change -> StoreKeys.isIn(namespace, change.getKey()))
                .collect(Collectors.toMap(change -> StoreKeys.plain(change.getKey()), Map.Entry::getValue));
    }

    private CompletionStage<Void> apply(Optional<CatalogReader.Part> changes) {
        CatalogReader.Part part = requireValid(changes);
        Map<String, Boolean> present = ownChanges(part);
        SortedEntries entries = snapshot.orElseThrow().entries().changed(present, entry -> true);
        snapshot = Optional.of(new Snapshot(part.next(), part.coverage(), entries));
        if (!present.isEmpty()) {
            filters.replaceAll((filter, before) -> new Filtered(
                    before.isVisible(),
                    before.entries().thenApplyAsync(visible -> visible.changed(present, before.isVisible()), thread)));
        }
        return fitOrDiscard() && part.more() ? catchUp() : CompletableFuture.completedFuture(null);
    }

    private long deadline() {
        return ticker.getAsLong() + READ_TIMEOUT.toNanos();
    }

    // ------------------------------------------------------------ limited tokens

    private CompletionStage<Optional<Snapshot>> visibleTo(CatalogView view) {
        if (snapshot.isEmpty() || view.filter().isEmpty()) {
            return CompletableFuture.completedFuture(snapshot);
        }
        Snapshot all = snapshot.get();
        return filters.computeIfAbsent(
                        view.filter().get(),
                        first -> new Filtered(view.isVisible(), filter(all.entries(), view.isVisible())))
                .entries()
                .thenApply(visible -> {
                    fit();
                    return Optional.of(new Snapshot(all.position(), all.coverage(), visible));
                });
    }

    private CompletableFuture<SortedEntries> filter(SortedEntries all, Predicate<String> isVisible) {
        List<SortedEntries> parts = new ArrayList<>();
        CompletableFuture<Void> steps = CompletableFuture.completedFuture(null);
        for (int next = 0; next < all.size(); next += BATCH) {
            int from = next;
            steps = steps.thenRunAsync(
                    () -> parts.add(all.filtered(from, Math.min(from + BATCH, all.size()), isVisible)), thread);
        }
        return steps.thenApply(done -> SortedEntries.concat(parts));
    }

    // ------------------------------------------------------------ memory

    /** Reserves the memory in use, dropping filters if necessary. Returns false if the entries alone are too large. */
    private boolean fit() {
        long bytes = snapshot.map(all -> all.entries().bytes()).orElse(0L)
                + loading.bytes()
                + filters.values().stream().mapToLong(Filtered::bytes).sum();
        Iterator<Filtered> leastRecent = filters.values().iterator();
        while (filters.size() > FILTERS_MAX || !reserve.test(bytes - reservedBytes)) {
            if (!leastRecent.hasNext()) {
                return false;
            }
            bytes -= leastRecent.next().bytes();
            leastRecent.remove();
        }
        reservedBytes = bytes;
        return true;
    }

    private boolean fitOrDiscard() {
        if (fit()) {
            return true;
        }
        log.warn(
                "the catalog of namespace {} does not fit the cache, so its readers cannot resume and must download"
                        + " all entries; enlarge the heap",
                namespace);
        state = State.DISCARDED;
        clear();
        return false;
    }

    private void clear() {
        snapshot = Optional.empty();
        loading = new CatalogLoad();
        filters.clear();
        fit();
    }
}
