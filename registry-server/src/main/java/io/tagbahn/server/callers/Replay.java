// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Concepts;
import io.tagbahn.semantics.TagIndex;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.inference.QueryForecast;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Answers questions from instances in memory, under a closure that need not be active. Instances that differ only in what filters look at form a
 * numbered group, and a result is a set of group numbers. Add all instances before the first question. Not thread-safe.
 */
public final class Replay {

    /** Whether lookups return an instance. */
    public enum Standing {
        AVAILABLE,
        /** Available, but an operator is about to drain or deregister it. */
        LEAVING,
        UNAVAILABLE
    }

    /** Instances that have the same entries. */
    public record Group(Namespace namespace, String service, List<String> tags, Standing standing) {}

    /** A fallback list passes over unconfirmed copies, so they form groups of their own. */
    private record Key(Group group, boolean isUnconfirmed) {}

    /** One instance as the APIs of other registries see it. Their own code applies their filters. */
    public interface ForeignView {
        /** Accepts every question, for a replay that may find too much. */
        ForeignView ANY = (question, closure, caller) -> true;

        /** @throws io.tagbahn.model.InvalidArgument if the API rejects the question */
        boolean answers(Question question, Closure closure, Principal caller);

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

        /** Empty if no question has a filter. */
        final List<Member> instances = new ArrayList<>(0);

        final int number;
        int count;
        boolean hasWeight;

        Members(int number, Instance first) {
            this.number = number;
            this.proxy = new InstanceView(first.withId(new InstanceId(Integer.toString(number))));
        }
    }

    private record View(Namespace namespace, Closure closure) {}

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

    /** @param questions all that will be asked */
    public Replay(Collection<Question> questions) {
        this.hasFilters =
                questions.stream().anyMatch(question -> isFiltered(question) || question instanceof Question.AtPort);
        this.hasForeignFilters = questions.stream().anyMatch(Replay::hasForeignFilter);
        this.hasVips = questions.stream().anyMatch(Question.EurekaVip.class::isInstance);
    }

    private static boolean isFiltered(Question question) {
        return !question.selector().isNone() || hasForeignFilter(question);
    }

    private static boolean hasForeignFilter(Question question) {
        return question instanceof Question.EurekaVip
                || (question.base() instanceof Question.ConsulName consul
                        && !(consul.tags().isEmpty()
                                && consul.filter().orElse(ConsulFilter.NONE).equals(ConsulFilter.NONE)));
    }

