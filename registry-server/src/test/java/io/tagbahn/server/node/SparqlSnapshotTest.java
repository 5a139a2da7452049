// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The snapshots that a node keeps for SPARQL. The oracle is a node that lists all registrations for every query. */
@Tag("extended")
final class SparqlSnapshotTest {

    private static final long SEED = 135;
    private static final String TB = "https://tagbahn.io/ns#";
    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIXES = "PREFIX tb: <" + TB + "> PREFIX : <" + NS + "> ";
    private static final String IDS = "SELECT ?id { ?i a tb:Instance ; tb:id ?id } ORDER BY ?id";
    private static final Duration TOO_OLD = Duration.ofMillis(2_001);
    private static final List<String> NAMESPACES = List.of("default", "shop");

    /** All that does not differ between nodes, except the ends of leases, which would need a listing. */
    private static final String EVERYTHING = Stream.of("""
                    id service serviceName name host port namedPort metadata key value zone weight status ownStatus \
                    operatorStatus operatorReason healthReason generation leaseSeconds tag spelling concept subject \
                    predicate object answersFor triples contentHash ontologyVersion degraded""".split(" "))
            .map(name -> "{ ?s tb:" + name + " ?o BIND('" + name + "' AS ?p) }")
            .collect(Collectors.joining(
                    " UNION ",
                    "SELECT ?s ?p ?o { { ?s a ?o } UNION { ?s tb:answersFor :c0 } UNION { ?s tb:port 81 } UNION ",
                    " FILTER(!STRSTARTS(STR(?s), 'urn:tagbahn:member:')) }"));

    @TempDir
    private Path folder;

