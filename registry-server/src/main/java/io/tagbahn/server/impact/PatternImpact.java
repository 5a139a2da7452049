// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.internal.description.StatedFact;
import io.tagbahn.semantics.internal.impact.DefinitionChange;
import io.tagbahn.semantics.internal.impact.DefinitionChange.Side;
import io.tagbahn.semantics.internal.impact.StatedFacts;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.callers.Replay;
import io.tagbahn.server.callers.Replay.Group;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tells whether a change of the ontologies takes away what a selector's required patterns need. Not thread-safe. */
final class PatternImpact {

    private record Key(Namespace namespace, Side side) {}

    private final Comparison comparison;
    private final DefinitionChange definitions;
    private final Set<String> terms;
    private final Map<Key, StatedFacts> facts = new HashMap<>();

    /** @param definitions has read the documents, and has kept their facts with the terms */
    PatternImpact(Comparison comparison, DefinitionChange definitions, Set<String> terms) {
        this.comparison = comparison;
        this.definitions = definitions;
        this.terms = terms;
    }

    /** Returns true if every selected provider stops matching the patterns, and no other one could take its place. */
    boolean strands(Comparison.Request request, SelectionReport report) {
        if (report.patterns().alternatives().isEmpty()) {
            return false;
        }
        Replay replay = comparison.replay();
        List<Group> selected = hosts(comparison.foundToday(request).stream());
        return !selected.isEmpty()
                && selected.stream().allMatch(host -> stopsMatching(host, report))
                && hosts(IntStream.range(0, replay.groups().size())).stream()
                        .filter(host -> request.namespaces().contains(host.namespace()))
                        .noneMatch(host -> mayTakeOver(
                                host,
                                report,
                                host.namespace().equals(selected.getFirst().namespace())));
    }

    private List<Group> hosts(IntStream groups) {
        return groups.filter(group -> comparison.replay().getsCalls(group, Where.NONE))
                .mapToObj(comparison.replay()::group)
                .toList();
    }

    /** A provider that does not match today was selected by reasoning that the registry cannot follow, so nothing is known about it. */
    private boolean stopsMatching(Group host, SelectionReport report) {
        List<List<String>> alternatives = report.patterns().alternatives();
        List<String> providers = StatedFacts.reportedProviders(report, host.tags());
        StatedFacts.View before = viewOf(host, Side.BEFORE);
        StatedFacts.View after = viewOf(host, Side.AFTER);
        return !providers.isEmpty()
                && providers.stream()
                        .allMatch(provider -> alternatives.stream()
                                        .anyMatch(patterns -> !before.matches(provider, patterns)
                                                .orElse(Set.of())
                                                .isEmpty())
                                && alternatives.stream()
                                        .allMatch(patterns -> after.matches(provider, patterns)
                                                .equals(Optional.of(Set.of()))));
    }

    /** A host that the caller has passed over counts only if it matches in a new way, or if other facts about it change, such as a suspension. */
    private boolean mayTakeOver(Group host, SelectionReport report, boolean isInSelectedNamespace) {
        boolean wasPassedOver = isInSelectedNamespace && !report.judged().lacksAnyOf(host.tags());
        StatedFacts.View before = viewOf(host, Side.BEFORE);
        StatedFacts.View after = viewOf(host, Side.AFTER);
        return StatedFacts.providersIn(host.tags())
                .anyMatch(provider -> report.patterns().alternatives().stream().anyMatch(patterns -> {
                    Optional<Set<Map<String, String>>> matches = after.matches(provider, patterns);
                    if (matches.isEmpty() || matches.get().isEmpty()) {
                        return matches.isEmpty(); // if it is unknown whether the provider matches, it may
                    }
                    return !wasPassedOver
                            || !before.matches(provider, patterns)
                                    .orElse(Set.of())
                                    .containsAll(matches.get())
                            || !otherFacts(before, provider, report).equals(otherFacts(after, provider, report));
                }));
    }

    /** Returns the facts about a provider that a query may read beyond its required patterns. */
    private static Set<StatedFact> otherFacts(StatedFacts.View view, String provider, SelectionReport report) {
        Set<StatedFact> facts = new HashSet<>(view.reachable(provider, report.factTerms()));
        facts.removeAll(view.reachable(provider, report.patterns().iris().collect(Collectors.toSet())));
        return facts;
    }

    private StatedFacts.View viewOf(Group host, Side side) {
        return facts.computeIfAbsent(new Key(host.namespace(), side), this::read)
                .viewOf(host.tags());
    }

    private StatedFacts read(Key key) {
        StatedFacts stated = new StatedFacts(
                key.side() == Side.BEFORE ? comparison.before() : comparison.after(), terms, comparison::checkDeadline);
        stated.addOntologyFacts(definitions.facts(key.side()));
        comparison.replay().groups().stream()
                .filter(group -> group.namespace().equals(key.namespace()))
                .forEach(group -> stated.addTags(group.service(), group.tags()));
        return stated;
    }
}
