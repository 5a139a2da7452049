// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CatalogDigests;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.limits.ResponseMemory;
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
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reads one page of the catalog: a part of the snapshot, or the changes since the last page.
 *
 * <p>A reader that resumes gets a snapshot too, but only of the buckets in which its digests differ. Snapshots come from the
 * {@link SharedCatalog} where possible, and changes always come from the logs of the reader's position.
 *
 * @param guarded may fail a wait, to end the poll
 * @param scope the namespace whose entries are read; if empty, the pages hold the store keys of the names of all namespaces
 */
public record CatalogPages(
        Cluster cluster,
        WatchHub hub,
        SharedCatalog shared,
        Function<CompletableFuture<Boolean>, CompletionStage<Boolean>> guarded,
        ServiceLimits limits,
        LongSupplier ticker,
        Optional<Namespace> scope,
        CatalogView view,
        long deadlineNanos) {

    private static final int TEXT_BYTES = 8;
    private static final int CHANGES_PER_PAGE = 10_000;

    /** A page from the cache with at most this many entries does not queue behind downloads. */
    static final int SMALL_PAGE_MAX = 2_000;

    private static final Duration COVERAGE_CHECK = Duration.ofMillis(250);

    /**
     * One request.
     *
     * @param token empty if the reader begins a snapshot
     * @param untilNanos the end of its wait
     */
    private record Read(CatalogRequest request, Optional<CatalogToken> token, int limit, long untilNanos) {
        Optional<String> after() {
            return token.flatMap(CatalogToken::after);
        }

        Optional<CatalogDigests.Buckets> buckets() {
            return token.flatMap(CatalogToken::buckets);
        }
    }

    /** @param wait how long to wait for a change, or with digests, for missing nodes to return */
    public CompletionStage<CatalogResponse> next(CatalogRequest request, int limit, Duration wait) {
        Optional<CatalogToken> token = request.token().flatMap(text -> CatalogToken.parse(text, view));
        Read read = new Read(request, token, limit, ticker.getAsLong() + wait.toNanos());
        CompletionStage<CatalogResponse> response =
                request.token().isEmpty() ? snapshot(read) : continueOrBegin(read, wait);
        return scope.isPresent() ? shared.track(response) : response;
    }

    private CompletionStage<CatalogResponse> continueOrBegin(Read read, Duration wait) {
        CompletionStage<CatalogResponse> continued = read.token()
                .map(token ->
                        token.after().isPresent() ? snapshot(read) : changes(token.position(), read.limit(), wait))
                .orElseGet(CatalogPages::expired);
        if (read.request().resumable()) {
            // Resuming from other nodes costs less than waiting for one that has failed.
            return recover(continued, NotReady.class, gap -> expired());
        }
        return continued.thenCompose(response -> response.expired()
                ? snapshot(new Read(read.request(), Optional.empty(), read.limit(), read.untilNanos()))
                : CompletableFuture.completedFuture(response));
    }

    private static CompletionStage<CatalogResponse> expired() {
        return CompletableFuture.completedFuture(CatalogResponse.EXPIRED);
    }

    private CompletionStage<CatalogResponse> expired(List<String> added, int limit) {
        return CompletableFuture.completedFuture(CatalogResponse.expiredWith(
                truncateToFit(added.stream().limit(limit).toList(), 0)));
    }

    private static <T, E extends Exception> CompletionStage<T> recover(
            CompletionStage<T> stage, Class<E> type, Function<E, CompletionStage<T>> fallback) {
        return stage.exceptionallyCompose(error -> type.isInstance(Futures.cause(error))
                ? fallback.apply(type.cast(Futures.cause(error)))
                : CompletableFuture.failedFuture(error));
    }

    /** The keys of all namespaces are for this node's index of names, which lookups also need while results are marked. */
    private CatalogReader reader() {
        if (scope.isEmpty()) {
            return cluster.catalog().bestKnown().names();
        }
        return view.allowsPartial() ? cluster.catalog().bestEffort() : cluster.catalog();
    }

    // ------------------------------------------------------------ snapshots

    private CompletionStage<CatalogResponse> snapshot(Read read) {
        if (scope.isEmpty()) {
            return fromOwners(read);
        }
        return recover(
                cached(read).thenCompose(cached -> respondOrQueue(read, cached)),
                StillLoading.class,
                stillLoading -> read.request().resumable() && read.token().isEmpty()
                        ? expired(stillLoading.added(), read.limit())
                        : inTurn(() -> fromOwners(read)));
    }

    private CompletionStage<CatalogResponse> respondOrQueue(Read read, Optional<CachedCatalog.Snapshot> cached) {
        if (cached.isEmpty()) {
            return inTurn(() -> fromOwners(read));
        }
        if (isHeldBack(read, cached.get())) {
            return shared.after(COVERAGE_CHECK).thenCompose(elapsed -> snapshot(read));
        }
        CatalogResponse small = fromCache(read, cached.get(), Math.min(read.limit(), SMALL_PAGE_MAX));
        if (!small.page().more() || read.limit() <= SMALL_PAGE_MAX) {
            return CompletableFuture.completedFuture(small);
        }
        // The cache is read again, so that the waiting readers do not each hold on to another version of it.
        return inTurn(() -> cached(read)
                .thenCompose(latest -> latest.isPresent()
                        ? CompletableFuture.completedFuture(fromCache(read, latest.get(), read.limit()))
                        : fromOwners(read)));
    }

    /** A brief gap would take entries from the reader that it would have to download again a moment later. */
    private boolean isHeldBack(Read read, CachedCatalog.Snapshot snapshot) {
        return read.request().digests().isPresent()
                && snapshot.coverage() == CatalogReader.Coverage.UNCOVERED
                && remaining(read.untilNanos()).compareTo(COVERAGE_CHECK) > 0;
    }

    /** A later page must come from the nodes of the reader's position; see {@link CatalogReader#page}. */
    private CompletionStage<Optional<CachedCatalog.Snapshot>> cached(Read read) {
        return shared.current(
                        scope.orElseThrow(),
                        view,
                        patience(),
                        read.request().digests().isPresent())
                .thenApply(cached -> cached.filter(snapshot ->
                                view.allowsPartial() || snapshot.coverage() == CatalogReader.Coverage.COMPLETE)
                        .filter(snapshot -> read.token().isEmpty()
                                || snapshot.position()
                                        .hasReached(read.token().get().position())));
    }

    private CompletionStage<CatalogResponse> inTurn(Supplier<CompletionStage<CatalogResponse>> download) {
        return shared.queue().submit(scope.orElseThrow(), patience(), download);
    }

    /** A wait leaves half of the request's time to the steps after it. */
    private Duration patience() {
        return remaining(deadlineNanos).dividedBy(2);
    }

    private CatalogResponse fromCache(Read read, CachedCatalog.Snapshot snapshot, int limit) {
        Optional<CatalogDigests.Buckets> buckets = read.request()
                .digests()
                .map(digests -> digests.differingFrom(snapshot.entries().hashes()))
                .or(read::buckets);
        List<String> found = snapshot.entries().list(read.after(), buckets, limit + 1);
        CatalogReader.Page page = found.size() > limit
                ? new CatalogReader.Page(
                        found.subList(0, limit), Optional.of(found.get(limit - 1)), snapshot.coverage())
                : new CatalogReader.Page(found, Optional.empty(), snapshot.coverage());
        return toResponse(read, read.token().map(CatalogToken::position).orElse(snapshot.position()), buckets, page);
    }

    /** Without the cache there is nothing to compare digests with, so a new snapshot has all entries. */
    private CompletionStage<CatalogResponse> fromOwners(Read read) {
        if (read.token().isPresent()) {
            return scan(read, read.token().get().position()).thenApply(page -> page.orElse(CatalogResponse.EXPIRED));
        }
        return reader().position(deadlineNanos)
                .thenCompose(position -> scan(read, position))
                .thenApply(page -> page.orElseThrow(ReadGap.RING_CHANGED::error));
    }

    private CompletionStage<Optional<CatalogResponse>> scan(Read read, CatalogReader.Position position) {
        return new CatalogScan(reader(), cluster.listings(), shared.hiddenRanges(), ticker, scope, view, deadlineNanos)
                .read(position, read.after(), read.limit())
                .thenApply(found ->
                        found.map(page -> toResponse(read, position, read.buckets(), within(read.buckets(), page))));
    }

    private static CatalogReader.Page within(Optional<CatalogDigests.Buckets> buckets, CatalogReader.Page page) {
        if (buckets.isEmpty()) {
            return page;
        }
        List<String> entries = page.entries().stream()
                .filter(entry -> buckets.get().contains(CatalogDigests.hash(entry)))
                .toList();
        return new CatalogReader.Page(entries, page.last(), page.coverage());
    }

    private CatalogResponse toResponse(
            Read read,
            CatalogReader.Position position,
            Optional<CatalogDigests.Buckets> buckets,
            CatalogReader.Page page) {
        boolean isFirst = read.token().isEmpty();
        int bucketBytes = buckets.map(each -> each.selected().cardinality() * Integer.BYTES)
                .orElse(0);
        List<String> added = truncateToFit(page.entries(), bucketBytes);
        Optional<String> last =
                added.size() < page.entries().size() ? Optional.of(added.get(added.size() - 1)) : page.last();
        String token = new CatalogToken(position, last, last.isPresent() ? buckets : Optional.empty()).encode(view);
        return new CatalogResponse(
                new CatalogPage(
                        added,
                        List.of(),
                        token,
                        last.isPresent(),
                        isFirst && buckets.isEmpty(),
                        isMarked(page.coverage())),
                false,
                isFirst ? buckets : Optional.empty());
    }

    private boolean isMarked(CatalogReader.Coverage coverage) {
        return coverage == CatalogReader.Coverage.BEST_KNOWN
                || (view.allowsPartial() && coverage != CatalogReader.Coverage.COMPLETE);
    }

    private List<String> truncateToFit(List<String> entries, int otherBytes) {
        long bytesMax =
                Math.min(ResponseMemory.PAGE_BYTES_MAX, limits.answerBytesMax() - 4L * Tag.BYTES_MAX - otherBytes);
        // A character takes at most three bytes, so most pages fit without a look at their text.
        if (entries.stream()
                        .mapToLong(entry -> 3L * entry.length() + TEXT_BYTES)
                        .sum()
                <= bytesMax) {
            return entries;
        }
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += Utf8.length(entries.get(i));
            bytes += TEXT_BYTES;
            if (bytes > bytesMax) {
                return entries.subList(0, Math.max(1, i)); // a single entry always fits
            }
        }
        return entries;
    }

    // ------------------------------------------------------------ changes

    private CompletionStage<CatalogResponse> changes(CatalogReader.Position position, int limit, Duration wait) {
        long untilNanos = ticker.getAsLong() + wait.toNanos();
        int pageSize = Math.min(limit, CHANGES_PER_PAGE);
        ChangeLogs.Log log = scope.isPresent() ? ChangeLogs.Log.ENTRIES : ChangeLogs.Log.NAMES;
        long version = hub.entriesVersion(log);
        return since(position, pageSize).thenCompose(part -> {
            // A reader that relies on the mark must not follow a node that has fallen behind.
            if (part.isEmpty() || (view.allowsPartial() && part.get().coverage() == CatalogReader.Coverage.PARTIAL)) {
                return expired();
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
            return CompletableFuture.completedFuture(CatalogResponse.of(page));
        });
    }

    private CompletionStage<Optional<CatalogReader.Part>> since(CatalogReader.Position position, int limit) {
        return scope.isPresent()
                ? shared.changes()
                        .since(new SharedChanges.Query(position, limit, view.allowsPartial()), limits.answerBytesMax())
                : reader().since(position, limit, deadlineNanos);
    }

    private Duration remaining(long untilNanos) {
        long left = untilNanos - ticker.getAsLong();
        return left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
    }

    private CatalogPage toPage(CatalogReader.Part part) {
        List<String> added = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        part.present().forEach((key, isPresent) -> {
            String entry = scope.isPresent() ? StoreKeys.plain(key) : key;
            if (scope.isEmpty()
                    || (StoreKeys.isIn(scope.get(), key) && view.isVisible().test(entry))) {
                (isPresent ? added : removed).add(entry);
            }
        });
        return new CatalogPage(
                added,
                removed,
                new CatalogToken(part.next(), Optional.empty()).encode(view),
                part.more(),
                false,
                isMarked(part.coverage()));
    }
}
