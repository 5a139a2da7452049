// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.protocol.CheckStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The reads of {@code catalog} and {@code health}. */
record CatalogRoutes(ConsulIndex index, BlockingQueries queries, Documents documents) {

    private static final List<Topic> ALL = List.of(Topic.ALL);

    /** Builds the document of a read. */
    private interface Read {
        Object document(Selection selection, List<Topic> topics);
    }

    List<Route> routes() {
        Function<HttpCall, List<Topic>> service = call -> Topic.named(name(call));
        Function<HttpCall, List<Topic>> node = call -> List.of(Topic.node(name(call)));
        Result datacenters = Result.json(List.of(documents.datacenter()));
        return List.of(
                queries.route("catalog/datacenters", Operation.MEMBERS, call -> Query.constant(datacenters)),
                listing("catalog/services", this::services),
                listing(
                        "catalog/nodes",
                        (selection, topics) -> selection.documents(selection.nodes(topics), documents::node)),
                listing("health/state/{state}", this::checksInState),
                lookup(
                        "catalog/service/{name*}",
                        service,
                        (selection, topics) ->
                                selection.documents(selection.instances(topics), documents::catalogEntry)),
                lookup(
                        "catalog/node/{name*}",
                        node,
                        (selection, topics) ->
                                nodeWithServices(selection, topics, services -> Selection.keyed(services, "ID"))),
                lookup(
                        "catalog/node-services/{name*}",
                        node,
                        (selection, topics) -> nodeWithServices(selection, topics, services -> services)),
                lookup("health/service/{name*}", service, this::health),
                lookup(
                        "health/checks/{name*}",
                        service,
                        (selection, topics) -> checks(selection, topics, Stream.empty())),
                lookup(
                        "health/node/{name*}",
                        node,
                        (selection, topics) -> checks(selection, topics, selection.nodes(topics))));
    }

    private static String name(HttpCall call) {
        if (call.pathVariable().isEmpty()) {
            throw new InvalidArgument("name", "missing at the end of the path");
        }
        return call.pathVariable();
    }

    private Route listing(String path, Read read) {
        return queries.route(path, Operation.LIST_INSTANCES, call -> query(call, ALL, read));
    }

    private Route lookup(String path, Function<HttpCall, List<Topic>> topics, Read read) {
        return queries.route(path, Operation.DISCOVER, call -> query(call, topics.apply(call), read));
    }

    private Query query(HttpCall call, List<Topic> topics, Read read) {
        return Query.of(topics, viewer -> Result.json(read.document(new Selection(index, call, viewer), topics)));
    }

    /**
     * Lists concepts only on request, and without tags. Traefik drops a route that two services define, and Prometheus
     * would scrape an instance once for each name.
     */
    private Object services(Selection selection, List<Topic> topics) {
        boolean concepts = ConsulDialect.flag(selection.call(), "concepts");
        boolean filtered = !ConsulDialect.parameter(selection.call(), "filter").isEmpty();
        Predicate<Object> filter = selection.filter(documents::catalogEntry);
        Map<String, Set<String>> tags = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Set<String> offered = new HashSet<>();
        selection
                .instances(topics)
                .filter(instance -> !filtered || filter.test(documents.catalogEntry(instance)))
                .forEach(instance -> {
                    tags.computeIfAbsent(instance.service(), first -> new TreeSet<>())
                            .addAll(instance.tags());
                    offered.addAll(concepts ? instance.concepts() : List.of());
                });
        offered.forEach(concept -> tags.putIfAbsent(concept, Set.of()));
        return tags;
    }

    private Object nodeWithServices(
            Selection selection, List<Topic> topics, Function<Stream<Map<String, Object>>, Object> shape) {
        Object services = shape.apply(selection.documents(selection.instances(topics), documents::service));
        return selection
                .nodes(topics)
                .findFirst()
                .map(node -> Documents.struct("Node", documents.node(node), "Services", services));
    }

    private Object health(Selection selection, List<Topic> topics) {
        boolean passing = ConsulDialect.flag(selection.call(), "passing");
        return selection.documents(
                selection.instances(topics).filter(instance -> !passing || instance.status() == CheckStatus.PASSING),
                documents::healthEntry);
    }

    private Object checksInState(Selection selection, List<Topic> topics) {
        String state = selection.call().pathVariable();
        return checks(selection, topics, selection.nodes(topics))
                .filter(check -> state.equals("any") || state.equals(check.get("Status")));
    }

    private Stream<Map<String, Object>> checks(Selection selection, List<Topic> topics, Stream<ConsulInstance> nodes) {
        Function<ConsulInstance, List<Map<String, Object>>> checksOf = of -> documents.checks(of, of.listedChecks());
        return Stream.concat(
                        nodes.map(instance -> List.of(documents.nodeCheck(instance))),
                        selection.instances(topics).map(checksOf))
                .flatMap(List::stream)
                .filter(selection.filter(sample -> checksOf.apply(sample).get(0)));
    }
}
