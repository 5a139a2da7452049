// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Availability;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.callers.Replay.Standing;
import io.tagbahn.server.inference.MeaningSince;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Asks a query under the closures before and after a change, with its caller's token and fallback list. Not thread-safe.
 *
 * <p>It asks as if all instances were available, because those that are not will return. It also asks for the available ones alone, because
 * an instance that is down does not keep a lookup from its fallback.
 */
final class Comparison {
    private static final Set<Standing> ALL = Set.of(Standing.values());
    private static final Set<Standing> AVAILABLE = Set.of(Standing.AVAILABLE);

    /**
     * @param namespaces the caller's namespace, followed by the fallback list if it applies
     * @param since {@link MeaningSince#NOW} unless this is an open watch
     */
    record Request(RecordedQuery query, List<Namespace> namespaces, Principal holder, MeaningSince since) {}

    /** @param failure why the request fails, as a clause */
    private record Answer(BitSet groups, Optional<String> failure) {}

    private record Service(Namespace namespace, String name) {}

    private static final Answer UNRESOLVED = new Answer(new BitSet(), Optional.of("a name in it no longer resolves"));

    private final Replay replay;
    private final TermClosure before;
    private final TermClosure after;
    private final Runnable checkDeadline;
    private final boolean areAllAvailable;

    /** @param replay has all instances */
    Comparison(Replay replay, TermClosure before, TermClosure after, Runnable checkDeadline) {
        this.replay = replay;
        this.before = before;
        this.after = after;
        this.checkDeadline = checkDeadline;
        this.areAllAvailable = replay.groups().stream().allMatch(group -> group.standing() == Standing.AVAILABLE);
    }

    Replay replay() {
        return replay;
    }

    TermClosure before() {
        return before;
    }

    TermClosure after() {
        return after;
    }

    /** Ends the analysis by throwing if its time is up. */
    void checkDeadline() {
        checkDeadline.run();
    }

    Difference compare(Request request) {
        checkDeadline();
        try {
            Difference ofAll = compare(request, ALL);
            // Without a fallback or substitutes, the available instances are only a part of the same answer.
            boolean isPart = request.namespaces().size() == 1
                    && !(request.query() instanceof RecordedQuery.Compound compound
                            && compound.query().substitutes());
            return areAllAvailable || (ofAll.isNone() && isPart) ? ofAll : ofAll.plus(compare(request, AVAILABLE));
        } catch (NotReady e) {
            return Difference.NONE; // a watch that cannot follow its last meaning keeps its last result
        }
    }

    private Difference compare(Request request, Set<Standing> standings) {
        Answer old = answer(request, before, standings);
        Answer next = answer(request, after, standings);
        Optional<String> failure = old.failure().isEmpty() ? next.failure() : Optional.empty();
        if (failure.isEmpty() && old.groups().equals(next.groups())) {
            return Difference.NONE;
        }
        BitSet lost = Difference.without(old.groups(), next.groups());
        BitSet gained = Difference.without(next.groups(), old.groups());
        BitSet admitted = new BitSet();
        if (request.query() instanceof RecordedQuery.Compound compound
                && old.failure().isEmpty()
                && !gained.isEmpty()) {
            request.namespaces()
                    .forEach(namespace -> admitted.or(
                            replay.excluded(compound.query(), request.since(), namespace, before, request.holder())));
            admitted.and(gained);
        }
        return new Difference(
                failure,
                lost,
                gained,
                admitted,
                lostServices(lost, next.groups(), request.query().selector().where()),
                servicesOnlyIn(gained, old.groups()),
                hasHost(old.groups(), request) && !hasHost(next.groups(), request));
    }

    private boolean hasHost(BitSet groups, Request request) {
        return groups.stream()
                .anyMatch(group ->
                        replay.getsCalls(group, request.query().selector().where()));
    }

