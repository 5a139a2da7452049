// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.cluster.read.CatalogReader.Part;
import io.tagbahn.server.cluster.read.CatalogReader.Position;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Reads the change logs once for all readers at the same position. Without this, each reader would fetch every entry that a state
 * transfer adds to a node or drops from it, only to find that nothing has changed. Thread-safe.
 *
 * <p>Recent results are kept, so that a reader that comes late passes through the same positions as the others. It continues until it
 * has the result of a read that began after it had asked.
 */
final class SharedChanges {

    private static final Duration RETENTION = Duration.ofSeconds(10);

    /** A read does not take the deadline of its first reader, which may be about to pass. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** The memory for recent results. Beyond it, only concurrent readers share a read. */
    private static final long BYTES_MAX =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64);

    private static final int READ_BYTES = 1_024;
    private static final int ENTRY_BYTES = 96;

    /** @param limit the most changes to read from each node */
    record Query(Position position, int limit, boolean allowsPartial) {}

    private record Read(long number, CompletableFuture<Optional<Part>> result) {}

    private final CatalogReader catalog;
    private final LongSupplier ticker;
    private final Scheduler timer;
    private final Map<Query, Read> reads = new ConcurrentHashMap<>();
    private final AtomicLong readsBegun = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    SharedChanges(CatalogReader catalog, LongSupplier ticker, Scheduler timer) {
        this.catalog = catalog;
        this.ticker = ticker;
        this.timer = timer;
    }

    /** Like {@link CatalogReader#since}. Consecutive results are merged for as long as they fit a response of this size. */
    CompletionStage<Optional<Part>> since(Query query, int responseBytesMax) {
        return new Merge(query, responseBytesMax).next();
    }

    private Read read(Query query) {
        Read own = new Read(readsBegun.incrementAndGet(), new CompletableFuture<>());
        Read existing = reads.putIfAbsent(query, own);
        if (existing != null) {
            return existing;
        }
        CompletableFuture.completedStage(query.allowsPartial() ? catalog.bestEffort() : catalog)
                .thenCompose(reader ->
                        reader.since(query.position(), query.limit(), ticker.getAsLong() + READ_TIMEOUT.toNanos()))
                .whenComplete((part, error) -> {
                    if (error != null || part.isEmpty() || !retain(query, part.get())) {
                        reads.remove(query);
                    }
                    Futures.complete(own.result(), part, error);
                });
        return own;
    }

    private boolean retain(Query query, Part part) {
        if (part.coverage() != CatalogReader.Coverage.COMPLETE
                || part.next().nodes().equals(query.position().nodes())) {
            return false;
        }
        long size = READ_BYTES + bytesOf(part);
        if (bytes.addAndGet(size) > BYTES_MAX) {
            bytes.addAndGet(-size);
            return false;
        }
        timer.after(RETENTION, () -> {
            reads.remove(query);
            bytes.addAndGet(-size);
        });
        return true;
    }

    /** Returns an upper bound on the size of the changes, in memory or in a response. */
    private static long bytesOf(Part part) {
        return part.present().keySet().stream()
                .mapToLong(entry -> ENTRY_BYTES + 3L * entry.length())
                .sum();
    }

    /** The changes for one request. Its steps run one after another. */
    private final class Merge {
        /** Bounds the depth of the stack, because retained results are there at once. */
        private static final int STEPS_MAX = 64;

        private final long readsBefore = readsBegun.get();
        private final Map<String, Boolean> present = new LinkedHashMap<>();
        private Query query;
        private CatalogReader.Coverage coverage = CatalogReader.Coverage.COMPLETE;
        private long bytesLeft;
        private int steps;

        Merge(Query query, int responseBytesMax) {
            this.query = query;
            this.bytesLeft = responseBytesMax / 2;
        }

        CompletionStage<Optional<Part>> next() {
            Read read = read(query);
            return read.result()
                    .thenCompose(part -> part.isPresent()
                            ? add(part.get(), read.number() > readsBefore)
                            : CompletableFuture.completedFuture(part));
        }

        private CompletionStage<Optional<Part>> add(Part part, boolean isCurrent) {
            bytesLeft -= bytesOf(part);
            boolean fits = bytesLeft >= 0 && present.size() + part.present().size() <= query.limit();
            if (!fits && !present.isEmpty()) {
                return finish(/* more= */ true);
            }
            present.putAll(part.present());
            query = new Query(part.next(), query.limit(), query.allowsPartial());
            coverage = part.coverage().compareTo(coverage) > 0 ? part.coverage() : coverage;
            return isCurrent || ++steps == STEPS_MAX ? finish(part.more() || !isCurrent) : next();
        }

        private CompletionStage<Optional<Part>> finish(boolean more) {
            return CompletableFuture.completedFuture(Optional.of(new Part(present, query.position(), more, coverage)));
        }
    }
}
