// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.NamesQuery;
import io.tagbahn.server.service.lookup.WatchService;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A simulated cluster whose nodes are read in every way. Each instance has its own service name, by which any kind of
 * result shows it, and all have one tag.
 */
final class MarkedReads {

    private static final String TAG = "urn:x:card";
    private static final Pattern NAME = Pattern.compile("cards-\\d+");
    private static final CallContext CALLER = CallContext.NONE;

    /** @param lacking the acknowledged instances that were expected and not found */
    record Read(String node, String kind, Set<String> found, Set<String> lacking, boolean isMarked, boolean isRefused) {
        boolean isWhole() {
            return lacking.isEmpty() && !isRefused;
        }
    }

    private record Response(String text, boolean isMarked) {
        static Response of(Degradable result) {
            return new Response(result.toString(), result.mayBeIncomplete());
        }
    }

    final SimulatedCluster cluster;

    private final Set<String> acknowledged = new TreeSet<>();
    private final Map<SimulatedNode, Reader> readers = new HashMap<>();
    private int registrations;

    MarkedReads(long seed, int size, int replicas) {
        cluster = new SimulatedCluster(seed, replicas);
        cluster.repairInterval = Duration.ofDays(1);
        cluster.members.weight(4);
        cluster.withServices = true;
        cluster.startAll(size);
        cluster.run(Duration.ofSeconds(6));
        registerThroughEachNode();
        cluster.run(Duration.ofSeconds(1));
        assertThat(imperfect()).as("results of the healthy cluster").isEmpty();
    }

    private static Services services(SimulatedNode node) {
        return node.services.orElseThrow().all();
    }

    private List<SimulatedNode> serving() {
        return cluster.running().stream()
                .filter(node -> node.cluster.isReady() && !node.cluster.isStalled())
                .toList();
    }

