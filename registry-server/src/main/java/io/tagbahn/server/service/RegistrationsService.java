// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.Buckets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reads complete registrations, including their tags, leases and statuses. */
public final class RegistrationsService {

    /** The maximum and default page size. */
    public static final int REGISTRATIONS_PER_PAGE_MAX = 1_000;

    /** The factor by which the batch grows if a limited token may see none of the previous batch. */
    private static final int READ_GROWTH = 4;

    private final RequestGuard guard;
    private final Supplier<Cluster> cluster;

    public RegistrationsService(RequestGuard guard, Supplier<Cluster> cluster) {
        this.guard = guard;
        this.cluster = cluster;
    }

    /**
     * Returns a page of the cluster's registrations, whatever their status. The order is the same on all nodes. A
     * registration added or removed during the listing may be missing; every other one appears exactly once.
     *
     * @param cursor the {@code nextCursor} of the previous page
     * @param limit the maximum page size
     * @return fails with {@link InvalidArgument}
     */
    public CompletionStage<RegistrationsPage> registrations(
            Optional<String> cursor, OptionalInt limit, CallContext context) {
        return list(
                (from, size, deadlineNanos) -> cluster.get().records(from, size, deadlineNanos),
                cursor,
                limit,
                RequestGuard.READ_DEADLINE_DEFAULT,
                context);
    }

    /** Like {@link #registrations}, but the homes return only the selected registrations, so few pages are needed. */
    public CompletionStage<RegistrationsPage> search(
            InstanceSelector selector, Optional<String> cursor, OptionalInt limit, CallContext context) {
        return list(
                (from, size, deadlineNanos) -> cluster.get().select(selector, from, size, deadlineNanos),
                cursor,
                limit,
                RequestGuard.SCAN_DEADLINE_DEFAULT,
                context);
    }

    /**
     * Returns a page of the services that have instances in any status. Only instances that the caller may see are counted.
     *
     * @return fails with {@link InvalidArgument}
     */
    public CompletionStage<ServicesPage> services(ServicesQuery query, CallContext context) {
        return guard.admitted(
                context, Permissions.READ, RequestGuard.SCAN_DEADLINE_DEFAULT, (deadlineNanos, caller) -> {
                    ServiceRanking ranking = new ServiceRanking(query);
                    ServiceCensus census = cluster.get().census(deadlineNanos);
                    return (caller.isUnlimited() ? census.countAll() : census.count(guard.visibility(caller)::shows))
                            .thenApply(ranking::page);
                });
    }

    /**
     * Returns those of the instances that were recently deregistered or whose status is not {@code UP}.
     *
     * @return fails with {@link InvalidArgument}
     */
    public CompletionStage<List<InstanceId>> withdrawn(List<String> ids, CallContext context) {
        return guard.admitted(
                context, Permissions.READ, RequestGuard.READ_DEADLINE_DEFAULT, (deadlineNanos, caller) -> {
                    if (ids.size() > REGISTRATIONS_PER_PAGE_MAX) {
                        throw new InvalidArgument(
                                "instanceIds",
                                "must have at most " + REGISTRATIONS_PER_PAGE_MAX + " ids, got " + ids.size()
                                        + "; split them across several calls");
                    }
                    return cluster.get()
                            .withdrawn(
                                    ids.stream().map(InstanceId::new).toList(),
                                    guard.visibility(caller)::shows,
                                    deadlineNanos);
                });
    }

    private interface Records {
        CompletionStage<RecordList> read(ScanCursor from, int size, long deadlineNanos);
    }

    private CompletionStage<RegistrationsPage> list(
            Records records, Optional<String> cursor, OptionalInt limit, Duration timeout, CallContext context) {
        return guard.admitted(context, Permissions.READ, timeout, (deadlineNanos, caller) -> {
            int pageSize = limit.orElse(REGISTRATIONS_PER_PAGE_MAX);
            if (pageSize < 1 || pageSize > REGISTRATIONS_PER_PAGE_MAX) {
                throw new InvalidArgument(
                        "limit", "must be between 1 and " + REGISTRATIONS_PER_PAGE_MAX + ", got " + pageSize);
            }
            ScanCursor from = cursor.map(text -> RegistrationsCursor.parse(text).position())
                    .orElse(ScanCursor.START);
            return page(
                    records, guard.visibility(caller), from, pageSize, pageSize, DegradedReason.NONE, deadlineNanos);
        });
    }

    /** Builds a page. Callers can decode a cursor, so it never names an instance that the caller may not see. */
    private CompletionStage<RegistrationsPage> page(
            Records records,
            TokenVisibility visibility,
            ScanCursor from,
            int pageSize,
            int batchSize,
            DegradedReason reasonSoFar,
            long deadlineNanos) {
        return records.read(from, batchSize, deadlineNanos).thenCompose(found -> {
            DegradedReason reason = reasonSoFar.worst(found.degradedReason());
            List<Change.RecordCopy> visible =
                    found.records().stream().filter(visibility::shows).toList();
            List<Change.RecordCopy> returned = visible.subList(0, Math.min(pageSize, visible.size()));
            Optional<ScanCursor> next = found.next();
            if (visibility.isLimited() && (next.isPresent() || visible.size() > pageSize)) {
                if (returned.isEmpty()
                        && (batchSize < REGISTRATIONS_PER_PAGE_MAX
                                || next.orElseThrow().bucket() == from.bucket())) {
                    int more = Math.min(REGISTRATIONS_PER_PAGE_MAX, READ_GROWTH * batchSize);
                    return page(records, visibility, next.orElseThrow(), pageSize, more, reason, deadlineNanos);
                }
                next = Optional.of(
                        returned.isEmpty()
                                ? new ScanCursor(next.orElseThrow().bucket(), Optional.empty())
                                : cursorAfter(returned.get(returned.size() - 1).id()));
            }
            return CompletableFuture.completedFuture(new RegistrationsPage(
                    returned.stream()
                            .flatMap(record -> visibility.visible(RegistrationView.of(record)).stream())
                            .toList(),
                    next.map(place -> new RegistrationsCursor(place).encode()),
                    reason));
        });
    }

    private static ScanCursor cursorAfter(InstanceId id) {
        return new ScanCursor(Buckets.of(id), Optional.of(id));
    }

    /**
     * Returns an instance's registration, whatever its status.
     *
     * @return fails with {@link NotFound}
     */
    public CompletionStage<RegistrationView> registration(InstanceId id, CallContext context) {
        return guard.admitted(
                context,
                Permissions.READ,
                RequestGuard.READ_DEADLINE_DEFAULT,
                (deadlineNanos, caller) -> cluster.get()
                        .currentRecord(id, deadlineNanos)
                        .thenApply(record -> record.map(RegistrationView::of)
                                .flatMap(guard.visibility(caller)::visible)
                                .orElseThrow(() -> new NotFound("instance " + id + " is not registered"))));
    }
}
