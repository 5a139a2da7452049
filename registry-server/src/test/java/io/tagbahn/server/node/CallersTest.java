// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The listing of callers and its metrics, on real nodes. */
@Tag("extended")
final class CallersTest extends CallerListingFixture {

    @Test
    void aServiceIsCalledByThoseWhoNameItAndByThoseWhoFindIt() {
        TestingWeb web = shop();
        ask(web, "checkout", "matches?concept=" + TestingWeb.encoded("https://shop.example/ns#payment"));
        ask(web, "refunds", "services/cards/instances");
        ask(web, "gifts", "query?all=payment&not=cards");
        ask(web, "picky", "services/cards/instances?zone=eu-1");
        ask(web, "<b>\"x\"</b>", "services/typo/instances");

        assertThat(rows(web, "service=cards"))
                .containsExactly("checkout: payment", "picky: cards --where zone=eu-1", "refunds: cards");
        assertThat(rows(web, "service=wallet"))
                .containsExactly("checkout: payment", "gifts: --all payment --not cards");
        assertThat(rows(web, "concept=payment"))
                .containsExactly("checkout: payment", "gifts: --all payment --not cards", "refunds: cards");
        assertThat(rows(web, "service=typo")).containsExactly("<b>\"x\"</b>: typo");
        assertThat(rows(web, "unmet=true")).isEmpty();
        assertThat(rows(web, "without=cards-1")).containsExactly("refunds: cards");
        assertThat(rows(web, "without=cards-1&without=wallet-1")).hasSize(3);
        assertThat(rows(web, "sinceMillis=" + (System.currentTimeMillis() + 60_000)))
                .isEmpty();
        assertThat(callers(web, "").get("callers").get(1).get("services")).hasToString("[\"cards\",\"wallet\"]");
        assertThat(incomplete(web, "sinceMillis=0")).isEqualTo("[]");
        assertThat(incomplete(web, "limit=2")).contains("Only 2 of 5 rows");
        for (String bad : List.of(
                "concept=unknown", "limit=0", "sinceMillis=-1", "service=", "without=", "unmet=true&without=a")) {
            assertThat(web.get("/v1/callers?" + bad).json().path("field").asString())
                    .isEqualTo(bad.substring(0, bad.indexOf('=')));
        }
    }

    @Test
    void aQueryIsUnmetHoweverItsInstancesWentAndAfterARestart() {
        TestingWeb web = shop();
        ask(web, "checkout", "matches?concept=payment");
        ask(web, "legacy", "health/service/CARDS?consistent");
        ask(web, "gone", "services/cards/instances");
        await().until(() -> web.send(web.request("/eureka/vips/cards").header("tagbahn-caller", "spring"))
                .response()
                .body()
                .contains("127.0.0.9"));
        web.send(web.request("/v1/services/cards/instances")
                .header("tagbahn-caller", "alice")
                .header("tagbahn-caller-kind", "person"));
        ok(web.put("/v1/instances/wallet-1/status", "{'status':'draining'}"));
        assertThat(unmetSeries(web)).isEmpty();
        assertThat(rows(web, "service=wallet")).containsExactly("checkout: payment");

        ok(web.delete("/v1/instances/cards-1"));
        ask(web, "newcomer", "health/service/cards?consistent");
        assertThat(unmetSeries(web)).isEmpty();
        askInVain(web, "checkout", "matches?concept=payment");
        askInVain(web, "legacy", "health/service/CARDS");
        await().until(() -> {
            web.send(web.request("/eureka/vips/cards").header("tagbahn-caller", "spring"));
            web.send(web.request("/v1/services/cards/instances")
                    .header("tagbahn-caller", "alice")
                    .header("tagbahn-caller-kind", "person"));
            return rows(web, "unmet=true").size() == 4;
        });
        List<String> series = List.of(
                "tagbahn_service_unmet_callers{namespace=\"default\",service=\"cards\"} 3",
                "tagbahn_service_unmet_callers{namespace=\"default\",service=\"wallet\"} 1",
                "tagbahn_unmet_callers{namespace=\"default\",query=\"cards\"} 2",
                "tagbahn_unmet_callers{namespace=\"default\",query=\"payment\"} 1");
        assertThat(unmetSeries(web)).isEqualTo(series);
        ok(web.delete("/v1/instances/wallet-1"));
        nodes.leave("a");
        TestingWeb restarted = start("a");

        assertThat(unmetSeries(restarted)).isEqualTo(series);
        assertThat(rows(restarted, "unmet=true&service=cards")).hasSize(4).contains("alice: cards");
        assertThat(incomplete(restarted, "")).isEqualTo("[]");
        register(restarted, "cards");
        assertThat(unmetSeries(restarted)).isEmpty();
    }

