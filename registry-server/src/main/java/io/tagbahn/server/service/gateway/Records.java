// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.ConceptInfo;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.census.ConceptCensus;
import io.tagbahn.server.census.LostInstance;
import io.tagbahn.server.census.ServiceInventory;
import io.tagbahn.server.census.ServiceList;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.RecordChanges;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.cluster.read.WithdrawnInstances;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.listing.RegistrationBatch;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.listing.RegistrationsCursor;
import io.tagbahn.server.listing.RegistrationsPage;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.ChangedInstances;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.protocol.LeaseEventFilter;
import io.tagbahn.server.protocol.LogPositions;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.InstanceHealth;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The part of a {@link Gateway} that reads the registrations of the caller's namespace. It never falls back. */
public final class Records {

    /** The maximum page size. */
    public static final int PAGE_MAX = RegistrationReader.PAGE_MAX;

    /** The default timeout for reading all pages. */
    public static final Duration ALL_PAGES_TIMEOUT = RegistrationReader.ALL_PAGES_TIMEOUT;

    /**
     * @param instances returns the available instances of a concept, or empty if the caller may not see all of them
     * @param users returns the users of a former name that the caller may see
     */
    public record ConceptCounts(
            Function<Iri, OptionalInt> instances,
            Function<Iri, ConceptInfo.FormerName> users,
            DegradedReason degradedReason) {

        /** Has no count for any concept. */
        public static final ConceptCounts NONE = new ConceptCounts(
                concept -> OptionalInt.empty(),
                name -> new ConceptInfo.FormerName(name, List.of()),
                DegradedReason.NONE);
    }

    private final RequestGuard guard;
    private final Principal caller;
    private final CallContext context;
    private final IsolationMarking marking;

    Records(RequestGuard guard, Principal caller, CallContext context) {
        this(guard, caller, context, IsolationMarking.MARKED);
    }

    private Records(RequestGuard guard, Principal caller, CallContext context, IsolationMarking marking) {
        this.marking = marking;
        this.context = context;
        this.guard = guard;
        this.caller = caller;
    }

    /** Returns a view in which {@link #page}, {@link #forEach} and the counts of services are marked in this way. */
    public Records with(IsolationMarking newMarking) {
        return new Records(guard, caller, context, newMarking);
    }

    /** Returns a registration, or empty if there is none that the caller may see. */
    public CompletionStage<Optional<RegistrationView>> get(InstanceId id, long deadlineNanos) {
        return cluster()
                .currentRecord(StoreKeys.key(caller.namespace(), id), deadlineNanos)
                .thenApply(record -> record.map(RegistrationView::of)
                        .flatMap(guard.visibility(caller)::visible)
                        .map(this::withLastContact));
    }

    /** @param cursor the {@code nextCursor} of the previous page */
    public CompletionStage<RegistrationsPage> page(
            InstanceSelector selector, Optional<String> cursor, int size, long deadlineNanos) {
        ScanCursor from = cursor.map(text ->
                        RegistrationsCursor.parse(caller.namespace(), text).position())
                .orElse(ScanCursor.START);
        record(selector);
        return readerOf(selector)
                .page(guard.visibility(caller), from, size, deadlineNanos)
                .thenApply(page -> new RegistrationsPage(
                        page.registrations().stream().map(this::withLastContact).toList(),
                        page.nextCursor(),
                        page.degradedReason()));
    }

    private RegistrationReader readerOf(InstanceSelector selector) {
        return new RegistrationReader((start, limit, untilNanos) ->
                cluster().select(caller.namespace(), selector, marking, start, limit, untilNanos));
    }

    /** Passes the selected registrations to a visitor, one at a time. */
    public CompletionStage<DegradedReason> forEach(
            InstanceSelector selector, Consumer<RegistrationView> visitor, long deadlineNanos) {
        record(selector);
        TokenVisibility visibility = guard.visibility(caller);
        return readerOf(selector)
                .forEach(view -> visibility.visible(view).ifPresent(visitor), Runnable::run, deadlineNanos);
    }

    /** Returns the instances that a listing would now show differently, apart from their leases. The caller must have no limits. */
    public CompletionStage<ChangedInstances> changedSince(LogPositions position, long deadlineNanos) {
        guard.check(caller, Permissions.READ_COPY);
        return new RecordChanges(cluster().context())
                .since(position, caller.namespace(), guard.preliminaryDeadline(deadlineNanos));
    }

