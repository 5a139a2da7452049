// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.testsupport.LoggedWarnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What services, watches and routers notice of a change to a taxonomy. Each test has a taxonomy of its own. */
@Tag("extended")
final class TaxonomyChangeTest {

    private static final Duration LEASE = Duration.ofMinutes(5);

    @TempDir
    private static Path folder;

    private static TestingShop shop;
    private static RegistryClient admin;

    @BeforeAll
    static void start() {
        shop = new TestingShop(folder, Map.of("compat.eureka", "true"));
        admin = shop.client(shop.root(), LEASE);
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static LeaseRef lease(Registration registration) {
        return new LeaseRef(
                registration.id(), registration.grant().orElseThrow().generation());
    }

    private static void awaitServices(InstanceWatch watch, String... services) {
        await().untilAsserted(() -> assertThat(watch.instances().orElse(List.of()))
                .map(instance -> instance.serviceName().value())
                .containsExactlyInAnyOrder(services));
    }

    private static InstanceWatch watch(RegistryClient client, CallTarget target) {
        return InstanceWatch.trustingEmptyLists(client, target, InstanceWatch.Listener.NONE);
    }

    @Test
    void leasesOutliveTheirConceptsAndARestart(@TempDir Path own) throws IOException {
        try (TestingShop alone = new TestingShop(own, Map.of())) {
            String ns = "https://shop.example/ns#";
            alone.put("shop", "payment:\nshipping:\ncard: {is-a: payment}\nrefund: {is-a: payment}");
            RegistryClient team = alone.client(alone.token("register concept=payment"), Duration.ofSeconds(3));
            RegistryClient cards = alone.client(alone.token("register concept=card"), Duration.ofSeconds(3));
            RegistryClient couriers = alone.client(alone.token("register concept=shipping"), LEASE);
            List<Registration> running = List.of(
                    team.register("removed", "127.0.0.1:1", ns + "card"),
                    team.register("removed-tag", "127.0.0.1:2", "card"),
                    team.register("moved", "127.0.0.1:3", ns + "refund", "refund"));
            Registration ofRemovedLimit = cards.register("limit", "127.0.0.1:4", ns + "card");

            alone.put("shop", "payment:\nshipping:\ncredit: {is-a: payment}\nrefund: {is-a: shipping}");

            assertThat(team.heartbeat(running.stream()
                                    .map(TaxonomyChangeTest::lease)
                                    .toList())
                            .superseded())
                    .isEmpty();
            assertThat(cards.heartbeat(List.of(lease(ofRemovedLimit))).superseded())
                    .isEmpty();
            assertThatThrownBy(() -> couriers.heartbeat(List.of(lease(running.get(0)))))
                    .isInstanceOf(Unauthorized.class);

            alone.restart();

            RegistryClient reader = alone.client(alone.root(), LEASE);
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(reader.tagDiscover("removed", "removed-tag", "moved", "limit")
                                    .allInstances())
                            .hasSize(4));
            Registration ofNewOwner = couriers.register("returns", "127.0.0.1:5", ns + "refund");
            assertThatThrownBy(() -> team.register("late", "127.0.0.1:6", ns + "refund"))
                    .isInstanceOf(Unauthorized.class);
            assertThatThrownBy(() -> team.register("typo", "127.0.0.1:7", ns + "cardd"))
                    .isInstanceOf(Unauthorized.class);
            assertThatThrownBy(() -> team.deregister(lease(ofNewOwner))).isInstanceOf(Unauthorized.class);
            running.get(2).deregister();
            assertThatThrownBy(() -> reader.tagDiscover("moved")).isInstanceOf(NoPeersAvailable.class);
        }
    }

    @Test
    void nodeThatJoinsAfterAChangeHonoursTheEarlierMeaning(@TempDir Path own) throws Exception {
        try (TestingShop first = new TestingShop(own, Map.of("cluster.plain", "true"))) {
            String refund = "https://shop.example/ns#refund";
            first.put("shop", "payment:\nrefund: {is-a: payment}");
            String token = first.token("register concept=payment");
            first.put("shop", "payment:");

            Map<String, String> joining = Map.of(
                    "access.mode",
                    "tokens",
                    "cluster.plain",
                    "true",
                    "cluster.seeds",
                    first.node().address());
            try (TestingNode second = TestingNode.start(own.resolve("second"), joining)) {
                String again = "register --once --name refunds --address 127.0.0.1:2 --tag " + refund;
                await().untilAsserted(() -> {
                    Outcome registered = TestingShop.run(second, token, again);
                    assertThat(registered.exitCode()).as("%s", registered).isZero();
                });
            }
        }
    }

