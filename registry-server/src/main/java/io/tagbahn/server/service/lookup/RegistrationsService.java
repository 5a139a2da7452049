// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ListedOverride;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Page;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.census.ServiceInventory;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.listing.RegistrationsPage;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.service.gateway.Records;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads complete registrations, including their tags, leases and statuses. */
public final class RegistrationsService {

    /** The maximum and default page size. */
    public static final int REGISTRATIONS_PER_PAGE_MAX = Records.PAGE_MAX;

    private static final int FOUND_IDS_MAX = 100;

    private final RequestGuard guard;

    public RegistrationsService(RequestGuard guard) {
        this.guard = guard;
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
        return search(selector, cursor, limit, IsolationMarking.MARKED, context);
    }

    public CompletionStage<RegistrationsPage> search(
            InstanceSelector selector,
            Optional<String> cursor,
            OptionalInt limit,
            IsolationMarking marking,
            CallContext context) {
        return guard.admit(context, Permissions.READ, RequestGuard.SCAN_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            int pageSize = limit.orElse(REGISTRATIONS_PER_PAGE_MAX);
            if (pageSize < 1 || pageSize > REGISTRATIONS_PER_PAGE_MAX) {
                throw new InvalidArgument(
                        "limit", "must be between 1 and " + REGISTRATIONS_PER_PAGE_MAX + ", got " + pageSize);
            }
            return gateway.records().with(marking).page(selector, cursor, pageSize, deadlineNanos);
        });
    }

    /**
     * Returns those of the instances that are registered, whatever their status.
     *
     * @return fails with {@link InvalidArgument}
     */
    public CompletionStage<RegistrationsPage> find(List<String> ids, CallContext context) {
        return guard.admit(context, Permissions.READ, RequestGuard.SCAN_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            checkCount(ids, FOUND_IDS_MAX);
            List<CompletableFuture<Optional<RegistrationView>>> reads = ids.stream()
                    .distinct()
                    .map(id -> gateway.records()
                            .get(new InstanceId(id), deadlineNanos)
                            .toCompletableFuture())
                    .toList();
            return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> new RegistrationsPage(
                            reads.stream().flatMap(read -> read.join().stream()).toList(),
                            Optional.empty(),
                            DegradedReason.NONE));
        });
    }

    /** Returns a page of the status and weight overrides, also of instances that have gone. It needs a majority. */
    public CompletionStage<Page<List<ListedOverride>>> overrides(
            Optional<String> service, Optional<String> cursor, CallContext context) {
        return guard.admit(
                context,
                Permissions.LIST_OVERRIDES,
                RequestGuard.SCAN_DEADLINE_DEFAULT,
                (deadlineNanos, gateway) ->
                        gateway.overrides().page(service.map(ServiceName::new), cursor, deadlineNanos));
    }

    private static void checkCount(List<String> ids, int max) {
        if (ids.size() > max) {
            throw new InvalidArgument(
                    "instanceIds",
                    "must have at most " + max + " ids, got " + ids.size() + "; split them across several calls");
        }
    }

    /**
     * Passes the selected registrations that the caller may see to a visitor, one at a time.
     *
     * @param visitor must not block; it can end the scan by throwing
     */
    public CompletionStage<DegradedReason> forEach(
            InstanceSelector selector,
            IsolationMarking marking,
            Consumer<RegistrationView> visitor,
            CallContext context) {
        return guard.admit(
                context,
                Permissions.READ,
                Records.ALL_PAGES_TIMEOUT,
                (deadlineNanos, gateway) -> gateway.records().with(marking).forEach(selector, visitor, deadlineNanos));
    }

    /**
     * Returns a page of the services that have instances in any status, or are lost. Only instances that the caller may see are counted.
     *
     * @return fails with {@link InvalidArgument}
     */
    public CompletionStage<ServicesPage> services(ServicesQuery query, CallContext context) {
        return services(query, IsolationMarking.MARKED, context);
    }

    public CompletionStage<ServicesPage> services(ServicesQuery query, IsolationMarking marking, CallContext context) {
        return guard.admit(context, Permissions.READ, RequestGuard.SCAN_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            ServiceRanking ranking = new ServiceRanking(query);
            return gateway.records()
                    .with(marking)
                    .services(ranking::finds, deadlineNanos)
                    .thenApply(all -> ranking.page(all.services(), all.degradedReason()));
        });
    }

    /** @param concepts returns the narrowest concepts of a service on the page, by name */
    public record ServicesWithConcepts(ServicesPage page, Function<ServiceSummary, Map<String, Iri>> concepts) {}

    /**
     * Like {@link #services}, with the concepts of each service.
     *
     * @param concept if present, only the services that offer it are listed
     */
    public CompletionStage<ServicesWithConcepts> servicesWithConcepts(
            ServicesQuery query, Optional<String> concept, CallContext context) {
        return guard.admit(context, Permissions.READ, RequestGuard.SCAN_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            ServiceRanking ranking = new ServiceRanking(query);
            Optional<Iri> wanted = concept.map(this::currentConcept);
            return gateway.records()
                    .inventory(ranking::finds, ForkJoinPool.commonPool(), deadlineNanos)
                    .thenApply(inventory -> {
                        List<ServiceSummary> services = inventory.services().stream()
                                .filter(service -> wanted.isEmpty()
                                        || inventory.conceptsOf(service).contains(wanted.get()))
                                .toList();
                        return new ServicesWithConcepts(ranking.page(services, inventory.degradedReason()), service -> {
                            Map<String, Iri> byName = new TreeMap<>();
                            inventory
                                    .narrowestConceptsOf(service)
                                    .forEach(iri ->
                                            byName.put(inventory.concepts().nameOf(iri), iri));
                            return byName;
                        });
                    });
        });
    }

    private Iri currentConcept(String name) {
        try {
            return guard.resolveNames(closure -> {
                Iri named = closure.concepts().require(name);
                return closure.concepts().renamedTo(named).orElse(named);
            });
        } catch (InvalidArgument e) {
            throw e.at("concept");
        }
    }

    /**
     * Passes the services of each namespace that the caller may read to a visitor, or only those of the namespace that the
     * request names. The namespaces are read one after another, to keep the load low.
     *
     * @param executor does the counting and runs the visitor
     */
    public CompletionStage<Void> forEachNamespace(
            Consumer<ServiceInventory> visitor, Executor executor, CallContext context) {
        List<Namespace> readable = guard.readableNamespaces(context);
        // Reading the request's own namespace produces the denial for a caller that may read none.
        if (context.namespace().isPresent() || readable.isEmpty()) {
            return visit(visitor, executor, context);
        }
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        for (Namespace namespace : readable) {
            all = all.thenComposeAsync(
                    before -> guard.namespaces().exists(namespace)
                            ? visit(visitor, executor, context.withNamespace(namespace))
                            : CompletableFuture.completedFuture(null),
                    executor);
        }
        return all;
    }

    private CompletionStage<Void> visit(Consumer<ServiceInventory> visitor, Executor executor, CallContext context) {
        CompletionStage<ServiceInventory> inventory = guard.admit(
                context,
                Permissions.READ,
                RequestGuard.SCAN_DEADLINE_DEFAULT,
                (deadlineNanos, gateway) -> gateway.records().inventory(name -> true, executor, deadlineNanos));
        return inventory.thenAcceptAsync(visitor, executor);
    }

    /**
     * Returns those of the instances that were recently deregistered or whose status is not {@code UP}.
     *
     * @param ignoresChecks whether to leave out the instances that only fail a health check. If it is empty, a limited token learns only
     *     of the ids that begin with a visible service
     * @param target adds the instances whose last registration it does not match
     * @param listedUnder by id, a tag under which the caller saw the instance
     * @return fails with {@link InvalidArgument}
     */
    public CompletionStage<List<InstanceId>> withdrawn(
            List<String> ids,
            Optional<Boolean> ignoresChecks,
            Optional<RecordedQuery> target,
            Map<String, String> listedUnder,
            CallContext context) {
        return readRecords(ignoresChecks.isPresent(), context, (records, deadlineNanos) -> {
            checkCount(ids, REGISTRATIONS_PER_PAGE_MAX);
            return records.withdrawn(
                    ids.stream().map(InstanceId::new).toList(), ignoresChecks, target, listedUnder, deadlineNanos);
        });
    }

    /** Returns the id of an instance that has refused a connection if another service has taken its address, and otherwise nothing. */
    public CompletionStage<List<InstanceId>> displaced(Instance refused, long refusedMillisAgo, CallContext context) {
        return readRecords(
                /* mayBorrow= */ true,
                context,
                (records, deadlineNanos) -> records.isDisplaced(refused, refusedMillisAgo, deadlineNanos)
                        .thenApply(isDisplaced -> isDisplaced ? List.of(refused.id()) : List.of()));
    }

    /** @param mayBorrow whether the namespace may be a fallback of the caller's own */
    private <T> CompletionStage<T> readRecords(
            boolean mayBorrow, CallContext context, BiFunction<Records, Long, CompletionStage<T>> read) {
        Optional<Namespace> borrower;
        try {
            borrower = mayBorrow ? borrowerOf(context) : Optional.empty();
        } catch (NotReady e) {
            return CompletableFuture.failedFuture(e);
        }
        CallContext admitted = borrower.map(context::withNamespace).orElse(context);
        return guard.admit(admitted, Permissions.READ, RequestGuard.READ_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            Records records = borrower.isPresent()
                    ? gateway.recordsInFallback(context.namespace().orElseThrow())
                    : gateway.records();
            return read.apply(records, deadlineNanos);
        });
    }

    /** Returns a namespace through whose fallback list the caller gets the instances of the requested one, unless it may read that itself. */
    private Optional<Namespace> borrowerOf(CallContext context) {
        try {
            Principal caller = guard.caller(context);
            if (context.namespace().isEmpty() || caller.has(Scope.READ)) {
                return Optional.empty();
            }
            return guard.readableNamespaces(context).stream()
                    .filter(own -> guard.namespaces().fallback(own).contains(caller.namespace()))
                    .findFirst();
        } catch (Unauthorized e) {
            return Optional.empty(); // the admission reports it
        }
    }

    /**
     * Returns an instance's registration, whatever its status.
     *
     * @return fails with {@link NotFound}
     */
    public CompletionStage<RegistrationView> registration(InstanceId id, CallContext context) {
        return guard.admit(
                context,
                Permissions.READ,
                RequestGuard.READ_DEADLINE_DEFAULT,
                (deadlineNanos, gateway) -> gateway.records()
                        .get(id, deadlineNanos)
                        .thenApply(found ->
                                found.orElseThrow(() -> new NotFound("instance " + id + " is not registered"))));
    }

    /**
     * Returns what the caller may do to a registration that it has read: {@code setStatus} and {@code deregister}. It is advice
     * for a user interface, so it authorizes nothing and counts no denial.
     */
    public Function<RegistrationView, List<String>> allowedActions(CallContext context) {
        Principal caller = guard.caller(context);
        return view -> {
            Permission modify = Permissions.modify(view.instance(), view.tags(), view.generation());
            List<String> allowed = new ArrayList<>();
            if (allows(caller, Permissions.OPERATE.and(modify))) {
                allowed.add("setStatus");
            }
            if (allows(caller, Permissions.DEREGISTER.and(modify))) {
                allowed.add("deregister");
            }
            return allowed;
        };
    }

    private boolean allows(Principal caller, Permission permission) {
        try {
            permission.check(caller, guard.closureFor(caller));
            return true;
        } catch (Unauthorized e) {
            return false;
        }
    }
}