    @Test
    @Tag("slow") // not every system has several loopback addresses
    void missesFromSeveralNewAddressesAreDemandIfTheirQueryHasFoundInstances() throws IOException {
        TestingWeb web = shop();
        askFrom("127.0.0.21", "cards");
        ok(web.put("/v1/instances/cards-1/status", "{'status':'draining'}"));
        ok(web.put("/v1/instances/wallet-1/status", "{'status':'draining'}"));

        askFrom("127.0.0.22", "cards");
        askFrom("127.0.0.22", "cards");
        askFrom("127.0.0.22", "wallet");
        askFrom("127.0.0.23", "wallet");
        assertThat(unmetSeries(web)).isEmpty();

        askFrom("127.0.0.23", "cards");
        assertThat(rows(web, "unmet=true")).containsExactly("127.0.0.22: cards", "127.0.0.23: cards");
        assertThat(unmetSeries(web)).contains("tagbahn_unmet_callers{namespace=\"default\",query=\"cards\"} 2");
    }

    private void askFrom(String address, String service) throws IOException {
        InetSocketAddress node = nodes.node("a").httpAddress().orElseThrow();
        try (Socket socket = new Socket(node.getAddress(), node.getPort(), InetAddress.getByName(address), 0)) {
            String request = "GET /v1/services/" + service
                    + "/instances HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
        }
    }

    @Tag("slow")
    @Test
    void anInstanceOfWeightZeroDoesNotMeetAQuery() {
        TestingWeb web = shop();
        ok(web.put("/v1/instances/wallet-1", "{'service':'wallet','host':'127.0.0.9','port':80,'weight':0}"));
        ok(ask(web, "router", "matches?concept=payment"));
        assertThat(rows(web, "without=wallet-1")).isEmpty();
        assertThat(rows(web, "without=cards-1")).containsExactly("router: payment");
        assertThat(unmetSeries(web)).isEmpty();

        ok(web.put("/v1/instances/cards-1/status", "{'status':'draining'}"));

        askInVain(web, "router", "matches?concept=payment");
        assertThat(rows(web, "unmet=true")).containsExactly("router: payment");
        assertThat(unmetSeries(web)).contains("tagbahn_unmet_callers{namespace=\"default\",query=\"payment\"} 1");
    }

    @Tag("slow")
    @Test
    void anInstanceOfWeightZeroLeavesItsCallersToTheFallback() {
        TestingWeb web = shop();
        ok(web.put("/v1/namespaces/staging", "{'fallback':['default']}"));
        ok(web.put("/v1/instances/idle?ns=staging", "{'service':'cards','host':'127.0.0.9','port':81,'weight':0}"));
        ok(web.put("/v1/instances/busy?ns=staging", "{'service':'cards','host':'127.0.0.9','port':82}"));
        ok(ask(web, "checkout", "services/cards/instances?ns=staging"));

        assertThat(rows(web, "ns=staging&without=busy")).isEmpty();
        assertThat(rows(web, "ns=staging&without=busy&without=idle")).isEmpty();
        ok(web.delete("/v1/instances/busy?ns=staging"));
        assertThat(rows(web, "without=cards-1")).containsExactly("checkout: cards");
        ok(web.delete("/v1/instances/cards-1"));
        askInVain(web, "checkout", "services/cards/instances?ns=staging");
        assertThat(rows(web, "ns=staging&unmet=true")).containsExactly("checkout: cards");
    }

    @Tag("slow")
    @Test
    void aQueryIsUnmetAfterAnExpiryAndAfterAFailedCheck() throws IOException {
        TestingWeb web = shop();
        ok(ask(web, "refunds", "services/cards/instances"));
        ok(ask(web, "gifts", "services/wallet/instances"));
        assertThat(rows(web, "unmet=true")).isEmpty();
        int closedPort = FreePorts.next();

        ok(web.put("/v1/instances/cards-1", "{'service':'cards','host':'127.0.0.9','port':80,'leaseMillis':1000}"));
        ok(web.put(
                "/v1/instances/wallet-1",
                "{'service':'wallet','host':'127.0.0.1','port':" + closedPort
                        + ",'check':{'kind':'TCP','intervalMillis':500,'down':2}}"));

        askInVain(web, "refunds", "services/cards/instances");
        askInVain(web, "gifts", "services/wallet/instances");
        assertThat(rows(web, "unmet=true")).containsExactly("gifts: wallet", "refunds: cards");
    }