    @Test
    void generationGivesATokenOnlyWhatItOnceHad() throws Exception {
        shop.put("bank", "credit:\nsaving:\nloan: {is-a: credit}");
        String earlier = shop.token("register concept=credit");
        shop.put("bank", "credit:\nsaving:\nloan: {is-a: saving}");
        String later = shop.token("register concept=credit");
        String repeated = """
                {"service": "loans", "host": "127.0.0.1", "port": 1, "generation": 1, "tags": ["https://bank.example/ns#loan"]}
                """;
        String eureka = """
                {"instance": {"app": "LOANS", "hostName": "h", "ipAddr": "127.0.0.1", "port": {"$": 2}, "status": "UP",
                 "dataCenterInfo": {"name": "MyOwn"}, "vipAddress": "loan"}}
                """;

        assertThat(shop.post("/v1/instances", later, repeated)).startsWith("403");
        assertThat(shop.post("/eureka/apps/LOANS", later, eureka)).startsWith("403");
        assertThat(shop.post("/v1/instances", earlier, repeated)).startsWith("20");
        assertThat(shop.post("/eureka/apps/LOANS", earlier, eureka)).startsWith("20");
    }

    @Test
    void eurekaInstanceUnderAMovedConceptCanRegisterAgainAndCancel() throws Exception {
        shop.put("inn", "lodging:\ndining:\nbreakfast: {is-a: lodging}");
        String token = shop.token("register concept=lodging");
        String eureka = """
                {"instance": {"app": "BUFFET", "instanceId": "b1", "hostName": "h", "ipAddr": "127.0.0.1", "port": {"$": 2},
                 "status": "UP", "dataCenterInfo": {"name": "MyOwn"}, "vipAddress": "breakfast"}}
                """;
        assertThat(shop.post("/eureka/apps/BUFFET", token, eureka)).startsWith("204");
        shop.put("inn", "lodging:\ndining:\nbreakfast: {is-a: dining}");

        for (int start = 0; start < 3; start++) {
            assertThat(shop.post("/eureka/apps/BUFFET", token, eureka)).startsWith("204");
            assertThat(shop.post("/eureka/apps/BUFFET", token, eureka)).startsWith("204");
            assertThat(shop.delete("/eureka/apps/BUFFET/b1", token)).startsWith("200");
            assertThatThrownBy(() -> admin.tagDiscover("buffet")).isInstanceOf(NoPeersAvailable.class);
        }
    }

    @Test
    void registrationUnderAMovedConceptCanBeUpdatedAndDeregistered() throws IOException {
        shop.put("spa", "bathing:\nresting:\nsauna: {is-a: bathing}");
        RegistryClient team = shop.client(shop.token("register concept=bathing"), LEASE);
        Registration sauna = team.register("steam", "127.0.0.1:1", "https://spa.example/ns#sauna");
        shop.put("spa", "bathing:\nresting:\nsauna: {is-a: resting}");

        sauna.update(sauna.instance().withWeight(7));
        assertThat(admin.tagDiscover("steam").allInstances())
                .extracting(Instance::weight)
                .containsExactly(7);
        sauna.deregister();

        assertThatThrownBy(() -> admin.tagDiscover("steam")).isInstanceOf(NoPeersAvailable.class);
    }

    @Test
    void watchThatBeginsAfterARemovalAgreesWithLookups() throws IOException {
        shop.put("film", "movie: {services: [trailers, features]}\nteaser: {services: trailers}");
        admin.register("trailers", "127.0.0.1:1");
        CallTarget teasers =
                CallTarget.query(InstanceQuery.builder().all("teaser").build());

        try (InstanceWatch earlier = watch(admin, teasers)) {
            awaitServices(earlier, "trailers");
            shop.put("film", "movie: {services: [trailers, features]}");
            admin.register("features", "127.0.0.1:2", "teaser");

            try (InstanceWatch later = watch(admin, teasers)) {
                awaitServices(later, "features");
                admin.register("features", "127.0.0.1:3", "teaser");
                awaitServices(later, "features", "features");
                awaitServices(earlier, "trailers", "features", "features");

                // The later watch outlives the next removal, like any other.
                shop.put("film", "movie:\nteaser: {services: clips}");
                shop.put("film", "movie:");
                admin.register("clips", "127.0.0.1:4");
                awaitServices(later, "features", "features", "clips");
            }
        }
    }

