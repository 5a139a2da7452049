// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingWeb.encoded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Authorization on the HTTP port with no token, a token limited to the name "shop" and to books, and a full token. */
final class HttpAccessTest {

    private static final String NS = "http://example.org/works#";
    private static final String NO_TOKEN = "";

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingWeb web;
    private static String full;
    private static String limited;

    /** An operation of the OpenAPI document and its expected status for each token. */
    record Call(String operation, String query, String body, int ofNone, int ofLimited, int ofFull) {}

    @BeforeAll
    static void start() throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        full = first.text().reveal();
        node = TestNodes.start(
                folder,
                Map.of(
                        "lease.default", "1h",
                        "access.mode", "tokens"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
        await().until(() -> get("/v1/tokens", full).status() == 200);
        String asked = "{'scopes':['read','register'],'limits':{'names':['shop'],'concepts':['" + NS + "Book']}}";
        limited = send("POST", "/v1/tokens", asked, full).json().path("token").asString();
        try (AccessCaller operator = new AccessCaller(node, full)) {
            operator.putOntology();
            operator.register("s", "shop", NS + "Book", NS + "Work");
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static HttpRequest.Builder request(String path, String token) {
        HttpRequest.Builder request = web.request(path).header("tagbahn-criticality", "critical");
        return token.equals(NO_TOKEN) ? request : request.header("authorization", "Bearer " + token);
    }

    private static Answer get(String path, String token) {
        return web.send(request(path, token));
    }

    private static Answer send(String method, String path, String body, String token) {
        HttpRequest.Builder request = request(path, token).method(method, TestingWeb.body(body));
        String type = body.startsWith("{")
                ? "application/json"
                : body.startsWith("ASK") ? "application/sparql-query" : "text/turtle";
        return web.send(body.isEmpty() ? request : request.header("content-type", type));
    }

    static List<Call> calls() {
        String topology = "{'entry':'a','services':{'a':{'image':'a','port':1}},'nodes':[{'hostname':'n'}]}";
        String instance = "{'service':'payments','host':'10.0.0.2','port':80}";
        return List.of(
                new Call("GET /health/live", "", "", 200, 200, 200),
                new Call("GET /health/ready", "", "", 200, 200, 200),
                new Call("GET /v1/status", "", "", 200, 200, 200),
                new Call("GET /v1/openapi.json", "", "", 200, 200, 200),
                new Call("GET /v1/members", "", "", 401, 200, 200),
                new Call("GET /v1/owners", "?tag=payments", "", 401, 200, 200),
                new Call("GET /v1/entries", "", "", 401, 200, 200),
                new Call("GET /v1/summary", "", "", 401, 200, 200),
                new Call("GET /v1/overrides", "", "", 401, 200, 200),
                new Call("POST /v1/plan", "", topology, 401, 200, 200),
                new Call("POST /v1/tags", "", "<> a <urn:payment> .", 401, 200, 200),
                new Call("GET /v1/callers", "", "", 401, 200, 200),
                new Call("GET /v1/services", "", "", 401, 200, 200),
                new Call("GET /v1/services/{name}/instances", "", "", 401, 403, 200),
                new Call("GET /v1/instances", "", "", 401, 200, 200),
                new Call("POST /v1/instances", "", instance, 401, 403, 201),
                new Call("GET /v1/instances/{id}", "", "", 401, 404, 200),
                new Call("PUT /v1/instances/{id}", "", instance, 401, 403, 200),
                new Call("DELETE /v1/instances/{id}", "", "", 401, 403, 204),
                new Call("PUT /v1/instances/{id}/lease", "?generation=1", "", 401, 403, 409),
                new Call("PUT /v1/instances/{id}/status", "", "{'status':'up'}", 401, 403, 204),
                new Call("PUT /v1/instances/{id}/weight", "", "{'weight':5}", 401, 403, 204),
                new Call("DELETE /v1/instances/{id}/weight", "", "", 401, 403, 204),
                new Call("POST /v1/heartbeats", "", "{'leases':[]}", 401, 200, 200),
                new Call("POST /v1/heartbeats", "", "{'leases':[{'instanceId':'p','generation':1}]}", 401, 403, 200),
                new Call("GET /v1/lookups", "?tag=payments", "", 401, 403, 200),
                new Call("POST /v1/lookups", "", "{'tags':['payments']}", 401, 403, 200),
                new Call("GET /v1/matches", "?concept=http://example.org/Money", "", 401, 403, 200),
                new Call("GET /v1/watch", "?tag=payments", "", 401, 403, 200),
                new Call("POST /v1/watch", "", "{'all':['shop'],'not':['payments']}", 401, 403, 200),
                new Call("GET /v1/query", "?all=Book&prefer=shop", "", 401, 200, 200),
                new Call("GET /v1/query", "?all=Book&tag=payments", "", 401, 403, 200),
                new Call("GET /v1/matches", "?concept=Book&tag=payments", "", 401, 403, 200),
                new Call("POST /v1/query", "", "{'any':['shop','Work']}", 401, 403, 200),
                new Call("GET /v1/catalog", "", "", 401, 403, 200),
                new Call("GET /v1/concepts", "", "", 401, 200, 200),
                new Call("GET /v1/ontologies", "", "", 401, 200, 200),
                new Call("GET /v1/ontologies/{iri}", "", "", 401, 404, 404),
                new Call("PUT /v1/ontologies/{iri}", "?dryRun=true", "<urn:x:a> a <urn:x:b> .", 401, 403, 200),
                new Call("DELETE /v1/ontologies/{iri}", "", "", 401, 403, 404),
                new Call("GET /v1/sd", "", "", 401, 200, 200),
                new Call("GET /v1/sd", "?service=payments", "", 401, 403, 200),
                new Call("GET /v1/namespaces", "", "", 401, 200, 200),
                new Call("PUT /v1/namespaces/{name}", "", "{}", 401, 403, 200),
                new Call("DELETE /v1/namespaces/{name}", "", "", 401, 403, 204),
                new Call("GET /v1/tokens", "", "", 401, 403, 200),
                new Call("POST /v1/tokens", "", "{'scopes':['read']}", 401, 403, 201),
                new Call("DELETE /v1/tokens/{id}", "", "", 401, 403, 404),
                new Call("GET /v1/sparql", "?query=ASK%7B%7D", "", 401, 403, 200),
                new Call("POST /v1/sparql", "", "ASK {}", 401, 403, 200),
                new Call("POST /v1/select", "", "{'query':'SELECT ?provider { ?provider a [] }'}", 401, 403, 200),
                new Call("GET /v1/vocabulary", "", "", 200, 200, 200),
                new Call("GET /metrics", "", "", 401, 200, 200),
                new Call("GET /metrics/services", "", "", 401, 200, 200));
    }

    @Test
    void everyDocumentedOperationIsCovered() {
        List<String> documented = new ArrayList<>();
        web.get("/v1/openapi.json")
                .json()
                .path("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .propertyNames()
                        .forEach(method -> documented.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        assertThat(documented).isNotEmpty();
        assertThat(calls()).extracting(Call::operation).containsAll(documented);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void responseStatusFollowsTheTokensPermissions(Call call) {
        assertThat(send("PUT", "/v1/instances/p", "{'service':'payments','host':'10.0.0.3','port':80}", full)
                        .status())
                .isEqualTo(200);
        String[] operation = call.operation().split(" ", 2);
        String path =
                operation[1].replace("{id}", "p").replace("{name}", "payments").replace("{iri}", encoded("urn:none"));

        assertThat(List.of(NO_TOKEN, limited, full))
                .extracting(token -> send(operation[0], path + call.query(), call.body(), token)
                        .status())
                .containsExactly(call.ofNone(), call.ofLimited(), call.ofFull());
    }

    private static long register(String id, String service, String token) {
        String body = "{'service':'" + service + "','host':'10.0.0.1','port':80}";
        return send("PUT", "/v1/instances/" + encoded(id), body, token)
                .json()
                .path("generation")
                .asLong();
    }

    private static Answer renew(String id, long generation) {
        return send("PUT", "/v1/instances/" + encoded(id) + "/lease?generation=" + generation, "", limited);
    }

    @Test
    void denialRevealsNeitherTheGenerationNorWhetherADefaultIdIsRegistered() {
        String id = "payments/10.0.0.1:80";
        String path = "/v1/instances/" + encoded(id);
        List<Answer> answers = new ArrayList<>(List.of(renew(id, 1), send("DELETE", path, "", limited)));
        long generation = register(id, "payments", full);
        for (long tried : List.of(generation - 1, generation, generation + 1)) {
            answers.add(renew(id, tried));
            answers.add(send("DELETE", path + "?generation=" + tried, "", limited));
        }
        assertThat(answers).extracting(Answer::status).containsOnly(403);
        assertThat(answers.stream().map(answer -> answer.response().body()).distinct())
                .hasSize(1);
        send("DELETE", path, "", full);
    }

    @Test
    void limitedTokenRenewsItsOwnLeaseUntilAnotherServiceTakesTheId() {
        assertThat(renew("own", 1).status()).isEqualTo(404);
        long first = register("own", "shop", limited);
        assertThat(renew("own", first).status()).isEqualTo(204);
        long second = register("own", "shop", limited);
        assertThat(renew("own", first).status()).isEqualTo(409);
        assertThat(renew("own", second).status()).isEqualTo(204);
        register("own", "payments", full);
        assertThat(renew("own", second).status()).isEqualTo(403);
        send("DELETE", "/v1/instances/own", "", full);
    }

    @ParameterizedTest
    @CsvSource({"/v1/watch?tag=shop,200", "/v1/watch?tag=payments,403", "/v1/catalog,403"})
    void streamRequiresReadPermission(String path, int ofLimited) throws IOException, InterruptedException {
        assertThat(statusOfStream(path, NO_TOKEN)).isEqualTo(401);
        assertThat(statusOfStream(path, limited)).isEqualTo(ofLimited);
        assertThat(statusOfStream(path, full)).isEqualTo(200);
    }

    private static int statusOfStream(String path, String token) throws IOException, InterruptedException {
        HttpRequest request =
                request(path, token).header("accept", "text/event-stream").build();
        HttpResponse<InputStream> response = web.client().send(request, HttpResponse.BodyHandlers.ofInputStream());
        response.body().close();
        return response.statusCode();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/instances",
                "/v1/instances/s",
                "/v1/entries",
                "/v1/matches?mode=cover&concept=http://example.org/works%23Novel",
                // These have no matches, but broader tags are near misses.
                "/v1/matches?concept=http://example.org/works%23Novel",
                "/v1/watch?concept=http://example.org/works%23Novel"
            })
    void tagOutsideTheLimitsIsHidden(String path) {
        await().untilAsserted(
                        () -> assertThat(get(path, full).response().body()).contains(NS + "Work"));
        Answer answer = get(path, limited);
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.response().body()).doesNotContain(NS + "Work");
    }

    @Test
    void filtersAndErrorsDoNotLeakTagsOutsideTheLimits() {
        assertThat(get("/v1/instances?tag=" + encoded(NS + "Book"), limited)
                        .json()
                        .get("instances"))
                .hasSize(1);
        assertThat(get("/v1/instances?tag=" + encoded(NS + "Work"), limited)
                        .json()
                        .get("instances"))
                .isEmpty();
        Answer refused = send("DELETE", "/v1/instances/s", "", limited);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.response().body()).doesNotContain(NS + "Work");
    }

    @Test
    @Tag("slow")
    void cursorsDoNotLeakRegistrationsOutsideTheLimits() {
        List<String> own = new ArrayList<>(List.of("s"));
        try (AccessCaller operator = new AccessCaller(node, full)) {
            for (int i = 0; i < 2_500; i++) {
                operator.register("hidden-" + i, "others");
            }
            for (String id : List.of("s1", "s2")) {
                operator.register(id, "shop");
                own.add(id);
            }
            List<String> told = new ArrayList<>();
            String cursor = "";
            do {
                JsonNode page = get("/v1/instances?limit=1" + (cursor.isEmpty() ? "" : "&cursor=" + cursor), limited)
                        .json();
                page.get("instances").forEach(each -> told.add(each.get("id").asString()));
                cursor = page.path("nextCursor").asString();
                assertThat(Base64.getUrlDecoder().decode(cursor.replaceFirst("^1\\.", "")))
                        .asString(StandardCharsets.UTF_8)
                        .doesNotContain("hidden");
            } while (!cursor.isEmpty());
            assertThat(told).containsExactlyInAnyOrderElementsOf(own);
        } finally {
            try (AccessCaller operator = new AccessCaller(node, full)) {
                IntStream.range(0, 2_500).forEach(i -> operator.deregister("hidden-" + i, 0));
                List.of("s1", "s2").forEach(id -> operator.deregister(id, 0));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"content-length: 60000000\r\n\r\n", "transfer-encoding: chunked\r\n\r\n3000000\r\n"})
    void longBodyWithoutATokenIsNotWaitedFor(String announcement) throws IOException {
        InetSocketAddress address = node.httpAddress().orElseThrow();
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(20_000);
            String begun = "POST /v1/instances HTTP/1.1\r\nhost: localhost\r\n" + announcement + " ".repeat(70_000);
            socket.getOutputStream().write(begun.getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 401");
        }
    }

    @Test
    void longBodyWithATokenIsAccepted() {
        assertThat(send("POST", "/v1/heartbeats", "{'leases':[]" + " ".repeat(70_000) + "}", limited)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void otherTokensCannotUseUpACallersQuota(@TempDir Path directory) throws IOException {
        List<String> tokens = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Token.Created created = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
            TokenInbox.of(directory).put(created.token());
            tokens.add(created.text().reveal());
        }
        try (Node metered = TestNodes.start(
                directory,
                Map.of(
                        "admission.mode",
                        "enforce",
                        "quota.calls-per-second",
                        "1",
                        "quota.burst",
                        "5",
                        "access.mode",
                        "tokens"))) {
            TestingWeb at = new TestingWeb(metered.httpAddress().orElseThrow());
            BiFunction<String, String, String> call = (token, caller) -> at.send(at.request("/v1/members")
                            .header("tagbahn-token", token)
                            .header("tagbahn-caller", caller))
                    .response()
                    .body();
            await().until(() -> call.apply(tokens.get(0), "setup").contains("members"));
            for (String impostor : List.of(tokens.get(1), "tgb_unknown")) {
                await().pollInterval(Duration.ofMillis(1))
                        .until(() -> call.apply(impostor, "orders").contains("quota"));
            }
            assertThat(call.apply(tokens.get(0), "orders")).doesNotContain("quota");
        }
    }

    @Test
    void unknownTokenIsRejected() {
        assertThat(get("/v1/members", "tgb_aaaaaaaaaa_" + "b".repeat(32)).problem())
                .isEqualTo("bad-token");
    }

    @Test
    void tokenHasItsOwnHeaderWhereAProxyUsesAuthorization() {
        for (String login : List.of("Basic YTpi", "Bearer of.the.proxy")) {
            HttpRequest.Builder request = request("/v1/tokens", NO_TOKEN).header("authorization", login);

            assertThat(web.send(request).status()).isEqualTo(401);
            assertThat(web.send(request.setHeader("tagbahn-token", full)).status())
                    .isEqualTo(200);
            assertThat(web.send(request.setHeader("tagbahn-token", limited)).problem())
                    .isEqualTo("forbidden");
            Answer refused = web.send(request.setHeader("tagbahn-token", "tgb_unknown"));
            assertThat(refused.problem()).isEqualTo("bad-token");
            assertThat(refused.status()).isEqualTo(403);
        }
    }
}
