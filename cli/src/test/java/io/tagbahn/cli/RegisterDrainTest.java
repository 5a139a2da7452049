// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When {@code register -- COMMAND} starts and stops its command. */
@Tag("extended")
final class RegisterDrainTest {

    private static final String HIDDEN = "--check=tcp --hidden-until-pass";
    private static final int TERMINATED = 128 + 15;

    /** Reports its start and SIGUSR1 with files in a directory, and runs until the file {@code exit} appears there. */
    private static final String SCRIPT = """
            trap ': > "$0/signalled"' USR1
            : > "$0/started"
            while [ -d "$0" ] && [ ! -e "$0/exit" ]; do sleep 0.05; done
            exit 7""";

    private final TestingRun run = new TestingRun();

    @TempDir
    private Path folder;

    private TestingNode node;

    @BeforeEach
    void startNode() {
        node = TestingNode.start(folder.resolve("data"), Map.of("limits.tags-per-registration", "2"));
        run.with(RegistryOptions.VARIABLE, node.address());
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    @Test
    void commandServesForFiveSecondsByDefault() {
        CompletableFuture<Outcome> ended = startRegistered("--ttl=1m");
        long startNanos = System.nanoTime();
        run.signal("TERM");

        assertThat(ended.join().exitCode()).isEqualTo(TERMINATED);
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
        assertThat(run.err()).containsSubsequence("deregistered web", "stopping the command in 5s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "INT"})
    void secondStopSignalEndsTheDrainAndOtherSignalsDoNot(String first) {
        CompletableFuture<Outcome> ended = startRegistered("--drain=1h");
        run.signal(first);
        await().until(() -> TestingRun.at(node, "discover", "web").exitCode() == 1);
        run.signal("USR1");
        await().until(() -> Files.exists(folder.resolve("signalled")));
        assertThat(ended).isNotDone();

        run.signal("TERM");

        assertThat(ended.join().exitCode()).isEqualTo(TERMINATED);
    }

    @Test
    void exitOfTheCommandEndsTheDrain() throws IOException {
        CompletableFuture<Outcome> ended = startRegistered("--drain=1h");
        run.signal("TERM");
        await().until(() -> run.err().contains("stopping the command"));

        Files.createFile(folder.resolve("exit"));

        assertThat(ended.join().exitCode()).isEqualTo(7);
    }

    @Test
    void hiddenInstanceDoesNotRegisterForAMissingCommand() {
        Outcome outcome = start(HIDDEN, folder.resolve("missing").toString()).join();

        assertThat(outcome.exitCode()).isEqualTo(127);
        assertThat(outcome.err()).doesNotContain("registered web");
    }

    @Test
    void hiddenCommandStartsWithoutItsRegistry() throws IOException {
        run.with(RegistryOptions.VARIABLE, "127.0.0.1:" + FreePorts.next()).withDefaultTimeouts();
        Files.createFile(folder.resolve("exit"));

        assertThat(startScript(HIDDEN).join().exitCode()).isEqualTo(7);
        assertThat(run.err()).contains("not registered after 2s; starting the command anyway");
    }

    @Test
    void hiddenCommandDoesNotStartIfItsRegistrationIsRejected() {
        Outcome outcome = startScript(HIDDEN + " --tag=a --tag=b --tag=c").join();

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).containsIgnoringCase("tags");
        assertThat(folder.resolve("started")).doesNotExist();
    }

    @Test
    void hiddenCommandDoesNotStartAfterAStopSignal() {
        run.with(RegistryOptions.VARIABLE, "127.0.0.1:" + FreePorts.next());
        run.stop().raise();

        assertThat(startScript(HIDDEN).join().exitCode()).isZero();
        assertThat(folder.resolve("started")).doesNotExist();
    }

    private CompletableFuture<Outcome> startRegistered(String options) {
        CompletableFuture<Outcome> ended = startScript(options);
        await().until(() -> run.err().contains("registered web") && Files.exists(folder.resolve("started")));
        return ended;
    }

    private CompletableFuture<Outcome> startScript(String options) {
        return start(options, "sh", "-c", SCRIPT, folder.toString());
    }

    private CompletableFuture<Outcome> start(String options, String... command) {
        List<String> line =
                new ArrayList<>(List.of("register", "--name=web", "--address=127.0.0.1:" + FreePorts.next()));
        line.addAll(List.of(options.split(" ", -1)));
        line.add("--");
        line.addAll(List.of(command));
        return CompletableFuture.supplyAsync(
                        () -> run.run(line.toArray(String[]::new)), task -> new Thread(task).start())
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
