// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the benchmarks of the registry at a small size and checks their output, not their speed. */
@Tag("extended")
final class BenchIT {

    @TempDir
    private Path folder;

    @Tag("slow")
    @Test
    void thesisPrintsARowPerExperimentAndSavesTheRequestedFiles() throws IOException {
        Path tags = folder.resolve("tags.txt");
        Files.write(tags, IntStream.range(0, 40).mapToObj(i -> "urn:tag:" + i).toList());
        try (TestingProcess bench = TestingBench.start(
                folder,
                "bench",
                "thesis",
                "--nodes",
                "2",
                "--replicas",
                "1,2",
                "--runs",
                "1",
                "--cold-runs",
                "0",
                "--samples",
                "1",
                "--warm-up",
                "0s",
                "--tags",
                tags.toString(),
                "--out",
                "results",
                "--json")) {
            assertThat(bench.exitCode()).as(bench.err()).isZero();
            JsonObject document = JsonParser.parseString(bench.out()).getAsJsonObject();
            assertThat(document.getAsJsonObject("machine").get("processors").getAsInt())
                    .isPositive();
            Set<String> seen = new HashSet<>();
            document.getAsJsonArray("rows").forEach(each -> {
                JsonObject row = each.getAsJsonObject();
                assertThat(row.keySet())
                        .contains(
                                "table",
                                "mode",
                                "nodes",
                                "replicas",
                                "runs",
                                "meanMillis",
                                "medianMillis",
                                "p95Millis",
                                "stdevMillis",
                                "floorMillis",
                                "rawMillis",
                                "thesisMillis");
                assertThat(row.get("medianMillis").getAsDouble()).isPositive();
                assertThat(row.get("floorMillis").getAsDouble()).isPositive();
                seen.add(row.get("table").getAsString() + " " + row.get("mode").getAsString() + " "
                        + row.get("replicas").getAsInt());
            });
            assertThat(seen)
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.of("T2 single", "T2 batch30", "T2 multi", "T3 single", "T3 multi", "T4 multi")
                                    .flatMap(row -> Stream.of(row + " 1", row + " 2"))
                                    .toList());
            JsonObject first = document.getAsJsonArray("rows").get(0).getAsJsonObject();
            assertThat(first.get("thesisMillis").getAsDouble()).isEqualTo(2185.8);
            assertThat(first.get("coldJvmMeanMillis").isJsonNull()).isTrue();
            assertThat(document.get("conclusion").getAsString()).startsWith("Multi-tag registration is ");
            assertThat(bench.err()).contains("run 1 of 1: 2 nodes, k = 2");
        }
        for (String file :
                List.of("thesis.json", "thesis.csv", "thesis.html", "thesis-T2-k1.svg", "thesis-T4-k2.svg")) {
            assertThat(folder.resolve("results").resolve(file)).isNotEmptyFile();
        }
    }

    @Tag("slow")
    @Test
    void loadPrintsARowForEachOperationAndRate() {
        try (TestingProcess bench = TestingBench.start(
                folder,
                "bench",
                "load",
                "--operation",
                "tagDiscover",
                "--operation",
                "heartbeat=1,register=1",
                "--rate",
                "50,100",
                "--connections",
                "2",
                "--tags",
                "100",
                "--warm-up",
                "0s",
                "--duration",
                "200ms",
                "--json")) {
            assertThat(bench.exitCode()).as(bench.err()).isZero();
            JsonObject document = JsonParser.parseString(bench.out()).getAsJsonObject();
            assertThat(document.getAsJsonArray("rows")).hasSize(4).allSatisfy(each -> {
                JsonObject row = each.getAsJsonObject();
                assertThat(row.keySet())
                        .contains(
                                "operation",
                                "tagsPerCall",
                                "connections",
                                "ratePerSecond",
                                "perSecond",
                                "echoPerSecond",
                                "p50Micros",
                                "p99Micros",
                                "p999Micros",
                                "errors",
                                "cpuMicrosPerCall",
                                "heapBytes",
                                "rssBytes")
                        .doesNotContain("inFlight");
                assertThat(row.get("errors").getAsInt()).isZero();
                assertThat(row.get("perSecond").getAsInt()).isPositive();
            });
        }
    }

    @Tag("slow")
    @Test
    void scalePrintsOperationCostsAndSavesAllTables() throws IOException {
        try (TestingProcess bench = TestingBench.start(
                folder,
                "bench",
                "scale",
                "--tags",
                "100",
                "--instances",
                "100",
                "--nodes",
                "1",
                "--replicas",
                "3",
                "--duration",
                "100ms",
                "--warm-up",
                "0s",
                "--heartbeats",
                "300ms",
                "--out",
                "results",
                "--json")) {
            assertThat(bench.exitCode()).as(bench.err()).isZero();
            JsonObject document = JsonParser.parseString(bench.out()).getAsJsonObject();
            assertThat(document.getAsJsonArray("rows"))
                    .isNotEmpty()
                    .allSatisfy(each -> assertThat(each.getAsJsonObject().keySet())
                            .contains(
                                    "operation",
                                    "nodes",
                                    "replicas",
                                    "instances",
                                    "tagsPerInstance",
                                    "cpuMicros",
                                    "messages"));
            assertThat(document.getAsJsonArray("held")).singleElement().satisfies(each -> {
                JsonObject held = each.getAsJsonObject();
                assertThat(held.get("listed").getAsInt())
                        .isEqualTo(held.get("expected").getAsInt());
            });
            assertThat(document.getAsJsonArray("heartbeats")).hasSize(4);
            assertThat(document.getAsJsonArray("estimate")).isNotEmpty();
        }
        for (String file : List.of(
                "scale.json",
                "scale.csv",
                "scale-held.csv",
                "scale-heartbeats.csv",
                "scale-estimate.csv",
                "scale.html",
                "scale-messages-by-tags.svg",
                "scale-cpu-by-nodes.svg")) {
            assertThat(folder.resolve("results").resolve(file)).isNotEmptyFile();
        }
    }

    @Tag("slow")
    @Test
    void peersMeasuresWatchesWithoutAnyOtherProgram() throws IOException {
        JsonArray rows = TestingBench.rows(
                folder, "peers", "--quick", "--row=watch,deployment", "--peer=none", "--services=10", "--warm-up=0s");
        JsonObject row = rows.get(0).getAsJsonObject();
        assertThat(row.get("program").getAsString()).isEqualTo("tagbahn");
        assertThat(row.get("median").getAsDouble()).isPositive();
        assertThat(row.get("errors").getAsInt()).isZero();
        assertThat(folder.resolve("results").resolve("peers-watch.svg")).isNotEmptyFile();
        assertThat(rows)
                .extracting(each -> each.getAsJsonObject().get("row").getAsString())
                .endsWith("deployment", "deployment-bytes", "deployment-cpu", "deployment-lookups");
        assertThat(rows).allMatch(each -> each.getAsJsonObject().get("errors").getAsInt() == 0);
        assertThat(rows.get(rows.size() - 3).getAsJsonObject().get("median").getAsDouble())
                .as("bytes per replacement of one of 1,000 instances")
                .isBetween(100.0, 1_000.0);
    }

    @Tag("slow")
    @Test
    void peersFillsThreeNewNodesWithMultiTagInstances() throws IOException {
        JsonArray rows =
                TestingBench.rows(folder, "peers", "--quick", "--row=multi-tag", "--peer=none", "--instances=210");
        assertThat(rows)
                .extracting(each -> each.getAsJsonObject().get("row").getAsString())
                .containsExactly("multi-tag-cold", "multi-tag-warm", "multi-tag-memory-42", "multi-tag-memory-210");
        assertThat(rows).allSatisfy(each -> {
            JsonObject row = each.getAsJsonObject();
            assertThat(row.get("nodes").getAsInt()).isEqualTo(3);
            assertThat(row.get("median").getAsDouble()).isPositive();
        });
        assertThat(folder.resolve("results").resolve("peers-multi-tag-warm.svg"))
                .isNotEmptyFile();
    }

    @Tag("slow")
    @Test
    void overloadPrintsARowForEachWellBehavedCaller() throws IOException {
        JsonArray rows = TestingBench.rows(
                folder,
                "overload",
                "--quick",
                "--times",
                "0.5",
                "--duration",
                "500ms",
                "--warm-up",
                "500ms",
                "--leases",
                "20");
        assertThat(rows).hasSize(3).allSatisfy(each -> {
            JsonObject row = each.getAsJsonObject();
            assertThat(row.keySet())
                    .contains(
                            "goodputPerSecond",
                            "bestPerSecond",
                            "rejectedPerSecond",
                            "amplification",
                            "p99Millis",
                            "leasesLost");
            assertThat(row.get("factor").getAsDouble()).isEqualTo(0.5);
        });
        assertThat(rows)
                .extracting(row -> row.getAsJsonObject().get("contract").getAsString())
                .containsExactly("off", "server", "both");
        assertThat(folder.resolve("results").resolve("overload.html")).isNotEmptyFile();
    }

    @Test
    void registerStartsItsOwnNodes() throws IOException {
        try (TestingProcess bench =
                TestingBench.start(folder, "bench", "register", "--tags", "40", "--duration", "0s")) {
            assertThat(bench.exitCode()).as(bench.err()).isZero();
            assertThat(bench.out())
                    .contains("40 tags, up to 20 calls in flight, 5 rounds", "register, all tags in one call");
        }
    }

    @Tag("slow")
    @Test
    void missingTagsFileErrorNamesTheOption() {
        TestingRun.Outcome outcome = TestingRun.of("bench", "thesis", "--tags", "nowhere");
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("--tags: nowhere: no such file");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "register --tags 0",
                "register --in-flight 1001",
                "register --tls",
                "register -n prod",
                "thesis --nodes 0",
                "thesis --nodes 2,x",
                "thesis --replicas 99",
                "thesis --runs 0",
                "thesis --cold-runs -1",
                "load --operation lookup",
                "load --rate 0",
                "load --sweep --rate 5",
                "load --connections 1 --processes 2",
                "load --zipf -1",
                "scale --nodes 0",
                "scale --tags 10,1",
                "scale --instances 1000000",
                "scale --duration 0s",
                "resilience --policy some",
                "resilience --backends 0",
                "resilience --rate 0",
                "peers --row thrift",
                "peers --peer zookeeper",
                "peers --nodes 0",
                "peers --duration 1500ms",
                "peers --build nowhere",
                "peers --row multi-tag,watch",
                "peers --row multi-tag --instances 99",
                "peers --row multi-tag --services 10",
                "peers --row multi-tag --watchers 5",
                "peers --row multi-tag --duration 1s",
                "peers --row multi-tag --warm-up 0s",
                "route --rounds 0",
                "route --stream-mib 0",
                "affinity --rate 0",
                "affinity --delay 5s",
                "chain --rate 0"
            })
    void invalidOptionsAreRejectedBeforeAnythingStarts(String command) {
        TestingRun.Outcome outcome = TestingRun.of(("bench " + command).split(" "));
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err()).startsWith("tagbahn: ");
    }
}