    /**
     * Returns true if every host of a selection leaves all the concepts by which its caller selects, and no other host enters one. The
     * registry cannot run the selection, but it then knows that nothing remains for it.
     */
    boolean strands(Request selection, List<MatchQuery> concepts) {
        BitSet selected = foundToday(selection);
        BitSet old = new BitSet();
        BitSet next = new BitSet();
        for (MatchQuery concept : concepts) {
            checkDeadline();
            Request request = new Request(
                    new RecordedQuery.Semantic(concept, Selector.NONE),
                    selection.namespaces(),
                    selection.holder(),
                    selection.since());
            old.or(answer(request, before, ALL).groups());
            next.or(answer(request, after, ALL).groups());
        }
        return hasHost(selected, selection)
                && !hasHost(Difference.without(selected, Difference.without(old, next)), selection)
                && !hasHost(Difference.without(next, old), selection);
    }

    /** A service of the same name in another namespace is another service, and instances of weight 0 replace no others. */
    private Set<String> lostServices(BitSet lost, BitSet remaining, Where where) {
        if (lost.isEmpty()) {
            return Set.of();
        }
        Map<Service, Boolean> getsCalls = new HashMap<>();
        remaining.stream()
                .forEach(group -> getsCalls.merge(service(group), replay.getsCalls(group, where), Boolean::logicalOr));
        return lost.stream()
                .filter(group -> {
                    Boolean isCalled = getsCalls.get(service(group));
                    return isCalled == null || (!isCalled && replay.getsCalls(group, where));
                })
                .mapToObj(group -> replay.group(group).service())
                .collect(Collectors.toSet());
    }

    private Service service(int group) {
        return new Service(replay.group(group).namespace(), replay.group(group).service());
    }

    /** Returns the words that tell lost services from those of the same names that replace them, or else an empty string. */
    String whereLost(Difference difference) {
        Set<Service> gained =
                difference.gained().stream().mapToObj(this::service).collect(Collectors.toSet());
        Set<String> names = services(difference.gained());
        return difference.lost().stream()
                .mapToObj(this::service)
                .filter(lost -> names.contains(lost.name()) && !gained.contains(lost))
                .findFirst()
                .map(lost -> " of the namespace " + lost.namespace())
                .orElse("");
    }

    private Set<String> servicesOnlyIn(BitSet some, BitSet others) {
        Set<String> services = services(some);
        if (!services.isEmpty()) {
            others.stream().forEach(group -> services.remove(replay.group(group).service()));
        }
        return services;
    }

    Set<String> services(BitSet groups) {
        return groups.stream()
                .mapToObj(group -> replay.group(group).service())
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns the groups that a request finds today, whatever their status. */
    BitSet foundToday(Request request) {
        return answer(request, before, ALL).groups();
    }

    private Answer answer(Request request, TermClosure closure, Set<Standing> standings) {
        try {
            request.query().permission().check(request.holder(), () -> closure);
            if (request.since().equals(MeaningSince.NOW) && !resolves(request.query(), closure.concepts())) {
                return UNRESOLVED;
            }
            return new Answer(found(request, closure, standings), Optional.empty());
        } catch (InvalidArgument e) {
            return UNRESOLVED;
        } catch (Unauthorized e) {
            return new Answer(new BitSet(), Optional.of("its token no longer allows it"));
        }
    }

    /** Most queries find nothing for an unknown name, but these two fail. */
    private static boolean resolves(RecordedQuery query, Concepts concepts) {
        if (query.base() instanceof RecordedQuery.Semantic semantic) {
            return !concepts.resolveOrNothing(semantic.query().pattern()).isEmpty();
        }
        return !(query.base() instanceof RecordedQuery.DnsLabel label)
                || label.resolve(concepts).isPresent();
    }

    private BitSet found(Request request, TermClosure closure, Set<Standing> standings) {
        Function<Namespace, BitSet> matches = namespace ->
                replay.matches(request.query(), request.since(), namespace, closure, request.holder(), standings);
        List<Namespace> namespaces = request.namespaces();
        if (namespaces.size() == 1) {
            return matches.apply(namespaces.get(0));
        }
        Map<Namespace, BitSet> tried = new HashMap<>();
        Function<Namespace, BitSet> cached = namespace -> tried.computeIfAbsent(namespace, matches);
        return cached.apply(
                Availability.firstBest(namespaces, namespace -> replay.availability(cached.apply(namespace).stream())));
    }
}
