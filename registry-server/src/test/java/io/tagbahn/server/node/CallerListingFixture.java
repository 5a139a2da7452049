// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Starts real nodes, sends them lookups and lists their callers over HTTP. */
abstract class CallerListingFixture {

    static final String TAXONOMY = """
            ontology: https://shop.example/ns
            concepts:
              payment: {services: [cards, wallet]}
            """;

    @TempDir
    Path folder;

    GossipingNodes nodes;
    private final Map<Node, TestingWeb> webs = new HashMap<>();

    @BeforeEach
    void createNodes() {
        nodes = new GossipingNodes(folder);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    TestingWeb start(String id, String... seeds) {
        String addresses = Stream.of(seeds).map(nodes::address).collect(Collectors.joining(","));
        nodes.start(
                id,
                Map.of(
                        "cluster.seeds",
                        addresses,
                        "lease.default",
                        "1h",
                        "compat.consul",
                        "true",
                        "callers.monitors",
                        "dashboard",
                        "compat.eureka",
                        "true"));
        nodes.awaitAgreement();
        return web(id);
    }

    TestingWeb web(String id) {
        return webs.computeIfAbsent(
                nodes.node(id), node -> new TestingWeb(node.httpAddress().orElseThrow()));
    }

    TestingWeb shop() {
        TestingWeb web = start("a");
        ok(web.send(web.request("/v1/ontologies/" + TestingWeb.encoded("https://shop.example/ns"))
                .header("content-type", "application/yaml")
                .PUT(TestingWeb.body(TAXONOMY))));
        register(web, "cards");
        register(web, "wallet");
        return web;
    }

    static void register(TestingWeb web, String service) {
        ok(web.put("/v1/instances/" + service + "-1", "{'service':'" + service + "','host':'127.0.0.9','port':80}"));
    }

    static TestingWeb.Answer ok(TestingWeb.Answer answer) {
        assertThat(answer.status()).as(answer.response().body()).isBetween(200, 204);
        return answer;
    }

    static TestingWeb.Answer ask(TestingWeb web, String caller, String path) {
        return web.send(web.request("/v1/" + path).header("tagbahn-caller", caller));
    }

    static JsonNode callers(TestingWeb web, String parameters) {
        return ok(web.get("/v1/callers?" + parameters)).json();
    }

    static List<String> rows(TestingWeb web, String parameters) {
        List<String> rows = new ArrayList<>();
        callers(web, parameters)
                .get("callers")
                .forEach(row -> rows.add(
                        row.get("caller").asString() + ": " + row.get("query").asString()));
        return rows;
    }

    static String incomplete(TestingWeb web, String parameters) {
        return callers(web, parameters).get("incomplete").toString();
    }

    static List<String> unmetSeries(TestingWeb web) {
        return ok(web.get("/metrics/services"))
                .response()
                .body()
                .lines()
                .filter(line -> line.matches("tagbahn_\\w*unmet_callers.*"))
                .toList();
    }

    /** Repeats a lookup until its caller is unmet, because a node examines a question's results only once a second. */
    static void askInVain(TestingWeb web, String caller, String path) {
        String namespace = path.contains("ns=staging") ? "staging" : "default";
        await().until(() -> {
            ask(web, caller, path);
            return callers(web, "unmet=true&ns=" + namespace)
                    .findValuesAsString("caller")
                    .contains(caller);
        });
    }
}
