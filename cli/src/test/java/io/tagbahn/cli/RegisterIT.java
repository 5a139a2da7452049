// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
                TestingProcess register =
                        wrap(node, Map.of("TAGBAHN_CDS", "off"), "--drain", "0s", "--", "sh", "-c", script)) {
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

    @Test
    void optionsForTheCommandsJvmDoNotReachTheWrappers() throws IOException, InterruptedException {
        // The agent does not exist, so a JVM that read these variables would not start.
        String agent = "-javaagent:missing.jar";
        Map<String, String> variables = Map.of(
                "TAGBAHN_CDS",
                "off",
                "JAVA_TOOL_OPTIONS",
                agent,
                "JDK_JAVA_OPTIONS",
                agent + " '-Dx=a b'",
                "_JAVA_OPTIONS",
                agent);
        String script = """
                echo "got $JAVA_TOOL_OPTIONS|$JDK_JAVA_OPTIONS|$_JAVA_OPTIONS|$(export -p | sed -n -e /TAGBAHN_CALLER_/p -e /_JAVA_SR_/p)."
                """;
        try (TestingNode node = TestingNode.start(folder.resolve("data"));
                TestingProcess register = wrap(node, variables, "--", "sh", "-c", script)) {
            assertThat(register.exitCode(Duration.ofMinutes(1)))
                    .as(register.err())
                    .isZero();
            assertThat(register.awaitLine("got ")).endsWith(agent + "|" + agent + " '-Dx=a b'|" + agent + "|.");
        }
    }

    @Test
    void profilerOfTheWrapperSendsTheCommandNoSignal() throws IOException, InterruptedException {
        Map<String, String> variables = Map.of(
                "TAGBAHN_CDS",
                "off",
                "TAGBAHN_JVM_OPTS",
                "-XX:StartFlightRecording:settings=profile,filename=" + folder.resolve("wrapper.jfr"));
        String script = """
                trap 'exit 5' TERM
                echo started now
                while kill -0 $PPID; do sleep 0.05; done""";
        try (TestingNode node = TestingNode.start(folder.resolve("data"));
                TestingProcess register = wrap(node, variables, "--drain", "0s", "--", "sh", "-c", script)) {
            register.awaitLine("started ");
            await().untilAsserted(() -> assertThat(register.err()).contains("registered web"));
            register.signal("TERM");

            assertThat(register.exitCode(Duration.ofMinutes(1)))
                    .as(register.err())
                    .isEqualTo(5);
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({"QUIT, QUIT", "sigusr1, USR1"})
    void commandGetsItsOwnStopSignal(String option, String signal) throws IOException, InterruptedException {
        // The loop starts no program, because a shell may unblock all signals when it does.
        String script = "trap 'exit 5' %s; echo started now; while kill -0 $PPID; do :; done".formatted(signal);
        try (TestingNode node = TestingNode.start(folder.resolve("data"));
                TestingProcess register = wrap(
                        node,
                        Map.of("TAGBAHN_CDS", "off"),
                        "--drain",
                        "0s",
                        "--stop-signal",
                        option,
                        "--",
                        "sh",
                        "-c",
                        script)) {
            register.awaitLine("started ");
            await().untilAsserted(() -> assertThat(register.err()).contains("registered web"));
            register.signal("TERM");

            assertThat(register.exitCode(Duration.ofMinutes(1))).isEqualTo(5);
            assertThat(TestingRun.at(node, "discover", "web").exitCode()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"--stop-signal STOP -- true, must be one of", "--stop-signal QUIT, needs a command"})
    void wrongStopSignalIsRefused(String options, String message) {
        TestingRun.Outcome outcome =
                TestingRun.of(("register --name web --address 127.0.0.1:8000 " + options).split(" "));

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("--stop-signal", message);
    }

    private TestingProcess wrap(TestingNode node, Map<String, String> variables, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("register", "--registry", node.address(), "--name", "web", "--address", "127.0.0.1:8000"));
        arguments.addAll(List.of(more));
        return TestingProcess.start(folder, TestingProcess.script(), variables, arguments.toArray(String[]::new));
    }
}
