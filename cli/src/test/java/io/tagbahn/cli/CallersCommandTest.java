// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TestClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tagbahn callers}, the names in it, and the warnings before a change. Each test has a namespace of its own. */
@Tag("extended")
final class CallersCommandTest {

    private static TestingShop shop;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        shop = new TestingShop(folder, Map.of());
        shop.put("shop", "payment: {services: [cards, wallet]}\n");
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static Outcome run(String command) {
        return TestingShop.run(shop.node(), shop.root(), command);
    }

    /** @param ids each starts with the name of its service */
    private static void createNamespace(String namespace, String... ids) {
        shop.succeed("namespace create " + namespace);
        for (String id : ids) {
            shop.succeed("register --persistent --address 10.0.0.1:80 -n %s --id %s --name %s"
                    .formatted(namespace, id, id.replaceFirst("-.*", "")));
        }
    }

    private static RegistryClientConfig config(String namespace) {
        return TestClients.config()
                .withRegistries(shop.node().address())
                .withToken(shop.root())
                .withNamespace(namespace);
    }

    private static void lookUp(String caller, String namespace, Consumer<RegistryClient> lookup) {
        try (RegistryClient client = RegistryClient.connect(config(namespace).withCaller(caller))) {
            lookup.accept(client);
        }
    }

    private static List<String> callers(Outcome outcome, String field) {
        return outcome.json().getAsJsonObject().getAsJsonArray(field).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(row -> row.get("caller").getAsString()
                        + (row.get("interactive").getAsBoolean() ? "?" : ""))
                .toList();
    }

    private static List<String> callers(String options) {
        return callers(run("callers --json " + options), "callers");
    }

    @Test
    void listsThoseWhoAskByNameOrByConcept() throws Exception {
        createNamespace("listed", "cards-1", "wallet-1", "parcels-1");
        lookUp("checkout", "listed", client -> client.semanticDiscover("payment"));
        lookUp("re\u202Efunds", "listed", client -> client.discover("cards"));
        lookUp("returns", "listed", client -> client.discover("parcels"));
        shop.succeed("discover cards -n listed");

        Outcome table = shop.succeed("callers cards -n listed --since 1h");

        assertThat(table.out()
                        .replaceAll("\\d+[sm] ago", "AGO")
                        .replaceAll(" +", " ")
                        .lines())
                .hasSize(4)
                .startsWith(
                        "CALLER NAMESPACE INTERFACE QUERY LAST-SEEN FINDS",
                        "checkout listed thrift payment AGO cards, wallet",
                        "cli (person) listed thrift cards AGO cards");
        assertThat(table.out()).doesNotContain("\u202E");
        assertThat(callers("--concept payment -n listed")).contains("checkout").doesNotContain("returns");
        JsonObject overHttp = JsonParser.parseString(
                        shop.get("http://127.0.0.1:" + shop.node().httpPort() + "/v1/callers?ns=listed")
                                .substring("200 ".length()))
                .getAsJsonObject();
        assertThat(shop.succeed("callers -n listed --json").json()).isEqualTo(overHttp);
        Outcome none = run("callers --unmet -n listed");
        assertThat(none.exitCode()).isEqualTo(1);
        assertThat(none.err()).contains("no unmet lookup is recorded since", "in the namespace listed");
    }

    @Test
    void allNamespacesListsEachCallerOnce() {
        createNamespace("shared", "labels-1");
        createNamespace("team", "labels-2");
        shop.succeed("namespace set team --fallback shared");
        lookUp("packing", "team", client -> client.discover("labels"));
        shop.succeed("set-status labels-2 draining -n team");
        lookUp("returns", "shared", client -> client.discover("labels"));

        assertThat(run("callers labels").err()).contains("no lookup", "in the namespace default", "--all-namespaces");
        assertThat(callers("labels -n shared")).containsExactly("packing", "returns");
        assertThat(callers("labels -A")).containsOnlyOnce("packing", "returns");
        assertThat(run("callers labels -A -n team").exitCode()).isEqualTo(2);
    }

