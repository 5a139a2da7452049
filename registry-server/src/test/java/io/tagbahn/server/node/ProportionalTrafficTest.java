// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the bytes between four nodes for each request about one instance or service, beside much unrelated state of each kind. */
@Tag("slow")
final class ProportionalTrafficTest {

    private static final int UNRELATED = 60;

    /** Makes a read of any kind of unrelated state exceed the limit. */
    private static final String PADDING = "x".repeat(200);

    /** A write also reaches each node's copy for Consul's and Eureka's APIs, which takes most of this. */
    private static final int BYTES_MAX = 30_000;

    /** Background traffic only adds bytes, so the cheapest of several rounds counts. */
    private static final int ROUNDS = 3;

    /** Each line has the expected status, the method, the path and the body. */
    private static final String REQUESTS = """
            200 PUT /v1/instances/cards-1 {'service':'cards','host':'10.0.0.1','port':1,'tags':['pay']}
            201 POST /v1/instances {'service':'cards','host':'10.0.0.1','port':2,'tags':['pay']}
            200 PUT /v1/instances/cards-2 {'service':'cards','host':'10.0.0.1','port':3,'tags':['pay'],'persistent':true}
            200 GET /v1/instances/cards-1?actions=true
            404 GET /v1/instances/unknown
            200 GET /v1/instances?service=cards
            200 GET /v1/services/cards/instances
            200 GET /v1/services/cards/instances?why=cards
            200 GET /v1/services/cards/instances?explain=true&zone=none
            404 GET /v1/services/unknown/instances?explain=true
            200 GET /v1/lookups?tag=pay&why=cards
            200 GET /v1/query?all=cards
            200 GET /v1/watch?tag=cards
            200 GET /v1/sd?service=cards
            200 GET /v1/callers?service=cards
            204 PUT /v1/instances/renewed/lease?generation=1
            200 POST /v1/heartbeats {'leases':[{'instanceId':'renewed','generation':1}]}
            204 PUT /v1/instances/cards-1/status {'status':'DRAINING'}
            200 GET /v1/overrides?service=cards
            204 PUT /v1/instances/cards-1/status {'status':'UP'}
            204 PUT /v1/instances/cards-1/status?ifSafe=true {'status':'DRAINING'}
            204 PUT /v1/instances/cards-1/weight?ifSafe=true {'weight':0}
            204 DELETE /v1/instances/cards-1/weight
            204 DELETE /v1/instances/cards-1?ifSafe=true
            204 DELETE /v1/instances/cards-2
            404 DELETE /v1/instances/unknown
            200 PUT /v1/agent/service/register {'Name':'wallet','Port':80,'Check':{'TTL':'1h'}}
            200 PUT /v1/agent/check/pass/service:wallet
            200 GET /v1/agent/service/wallet
            200 GET /v1/agent/health/service/name/wallet
            200 GET /v1/health/service/wallet?consistent
            200 GET /v1/catalog/service/wallet
            200 PUT /v1/agent/service/maintenance/wallet?enable=true
            200 PUT /v1/agent/service/deregister/wallet
            200 PUT /v1/catalog/register {'Node':'db','Address':'10.0.0.2','Service':{'Service':'db','Port':80}}
            200 PUT /v1/catalog/deregister {'Node':'db','ServiceID':'db'}
            204 POST /eureka/apps/MAIL {'instance':{'app':'MAIL','hostName':'m','ipAddr':'10.0.0.3','dataCenterInfo':{'name':'MyOwn'}}}
            200 PUT /eureka/apps/MAIL/m
            200 PUT /eureka/apps/MAIL/m/metadata?version=2
            200 PUT /eureka/apps/MAIL/m/status?value=OUT_OF_SERVICE
            200 DELETE /eureka/apps/MAIL/m/status
            200 GET /eureka/apps/MAIL/m
            200 DELETE /eureka/apps/MAIL/m
            """;

    /** The instance cards-1 has gone by now, and has left its status behind. */
    private static final String REQUESTS_LIMITED_BY_TAG = """
            200 GET /v1/overrides?service=cards
            204 PUT /v1/instances/cards-1/status {'status':'UP'}
            200 GET /v1/instances?service=cards
            """;

    private static RegistryCluster cluster;
    private static TestingWeb web;
    private static String operator;

