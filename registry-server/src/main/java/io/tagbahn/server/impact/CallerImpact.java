// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.OntologyImpact.Change;
import io.tagbahn.model.Scope;
import io.tagbahn.model.Selector;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.CallerIdentity;
import io.tagbahn.server.callers.QueryText;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.watch.OpenWatch;
import io.tagbahn.server.watch.Watcher;
import io.tagbahn.text.Plural;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the open watches and the recorded lookups whose results change. */
final class CallerImpact {
    /**
     * Callers with equal keys get equal results.
     *
     * @param label the query of a watch, or the interface of a lookup
     */
    private record Key(
            RecordedQuery query,
            List<Namespace> namespaces,
            List<TokenLimits> limits,
            MeaningSince since,
            String label) {}

    /**
     * @param request that of any of the callers
     * @param dependent the callers that have no other hosts than those that the request finds
     */
    private record Callers(Comparison.Request request, List<String> names, List<String> dependent) {}

    /** The report of a caller that infers, and the request for the hosts that it selects. */
    record Selection(RecordedLookup row, Comparison.Request request) {}

    /** What a watch and its row in the record have in common. */
    private record Watched(Namespace namespace, Class<?> type, List<String> terms, Selector selector) {
        Watched(Namespace namespace, RecordedQuery query) {
            this(namespace, query.getClass(), query.terms(), query.selector());
        }
    }

    /** A lookup that the change breaks, and the terms that it uses. */
    record Broken(Namespace namespace, List<String> terms, List<String> callers) {}

    private final Map<Key, Callers> watches = new LinkedHashMap<>();
    private final Map<Key, Callers> lookups = new LinkedHashMap<>();
    private final List<OpenWatch> countedWatches = new ArrayList<>();
    private final List<Selection> inferring = new ArrayList<>();

    CallerImpact(List<OpenWatch> open, List<RecordedLookup> recorded, Reviewer reviewer) {
        Map<Watched, List<CallerIdentity>> watchers = recorded.stream()
                .filter(RecordedLookup::watching)
                .collect(Collectors.groupingBy(
                        lookup -> new Watched(lookup.caller().namespace(), lookup.query()),
                        Collectors.mapping(RecordedLookup::caller, Collectors.toList())));
        Set<Watched> watched = new HashSet<>();
        for (OpenWatch watch : open) {
            RecordedQuery query = WatchText.recorded(watch.target());
            Watched key = new Watched(watch.namespace(), query);
            List<String> names = countedCallers(watch, watchers.getOrDefault(key, List.of()), reviewer);
            if (names.isEmpty()) {
                continue;
            }
            watched.add(key);
            countedWatches.add(new OpenWatch(watch.target(), watch.namespaces(), watch.tokenId(), names));
            // A watch ends with its token.
            reviewer.holders()
                    .apply(watch.tokenId())
                    .ifPresent(holder -> add(
                            watches,
                            new Comparison.Request(
                                    query,
                                    watch.namespaces(),
                                    holder.in(watch.namespace()),
                                    watch.target().since()),
                            WatchText.query(watch.target()),
                            names,
                            names));
        }
        for (RecordedLookup lookup : recorded) {
            CallerIdentity caller = lookup.caller();
            boolean isOpenWatch =
                    lookup.watching() && watched.contains(new Watched(caller.namespace(), lookup.query()));
            if (reviewer.rule().protects(caller)
                    && !reviewer.ignores(caller.label(), caller.namespace())
                    && !isOpenWatch
                    && reviewer.fallbacks().containsKey(caller.namespace())) {
                // A caller outlives its token, and nothing is known about the limits of the next one.
                Principal holder = reviewer.holders().apply(caller.tokenId()).orElse(Principal.OPEN);
                List<Namespace> namespaces =
                        caller.fallback() ? reviewer.lookupOrder(caller.namespace()) : List.of(caller.namespace());
                RecordedQuery query = lookup.query();
                if (query instanceof RecordedQuery.Inferred inferred) {
                    inferring.add(new Selection(
                            lookup,
                            new Comparison.Request(
                                    query, namespaces, holder.in(caller.namespace()), MeaningSince.NOW)));
                    // The reported tags would hide that the concept no longer finds them.
                    query = inferred.concept().isPresent() ? inferred.concept().get() : query;
                }
                add(
                        lookups,
                        new Comparison.Request(query, namespaces, holder.in(caller.namespace()), MeaningSince.NOW),
                        caller.api().toString(),
                        List.of(caller.label()),
                        lookup.query() instanceof RecordedQuery.Inferred ? List.of() : List.of(caller.label()));
            }
        }
    }

