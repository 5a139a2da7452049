// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Match;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.DisputableFacts;
import io.tagbahn.semantics.internal.Disputes;
import io.tagbahn.semantics.internal.FactGraph;
import io.tagbahn.semantics.internal.MatchResult;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tags whose hosts show who has made the plain statements that a selector reads. An index fetches them together with its matches,
 * and a copy watches them together with its candidates. Immutable.
 *
 * @param providers the tags of each provider whose hosts may have made one of the statements
 */
record FactHosts(Set<String> statements, Map<String, MatchResult> providers) {

    private static final FactHosts NONE = new FactHosts(Set.of(), Map.of());

    static FactHosts of(SparqlSelector selector, FactGraph graph, ProviderTags tags) {
        DisputableFacts disputable = graph.disputable(selector);
        if (disputable.statements().isEmpty()) {
            return NONE;
        }
        Collection<String> providers = graph.candidates(
                        selector, tags.descriptions().values(), StatePublisher.CANDIDATES_MAX)
                .orElseGet(() -> Set.copyOf(disputable.resources()));
        return new FactHosts(
                disputable.statements(),
                providers.stream()
                        .collect(Collectors.toMap(
                                provider -> provider,
                                provider -> tags.of(provider).tags())));
    }

    boolean isEmpty() {
        return statements.isEmpty();
    }

    Stream<String> tags() {
        return Stream.concat(
                statements.stream(),
                providers.values().stream()
                        .flatMap(tags -> tags.matches().stream())
                        .map(Match::tag));
    }

    /**
     * Finds the hosts that disagree. A statement whose hosts are unknown counts for all.
     *
     * @param hostsOf returns empty if the registry has not responded
     */
    static Disputes disputes(
            Collection<FactHosts> all, FactGraph graph, Function<String, Optional<List<Instance>>> hostsOf) {
        Map<String, Set<InstanceId>> byStatement = new HashMap<>();
        Map<String, Set<InstanceId>> byProvider = new HashMap<>();
        for (FactHosts each : all) {
            each.statements.forEach(statement -> hostsOf.apply(statement)
                    .ifPresent(hosts -> byStatement.put(
                            statement, hosts.stream().map(Instance::id).collect(Collectors.toSet()))));
            each.providers.forEach((provider, tags) -> {
                for (Match match : tags.matches()) {
                    hostsOf.apply(match.tag()).orElse(List.of()).stream()
                            .filter(host -> tags.admits(match, host))
                            .forEach(host -> byProvider
                                    .computeIfAbsent(provider, first -> new HashSet<>())
                                    .add(host.id()));
                }
            });
        }
        return byStatement.isEmpty() ? Disputes.NONE : graph.findDisputes(byStatement, byProvider);
    }
}