    @Tag("slow")
    @Test
    void historyThatIsInUseSurvivesALargeRemovalAndASnapshot(@TempDir Path own) throws Exception {
        String snapshot = own.resolve("backup.zip").toString();
        String fax = "register --once --ttl 1h --name faxes --address 127.0.0.1:1 --tag https://old.example/ns#fax";
        String watch = "/v1/watch?waitMillis=0&all=office&not=paper";
        String token;
        String position;
        try (TestingShop before = new TestingShop(Files.createDirectory(own.resolve("before")), Map.of())) {
            before.put(
                    "old", "office: {services: [printers, mails]}\nfax: {is-a: office}\npaper: {services: printers}");
            token = before.token("register concept=office");
            assertThat(TestingShop.run(before.node(), token, fax).exitCode()).isZero();
            before.succeed("register --persistent --name printers --address 127.0.0.1:2");
            before.succeed("register --persistent --name mails --address 127.0.0.1:3");
            // Removing this chain loses more facts than the history holds.
            String chain = IntStream.range(1, 400)
                    .mapToObj(i -> "link%d: {is-a: link%d}\n".formatted(i, i - 1))
                    .collect(Collectors.joining("", "link0:\n", ""));
            before.put("chain", chain);
            position = before.get(url(before, watch)).replaceFirst("(?s).*?\"token\":\"([^\"]+).*", "&token=$1");
            try (InstanceWatch open = watch(
                    before.client(before.root(), LEASE),
                    CallTarget.query(
                            InstanceQuery.builder().all("office").not("paper").build()))) {
                awaitServices(open, "mails", "faxes");
                before.put("old", "office: {services: [printers, mails]}");
                before.succeed("ontology remove https://chain.example/ns");
            }

            assertThat(TestingShop.run(before.node(), token, fax).exitCode()).isZero();
            assertThat(before.get(url(before, watch + position)))
                    .contains("mails")
                    .doesNotContain("printers");
            before.succeed("snapshot save", snapshot);
        }

        try (TestingShop after = new TestingShop(Files.createDirectory(own.resolve("after")), Map.of())) {
            after.succeed("snapshot restore", snapshot);

            assertThat(TestingShop.run(after.node(), token, fax).exitCode()).isZero();
            assertThat(after.get(url(after, watch + position)))
                    .contains("mails")
                    .doesNotContain("printers");
        }
    }

    private static String url(TestingShop at, String path) {
        return "http://127.0.0.1:" + at.node().httpPort() + path;
    }

    @Test
    void watchKeepsExcludingARemovedConcept() throws Exception {
        String ns = "https://pay.example/ns#";
        shop.put("pay", "payment: {services: [cards, vouchers, gifts]}\nvoucher: {is-a: payment, services: vouchers}");
        admin.register("cards", "127.0.0.1:1");
        admin.register("vouchers", "127.0.0.1:2");
        RegistryClient team = shop.client(shop.token("read concept=payment"), LEASE);
        CallTarget others = CallTarget.query(
                InstanceQuery.builder().all("payment").not("voucher").build());
        try (InstanceWatch excluding = watch(team, others);
                InstanceWatch vouchers = watch(team, CallTarget.concept("voucher"))) {
            awaitServices(excluding, "cards");
            awaitServices(vouchers, "vouchers");

            shop.put(
                    "pay",
                    "payment: {services: [cards, vouchers, gifts]}\ncoupon: {is-a: payment, services: vouchers}");

            admin.register("gifts", "127.0.0.1:3", ns + "voucher");
            admin.register("vouchers", "127.0.0.1:4");
            awaitServices(vouchers, "vouchers", "vouchers", "gifts");
            admin.register("cards", "127.0.0.1:5");
            awaitServices(excluding, "cards", "cards");
        }
    }

    @Test
    void watchKeepsTheMeaningOfANameThatBecomesAmbiguous() throws IOException {
        shop.put("web", "search: {services: catalog}");
        admin.register("catalog", "127.0.0.1:1");
        admin.register("grep", "127.0.0.1:2");
        InstanceQuery query = InstanceQuery.builder().all("search").build();
        try (InstanceWatch byConcept = watch(admin, CallTarget.concept("search"));
                InstanceWatch byQuery = watch(admin, CallTarget.query(query))) {
            awaitServices(byConcept, "catalog");
            awaitServices(byQuery, "catalog");

            shop.put("logs", "search: {services: grep}");
            admin.register("catalog", "127.0.0.1:3");

            awaitServices(byConcept, "catalog", "catalog");
            awaitServices(byQuery, "catalog", "catalog");
            await().untilAsserted(() -> assertThat(
                            shop.get("http://127.0.0.1:" + shop.node().httpPort() + "/metrics"))
                    .containsPattern("\ntagbahn_watch_outdated_queries [2-9]"));
            assertThatThrownBy(() -> shop.client(shop.root(), LEASE).query(query))
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContaining("ambiguous");
        }
    }