    public void add(Instance instance, List<String> tags, Standing standing, ForeignView foreign) {
        Group group = new Group(instance.namespace(), instance.serviceName().value(), tags, standing);
        Members known = byKey.computeIfAbsent(
                new Key(group, ImportMetadata.isUnconfirmed(instance)), first -> newGroup(group, instance));
        known.count++;
        known.hasWeight |= instance.weight() > 0;
        if (hasFilters) {
            known.instances.add(new Member(instance, hasForeignFilters ? foreign : ForeignView.ANY));
        }
        if (hasVips) {
            foreign.vips().forEach(vip -> put(byFoldedVip, group.namespace(), folded(vip), known.number));
        }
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

    /** Returns true if an instance of a group meets the conditions and has a weight above 0, so that it gets calls. */
    public boolean getsCalls(int group, Where where) {
        Members all = members.get(group);
        return where.conditions().isEmpty()
                ? all.hasWeight
                : all.instances.stream()
                        .map(Member::instance)
                        .anyMatch(instance -> instance.weight() > 0 && where.accepts(instance));
    }

    /** Returns true if the caller can call an instance of a group that its question has matched. */
    public boolean getsCalls(int group, Question question, Closure closure, Principal caller) {
        Members all = members.get(group);
        return hasFilters
                ? all.instances.stream()
                        .anyMatch(member ->
                                question.canCall(member.instance()) && passes(member, question, closure, caller))
                : all.hasWeight;
    }

    private static boolean passes(Member member, Question question, Closure closure, Principal caller) {
        return question.selector().where().accepts(member.instance())
                && (!hasForeignFilter(question) || member.foreign().answers(question.base(), closure, caller));
    }

    /** Returns the service names and tags of a namespace. */
    public Set<String> entries(Namespace namespace) {
        return Collections.unmodifiableSet(
                byEntry.getOrDefault(namespace, Map.of()).keySet());
    }

    /**
     * Returns the groups that a question finds in one namespace. It does not check the question's permission.
     *
     * @param caller whose token limits what is visible
     * @param standings the instances that count
     * @throws io.tagbahn.model.InvalidArgument if a short name is ambiguous
     */
    public BitSet matches(
            Question question, Namespace namespace, Closure closure, Principal caller, Set<Standing> standings) {
        return matches(question, MeaningSince.NOW, namespace, closure, caller, standings);
    }

    /** Like {@link #matches(Question, Namespace, Closure, Principal, Set)}, for a watch, whose terms outlive their concepts. */
    public BitSet matches(
            Question question,
            MeaningSince since,
            Namespace namespace,
            Closure closure,
            Principal caller,
            Set<Standing> standings) {
        if (question instanceof Question.AtPort named) {
            return matches(named.base(), since, namespace, closure, caller, standings);
        }
        View view = new View(namespace, closure);
        BitSet counted = byStandings.computeIfAbsent(
                standings,
                first -> setOf(IntStream.range(0, groups.size())
                        .filter(group -> standings.contains(group(group).standing()))));
        boolean isFiltered = isFiltered(question);
        IntPredicate isCandidate = group -> counted.get(group)
                && (!isFiltered
                        || members.get(group).instances.stream()
                                .anyMatch(member -> passes(member, question, closure, caller)));
        if (question instanceof Question.Query query) {
            return setOf(
                    numbers(forecast(view, caller, isCandidate).query(withOnlyTagCondition(query.query()), since)));
        }
        List<String> required = question.selector().entries();
        IntStream found = question instanceof Question.Semantic semantic
                ? numbers(forecast(view, caller, group -> true).matches(semantic.query(), since))
                : unfiltered(question, view, caller);
        return setOf(found.filter(isCandidate)
                .filter(group -> required.stream().allMatch(entry -> has(group(group), entry))));
    }

    /** Returns the groups that the {@code not} terms of a query exclude in one namespace. */
    public BitSet excluded(
            InstanceQuery query, MeaningSince since, Namespace namespace, Closure closure, Principal caller) {
        return setOf(numbers(
                forecast(new View(namespace, closure), caller, group -> true).excluded(query, since)));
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

    private IntStream unfiltered(Question question, View view, Principal caller) {
        IntPredicate isVisible = group -> isVisible(group(group), view.closure(), caller);
        if (question instanceof Question.Entries exact) {
            return exact.entries().stream().flatMapToInt(entry -> under(view, caller, entry));
        } else if (question instanceof Question.DnsLabel dns) {
            return dns.resolve(view.closure().concepts()).stream()
                    .flatMapToInt(query ->
                            numbers(forecast(view, caller, group -> true).matches(query, MeaningSince.NOW)));
        } else if (question instanceof Question.Service service) {
            return get(byFoldedService, view.namespace(), folded(service.name()))
                    .filter(group -> service.anyCase() || group(group).service().equals(service.name()))
                    .filter(isVisible);
        } else if (question instanceof Question.ConsulName consul) {
            return serviceOrConcept(consul.name(), view, caller);
        } else if (question instanceof Question.EurekaVip vip) {
            return IntStream.concat(
                            serviceOrConcept(vip.name(), view, caller), get(byFoldedVip, view.namespace(), vip.name()))
                    .distinct();
        }
        return IntStream.range(0, groups.size())
                .filter(group -> group(group).namespace().equals(view.namespace()))
                .filter(isVisible);
    }

    /** A service hides the concept of the same name, even while none of its instances is available. */
    private IntStream serviceOrConcept(String name, View view, Principal caller) {
        BitSet service = setOf(get(byFoldedService, view.namespace(), name)
                .filter(group -> isVisible(group(group), view.closure(), caller)));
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
            return caller.isUnlimited(Scope.READ)
                    || (isVisible(group, view.closure(), caller)
                            && concepts
                                    .shortNamesOffered(group.service(), visibleTags(group, view.closure(), caller))
                                    .stream()
                                    .anyMatch(name::equalsIgnoreCase));
        });
    }

    /** Returns true if a caller may see a group's instances, by their service name or by a tag. */
    public static boolean isVisible(Group group, Closure closure, Principal caller) {
        return Permissions.mayReadOn(caller, group.service(), closure).test(group.service())
                || !visibleTags(group, closure, caller).isEmpty();
    }

    /** Returns the tags of a group that a caller may see. */
    public static List<String> visibleTags(Group group, Closure closure, Principal caller) {
        return group.tags().stream()
                .filter(tag -> Permissions.mayReadOn(caller, tag, closure).test(group.service()))
                .toList();
    }

    private IntStream under(View view, Principal caller, String entry) {
        if (!byEntry.getOrDefault(view.namespace(), Map.of()).containsKey(entry)) {
            return IntStream.empty();
        }
        Predicate<String> isVisible = Permissions.mayReadOn(caller, entry, view.closure());
        return get(byEntry, view.namespace(), entry)
                .filter(group -> isVisible.test(group(group).service()));
    }

    private QueryForecast forecast(View view, Principal caller, IntPredicate isCandidate) {
        TagIndex index = indexes.computeIfAbsent(
                view,
                first -> TagIndex.of(
                        view.closure(),
                        byEntry.getOrDefault(view.namespace(), Map.of()).keySet().stream()
                                .map(Tag::parse)
                                .toList()));
        return new QueryForecast(
                index,
                entry -> under(view, caller, entry)
                        .filter(isCandidate)
                        .mapToObj(this::proxy)
                        .toList());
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
