// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes that break a caller or a deployment indirectly, which {@code --if-safe} must refuse. Each test has a taxonomy of its own. */
@Tag("extended")
final class UnsafeChangeTest {
    @TempDir
    private static Path folder;

    private static TestingShop shop;

    @BeforeAll
    static void start() {
        shop = new TestingShop(folder, Map.of("compat.consul", "true", "compat.eureka", "true"));
        shop.succeed("namespace create base");
        shop.succeed("namespace create prod --fallback base");
        shop.succeed("namespace create legacy");
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static Outcome check(TestingShop at, String options, String name, String concepts) throws IOException {
        String yaml = "ontology: https://" + name + ".example/ns\nprefix: " + name + "\nconcept-tags: true\nconcepts:\n"
                + concepts.indent(2);
        Path file = Files.writeString(Files.createTempFile(folder, name, ".yaml"), yaml);
        return TestingShop.run(at.node(), at.root(), "ontology put --dry-run --if-safe" + options, file.toString());
    }

    private static String refusal(String name, String concepts) throws IOException {
        Outcome outcome = check(shop, "", name, concepts);
        assertThat(outcome.exitCode()).as("%s", outcome).isEqualTo(2);
        assertThat(outcome.err()).contains("the change is breaking");
        return outcome.out();
    }

    private static void register(String namespace, String service) {
        shop.succeed("register --once --ttl 1h --address 127.0.0.1:1 --namespace " + namespace + " --name " + service
                + " --id " + service);
    }

    private static void ask(String namespace, String term) throws Exception {
        assertThat(get("/v1/query?ns=" + namespace + "&all=" + term)).startsWith("200");
    }

    private static String get(String path) throws Exception {
        return shop.get("http://127.0.0.1:" + shop.node().httpPort() + path);
    }

    @Test
    void formerNameIsInUseWhileAProgramAsksForIt() throws Exception {
        shop.put("post", "letter-mail: {was: mail, services: letters}");
        register("default", "letters");
        String dropped = "letter-mail: {services: letters}";
        shop.succeed("discover --concept mail");
        assertThat(check(shop, "", "post", dropped).exitCode())
                .as("a person's lookup does not count")
                .isZero();

        assertThat(get("/v1/health/service/mail?consistent")).contains("letters");

        assertThat(refusal("post", dropped))
                .contains(
                        "The former name 'mail' is removed, but is still used by lookups of the caller",
                        "The consul lookup mail of the caller",
                        "loses the service letters.");
        await().until(() -> check(shop, " --callers-since 1ms", "post", dropped).exitCode() == 0);
        assertThat(check(shop, " --callers-since 36d", "post", dropped).err()).contains("--callers-since", "35 days");
    }

    @Test
    void readerOfEurekasRegistryMayUseAnyName() throws Exception {
        shop.put("rail", "train: {was: railway, services: sleepers}");
        register("legacy", "sleepers");
        await().until(() -> get("/ns/legacy/eureka/apps").contains("railway"));

        assertThat(refusal("rail", "train: {services: sleepers}"))
                .contains("no longer lists the service sleepers under the concept railway");
    }

    @Test
    void newServiceThatEndsAFallbackIsBreaking() throws Exception {
        shop.put("pay", "payment: {services: cards}");
        register("base", "cards");
        register("prod", "coupons");
        ask("prod", "payment");

        assertThat(refusal("pay", "payment: {services: [cards, coupons]}"))
                .contains("[prod] 'payment' no longer finds the service cards.", "uses a fallback only while");
    }

    @Test
    void serviceOfTheSameNameInAnotherNamespaceIsNoReplacement() throws Exception {
        shop.put("find", "finding:\nindexed: {is-a: finding}\nexperimental:");
        String register = "register --once --ttl 1h --address 127.0.0.1:1 --name search --namespace ";
        shop.succeed(register + "base --concept indexed");
        shop.succeed(register + "prod --concept experimental");
        ask("prod", "finding");

        assertThat(refusal("find", "finding:\nindexed: {is-a: finding}\nexperimental: {is-a: finding}"))
                .contains("[prod] 'finding' no longer finds the service search of the namespace base.");
    }

    @Test
    void instanceOfWeightZeroIsNoReplacement() throws Exception {
        shop.put("send", "sending:\nsmtp: {is-a: sending}\nrelay: {is-a: sending}");
        shop.succeed("register --once --ttl 1h --address 127.0.0.1:1 --name mailer --concept smtp");
        shop.succeed("register --once --ttl 1h --address 127.0.0.1:2 --name mailer --concept relay --weight 0");
        ask("default", "sending");

        assertThat(refusal("send", "sending:\nsmtp:\nrelay: {is-a: sending}"))
                .contains("'sending' no longer finds the service mailer.");
        assertThat(check(shop, "", "send", "sending:\nsmtp: {is-a: sending}\nrelay:")
                        .exitCode())
                .isZero();
    }

    @Test
    void drainedInstancesCount() throws Exception {
        shop.put("data", "database: {services: postgres}");
        register("default", "postgres");
        shop.succeed("set-status postgres draining");
        ask("default", "database");

        assertThat(refusal("data", "database: {services: postgress}"))
                .contains("'database' no longer finds the service postgres.");
    }

    @Test
    void inverseThatATokenDoesNotCoverIsBreaking() throws IOException {
        String ns = "https://till.example/ns#";
        shop.put("till", "checkout:");
        String token = shop.token("register concept=checkout");
        String statement = "<" + ns + "checkout> <" + ns + "accepts> <" + ns + "EUR>";
        assertThat(TestingShop.run(
                                shop.node(),
                                token,
                                "register --once --ttl 1h --name tills --address 127.0.0.1:1 --tag",
                                statement)
                        .exitCode())
                .isZero();
        Path inverse = Files.writeString(folder.resolve("inverse.ttl"), """
                @prefix owl: <http://www.w3.org/2002/07/owl#> .
                <https://till.example/inverse> a owl:Ontology .
                <%saccepts> owl:inverseOf <%sacceptedBy> .
                """.formatted(ns, ns));

        Outcome refused = TestingShop.run(shop.node(), shop.root(), "ontology put --if-safe", inverse.toString());

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.out())
                .contains("The service tills could no longer register with the token " + token.split("_", 3)[1]);
    }

