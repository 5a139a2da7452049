// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.AccessOptions;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Iri;
import io.tagbahn.model.OntologyImpact;
import io.tagbahn.model.OntologyImpact.Change;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The impact report, and the options that act on it. Each test has a taxonomy and services of its own. */
@Tag("extended")
final class ImpactReportTest {

    private static final Duration LEASE = Duration.ofMinutes(10);

    @TempDir
    private static Path folder;

    private static TestingShop shop;
    private static RegistryClient admin;

    @BeforeAll
    static void start() {
        shop = new TestingShop(folder, Map.of());
        admin = shop.client(shop.root(), LEASE);
        shop.succeed("namespace create prod");
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static String iri(String name) {
        return "https://" + name + ".example/ns";
    }

    private static String yaml(String name, String concepts) {
        return "ontology: " + iri(name) + "\nprefix: " + name + "\nconcepts:\n" + concepts.indent(2);
    }

    private static String file(String name, String concepts) throws IOException {
        return Files.writeString(Files.createTempFile(folder, name, ".yaml"), yaml(name, concepts))
                .toString();
    }

    private static OntologyImpact dryRun(String name, String concepts) {
        OntologyFile file =
                OntologyFile.taxonomy(new Iri(iri(name)), yaml(name, concepts).getBytes(StandardCharsets.UTF_8));
        return admin.ontologies().dryRun(file).impact().orElseThrow();
    }

    private static List<Change> changes(OntologyImpact impact, String kind) {
        return impact.changes().stream()
                .filter(change -> change.kind().equals(kind))
                .toList();
    }

    private static Outcome run(String token, String command, String file) {
        return TestingShop.run(shop.node(), token, command + " --timeout 2m", file);
    }

    /** A service at the address of this test would lend its name to the callers. */
    private static void register(String namespace, String service) {
        shop.succeed("register --once --ttl 1h --timeout 2m --address 10.0.0.1:1 --namespace " + namespace + " --name "
                + service);
    }

    private static String stored(String name) {
        return shop.succeed("ontology get --format yaml " + iri(name)).out();
    }

    private static InstanceWatch watch(RegistryClient client, CallTarget target) {
        InstanceWatch watch = InstanceWatch.trustingEmptyLists(client, target, InstanceWatch.Listener.NONE);
        await().until(() -> watch.instances().isPresent());
        return watch;
    }

    @Test
    void readerChecksAChangeAndSeesOnlyItsOwnNamespaces() throws IOException {
        shop.put("pay", "card-payment: {services: cards}");
        register("prod", "cards");
        String tokenId =
                shop.token("register namespace=prod concept=card-payment").split("_", 3)[1];
        String renamed = file("pay", "credit-card-payment: {services: cards}");
        String reader = shop.token("read namespace=prod");
        String check = "ontology put --dry-run --if-safe";

        Outcome full = run(shop.root(), check + " --json", renamed);
        Outcome own = run(reader, check, renamed);
        Outcome other = run(shop.token("read"), check, renamed);

        assertThat(List.of(full, own, other)).map(Outcome::exitCode).containsOnly(2);
        JsonObject first = full.json()
                .getAsJsonObject()
                .getAsJsonObject("impact")
                .getAsJsonArray("changes")
                .get(0)
                .getAsJsonObject();
        assertThat(first.toString())
                .contains(
                        "\"kind\":\"concept-removed\"",
                        "\"namespace\":\"prod\"",
                        "\"services\":[\"cards\"]",
                        tokenId,
                        "\"renamedTo\":\"credit-card-payment\"");
        assertThat(own.out())
                .containsSubsequence(
                        "Breaking changes:",
                        "[prod]",
                        "the service cards; 1 token",
                        "was: [card-payment]",
                        "Safe changes:")
                .doesNotContain(tokenId);
        assertThat(other.out())
                .contains("used by 1 token", "may not read their namespaces: 1 breaking change")
                .doesNotContain("cards", "prod", tokenId);
        assertThat(run(reader, check, file("pay", "credit-card-payment: {was: card-payment, services: cards}"))
                        .exitCode())
                .isZero();
        assertThat(run(reader, "ontology put --if-safe", renamed).err()).contains("needs the ontology scope");
        assertThat(run(shop.token("read name=cards"), check, renamed).err()).contains("the read scope without limits");
    }

    @Test
    void dryRunDoesNotTellWhatRunsInOtherNamespaces() throws IOException {
        register("prod", "merger");
        String reader = shop.token("read");

        List<JsonObject> receipts = new ArrayList<>();
        for (String guess : List.of("merger", "layoff")) {
            JsonObject receipt = run(
                            reader, "ontology put --dry-run --json", file("probe", "guess: {services: " + guess + "}"))
                    .json()
                    .getAsJsonObject();
            receipt.remove("contentHash");
            receipt.remove("info");
            receipts.add(receipt);
        }

        assertThat(receipts.get(0)).isEqualTo(receipts.get(1));
    }

    @Test
    void breakingChangeIsRefusedConfirmedOrForced() throws IOException {
        shop.put("post", "mail: {services: letters}");
        register("default", "letters");
        admin.semanticDiscover("mail");
        String emptied = file("post", "mail: {label: emptied}");

        Outcome refused = run(shop.root(), "ontology put --if-safe --yes", emptied);
        Outcome declined = onTerminal("n\n", "put", emptied);

        assertThat(List.of(refused, declined)).map(Outcome::exitCode).containsOnly(2);
        assertThat(declined.out()).containsOnlyOnce("'mail' no longer finds the service letters.");
        assertThat(stored("post")).doesNotContain("emptied");
        assertThat(Files.readString(folder.resolve("node/audit.log"))).contains("\"refused\"");

        assertThat(onTerminal("Y\n", "put", emptied).exitCode()).isZero();
        assertThat(stored("post")).contains("emptied");
        assertThat(onTerminal("", "put", file("post", "mail: {services: letters}"))
                        .err())
                .doesNotContain("Apply");
        assertThat(onTerminal("", "put", emptied, "--yes").exitCode()).isZero();

        shop.put("post", "mail: {services: letters}");
        assertThat(run(shop.root(), "ontology remove --if-safe", iri("post")).exitCode())
                .isEqualTo(2);
        assertThat(run(shop.root(), "ontology remove --dry-run --json", iri("post"))
                        .out())
                .contains("\"removed\":false", "concept-removed");
        assertThat(shop.succeed("ontology remove --yes " + iri("post")).out())
                .contains(", removed\n", "still used by the service letters");
    }

    private static Outcome onTerminal(String answer, String... arguments) {
        return new TestingRun()
                .with(RegistryOptions.VARIABLE, shop.node().address())
                .with(AccessOptions.TOKEN, shop.root())
                .answering(answer)
                .run(("ontology\n" + String.join("\n", arguments)).split("\n", -1));
    }

    @Test
    void nameThatStopsResolvingIsBreakingOnceACallerUsesIt() throws IOException {
        shop.put("north", "search: {synonyms: [finder]}");
        assertThat(dryRun("south", "search:").isSafe()).isTrue();
        admin.semanticDiscover("search");

        assertThat(changes(dryRun("south", "search:"), Change.NAME_AMBIGUOUS))
                .singleElement()
                .matches(Change::breaking)
                .extracting(Change::summary)
                .isEqualTo("The name 'search' becomes ambiguous between the concepts north:search and south:search.");
        assertThat(dryRun("south", "search: {same-as: 'north:search'}").isSafe())
                .isTrue();
        assertThat(dryRun("north", "search:").changes())
                .map(Change::summary)
                .containsExactly("The name 'finder' no longer resolves.");
    }

    @Test
    void watchesAreJudgedByTheirExclusionsAndTokens() throws IOException {
        String taxonomy =
                "ride: {services: [taxi, %s]}\nshared: {is-a: ride, services: [%s]}\nfreight: {services: [%s]}";
        shop.put("cabs", taxonomy.formatted("limo", "bus", "truck"));
        List.of("taxi", "limo", "bus", "truck").forEach(service -> register("default", service));
        CallTarget unshared = CallTarget.query(
                InstanceQuery.builder().all("ride").not("shared").build());
        try (InstanceWatch excluding = watch(admin, unshared);
                InstanceWatch limited =
                        watch(shop.client(shop.token("read concept=freight"), LEASE), CallTarget.named("truck"))) {
            assertThat(excluding.instances().orElseThrow()).hasSize(2);
            assertThat(limited.instances().orElseThrow()).hasSize(1);

            List<Change> admitted =
                    changes(dryRun("cabs", taxonomy.formatted("limo, bus", "", "truck")), Change.WATCH_CHANGED);
            List<Change> moved =
                    changes(dryRun("cabs", taxonomy.formatted("limo, truck", "bus", "")), Change.WATCH_CHANGED);
            OntologyImpact removed = dryRun("cabs", "ride: {services: [taxi, limo, bus]}\nfreight: {services: truck}");

            assertThat(admitted).singleElement().matches(Change::breaking).satisfies(change -> {
                assertThat(change.query()).contains("all[ride] not[shared]");
                assertThat(change.affected().callers()).isNotEmpty().allMatch(caller -> caller.startsWith("token "));
                assertThat(change.summary()).endsWith("gains 1 instance of the service bus, which it excludes today.");
            });
            assertThat(moved).map(Change::breaking).containsExactly(true, false);
            assertThat(moved.get(0).summary()).endsWith("loses 1 instance of the service truck.");
            // The watch keeps the meaning of 'shared', so its result stays.
            assertThat(removed.changes()).singleElement().satisfies(change -> {
                assertThat(change.kind()).isEqualTo(Change.CONCEPT_REMOVED);
                assertThat(change.affected().watches()).containsExactly("all[ride] not[shared]");
            });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gift-fee:                               | big-gift-fee:                   | big-gift-fee
            colour-fee:                             | color-fee:                      | color-fee
            old: {label: Wrapping}                  | new: {label: Wrapping}; other:  | new
            old: {services: wrap}                   | new: {services: wrap}; other:   | new
            gift-fee: {is-a: fee}                   | express-fee: {is-a: fee}        |
            gift-fee: {is-a: fee}                   | small-gift-fee: {is-a: fee}; large-gift-fee: {is-a: fee} |
            """)
    void wasIsSuggestedOnlyForOneSimilarConcept(String before, String after, String suggested) throws IOException {
        shop.put("fees", "fee:\n" + before);

        OntologyImpact impact = dryRun("fees", "fee:\n" + after.replace("; ", "\n"));

        assertThat(impact.isSafe()).isTrue();
        assertThat(impact.changes())
                .singleElement()
                .extracting(change -> change.renamedTo().orElse(null))
                .isEqualTo(suggested);
    }

    @Test
    void longReportKeepsBreakingChangesAndCountsTheRest() throws IOException {
        List<String> services =
                IntStream.range(0, 105).mapToObj(i -> "bulk" + i).toList();
        services.forEach(service -> admin.register(service, "10.0.0.1:1"));
        shop.put("bulk", "zone: {services: " + services + "}");
        admin.semanticDiscover("zone");

        OntologyImpact impact = dryRun(
                "bulk",
                IntStream.range(0, 250)
                        .mapToObj(i -> "area" + i + ": {services: bulk0}\n")
                        .collect(Collectors.joining("", "zone:\n", "")));

        assertThat(impact.changes()).hasSize(200);
        assertThat(impact.omitted()).isEqualTo(52);
        Change first = impact.changes().get(0);
        assertThat(first.kind()).isEqualTo(Change.SERVICES_LOST);
        assertThat(first.affected().services()).hasSize(100);
        assertThat(first.affected().omitted()).isEqualTo(5);
        assertThat(first.summary()).endsWith(" and 100 more.");
    }
}
