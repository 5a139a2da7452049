// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.succeed;
import static io.tagbahn.server.node.SmallHeapNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/**
 * Differently limited tokens read 25,000 instances through every interface at once, from a node with a heap of 256 MiB. Six of
 * them see every instance, and two a fiftieth. The full test, which takes several minutes, is {@code -Dreads.wide=50}.
 */
@Tag("slow")
class SmallHeapReadsIT {

    private static final int INSTANCES = 25_000;
    private static final int TEAMS = 50;
    private static final int WIDE_TOKENS = Integer.getInteger("reads.wide", 6);
    private static final int TOKENS = WIDE_TOKENS + 2;
    /** DNS needs anonymous reads, which would let every token see all of the default namespace. */
    private static final String NAMESPACE = "shop";

    private static final String CONCEPT = "https://shop.example/ns#payment";
    private static final String TAXONOMY = "ontology: https://shop.example/ns\nconcepts:\n  payment: {}\n";
    private static final List<String> PATHS = List.of(
            "/eureka/apps",
            "/v1/health/state/any",
            "/v1/health/service/payment",
            "/v1/sd",
            "/v1/query?all=TERM&limit=100000",
            "/v1/matches?concept=" + TestingWeb.encoded(CONCEPT),
            "/v1/watch?tag=TERM",
            "/v1/watch?all=TERM&limit=100000",
            "/v1/instances?limit=1000",
            "/v1/summary");

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void nodeStaysUpAndAnswersAfterwards(@TempDir Path folder) throws Exception {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(Files.createDirectories(folder.resolve("data"))).put(first.token());
        try (SmallHeapNode node = new SmallHeapNode(
                        folder,
                        256,
                        "access.mode=tokens",
                        "access.anonymous=read",
                        "compat.consul=true",
                        "compat.eureka=true",
                        "dns.listen=127.0.0.1:0",
                        "lease.default=1h");
                TestingCaller thrift = new TestingCaller(node.address()).retrying()) {
            Client admin = new Client(node.web(), thrift, null, first.text().reveal(), "");
            await().atMost(PATIENCE).until(() -> admin.http("GET", "tokens", "").status() == 200);
            succeed(admin.http("PUT", "ontologies/" + TestingWeb.encoded("https://shop.example/ns"), TAXONOMY));
            succeed(admin.http("PUT", "namespaces/" + NAMESPACE, "{}"));
            register(thrift, new CallContext().setToken(admin.token()), 1);
            register(thrift, new CallContext().setToken(admin.token()).setNs(NAMESPACE), TEAMS);
            List<String> tokens = IntStream.range(0, TOKENS)
                    .mapToObj(team -> token(admin, limits(team)))
                    .toList();
            String unlimited = token(admin, "");
            await().atMost(PATIENCE).until(() -> get(node, "/v1/catalog/services?consistent", unlimited) == 200);

            // The largest responses, one at a time, fill their cache and show that the tokens are limited.
            for (int team = 0; team < TOKENS; team++) {
                assertThat(countInEureka(node, tokens.get(team)))
                        .as(limits(team))
                        .isEqualTo(team < WIDE_TOKENS ? INSTANCES : INSTANCES / TEAMS);
            }

            List<Callable<String>> reads = new ArrayList<>();
            for (int team = 0; team < TOKENS; team++) {
                String token = tokens.get(team);
                String term = team < WIDE_TOKENS ? CONCEPT : tag(team);
                PATHS.stream()
                        // A token that is limited to a tag may not look up a concept.
                        .filter(path -> term.equals(CONCEPT) || !path.startsWith("/v1/matches"))
                        .forEach(path -> reads.add(() -> outcome(path, get(node, about(path, term), token))));
                reads.add(() -> overThrift(node, term, token));
            }
            reads.add(() -> overDns(node));
            reads.add(() -> outcome(
                    "sparql", get(node, "/v1/sparql?query=" + TestingWeb.encoded("ASK { ?s ?p ?o }"), unlimited)));
            Map<String, Integer> outcomes = new TreeMap<>();
            for (Future<String> read : threads.invokeAll(reads)) {
                node.assertAlive("reads");
                outcomes.merge(read.get(), 1, Integer::sum);
            }
            System.out.println(outcomes + " in " + node.processorTime());

            assertThat(outcomes.keySet()).allMatch(outcome -> outcome.matches(".* (200|429|503|504)"));
            for (String path : PATHS) {
                assertThat(get(node, about(path, CONCEPT), tokens.get(0)))
                        .as(path)
                        .isEqualTo(200);
            }
            node.assertAlive("reads");
        }
    }