    private final long startNanos = System.nanoTime();
    private final Instant start = Instant.ofEpochSecond(Instant.now().getEpochSecond());
    private final AtomicLong elapsedNanos = new AtomicLong();
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(Node::kill);
    }

    @Test
    void aKeptSnapshotFollowsEveryChangeWithoutAListing() {
        Client kept = start("kept", Map.of());
        Client oracle = start("oracle", Map.of("sparql.copy-age", "0s"));
        List.of(kept, oracle).forEach(client -> client.put("/v1/namespaces/shop", "{}"));
        NAMESPACES.forEach(namespace -> kept.rows(namespace, IDS));
        Random random = new Random(SEED);
        for (int step = 1; step <= 40; step++) {
            for (int i = 0; i < 3; i++) {
                Write write = randomWrite(random, 3 * step + i);
                assertThat(kept.send(write).status())
                        .isEqualTo(oracle.send(write).status())
                        .isIn(200, 201, 204, 404);
            }
            advance(TOO_OLD);
            String namespace = NAMESPACES.get(random.nextInt(2));
            String described = "SELECT * { <urn:tagbahn:instance:i" + random.nextInt(8) + "> ?p ?o }";
            long listed = kept.recordsListed();
            for (String query : List.of(EVERYTHING, described)) {
                assertThat(kept.rows(namespace, query))
                        .as("seed %d, step %d", SEED, step)
                        .isEqualTo(oracle.rows(namespace, query));
            }
            assertThat(kept.recordsListed()).isEqualTo(listed);
        }
        assertThat(kept.rows("shop", IDS)).isNotEmpty();
    }

    @Test
    void noWriteIsLostWhileASnapshotIsBeingTaken() {
        Client client = start("node", Map.of());
        AtomicInteger acknowledged = new AtomicInteger();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> IntStream.range(0, 200).forEach(i -> {
                    client.register("default", "i" + i, ",'tags':['t" + i + "']");
                    acknowledged.incrementAndGet();
                }),
                task -> new Thread(task).start());
        String query = "SELECT ?i { ?i tb:tag/tb:spelling ?s }";
        for (int i = 0; i < 100 && !writer.isDone(); i++) {
            int before = acknowledged.get();
            // An override ends the snapshot's use without moving the clock, which would use up the writer's deadline.
            client.send(new Write("PUT", "/v1/instances/i0/status", "{'status':'up'}"));
            assertThat(client.rows("default", query)).hasSizeGreaterThanOrEqualTo(before);
        }
        writer.join();
        advance(TOO_OLD);
        assertThat(client.rows("default", query)).hasSize(200);
    }

    @Test
    void aKeptSnapshotFollowsTheWritesOfOtherNodesAndAChangeOfTheRing() {
        try (TestingCluster cluster = new TestingCluster(folder, 2, Map.of("sparql.copy-age", "1ms"))) {
            cluster.begin("n1");
            cluster.begin("n2", Map.of("sparql.copy-age", "0s"));
            cluster.startAndSettle("n3");
            Client kept = new Client(cluster.node("n1"));
            Client oracle = new Client(cluster.node("n2"));
            oracle.put("/v1/namespaces/shop", "{}");
            Random random = new Random(SEED);
            // One of three nodes has every record, and one of four does not.
            for (int step = 1; step <= 12; step++) {
                if (step == 5) {
                    cluster.startAndSettle("n4");
                } else if (step == 11) {
                    cluster.kill("n3");
                }
                for (int i = 0; i < 4; i++) {
                    Write write = randomWrite(random, 4 * step + i);
                    await().until(() -> !oracle.send(write).isRetryable());
                }
                for (String namespace : NAMESPACES) {
                    await("seed " + SEED + ", step " + step)
                            .pollDelay(Duration.ZERO)
                            .untilAsserted(() -> assertThat(kept.rows(namespace, EVERYTHING))
                                    .isEqualTo(oracle.rows(namespace, EVERYTHING)));
                }
                if (step == 4 || step == 10) {
                    checkFollowsWithoutListing(cluster, kept, "marker" + step);
                }
            }
        }
    }

    private static void checkFollowsWithoutListing(TestingCluster cluster, Client kept, String prefix) {
        List<Client> all =
                cluster.ids().stream().map(cluster::node).map(Client::new).toList();
        AtomicLong attempts = new AtomicLong();
        // A node that is still catching up with the ring causes a listing.
        await().pollDelay(Duration.ZERO).untilAsserted(() -> {
            long listed = all.stream().mapToLong(Client::recordsListed).sum();
            String id = prefix + "-" + attempts.incrementAndGet();
            all.getLast().register("default", id, "");
            await().until(() -> kept.rows("default", IDS).contains(id));
            assertThat(all.stream().mapToLong(Client::recordsListed).sum()).isEqualTo(listed);
        });
    }

    @Test
    void theAgeIsTheTimeSinceTheSnapshotWasConfirmed() {
        Client client = start("node", Map.of());
        client.register("default", "a", "");
        assertThat(client.rows("default", IDS)).containsExactly("a");
        client.register("default", "b", "");
        advance(Duration.ofSeconds(2));
        assertThat(client.query("default", IDS).header("tagbahn-age-millis")).isEqualTo("2000");
        advance(Duration.ofMillis(1));
        assertThat(client.rows("default", IDS)).containsExactly("a", "b");

        advance(TOO_OLD);
        assertThat(client.query("default", IDS).header("tagbahn-age-millis")).isEqualTo("0");
        assertThat(client.rows("default", "SELECT ?t { ?r tb:readAt ?t }")).containsExactly(now().toString());
        client.put("/v1/instances/a/status", "{'status':'draining'}");
        assertThat(client.rows("default", "SELECT ?id { ?i tb:status tb:Up ; tb:id ?id }"))
                .containsExactly("b");
    }

    @Test
    void theEndsOfLeasesFollowHeartbeats() {
        Client client = start("node", Map.of());
        IntStream.range(0, 20).forEach(i -> client.register("default", "i" + i, ",'generation':1"));
        client.rows("default", IDS);
        advance(TOO_OLD);
        IntStream.range(0, 20).forEach(i -> client.put("/v1/instances/i" + i + "/lease?generation=1", ""));
        String end = now().plus(Duration.ofHours(1)).toString();
        long listed = client.recordsListed();

        assertThat(client.rows("default", "SELECT ?end { ?i tb:id 'i3' ; tb:leaseEnds ?end }"))
                .containsExactly(end);
        assertThat(client.recordsListed()).isEqualTo(listed);
        assertThat(client.rows("default", "SELECT ?end { ?i tb:leaseEnds ?end }"))
                .hasSize(20)
                .containsOnly(end);
    }

    @Test
    void aFailedCheckAnExpiryAndADeletedNamespaceReachAKeptSnapshot() throws IOException {
        Client client = clientOf(TestNodes.start(folder, Map.of("sparql.copy-age", "1ms")));
        client.put("/v1/namespaces/shop", "{}");
        client.register("shop", "a", "");
        assertThat(client.rows("shop", IDS)).containsExactly("a");
        assertThat(client.send(new Write("DELETE", "/v1/namespaces/shop?force=true", ""))
                        .status())
                .isEqualTo(204);
        assertThat(client.query("shop", IDS).status()).isEqualTo(404);
        client.put("/v1/namespaces/shop", "{}");
        await().until(() -> client.rows("shop", IDS).isEmpty());

        String up = "SELECT ?id { ?i tb:status tb:Up ; tb:id ?id }";
        String checked = "{'service':'s','host':'127.0.0.1','port':%d,'leaseMillis':%d,'generation':%d%s}";
        try (ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
            String check = ",'check':{'kind':'TCP','intervalMillis':500,'down':1}";
            client.put("/v1/instances/b", checked.formatted(listener.getLocalPort(), 3_600_000, 1, check));
            await().until(() -> client.rows("default", up).equals(List.of("b")));
        }
        await().until(() -> client.rows("default", up).isEmpty());

        assertThat(client.rows("default", IDS)).containsExactly("b");
        client.put("/v1/instances/b", checked.formatted(80, 2_000, 2, ""));
        await().until(() -> client.rows("default", IDS).isEmpty());
    }

    @Test
    void moreChangesThanAreReadOneByOneLeadToAListing() {
        Client client = start("node", Map.of());
        client.rows("default", IDS);
        IntStream.range(0, 1_001).parallel().forEach(i -> client.register("default", "i" + i, ""));
        advance(TOO_OLD);
        assertThat(client.listsFor("default", IDS)).isTrue();
        assertThat(client.rows("default", IDS)).hasSize(1_001);
    }

    @Test
    void changesThatFillSeveralResponsesAreAllRead() {
        Client client = start("node", Map.of());
        client.rows("default", IDS);
        IntStream.range(0, 40).forEach(i -> client.register("default", "i" + i, tags("t", 500)));
        advance(TOO_OLD);
        assertThat(client.listsFor("default", IDS)).isFalse();
        assertThat(client.rows("default", "SELECT ?i { ?i tb:tag <urn:tagbahn:tag:t499> }"))
                .hasSize(40);
    }

    @Test
    void portsAndPartsAreFoundHoweverTheQueryWritesThem() {
        Client client = start("node", Map.of());
        client.register("default", "a-b", ",'namedPorts':{'x':80},'metadata':{'x':'1','a b+-é#':'2'}");
        for (String port : List.of("80", "080", "80.0")) {
            assertThat(client.rows("default", "SELECT ?s { ?s tb:port " + port + " }"))
                    .containsExactly("urn:tagbahn:instance:a-b", "urn:tagbahn:instance:a-b#port-x");
        }
        assertThat(client.rows("default", "SELECT ?k { ?m tb:value '2' ; tb:key ?k }"))
                .containsExactly("a b+-é#");
        for (String fragment : List.of("", "x", "other-x", "port-y", "metadata-%78", "metadata-%zz")) {
            String query = "SELECT ?p { <urn:tagbahn:instance:a-b#" + fragment + "> ?p ?o }";
            assertThat(client.rows("default", query)).as(fragment).isEmpty();
        }
    }

    @Test
    void aKeptSnapshotIsOnlyForTokensThatMayReadAllOfIt() throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), start, new SecureRandom());
        TokenInbox.of(folder.resolve("node")).put(first.token());
        Client anonymous = start("node", Map.of("access.mode", "tokens"));
        Client operator = anonymous.with(first.text().reveal());
        await().until(() -> operator.send(new Write("GET", "/v1/tokens", "")).status() == 200);
        operator.put("/v1/namespaces/shop", "{'fallback':['default']}");
        operator.send(ontology(":c1 rdfs:subClassOf :c0 . :c2 rdfs:subClassOf :c0 ."));
        operator.register("default", "a", ",'tags':['" + NS + "c1']");
        operator.register("default", "b", ",'tags':['" + NS + "c2']");
        operator.register("shop", "c", "");

        String ofConcept = "{'scopes':['read'],'limits':{'concepts':['" + NS + "c0']}}";
        String ofShop = "{'scopes':['read'],'limits':{'namespaces':['shop']}}";
        Client limited = operator.withNewToken(ofConcept);
        Client twoRules = operator.withNewToken("{'rules':[" + ofConcept + "," + ofShop + "]}");
        Client expiring = operator.withNewToken("{'scopes':['read'],'ttlMillis':60000}");
        Client revoked = operator.withNewToken("{'scopes':['read']}");
        for (String axioms : List.of(
                ":c1 rdfs:subClassOf :c0 . :c2 a rdfs:Class .", ":c2 rdfs:subClassOf :c0 . :c1 a rdfs:Class .")) {
            assertThat(expiring.rows("default", IDS)).containsExactly("a", "b");
            assertThat(revoked.rows("default", IDS)).containsExactly("a", "b");
            assertThat(twoRules.rows("shop", IDS)).containsExactly("c");
            assertThat(revoked.query("shop", IDS).status()).isEqualTo(403);
            assertThat(limited.query("default", IDS).status()).isEqualTo(403);
            assertThat(twoRules.query("default", IDS).status()).isEqualTo(403);
            assertThat(anonymous.query("default", IDS).status()).isEqualTo(401);
            assertThat(operator.send(ontology(axioms)).status()).isEqualTo(200);
            advance(TOO_OLD);
        }

        // A token's rules change by replacing the token.
        assertThat(revoked.rows("default", IDS)).containsExactly("a", "b");
        operator.send(new Write("DELETE", "/v1/tokens/" + revoked.token().split("_", -1)[1], ""));
        assertThat(revoked.query("default", IDS).status()).isEqualTo(401);
        advance(Duration.ofMinutes(1));
        await().untilAsserted(() -> assertThat(operator.rows("default", IDS)).containsExactly("a", "b"));
        assertThat(expiring.query("default", IDS).status()).isEqualTo(401);
    }

    @Test
    void anUnusedSnapshotIsReleased() {
        Client client = start("node", Map.of());
        client.register("default", "a", "");
        assertThat(client.listsFor("default", IDS)).isTrue();
        for (int i = 0; i < 2; i++) {
            advance(Duration.ofMinutes(4));
            assertThat(client.listsFor("default", IDS)).isFalse();
        }
        advance(Duration.ofMinutes(5).plusMillis(1));
        assertThat(client.listsFor("default", IDS)).isTrue();
    }

    @Test
    void snapshotsAndTheirIndexesAreChargedToTheLimit() {
        Client client = start("node", Map.of("sparql.copy-bytes", "64KiB"));
        client.put("/v1/namespaces/shop", "{}");
        client.register("default", "a", tags("a", 100));
        assertThat(client.listsFor("default", IDS)).isTrue();
        advance(TOO_OLD);
        assertThat(client.listsFor("default", IDS)).isFalse();

        // These indexes take the snapshot over the limit.
        assertThat(client.rows("default", "SELECT ?s { ?i tb:tag ?t . ?t tb:spelling ?s }"))
                .hasSize(100);
        assertThat(client.listsFor("default", IDS)).isFalse();
        advance(TOO_OLD);
        assertThat(client.listsFor("default", IDS)).isTrue();

        // Two snapshots do not fit together.
        client.register("shop", "b", tags("b", 100));
        client.rows("shop", IDS);
        assertThat(NAMESPACES).anyMatch(namespace -> client.listsFor(namespace, IDS));

        // The changes alone would fit, but not together with the rest.
        client.register("default", "c", tags("c", 300));
        advance(TOO_OLD);
        assertThat(client.query("default", IDS).response().body()).contains("sparql.copy-bytes");
        client.send(new Write("DELETE", "/v1/instances/c", ""));
        assertThat(client.rows("default", IDS)).containsExactly("a");
    }

    private static Write randomWrite(Random random, int generation) {
        String path = "/v1/instances/i" + random.nextInt(8);
        String namespace = "?ns=" + NAMESPACES.get(random.nextInt(2));
        int n = random.nextInt(3);
        return switch (random.nextInt(10)) {
            case 0 -> new Write("DELETE", path + namespace + "&generation=" + generation, "");
            case 1 ->
                new Write(
                        "PUT",
                        path + "/status" + namespace,
                        n == 0 ? "{'status':'up'}" : "{'status':'draining','reason':'r" + n + "'}");
            case 2 -> new Write("PUT", path + "/weight" + namespace, "{'weight':" + n + "}");
            case 3 -> ontology(":c" + n + " a rdfs:Class . :c" + (n + 1) + " rdfs:subClassOf :c0 .");
            default -> {
                String tag = List.of("t" + n, NS + "c" + n, "<" + NS + "s> <" + NS + "p> <" + NS + "c" + n + ">")
                        .get(random.nextInt(3));
                yield new Write("PUT", path + namespace, """
                        {'service':'s%d','host':'127.0.0.1','port':%d,'generation':%d,'leaseMillis':%d,'tags':['%s'],
                        'status':'%s','locality':{'zone':'z%d'},'namedPorts':{'p%d':81},'metadata':{'k%d':'v'}}""".formatted(
                                random.nextInt(2),
                                80 + n,
                                generation,
                                3_000_000 + random.nextInt(2),
                                tag,
                                random.nextInt(4) == 0 ? "draining" : "up",
                                n,
                                n,
                                random.nextInt(2)));
            }
        };
    }

    private static Write ontology(String axioms) {
        return new Write(
                "PUT",
                "/v1/ontologies/" + TestingWeb.encoded("https://shop.example/ns") + "?force=true",
                "@prefix : <" + NS + "> . @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> . " + axioms);
    }

    private static String tags(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "'" + prefix + i + "'")
                .collect(Collectors.joining(",", ",'tags':[", "]"));
    }

    /** Starts a node whose clocks move only when the test advances them. */
    private Client start(String name, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("node.drain", "0s");
        return clientOf(TestNodes.start(folder.resolve(name), all, () -> startNanos + elapsedNanos.get(), this::now));
    }

    private Client clientOf(Node node) {
        nodes.add(node);
        return new Client(node);
    }

    private Instant now() {
        return start.plusNanos(elapsedNanos.get());
    }

    private void advance(Duration time) {
        elapsedNanos.addAndGet(time.toNanos());
    }

    private record Write(String method, String path, String body) {}

    /** @param token is empty for a caller without one */
    private record Client(TestingWeb web, String token) {

        Client(Node node) {
            this(new TestingWeb(node.httpAddress().orElseThrow()), "");
        }

        Client with(String other) {
            return new Client(web, other);
        }

        Client withNewToken(String request) {
            Answer created = send(new Write("POST", "/v1/tokens", request));
            assertThat(created.status()).as(created.response().body()).isEqualTo(201);
            return with(created.json().path("token").asString());
        }

        private HttpRequest.Builder request(String path) {
            return token.isEmpty() ? web.request(path) : web.request(path).header("authorization", "Bearer " + token);
        }

        Answer send(Write write) {
            return web.send(request(write.path())
                    .header("content-type", write.body().startsWith("@") ? "text/turtle" : "application/json")
                    .method(write.method(), TestingWeb.body(write.body())));
        }

        void put(String path, String json) {
            Answer answer = send(new Write("PUT", path, json));
            assertThat(answer.status()).as(answer.response().body()).isLessThan(300);
        }

        void register(String namespace, String id, String fields) {
            put(
                    "/v1/instances/" + id + "?ns=" + namespace,
                    "{'service':'s','host':'127.0.0.1','port':80,'leaseMillis':3600000" + fields + "}");
        }

        Answer query(String namespace, String query) {
            return web.send(request("/v1/sparql?ns=" + namespace)
                    .header("content-type", "application/sparql-query")
                    .header("accept", "text/csv")
                    .POST(TestingWeb.body(PREFIXES + query)));
        }

        /** Returns the rows in the order of the response. */
        List<String> rows(String namespace, String query) {
            Answer answer = query(namespace, query);
            assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
            return answer.response().body().lines().skip(1).toList();
        }

        /** Runs a query, and returns whether the node has listed registrations for it. */
        boolean listsFor(String namespace, String query) {
            long before = recordsListed();
            rows(namespace, query);
            return recordsListed() > before;
        }

        long recordsListed() {
            return web.get("/metrics")
                    .response()
                    .body()
                    .lines()
                    .filter(line -> line.startsWith("tagbahn_records_listed"))
                    .map(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
