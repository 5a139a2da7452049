// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Availability;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.selection.HostGroup;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.inference.QueryForecast;
import io.tagbahn.server.protocol.StatementText;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Answers queries from instances in memory, under a closure that need not be active. Instances that differ only in what filters look at form a
 * numbered group, and a result is a set of group numbers. Add all instances before the first query. Not thread-safe.
 */
public final class Replay {

    /** Whether lookups return an instance. */
    public enum Standing {
        AVAILABLE,
        /** Available, but an operator is about to drain or deregister it. */
        LEAVING,
        /** Available, but its process may have gone, so no change may rely on it. */
        UNCONFIRMED,
        UNAVAILABLE
    }

    /** Instances that have the same entries. */
    public record Group(Namespace namespace, String service, List<String> tags, Standing standing) {}

    /** Fallback and substitutes depend on the availability, so all instances of a group have the same. */
    private record Key(Group group, Availability availability) {}

    /** One instance as the APIs of other registries see it. Their own code applies their filters. */
    public interface ForeignView {
        /** Accepts every query, for a replay that may find too much. */
        ForeignView ANY = (query, closure, principal) -> true;

        /** @throws io.tagbahn.model.InvalidArgument if the API rejects the query */
        boolean answers(RecordedQuery query, TermClosure closure, Principal principal);

        /** Returns the virtual addresses that the instance has registered. */
        default List<String> vips() {
            return List.of();
        }
    }

    private record Member(Instance instance, ForeignView foreign) {}

    /** The instances of a group. */
    private static final class Members {
        /** Stands for the group in a lookup. Its id is the group's number. */
        final InstanceView proxy;

        /** Empty if no query has a filter. */
        final List<Member> instances = new ArrayList<>(0);

        final int number;
        int count;

        Members(int number, Instance first) {
            this.number = number;
            this.proxy = new InstanceView(first.withId(new InstanceId(Integer.toString(number))));
        }
    }

    private record View(Namespace namespace, TermClosure closure) {}

    private final boolean hasFilters;
    private final boolean hasVips;
    private final boolean hasForeignFilters;
    private final List<Group> groups = new ArrayList<>();
    private final List<Members> members = new ArrayList<>();
    private final Map<Key, Members> byKey = new HashMap<>();

    private final Map<Namespace, Map<String, List<Integer>>> byEntry = new HashMap<>();
    private final Map<Namespace, Map<String, List<Integer>>> byFoldedService = new HashMap<>();
    private final Map<Namespace, Map<String, List<Integer>>> byFoldedVip = new HashMap<>();
    private final Map<View, Map<String, List<Integer>>> byFoldedConcept = new HashMap<>();
    private final Map<View, TagIndex> indexes = new HashMap<>();
    private final Map<Set<Standing>, BitSet> byStandings = new HashMap<>();

    /** @param queries all that will be asked */
    public Replay(Collection<RecordedQuery> queries) {
        this.hasFilters =
                queries.stream().anyMatch(query -> isFiltered(query) || query instanceof RecordedQuery.AtPort);
        this.hasForeignFilters = queries.stream().anyMatch(Replay::hasForeignFilter);
        this.hasVips = queries.stream().anyMatch(RecordedQuery.EurekaVip.class::isInstance);
    }

    private static boolean isFiltered(RecordedQuery query) {
        return !query.selector().isNone() || hasForeignFilter(query);
    }

    private static boolean hasForeignFilter(RecordedQuery query) {
        return query instanceof RecordedQuery.EurekaVip
                || (query.base() instanceof RecordedQuery.ConsulName consul
                        && !(consul.tags().isEmpty()
                                && consul.filter().orElse(ConsulFilter.NONE).equals(ConsulFilter.NONE)));
    }

    /** Returns the instance's group. */
    public Group add(Instance effective, List<String> tags, Standing standing, ForeignView foreign) {
        // The standings that a query counts take the place of the status.
        Instance instance = effective.withStatus(InstanceStatus.UP);
        Group group = new Group(instance.namespace(), instance.serviceName().value(), tags, standing);
        Members known =
                byKey.computeIfAbsent(new Key(group, Availability.of(instance)), first -> newGroup(group, instance));
        known.count++;

        if (hasFilters) {
            known.instances.add(new Member(instance, hasForeignFilters ? foreign : ForeignView.ANY));
        }
        if (hasVips) {
            foreign.vips().forEach(vip -> put(byFoldedVip, group.namespace(), folded(vip), known.number));
        }
        return group;
    }

