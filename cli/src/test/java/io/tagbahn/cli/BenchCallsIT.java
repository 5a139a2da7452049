// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the benchmarks of calls between services at a small size and checks their output, not their speed. */
@Tag("slow")
final class BenchCallsIT {

    @TempDir
    private Path folder;

    @Test
    void resiliencePrintsARowForEachPolicy() throws IOException {
        JsonArray rows = TestingBench.rows(
                folder, "resilience", "--quick", "--policy", "all,none", "--backends", "2", "--duration", "1s");
        assertThat(rows).hasSize(2).allSatisfy(each -> {
            JsonObject row = each.getAsJsonObject();
            assertThat(row.keySet())
                    .contains(
                            "policy",
                            "errorShare",
                            "p50Millis",
                            "p90Millis",
                            "p95Millis",
                            "maxMillis",
                            "amplification");
            assertThat(row.get("requests").getAsInt()).isEqualTo(60);
        });
        assertThat(folder.resolve("results").resolve("resilience.html"))
                .content()
                .contains("Quick run: ");
        assertThat(folder.resolve("results").resolve("resilience.json"))
                .content()
                .contains("\"quickRun\"");
        // No backend is killed this early, so a refused connection would be to a backend of the previous policy.
        assertThat(Files.readAllLines(folder.resolve("results").resolve("resilience-outcomes.csv")))
                .extracting(line -> line.split(",", -1)[3])
                .containsExactly("notSent", "0", "0");
    }

    @Test
    void affinityPrintsARowForEachRouteAndCase() throws IOException {
        JsonArray rows = TestingBench.rows(
                folder, "affinity", "--quick", "--rate=20", "--overload-rate=20", "--duration=500ms", "--delay=50ms");
        assertThat(rows).hasSize(5).allSatisfy(each -> {
            JsonObject row = each.getAsJsonObject();
            assertThat(row.keySet()).contains("policy", "case", "meanMillis", "medianMillis", "p95Millis", "errors");
            assertThat(row.get("completed").getAsInt()).isPositive();
        });
        assertThat(folder.resolve("results").resolve("affinity-latency.svg")).isNotEmptyFile();
    }

    @Test
    void chainPrintsARowForEachPhaseAndKind() throws IOException {
        JsonArray rows = TestingBench.rows(folder, "chain", "--around", "1s", "--slow", "1s", "--slowness", "300ms");
        assertThat(rows)
                .hasSize(12)
                .allSatisfy(each -> assertThat(each.getAsJsonObject().keySet())
                        .contains("contract", "phase", "kind", "requests", "errorShare", "p95Millis"));
        assertThat(folder.resolve("results").resolve("chain.csv")).isNotEmptyFile();
    }
}
