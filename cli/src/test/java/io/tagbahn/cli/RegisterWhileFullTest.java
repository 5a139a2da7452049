// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that keeps a registration says that the registry is full, and registers once there is room. */
@Tag("extended")
final class RegisterWhileFullTest {

    private static String[] register(TestingNode node, String name, String... more) {
        List<String> line =
                new ArrayList<>(List.of("register", "--registry", node.address(), "--name", name, "--id", name));
        line.addAll(List.of("--address", "10.0.0.1:80", "--meta", "notes=" + "x".repeat(40_000)));
        line.addAll(List.of(more));
        return line.toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commandKeepsTrying(boolean wrapsCommand, @TempDir Path folder) {
        try (TestingNode node = TestingNode.start(folder, Map.of("limits.bytes", "64KiB"))) {
            assertThat(TestingRun.of(register(node, "first", "--once", "--ttl", "1h"))
                            .exitCode())
                    .isZero();
            Outcome once = TestingRun.of(register(node, "second", "--once"));
            assertThat(once.exitCode()).isEqualTo(3);
            assertThat(once.err()).contains("the registry is full", "tagbahn services -A");

            TestingRun run = new TestingRun();
            Path stop = folder.resolve("stop");
            String[] line = wrapsCommand
                    ? register(
                            node,
                            "second",
                            "--",
                            "sh",
                            "-c",
                            "until [ -e \"$0\" ]; do sleep 0.1; done",
                            stop.toString())
                    : register(node, "second");
            CompletableFuture<Outcome> ended =
                    CompletableFuture.supplyAsync(() -> run.run(line), task -> new Thread(task).start());
            try {
                await().until(() -> run.err().contains("the registry is full"));
                assertThat(TestingRun.at(node, "deregister", "first").exitCode())
                        .isZero();
                await().until(() -> TestingRun.at(node, "discover", "second").exitCode() == 0);
            } finally {
                assertThat(stop.toFile().mkdir()).isTrue();
                if (!wrapsCommand) {
                    run.stop().raise();
                }
            }
            assertThat(ended.join().exitCode()).as(run.err()).isZero();
        }
    }
}
