// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.SemanticMatch;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import io.tagbahn.model.Statement;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Marks the facts in an explanation that a matching host has not registered itself. An index fetches the hosts of those
 * facts with the lookup. For a copy, an instance of this class watches them, on the copy's thread.
 */
public final class ForeignFacts implements HostWatches.Subscriber {

    private final CatalogMirror catalog;
    private final HostWatches watches;
    private final Runnable listener;

    /** The facts in the last explanations, with their hosts once the registry has responded. */
    private final Map<String, Optional<HostWatches.Hosts>> watched = new HashMap<>();

    /** The facts of the first explanations whose hosts are still loading. Only these delay an answer. */
    private @Nullable Set<String> awaited;

    /** @param listener called if a mark may have changed */
    public ForeignFacts(CatalogMirror catalog, HostWatches watches, Runnable listener) {
        this.catalog = catalog;
        this.watches = watches;
        this.listener = listener;
    }

    /** Returns the facts of a matching tag's explanation that another host may have registered. */
    public static Stream<String> candidates(String tag, List<String> explanation, CatalogMirror catalog) {
        return explanation.stream().flatMap(step -> factsOf(step, tag, catalog));
    }

    /** Returns the registered tags that state a step, unless every host with the matching tag states it too. */
    private static Stream<String> factsOf(String step, String tag, CatalogMirror catalog) {
        if (!step.endsWith(Match.TAG)) {
            return Stream.empty();
        }
        String fact = step.substring(0, step.length() - Match.TAG.length());
        // An explanation shows a description under its original names, which a plain tag may use too.
        boolean isDescribed = OwnedIri.subjectOf(tag)
                .filter(provider -> fact.startsWith("<" + provider.originalProvider() + "> "))
                .isPresent();
        return isDescribed || fact.equals(tag)
                ? Stream.empty()
                : Stream.of(fact, fact.replace(Statement.RDF_TYPE.ntriples(), Facts.TYPE.ntriples()))
                        .distinct()
                        .filter(catalog::contains);
    }

    /**
     * Marks the steps of each explanation whose fact one of the match's hosts has not registered.
     *
     * @param hostsOf returns the hosts of a fact, or empty if they are not known
     */
    public static List<SemanticMatch> mark(
            List<SemanticMatch> matches, CatalogMirror catalog, Function<String, Optional<List<Instance>>> hostsOf) {
        List<SemanticMatch> marked = new ArrayList<>(matches.size());
        for (SemanticMatch match : matches) {
            List<String> steps = new ArrayList<>(match.explanation());
            steps.replaceAll(step -> isForeign(
                            match,
                            factsOf(step, match.tag(), catalog).map(hostsOf).toList())
                    ? step.substring(0, step.length() - Match.TAG.length()) + Match.FOREIGN_TAG
                    : step);
            marked.add(new SemanticMatch(
                    match.tag(), match.degree(), match.distance(), steps, match.instances(), match.row()));
        }
        return marked;
    }

    private static boolean isForeign(SemanticMatch match, List<Optional<List<Instance>>> hostsOfFacts) {
        if (hostsOfFacts.isEmpty() || hostsOfFacts.contains(Optional.empty())) {
            return false;
        }
        Set<InstanceId> stating = hostsOfFacts.stream()
                .flatMap(hosts -> hosts.orElseThrow().stream())
                .map(Instance::id)
                .collect(Collectors.toSet());
        return match.instances().stream().anyMatch(host -> !stating.contains(host.id()));
    }

    /** Watches the facts of these matches instead of the earlier ones, and marks those whose hosts are known. */
    public List<SemanticMatch> watchAndMark(List<SemanticMatch> matches) {
        Set<String> facts = matches.stream()
                .flatMap(match -> candidates(match.tag(), match.explanation(), catalog))
                .collect(Collectors.toSet());
        watched.keySet().stream()
                .filter(fact -> !facts.contains(fact))
                .forEach(fact -> watches.unsubscribe(fact, this));
        watched.keySet().retainAll(facts);
        facts.forEach(fact -> watched.computeIfAbsent(fact, first -> watches.subscribe(fact, this)));
        if (awaited == null) {
            awaited = new HashSet<>(facts);
        }
        awaited.removeIf(fact -> !Optional.empty().equals(watched.get(fact)));
        return facts.isEmpty()
                ? matches
                : mark(
                        matches,
                        catalog,
                        fact -> watched.getOrDefault(fact, Optional.empty())
                                .filter(hosts -> hosts.reason() != DegradedReason.INCOMPLETE)
                                .map(HostWatches.Hosts::instances));
    }

    /** Returns whether the first explanations still lacked the hosts of a fact when they were last marked. */
    public boolean isLoading() {
        return awaited != null && !awaited.isEmpty();
    }

    @Override
    public void hostsChanged(String fact, HostWatches.Hosts hosts) {
        watched.put(fact, Optional.of(hosts));
        listener.run();
    }

    public void close() {
        watched.keySet().forEach(fact -> watches.unsubscribe(fact, this));
    }
}