    /**
     * Reads instances from the nodes that supply a listing at a position. The caller must have no limits.
     *
     * @return empty if a listing is needed instead, because these nodes have not answered for all instances
     */
    public CompletionStage<Optional<RegistrationBatch>> readAgain(
            Collection<InstanceId> ids, LogPositions position, long deadlineNanos) {
        guard.check(caller, Permissions.READ_COPY);
        List<InstanceId> keys =
                ids.stream().map(id -> StoreKeys.key(caller.namespace(), id)).toList();
        return new RecordChanges(cluster().context())
                .read(keys, position, guard.preliminaryDeadline(deadlineNanos))
                .thenApply(batch -> batch.unknown().isEmpty()
                        ? Optional.of(new RegistrationBatch(
                                batch.present().stream()
                                        .map(RegistrationView::of)
                                        .toList(),
                                batch.unread().stream().map(StoreKeys::plain).toList()))
                        : Optional.empty());
    }

    /** Whoever lists only the instances that are not available is monitoring them, and does not depend on them. */
    private void record(InstanceSelector selector) {
        if (InstanceHealth.maySelectUp(selector)) {
            RecordedQuery query = selector.service()
                    .<RecordedQuery>map(service -> new RecordedQuery.Service(service.value(), false, Selector.NONE))
                    .orElse(RecordedQuery.Everything.INSTANCES);
            guard.callers().asked(caller, context.withFallback(false), query);
        }
    }

    /**
     * Returns the services that have instances in any status, and the lost ones.
     *
     * @param isWanted tests a name; other services may be left out
     */
    public CompletionStage<ServiceList> services(Predicate<String> isWanted, long deadlineNanos) {
        return countByService(isWanted, deadlineNanos)
                .thenCombine(lost(Optional.empty(), deadlineNanos), (census, lost) -> {
                    Map<String, ServiceSummary> byName = new HashMap<>();
                    census.byService().forEach((name, counts) -> byName.put(name, new ServiceSummary(name, counts)));
                    for (LostInstance instance : lost) {
                        byName.computeIfAbsent(
                                instance.service(),
                                name -> new ServiceSummary(name, InstanceCounts.NONE, Optional.of(instance.loss())));
                    }
                    return new ServiceList(List.copyOf(byName.values()), lost, census.degradedReason());
                });
    }

    /**
     * Like {@link #services}, with their concepts. In a large namespace, the concepts may be some seconds old.
     *
     * @param executor does the counting
     */
    public CompletionStage<ServiceInventory> inventory(
            Predicate<String> isWanted, Executor executor, long deadlineNanos) {
        DegradedReason ofClosure =
                guard.closureIfCurrent().isPresent() ? DegradedReason.NONE : DegradedReason.INCOMPLETE;
        TermClosure closure = guard.ontologies().toRead(caller).get();
        return services(isWanted, deadlineNanos)
                .thenCombineAsync(
                        guard.census(caller.namespace()).counts(closure.concepts(), executor),
                        (services, counts) -> new ServiceInventory(caller, closure, ofClosure, services, counts),
                        executor);
    }

    /** Counts the instances of each service. */
    public CompletionStage<ServiceCensus.Result> countByService(long deadlineNanos) {
        return countByService(name -> true, deadlineNanos);
    }

    private CompletionStage<ServiceCensus.Result> countByService(Predicate<String> isWanted, long deadlineNanos) {
        ServiceCensus census = cluster().census(caller.namespace(), marking, deadlineNanos);
        TokenVisibility visibility = guard.visibility(caller);
        return visibility.isLimited()
                ? census.count(Grouping.BY_TAGS)
                        .thenApplyAsync(
                                groups -> groups.byService(group -> isWanted.test(group.service())
                                        && visibility.shows(group.service(), group.tags())),
                                ForkJoinPool.commonPool())
                : census.countAll(isWanted);
    }

    /**
     * Returns the instances whose leases expired in the last hour, newest first: one for each service and set of tags, unless
     * an instance of the service has deregistered since. A service may have other instances. This asks every node.
     *
     * @param service if present, other services may be left out
     */
    public CompletionStage<List<LostInstance>> lost(Optional<ServiceName> service, long deadlineNanos) {
        TokenVisibility visibility = guard.visibility(caller);
        return cluster()
                .lost(
                        new LeaseEventFilter(caller.namespace(), service, Set.of()),
                        guard.preliminaryDeadline(deadlineNanos))
                .thenApply(all -> all.stream()
                        .flatMap(lost -> visibility
                                .visible(RegistrationView.of(lost.record()))
                                .map(view -> new LostInstance(view, lost.loss()))
                                .stream())
                        .toList());
    }

    /** @param executor does the counting */
    public CompletionStage<ConceptCounts> countByConcept(TermClosure closure, Executor executor) {
        return guard.census(caller.namespace())
                .counts(closure.concepts(), executor)
                .thenApply(counts -> new ConceptCounts(
                        concept -> Permissions.mayCount(caller, concept, closure)
                                ? OptionalInt.of(counts.byConcept().getOrDefault(concept, 0))
                                : OptionalInt.empty(),
                        name -> users(name, counts, closure),
                        counts.degradedReason()));
    }

