// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the launcher with a real JVM, which prints its final flags and then finds no main class. */
@Tag("extended")
final class JvmOptionsTest {

    private static final Path LAUNCHER = Path.of("src/main/dist/bin/tagbahn").toAbsolutePath();

    @TempDir
    private Path folder;

    private String launch(String command, String variable, String options) {
        Map<String, String> variables = Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "TAGBAHN_CDS",
                "off",
                variable,
                options + " -XX:+PrintFlagsFinal");
        try (TestingProcess java =
                TestingProcess.start(folder, Path.of("/bin/sh"), variables, LAUNCHER.toString(), command)) {
            java.exitCode();
            assertThat(java.err()).as("the JVM starts").contains("io.tagbahn.cli.Main");
            return (java.out() + java.err()).replaceAll(" +", " ");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "serve, TAGBAHN_JVM_OPTS, '', MaxGCPauseMillis = 50",
        "names, TAGBAHN_JVM_OPTS, '', UseSerialGC = true",
        "names, JAVA_TOOL_OPTIONS, -XX:+UseG1GC, UseG1GC = true",
        "names, JDK_JAVA_OPTIONS, -XX:+UseParallelGC, UseParallelGC = true",
        "serve, _JAVA_OPTIONS, -XX:+UseSerialGC, UseSerialGC = true",
        "serve, TAGBAHN_JVM_OPTS, -XX:+UseParallelGC, UseParallelGC = true",
        "serve, JAVA_TOOL_OPTIONS, -XX:MaxRAMPercentage=75, MaxRAMPercentage = 75.000000",
        "serve, JAVA_TOOL_OPTIONS, -Xms64m, InitialHeapSize = 67108864",
        "serve, JAVA_TOOL_OPTIONS, -XX:MinHeapFreeRatio=30, MinHeapFreeRatio = 30",
        "serve, JDK_JAVA_OPTIONS, -XX:-ExitOnOutOfMemoryError, ExitOnOutOfMemoryError = false",
        "names, JAVA_TOOL_OPTIONS, -Xlog:gc*, Using Serial",
        "bench, JAVA_TOOL_OPTIONS, -Xmx128m, MaxHeapSize = 134217728"
    })
    void usersOptionWins(String command, String variable, String option, String effect) {
        assertThat(launch(command, variable, option)).contains(" " + effect);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-Xmx64m", "-XX:MaxRAM=256m", "-Xms1g -Xmn40m"})
    void nodeUsesG1WithAnyHeap(String options) {
        assertThat(launch("serve", "TAGBAHN_JVM_OPTS", options)).contains(" UseG1GC = true");
    }

    @Test
    void optionsInAFileWinToo() throws IOException {
        Files.writeString(folder.resolve("jvm.options"), "# -XX:+UseZGC\r\n\"-XX:+UseParallelGC\"\r\n");

        assertThat(launch("serve", "JDK_JAVA_OPTIONS", "@jvm.options")).contains(" UseParallelGC = true");
    }
}
