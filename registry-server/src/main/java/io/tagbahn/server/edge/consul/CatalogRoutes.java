// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.callers.ConsulFilter;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.service.gateway.Finding;
import io.tagbahn.server.service.gateway.RegistryMirror;
import io.tagbahn.server.service.gateway.RegistryMirror.Viewer;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The reads of {@code catalog} and {@code health}. */
record CatalogRoutes(RegistryMirror mirror, BlockingQueries queries, Documents documents) {

    private static final List<Topic> ALL = List.of(Topic.ALL);

    /** The multiplier of Fibonacci hashing. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** Builds the document of a read. */
    private interface Read {
        Object document(Selection selection, List<Topic> topics);
    }

    List<Route> routes() {

        Function<HttpCall, List<Topic>> node = call -> List.of(Topic.node(name(call)));
        Result datacenters = Result.json(List.of(documents.datacenter()));
        return List.of(
                queries.route("catalog/datacenters", Operation.MEMBERS, call -> Query.constant(datacenters)),
                queries.lookup(
                        "catalog/services",
                        Operation.LIST_INSTANCES,
                        call -> new RecordedQuery.Everything(ConsulDialect.flag(call, "concepts")),
                        call -> query(call, ALL, this::services)),
                listing(
                        "catalog/nodes",
                        (selection, topics) -> selection.documents(selection.nodes(topics), documents::node)),
                listing("health/state/{state}", this::checksInState),
                serviceLookup(
                        "catalog/service/{name*}",
                        ConsulFilter.Document.CATALOG,
                        Selection::instances,
                        documents::catalogEntry),
                nodeLookup("catalog/node/{name*}", services -> Selection.keyed(services, "ID")),
                nodeLookup("catalog/node-services/{name*}", services -> services),
                serviceLookup(
                        "health/service/{name*}",
                        ConsulFilter.Document.HEALTH,
                        CatalogRoutes::healthy,
                        documents::healthEntry),
                queries.lookup(
                        "health/checks/{name*}",
                        Operation.DISCOVER,
                        call -> query(call, ConsulFilter.Document.CHECK),
                        call -> jsonQuery(
                                call,
                                Topic.named(name(call)),
                                (selection, topics) -> checks(selection, topics, Stream.empty()))),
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

    private static RecordedQuery query(HttpCall call, ConsulFilter.Document document) {
        ConsulFilter filter = new ConsulFilter(
                document,
                ConsulDialect.parameter(call, "filter"),
                call.parameters("node-meta"),
                document == ConsulFilter.Document.HEALTH && ConsulDialect.flag(call, "passing"));
        return Topic.query(name(call), call.parameters("tag"), filter);
    }

    private Route listing(String path, Read read) {
        return queries.lookup(
                path,
                Operation.LIST_INSTANCES,
                call -> RecordedQuery.Everything.INSTANCES,
                call -> jsonQuery(call, ALL, read));
    }

    private Route lookup(String path, Function<HttpCall, List<Topic>> topics, Read read) {
        return queries.route(path, Operation.DISCOVER, call -> jsonQuery(call, topics.apply(call), read));
    }

    /** Creates a route that lists a service's instances. It falls back if none that the request selects is available. */
    private Route serviceLookup(
            String path,
            ConsulFilter.Document kind,
            BiFunction<Selection, List<Topic>, Stream<ConsulInstance>> instances,
            Function<ConsulInstance, Map<String, Object>> document) {
        return queries.lookup(path, Operation.DISCOVER, call -> query(call, kind), call -> {
            List<Topic> topics = Topic.named(name(call));
            Function<Selection, Stream<Instance>> available = selection -> {
                Predicate<Object> filter = selection.filter(document::apply);
                return instances
                        .apply(selection, topics)
                        .filter(each -> each.isAvailable() && filter.test(document.apply(each)))
                        .map(each -> each.registration().effective());
            };
            return query(call, topics, Viewer::lookupOrder, candidates -> {
                Selection selection = Viewer.answering(candidates, available);
                Supplier<Stream<Map<String, Object>>> found =
                        () -> selection.documents(instances.apply(selection, topics), document);
                return Result.json(found.get()).withFinding(finding(selection, topics, found.get()));
            });
        });
    }

    private Query jsonQuery(HttpCall call, List<Topic> topics, Read read) {
        return query(call, topics, selection -> Result.json(read.document(selection, topics)));
    }

    private Query query(HttpCall call, List<Topic> topics, Function<Selection, Result> result) {
        return query(call, topics, Query.OWN_NAMESPACE, own -> {
            Selection selection = own.get(0);
            return result.apply(selection).withFinding(finding(selection, topics, selection.instances(topics)));
        });
    }

    private static Finding finding(Selection selection, List<Topic> topics, Stream<?> found) {
        if (found.findAny().isEmpty()) {
            return selection.view().nothingIn(topics);
        }
        return topics.equals(ALL) ? Finding.LISTING : Finding.INSTANCES;
    }

    /** @param result receives a selection for each of the namespaces */
    private Query query(
            HttpCall call,
            List<Topic> topics,
            Function<Viewer, List<Namespace>> namespaces,
            Function<List<Selection>, Result> result) {
        Optional<String> near = near(call);
        List<Topic> watched = near.map(node -> Stream.concat(topics.stream(), Stream.of(Topic.node(node)))
                        .toList())
                .orElse(topics);
        return new Query(
                near.orElse(""),
                watched,
                namespaces,
                ReadOptions.Consistency.STALE,
                views -> result.apply(views.stream()
                        .map(view -> new Selection(view, call, near))
                        .toList()));
    }

    private Optional<String> near(HttpCall call) {
        String node = ConsulDialect.parameter(call, "near");
        return switch (node) {
            case "" -> Optional.empty();
            case "_agent", "_ip" -> Optional.of(ConsulNode.of(call).name());
            default -> Optional.of(node);
        };
    }

    /**
     * Lists concepts only on request, and without tags. Traefik drops a route that two services define, and Prometheus
     * would scrape an instance once for each name.
     *
     * <p>As in Consul, the index changes with every instance, even if the names and tags stay. Spring Boot Admin and
     * Traefik watch only this list to learn that they must look again.
     */
    private Result services(Selection selection) {
        boolean concepts = ConsulDialect.flag(selection.call(), "concepts");
        boolean filtered = !ConsulDialect.parameter(selection.call(), "filter").isEmpty();
        Predicate<Object> filter = selection.filter(documents::catalogEntry);
        Map<String, Set<String>> tags = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Set<String> offered = new HashSet<>();
        long fingerprint = 0;
        for (Iterator<ConsulInstance> each = selection.instances(ALL).iterator(); each.hasNext(); ) {
            ConsulInstance instance = each.next();
            if (!filtered || filter.test(documents.catalogEntry(instance))) {
                tags.computeIfAbsent(instance.service(), first -> new TreeSet<>())
                        .addAll(instance.tags());
                offered.addAll(concepts ? instance.concepts() : List.of());
                fingerprint = (fingerprint + fingerprint(instance)) * GOLDEN_RATIO;
            }
        }
        offered.forEach(concept -> tags.putIfAbsent(concept, Set.of()));
        return Result.json(tags).covering(fingerprint);
    }

    /** Hashes what an instance has registered, but not its health. The hash codes of these types are the same in every JVM. */
    private static int fingerprint(ConsulInstance of) {
        Instance instance = of.instance();
        return Objects.hash(
                instance.id().value(),
                of.service(),
                of.nodeName(),
                instance.host().toString(),
                instance.port(),
                instance.namedPorts(),
                of.registration().weight(),
                instance.metadata(),
                of.tags());
    }

    /** Creates a route that returns a node with its services. */
    private Route nodeLookup(String path, Function<Stream<Map<String, Object>>, Object> shape) {
        return queries.route(path, Operation.DISCOVER, call -> {
            OwnServices own = OwnServices.of(mirror, call);
            Read read = (selection, topics) -> {
                Object services = shape.apply(
                        selection.documents(selection.instances(topics).sorted(own.first()), documents::service));
                return selection
                        .nodes(topics)
                        .findFirst()
                        .map(node -> Documents.struct("Node", documents.node(node), "Services", services));
            };
            return jsonQuery(call, List.of(Topic.node(name(call))), read).dependingOn(own);
        });
    }

    private static Stream<ConsulInstance> healthy(Selection selection, List<Topic> topics) {
        boolean passing = ConsulDialect.flag(selection.call(), "passing");
        return selection.instances(topics).filter(instance -> !passing || instance.status() == CheckStatus.PASSING);
    }

    private Object checksInState(Selection selection, List<Topic> topics) {
        String state = selection.call().pathVariable();
        // The check of a node always passes.
        Stream<Map<String, Object>> candidates = state.equals("any") || state.equals(CheckStatus.PASSING.text())
                ? checks(selection, topics, selection.nodes(topics))
                : checks(selection, List.of(Topic.NOT_PASSING), Stream.empty());
        return candidates.filter(check -> state.equals("any") || state.equals(check.get("Status")));
    }

    private Stream<Map<String, Object>> checks(Selection selection, List<Topic> topics, Stream<ConsulInstance> nodes) {
        Function<ConsulInstance, List<Map<String, Object>>> checksOf = of -> documents.checks(of, of.listedChecks());
        Stream<Map.Entry<ConsulInstance, List<Map<String, Object>>>> checks = Stream.concat(
                nodes.map(instance -> Map.entry(instance, List.of(documents.nodeCheck(instance)))),
                selection.instances(topics).map(instance -> Map.entry(instance, checksOf.apply(instance))));
        return selection
                .nearestFirst(checks, Map.Entry::getKey)
                .flatMap(each -> each.getValue().stream())
                .filter(selection.filter(sample -> checksOf.apply(sample).get(0)));
    }
}
