// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.WatchService;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A node that starts, resumes or lacks a change gives no unmarked result from its outdated ontologies. */
@org.junit.jupiter.api.Tag("extended")
final class OutdatedOntologiesTest {

    private static final CallContext CALLER = CallContext.NONE;
    private static final String RIGHT = "cards";
    private static final Pattern SERVICE = Pattern.compile("cards|mock");
    private static final byte[] SHOP = """
            @prefix : <https://shop.example/ns#> .
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            :card-payment rdfs:subClassOf :payment .
            :sandbox rdfs:subClassOf :unreleased .
            """.getBytes(StandardCharsets.UTF_8);
    private static final OntologyHead HEAD =
            new OntologyHead("https://shop.example/ns", 1, Sha256.of(SHOP), "text/turtle", SHOP.length);
    private static final InstanceQuery RELEASED =
            InstanceQuery.builder().all("eu").not("unreleased").build();

    /** Each read must find the service {@code cards} and no other. */
    private static final Map<String, Function<SimulatedApis, CompletionStage<String>>> READS = new TreeMap<>(Map.of(
            "query",
            at -> query(at, InstanceQuery.builder().all("payment").build()),
            "query with not",
            at -> query(at, RELEASED),
            "matches",
            at -> at.services()
                    .queries()
                    .matches(MatchQuery.parse("payment"), Selector.NONE, Optional.empty(), CALLER)
                    .thenApply(found -> found.mayBeIncomplete() ? RIGHT : services(found.found())),
            "resumed watch",
            at -> watch(at, "w1", Duration.ZERO)
                    .thenApply(update -> services(update.query().orElseThrow())),
            "list of ontologies",
            at -> at.services().ontologies().list(CALLER).thenApply(all -> all.size() == 1 ? RIGHT : "none"),
            "Consul",
            at -> text(at, "/v1/health/service/payment"),
            "Eureka",
            at -> text(at, "/eureka/vips/payment")));

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);
    private final List<String> wrong = new ArrayList<>();
    private int refused;
    private int answered;

    OutdatedOntologiesTest() {
        cluster.withServices = true;
        cluster.startAll(3);
        register(CALLER, "cards", "https://shop.example/ns#card-payment");
        register(CALLER, "mock", "https://shop.example/ns#sandbox");
    }

    private static CompletionStage<String> query(SimulatedApis at, InstanceQuery query) {
        return at.services().queries().query(query, CALLER).thenApply(OutdatedOntologiesTest::services);
    }

    private static CompletionStage<WatchService.Update> watch(SimulatedApis at, String token, Duration wait) {
        return at.services()
                .watches()
                .watchQuery(RELEASED, new WatchService.Position(Optional.of(token), false), Optional.of(wait), CALLER);
    }

    private static CompletionStage<String> text(SimulatedApis at, String path) {
        return at.get(path, CALLER)
                .thenApply(response ->
                        services(StandardCharsets.UTF_8.decode(response.body().duplicate())));
    }

    private static String services(QueryResult result) {
        return services(result.instances().stream()
                .map(each -> each.instance().serviceName())
                .toList());
    }

    private static String services(Object found) {
        return String.join(
                " ",
                SERVICE.matcher(found.toString())
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .toList());
    }

    private <T> T await(CompletionStage<T> call) {
        assertThat(cluster.runUntil(call.toCompletableFuture()::isDone, Duration.ofSeconds(30)))
                .isTrue();
        return call.toCompletableFuture().join();
    }

    private Services services(String node) {
        return cluster.node(node).services.orElseThrow().all();
    }

    private void register(CallContext context, String service, String concept) {
        await(services("n0")
                .registry()
                .register(
                        new RegisterRequest(
                                Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80")),
                                Tag.parseAll("tags", List.of("eu", concept)),
                                Optional.of(Duration.ofHours(1)),
                                RegisterMode.REPLACE,
                                OptionalLong.empty()),
                        context));
    }

    @Test
    void nodeThatLeavesDoesNotAcknowledgeAChangeThatWouldLeaveWithIt() {
        SimulatedCluster.SimulatedNode leaving = cluster.node("n0");
        leaving.cluster.decommission().beginLeaving();
        cluster.run(Duration.ofSeconds(2));
        leaving.cluster.decommission().depart();

        CompletableFuture<?> upload = leaving.ontologies
                .replicate(HEAD, SHOP, Optional.empty(), () -> {}, cluster.deadline())
                .toCompletableFuture();
        cluster.run(Duration.ofSeconds(2));

        assertThat(upload)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(NotReady.class)
                .withMessageContaining("leaving");
    }

    private void upload() {
        await(cluster.node("n0").ontologies.replicate(HEAD, SHOP, Optional.empty(), () -> {}, cluster.deadline()));
    }

    /** Sends every read. It waits in the socket while the node is paused. */
    private void readAll(SimulatedApis at) {
        READS.forEach((name, read) -> judge(name, at, read));
    }

    private void judge(String name, SimulatedApis at, Function<SimulatedApis, CompletionStage<String>> read) {
        at.node()
                .process
                .runTimer(
                        () -> judge(name, CompletableFuture.completedFuture(at).thenCompose(read)));
    }

    private void judge(String name, CompletionStage<String> response) {
        response.whenComplete((found, error) -> {
            if (error != null && Futures.cause(error) instanceof NotReady) {
                refused++;
            } else if (RIGHT.equals(found)) {
                answered++;
            } else {
                wrong.add(name + ": " + (error == null ? "[" + found + "]" : Futures.cause(error)));
            }
        });
    }

    private SimulatedApis startNewNode() {
        cluster.start(3);
        assertThat(cluster.runUntil(() -> cluster.nodes.containsKey("n3"), Duration.ofSeconds(10)))
                .isTrue();
        return SimulatedApis.start(cluster.node("n3"));
    }

    private static boolean isReady(SimulatedApis at) {
        return at.services().registry().status().ready();
    }

    private void assertAnswersAll(SimulatedApis at) {
        answered = 0;
        readAll(at);
        cluster.run(Duration.ofSeconds(6));
        assertThat(wrong).isEmpty();
        assertThat(answered).isGreaterThanOrEqualTo(READS.size());
    }

    @Test
    void startingNodeRefusesUntilItHasTheOntologies() {
        upload();
        SimulatedApis joining = startNewNode();

        for (int step = 0; step < 1_000 && !isReady(joining); step++) {
            readAll(joining);
            cluster.run(Duration.ofMillis(10));
        }
        cluster.run(Duration.ofSeconds(6));

        assertThat(wrong).isEmpty();
        assertThat(refused).isPositive();
        assertAnswersAll(joining);
    }

    @Test
    void startingNodeRefusesLookupsUntilItHasTheFallbackLists() {
        Namespace shared = new Namespace("shared");
        await(services("n0").namespaces().put(new NamespaceInfo(shared, List.of()), CALLER));
        await(services("n0").namespaces().put(new NamespaceInfo(Namespace.DEFAULT, List.of(shared)), CALLER));
        register(CALLER.withNamespace(shared), "cards", "urn:x:shared");
        SimulatedApis joining = startNewNode();

        for (int step = 0; step < 200; step++) {
            judge(
                    "lookup",
                    joining,
                    at -> at.services()
                            .discovery()
                            .tagDiscover(List.of("urn:x:shared"), CALLER)
                            .thenApply(found -> RIGHT));
            cluster.run(Duration.ofMillis(10));
        }

        assertThat(wrong).isEmpty();
        assertThat(refused).isPositive();
        assertThat(answered).isPositive();
    }

    @Test
    void resumedNodeWaitsForTheOntologyThatItMissed() {
        SimulatedApis paused = SimulatedApis.start(cluster.node("n2"));
        cluster.run(Duration.ofSeconds(6));
        String before = await(watch(paused, "w1", Duration.ZERO)).token();
        judge(
                "waiting watch",
                watch(paused, before, Duration.ofSeconds(60))
                        .thenApply(update -> services(update.query().orElseThrow())));
        cluster.run(Duration.ofSeconds(1));
        paused.node().process.pause(Duration.ofSeconds(12));
        cluster.run(Duration.ofSeconds(10));

        upload();
        register(CALLER, "mock-2", "https://shop.example/ns#sandbox");
        readAll(paused);
        cluster.run(Duration.ofSeconds(15));

        assertThat(wrong).isEmpty();
        assertThat(answered + refused).isEqualTo(READS.size() + 1);
        assertAnswersAll(paused);
    }

    @Test
    void shortPauseDelaysReadsAndFailsNone() {
        SimulatedApis paused = SimulatedApis.start(cluster.node("n2"));
        upload();
        cluster.run(Duration.ofSeconds(6));
        paused.node().process.pause(Duration.ofMillis(300));

        assertAnswersAll(paused);
    }

    @Test
    void nodeThatKnowsOfAChangeThatItLacksRefusesConceptsIfItHasNoVersion() {
        SimulatedApis lagging = SimulatedApis.start(cluster.node("n2"));
        cluster.run(Duration.ofSeconds(6));
        // The document does not exist, so it cannot be fetched.
        lagging.node().ontologies.ontologyChanged("n0", HEAD, cluster.deadline());
        cluster.run(Duration.ofMillis(100));

        assertThat(isReady(lagging)).isTrue();
        assertThat(await(lagging.services().discovery().discover("cards", CALLER))
                        .peers())
                .hasSize(1);
        readAll(lagging);
        cluster.run(Duration.ofMillis(100));
        upload();
        cluster.run(Duration.ofSeconds(2));

        assertThat(wrong).isEmpty();
        assertThat(refused).isPositive();
        assertAnswersAll(lagging);
    }

    @Test
    void requestsBeyondTheLimitDoNotWaitForTheOntologies() {
        SimulatedApis lagging = SimulatedApis.start(cluster.node("n2"));
        lagging.node().ontologies.ontologyChanged("n0", HEAD, cluster.deadline());
        cluster.run(Duration.ofMillis(100));

        for (int i = 0; i < 501; i++) {
            judge("query", query(lagging, RELEASED));
        }

        assertThat(refused).isOne();
    }
}
