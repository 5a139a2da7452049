// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.reasoning.IncrementalReasoner;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.selection.Disputes;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The hosts of one namespace, with what a reasoner has concluded from their tags. Immutable and thread-safe.
 *
 * @param hosts by the canonical spelling of each tag and service name
 */
public record HostSnapshot(FactGraph graph, ProviderTags tags, Map<String, List<Instance>> hosts)
        implements TaggedHosts {

    /**
     * Runs a reasoner over the tags of some hosts. To follow changes, keep an {@link IncrementalReasoner} instead.
     *
     * @param reasoner has the ontologies, and {@linkplain TagReasoner#querying queries} the selectors' predicates
     * @throws InvalidArgument if the reasoner exceeds a limit or a rule fails
     */
    public static HostSnapshot of(
            TagReasoner reasoner, Map<Instance, ? extends Collection<? extends Tag>> tagsByHost, MemoryBudget memory) {
        Set<Tag> tags = new HashSet<>();
        Map<String, List<Instance>> hosts = new HashMap<>();
        List<List<String>> factsByHost = new ArrayList<>();
        tagsByHost.forEach((host, ofHost) -> {
            List<Tag> all = Stream.concat(Stream.of(host.serviceName()), ofHost.stream())
                    .toList();
            tags.addAll(all);
            all.stream()
                    .map(Tag::spelling)
                    .distinct()
                    .forEach(tag ->
                            hosts.computeIfAbsent(tag, _ -> new ArrayList<>()).add(host));
            factsByHost.add(
                    all.stream().filter(TagReasoner::isFact).map(Tag::spelling).toList());
        });
        hosts.replaceAll((_, ofTag) ->
                ofTag.stream().sorted(Comparator.comparing(Instance::id)).toList());
        TagReasoner.Conclusions conclusions = conclude(reasoner, factsByHost, memory);
        return new HostSnapshot(
                conclusions.graph().orElseThrow(),
                new ProviderTags(TagIndex.of(conclusions.closure(), tags), conclusions.descriptions()),
                hosts);
    }

    private static TagReasoner.Conclusions conclude(
            TagReasoner reasoner, List<List<String>> factsByHost, MemoryBudget memory) {
        Map<String, Boolean> added = new HashMap<>();
        factsByHost.forEach(facts -> facts.forEach(fact -> added.put(fact, true)));
        IncrementalReasoner incremental = new IncrementalReasoner(Duration.ZERO);
        try {
            if (!incremental.attribute(reasoner, /* withGraph= */ true, added).isEmpty()) {
                factsByHost.forEach(incremental::learn);
            }
            return incremental.conclude(reasoner, /* withGraph= */ true, Map.of(), _ -> memory);
        } finally {
            incremental.close();
        }
    }

    /** Finds the hosts that disagree on the statements that a selector reads. Its values do not matter. */
    public Disputes disputesFor(SparqlSelector selector) {
        return FactHosts.of(selector, graph, tags).disputes(graph, hosts);
    }

    @Override
    public List<Instance> hostsOf(String tag, int rank) {
        return hosts.getOrDefault(tag, List.of());
    }
}
