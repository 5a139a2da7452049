// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which archive the launcher makes and uses. A script stands in for Java, because a real training run is slow. */
final class ClassArchiveTest {

    private static final String ARCHIVE = "-XX:SharedArchiveFile=";
    private static final String AOT = "-XX:AOTCache=";

    /** Prints its arguments, and writes the archives that they ask for. */
    private static final String JAVA = """
            #!/bin/sh
            echo "$@"
            for option; do
              case $option in
                -XX:AOTMode=create) creates=yes ;;
                -XX:AOTCache=*) [ -z "$creates" ] || echo cache >"${option#*=}" ;;
                -XX:ArchiveClassesAtExit=*) echo archive >"${option#*=}" ;;
              esac
            done
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws IOException {
        Path bin = Files.createDirectory(folder.resolve("bin"));
        Files.copy(Path.of("src/main/dist/bin/tagbahn"), bin.resolve("tagbahn"));
        Files.writeString(bin.resolve("java"), JAVA);
        Files.setPosixFilePermissions(bin.resolve("java"), PosixFilePermissions.fromString("rwx------"));
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        Files.writeString(Files.createDirectory(folder.resolve("lib")).resolve("tagbahn.jar"), "first build");
    }

    private String launch(String command, String variable, String value) {
        Map<String, String> variables = Map.of("JAVA_HOME", folder.toString(), variable, value);
        try (TestingProcess java =
                TestingProcess.start(folder, Path.of("/bin/sh"), variables, folder + "/bin/tagbahn", command)) {
            assertThat(java.exitCode()).isZero();
            return java.out() + java.err();
        }
    }

    @Test
    void nodesUseAnAotCacheOnceItIsMade() {
        assertThat(launch("serve", "TAGBAHN_CDS", "")).contains(ARCHIVE).doesNotContain(AOT);
        assertThat(launch("--version", "TAGBAHN_CDS", "aot")).contains("creating an AOT cache", ARCHIVE);

        assertThat(launch("serve", "TAGBAHN_CDS", "")).contains(AOT).doesNotContain(ARCHIVE, "-Xshare");
        assertThat(launch("serve", "TAGBAHN_CDS", "off")).doesNotContain(AOT, ARCHIVE);
        assertThat(launch("serve", "TAGBAHN_JVM_OPTS", "-Xshare:auto"))
                .contains(ARCHIVE)
                .doesNotContain(AOT);
    }

    @Test
    void cacheOfAnotherBuildIsNotUsed() throws IOException {
        assertThat(launch("serve", "TAGBAHN_CDS", "aot")).contains(AOT);
        Files.writeString(folder.resolve("lib/tagbahn.jar"), "other build");

        assertThat(launch("serve", "TAGBAHN_CDS", "")).contains(ARCHIVE).doesNotContain(AOT);
    }

    @Test
    void markingThresholdHasTheNameThatTheJavaVersionKnows() throws IOException {
        assertThat(launch("serve", "TAGBAHN_CDS", "off"))
                .contains("-XX:InitiatingHeapOccupancyPercent=90")
                .doesNotContain("G1IHOP");
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"27\"\n");

        assertThat(launch("serve", "TAGBAHN_CDS", "off"))
                .contains("-XX:G1IHOP=90")
                .doesNotContain("InitiatingHeap");
        assertThat(launch("serve", "JAVA_TOOL_OPTIONS", "-XX:InitiatingHeapOccupancyPercent=60"))
                .doesNotContain("G1IHOP");
    }

    @Test
    void commandRunsWithoutACacheDirectory() {
        assertThat(launch("serve", "XDG_CACHE_HOME", folder + "/release"))
                .contains("io.tagbahn.cli.Main serve")
                .doesNotContain(AOT, ARCHIVE);
    }
}