    /** Only the record knows the callers of event streams, and which callers are people or monitors. It also has the names that waive them. */
    private static List<String> countedCallers(OpenWatch watch, List<CallerIdentity> recorded, Reviewer reviewer) {
        Stream<String> names = watch.callers().stream().flatMap(name -> {
            List<CallerIdentity> callers = askersBehind(name, recorded);
            return callers.isEmpty()
                    ? Stream.of(name)
                    : callers.stream().filter(reviewer.rule()::protects).map(CallerIdentity::label);
        });
        return names.filter(name -> !reviewer.ignores(name, watch.namespace()))
                .distinct()
                .toList();
    }

    /** A watch knows a caller by its name, by its address and port, or not at all. */
    private static List<CallerIdentity> askersBehind(String name, List<CallerIdentity> recorded) {
        if (name.equals(Watcher.UNKNOWN.name())) {
            return recorded;
        }
        List<CallerIdentity> named =
                recorded.stream().filter(caller -> caller.name().equals(name)).toList();
        return named.isEmpty()
                ? recorded.stream()
                        .filter(caller -> caller.name().isEmpty() || caller.isInferred())
                        .toList()
                : named;
    }

    /** Returns the reports of the callers who count. */
    List<Selection> inferring() {
        return inferring;
    }

    /** Returns the open watches that have a caller who counts. */
    List<OpenWatch> countedWatches() {
        return countedWatches;
    }

    private static void add(
            Map<Key, Callers> all,
            Comparison.Request request,
            String label,
            List<String> names,
            List<String> dependent) {
        Key key = new Key(
                request.query(), request.namespaces(), request.holder().limits(Scope.READ), request.since(), label);
        Callers callers =
                all.computeIfAbsent(key, first -> new Callers(request, new ArrayList<>(1), new ArrayList<>(1)));
        callers.names().addAll(names);
        callers.dependent().addAll(dependent);
    }

    List<RecordedQuery> queries() {
        return Stream.concat(watches.keySet().stream(), lookups.keySet().stream())
                .map(Key::query)
                .toList();
    }

    /** Adds the changes to the findings, and returns the lookups that break. */
    List<Broken> report(Comparison comparison, Findings findings) {
        List<Change> changes = new ArrayList<>();
        List<Broken> broken = new ArrayList<>();
        try {
            watches.forEach(
                    (key, callers) -> ofWatch(key.label(), callers, compare(callers, comparison, findings), comparison)
                            .ifPresent(changes::add));
            lookups.forEach((key, callers) -> ofLookup(
                            key.label(), callers, compare(callers, comparison, findings), comparison, broken)
                    .ifPresent(changes::add));
        } finally {
            changes.sort(
                    Comparator.comparing((Change change) -> change.namespace().orElse(""))
                            .thenComparing(Change::summary));
            changes.forEach(findings::add);
        }
        return broken;
    }

    /** Returns how the callers' result changes, and notes the harm if it has no host left. */
    private static Difference compare(Callers callers, Comparison comparison, Findings findings) {
        Comparison.Request request = callers.request();
        Difference difference = comparison.compare(request);
        if (difference.losesLastHost() && !callers.dependent().isEmpty()) {
            String query = new QueryText(comparison.before().concepts()).of(request.query());
            findings.addHarm(request.namespaces().get(0), lastHostLost(query, Names.of(callers.dependent())));
        }
        return difference;
    }

    static String lastHostLost(String query, Names callers) {
        return "The query " + query + " of " + callers.phrase("caller", "callers") + " loses its last host.";
    }

    // ------------------------------------------------------------ watches

    private static Optional<Change> ofWatch(
            String query, Callers callers, Difference difference, Comparison comparison) {
        if (difference.isNone()) {
            return Optional.empty();
        }
        List<String> outcomes = new ArrayList<>();
        difference.failure().ifPresent(reason -> outcomes.add("fails, because " + reason));
        Where where = callers.request().query().selector().where();
        Function<BitSet, Optional<String>> instances = groups -> groups.isEmpty()
                ? Optional.empty()
                : Optional.of(Plural.of(
                                groups.stream()
                                        .mapToLong(group -> comparison.replay().count(group, where))
                                        .sum(),
                                "instance")
                        + " of " + Names.of(comparison.services(groups)).phrase("service", "services"));
        instances.apply(difference.lost()).ifPresent(text -> outcomes.add("loses " + text));
        instances
                .apply(difference.admitted())
                .ifPresent(text -> outcomes.add("gains " + text + ", which it excludes today"));
        instances
                .apply(Difference.without(difference.gained(), difference.admitted()))
                .ifPresent(text -> outcomes.add("gains " + text));
        boolean breaking = difference.failure().isPresent()
                || !difference.lost().isEmpty()
                || !difference.admitted().isEmpty();
        return Optional.of(change(
                Change.WATCH_CHANGED,
                callers,
                query,
                comparison.services(Difference.union(difference.lost(), difference.gained())),
                "The watch " + query + " of " + Names.of(callers.names()).phrase("caller", "callers") + " "
                        + String.join("; it also ", outcomes) + ".",
                breaking
                        ? Optional.of("Change the query first, so that it selects the same instances before and after.")
                        : Optional.empty()));
    }