    private Members newGroup(Group group, Instance first) {
        Integer number = groups.size();
        groups.add(group);
        members.add(new Members(number, first));
        put(byEntry, group.namespace(), group.service(), number);
        put(byFoldedService, group.namespace(), folded(group.service()), number);
        group.tags().forEach(tag -> put(byEntry, group.namespace(), tag, number));
        return members.get(number);
    }

    private static <K> void put(Map<K, Map<String, List<Integer>>> index, K scope, String name, Integer group) {
        index.computeIfAbsent(scope, first -> new HashMap<>())
                .computeIfAbsent(name, first -> new ArrayList<>(1))
                .add(group);
    }

    private static <K> IntStream get(Map<K, Map<String, List<Integer>>> index, K scope, String name) {
        return index.getOrDefault(scope, Map.of()).getOrDefault(name, List.of()).stream()
                .mapToInt(Integer::intValue);
    }

    public Group group(int number) {
        return groups.get(number);
    }

    /** Returns all groups, by number. */
    public List<Group> groups() {
        return Collections.unmodifiableList(groups);
    }

    /** Returns an instance that stands for a group. Its id is not that of a real instance. */
    public InstanceView proxy(int group) {
        return members.get(group).proxy;
    }

    /** Returns how many instances of a group meet the conditions. */
    public long count(int group, Where where) {
        Members all = members.get(group);
        return where.conditions().isEmpty()
                ? all.count
                : all.instances.stream()
                        .map(Member::instance)
                        .filter(where::accepts)
                        .count();
    }

    /** Returns true if an instance of a group meets the conditions and can take calls. */
    public boolean getsCalls(int group, Where where) {
        return proxy(group).instance().canTakeCalls() && count(group, where) > 0;
    }

    /** Returns the availability of the best of the groups. */
    public Availability availability(IntStream numbers) {
        return Availability.ofBest(numbers.mapToObj(group -> proxy(group).instance()));
    }

    /** Returns true if the caller can call an instance of a group that its query has matched. */
    public boolean getsCalls(int group, RecordedQuery query, TermClosure closure, Principal principal) {
        Members all = members.get(group);
        return hasFilters
                ? all.instances.stream()
                        .anyMatch(
                                member -> query.canCall(member.instance()) && passes(member, query, closure, principal))
                : all.proxy.instance().canTakeCalls();
    }

    private static boolean passes(Member member, RecordedQuery query, TermClosure closure, Principal principal) {
        return query.selector().where().accepts(member.instance())
                && (!hasForeignFilter(query) || member.foreign().answers(query.base(), closure, principal));
    }

    /** Returns true if an instance of any namespace has a tag. */
    public boolean isRegisteredTag(String tag) {
        return byEntry.keySet().stream()
                .flatMapToInt(namespace -> get(byEntry, namespace, tag))
                .anyMatch(group -> group(group).tags().contains(tag));
    }

    /** Returns the service names and tags of all namespaces. */
    public Set<String> entries() {
        return byEntry.size() == 1
                ? entries(byEntry.keySet().iterator().next())
                : byEntry.values().stream()
                        .flatMap(groups -> groups.keySet().stream())
                        .collect(Collectors.toSet());
    }

    /** Returns the service names and tags of a namespace. */
    public Set<String> entries(Namespace namespace) {
        return Collections.unmodifiableSet(
                byEntry.getOrDefault(namespace, Map.of()).keySet());
    }

