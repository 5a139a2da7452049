// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tagbahn bench register} on the cluster that it starts. */
@Tag("slow")
final class BenchRegisterIT {

    @Test
    void partitionsTheTagsAmongItsNodes(@TempDir Path folder) throws IOException {
        try (TestingProcess bench =
                TestingBench.start(folder, "bench", "register", "--tags", "5", "--duration", "0s")) {
            assertThat(bench.exitCode()).as(bench.err()).isZero();
            assertThat(bench.out()).contains("3 nodes, 2 replicas, 5 tags");
        }
    }
}