    // ------------------------------------------------------------ lookups

    private static Optional<Change> ofLookup(
            String api, Callers callers, Difference difference, Comparison comparison, List<Broken> broken) {
        Comparison.Request request = callers.request();
        Map<String, Set<String>> dropped =
                request.query() instanceof RecordedQuery.Everything listing && listing.withConcepts()
                        ? namesDropped(request, comparison)
                        : Map.of();
        Set<String> admitted = comparison.services(difference.admitted());
        Set<String> gained = new HashSet<>(difference.gainedServices());
        gained.removeAll(admitted);

        List<String> outcomes = new ArrayList<>();
        difference.failure().ifPresent(reason -> outcomes.add("fails, because " + reason));
        describe("loses ", difference.lostServices(), comparison.whereLost(difference), outcomes);
        describe("gains ", admitted, ", which it excludes today", outcomes);
        Set<String> unnamed = dropped.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        describe(
                "no longer lists ",
                unnamed,
                " under " + Names.of(dropped.keySet()).phrase("concept", "concepts"),
                outcomes);
        boolean breaking = !outcomes.isEmpty();
        describe("gains ", gained, "", outcomes);
        if (outcomes.isEmpty()) {
            return Optional.empty();
        }
        if (breaking) {
            List<String> terms = Stream.concat(request.query().terms().stream(), dropped.keySet().stream())
                    .toList();
            broken.add(new Broken(request.namespaces().get(0), terms, callers.names()));
        }
        String remedy = dropped.isEmpty()
                ? "Change the callers first, and wait until 'tagbahn callers' no longer lists the lookup."
                : "The registry cannot see which names the reader of a listing uses. Check each caller yourself, and then pass its name to --ignore-caller.";
        String query = new QueryText(comparison.before().concepts()).of(request.query());
        return Optional.of(change(
                Change.LOOKUP_CHANGED,
                callers,
                query,
                Stream.of(difference.lostServices(), admitted, unnamed, gained)
                        .flatMap(Set::stream)
                        .collect(Collectors.toSet()),
                "The " + api + " lookup " + query + " of "
                        + Names.of(callers.names()).phrase("caller", "callers") + " "
                        + String.join("; it also ", outcomes) + ".",
                breaking ? Optional.of(remedy) : Optional.empty()));
    }

    /** The reader of a listing with concepts may use any of their names. Returns the services that each name no longer covers. */
    private static Map<String, Set<String>> namesDropped(Comparison.Request request, Comparison comparison) {
        Map<String, Set<String>> dropped = new HashMap<>();
        comparison.foundToday(request).stream()
                .mapToObj(comparison.replay()::group)
                .forEach(group -> {
                    comparison.checkDeadline();
                    Set<String> kept = Set.copyOf(namesShown(group, comparison.after(), request.holder()));
                    namesShown(group, comparison.before(), request.holder()).stream()
                            .filter(name -> !kept.contains(name))
                            .forEach(name -> dropped.computeIfAbsent(name, first -> new HashSet<>())
                                    .add(group.service()));
                });
        return dropped;
    }

    private static List<String> namesShown(Replay.Group group, TermClosure closure, Principal reader) {
        return closure.concepts().shortNamesOffered(group.service(), Replay.visibleTags(group, closure, reader));
    }

    private static void describe(String verb, Set<String> services, String remark, List<String> outcomes) {
        if (!services.isEmpty()) {
            outcomes.add(verb + Names.of(services).phrase("service", "services") + remark);
        }
    }

    /** @param remedy present if the change is breaking */
    private static Change change(
            String kind, Callers callers, String query, Set<String> services, String summary, Optional<String> remedy) {
        return new Change(
                kind,
                remedy.isPresent(),
                Optional.of(callers.request().namespaces().get(0).name()),
                Optional.empty(),
                Optional.of(query),
                new Dependents(Names.of(services), new Names(), new Names(), new Names(), Names.of(callers.names()))
                        .affected(),
                summary,
                remedy,
                Optional.empty());
    }
}