    @Test
    void aClientIsNamedAfterTheFirstServiceThatItRegistersUnlessItHasAName() throws IOException {
        createNamespace("named", "cards-1");
        try (RegistryClient client = RegistryClient.connect(config("named"))) {
            client.register("checkout", "10.0.0.2:80");
            client.register("checkout-admin", "10.0.0.2:81");
            client.withoutFallback().discover("cards");
        }
        lookUp("chosen", "named", client -> {
            client.register("refunds", "10.0.0.3:80");
            client.discover("cards");
        });
        shop.route(shop.token("read namespace=named"), "routes:\n  - to: {service: cards}\n");

        assertThat(callers("cards -n named")).containsExactly("checkout", "chosen", "router");
    }

    @Test
    void aNamedLookupAndAWatchWithoutATerminalArePrograms() {
        createNamespace("scripts", "cards-1");
        Supplier<TestingRun> script = () -> new TestingRun()
                .with("TAGBAHN_REGISTRY", shop.node().address())
                .with("TAGBAHN_TOKEN", shop.root())
                .with("TAGBAHN_NAMESPACE", "scripts");
        script.get().with("TAGBAHN_CALLER", "nightly").run("discover", "cards");
        assertThat(script.get()
                        .with("TAGBAHN_CALLER", "x".repeat(256))
                        .run("discover", "cards")
                        .err())
                .contains("TAGBAHN_CALLER", "255");
        TestingRun watch = script.get();
        CompletableFuture<Outcome> watching =
                CompletableFuture.supplyAsync(() -> watch.run("watch", "cards"), task -> new Thread(task).start());
        try {
            await().untilAsserted(() -> assertThat(callers("cards -n scripts")).containsExactly("cli", "nightly"));
        } finally {
            watch.stop().raise();
            watching.join();
        }
    }

    @Test
    void anImporterNamesItselfAtItsSource(@TempDir Path folder) {
        try (TestingNode source = TestingNode.start(folder)) {
            createNamespace("copies");
            await().until(() -> TestingRun.at(source, "node").exitCode() == 0);

            shop.succeed("import --from tagbahn " + source.address() + " --name eu --into copies");

            assertThat(callers(TestingRun.at(source, "callers", "--json"), "callers"))
                    .containsExactly("importer");
        }
    }

    @Test
    void onlyTheLastInstanceIsRefused() {
        createNamespace("last", "cards-1", "cards-2", "wallet-1");
        lookUp("checkout", "last", client -> client.semanticDiscover("payment"));
        lookUp("refunds", "last", client -> client.discover("cards"));
        shop.succeed("discover wallet -n last");

        assertThat(run("set-status --service cards draining --if-safe -n last").exitCode())
                .isEqualTo(2);
        assertThat(shop.succeed("set-status cards-1 draining --if-safe -n last").err())
                .doesNotContain("warning");
        for (String change :
                List.of("set-status cards-2 out-of-service", "deregister cards-2", "set-weight cards-2 0")) {
            Outcome refused = run(change + " --if-safe -n last --json");
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.err()).contains("refunds in last asks for cards", "nothing was changed");
            assertThat(callers(refused, "strandedCallers")).containsExactly("refunds");
        }
        assertThat(shop.succeed("discover cards -n last").out()).contains("cards-2");
        shop.succeed("deregister wallet-1 --if-safe -n last");

