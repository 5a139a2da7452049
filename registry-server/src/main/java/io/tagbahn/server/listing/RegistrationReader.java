// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.protocol.RecordFilter;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.Buckets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads the selected registrations of one namespace, whatever their status: a page for a client, or all of them. */
public record RegistrationReader(Source source) {

    public static final int PAGE_MAX = 1_000;

    /** The default timeout for reading all pages. */
    public static final Duration ALL_PAGES_TIMEOUT = Duration.ofSeconds(30);

    /** The factor by which the batch grows if a limited token may see none of the previous batch. */
    private static final int READ_GROWTH = 4;

    /** Each node sends fewer, so that no record of a batch is dropped and read again. */
    private static final int SCAN_RECORDS = 100_000;

    /** Reads a batch of records from their homes. */
    public interface Source {
        CompletionStage<RecordList> read(ScanCursor from, int limit, long deadlineNanos);
    }

    public static RegistrationReader of(Supplier<Cluster> cluster, Namespace namespace, InstanceSelector selector) {
        return new RegistrationReader(
                (from, limit, deadlineNanos) -> cluster.get().select(namespace, selector, from, limit, deadlineNanos));
    }

    /**
     * Returns a reader of at least the registrations that a filter selects, for {@link #forEach}.
     *
     * @param filter supplies the filter before each batch, or empty for all registrations
     */
    public static RegistrationReader filtered(
            Supplier<Cluster> cluster, Namespace namespace, Supplier<Optional<RecordFilter>> filter) {
        return new RegistrationReader((from, limit, deadlineNanos) ->
                cluster.get().select(namespace, filter.get(), from, limit, deadlineNanos));
    }

    /** Returns a reader of all namespaces, for {@link #forEach}. */
    public static RegistrationReader ofAll(Cluster cluster) {
        return new RegistrationReader(
                (from, limit, deadlineNanos) -> cluster.records(from, SCAN_RECORDS, deadlineNanos));
    }

    /** Passes every registration to a visitor, one at a time. The visitor can end the scan by throwing. */
    public CompletionStage<DegradedReason> forEach(
            Consumer<RegistrationView> visitor, Executor executor, long deadlineNanos) {
        return forEach(ScanCursor.START, visitor, executor, deadlineNanos);
    }

    private CompletionStage<DegradedReason> forEach(
            ScanCursor from, Consumer<RegistrationView> visitor, Executor executor, long deadlineNanos) {
        return source.read(from, PAGE_MAX, deadlineNanos)
                .thenComposeAsync(
                        batch -> {
                            batch.records().forEach(record -> visitor.accept(RegistrationView.of(record)));
                            return batch.next()
                                    .map(next -> forEach(next, visitor, executor, deadlineNanos))
                                    .orElseGet(() -> CompletableFuture.completedFuture(DegradedReason.NONE))
                                    .thenApply(batch.degradedReason()::worst);
                        },
                        executor);
    }

    /** Builds a page. Callers can decode a cursor, so it never names an instance that the caller may not see. */
    public CompletionStage<RegistrationsPage> page(
            RegistrationFilter visibility, ScanCursor from, int size, long deadlineNanos) {
        return page(visibility, from, size, size, DegradedReason.NONE, deadlineNanos);
    }

    private CompletionStage<RegistrationsPage> page(
            RegistrationFilter visibility,
            ScanCursor from,
            int pageSize,
            int batchSize,
            DegradedReason reasonSoFar,
            long deadlineNanos) {
        return source.read(from, batchSize, deadlineNanos).thenCompose(batch -> {
            DegradedReason reason = reasonSoFar.worst(batch.degradedReason());
            List<RegistrationView> visible = batch.records().stream()
                    .flatMap(record -> visibility.visible(RegistrationView.of(record)).stream())
                    .toList();
            List<RegistrationView> returned = visible.subList(0, Math.min(pageSize, visible.size()));
            Optional<ScanCursor> next = batch.next();
            if (visibility.isLimited() && (next.isPresent() || visible.size() > pageSize)) {
                if (returned.isEmpty()
                        && (batchSize < PAGE_MAX || next.orElseThrow().bucket() == from.bucket())) {
                    int more = Math.min(PAGE_MAX, READ_GROWTH * batchSize);
                    return page(visibility, next.orElseThrow(), pageSize, more, reason, deadlineNanos);
                }
                next = Optional.of(
                        returned.isEmpty()
                                ? new ScanCursor(next.orElseThrow().bucket(), Optional.empty())
                                : cursorAfter(returned.get(returned.size() - 1).instance()));
            }
            return CompletableFuture.completedFuture(new RegistrationsPage(
                    returned, next.map(place -> new RegistrationsCursor(place).encode()), reason));
        });
    }

    private static ScanCursor cursorAfter(Instance instance) {
        InstanceId key = StoreKeys.key(instance.namespace(), instance.id());
        return new ScanCursor(Buckets.of(key), Optional.of(key));
    }
}
