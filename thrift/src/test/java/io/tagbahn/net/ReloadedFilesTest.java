// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReloadedFilesTest {

    private final List<String> warnings = new ArrayList<>();
    private Optional<String> obstacle = Optional.empty();
    private Path file;
    private ReloadedFiles<String> token;

    @BeforeEach
    void load(@TempDir Path folder) throws IOException {
        file = Files.writeString(folder.resolve("token"), "first");
        token = new ReloadedFiles<>("the token", List.of(file), current -> read(), warnings::add);
    }

    private String read() throws IOException {
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get());
        }
        return Files.readString(file);
    }

    @Test
    void failedReloadIsRetriedAndEachCauseIsReportedOnce() throws IOException {
        Files.writeString(file, "second");
        for (String cause :
                List.of("permission denied", "permission denied", "too many open files", "too many open files")) {
            obstacle = Optional.of(cause);
            assertThat(token.refresh()).isFalse();
            assertThat(token.current()).isEqualTo("first");
        }

        obstacle = Optional.empty();

        assertThat(token.refresh()).isTrue();
        assertThat(token.current()).isEqualTo("second");
        assertThat(token.failures()).isEqualTo(2);
        assertThat(warnings)
                .satisfiesExactly(
                        first -> assertThat(first)
                                .startsWith("cannot reload the token")
                                .endsWith("permission denied"),
                        second -> assertThat(second).endsWith("too many open files"));
    }

    @Test
    void failureThatReturnsIsReportedAgain() throws IOException {
        for (int round = 1; round <= 2; round++) {
            Files.delete(file);
            assertThat(token.refresh()).isFalse();
            Files.writeString(file, "second");
            assertThat(token.refresh()).isTrue();
            assertThat(warnings).hasSize(round);
        }
    }

    @Test
    void unchangedFilesAreReadOnlyOnRequest() {
        assertThat(token.refresh()).isFalse();
        token.invalidate();
        assertThat(token.refresh()).isTrue();
        assertThat(token.refresh()).isFalse();
    }
}
