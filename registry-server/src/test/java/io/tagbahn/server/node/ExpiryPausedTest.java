// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.thrift.CatalogQuery;
import io.tagbahn.thrift.DegradedReason;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.ServiceNamesQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.TagDiscoveryResult;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchResult;
import io.tagbahn.thrift.WatchTarget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** Self-preservation keeps too much, never too little: every API marks its results and still answers. */
@Tag("slow")
class ExpiryPausedTest {

    private static final String BOOK = "http://example.org/shop#Book";
    private static final String GAME = "http://example.org/shop#Game";

    private static final Map<String, String> SETTINGS = Map.of(
            "lease.self-preservation-min", "1",
            "lease.self-preservation-percent", "0",
            "lease.self-preservation-hold", "10",
            "dns.listen", "127.0.0.1:0",
            "dns.concepts", "games=" + GAME);

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void everyApiAnswersAndSaysWhyItIsDegraded(int nodes, @TempDir Path folder) {
        try (TestingCluster cluster = new TestingCluster(folder, 2, SETTINGS)) {
            cluster.start(List.of("n1", "n2", "n3").subList(0, nodes).toArray(String[]::new));
            TestingCaller caller = cluster.at("n1");
            TestingWeb web = new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
            assertThat(web.get("/v1/instances").json().has("degradedReason")).isFalse();
            assertThat(sparql(web, "ASK { ?s ?p ?o }").status()).isEqualTo(200); // loads Jena before the pause starts
            caller.register(
                    new RegisterQuery(instance("alive", "films", "10.0.0.2", 80), List.of()).setLeaseMillis(600_000));
            WatchQuery films = new WatchQuery(WatchTarget.serviceTags(List.of("films")))
                    .setDelta(true)
                    .setWaitMillis(20_000);
            films.setToken(caller.watch(films).getToken());
            CompletableFuture<WatchResult> marked =
                    CompletableFuture.supplyAsync(() -> caller.watch(films), task -> new Thread(task).start());
            caller.register(
                    new RegisterQuery(instance("dead", "books", "10.0.0.1", 80), List.of(BOOK)).setLeaseMillis(2_000));
            await().until(() -> cluster.ids().stream().allMatch(id -> isPaused(cluster.node(id))));

            assertThat(marked.join().isChanged()).isTrue();
            assertThat(marked.join().getTags().getDegradedReason()).isEqualTo(DegradedReason.EXPIRY_PAUSED);
            checkThrift(caller);
            checkHttp(web);
            checkDns(cluster.node("n1"));
            checkWatch(caller);
            assertThat(isPaused(cluster.node("n1"))).isTrue();

            WatchQuery games = new WatchQuery(WatchTarget.serviceTags(List.of("games"))).setWaitMillis(20_000);
            games.setToken(caller.watch(games).getToken());
            caller.deregister("dead", 0);
            WatchResult unmarked = caller.watch(games);
            assertThat(unmarked.isChanged()).isTrue();
            assertThat(unmarked.getTags().isDegraded()).isFalse();
        }
    }

    private static boolean isPaused(Node node) {
        return new TestingWeb(node.httpAddress().orElseThrow())
                .get("/metrics")
                .response()
                .body()
                .contains("\ntagbahn_leases_held 1");
    }

    private static TestingWeb.Answer sparql(TestingWeb web, String query) {
        return web.get("/v1/sparql?query=" + TestingWeb.encoded(query));
    }

    private static void checkThrift(TestingCaller caller) {

        assertThatThrownBy(() -> caller.discover("nobody")).isInstanceOf(NoPeersAvailable.class);
        assertThatThrownBy(() -> caller.tagDiscover(GAME)).isInstanceOf(NoPeersAvailable.class);
        TagDiscoveryResult found = caller.tagDiscoverResult(new TagDiscoveryQuery(List.of(BOOK)));
        assertThat(found.isDegraded()).isTrue();
        assertThat(List.of(
                        found.getDegradedReason(),
                        caller.semanticDiscover(BOOK).getDegradedReason(),
                        caller.serviceNames(new ServiceNamesQuery()).getDegradedReason()))
                .containsOnly(DegradedReason.EXPIRY_PAUSED);
        assertThat(caller.catalog(new CatalogQuery()).getAdded()).contains("books");
    }

    private static void checkHttp(TestingWeb web) {
        assertThat(web.get("/v1/services/nobody/instances").status()).isEqualTo(404);
        for (String path :
                List.of("instances", "services", "services/books/instances", "lookups?tag=books", "watch?tag=books")) {
            assertThat(web.get("/v1/" + path).json().path("degradedReason").asString())
                    .as(path)
                    .isEqualTo("EXPIRY_PAUSED");
        }
        for (String path : List.of("/v1/sd", "/v1/sd?service=books", "/v1/sd?tag=books")) {
            assertThat(web.get(path).json().findValues("targets")).as(path).isNotEmpty();
        }
        await().untilAsserted(() -> {
            TestingWeb.Answer answer = sparql(web, "DESCRIBE <urn:tagbahn:registry>");
            assertThat(answer.response().body()).contains("degradedReason", "EXPIRY_PAUSED");
            assertThat(answer.header("tagbahn-degraded-reason")).isEqualTo("EXPIRY_PAUSED");
        });
    }

    private static void checkDns(Node node) {
        try (TestingDns dns = new TestingDns(node.dnsAddress().orElseThrow())) {
            await().untilAsserted(() -> {
                assertThat(dns.udp("nobody.service.tagbahn.", Type.A).code()).isEqualTo(Rcode.NXDOMAIN);
                assertThat(dns.udp("games.concept.tagbahn.", Type.A).code()).isEqualTo(Rcode.NOERROR);
            });
        }
    }

    private static void checkWatch(TestingCaller caller) {
        WatchQuery query = new WatchQuery(WatchTarget.serviceTags(List.of("games")));
        String token = caller.watch(query).getToken();
        caller.register(instance("alive", "games", "10.0.0.2", 80));

        // A result that may be incomplete would be held back for 6 s.
        WatchResult next = caller.watch(query.setToken(token).setWaitMillis(5_000));
        assertThat(next.isChanged()).isTrue();
        assertThat(next.getTags().getDegradedReason()).isEqualTo(DegradedReason.EXPIRY_PAUSED);
    }
}