    @Tag("slow")
    @Test
    void anEmptyConceptIsNotBlamedOnAnInstanceThatHasRegisteredAgain() {
        TestingWeb web = shop();
        ok(web.delete("/v1/instances/cards-1"));
        ok(web.delete("/v1/instances/wallet-1"));
        String instance = "{'service':'coupons','host':'127.0.0.9','port':80";
        Supplier<String> explanation = () -> web.get("/v1/query?all=payment&explain=true")
                .json()
                .get("diagnostics")
                .toString();
        ok(web.put(
                "/v1/instances/coupons-1",
                instance + ",'tags':['https://shop.example/ns#payment'],'leaseMillis':1000}"));
        await().untilAsserted(() -> assertThat(explanation.get()).contains("was lost"));

        ok(web.put("/v1/instances/coupons-1", instance + "}"));

        assertThat(explanation.get()).contains("is registered in the namespace").doesNotContain("was lost");
    }

    @Test
    void callersThatReachANamespaceByFallbackAreListedThere() {
        TestingWeb web = shop();
        ok(web.put("/v1/namespaces/staging", "{'fallback':['default']}"));
        ask(web, "checkout", "services/cards/instances?ns=staging");
        ask(web, "strict", "services/cards/instances?ns=staging&fallback=false");
        assertThat(rows(web, "without=cards-1")).containsExactly("checkout: cards");
        assertThat(callers(web, "service=cards").findValuesAsString("namespace"))
                .containsExactly("staging");

        ok(web.put("/v1/instances/cards-2?ns=staging", "{'service':'cards','host':'127.0.0.9','port':81}"));
        assertThat(rows(web, "service=cards")).isEmpty();
        assertThat(rows(web, "ns=staging&without=cards-2")).containsExactly("strict: cards");

        ok(web.delete("/v1/namespaces/staging?force=true"));
        ok(web.put("/v1/namespaces/staging", "{}"));
        await().until(() -> rows(web, "ns=staging").isEmpty());
    }

    @Test
    void consulsFiltersAreReplayed() {
        TestingWeb web = shop();
        ok(web.put(
                "/v1/instances/wallet-1",
                "{'service':'wallet','host':'127.0.0.9','port':80,'locality':{'zone':'eu-1'}}"));
        ok(web.put("/v1/namespaces/staging", "{'fallback':['default']}"));
        ok(web.put("/v1/instances/cards-2?ns=staging", "{'service':'cards','host':'127.0.0.9','port':81}"));
        ok(ask(web, "plain", "health/service/payment?consistent&filter="));
        ok(ask(web, "plain", "health/service/cards?consistent&ns=staging"));
        assertThat(incomplete(web, "without=cards-1")).isEqualTo("[]");

        String filter = "&filter=" + TestingWeb.encoded("Service.ID==\"cards-1\"");
        ok(ask(web, "zonal", "catalog/service/payment?consistent&node-meta=zone:eu-1"));
        assertThat(ok(ask(web, "picky", "health/service/cards?consistent&ns=staging" + filter))
                        .json()
                        .findValuesAsString("ID"))
                .containsExactly("cards-1");

        assertThat(ask(web, "wrong", "health/service/payment?filter=nonsense").status())
                .isEqualTo(400);
        assertThat(rows(web, "service=cards")).containsExactly("picky: cards", "plain: payment");
        assertThat(rows(web, "without=cards-1")).containsExactly("picky: cards");
        assertThat(rows(web, "without=wallet-1")).containsExactly("zonal: payment");
        assertThat(rows(web, "ns=staging&without=cards-2")).isEmpty();
        assertThat(incomplete(web, "without=cards-1")).isEqualTo("[]");
    }

    @Test
    void aTagIsNoVirtualAddressAndAServiceNameIsNoConsulTag() {
        TestingWeb web = shop();
        ok(web.put("/v1/instances/wallet-1", "{'service':'wallet','host':'127.0.0.9','port':80,'tags':['cards']}"));
        ok(web.send(web.request("/eureka/vips/cards").header("tagbahn-caller", "spring")));
        ok(ask(web, "tagged", "health/service/payment?consistent&tag=cards"));

        assertThat(rows(web, "without=cards-1")).containsExactly("spring: cards");
        assertThat(rows(web, "without=wallet-1")).containsExactly("tagged: payment --where tag=cards");
    }

