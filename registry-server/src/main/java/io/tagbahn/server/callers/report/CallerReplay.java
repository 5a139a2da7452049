// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.Availability;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Scope;
import io.tagbahn.semantics.internal.closure.PatternTerms;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.callers.Replay.Group;
import io.tagbahn.server.callers.Replay.Standing;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.RecordFilter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Asks recorded queries again as their callers would: with their tokens, filters and fallback lists. Add the registrations that
 * the queries {@linkplain #findable can find} first. Not thread-safe.
 */
final class CallerReplay {

    static final Principal UNLIMITED = Access.open().caller(Optional.empty());
    static final Set<Standing> ALL = Set.of(Standing.values());

    /** A query with the namespaces that may answer it, in order. */
    record Topic(RecordedQuery query, List<Namespace> namespaces) {
        Topic key() {
            return new Topic(query.key(), namespaces);
        }
    }

    /**
     * All that a row's result depends on.
     *
     * @param tokenId empty for no limits
     */
    record Asked(Topic topic, Optional<String> tokenId, MeaningSince since) {
        Asked unlimited() {
            return new Asked(topic, Optional.empty(), since);
        }
    }

    private record Request(Asked asked, Set<Standing> standings) {}

    private record Result(List<Group> returned, List<Group> called) {}

    private final CallerRecord record;
    private final TermClosure closure;
    private final Replay replay;
    private final Map<Request, Result> results = new HashMap<>();

    /** @param rows at least one for each query that will be asked */
    CallerReplay(CallerRecord record, TermClosure closure, List<RecordedLookup> rows) {
        this.record = record;
        this.closure = closure;
        this.replay = new Replay(rows.stream().map(RecordedLookup::query).toList());
    }

    /**
     * Returns a filter for each namespace that may answer the rows, or that has one of the services. It is empty if all records are needed.
     *
     * @param services an instance of each service that is needed whoever asks for it
     */
    Map<Namespace, Optional<RecordFilter>> findable(List<RecordedLookup> rows, List<Instance> services) {
        PatternTerms terms = new PatternTerms(closure);
        Map<Namespace, FindableRecords> findable = new HashMap<>();
        Function<Namespace, FindableRecords> in =
                namespace -> findable.computeIfAbsent(namespace, first -> new FindableRecords(first, closure, terms));
        services.forEach(
                each -> in.apply(each.namespace()).addService(each.serviceName().value()));
        Set<Topic> topics = new HashSet<>();
        for (RecordedLookup row : rows) {
            Topic topic = topic(row);
            if (topics.add(topic)) {
                topic.namespaces().forEach(namespace -> in.apply(namespace).add(row));
            }
        }
        return findable.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().filter()));
    }

    Group add(RegistrationView registration, Standing standing) {
        return replay.add(registration.asLookedUp(), registration.tags(), standing, record.foreignView(registration));
    }

    /** Returns true if a row's query finds an instance that gets calls, and would find one whatever else were added. */
    boolean staysAnswered(RecordedLookup row) {
        Topic topic = topic(row);
        RecordedQuery query = topic.query();
        if (query instanceof RecordedQuery.AtPort && topic.namespaces().size() > 1) {
            return false; // an instance without the port may end the fallback
        }
        Topic exact = new Topic(withoutSubstitutes(query), topic.namespaces());
        return Stream.of(MeaningSince.NOW, row.caller().since())
                .map(since -> called(new Asked(exact, Optional.empty(), since), Set.of(Standing.AVAILABLE)))
                .noneMatch(found -> found.isEmpty() || mayBeHidden(query, found));
    }

    /** Which terms are widened depends on all instances. */
    private static RecordedQuery withoutSubstitutes(RecordedQuery recorded) {
        if (!(recorded instanceof RecordedQuery.Compound compound)
                || !compound.query().substitutes()) {
            return recorded;
        }
        InstanceQuery query = compound.query();
        return new RecordedQuery.Compound(new InstanceQuery(
                query.all(),
                query.any(),
                query.not(),
                query.prefer(),
                query.where(),
                false,
                query.explain(),
                query.limit(),
                query.near(),
                query.mode(),
                query.rank()));
    }

    /** Returns true if a query has found these groups by a name that a service, which has not been added, could hide. */
    static boolean mayBeHidden(RecordedQuery query, List<Group> found) {
        return (query.base() instanceof RecordedQuery.ConsulName || query instanceof RecordedQuery.EurekaVip)
                && found.stream()
                        .noneMatch(group ->
                                group.service().equalsIgnoreCase(query.terms().get(0)));
    }

    Topic topic(RecordedLookup row) {
        CallerIdentity caller = row.caller();
        List<Namespace> order = new ArrayList<>(List.of(caller.namespace()));
        if (caller.fallback() && !(row.query() instanceof RecordedQuery.Everything)) {
            order.addAll(record.sources().namespaces().fallback(caller.namespace()));
        }
        return new Topic(row.query(), order);
    }

    Asked asked(RecordedLookup row) {
        return new Asked(
                topic(row),
                Optional.of(row.caller().tokenId()),
                row.watching() ? row.caller().since() : MeaningSince.NOW);
    }

    /** Returns the groups that would get a row's calls if only the instances of these standings were available. */
    List<Group> called(RecordedLookup row, Set<Standing> standings) {
        return called(asked(row), standings);
    }

    List<Group> called(Asked asked, Set<Standing> standings) {
        return results.computeIfAbsent(new Request(asked, standings), this::lookUp)
                .called();
    }

    /** Like {@link #called}, and includes the instances that have weight 0 or lack the wanted port. */
    List<Group> returned(Asked asked, Set<Standing> standings) {
        return results.computeIfAbsent(new Request(asked, standings), this::lookUp)
                .returned();
    }

    /**
     * Returns those of the called groups whose provider a selector has ranked first. A report lists its tags in rank order, but
     * a row that is shared among many values has no order.
     */
    List<Group> firstChoice(Asked asked, List<Group> called) {
        if (called.isEmpty()
                || !(asked.topic().query().base() instanceof RecordedQuery.Inferred inferred)
                || !inferred.report().question().isRanked()) {
            return List.of();
        }
        Namespace namespace = called.getFirst().namespace();
        Principal holder = holder(asked, namespace);
        Set<Group> candidates = Collections.newSetFromMap(new IdentityHashMap<>());
        candidates.addAll(called);
        for (String entry : inferred.report().tags()) {
            List<Group> best = replay.reported(entry, namespace, closure, holder)
                    .mapToObj(replay::group)
                    .filter(candidates::contains)
                    .toList();
            if (!best.isEmpty()) {
                return best;
            }
        }
        return List.of();
    }

    /** Returns the groups of any standing that a query matches in one namespace. */
    List<Group> matched(Asked asked, Namespace namespace) {
        return groups(matches(asked, namespace, ALL).stream());
    }

    /** Follows the fallback list. A filter that is not recorded may pass over any namespace, so all of them count. */
    private Result lookUp(Request request) {
        Asked asked = request.asked();
        RecordedQuery query = asked.topic().query();
        BitSet found = new BitSet();
        Availability best = Availability.NONE;
        // Only Consul's DNS falls back for a port that the instances lack.
        boolean needsPort = query instanceof RecordedQuery.AtPort && query.base() instanceof RecordedQuery.ConsulName;
        for (Namespace namespace : asked.topic().namespaces()) {
            BitSet here = matches(asked, namespace, request.standings());
            Availability availability =
                    replay.availability(here.stream().filter(group -> !needsPort || getsCalls(asked, group)));
            if (query.hasUnrecordedFilter()) {
                found.or(here);
            } else if (found.isEmpty() || availability.isBetterThan(best)) {
                found = here;
                best = availability;
            }
            if (best == Availability.CONFIRMED) {
                break;
            }
        }
        return new Result(groups(found.stream()), groups(found.stream().filter(group -> getsCalls(asked, group))));
    }

    private boolean getsCalls(Asked asked, int group) {
        return replay.getsCalls(
                group,
                asked.topic().query(),
                closure,
                holder(asked, replay.group(group).namespace()));
    }

    private List<Group> groups(IntStream numbers) {
        return numbers.mapToObj(replay::group).toList();
    }

    private BitSet matches(Asked asked, Namespace namespace, Set<Standing> standings) {
        try {
            return replay.matches(
                    asked.topic().query(), asked.since(), namespace, closure, holder(asked, namespace), standings);
        } catch (InvalidArgument | InvalidServiceName | NotReady e) {
            return new BitSet(); // the lookup fails too
        }
    }

    /** Returns true if a caller's token lets its reasoner read the whole description of an instance. */
    boolean mayReadDescription(RecordedLookup row, RegistrationView registration) {
        Instance instance = registration.instance();
        Principal lister = holder(asked(row), instance.namespace()).withoutFallback();
        return lister.has(Scope.READ)
                && registration.tags().stream()
                        .filter(tag -> OwnedIri.subjectOf(tag).isPresent())
                        .allMatch(tag -> Permissions.mayReadOn(lister, tag, closure)
                                .test(instance.serviceName().value()));
    }

    /** The rows of a token that has ended still say what its holder depends on. */
    private Principal holder(Asked asked, Namespace namespace) {
        return asked.tokenId()
                .flatMap(record.sources().access()::byId)
                .orElse(UNLIMITED)
                .in(asked.topic().namespaces().get(0))
                .inFallback(namespace);
    }
}