    /**
     * Returns the groups that a query finds in one namespace. It does not check the query's permission.
     *
     * @param since selects the former meanings that the terms of a watch keep
     * @param principal whose token limits what is visible
     * @param standings the instances that count
     * @throws io.tagbahn.model.InvalidArgument if a short name is ambiguous
     */
    public BitSet matches(
            RecordedQuery query,
            MeaningSince since,
            Namespace namespace,
            TermClosure closure,
            Principal principal,
            Set<Standing> standings) {
        if (query instanceof RecordedQuery.AtPort named) {
            return matches(named.base(), since, namespace, closure, principal, standings);
        }
        View view = new View(namespace, closure);
        BitSet counted = byStandings.computeIfAbsent(
                standings,
                first -> setOf(IntStream.range(0, groups.size())
                        .filter(group -> standings.contains(group(group).standing()))));
        boolean isFiltered = isFiltered(query);
        IntPredicate isCandidate = group -> counted.get(group)
                && (!isFiltered
                        || members.get(group).instances.stream()
                                .anyMatch(member -> passes(member, query, closure, principal)));
        if (query instanceof RecordedQuery.Compound compound) {
            return setOf(numbers(
                    forecast(view, principal, isCandidate).query(withOnlyTagCondition(compound.query()), since)));
        }
        List<String> required = query.selector().entries();
        IntStream found = query instanceof RecordedQuery.Semantic semantic
                ? numbers(forecast(view, principal, group -> true).matches(semantic.query(), since))
                : unfiltered(query, view, principal);
        return setOf(found.filter(isCandidate)
                .filter(group -> required.stream().allMatch(entry -> has(group(group), entry))));
    }

    /** Returns the groups that the {@code not} terms of a query exclude in one namespace. */
    public BitSet excluded(
            InstanceQuery query, MeaningSince since, Namespace namespace, TermClosure closure, Principal principal) {
        return setOf(numbers(
                forecast(new View(namespace, closure), principal, group -> true).excluded(query, since)));
    }

    /** A group meets the other conditions if any of its instances does, which its proxy cannot show. */
    private static InstanceQuery withOnlyTagCondition(InstanceQuery query) {
        if (query.where().conditions().isEmpty()) {
            return query;
        }
        Where tag = query.where()
                .tag()
                .map(only -> new Where(Map.of("tag", only.spelling())))
                .orElse(Where.NONE);
        return new InstanceQuery(
                query.all(),
                query.any(),
                query.not(),
                query.prefer(),
                tag,
                query.substitutes(),
                query.explain(),
                query.limit(),
                query.near(),
                query.mode(),
                query.rank());
    }

    private static IntStream numbers(Stream<InstanceView> proxies) {
        return proxies.mapToInt(proxy -> Integer.parseInt(proxy.instance().id().value()));
    }

    private IntStream unfiltered(RecordedQuery query, View view, Principal principal) {
        IntPredicate isVisible = group -> isVisible(group(group), view.closure(), principal);
        return switch (query) {
            case RecordedQuery.Entries exact ->
                exact.entries().stream().flatMapToInt(entry -> under(view, principal, entry));
            case RecordedQuery.Inferred inferred -> selected(inferred.report(), view, principal);
            case RecordedQuery.DnsLabel dns ->
                dns.resolve(view.closure().concepts()).stream()
                        .flatMapToInt(concept ->
                                numbers(forecast(view, principal, group -> true).matches(concept, MeaningSince.NOW)));
            case RecordedQuery.Service service ->
                get(byFoldedService, view.namespace(), folded(service.name()))
                        .filter(group ->
                                service.anyCase() || group(group).service().equals(service.name()))
                        .filter(isVisible);
            case RecordedQuery.ConsulName consul -> serviceOrConcept(consul.name(), view, principal);
            case RecordedQuery.EurekaVip vip ->
                IntStream.concat(
                                serviceOrConcept(vip.name(), view, principal),
                                get(byFoldedVip, view.namespace(), vip.name()))
                        .distinct();
            default ->
                IntStream.range(0, groups.size())
                        .filter(group -> group(group).namespace().equals(view.namespace()))
                        .filter(isVisible);
        };
    }

    /** A caller's reasoner sees only the fallbacks that its token may list, and may know a concept that the registry does not. */
    private IntStream selected(SelectionReport report, View view, Principal principal) {
        Principal lister = principal.withoutFallback();
        IntStream reported = report.tags().stream()
                .filter(tag -> lister.has(Scope.READ))
                .flatMapToInt(entry -> reported(view, lister, entry));
        Stream<InstanceView> ofConcept = report.question().concept().stream()
                .filter(query -> !view.closure()
                        .concepts()
                        .resolveOrNothing(query.pattern())
                        .isEmpty())
                .flatMap(query -> forecast(view, principal, group -> true).matches(query, MeaningSince.NOW));
        return IntStream.concat(reported, numbers(ofConcept));
    }