    @Test
    void formerNameWorksAndIsReportedToItsUsers() throws Exception {
        shop.put("post", "letter-mail: {was: mail}");
        String deprecated = "the term 'mail' is deprecated: the concept is now named 'letter-mail'";
        Outcome created = shop.succeed("token create --allow", "read,register concept=mail");
        assertThat(created.err()).contains(deprecated);
        String token = created.out().strip();
        RegistryClient team = shop.client(token, LEASE);

        Registration byConcept = team.register(
                "stamps", "127.0.0.1:1", team.ontologies().resolve("mail").value());
        Registration byTag = team.register("franking", "127.0.0.1:2", "mail");
        team.register("sorting", "127.0.0.1:3", "letter-mail");

        for (Registration registration : List.of(byConcept, byTag)) {
            assertThat(registration.grant().orElseThrow().warnings())
                    .map(TagWarning::message)
                    .containsExactly(deprecated);
        }
        for (String lookup :
                List.of("discover --concept mail", "discover --all mail", "discover --concept post:mail")) {
            Outcome found = TestingShop.run(shop.node(), token, lookup);
            assertThat(found.out()).as("%s: %s", lookup, found).contains("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
            assertThat(found.err()).containsOnlyOnce(deprecated);
        }
        assertThat(shop.succeed("discover --concept letter-mail").err()).doesNotContain("deprecated");
        for (String ontology : List.of("https://post.example/ns", "post", "post:")) {
            assertThat(shop.succeed("ontology get --format yaml", ontology).out())
                    .contains("was: mail");
        }
        assertThat(TestingShop.run(shop.node(), shop.root(), "ontology get pots")
                        .exitCode())
                .isEqualTo(2);
        assertThat(shop.succeed("concepts").out()).containsPattern("\nmail +letter-mail +franking, stamps\n");
        assertThat(shop.succeed("concepts mail --json").out()).contains("\"services\":[\"franking\",\"stamps\"]");
        assertThat(shop.get("http://127.0.0.1:" + shop.node().httpPort() + "/v1/concepts?search=mail"))
                .contains("\"total\":1", "#mail\",\"services\":[\"franking\",\"stamps\"]");
    }

    @Test
    void termThatMeansNothingIsReportedWithoutChangingTheResult() throws IOException {
        shop.put("depot", "storage: {services: [shelves, freezer]}\ncold-storage: {services: [freezer, idle]}");
        admin.register("shelves", "127.0.0.1:1");
        admin.register("freezer", "127.0.0.1:2", "noisy");

        for (String typo : List.of("cold-storag", "depot:cold-storag", "https://depot.example/ns#cold-storag")) {
            for (String option : List.of("--not", "--prefer")) {
                Outcome found = shop.succeed("discover --all storage " + option + " " + typo);
                assertThat(found.out()).contains("127.0.0.1:1", "127.0.0.1:2");
                assertThat(found.err()).contains("cold-storag' is not a concept", "did you mean 'cold-storage'?");
            }
        }
        for (String meaningful : List.of("cold-storage", "depot:cold-storage", "noisy", "freezer", "idle")) {
            assertThat(shop.succeed("discover --all storage --not " + meaningful)
                            .err())
                    .doesNotContain("the term");
        }
    }

    @Test
    void routerLogsEachWarningOnceAndCountsIt() throws Exception {
        shop.put("ship", "shipping: {services: [vans, drones]}\nair: {services: drones}");
        admin.register("vans", "127.0.0.1:1");
        admin.register("drones", "127.0.0.1:2");
        TestingShop.RouterUrls router =
                shop.route(shop.token("read"), "routes:\n  - to: {query: {all: [shipping], not: [air]}}\n");
        try (LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.client")) {
            awaitMetrics(router, 1, 0);
            shop.put("ship", "shipping: {services: [vans, drones]}");
            awaitMetrics(router, 1, 1);
            admin.register("vans", "127.0.0.1:3");
            awaitMetrics(router, 2, 1);
            shop.put("ship", "shipping: {services: [vans, drones]}\nair: {services: drones}");
            awaitMetrics(router, 2, 0);
            assertThat(warnings.containing("'air' is no longer a concept")).hasSize(1);
        }
    }

    private static void awaitMetrics(TestingShop.RouterUrls router, int instances, int warnings) {
        await().untilAsserted(() -> assertThat(shop.get(router.admin() + "/metrics"))
                .containsPattern("tagbahn_router_instances\\{.*} " + instances)
                .containsPattern("tagbahn_router_term_warnings\\{.*} " + warnings));
    }
}
