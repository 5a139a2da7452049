// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.TestClients;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that {@code register -- COMMAND} runs as real processes start and stop while the README's checkout calls them. */
@Tag("extended")
final class WrappedProvidersIT {

    private static final int ROLLING_STOPS = 20;

    private final List<TestingProcess> wrappers = new ArrayList<>();

    @TempDir
    private Path folder;

    private TestingNode node;

    @BeforeEach
    void startNode() throws IOException {
        node = TestingNode.start(folder.resolve("data"));
        succeed("ontology", "put", example("taxonomy.yaml"));
        for (String name : List.of("acme", "globex")) {
            Files.writeString(
                    folder.resolve(name + ".tags"),
                    TestingRun.of("to-tags", example(name + ".ttl")).out());
        }
    }

    @AfterEach
    void stopAll() {
        wrappers.forEach(WrappedProvidersIT::kill);
        node.close();
    }

    @Test
    void rollingStopsLoseNoPost() {
        TestingProcess running = start("acme", freeAddress(), List.of());
        try (TestingCheckout checkout = startCheckout()) {
            for (int stops = 0; stops < ROLLING_STOPS; stops++) {
                TestingProcess next = start("acme", freeAddress(), List.of());
                stop(running);
                running = next;
            }
            checkout.awaitCalls();

            assertThat(checkout.takeLost()).isEmpty();
        }
    }

    @Test
    void killedProviderGetsNoCallUntilItHasWarmedUpAgain() throws IOException {
        String address = freeAddress();
        Path warm = Files.createFile(folder.resolve("warm"));
        // Neither the lease nor the verdict of the killed process may end by itself.
        List<String> checked = List.of(
                "--check=http=/warm", "--hidden-until-pass", "--check-interval=2s", "--check-down=10", "--ttl=10m");
        start("globex", freeAddress(), List.of());
        TestingProcess first = start("acme", address, checked, warm.toString());
        try (TestingCheckout checkout = startCheckout()) {
            checkout.awaitReceiptFrom("acme");
            kill(first);
            checkout.awaitReceiptFrom("globex");
            assertThat(checkout.takeLost()).as("the call in flight").hasSizeLessThanOrEqualTo(1);

            Files.delete(warm);
            TestingProcess second = start("acme", address, checked, warm.toString());
            assertThat(TestingRun.at(node, "discover", "acme").exitCode()).isOne();
            checkout.awaitCalls();
            Files.createFile(warm);
            checkout.awaitReceiptFrom("acme");

            assertThat(second.out()).doesNotContain("early call");
            assertThat(checkout.takeLost()).isEmpty();
        }
    }

    @Test
    void deployRecipeOfTheJenaGuideCanAlternateBetweenTwoPorts() throws IOException {
        List<String> addresses = List.of(freeAddress(), freeAddress());
        List<String> recipe = commandsOfJenaGuide("set-status");
        TestingProcess running = start("acme", addresses.get(0), List.of());
        try (TestingCheckout checkout = startCheckout()) {
            for (int version = 1; version <= 2; version++) {
                String oldAddress = addresses.get((version - 1) % 2);
                List<String[]> commands = recipe.stream()
                        .map(line -> line.replace("127.0.0.1:9101", oldAddress).split(" ", -1))
                        .toList();
                describeAcme(version);
                TestingProcess next = start("acme", addresses.get(version % 2), List.of());
                await().untilAsserted(() -> succeed(commands.get(0)));
                stop(running);
                commands.stream().skip(1).forEach(this::succeed);
                running = next;
                checkout.awaitCalls();
            }

            assertThat(checkout.takeLost()).isEmpty();
        }
    }

    private void describeAcme(int settlementDays) throws IOException {
        String description = Files.readString(Path.of(example("acme.ttl")))
                .replace(":settlementDays 1", ":settlementDays 1" + settlementDays);
        Path file = Files.writeString(folder.resolve("acme.ttl"), description);
        Files.writeString(
                folder.resolve("acme.tags"),
                TestingRun.of("to-tags", file.toString()).out());
    }

    private static List<String> commandsOfJenaGuide(String command) throws IOException {
        return Files.readAllLines(Path.of("../docs/guides/jena.md")).stream()
                .filter(line -> line.startsWith("tagbahn " + command))
                .map(line -> line.substring("tagbahn ".length()))
                .toList();
    }

    private TestingCheckout startCheckout() {
        return new TestingCheckout(TestClients.patient(node.address()));
    }

    /** Returns once the server listens and is registered. */
    private TestingProcess start(String name, String address, List<String> options, String... serverArguments) {
        List<String> line = new ArrayList<>(List.of("register", "--registry", node.address(), "--timeout=1m"));
        line.addAll(List.of("--name", name, "--address", address, "--tags-file", name + ".tags", "--drain=1500ms"));
        line.addAll(options);
        line.addAll(List.of("--", "python3", "-c", TestingCheckout.PROVIDER, name, address));
        line.addAll(List.of(serverArguments));
        TestingProcess wrapper = TestingProcess.startJvm(folder, List.of(), line.toArray(String[]::new));
        wrappers.add(wrapper);
        wrapper.awaitLine("listening");
        await().untilAsserted(() -> assertThat(wrapper.err()).contains("registered " + name));
        return wrapper;
    }

    private static void stop(TestingProcess wrapper) {
        assertThat(wrapper.terminate().exitCode()).isEqualTo(128 + 15);
    }

    /** Kills the wrapper first, so that it cannot deregister when its command exits. */
    private static void kill(TestingProcess wrapper) {
        List<ProcessHandle> commands = wrapper.handle().descendants().toList();
        wrapper.close();
        wrapper.exitCode();
        commands.forEach(ProcessHandle::destroyForcibly);
    }

    private void succeed(String... arguments) {
        Outcome outcome = TestingRun.at(node, arguments);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }

    private static String example(String file) {
        return TestingCheckout.EXAMPLE.resolve(file).toString();
    }

    private static String freeAddress() {
        return "127.0.0.1:" + FreePorts.next();
    }
}
