// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.store.Utf8;
import io.tagbahn.server.watch.WatchHub;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Reads one page of the catalog: a part of the snapshot, or the changes since the last page.
 *
 * @param guarded may fail a wait, to end the poll
 * @param scope the namespace whose entries are read; if empty, the pages hold the store keys of the names of all namespaces
 */
public record CatalogPages(
        Cluster cluster,
        WatchHub hub,
        HiddenRanges hidden,
        Function<CompletableFuture<Boolean>, CompletionStage<Boolean>> guarded,
        ServiceLimits limits,
        LongSupplier ticker,
        Optional<Namespace> scope,
        CatalogView view,
        long deadlineNanos) {

    private static final int TEXT_BYTES = 8;
    private static final int CHANGES_PER_PAGE = 10_000;

    /** The fewest entries that are read at once for a limited token, however small its page. */
    private static final int FILTERED_BATCH_MIN = 1_000;

    /** A page ends after this many hidden entries, so that any number of them can be passed without a timeout. */
    private static final int HIDDEN_PER_PAGE = 10_000;

    /** @param token the token of the previous page; an unknown token restarts the snapshot */
    public CompletionStage<CatalogPage> next(Optional<String> token, int limit, Duration wait) {
        Optional<CatalogToken> known = token.flatMap(view::parse);
        if (known.isEmpty()) {
            return begin(limit);
        }
        return known.get().after().isPresent()
                ? page(known.get().position(), known.get().after(), limit)
                : changes(known.get().position(), limit, wait);
    }

    /** The keys of all namespaces are for this node's index of names, which lookups also need while results are marked. */
    private CatalogReader reader() {
        if (scope.isEmpty()) {
            return cluster.catalog().bestKnown().names();
        }
        return view.allowsPartial() ? cluster.catalog().bestKnown() : cluster.catalog();
    }

    private String entry(String key) {
        return scope.isPresent() ? StoreKeys.plain(key) : key;
    }

    private CompletionStage<CatalogPage> begin(int limit) {
        return reader().position(deadlineNanos)
                .thenCompose(position -> read(position, Optional.empty(), limit)
                        .thenApply(page -> toPage(position, page.orElseThrow(ReadGap.RING_CHANGED::error), true)));
    }

    /** Returns the next page of the snapshot, or restarts it if nodes have joined or left since its first page. */
    private CompletionStage<CatalogPage> page(CatalogReader.Position position, Optional<String> after, int limit) {
        return read(position, after, limit)
                .thenCompose(page -> page.isPresent()
                        ? CompletableFuture.completedFuture(toPage(position, page.get(), false))
                        : begin(limit));
    }

    private CompletionStage<Optional<CatalogReader.Page>> read(
            CatalogReader.Position position, Optional<String> after, int limit) {
        if (!view.isFiltered()) {
            return readAll(position, after, limit);
        }
        Namespace namespace = scope.orElseThrow();
        Optional<String> lastShown = Optional.of(after.orElse(""));
        String token = view.encode(new CatalogToken(position, lastShown));
        return readVisible(position, hidden.end(namespace, token).or(() -> after), limit, HIDDEN_PER_PAGE)
                .thenApply(found -> found.map(page -> {
                    if (!page.entries().isEmpty() || page.last().isEmpty()) {
                        return page;
                    }
                    // A token contains the last entry of its page, and must not reveal a hidden one.
                    hidden.extend(namespace, token, page.last().get());
                    return new CatalogReader.Page(List.of(), lastShown, page.coverage());
                }));
    }

    /** Returns the next visible entries, or an empty page that ends at a hidden entry if there are too many to pass. */
    private CompletionStage<Optional<CatalogReader.Page>> readVisible(
            CatalogReader.Position position, Optional<String> after, int limit, int hiddenMax) {
        int batch = Math.min(Math.max(limit, FILTERED_BATCH_MIN), hiddenMax);
        return readAll(position, after, batch)
                .thenApplyAsync(found -> found.map(page -> visiblePart(page, limit)), ForkJoinPool.commonPool())
                .thenCompose(found -> {
                    Optional<String> lastHidden =
                            found.filter(page -> page.entries().isEmpty()).flatMap(CatalogReader.Page::last);
                    return lastHidden.isPresent() && batch < hiddenMax && ticker.getAsLong() - deadlineNanos < 0
                            ? readVisible(position, lastHidden, limit, hiddenMax - batch)
                            : CompletableFuture.completedFuture(found);
                });
    }

    private CatalogReader.Page visiblePart(CatalogReader.Page page, int limit) {
        List<String> visible =
                page.entries().stream().filter(view.isVisible()).limit(limit).toList();
        boolean hasMore = page.last().isPresent() || visible.size() == limit;
        Optional<String> last =
                hasMore && !visible.isEmpty() ? Optional.of(visible.get(visible.size() - 1)) : page.last();
        return new CatalogReader.Page(visible, last, page.coverage());
    }

    private CompletionStage<Optional<CatalogReader.Page>> readAll(
            CatalogReader.Position position, Optional<String> after, int limit) {
        return reader().page(
                        position,
                        scope.map(only -> StoreKeys.prefix(only, "")).orElse(""),
                        scope.map(only -> StoreKeys.after(only, after)).orElse(after),
                        limit,
                        deadlineNanos)
                .thenApply(found -> found.map(page -> new CatalogReader.Page(
                        page.entries().stream().map(this::entry).toList(),
                        page.last().map(this::entry),
                        page.coverage())));
    }

    private CatalogPage toPage(CatalogReader.Position position, CatalogReader.Page page, boolean reset) {
        List<String> added = truncateToFit(page.entries());
        Optional<String> last =
                added.size() < page.entries().size() ? Optional.of(added.get(added.size() - 1)) : page.last();
        return new CatalogPage(
                added,
                List.of(),
                view.encode(new CatalogToken(position, last)),
                last.isPresent(),
                reset,
                isMarked(page.coverage()));
    }

    private boolean isMarked(CatalogReader.Coverage coverage) {
        return view.allowsPartial() && coverage != CatalogReader.Coverage.COMPLETE;
    }

    private List<String> truncateToFit(List<String> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += Utf8.length(entries.get(i));
            bytes += TEXT_BYTES;
            if (bytes > limits.answerBytesMax() - 4L * Tag.BYTES_MAX) {
                return entries.subList(0, Math.max(1, i)); // a single entry always fits
            }
        }
        return entries;
    }

    private CompletionStage<CatalogPage> changes(CatalogReader.Position position, int limit, Duration wait) {
        long untilNanos = ticker.getAsLong() + wait.toNanos();
        int pageSize = Math.min(limit, CHANGES_PER_PAGE);
        ChangeLogs.Log log = scope.isPresent() ? ChangeLogs.Log.ENTRIES : ChangeLogs.Log.NAMES;
        long version = hub.entriesVersion(log);
        return reader().since(position, pageSize, deadlineNanos).thenCompose(part -> {
            // A reader that relies on the mark must not follow a node that has fallen behind.
            if (part.isEmpty() || (view.allowsPartial() && part.get().coverage() == CatalogReader.Coverage.PARTIAL)) {
                return begin(limit);
            }
            Duration left = Duration.ofNanos(untilNanos - ticker.getAsLong());
            CatalogPage page = toPage(part.get());
            if (page.added().isEmpty()
                    && page.removed().isEmpty()
                    && !page.more()
                    && left.compareTo(Duration.ZERO) > 0) {
                Set<String> nodes = position.nodes().keySet();
                return guarded.apply(hub.awaitEntries(log, scope.orElse(Namespace.DEFAULT), nodes, version, left))
                        .thenCompose(woken ->
                                changes(part.get().next(), limit, woken ? remaining(untilNanos) : Duration.ZERO));
            }
            return CompletableFuture.completedFuture(page);
        });
    }

    private Duration remaining(long untilNanos) {
        long left = untilNanos - ticker.getAsLong();
        return left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
    }

    private CatalogPage toPage(CatalogReader.Part part) {
        List<String> added = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        part.present().forEach((key, isPresent) -> {
            if (scope.isEmpty()
                    || (StoreKeys.isIn(scope.get(), key) && view.isVisible().test(entry(key)))) {
                (isPresent ? added : removed).add(entry(key));
            }
        });
        return new CatalogPage(
                added,
                removed,
                view.encode(new CatalogToken(part.next(), Optional.empty())),
                part.more(),
                false,
                isMarked(part.coverage()));
    }
}
