// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code register -- COMMAND} as a real process, with real signals. */
final class RegisterIT {

    @TempDir
    private Path folder;

    @Test
    void signalsAreForwardedAndTheInstanceIsDeregisteredFirst() throws IOException, InterruptedException {
        // Not SIGHUP: under nohup it is ignored, also by every child process.
        String script = """
                trap 'echo reloading now' USR1
                trap 'echo USR2 received' USR2
                trap 'echo WINCH received' WINCH
                trap 'trap "exit 5" USR1; echo stopping now' TERM
                echo started now
                while kill -0 $PPID; do sleep 0.05; done""";
        try (TestingNode node = TestingNode.start(folder.resolve("data"));
                TestingProcess register = TestingProcess.start(
                        folder,
                        TestingProcess.script(),
                        Map.of("TAGBAHN_CDS", "off"),
                        "register",
                        "--registry",
                        node.address(),
                        "--name",
                        "web",
                        "--address",
                        "127.0.0.1:8000",
                        "--drain",
                        "0s",
                        "--",
                        "sh",
                        "-c",
                        script)) {
            register.awaitLine("started ");
            await().untilAsserted(() -> assertThat(register.err()).contains("registered web"));
            register.signal("USR1");
            register.awaitLine("reloading ");
            for (String signal : List.of("USR2", "WINCH")) {
                register.signal(signal);
                register.awaitLine(signal);
            }
            assertThat(TestingRun.at(node, "discover", "web").exitCode()).isZero();

            register.signal("TERM");
            register.awaitLine("stopping ");
            assertThat(TestingRun.at(node, "discover", "web").exitCode()).isOne();

            register.signal("USR1");
            assertThat(register.exitCode(Duration.ofMinutes(1))).isEqualTo(5);
        }
    }
}