    /** Starts services that each know one node. Takes no time. */
    void registerThroughEachNode() {
        for (SimulatedNode node : serving()) {
            String name = "cards-" + registrations++;
            RegisterRequest request = new RegisterRequest(
                    Instance.of(new ServiceName(name), HostPort.parse("10.1.0.1:80"))
                            .withId(new InstanceId(name)),
                    List.of(Tag.parse(TAG)),
                    Optional.of(Duration.ofHours(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty());
            services(node).registry().register(request, CALLER).thenRun(() -> acknowledged.add(name));
        }
    }

    void deregisterAll() {
        Services services = services(serving().get(0));
        acknowledged.forEach(name -> services.registry().deregister(new LeaseRef(new InstanceId(name), 0), CALLER));
        acknowledged.clear();
    }

    List<Read> wrong() {
        return readAll().stream()
                .filter(read -> !read.isWhole() && !read.isMarked() && !read.isRefused())
                .toList();
    }

    List<Read> imperfect() {
        return readAll().stream()
                .filter(read -> !read.isWhole() || read.isMarked())
                .toList();
    }

    void assertListingsAreServed() {
        assertThat(readAll())
                .filteredOn(read -> read.kind().endsWith("listing"))
                .isNotEmpty()
                .noneMatch(Read::isRefused);
    }

    List<Read> readAll() {
        List<SimulatedNode> nodes = serving();
        if (!readers.keySet().containsAll(nodes)) {
            nodes.forEach(node -> readers.computeIfAbsent(node, Reader::new));
            cluster.run(Duration.ofSeconds(2));
        }
        return read(Reader::readAll);
    }

    /** Reads the listings that an import needs. */
    List<Read> readForImports() {
        return read(Reader::readForImports);
    }

    private List<Read> read(Function<Reader, Stream<CompletableFuture<Read>>> kinds) {
        List<CompletableFuture<Read>> reads = serving().stream()
                .flatMap(node -> kinds.apply(readers.computeIfAbsent(node, Reader::new)))
                .toList();
        assertThat(cluster.runUntil(() -> reads.stream().allMatch(CompletableFuture::isDone), Duration.ofSeconds(30)))
                .isTrue();
        return reads.stream().map(CompletableFuture::join).toList();
    }

    /** The clients of one node. */
    private final class Reader {
        private final SimulatedNode node;
        private final Services services;
        private final SimulatedApis apis;
        private final Map<String, Response> watched = new HashMap<>();

        Reader(SimulatedNode node) {
            this.node = node;
            this.services = services(node);
            this.apis = SimulatedApis.start(node);
            WatchService watches = services.watches();
            Optional<Duration> wait = Optional.of(Duration.ofMinutes(1));
            watch("watch of tags", Optional.empty(), from -> watches.watchTags(List.of(TAG), from, wait, CALLER));
            watch(
                    "watch of a concept",
                    Optional.empty(),
                    from -> watches.watchSemantic(MatchQuery.parse(TAG), Optional.empty(), from, wait, CALLER));
            watch("watch of a query", Optional.empty(), from -> watches.watchQuery(query(), from, wait, CALLER));
        }

        private static InstanceQuery query() {
            return InstanceQuery.builder().all(TAG).not(List.of("urn:x:canary")).build();
        }

        private void watch(
                String kind,
                Optional<String> token,
                Function<WatchService.Position, CompletionStage<WatchService.Update>> poll) {
            poll.apply(new WatchService.Position(token, false)).whenComplete((update, error) -> {
                if (error == null) {
                    Stream.of(update.tags(), update.semantic(), update.query())
                            .<Degradable>flatMap(Optional::stream)
                            .forEach(result -> watched.put(kind, Response.of(result)));
                } else {
                    watched.remove(kind);
                }
                Optional<String> next = error == null ? Optional.of(update.token()) : Optional.empty();
                node.later(Duration.ofMillis(100), () -> watch(kind, next, poll));
            });
        }

        Stream<CompletableFuture<Read>> readAll() {
            List<CompletableFuture<Read>> reads = new ArrayList<>();
            for (String name : acknowledged) {
                reads.add(judge(
                        "name",
                        Set.of(name),
                        services.discovery().discover(name, CALLER).thenApply(Response::of)));
            }
            if (acknowledged.isEmpty()) {
                reads.add(result("unknown name", services.discovery().discover("cards-0", CALLER)));
            }
            NamesQuery names = new NamesQuery("cards-", OptionalInt.empty(), Optional.empty());
            ServicesQuery counts = new ServicesQuery("", "name", OptionalInt.empty(), Optional.empty());
            reads.add(result("tags", services.discovery().tagDiscover(List.of(TAG), CALLER)));
            reads.add(result(
                    "concept",
                    services.queries().matches(MatchQuery.parse(TAG), Selector.NONE, Optional.empty(), CALLER)));
            reads.add(result("query", services.queries().query(query(), CALLER)));
            reads.add(result("names", services.discovery().serviceNames(names, CALLER)));
            reads.add(result("services", services.registrations().services(counts, CALLER)));
            reads.add(judge(
                    "catalog",
                    acknowledged,
                    services.watches()
                            .catalog(
                                    CatalogRequest.of(Optional.empty()),
                                    OptionalInt.empty(),
                                    Optional.empty(),
                                    /* allowsPartial= */ true,
                                    CALLER)
                            .thenApply(response -> new Response(
                                    response.page().toString(), response.page().incomplete()))));
            reads.add(document("Consul's listing", "/v1/catalog/services", "X-Consul-KnownLeader", "false"));
            reads.add(document("Eureka's listing", "/eureka/apps", "tagbahn-degraded", "true"));
            for (String kind : List.of("watch of tags", "watch of a concept", "watch of a query")) {
                Response last = watched.get(kind);
                reads.add(judge(
                        kind,
                        acknowledged,
                        last == null
                                ? CompletableFuture.failedFuture(new IllegalStateException("the watch has failed"))
                                : CompletableFuture.completedFuture(last)));
            }
            return reads.stream();
        }

        Stream<CompletableFuture<Read>> readForImports() {
            ServicesQuery counts = new ServicesQuery("", "name", OptionalInt.empty(), Optional.empty());
            return Stream.of(
                    result("services", services.registrations().services(counts, IsolationMarking.IGNORED, CALLER)),
                    result(
                            "instances",
                            services.registrations()
                                    .search(
                                            InstanceSelector.ALL,
                                            Optional.empty(),
                                            OptionalInt.empty(),
                                            IsolationMarking.IGNORED,
                                            CALLER)));
        }

        private CompletableFuture<Read> result(String kind, CompletionStage<? extends Degradable> call) {
            return judge(kind, acknowledged, call.thenApply(Response::of));
        }

        private CompletableFuture<Read> document(String kind, String uri, String header, String mark) {
            return judge(kind, acknowledged, apis.get(uri, CALLER).thenApply(response -> {
                assertThat(response.status()).isEqualTo(200);
                return new Response(
                        StandardCharsets.UTF_8
                                .decode(response.body().duplicate())
                                .toString(),
                        mark.equals(response.headers().get(header)));
            }));
        }

        private CompletableFuture<Read> judge(String kind, Set<String> expected, CompletionStage<Response> call) {
            Set<String> lacking = new TreeSet<>(expected);
            return call.handle((response, error) -> {
                        if (error != null) {
                            boolean isRefused = !(Futures.cause(error) instanceof NoPeersAvailable);
                            return new Read(node.id, kind, Set.of(), lacking, false, isRefused);
                        }
                        Set<String> found = NAME.matcher(response.text().toLowerCase(Locale.ROOT))
                                .results()
                                .map(MatchResult::group)
                                .collect(Collectors.toSet());
                        lacking.removeAll(found);
                        return new Read(node.id, kind, found, lacking, response.isMarked(), false);
                    })
                    .toCompletableFuture();
        }
    }
}
