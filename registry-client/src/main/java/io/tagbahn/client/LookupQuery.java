// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * A discovery query, used as the key of the {@link DiscoveryCache}.
 *
 * @param <A> the result type
 */
sealed interface LookupQuery<A> {

    CompletionStage<A> ask(RegistryNode node, CallContext context);

    boolean isDegraded(A answer);

    /** Returns the instances of a result, by service name or tag. */
    Map<String, List<Instance>> instances(A answer);

    /** Returns the union of two results. For an instance in both, the fresh version wins. */
    A united(A fresh, A kept);

    A aged(A answer, boolean degraded, Freshness freshness);

    /** A lookup by service name. */
    record Named(ServiceName name) implements LookupQuery<ServicePeers> {
        @Override
        public CompletionStage<ServicePeers> ask(RegistryNode node, CallContext context) {
            return node.discover(name, context);
        }

        @Override
        public boolean isDegraded(ServicePeers answer) {
            return answer.degraded();
        }

        @Override
        public Map<String, List<Instance>> instances(ServicePeers answer) {
            return Map.of(name.value(), answer.instances());
        }

        @Override
        public ServicePeers united(ServicePeers fresh, ServicePeers kept) {
            return new ServicePeers(LookupQuery.united(fresh.instances(), kept.instances()), true);
        }

        @Override
        public ServicePeers aged(ServicePeers answer, boolean degraded, Freshness freshness) {
            return new ServicePeers(answer.instances(), degraded, freshness);
        }
    }

    /** A lookup by tags, in the caller's spelling. */
    record Tagged(List<String> tags) implements LookupQuery<TagPeers> {

        public Tagged {
            tags = List.copyOf(tags);
        }

        @Override
        public CompletionStage<TagPeers> ask(RegistryNode node, CallContext context) {
            return node.tagDiscover(tags, context);
        }

        @Override
        public boolean isDegraded(TagPeers answer) {
            return answer.degraded();
        }

        @Override
        public Map<String, List<Instance>> instances(TagPeers answer) {
            return answer.instances();
        }

        @Override
        public TagPeers united(TagPeers fresh, TagPeers kept) {
            Map<String, List<Instance>> all = new LinkedHashMap<>(kept.instances());
            fresh.instances()
                    .forEach((tag, instances) -> all.put(
                            tag, LookupQuery.united(instances, kept.instances().getOrDefault(tag, List.of()))));
            return new TagPeers(all, true);
        }

        @Override
        public TagPeers aged(TagPeers answer, boolean degraded, Freshness freshness) {
            return new TagPeers(answer.instances(), degraded, freshness);
        }
    }

    /** A semantic lookup. */
    record Meant(MatchQuery query, Optional<Locality> near) implements LookupQuery<SemanticAnswer> {
        @Override
        public CompletionStage<SemanticAnswer> ask(RegistryNode node, CallContext context) {
            return node.meaning().semanticDiscover(query, near, context);
        }

        @Override
        public boolean isDegraded(SemanticAnswer answer) {
            return answer.degraded();
        }

        @Override
        public Map<String, List<Instance>> instances(SemanticAnswer answer) {
            return answer.matches().stream()
                    .collect(Collectors.toMap(SemanticMatch::tag, SemanticMatch::instances, (one, other) -> one));
        }

        @Override
        public SemanticAnswer united(SemanticAnswer fresh, SemanticAnswer kept) {
            Map<String, SemanticMatch> all = new LinkedHashMap<>();
            fresh.matches().forEach(match -> all.put(match.tag(), match));
            kept.matches()
                    .forEach(match -> all.merge(
                            match.tag(),
                            match,
                            (one, other) -> new SemanticMatch(
                                    one.tag(),
                                    one.degree(),
                                    one.distance(),
                                    one.explanation(),
                                    LookupQuery.united(one.instances(), other.instances()))));
            List<SemanticMatch> bestFirst = all.values().stream()
                    .sorted(Comparator.comparing(SemanticMatch::degree)
                            .thenComparingInt(SemanticMatch::distance)
                            .thenComparing(SemanticMatch::tag))
                    .limit(query.limit())
                    .toList();
            return new SemanticAnswer(bestFirst, fresh.ontologyVersion(), true, fresh.diagnostics());
        }

        @Override
        public SemanticAnswer aged(SemanticAnswer answer, boolean degraded, Freshness freshness) {
            return answer.aged(degraded, freshness);
        }
    }

    private static List<Instance> united(List<Instance> fresh, List<Instance> kept) {
        List<Instance> all = new ArrayList<>(fresh);
        Set<InstanceId> known = fresh.stream().map(Instance::id).collect(Collectors.toCollection(HashSet::new));
        kept.stream().filter(instance -> known.add(instance.id())).forEach(all::add);
        return all;
    }

    /** Returns whether the fresh result contains every cached instance under the same name or tag. */
    default boolean covers(A fresh, A kept) {
        Map<String, List<Instance>> there = instances(fresh);
        return instances(kept).entrySet().stream().allMatch(entry -> {
            Set<InstanceId> ids = there.getOrDefault(entry.getKey(), List.of()).stream()
                    .map(Instance::id)
                    .collect(Collectors.toSet());
            return entry.getValue().stream().map(Instance::id).allMatch(ids::contains);
        });
    }

    default boolean isEmpty(A answer) {
        return instances(answer).values().stream().allMatch(List::isEmpty);
    }

    /** Estimates the memory used by the query and its result. */
    default long bytes(A answer) {
        return instances(answer).entrySet().stream()
                        .mapToLong(entry -> PER_TAG_BYTES
                                + 2L * entry.getKey().length()
                                + PER_INSTANCE_BYTES * entry.getValue().size())
                        .sum()
                + PER_TAG_BYTES;
    }

    /** Estimate for an instance with its id, name, address, locality and a little metadata. */
    long PER_INSTANCE_BYTES = 768;

    long PER_TAG_BYTES = 256;
}
