// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticMatch;
import io.tagbahn.client.ServicePeers;
import io.tagbahn.model.Availability;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A discovery query, used as the key of the {@code DiscoveryCache}.
 *
 * @param <A> the result type, which is {@link Degradable}
 */
public sealed interface LookupQuery<A>
        permits LookupQuery.Named, LookupQuery.Tagged, LookupQuery.Semantic, LookupQuery.Ranked, ScopedQuery {

    CompletionStage<A> send(RegistryNode node, CallContext context);

    default DegradedReason degradedReason(A result) {
        return ((Degradable) result).degradedReason();
    }

    /** Returns the instances of a result, by service name or tag. */
    Map<String, List<Instance>> instances(A result);

    /** Returns the union of two results. For an instance in both, the fresh version wins. */
    A merge(A fresh, A cached);

    /** Returns a result without some of its instances. */
    A without(A result, Set<InstanceId> ids);

    A aged(A result, DegradedReason reason, Freshness freshness);

    /** A lookup by service name. */
    record Named(ServiceName name) implements LookupQuery<ServicePeers> {
        @Override
        public CompletionStage<ServicePeers> send(RegistryNode node, CallContext context) {
            return node.discover(name, context);
        }

        @Override
        public Map<String, List<Instance>> instances(ServicePeers result) {
            return Map.of(name.value(), result.instances());
        }

        @Override
        public ServicePeers merge(ServicePeers fresh, ServicePeers cached) {
            return new ServicePeers(LookupQuery.merge(fresh.instances(), cached.instances()), true);
        }

        @Override
        public ServicePeers without(ServicePeers result, Set<InstanceId> ids) {
            return new ServicePeers(others(result.instances(), ids), true);
        }

        @Override
        public ServicePeers aged(ServicePeers result, DegradedReason reason, Freshness freshness) {
            return new ServicePeers(result.instances(), reason, freshness);
        }
    }

    /** A lookup by tags, in the caller's spelling. */
    record Tagged(List<String> tags) implements LookupQuery<TagPeers> {

        public Tagged {
            tags = List.copyOf(tags);
        }

        @Override
        public CompletionStage<TagPeers> send(RegistryNode node, CallContext context) {
            return node.tagDiscover(tags, context);
        }

        @Override
        public Map<String, List<Instance>> instances(TagPeers result) {
            return result.instances();
        }

        @Override
        public TagPeers merge(TagPeers fresh, TagPeers cached) {
            Map<String, List<Instance>> all = new LinkedHashMap<>(cached.instances());
            fresh.instances()
                    .forEach((tag, instances) -> all.put(
                            tag, LookupQuery.merge(instances, cached.instances().getOrDefault(tag, List.of()))));
            return new TagPeers(all, true);
        }

        @Override
        public TagPeers without(TagPeers result, Set<InstanceId> ids) {
            Map<String, List<Instance>> rest = new LinkedHashMap<>();
            result.instances().forEach((tag, instances) -> rest.put(tag, others(instances, ids)));
            rest.values().removeIf(List::isEmpty);
            return new TagPeers(rest, true);
        }

        @Override
        public TagPeers aged(TagPeers result, DegradedReason reason, Freshness freshness) {
            return new TagPeers(result.instances(), reason, freshness);
        }
    }

    /**
     * A semantic lookup.
     *
     * @param inference present if the client infers the result, which is then valid only for the same ontology source and reasoner
     */
    record Semantic(MatchQuery query, Optional<Locality> near, Optional<String> inference)
            implements LookupQuery<SemanticAnswer> {

        /** Starts the IRI that stands for a SPARQL selector and its values. */
        public static final String SELECTOR_PREFIX = "urn:tagbahn:selector:";

        public Semantic(MatchQuery query, Optional<Locality> near) {
            this(query, near, Optional.empty());
        }

        @Override
        public CompletionStage<SemanticAnswer> send(RegistryNode node, CallContext context) {
            return node.semantics().semanticDiscover(query, near, context);
        }

        @Override
        public Map<String, List<Instance>> instances(SemanticAnswer result) {
            return result.matches().stream()
                    .collect(Collectors.toMap(SemanticMatch::tag, SemanticMatch::instances, LookupQuery::merge));
        }

        @Override
        public SemanticAnswer merge(SemanticAnswer fresh, SemanticAnswer cached) {
            // A selector's answer repeats a tag for each group of hosts that disagree. A missing host joins the last
            // group.
            List<SemanticMatch> all = new ArrayList<>(fresh.matches());
            Map<String, Integer> lastOfTag = new HashMap<>();
            IntStream.range(0, all.size()).forEach(i -> lastOfTag.put(all.get(i).tag(), i));
            Map<String, List<Instance>> listed = instances(fresh);
            for (SemanticMatch match : cached.matches()) {
                Integer last = lastOfTag.get(match.tag());
                if (last == null) {
                    all.add(match);
                } else {
                    Set<InstanceId> ids = listed.getOrDefault(match.tag(), List.of()).stream()
                            .map(Instance::id)
                            .collect(Collectors.toSet());
                    all.set(
                            last,
                            SemanticAnswers.withInstances(
                                    all.get(last),
                                    LookupQuery.merge(all.get(last).instances(), others(match.instances(), ids))));
                }
            }
            List<SemanticMatch> bestFirst = all.stream()
                    .sorted(Comparator.comparing(SemanticMatch::degree)
                            .thenComparingInt(SemanticMatch::distance)
                            .thenComparing(SemanticMatch::tag))
                    .toList();
            return new SemanticAnswer(
                    SemanticAnswers.limit(bestFirst, query.limit()),
                    fresh.ontologyVersion(),
                    true,
                    fresh.diagnostics());
        }

        @Override
        public SemanticAnswer without(SemanticAnswer result, Set<InstanceId> ids) {
            List<SemanticMatch> rest = result.matches().stream()
                    .map(match -> SemanticAnswers.withInstances(match, others(match.instances(), ids)))
                    .filter(match -> !match.instances().isEmpty())
                    .toList();
            return new SemanticAnswer(rest, result.ontologyVersion(), true, result.diagnostics());
        }

        @Override
        public SemanticAnswer aged(SemanticAnswer result, DegradedReason reason, Freshness freshness) {
            return SemanticAnswers.marked(result, reason, freshness);
        }
    }

    /** A query over several terms. */
    record Ranked(InstanceQuery query) implements LookupQuery<QueryResult> {
        @Override
        public CompletionStage<QueryResult> send(RegistryNode node, CallContext context) {
            return node.semantics().query(query, context);
        }

        @Override
        public Map<String, List<Instance>> instances(QueryResult result) {
            return Map.of(
                    "",
                    result.instances().stream().map(RankedInstance::instance).toList());
        }

        /** Ranks unconfirmed instances last. A fresh match displaces cached substitutes. */
        @Override
        public QueryResult merge(QueryResult fresh, QueryResult cached) {
            Map<InstanceId, RankedInstance> all = new LinkedHashMap<>();
            List<RankedInstance> both = new ArrayList<>(fresh.instances());
            both.addAll(cached.instances());
            if (fresh.instances().stream()
                    .anyMatch(each -> !each.substitute() && each.instance().canTakeCalls())) {
                both.removeIf(RankedInstance::substitute);
            }
            both.forEach(each -> all.putIfAbsent(each.instance().id(), each));
            List<RankedInstance> best =
                    Availability.limit(all.values(), query.limit(), each -> Availability.of(each.instance()));
            return incomplete(fresh, best, Math.max(fresh.total(), all.size()));
        }

        @Override
        public QueryResult without(QueryResult result, Set<InstanceId> ids) {
            List<RankedInstance> rest = result.instances().stream()
                    .filter(each -> !ids.contains(each.instance().id()))
                    .toList();
            return incomplete(result, rest, rest.size());
        }

        private static QueryResult incomplete(QueryResult base, List<RankedInstance> rows, int total) {
            return new QueryResult(
                    rows, total, base.ontologyVersion(), base.diagnostics(), DegradedReason.INCOMPLETE, Freshness.NOW);
        }

        @Override
        public QueryResult aged(QueryResult result, DegradedReason reason, Freshness freshness) {
            return new QueryResult(
                    result.instances(),
                    result.total(),
                    result.ontologyVersion(),
                    result.diagnostics(),
                    reason,
                    freshness);
        }
    }

    private static List<Instance> others(List<Instance> instances, Set<InstanceId> ids) {
        return instances.stream()
                .filter(instance -> !ids.contains(instance.id()))
                .toList();
    }

    private static List<Instance> merge(List<Instance> fresh, List<Instance> cached) {
        List<Instance> all = new ArrayList<>(fresh);
        Set<InstanceId> known = fresh.stream().map(Instance::id).collect(Collectors.toCollection(HashSet::new));
        cached.stream().filter(instance -> known.add(instance.id())).forEach(all::add);
        return all;
    }

    default Stream<Instance> allInstances(A result) {
        return instances(result).values().stream().flatMap(List::stream);
    }

    /** Returns whether the fresh result contains every cached instance under the same name or tag. */
    default boolean covers(A fresh, A cached) {
        Map<String, List<Instance>> freshByEntry = instances(fresh);
        return instances(cached).entrySet().stream().allMatch(entry -> {
            Set<InstanceId> ids = freshByEntry.getOrDefault(entry.getKey(), List.of()).stream()
                    .map(Instance::id)
                    .collect(Collectors.toSet());
            return entry.getValue().stream().map(Instance::id).allMatch(ids::contains);
        });
    }

    /** Returns the namespace that a result came from, unless it has no instances. */
    default Optional<Namespace> origin(A result) {
        return allInstances(result).findFirst().map(Instance::namespace);
    }

    /** Returns whether the fresh result comes from another namespace, as it does after a move to or from a fallback. */
    default boolean hasMoved(A fresh, A cached) {
        Optional<Namespace> origin = origin(fresh);
        return origin.isPresent() && !origin.equals(origin(cached));
    }

    default boolean isEmpty(A result) {
        return instances(result).values().stream().allMatch(List::isEmpty);
    }

    /** Estimates the memory used by the query and its result. */
    default long bytes(A result) {
        return instances(result).entrySet().stream()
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