        assertThat(shop.succeed("set-status cards-2 draining -n last").err())
                .containsSubsequence("will be left with no instance", "checkout", "refunds", "cards-2 is draining");
        await().until(() -> {
            lookUp("refunds", "last", client -> assertThatThrownBy(() -> client.discover("cards")));
            return !callers("--unmet -n last").isEmpty();
        });
        assertThat(shop.succeed("callers --unmet -n last").out())
                .containsPattern("refunds .* unmet \\(missing: cards\\)");
        assertThat(shop.succeed("set-status cards-2 up --if-safe -n last").err())
                .doesNotContain("warning");
    }

    @Test
    void weightZeroCountsAsNoInstanceWhetherItIsAnOperatorsOrTheInstancesOwn() {
        createNamespace("weighed", "cards-1");
        shop.succeed("register --persistent -n weighed --name cards --id idle --address 10.0.0.9:80 --weight 0");
        lookUp("checkout", "weighed", client -> client.discover("cards"));
        assertThat(run("set-weight cards-1 0 --if-safe -n weighed").exitCode()).isEqualTo(2);

        shop.succeed("set-weight idle 5 --if-safe -n weighed");
        shop.succeed("set-weight cards-1 0 --if-safe -n weighed");

        Outcome refused = run("set-weight idle --clear --if-safe -n weighed");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("checkout in weighed asks for cards");
    }

    @Test
    void aDrainedInstanceIsStillAwaitedAndOneNameDoesNotStandInForAnother() {
        createNamespace("awaited", "cards-1", "wallet-1");
        lookUp("importer", "awaited", client -> client.tagDiscover("cards", "wallet"));
        assertThat(shop.succeed("set-status cards-1 draining --ignore-caller importer -n awaited")
                        .err())
                .contains("without --if-safe, the change is applied");

        assertThat(run("deregister cards-1 --if-safe --allow-incomplete -n awaited")
                        .err())
                .contains("importer in awaited asks for", "nothing was changed");
        assertThat(shop.succeed("deregister cards-1 --if-safe --ignore-caller importer -n awaited")
                        .err())
                .doesNotContain("warning");
        assertThat(run("deregister cards-1 --if-safe -n awaited").exitCode()).isEqualTo(1);
    }

    @Test
    void aLimitedTokenIsRefusedForCallersThatItMayNotSee() {
        createNamespace("lender", "cards-1", "wallet-1");
        shop.succeed("namespace create secret --fallback lender");
        lookUp("merger", "secret", client -> client.discover("cards"));
        String token = shop.token("read,operate namespace=lender name=cards");

        Outcome refused = TestingShop.run(shop.node(), token, "deregister cards-1 --if-safe --ignore-caller merger");
        Outcome denied = TestingShop.run(shop.node(), token, "deregister wallet-1 --if-safe");

        assertThat(List.of(refused, denied)).map(Outcome::exitCode).containsOnly(2);
        assertThat(refused.err()).contains("(hidden) in lender asks for cards").doesNotContain("merger", "secret");
        shop.succeed("discover wallet -n lender");
    }

    @Test
    void aFallbackCountsInBothDirections() {
        createNamespace("base", "cards-1");
        createNamespace("preview", "cards-2");
        shop.succeed("namespace set preview --fallback base");
        lookUp("checkout", "preview", client -> client.discover("cards"));

        shop.succeed("set-weight cards-2 0 --if-safe -n preview");
        shop.succeed("deregister cards-2 --if-safe -n preview");
        Outcome refused = run("deregister cards-1 --if-safe -n base");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("checkout in preview asks for cards");
        await().until(() ->
                run("deregister cards-1 --if-safe --callers-since 1ms -n base").exitCode() == 0);
    }

    @Test
    void aTokenThatCannotSeeTheCallersIsToldSoAndCannotBeSure() {
        createNamespace("blind", "cards-1");
        lookUp("checkout", "blind", client -> client.discover("cards"));
        String token = shop.token("operate namespace=blind");

        Outcome careful = TestingShop.run(shop.node(), token, "set-status cards-1 draining --if-safe");
        assertThat(careful.exitCode()).isEqualTo(2);
        assertThat(careful.err()).contains("may not read");
        shop.succeed("discover cards -n blind");

        Outcome done = TestingShop.run(shop.node(), token, "set-status cards-1 draining");
        assertThat(done.exitCode()).isZero();
        assertThat(done.err()).contains("not all callers are known").doesNotContain("checkout");
    }
}
