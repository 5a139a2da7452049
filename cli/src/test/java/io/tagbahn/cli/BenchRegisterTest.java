// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NoPeersAvailable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tagbahn bench register} on a cluster that is in use. Each test has a namespace of its own. */
@Tag("extended")
final class BenchRegisterTest {

    private static TestingShop shop;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        shop = new TestingShop(folder, Map.of());
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    private static Outcome bench(TestingRun run, String token, String options) {
        return run.run("bench register --registry %s --token %s %s"
                .formatted(shop.node().address(), token, options)
                .split(" "));
    }

    private static RegistryClient connect(String namespace) {
        RegistryClientConfig config = TestClients.config()
                .withRegistries(shop.node().address())
                .withToken(shop.root())
                .withNamespace(namespace)
                .withCaller("gateway");
        return RegistryClient.connect(config.withKept(config.kept().none()));
    }

    private static boolean finds(RegistryClient client, String tag) {
        try {
            return !client.tagDiscover(tag).instances().isEmpty();
        } catch (NoPeersAvailable e) {
            return false;
        }
    }

    private static void assertNoServiceIn(String namespace) {
        assertThat(TestingShop.run(shop.node(), shop.root(), "services --json -n " + namespace)
                        .json()
                        .getAsJsonArray())
                .isEmpty();
    }

    @Test
    void measuresEachWayWithALimitedToken(@TempDir Path out) throws IOException {
        shop.succeed("namespace create measured");
        String rule = "read,register namespace=measured name-prefix=tagbahn-bench-";
        String token = TestingRun.at(shop.node(), "token", "create", "--token", shop.root(), "--allow", rule)
                .out()
                .strip();

        Outcome outcome = bench(new TestingRun(), token, "--tags 70 --duration 0s --json --out " + out);

        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        assertThat(outcome.err()).contains("warming up", "measuring");
        JsonObject document = outcome.json().getAsJsonObject();
        assertThat(document.getAsJsonArray("rows"))
                .extracting(row -> row.getAsJsonObject().get("calls").getAsInt())
                .containsExactly(70, 3, 1);
        assertThat(document.get("ratio").getAsDouble()).isPositive();
        assertThat(document.get("rounds").getAsInt()).isEqualTo(5);
        assertThat(document.get("nodes").getAsInt()).isEqualTo(1);
        assertThat(document.get("replicas").getAsInt()).isEqualTo(1);
        String date = document.get("date").getAsString();
        assertThat(date).matches("\\d{4}-\\d\\d-\\d\\d");
        for (String file : List.of("register.html", "register-times.svg", "register.csv", "register.json")) {
            // The chart wraps its notes.
            String text = Files.readString(out.resolve(file)).replaceAll("</text>\\s*<text[^>]*>", " ");
            assertThat(text)
                    .as(file)
                    .contains(date, document.get("version").getAsString(), System.getProperty("os.arch"));
            assertThat(text).as(file).containsAnyOf("90th percentile", "p90Millis");
            assertThat(outcome.err()).containsSubsequence("saved ", file, " in " + out);
        }
        assertThat(out.resolve("register-times.svg")).content().contains("are faster because");
        assertNoServiceIn("measured");
    }

    /** The ID decides an instance's home, and a registration is faster through its home than through another node. */
    @Tag("slow")
    @Test
    void roundsRegisterTheirBatchesUnderDifferentIds() {
        shop.succeed("namespace create spread");
        TestingRun run = new TestingRun();
        CompletableFuture<Outcome> outcome =
                CompletableFuture.supplyAsync(() -> bench(run, shop.root(), "--tags 60 --duration 120s -n spread"));
        Set<String> services = new HashSet<>();
        Set<InstanceId> ids = new HashSet<>();
        try (RegistryClient gateway = connect("spread")) {
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .ignoreException(NoPeersAvailable.class)
                    .untilAsserted(() -> {
                        gateway.allNames().names().stream()
                                .filter(name -> name.endsWith("-batch30"))
                                .forEach(services::add);
                        for (String service : services) {
                            gateway.discover(service).instances().forEach(instance -> ids.add(instance.id()));
                        }
                        assertThat(ids).hasSizeGreaterThan(2);
                    });
        } finally {
            run.stop().raise();
            outcome.join();
        }
        assertNoServiceIn("spread");
    }

    @Test
    void redrawsItsProgressOnlyOnATerminal() {
        shop.succeed("namespace create progress");
        String options = "--tags 1 --duration 0s -n progress";

        Outcome redirected = bench(new TestingRun().with("TERM", "xterm"), shop.root(), options);
        Outcome terminal = bench(new TestingRun().with("TERM", "xterm").answering(""), shop.root(), options);

        assertThat(redirected.err()).containsOnlyOnce("measuring").doesNotContain("\r");
        assertThat(terminal.err()).contains("\r[");
        assertThat(terminal.err().lines().filter(line -> line.startsWith("["))).allMatch(line -> line.length() < 80);
    }

    @Test
    void helpGivesTheRealDefaultOfRegistry() {
        assertThat(TestingRun.of("bench", "register", "--help").out().replaceAll("\\s+", " "))
                .contains("Default: start a cluster.")
                .doesNotContain("Default: TAGBAHN_REGISTRY");
    }

    @Test
    void removesItsDataAfterAFailure() {
        shop.succeed("namespace create small --max-instances 10");

        Outcome outcome = bench(new TestingRun(), shop.root(), "--tags 70 -n small");

        assertThat(outcome.exitCode()).isNotZero();
        assertThat(outcome.err()).contains("small", "10").doesNotContain("may remain");
        assertNoServiceIn("small");
    }

    @Tag("slow")
    @Test
    void printsResultsThatItCannotSave(@TempDir Path folder) throws IOException {
        shop.succeed("namespace create unsaved");
        Path file = Files.createFile(folder.resolve("results"));

        Outcome outcome = bench(new TestingRun(), shop.root(), "--tags 5 --duration 0s -n unsaved --out " + file);

        assertThat(outcome.exitCode()).isNotZero();
        assertThat(outcome.out()).contains("times as fast");
        assertThat(outcome.err()).contains(file + " is not a directory");
    }

    @Tag("slow")
    @Test
    void interruptedRunLeavesNoDataAndNoUnmetCaller() {
        shop.succeed("namespace create watched");
        TestingRun run = new TestingRun();
        CompletableFuture<Outcome> outcome =
                CompletableFuture.supplyAsync(() -> bench(run, shop.root(), "--duration 120s -n watched"));
        try (RegistryClient gateway = connect("watched")) {
            String found = await().atMost(PATIENCE)
                    .until(
                            () -> gateway.allNames().names().stream()
                                    .limit(1)
                                    .filter(name -> finds(gateway, name))
                                    .findAny(),
                            Optional::isPresent)
                    .orElseThrow();
            run.stop().raise();

            assertThat(outcome.join().err()).contains("interrupted");
            assertNoServiceIn("watched");
            // A lookup in the first second after a loss may not count.
            await().atMost(PATIENCE).during(Duration.ofSeconds(2)).until(() -> !finds(gateway, found));
            assertThat(shop.succeed("callers -n watched --json").out())
                    .contains("gateway", "\"unmet\":false")
                    .doesNotContain("\"unmet\":true");
        } finally {
            run.stop().raise();
        }
    }
}