    /** Returns the groups of any standing that one entry of a caller's report stands for. */
    public IntStream reported(String entry, Namespace namespace, TermClosure closure, Principal principal) {
        return reported(new View(namespace, closure), principal.withoutFallback(), entry);
    }

    private IntStream reported(View view, Principal lister, String entry) {
        IntStream groups = under(view, lister, HostGroup.Condition.tagIn(entry));
        return HostGroup.Condition.in(entry)
                .map(condition ->
                        groups.filter(group -> condition.isMetBy(visibleTags(group(group), view.closure(), lister))))
                .orElse(groups);
    }

    /** A service hides the concept of the same name, even while none of its instances is available. */
    private IntStream serviceOrConcept(String name, View view, Principal principal) {
        BitSet service = setOf(get(byFoldedService, view.namespace(), name)
                .filter(group -> isVisible(group(group), view.closure(), principal)));
        if (!service.isEmpty()) {
            return service.stream();
        }
        Concepts concepts = view.closure().concepts();
        if (byFoldedConcept.putIfAbsent(view, new HashMap<>()) == null) {
            IntStream.range(0, groups.size())
                    .filter(group -> group(group).namespace().equals(view.namespace()))
                    .forEach(group -> concepts.shortNamesOffered(
                                    group(group).service(), group(group).tags())
                            .forEach(concept -> put(byFoldedConcept, view, folded(concept), group)));
        }
        return get(byFoldedConcept, view, name).filter(number -> {
            Group group = group(number);
            return principal.isUnlimited(Scope.READ)
                    || (isVisible(group, view.closure(), principal)
                            && concepts
                                    .shortNamesOffered(group.service(), visibleTags(group, view.closure(), principal))
                                    .stream()
                                    .anyMatch(name::equalsIgnoreCase));
        });
    }

    /** Returns true if a caller may see a group's instances, by their service name or by a tag. */
    public static boolean isVisible(Group group, TermClosure closure, Principal principal) {
        return Permissions.mayReadOn(principal, group.service(), closure).test(group.service())
                || !visibleTags(group, closure, principal).isEmpty();
    }

    /** Returns the tags of a group that a caller may see. */
    public static List<String> visibleTags(Group group, TermClosure closure, Principal principal) {
        return group.tags().stream()
                .filter(tag -> Permissions.mayReadOn(principal, tag, closure).test(group.service()))
                .toList();
    }

    private IntStream under(View view, Principal principal, String entry) {
        if (!byEntry.getOrDefault(view.namespace(), Map.of()).containsKey(entry)) {
            return IntStream.empty();
        }
        Predicate<String> isVisible = Permissions.mayReadOn(principal, entry, view.closure());
        return get(byEntry, view.namespace(), entry)
                .filter(group -> isVisible.test(group(group).service()));
    }

    private QueryForecast forecast(View view, Principal principal, IntPredicate isCandidate) {
        TagIndex index = indexes.computeIfAbsent(view, this::index);
        return new QueryForecast(
                index,
                entry -> under(view, principal, entry)
                        .filter(isCandidate)
                        .mapToObj(this::proxy)
                        .toList());
    }

    /** The entries are in canonical spelling, so the index can share their strings. */
    private TagIndex index(View view) {
        Set<String> entries = entries(view.namespace());
        List<String> semantic = entries.stream()
                .filter(entry -> StatementText.isStatement(entry, 0) || !(Tag.parse(entry) instanceof ServiceName))
                .toList();
        return TagIndex.empty(view.closure()).withSpellings(semantic, List.of()).withNames(entries::contains);
    }

    private static boolean has(Group group, String entry) {
        return group.service().equals(entry) || group.tags().contains(entry);
    }

    private static BitSet setOf(IntStream groups) {
        BitSet set = new BitSet();
        groups.forEach(set::set);
        return set;
    }

    private static String folded(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
