// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/** A client of Consul's API that claims to be at an address, as a trusted proxy would. Bodies have single quotes. */
record TestingConsul(TestingWeb web, String address, String token) {

    static final Map<String, String> SETTINGS =
            Map.of("compat.consul", "true", "compat.trusted-proxies", "127.0.0.0/8");

    static TestingConsul of(Node node) {
        return new TestingConsul(new TestingWeb(node.httpAddress().orElseThrow()), "10.0.0.1", "");
    }

    TestingConsul from(String other) {
        return new TestingConsul(web, other, token);
    }

    TestingConsul with(String other) {
        return new TestingConsul(web, address, other);
    }

    HttpRequest.Builder request(String path) {
        return web.request("/v1/" + path).header("x-forwarded-for", address).header("x-consul-token", token);
    }

    TestingWeb.Answer get(String path) {
        return web.send(request(path));
    }

    CompletableFuture<TestingWeb.Answer> later(String path) {
        return web.client()
                .sendAsync(request(path).build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(TestingWeb.Answer::new);
    }

    TestingWeb.Answer tryPut(String path, String body) {
        return web.send(request(path).PUT(TestingWeb.body(body)));
    }

    void put(String path, String body) {
        TestingWeb.Answer answer = tryPut(path, body);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
    }

    void register(String body) {
        put("agent/service/register", body);
    }

    JsonNode json(String path) {
        TestingWeb.Answer answer = get(path);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json();
    }

    /** Returns the service ids of {@code health/service/QUERY}. */
    List<String> ids(String query) {
        return json("health/service/" + query).findValuesAsString("ID");
    }

    String index(String path) {
        return get(path).header("x-consul-index");
    }

    /** Returns the number of requests that the node has parked. */
    int waiting() {
        return web.send(web.request("/metrics").header("tagbahn-token", token)).waitingPolls();
    }
}