    @Test
    void dnsLabelAndRegisteredNameMustKeepTheirMeaning() throws Exception {
        shop.put("upper", "Stock: {services: crates}");
        register("default", "crates");
        shop.put("first", "shelf:");
        register("default", "bins");
        ask("default", "stock");
        ask("default", "bins");

        assertThat(refusal("lower", "stock:"))
                .contains("The name 'stock' resolves to the concept lower:stock instead of upper:Stock.");
        assertThat(refusal("twins", "Bins:\nBINS:"))
                .contains("The registered name 'bins' becomes ambiguous in queries.");
    }

    @Test
    void reportIsIncompleteWhileARestartedNodeMayLackInstances(@TempDir Path own) throws IOException {
        try (TestingShop alone = new TestingShop(own, Map.of("lease.checkpoint", "false", "lease.default", "1h"))) {
            alone.put("shop", "payment: {services: cards}");
            alone.succeed("register --once --ttl 1h --address 127.0.0.1:1 --name cards");
            alone.restart();

            Outcome outcome = check(alone, " --json", "shop", "payment:");

            assertThat(outcome.exitCode()).isEqualTo(2);
            assertThat(outcome.out()).contains("\"breaking\":true", "registrations may be missing");
        }
    }

    @Test
    void nameThatNobodyUsesMayStopResolving(@TempDir Path own) throws IOException {
        String skos = "http://www.w3.org/2004/02/skos/core#";
        String subClassOf = "http://www.w3.org/2000/01/rdf-schema#subClassOf";
        Path prefixed = Files.writeString(
                folder.resolve("scheme.ttl"),
                "@prefix skos: <%s> . <urn:scheme#Topic> <%s> skos:Concept .".formatted(skos, subClassOf));
        Path plain = Files.writeString(
                folder.resolve("scheme.jsonld"),
                "{'@id':'urn:scheme#Topic','%s':{'@id':'%sConcept'}}"
                        .formatted(subClassOf, skos)
                        .replace('\'', '"'));
        // The other tests' taxonomies would keep the prefix declared.
        try (TestingShop alone = new TestingShop(own, Map.of())) {
            alone.succeed("ontology put --iri urn:scheme " + prefixed);

            Outcome stored = alone.succeed("ontology put --if-safe --iri urn:scheme " + plain);

            assertThat(stored.out()).containsSubsequence("Safe changes:", "'skos:Concept' no longer resolves");
        }
    }