    private ConceptInfo.FormerName users(Iri formerName, ConceptCensus.Counts counts, TermClosure closure) {
        List<String> services = Optional.ofNullable(
                        counts.servicesByFormerName().get(formerName))
                .filter(all -> Permissions.mayCount(caller, formerName, closure))
                .map(List::copyOf)
                .orElse(List.of());
        return new ConceptInfo.FormerName(formerName, services);
    }

    /**
     * Returns those of the instances that were recently deregistered or whose status is not {@code UP}.
     *
     * @param target adds the instances whose last registration it does not match
     * @param listedUnder by id, a tag under which the caller saw the instance
     */
    public CompletionStage<List<InstanceId>> withdrawn(
            List<InstanceId> ids,
            Optional<Boolean> ignoresChecks,
            Optional<RecordedQuery> target,
            Map<String, String> listedUnder,
            long deadlineNanos) {
        Predicate<InstanceId> isVisibleId =
                key -> ignoresChecks.isPresent() || guard.visibility(caller).showsId(StoreKeys.plain(key));
        List<InstanceId> keys =
                ids.stream().map(id -> StoreKeys.key(caller.namespace(), id)).toList();
        TokenVisibility visibility = guard.visibility(caller);
        Set<InstanceId> outOfSight = ids.stream()
                .filter(id -> listedUnder.containsKey(id.value()) && !visibility.lists(listedUnder.get(id.value())))
                .map(id -> StoreKeys.key(caller.namespace(), id))
                .collect(Collectors.toSet());
        var criteria = new WithdrawnInstances.Criteria(
                isVisible(),
                isVisibleId,
                ignoresChecks.orElse(false),
                target.flatMap(query -> closureFor(query).map(closure -> matching(query, closure))),
                outOfSight);
        return cluster()
                .withdrawn(keys, criteria, deadlineNanos)
                .thenApply(found -> found.stream().map(StoreKeys::plain).toList());
    }

    /** Outdated ontologies could disqualify an instance that matches. */
    private Optional<TermClosure> closureFor(RecordedQuery query) {
        return query instanceof RecordedQuery.Entries ? Optional.of(guard.latestClosure()) : guard.closureIfCurrent();
    }

    /** Returns a test of whether the caller's watch of a query would list an instance, if that were available. */
    private Predicate<Change.RecordCopy> matching(RecordedQuery query, TermClosure closure) {
        TokenVisibility visibility = guard.visibility(caller);
        return record -> {
            Replay replay = new Replay(List.of(query));
            visibility
                    .visible(RegistrationView.of(record))
                    .ifPresent(view -> replay.add(
                            view.instance(), view.tags(), Replay.Standing.AVAILABLE, Replay.ForeignView.ANY));
            return !replay.matches(
                            query,
                            MeaningSince.EVER,
                            caller.namespace(),
                            closure,
                            caller,
                            Set.of(Replay.Standing.AVAILABLE))
                    .isEmpty();
        };
    }

    /**
     * Returns whether another service has taken the address of an instance that has refused a connection. That service may be one that the
     * caller may not see, so nothing else is said about it.
     */
    public CompletionStage<Boolean> isDisplaced(Instance refused, long refusedMillisAgo, long deadlineNanos) {
        long refusedAtMillis = guard.epochMillis() - Math.max(0, refusedMillisAgo);
        List<Namespace> namespaces =
                guard.namespaces().all().stream().map(NamespaceInfo::name).toList();
        return cluster()
                .currentRecord(StoreKeys.key(caller.namespace(), refused.id()), deadlineNanos)
                .thenCompose(record -> cluster()
                        .addressReuse()
                        .isDisplaced(
                                refused.withNamespace(caller.namespace()),
                                record.filter(isVisible()),
                                refusedAtMillis,
                                guard.epochMillis(),
                                namespaces));
    }

    private Predicate<Change.RecordCopy> isVisible() {
        TokenVisibility visibility = guard.visibility(caller);
        return record -> visibility.visible(RegistrationView.of(record)).isPresent();
    }

    /** Adds {@link ImportMetadata#CONTACT} to a leased copy, and {@link ImportMetadata#UNCONFIRMED} if that is too long ago. */
    private RegistrationView withLastContact(RegistrationView view) {
        if (view.persistent() || !ImportMetadata.isCopy(view.instance())) {
            return view;
        }
        Duration age = view.lease().minus(view.remaining());
        Instant renewed = Instant.ofEpochMilli(guard.epochMillis()).minus(age);
        Map<String, String> metadata = new HashMap<>(view.instance().metadata());
        metadata.put(
                ImportMetadata.CONTACT, renewed.truncatedTo(ChronoUnit.SECONDS).toString());
        if (view.hasSilentImporter()) {
            metadata.put(ImportMetadata.UNCONFIRMED, "true");
        }
        try {
            return view.with(view.instance().withMetadata(metadata), view.tags());
        } catch (InvalidArgument e) {
            return view; // its metadata has no room left
        }
    }

    private Cluster cluster() {
        return guard.data().cluster();
    }
}
