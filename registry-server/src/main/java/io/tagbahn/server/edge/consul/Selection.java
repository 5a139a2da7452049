// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Locality;
import io.tagbahn.server.edge.http.HttpCall;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies a request's parameters {@code tag}, {@code node-meta}, {@code near} and {@code filter} to the
 * index.
 *
 * @param near the node by whose distance the results are sorted
 */
record Selection(ConsulView view, HttpCall call, Optional<String> near) {

    /** Returns the selected instances of the first topic in which the token may see any. */
    Stream<ConsulInstance> instances(List<Topic> topics) {
        return tagged(topics).filter(this::hasNodeMeta);
    }

    private Stream<ConsulInstance> tagged(List<Topic> topics) {
        return view.first(topics)
                .filter(instance ->
                        call.parameters("tag").stream().allMatch(tag -> tag.isEmpty() || instance.hasTag(tag)));
    }

    /**
     * Sorts by distance if the request asks for that. Consul estimates round-trip times; here the node itself comes first,
     * then its zone, and then its region. As in Consul, an unknown node leaves the order as it is.
     */
    <T> Stream<T> nearestFirst(Stream<T> items, Function<T, ConsulInstance> instance) {
        return near.flatMap(node -> view.in(Topic.node(node)).findFirst())
                .map(origin -> items.sorted(Comparator.comparingInt(item -> distance(origin, instance.apply(item)))))
                .orElse(items);
    }

    private static int distance(ConsulInstance origin, ConsulInstance other) {
        if (origin.nodeName().equalsIgnoreCase(other.nodeName())) {
            return 0;
        }
        Locality here = origin.instance().locality();
        Locality there = other.instance().locality();
        if (!here.region().equals(there.region())) {
            return 3;
        }
        return here.zone().isPresent() && here.zone().equals(there.zone()) ? 1 : 2;
    }

    private boolean hasNodeMeta(ConsulInstance instance) {
        return call.parameters("node-meta").stream().allMatch(pair -> hasNodeMeta(instance, pair));
    }

    static boolean hasNodeMeta(ConsulInstance instance, String pair) {
        String[] parts = pair.split(":", 2);
        return (parts.length == 2 ? parts[1] : "").equals(instance.nodeMeta().get(parts[0]));
    }

    /** Returns the instance that describes each node, sorted by node. */
    Stream<ConsulInstance> nodes(List<Topic> topics) {
        Map<String, ConsulInstance> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        boolean isOfAll =
                topics.equals(List.of(Topic.ALL)) && call.parameters("tag").isEmpty();
        Stream<ConsulInstance> claimants = isOfAll ? view.nodeClaimants() : tagged(topics);
        claimants.forEach(instance ->
                byName.merge(instance.nodeName(), instance, BinaryOperator.minBy(NodeClaim.STRONGEST_FIRST)));
        return byName.values().stream().filter(this::hasNodeMeta);
    }

    /** Returns the filter for the documents that a function builds. */
    Predicate<Object> filter(Function<ConsulInstance, Object> document) {
        String text = ConsulDialect.parameter(call, "filter");
        return text.isEmpty() ? any -> true : FilterParser.parse(text, document.apply(Documents.SAMPLE));
    }

    /** Returns the instances' documents that pass the filter. */
    Stream<Map<String, Object>> documents(
            Stream<ConsulInstance> instances, Function<ConsulInstance, Map<String, Object>> document) {
        return nearestFirst(instances, Function.identity()).map(document).filter(filter(document::apply));
    }

    /** Returns documents as one object, keyed by one of their fields. Of several with the same key, the first counts. */
    static Map<Object, Object> keyed(Stream<Map<String, Object>> documents, String field) {
        Map<Object, Object> keyed = new TreeMap<>();
        documents.forEach(document -> keyed.putIfAbsent(document.get(field), document));
        return keyed;
    }
}
