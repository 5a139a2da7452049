// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.testsupport.LoggedWarnings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
final class HandoverWarningTest {

    @ParameterizedTest
    @CsvSource({"1ms, 1", "1m, 0"})
    void leavingNodeWarnsIfItsHandoverTakesTooLong(String handover, int count, @TempDir Path folder) {
        try (LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.server");
                TestingNode staying = TestingNode.start(folder.resolve("staying"))) {
            try (TestingNode leaving = TestingNode.start(
                    folder.resolve("leaving"),
                    Map.of("cluster.seeds", staying.address(), "cluster.handover", handover))) {
                Path voters = folder.resolve("leaving/voters");
                await().ignoreExceptions().until(() -> Files.readString(voters).contains(leaving.id()));
            }

            assertThat(warnings.containing("cluster.handover")).hasSize(count);
        }
    }
}