    @Tag("slow")
    @Test
    void anIgnoredCallerRaisesNoAlertForWhatTheChangeHasTaken() {
        TestingWeb web = shop();
        start("b", "a");
        String path = "health/service/cards?consistent";
        String status = "/v1/instances/cards-1/status";
        String draining = "{'status':'draining'}";
        ok(ask(web, "traefik", path));
        ok(ask(web, "traefik", "health/service/wallet?consistent"));
        assertThat(web("b").put(status + "?ifSafe", draining).status()).isEqualTo(409);
        ok(web("b").delete("/v1/instances/wallet-1?dryRun&ignoreCaller=traefik"));
        // A person is not waived, and so shows when the node has noticed the loss.
        Runnable poll = () -> {
            ok(ask(web, "traefik", path));
            ok(web.send(web.request("/v1/" + path)
                    .header("tagbahn-caller", "alice")
                    .header("tagbahn-caller-kind", "person")));
        };
        poll.run();

        ok(web("b").put(status + "?ifSafe&ignoreCaller=traefik", draining));
        await().until(() -> {
            poll.run();
            return rows(web, "unmet=true").contains("alice: cards");
        });
        poll.run();
        assertThat(rows(web, "unmet=true")).containsExactly("alice: cards");
        ok(web.delete("/v1/instances/wallet-1"));
        askInVain(web, "traefik", "health/service/wallet?consistent");
        nodes.leave("b");
        assertThat(rows(web, "unmet=true")).containsExactly("alice: cards", "traefik: wallet");
    }

    @Test
    void theReplayAgreesWithConsulAndEurekaOnWhenAServiceHidesAConcept() {
        TestingWeb web = shop();
        assertPaymentMeans(web, "cards", true);
        register(web, "payment");
        assertPaymentMeans(web, "payment", true);
        assertPaymentMeans(web, "cards", false);
        ok(web.put("/v1/instances/payment-1/status", "{'status':'draining'}"));
        assertPaymentMeans(web, "cards", false);
        ok(web.delete("/v1/instances/payment-1"));
        assertPaymentMeans(web, "cards", true);
    }

    private static void assertPaymentMeans(TestingWeb web, String service, boolean isFound) {
        for (String path : List.of("/v1/health/service/payment?consistent", "/eureka/vips/payment")) {
            await(path).until(() -> web.get(path).response().body().contains(service + "-1") == isFound);
        }
        assertThat(callers(web, "").findValues("services"))
                .hasSize(2)
                .allMatch(services -> services.toString().contains(service) == isFound);
    }

    @Test
    void theListingWithoutInstancesFollowsTheRuleOfConditionalChanges() {
        TestingWeb web = shop();
        ok(ask(web, "both", "lookups?tag=cards&tag=wallet"));
        ok(ask(web, "waiting", "services/cards/instances"));
        ok(ask(web, "checkout", "query?all=payment"));
        ok(web.put("/v1/instances/cards-1/status", "{'status':'draining'}"));

        assertThat(callers(web, "without=cards-1").findValuesAsString("caller"))
                .containsExactly("both", "waiting")
                .isEqualTo(web.delete("/v1/instances/cards-1?dryRun").json().findValuesAsString("caller"));
    }

    @Test
    void monitorsAreListedAndNeverUnmet() {
        TestingWeb web = shop();
        String path = "services/cards/instances";
        Runnable observe = () -> {
            ask(web, "dashboard", path);
            web.send(web.request("/v1/" + path).header("user-agent", "Prometheus/3.5.0"));
        };
        observe.run();
        ask(web, "checkout", path);
        ok(web.delete("/v1/instances/cards-1"));
        askInVain(web, "checkout", path);
        observe.run();

        assertThat(rows(web, "service=cards"))
                .containsExactly("checkout: cards", "dashboard: cards", "prometheus: cards");
        assertThat(callers(web, "service=cards").findValuesAsString("monitor"))
                .containsExactly("false", "true", "true");
        assertThat(rows(web, "unmet=true")).containsExactly("checkout: cards");
    }

    @Test
    void aCallerThatFoundInstancesThroughOneNodeIsUnmetThroughAnother() {
        TestingWeb first = shop();
        ok(ask(first, "checkout", "services/cards/instances"));
        ok(first.put("/v1/instances/cards-1/status", "{'status':'draining'}"));
        TestingWeb second = start("b", "a");
        long sinceMillis = System.currentTimeMillis();

        askInVain(second, "checkout", "services/cards/instances");

        assertThat(rows(first, "unmet=true&sinceMillis=" + sinceMillis)).containsExactly("checkout: cards");
    }

