// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.read.CatalogReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Reads the entries of a view from their owners, for one request that the node's cache cannot serve.
 *
 * @param scope see {@link CatalogPages}
 */
record CatalogScan(
        CatalogReader reader,
        Executor executor,
        HiddenRanges hidden,
        LongSupplier ticker,
        Optional<Namespace> scope,
        CatalogView view,
        long deadlineNanos) {

    /** The fewest entries that are read at once for a limited token, however small its page. */
    private static final int FILTERED_BATCH_MIN = 1_000;

    /** A page ends after this many hidden entries, so that any number of them can be passed without a timeout. */
    private static final int HIDDEN_PER_PAGE = 10_000;

    /** Returns the entries after a given one, or empty if the position is no longer valid. */
    CompletionStage<Optional<CatalogReader.Page>> read(
            CatalogReader.Position position, Optional<String> after, int limit) {
        if (!view.isFiltered()) {
            return readAll(position, after, limit);
        }
        Namespace namespace = scope.orElseThrow();
        Optional<String> lastShown = Optional.of(after.orElse(""));
        CatalogToken token = new CatalogToken(position, lastShown);
        return readVisible(position, hidden.end(namespace, view, token).or(() -> after), limit, HIDDEN_PER_PAGE)
                .thenApply(found -> found.map(page -> {
                    if (!page.entries().isEmpty() || page.last().isEmpty()) {
                        return page;
                    }
                    // A token contains the last entry of its page, and must not reveal a hidden one.
                    hidden.extend(namespace, view, token, page.last().get());
                    return new CatalogReader.Page(List.of(), lastShown, page.coverage());
                }));
    }

    /** Returns the next visible entries, or an empty page that ends at a hidden entry if there are too many to pass. */
    private CompletionStage<Optional<CatalogReader.Page>> readVisible(
            CatalogReader.Position position, Optional<String> after, int limit, int hiddenMax) {
        int batch = Math.min(Math.max(limit, FILTERED_BATCH_MIN), hiddenMax);
        return readAll(position, after, batch)
                .thenApplyAsync(found -> found.map(page -> visiblePart(page, limit)), executor)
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
        return reader.page(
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

    private String entry(String key) {
        return scope.isPresent() ? StoreKeys.plain(key) : key;
    }
}
