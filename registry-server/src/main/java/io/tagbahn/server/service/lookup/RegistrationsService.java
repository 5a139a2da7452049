// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.service.gateway.RegistrationReader;
import io.tagbahn.server.service.gateway.RegistrationView;
import io.tagbahn.server.service.gateway.RegistrationsCursor;
import io.tagbahn.server.service.gateway.RegistrationsPage;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.gateway.TokenVisibility;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reads complete registrations, including their tags, leases and statuses. */
public final class RegistrationsService {

    /** The maximum and default page size. */
    public static final int REGISTRATIONS_PER_PAGE_MAX = RegistrationReader.PAGE_MAX;

    private static final int FOUND_IDS_MAX = 100;

    private final RequestGuard guard;
    private final Supplier<Cluster> cluster;

    public RegistrationsService(RequestGuard guard, Supplier<Cluster> cluster) {
        this.guard = guard;
        this.cluster = cluster;
    }

    /**
     * Returns a page of the namespace's registrations, whatever their status. The order is the same on all nodes. A
     * registration added or removed during the listing may be missing; every other one appears exactly once.
     *
     * @param cursor the {@code nextCursor} of the previous page
     * @param limit the maximum page size
     * @return fails with {@link InvalidArgument}
     */
    public CompletionStage<RegistrationsPage> registrations(
            Optional<String> cursor, OptionalInt limit, CallContext context) {
        return search(InstanceSelector.ALL, cursor, limit, context);
    }

    /** Like {@link #registrations}, for the selected registrations. */
    public CompletionStage<RegistrationsPage> search(
            InstanceSelector selector, Optional<String> cursor, OptionalInt limit, CallContext context) {
        return guard.admitted(
                context, Permissions.READ, RequestGuard.SCAN_DEADLINE_DEFAULT, (deadlineNanos, caller) -> {
                    int pageSize = limit.orElse(REGISTRATIONS_PER_PAGE_MAX);
                    if (pageSize < 1 || pageSize > REGISTRATIONS_PER_PAGE_MAX) {
                        throw new InvalidArgument(
                                "limit", "must be between 1 and " + REGISTRATIONS_PER_PAGE_MAX + ", got " + pageSize);
                    }
                    ScanCursor from = cursor.map(text -> RegistrationsCursor.parse(caller.namespace(), text)
                                    .position())
                            .orElse(ScanCursor.START);
                    return RegistrationReader.of(cluster, caller.namespace(), selector)
                            .page(guard.visibility(caller), from, pageSize, deadlineNanos)
                            .thenApply(page -> new RegistrationsPage(
                                    page.registrations().stream()
                                            .map(this::withLastContact)
                                            .toList(),
                                    page.nextCursor(),
                                    page.degradedReason()));
                });
    }

    /**
     * Returns those of the instances that are registered, whatever their status.
     *
     * @return fails with {@link InvalidArgument}
     */
    public CompletionStage<RegistrationsPage> find(List<String> ids, CallContext context) {
        return guard.admitted(
                context, Permissions.READ, RequestGuard.SCAN_DEADLINE_DEFAULT, (deadlineNanos, caller) -> {
                    checkCount(ids, FOUND_IDS_MAX);
                    List<CompletableFuture<Optional<RegistrationView>>> reads = ids.stream()
                            .distinct()
                            .map(id -> read(caller, new InstanceId(id), deadlineNanos)
                                    .toCompletableFuture())
                            .toList();
                    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                            .thenApply(done -> new RegistrationsPage(
                                    reads.stream()
                                            .flatMap(read -> read.join().stream())
                                            .toList(),
                                    Optional.empty(),
                                    DegradedReason.NONE));
                });
    }

    private static void checkCount(List<String> ids, int max) {
        if (ids.size() > max) {
            throw new InvalidArgument(
                    "instanceIds",
                    "must have at most " + max + " ids, got " + ids.size() + "; split them across several calls");
        }
    }

    private CompletionStage<Optional<RegistrationView>> read(Principal caller, InstanceId id, long deadlineNanos) {
        return cluster.get()
                .currentRecord(StoreKeys.key(caller.namespace(), id), deadlineNanos)
                .thenApply(record -> record.map(RegistrationView::of)
                        .flatMap(guard.visibility(caller)::visible)
                        .map(this::withLastContact));
    }

    /** Adds {@link ImportMetadata#CONTACT} to a leased copy. */
    private RegistrationView withLastContact(RegistrationView view) {
        if (view.persistent() || !ImportMetadata.isCopy(view.instance())) {
            return view;
        }
        Instant renewed =
                Instant.ofEpochMilli(guard.epochMillis()).minus(view.lease().minus(view.remaining()));
        Map<String, String> metadata = new HashMap<>(view.instance().metadata());
        metadata.put(
                ImportMetadata.CONTACT, renewed.truncatedTo(ChronoUnit.SECONDS).toString());
        try {
            return view.with(view.instance().withMetadata(metadata), view.tags());
        } catch (InvalidArgument e) {
            return view; // its metadata has no room left
        }
    }

    /**
     * Passes the selected registrations that the caller may see to a visitor, one at a time.
     *
     * @param visitor must not block; it can end the scan by throwing
     */
    public CompletionStage<DegradedReason> forEach(
            InstanceSelector selector, Consumer<RegistrationView> visitor, CallContext context) {
        return guard.admitted(
                context, Permissions.READ, RegistrationReader.ALL_PAGES_TIMEOUT, (deadlineNanos, caller) -> {
                    TokenVisibility visibility = guard.visibility(caller);
                    return RegistrationReader.of(cluster, caller.namespace(), selector)
                            .forEach(view -> visibility.visible(view).ifPresent(visitor), Runnable::run, deadlineNanos);
                });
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
                    ServiceCensus census = cluster.get().census(caller.namespace(), deadlineNanos);
                    return (caller.isUnlimited() ? census.countAll() : census.count(visibleTo(caller)))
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
                    checkCount(ids, REGISTRATIONS_PER_PAGE_MAX);
                    List<InstanceId> keys = ids.stream()
                            .map(id -> StoreKeys.key(caller.namespace(), new InstanceId(id)))
                            .toList();
                    return cluster.get()
                            .withdrawn(keys, visibleTo(caller), deadlineNanos)
                            .thenApply(found ->
                                    found.stream().map(StoreKeys::plain).toList());
                });
    }

    private Predicate<Change.RecordCopy> visibleTo(Principal caller) {
        TokenVisibility visibility = guard.visibility(caller);
        return record -> visibility.visible(RegistrationView.of(record)).isPresent();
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
                (deadlineNanos, caller) -> read(caller, id, deadlineNanos)
                        .thenApply(found ->
                                found.orElseThrow(() -> new NotFound("instance " + id + " is not registered"))));
    }
}
