// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.AccessShop.succeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.RegistryException;
import io.tagbahn.server.node.AccessShop.Client;
import io.tagbahn.server.node.AccessShop.Reply;
import io.tagbahn.server.node.AccessWrites.Origin;
import io.tagbahn.server.node.AccessWrites.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends random requests, through every interface, both to a namespace of a cluster and to a registry that serves only that
 * namespace. All namespaces use the same ids, names and tags. Select more with {@code -Dnamespaces.steps} and
 * {@code -Dnamespaces.seed}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NamespaceIsolationTest {

    /** One name is a prefix of another, as is then the start of their store keys. */
    private static final List<String> NAMESPACES = List.of("default", "a", "a-b");

    private static final List<String> SERVICES = List.of("cards", "invoices");
    private static final List<String> TAGS = List.of("", "wallet", AccessShop.NS + "invoice-payment");
    private static final List<String> CONCEPTS = List.of("payment", "invoice-payment");
    private static final String TAXONOMY = """
            ontology: https://shop.example/ns
            concepts:
              payment: {services: [cards], tags: [wallet]}
              invoice-payment: {is-a: payment}
              invoice-reminder: {is-a: invoice-payment}
            """;
    private static final Map<String, String> SETTINGS = Map.of(
            "dns.listen", "127.0.0.1:0",
            "compat.consul", "true",
            "compat.eureka", "true",
            "lease.default", "1h");

    private final List<Runnable> closers = new ArrayList<>();
    private final List<Client> nodes = new ArrayList<>();
    private final Map<String, Client> references = new HashMap<>();

    @BeforeAll
    void start(@TempDir Path folder) {
        TestingCluster cluster = new TestingCluster(folder.resolve("cluster"), 1, SETTINGS);
        closers.add(cluster::close);
        cluster.startAndSettle("one", "two");
        cluster.ids().forEach(id -> nodes.add(client(cluster.node(id))));
        for (String namespace : NAMESPACES) {
            Node reference = TestNodes.start(folder.resolve(namespace), SETTINGS);
            closers.add(reference::close);
            references.put(namespace, client(reference));
            succeed(nodes.get(0).http("PUT", "namespaces/" + namespace, "{}"));
        }
        references.values().forEach(NamespaceIsolationTest::putTaxonomy);
        putTaxonomy(nodes.get(0));
    }

    private Client client(Node node) {
        TestingCaller thrift = new TestingCaller(node.address());
        TestingDns dns = new TestingDns(node.dnsAddress().orElseThrow());
        closers.add(0, thrift::close);
        closers.add(0, dns::close);
        Client client = new Client(new TestingWeb(node.httpAddress().orElseThrow()), thrift, dns, "", "");
        await().until(() -> client.eureka("GET", "apps", "").status() == 200);
        return client;
    }

    private static void putTaxonomy(Client client) {
        succeed(client.http("PUT", "ontologies/" + TestingWeb.encoded("https://shop.example/ns"), TAXONOMY));
    }

    @AfterAll
    void stop() {
        closers.forEach(Runnable::run);
    }

    private Client in(String namespace, Random random) {
        Client node = pick(nodes, random);
        return new Client(node.web(), node.thrift(), node.dns(), "", namespace);
    }

    private Client reference(String namespace) {
        return references.getOrDefault(namespace, nodes.get(0));
    }

    @Tag("extended")
    @Test
    void eachNamespaceBehavesLikeARegistryOfItsOwn() {
        long seed = Long.getLong("namespaces.seed", 1);
        Random random = new Random(seed);
        for (int step = 0; step < Integer.getInteger("namespaces.steps", 60); step++) {
            String namespace = pick(NAMESPACES, random);
            String context = "seed " + seed + ", step " + step + " in " + namespace + ": ";
            Function<Client, Reply> write = random.nextInt(3) == 0 ? change(random) : registration(random, step);
            assertThat(outcome(write, in(namespace, random)).status())
                    .as(context + "write")
                    .isEqualTo(outcome(write, reference(namespace)).status());
            for (String other : NAMESPACES) {
                agree(context + "state of " + other, other, random, NamespaceIsolationTest::state);
            }
            readAtRandom(context, random);
        }
        for (String namespace : NAMESPACES) {
            assertThat(state(reference(namespace))).contains("UP");
        }
    }

    private static Function<Client, Reply> registration(Random random, int step) {
        String id = pick(List.of(AccessWrites.ID, "other"), random);
        Target target = new Target(pick(SERVICES, random), pick(TAGS, random), id, 0);
        int port = 7100 + step % 100;
        String fields = "'" + id + "','Name':'{service}','Port':" + port + ",'Tags':[{tags}]";
        String check = ",'Check':{'CheckID':'alive','TTL':'1h','Status':'passing'}";
        return switch (random.nextInt(4)) {
            case 0 -> client -> client.register(id, target.service(), port, target.quotedTags());
            case 1 ->
                client -> client.http(
                        "PUT",
                        "instances/" + id,
                        target.in("{'service':'{service}','host':'127.0.0.1','port':" + port
                                + ",'tags':[{tags}],'persistent':true}"));
            case 2 ->
                client -> client.consul(
                        "PUT",
                        "agent/service/register",
                        target.in("{'ID':" + fields + (id.equals("other") ? "" : check) + "}"));
            default ->
                client -> client.eureka(
                        "POST",
                        "apps/" + target.service(),
                        AccessShop.eurekaInstance(target.service(), id, port, "wallet"));
        };
    }

    private static Function<Client, Reply> change(Random random) {
        AccessWrites.Write write = pick(AccessWrites.OF_INSTANCES, random);
        String service = pick(SERVICES, random);
        String tag = pick(TAGS, random);
        String id = write.origin() == Origin.EUREKA ? service + "/" + AccessWrites.ID : AccessWrites.ID;
        return client -> {
            long generation = client.send("GET", "instances/" + TestingWeb.encoded(id), "")
                    .json()
                    .path("generation")
                    .asLong(1);
            return write.send().apply(client, new Target(service, tag, id, generation));
        };
    }

    private void readAtRandom(String context, Random random) {
        read(context, AccessReads.OF_ALL, "", random);
        read(context, AccessReads.OF_SERVICE, pick(SERVICES, random), random);
        read(context, AccessReads.OF_CONCEPT, pick(CONCEPTS, random), random);
        String listing = pick(List.of("entries", "services", "catalog", "summary", "concepts?counts=true"), random);
        agree(context + listing, pick(NAMESPACES, random), random, client -> {
            JsonNode json = client.send("GET", listing, "").json();
            json.findParents("token").forEach(parent -> ((ObjectNode) parent).remove("token"));
            return json.toString();
        });
    }

    private void read(String context, List<AccessReads.Read> reads, String name, Random random) {
        AccessReads.Read read = pick(reads, random);
        String namespace = pick(NAMESPACES, random);
        if (read.name().endsWith("delta")) {
            return; // what is recent depends on the time, and on when a node began to follow the namespace
        }
        agree(context + read + " of " + name + " in " + namespace, namespace, random, client -> {
            Reply reply = outcome(caller -> read.send().apply(caller, name), client);
            assertThat(reply.text()).doesNotContain("\u0001", "\\u0001");
            return reply.status() + " " + reply.ports().stream().sorted().toList();
        });
    }

    /** Some interfaces read from a copy that follows the registry, so they agree only after a moment. */
    private void agree(String what, String namespace, Random random, Function<Client, String> view) {
        Client client = in(namespace, random);
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .untilAsserted(
                        () -> assertThat(view.apply(client)).as(what).isEqualTo(view.apply(reference(namespace))));
    }

    private static String state(Client client) {
        Map<String, String> instances = new TreeMap<>();
        for (JsonNode each : client.send("GET", "instances", "").json().path("instances")) {
            instances.put(
                    each.findValue("id").asString(),
                    List.of("service", "port", "tags", "status", "persistent").stream()
                            .map(each::findValues)
                            .toList()
                            .toString());
        }
        return instances.toString();
    }

    private static Reply outcome(Function<Client, Reply> request, Client client) {
        try {
            return request.apply(client);
        } catch (RegistryException e) {
            return new Reply(e.getClass().getName().hashCode(), String.valueOf(e.getMessage()));
        }
    }

    private static <T> T pick(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }
}
