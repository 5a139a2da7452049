// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.selection.DisputableFacts;
import io.tagbahn.semantics.internal.selection.Disputes;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tags whose hosts a selector needs before its query runs. They show who has made the plain statements that the
 * query reads, and which of the providers that it compares are drained. Immutable.
 *
 * @param providers the tags of each provider whose hosts may have made one of the statements
 * @param compared the descriptions and statements by which the selector compares providers
 */
public record FactHosts(Set<String> statements, Map<String, MatchResult> providers, Set<String> compared) {

    /** The most providers whose hosts are read because some value of a selector could select them. */
    public static final int CANDIDATES_MAX = 1_000;

    private static final FactHosts NONE = new FactHosts(Set.of(), Map.of(), Set.of());

    public static FactHosts of(SparqlSelector selector, FactGraph graph, ProviderTags tags) {
        DisputableFacts disputable = graph.disputable(selector);
        if (disputable.isEmpty()) {
            return NONE;
        }
        Set<String> providers = new HashSet<>(disputable.providers());
        if (!disputable.resources().isEmpty()) {
            providers.addAll(graph.candidates(selector, tags.descriptions().values(), CANDIDATES_MAX)
                    .orElseGet(() -> Set.copyOf(disputable.resources())));
        }
        return new FactHosts(
                disputable.statements(),
                providers.stream()
                        .collect(Collectors.toMap(
                                provider -> provider,
                                provider -> tags.of(provider).tags())),
                disputable.compared().values().stream().flatMap(List::stream).collect(Collectors.toSet()));
    }

    public boolean isEmpty() {
        return statements.isEmpty() && providers.isEmpty();
    }

    public Stream<String> tags() {
        return Stream.concat(
                statements.stream(),
                providers.values().stream()
                        .flatMap(tags -> tags.matches().stream())
                        .map(Match::tag));
    }

    /** Finds the hosts that disagree, given the hosts of all {@link #tags}. */
    public Disputes disputes(FactGraph graph, Map<String, List<Instance>> hosts) {
        return isEmpty()
                ? Disputes.NONE
                : disputes(List.of(this), graph, tag -> Optional.of(hosts.getOrDefault(tag, List.of())), Set.of());
    }

    /**
     * Finds the hosts that disagree for several selectors. A statement whose hosts are unknown counts for all.
     *
     * @param hostsOf returns empty if the registry has not responded
     * @param leaving the hosts that are still listed only until the answers no longer need them
     */
    public static Disputes disputes(
            Collection<FactHosts> all,
            FactGraph graph,
            Function<String, Optional<List<Instance>>> hostsOf,
            Set<InstanceId> leaving) {
        Map<String, Set<InstanceId>> byStatement = new HashMap<>();
        Map<String, Set<InstanceId>> byProvider = new HashMap<>();
        Set<String> drained = new HashSet<>();
        Map<InstanceId, ServiceName> services = new HashMap<>();
        Function<Instance, InstanceId> note = host -> {
            services.put(host.id(), host.serviceName());
            return host.id();
        };
        Predicate<String> isDrained = tag -> hostsOf.apply(tag)
                .filter(hosts -> hosts.stream().noneMatch(host -> host.canTakeCalls() && !leaving.contains(host.id())))
                .isPresent();
        for (FactHosts each : all) {
            each.statements.forEach(statement -> hostsOf.apply(statement)
                    .ifPresent(hosts ->
                            byStatement.put(statement, hosts.stream().map(note).collect(Collectors.toSet()))));
            each.providers.forEach((provider, tags) -> {
                Set<InstanceId> ids = byProvider.computeIfAbsent(provider, _ -> new HashSet<>());
                for (Match match : tags.matches()) {
                    hostsOf.apply(match.tag()).orElse(List.of()).stream()
                            .filter(host -> tags.admits(match, host))
                            .forEach(host -> ids.add(note.apply(host)));
                }
            });
            for (String source : each.compared) {
                MatchResult tags = each.providers.get(source);
                if (tags == null
                        ? isDrained.test(source)
                        : tags.matches().stream().map(Match::tag).allMatch(isDrained)) {
                    drained.add(source);
                }
            }
        }
        return graph.findDisputes(byStatement, byProvider, services, drained);
    }
}
