// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.semantics.internal.closure.PatternTerms;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.impact.StatedFacts;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.callers.RowSelection;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.RecordFilter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tells which queries may find some given instances, whatever else is registered and whoever asks. It errs towards yes. */
final class ConcernedQueries {

    private final List<RegistrationView> instances;
    private final Set<Integer> serviceDigests;
    private final Set<Integer> nameDigests;
    private final TermClosure closure;
    private final PatternTerms terms;

    /** @param services those whose callers count even if no instance is left */
    ConcernedQueries(List<RegistrationView> instances, List<String> services, TermClosure closure) {
        this.instances = instances;
        this.closure = closure;
        this.terms = new PatternTerms(closure);
        this.serviceDigests = services.stream().map(RowSelection::digest).collect(Collectors.toSet());
        this.nameDigests = new HashSet<>(serviceDigests);
        for (RegistrationView each : instances) {
            String service = each.instance().serviceName().value();
            Stream.of(List.of(service), each.tags(), closure.concepts().shortNamesOffered(service, each.tags()))
                    .flatMap(List::stream)
                    .forEach(name -> nameDigests.add(RowSelection.digest(name)));
        }
    }

    /** Returns the digests of the instances' service names, tags and concepts. */
    Set<Integer> nameDigests() {
        return nameDigests;
    }

    List<RecordedLookup> among(List<RecordedLookup> samples, Function<RegistrationView, Replay.ForeignView> foreign) {
        Replay replay = new Replay(samples.stream().map(RecordedLookup::query).toList());
        instances.forEach(
                each -> replay.add(each.effective(), each.tags(), Replay.Standing.AVAILABLE, foreign.apply(each)));
        Set<Namespace> namespaces =
                replay.groups().stream().map(Replay.Group::namespace).collect(Collectors.toSet());
        Map<Set<String>, Boolean> readFacts = new HashMap<>();
        return samples.stream()
                .filter(row -> isPlainlyConcerned(row)
                        || (row.query() instanceof RecordedQuery.Inferred inferred
                                && readFacts.computeIfAbsent(inferred.report().factTerms(), this::readsAnyTag))
                        || namespaces.stream().anyMatch(namespace -> isConcerned(replay, row, namespace)))
                .toList();
    }

    /** A caller that infers may select other hosts by the facts of these instances. */
    private boolean readsAnyTag(Set<String> factTerms) {
        StatedFacts facts = new StatedFacts(closure, factTerms, () -> {});
        return !factTerms.isEmpty()
                && instances.stream().flatMap(each -> each.tags().stream()).anyMatch(facts::reads);
    }

    private boolean isConcerned(Replay replay, RecordedLookup row, Namespace namespace) {
        return dependsOnOthers(row.query())
                ? mayFind(replay, row, namespace)
                : finds(replay, row, MeaningSince.NOW, namespace)
                        || finds(replay, row, row.caller().since(), namespace);
    }

    /** Substitutes depend on the other instances, and exclusions on the tags that a token sees. */
    private static boolean dependsOnOthers(RecordedQuery query) {
        return query instanceof RecordedQuery.Compound several
                && (several.query().substitutes() || !several.query().not().isEmpty());
    }

    private boolean mayFind(Replay replay, RecordedLookup row, Namespace namespace) {
        FindableRecords findable = new FindableRecords(namespace, closure, terms);
        findable.add(row);
        Optional<RecordFilter> filter = findable.filter();
        return IntStream.range(0, replay.groups().size())
                .filter(group -> replay.group(group).namespace().equals(namespace))
                .anyMatch(group -> FindableRecords.selects(
                        filter,
                        replay.proxy(group).instance(),
                        replay.group(group).tags()));
    }

    private boolean isPlainlyConcerned(RecordedLookup row) {
        RecordedQuery query = row.query();
        // A service may have changed its description since a caller reported it.
        Set<Integer> services = query instanceof RecordedQuery.Inferred ? nameDigests : serviceDigests;
        return query instanceof RecordedQuery.Everything
                || query.terms().stream().map(RowSelection::digest).anyMatch(nameDigests::contains)
                || row.lastFound().stream().map(RowSelection::digest).anyMatch(services::contains);
    }

    private boolean finds(Replay replay, RecordedLookup row, MeaningSince since, Namespace namespace) {
        try {
            return !replay.matches(
                            row.query(),
                            since,
                            namespace,
                            closure,
                            CallerReplay.UNLIMITED.in(namespace),
                            CallerReplay.ALL)
                    .isEmpty();
        } catch (InvalidArgument | InvalidServiceName | NotReady e) {
            return false; // the lookup fails too
        }
    }
}
