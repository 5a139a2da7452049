// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.callers.CallerLog;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.RowSelection;
import io.tagbahn.thrift.ChangeInstancesQuery;
import io.tagbahn.wire.WireInstanceChange;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the records that four nodes copy for a question. Not every node is a home of every record, so the filters cross the network. */
@Tag("slow")
final class ProportionalReadsTest {
    private static final String TAXONOMY = """
            ontology: https://shop.example/ns
            concepts:
              payment: {services: [cards, wallet]}
              logistics: {services: [other0, other1]}
            """;

    private static final int CARDS = 12;
    private static final int WALLETS = 3;

    private static TestingCluster cluster;
    private static List<TestingWeb> nodes;
    private static int unrelated;
    private static long recordsReadByNaming;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new TestingCluster(folder, 3, Map.of("lease.default", "1h"));
        cluster.startAndSettle("n1", "n2", "n3", "n4");
        nodes = cluster.ids().stream()
                .map(id -> new TestingWeb(cluster.node(id).httpAddress().orElseThrow()))
                .toList();
        TestingWeb web = nodes.get(0);
        ok(web.send(web.request("/v1/ontologies/" + TestingWeb.encoded("https://shop.example/ns"))
                .header("content-type", "application/yaml")
                .PUT(TestingWeb.body(TAXONOMY))));
        IntStream.range(0, CARDS).forEach(i -> register("cards", i));
        IntStream.range(0, WALLETS).forEach(i -> register("wallet", i));
        addUnrelated(20);
        recordsReadByNaming = recordsReadBy(ProportionalReadsTest::awaitNaming);
        ok(web.get("/v1/matches?concept=payment")); // has no name, and shares its address with all instances
        ask("refunds", "/v1/query?all=prod&all=cards");
        ask("shipping", "/v1/query?all=logistics&not=other0");
    }

    /** This must be the first naming, because the rest after one grows with its duration. */
    private static void awaitNaming() {
        TestingWeb web = nodes.get(0);
        ok(web.put("/v1/namespaces/staging", "{}"));
        String checkout = "{'service':'checkout','host':'127.0.0.1','port':1}";
        TestingCluster.eventually(
                () -> web.put("/v1/instances/checkout-0?ns=staging", checkout).status() == 200);
        ok(web.get("/v1/services/checkout/instances?ns=staging"));
        CallerLog log = cluster.node("n1").callers().local();
        RowSelection staging = new RowSelection(Set.of(new Namespace("staging")), OptionalLong.empty());
        TestingCluster.eventually(() -> log.page(staging, OptionalLong.empty(), Ledger.EMPTY).lookups().stream()
                .anyMatch(row -> row.caller().name().equals("checkout")));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestingWeb.Answer ok(TestingWeb.Answer answer) {
        assertThat(answer.status()).as(answer.response().body()).isBetween(200, 204);
        return answer;
    }

    private static void register(String service, int number) {
        ok(nodes.get(0)
                .put(
                        "/v1/instances/" + service + "-" + number,
                        "{'service':'%s','host':'127.0.0.1','port':%d,'tags':['prod']}"
                                .formatted(service, number + 1)));
    }

    private static void addUnrelated(int count) {
        for (int i = 0; i < count; i++) {
            register("other" + unrelated % 4, unrelated++);
        }
    }

    private static void ask(String caller, String path) {
        TestingWeb web = nodes.get(1);
        ok(web.send(web.request(path).header("tagbahn-caller", caller)));
    }

    private static long recordsListed() {
        return cluster.ids().stream()
                .mapToLong(id -> cluster.node(id).cluster().stats().recordsListed())
                .sum();
    }

    private static long recordsReadBy(Runnable question) {
        long before = recordsListed();
        question.run();
        return recordsListed() - before;
    }

    private static void drainAndRestore() {
        ok(nodes.get(2).put("/v1/instances/cards-0/status?ifSafe=true", "{'status':'draining'}"));
        ok(nodes.get(2).put("/v1/instances/cards-0/status", "{'status':'up'}"));
    }

    private static void listCallers() {
        assertThat(ok(nodes.get(3).get("/v1/callers?service=cards")).json().findValuesAsString("caller"))
                .containsExactly("127.0.0.1", "refunds");
    }

    @Test
    void aQuestionAboutOneServiceReadsNoUnrelatedInstance() {
        for (int more : List.of(0, 9 * unrelated)) {
            addUnrelated(more);

            assertThat(recordsReadBy(ProportionalReadsTest::drainAndRestore)).isEqualTo(CARDS + WALLETS);
            // The listing first reads the service, to tell which queries concern it.
            assertThat(recordsReadBy(ProportionalReadsTest::listCallers)).isEqualTo(CARDS + CARDS + WALLETS);
        }
    }

    @Test
    void conceptsAreCountedWithoutRecords() {
        long read = recordsReadBy(() -> assertThat(ok(nodes.get(0).get("/v1/concepts?search=payment"))
                        .json()
                        .findValuesAsString("instances"))
                .containsExactly(Integer.toString(CARDS + WALLETS)));

        assertThat(read).isZero();
    }

    @Test
    void callersAreNamedWithoutRecords() {
        assertThat(recordsReadByNaming).isZero();
    }

    @Test
    void tenDrainsAtOnceAllSucceed() {
        List<CompletableFuture<HttpResponse<Void>>> drains = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            TestingWeb web = nodes.get(i % nodes.size());
            drains.add(web.client()
                    .sendAsync(
                            web.request("/v1/instances/cards-" + i + "/status?ifSafe=true")
                                    .header("content-type", "application/json")
                                    .PUT(TestingWeb.body("{'status':'draining'}"))
                                    .build(),
                            HttpResponse.BodyHandlers.discarding()));
        }

        assertThat(drains).extracting(drain -> drain.join().statusCode()).containsOnly(204);
        IntStream.range(0, 10)
                .forEach(i -> ok(nodes.get(0).put("/v1/instances/cards-" + i + "/status", "{'status':'up'}")));
    }

    @Test
    void anIncompleteReadIsNotSafeIfAMissingInstanceCouldStrandACaller() {
        Node node = cluster.node("n1");
        InstanceChange drain = WireInstanceChange.fromWire(
                new ChangeInstancesQuery(List.of("mail-0")).setStatus(io.tagbahn.thrift.InstanceStatus.DRAINING));
        register("mail", 0);
        register("mail", 1);
        ask("newsletter", "/v1/query?all=mail");
        assertThat(FullScan.verdict(node, Namespace.DEFAULT, drain, DegradedReason.INCOMPLETE)
                        .isSafe())
                .isTrue();

        ask("invoices", "/v1/query?all=mail&substitutes=true");

        assertThat(FullScan.verdict(node, Namespace.DEFAULT, drain, DegradedReason.NONE)
                        .isSafe())
                .isTrue();
        assertThatThrownBy(() -> FullScan.verdict(node, Namespace.DEFAULT, drain, DegradedReason.INCOMPLETE))
                .isInstanceOf(NotReady.class);
    }
}