    @Test
    void eurekaClientKeepsTheTypeOfAProviderButNotItsFacts() throws IOException {
        shop.succeed("namespace create bank");
        describe("first", "<urn:payment> ; <urn:fee> 1");
        describe("retyped", "<urn:refund> ; <urn:fee> 1");
        await().until(() -> get("/ns/bank/eureka/apps").contains("retyped"));
        String drain = "set-status first draining --if-safe --allow-incomplete -n bank";

        Outcome refused = TestingShop.run(shop.node(), shop.root(), drain);
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("the last instance of giro with the type <urn:payment>");

        describe("dearer", "<urn:payment> ; <urn:fee> 2");
        shop.succeed(drain);
    }

    private static void describe(String id, String typeAndFacts) throws IOException {
        Path file = Files.writeString(folder.resolve(id + ".ttl"), "<urn:giro> a " + typeAndFacts + " .");
        String register = "register --once --ttl 1h --address 127.0.0.1:1 -n bank --name giro --id " + id;
        Outcome outcome = TestingShop.run(shop.node(), shop.root(), register + " --description", file.toString());
        assertThat(outcome.exitCode()).as("%s", outcome).isZero();
    }

    @Test
    void lastInstanceUnderAEurekaClientNeedsTheWaiverThatTheRefusalNames() {
        shop.succeed("namespace create zoo");
        register("zoo", "tickets");
        await().until(() -> get("/ns/zoo/eureka/apps").contains("tickets"));
        String drain = "set-status tickets draining --if-safe --allow-incomplete --json -n zoo";

        Outcome refused = TestingShop.run(shop.node(), shop.root(), drain);

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err())
                .contains("reads the whole registry", "the last instance of tickets", "--ignore-caller");
        String reader = refused.json()
                .getAsJsonObject()
                .getAsJsonArray("doubts")
                .get(0)
                .getAsJsonObject()
                .get("caller")
                .getAsString();
        assertThat(TestingShop.run(shop.node(), shop.root(), drain + " --ignore-caller", reader)
                        .err())
                .contains("tickets is draining");
    }

    @Tag("slow")
    @Test
    void timeBeforeARestoreIsADoubt(@TempDir Path source, @TempDir Path target) {
        Path snapshot = folder.resolve("snapshot");
        try (TestingShop old = new TestingShop(source, Map.of())) {
            old.succeed("register --persistent --address 10.0.0.1:1 --name cards --id cards-1");
            old.succeed("register --persistent --address 10.0.0.2:1 --name cards --id cards-2");
            old.succeed("snapshot save " + snapshot);
        }
        try (TestingShop restored = new TestingShop(target, Map.of())) {
            restored.succeed("snapshot restore " + snapshot);
            restored.restart();
            restored.succeed("deregister cards-1 --if-safe --callers-since 32d");
            String last = "deregister cards-2 --if-safe --callers-since 32d";

            Outcome refused = TestingShop.run(restored.node(), restored.root(), last);

            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.err()).contains("A snapshot was restored", "--allow-incomplete");
            restored.succeed(last + " --allow-incomplete");
        }
    }
}