    private final Map<String, Long> bytesByRequest = new LinkedHashMap<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(Files.createDirectories(RegistryCluster.dataDirectory(folder, 0)))
                .put(first.token());
        operator = first.text().reveal();
        cluster = RegistryCluster.start(
                folder,
                4,
                Map.of(
                        "cluster.replicas",
                        "2",
                        "cluster.settle",
                        "500ms",
                        "access.mode",
                        "tokens",
                        "http.listen",
                        "127.0.0.1:0",
                        "cluster.repair-interval",
                        "1h",
                        "lease.default",
                        "1h",
                        "lease.self-preservation",
                        "false",
                        "compat.consul",
                        "true",
                        "compat.eureka",
                        "true",
                        "compat.eureka-warm-up",
                        "0s"));
        await().until(() ->
                cluster.nodes().stream().allMatch(node -> node.cluster().view().isStable()));
        web = new TestingWeb(cluster.node(0).httpAddress().orElseThrow());
        // No caller lists the whole registry here. Its row in a listing of callers would name all services.
        await().untilAsserted(() -> send(operator, "200 GET /v1/catalog/service/wallet"));
        IntStream.range(0, UNRELATED).forEach(i -> addUnrelated(i + PADDING));
        IntStream.range(0, ROUNDS).forEach(round -> register("lost-" + round, "'leaseMillis':1000"));
        register("renewed", "'generation':1");
        await().untilAsserted(() -> send(operator, "404 GET /v1/instances/lost-" + (ROUNDS - 1)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void addUnrelated(String name) {
        register("expired" + name, "'leaseMillis':1000");
        register("persistent" + name, "'persistent':true");
        register("drained" + name, "'tags':['tag" + name + "']");
        send(operator, "200 GET /v1/services/drained" + name + "/instances");
        send(operator, "204 PUT /v1/instances/drained" + name + "/status {'status':'DRAINING'}");
        send(operator, "201 POST /v1/tokens {'scopes':['read'],'note':'" + name + "'}");
    }

    private static void register(String name, String fields) {
        send(
                operator,
                "200 PUT /v1/instances/%s {'service':'%s','host':'10.0.0.9','port':80,%s}"
                        .formatted(name, name, fields));
    }

    private static TestingWeb.Answer send(String token, String line) {
        String[] words = line.split(" ", 4);
        TestingWeb.Answer answer = web.send(web.request(words[2])
                .header("authorization", "Bearer " + token)
                .header("content-type", "application/json")
                .method(words[1], TestingWeb.body(words.length > 3 ? words[3] : "")));
        assertThat(Integer.toString(answer.status()))
                .as("%s: %s", line, answer.response().body())
                .matches(words[0]);
        return answer;
    }

    private static long bytesBetweenNodes() {
        return cluster.nodes().stream()
                .flatMap(node -> node.counters().join().entrySet().stream())
                .filter(counter -> counter.getKey().startsWith("peer.bytes-"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private void measure(String name, String token, String line) {
        long before = bytesBetweenNodes();
        assertThat(before).isPositive();
        send(token, line);
        bytesByRequest.merge(name, bytesBetweenNodes() - before, Math::min);
    }

    private static boolean isSilent(String id) {
        TestingWeb.Answer answer =
                web.send(web.request("/v1/instances/" + id).header("authorization", "Bearer " + operator));
        return answer.status() == 404 || answer.json().get("leaseLeftMillis").asLong() < 333;
    }

    @Test
    void noRequestMovesUnrelatedState() {
        String limited = send(operator, "201 POST /v1/tokens {'scopes':['read','operate'],'limits':{'tags':['pay']}}")
                .json()
                .get("token")
                .asString();

        for (int round = 0; round < ROUNDS; round++) {
            REQUESTS.lines().forEach(line -> measure(line, operator, line));
            REQUESTS_LIMITED_BY_TAG.lines().forEach(line -> measure("limited: " + line, limited, line));
            measure("explain a loss", operator, "404 GET /v1/services/lost-" + round + "/instances?explain=true");
            measure("retire a lost service", operator, "404 DELETE /v1/instances/lost-" + round);
            register("silent", "'leaseMillis':1000");
            await().until(() -> isSilent("silent"));
            measure("deregister a silent lease", operator, "204|404 DELETE /v1/instances/silent");
        }

        assertThat(bytesByRequest.entrySet())
                .filteredOn(request -> request.getValue() > BYTES_MAX)
                .isEmpty();
    }
}