    private void register(TestingCaller thrift, CallContext context, int teamCount)
            throws InterruptedException, ExecutionException {
        List<Callable<Object>> teams = new ArrayList<>();
        for (int team = 0; team < teamCount; team++) {
            String tag = tag(team);
            String prefix = tag + "-";
            teams.add(Executors.callable(() -> IntStream.range(0, INSTANCES / TEAMS)
                    .mapToObj(i ->
                            TestingCaller.instance(prefix + "instance-" + i, prefix + i % 10, "10.0.0.1", 1_000 + i))
                    .forEach(instance ->
                            thrift.register(new RegisterQuery(instance, List.of(tag, CONCEPT)).setContext(context)))));
        }
        for (Future<Object> team : threads.invokeAll(teams)) {
            team.get();
        }
    }

    private static String tag(int team) {
        return "team-" + team % TEAMS;
    }

    private static String limits(int team) {
        return team < WIDE_TOKENS ? " concept=payment name=own-" + team : " tag=" + tag(team);
    }

    private static String token(Client admin, String limits) {
        String rule = "read namespace=" + NAMESPACE + limits;
        TestingWeb.Answer created = admin.send("POST", "tokens", AccessShop.rules(rule));
        succeed(Reply.of(created));
        return created.json().get("token").asString();
    }

    private static String about(String path, String term) {
        return path.replace("TERM", TestingWeb.encoded(term));
    }

    /** DNS carries no token. */
    private static String overDns(SmallHeapNode node) {
        try (TestingDns dns = new TestingDns(node.dnsAddress())) {
            return outcome("dns", dns.tcp("payment.concept.tagbahn.", Type.SRV).code() == Rcode.NOERROR ? 200 : 503);
        }
    }

    private static String outcome(String read, int status) {
        return read + " " + status;
    }

    private static long countInEureka(SmallHeapNode node, String token) throws IOException, InterruptedException {
        try {
            String listing = node.web()
                    .client()
                    .send(request(node, "/eureka/apps", token), HttpResponse.BodyHandlers.ofString())
                    .body();
            return Pattern.compile("<instance>").matcher(listing).results().count();
        } finally {
            node.assertAlive("Eureka's listing");
        }
    }

    private static HttpRequest request(SmallHeapNode node, String path, String token) {
        return node.web()
                .request(path)
                .header("authorization", "Bearer " + token)
                .build();
    }

    private static int get(SmallHeapNode node, String path, String token) throws IOException, InterruptedException {
        HttpResponse<String> response = node.web()
                .client()
                .send(
                        request(node, path, token),
                        head -> head.statusCode() == 500
                                ? HttpResponse.BodySubscribers.ofString(StandardCharsets.UTF_8)
                                : HttpResponse.BodySubscribers.replacing(""));
        if (response.statusCode() == 500 && path.startsWith("/v1/health/") && TestingWeb.isRetryable(response)) {
            System.out.println(path + " was refused: " + response.body());
            return 503;
        }
        return response.statusCode();
    }

    private static String overThrift(SmallHeapNode node, String term, String token) {
        try (TestingCaller thrift = new TestingCaller(node.address(), PATIENCE)) {
            thrift.tagDiscover(new TagDiscoveryQuery(List.of(term)).setContext(new CallContext().setToken(token)));
            return outcome("thrift", 200);
        } catch (Overloaded | NotReady e) {
            return outcome("thrift", 503);
        }
    }
}