    @Tag("slow")
    @Test
    void aRemovedConceptSelectsThoseWhoStillAskForIt() {
        TestingWeb web = shop();
        String iri = TestingWeb.encoded("https://shop.example/ns#payment");
        ok(ask(web, "by-name", "query?all=payment"));
        ok(ask(web, "by-iri", "matches?concept=" + iri));
        ok(ask(web, "legacy", "health/service/PAYMENT"));
        ok(ask(web, "refunds", "services/cards/instances"));

        ok(web.send(web.request("/v1/ontologies/" + TestingWeb.encoded("https://shop.example/ns") + "?force")
                .header("content-type", "application/yaml")
                .PUT(TestingWeb.body(TAXONOMY.replace("payment", "billing")))));

        for (String concept : List.of("payment", iri)) {
            assertThat(callers(web, "concept=" + concept).findValuesAsString("caller"))
                    .containsExactly("by-iri", "by-name", "legacy");
        }
        assertThat(rows(web, "concept=billing")).contains("refunds: cards");
    }

    @Tag("slow")
    @Test
    void streamsThatShareTheirPollsAndBlockingQueriesAreWatching() throws IOException {
        TestingWeb web = shop();
        String index = ok(web.get("/v1/health/service/wallet?consistent")).header("x-consul-index");
        try (Socket first = open("first", "watch?tag=late", "text/event-stream");
                Socket second = open("second", "watch?tag=late", "text/event-stream");
                Socket blocking = open("legacy", "health/service/wallet?index=" + index, "*/*")) {
            await().until(() -> watching(web).equals(List.of("first", "legacy", "second")));
            register(web, "late");
            readUntil(first, "late-1");
            readUntil(second, "late-1");
            ok(web.delete("/v1/instances/late-1"));
            assertThat(rows(web, "unmet=true")).containsExactly("first: late", "second: late");
            assertThat(blocking.getInputStream().available()).isZero();
            first.shutdownOutput();
            await().until(() -> watching(web).equals(List.of("legacy", "second")));
        }
    }

    @Tag("slow")
    @Test
    void onlyAWatchThatOutlivesItsConceptIsNotUnmet() throws IOException {
        TestingWeb web = shop();
        ok(ask(web, "polling", "matches?concept=payment"));
        ok(ask(web, "polling", "query?all=payment"));
        ok(ask(web, "restarted", "query?all=payment"));
        try (Socket stream = open("watching", "watch?concept=payment", "text/event-stream")) {
            readUntil(stream, "cards-1");
            String impact = ok(web.send(
                            web.request("/v1/ontologies/" + TestingWeb.encoded("https://shop.example/ns") + "?dryRun")
                                    .header("content-type", "application/yaml")
                                    .PUT(TestingWeb.body(TAXONOMY.replace("cards", "coupons")))))
                    .response()
                    .body();
            assertThat(impact).containsPattern("The watch [^\"]* of the caller watching loses");
            ok(web.send(web.request("/v1/ontologies/" + TestingWeb.encoded("https://shop.example/ns") + "?force")
                    .header("content-type", "application/yaml")
                    .PUT(TestingWeb.body(TAXONOMY.replace("payment", "billing")))));

            try (Socket later = open("restarted", "watch?all=payment", "text/event-stream")) {
                readUntil(later, "data:");
                askInVain(web, "polling", "matches?concept=payment");
                assertThat(rows(web, "unmet=true")).containsExactly("polling: payment", "restarted: payment");
            }
        }
    }

    private Socket open(String caller, String path, String accept) throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                nodes.node("a").httpAddress().orElseThrow().getPort());
        socket.setSoTimeout(60_000);

        socket.getOutputStream()
                .write("GET /v1/%s HTTP/1.1\r\nhost: localhost\r\naccept: %s\r\ntagbahn-caller: %s\r\n\r\n"
                        .formatted(path, accept, caller)
                        .getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static void readUntil(Socket socket, String text) throws IOException {
        for (StringBuilder read = new StringBuilder(); read.indexOf(text) < 0; ) {
            int next = socket.getInputStream().read();
            assertThat(next).isNotNegative();
            read.append((char) next);
        }
    }

    private static List<String> watching(TestingWeb web) {
        return callers(web, "").findParents("watching").stream()
                .filter(row -> row.get("watching").asBoolean())
                .map(row -> row.get("caller").asString())
                .toList();
    }
}
