// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@code bench chaos} that checks the invariants that hold however slow the machine is. */
@Tag("extended")
final class ChaosIT {

    private static final Duration RUN_MAX = Duration.ofMinutes(15);

    /** Columns that must be zero in every row that has them. */
    private static final List<String> NEVER = List.of(
            "registrationsLost",
            "tagsMissingAfterwards",
            "empty",
            "wrong",
            "emptyOrWrong",
            "foundAfterwards",
            "lateAccepted",
            "back",
            "goneEarly",
            "notRegistered");

    @TempDir
    private Path folder;

    @Tag("slow")
    @Test
    void nothingIsLostOrWrongWhileNodesAreKilledRestartedAndJoin() {
        List<JsonObject> rows = run("lookups", "everywhere", "lease", "persistent");
        assertThat(rows)
                .extracting(row -> row.get("scenario").getAsString())
                .contains("lookups", "everywhere", "lease", "persistent");
        for (JsonObject row : rows) {
            assertThat(row.has("broken")).as(row.toString()).isFalse();
            for (String figure : NEVER) {
                if (row.has(figure)) {
                    assertThat(row.get(figure).getAsLong())
                            .as(figure + " in " + row)
                            .isZero();
                }
            }
        }
    }

    @Tag("slow")
    @Test
    void servicesReregisterAfterAllNodesLoseTheirData() {
        List<JsonObject> rows = run("amnesia");
        assertThat(rows).hasSize(1);
        JsonObject row = rows.get(0);
        assertThat(row.has("broken")).as(row.toString()).isFalse();
        assertThat(row.get("tagsMissingAfterwards").getAsLong())
                .as(row.toString())
                .isZero();
        assertThat(row.get("notRegistered").getAsLong()).as(row.toString()).isZero();
    }

    @Test
    void historyOfOneRoundOfKillsHasNoViolation() {
        List<JsonObject> rows = run(List.of("--duration", "1s", "--fault", "kill", "--seed", "5"), "history");
        assertThat(rows).hasSize(1);
        JsonObject row = rows.get(0);
        assertThat(row.has("broken")).as(row.toString()).isFalse();
        assertThat(row.get("violations").getAsLong()).as(row.toString()).isZero();
        for (String figure : List.of(
                "killFaults",
                "registrations",
                "tagLookups",
                "combinedQueries",
                "dnsLookups",
                "canaries",
                "watchValues")) {
            assertThat(row.get(figure).getAsLong()).as(figure + " in " + row).isPositive();
        }
    }

    private List<JsonObject> run(String... scenarios) {
        return run(List.of(), scenarios);
    }

    private List<JsonObject> run(List<String> options, String... scenarios) {
        List<String> args = new ArrayList<>(List.of("bench", "chaos", "--quick", "--json", "--out", "out"));
        args.addAll(options);
        for (String scenario : scenarios) {
            args.add("--scenario");
            args.add(scenario);
        }
        try (TestingProcess chaos = TestingProcess.start(folder, args.toArray(String[]::new))) {
            // The exit code is 1 if timing targets were missed, as on a busy machine.
            assertThat(chaos.exitCode(RUN_MAX)).as(chaos.err()).isIn(0, 1);
            JsonObject document = JsonParser.parseString(chaos.out()).getAsJsonObject();
            assertThat(document.getAsJsonObject("machine").get("processors").getAsInt())
                    .isPositive();
            List<JsonObject> rows = new ArrayList<>();
            for (JsonElement row : document.getAsJsonArray("rows")) {
                rows.add(row.getAsJsonObject());
            }
            return rows;
        }
    }
}
