// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.console.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever happens to a file of the data directory, its contents are recovered whole or the loss is reported. */
@Tag("extended")
final class DamagedDirectoryTest {

    private static final String LOG = "persistent-registrations";
    private static final List<String> DATA =
            List.of(LOG, "access/tokens", "operator-statuses", "operator-statuses-cleared");

    @TempDir
    private static Path fixtures;

    /** What the node of the fixtures shows at the end. */
    private static String whole;

    private static String ontology;

    @TempDir
    private Path folder;

    private final Logger logger = Logger.getLogger("io.tagbahn.server.node.disk");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Handler collector = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
                warnings.add(entry.getMessage());
            }
        }

        @Override
        public void flush() {
            // Nothing is buffered.
        }

        @Override
        public void close() {
            // Nothing is held.
        }
    };

    enum Damage {
        CUT,
        EMPTIED,
        ZEROED,
        FLIPPED,
        REMOVED,
        STALE
    }

    /** Leaves three copies of a directory: an earlier state, and the last one after a crash and after a clean stop. */
    @BeforeAll
    static void record() throws IOException {
        Path data = fixtures.resolve("stopped");
        try (TestingNode node = TestingNode.start(data)) {
            // After a crash, the command would retry a lookup that finds nothing.
            succeed(node, "register", "--persistent", "--name", "drained", "--address", "10.0.0.2:80", "--id", "up");
            String token = change(node, 1);
            copy(data, fixtures.resolve("earlier"));
            change(node, 2);
            succeed(node, "token", "revoke", token);
            succeed(node, "deregister", "--id", "db-1");
            await().until(() -> Files.exists(data.resolve("cluster-id")));
            whole = contents(node);
            copy(data, fixtures.resolve("crashed"));
        }
        try (Stream<Path> files = Files.list(data.resolve("ontologies"))) {
            ontology = "ontologies/" + files.findFirst().orElseThrow().getFileName();
        }
    }

    /** Changes every file, and returns the id of a new token. */
    private static String change(TestingNode node, int round) throws IOException {
        for (String name : List.of("db", "drained", "cleared")) {
            succeed(
                    node,
                    "register",
                    "--persistent",
                    "--name",
                    name,
                    "--address",
                    "10.0.0.1:80",
                    "--id",
                    name + "-" + round);
        }
        succeed(node, "set-status", "--id", "cleared-" + round, "draining");
        succeed(node, "set-status", "--id", "cleared-" + round, "up");
        succeed(node, "set-status", "--id", "drained-" + round, "draining");
        Path taxonomy = Files.writeString(
                fixtures.resolve("shop.yaml"),
                "ontology: https://shop.example/ns\nprefix: shop\nconcepts:\n  store%d:\n    services: [db]\n"
                        .formatted(round));
        succeed(node, "ontology", "put", "--yes", taxonomy.toString());
        return succeed(node, "token", "create", "--scope", "read", "--json")
                .json()
                .getAsJsonObject()
                .get("id")
                .getAsString();
    }

    private static Outcome succeed(TestingNode node, String... arguments) {
        Outcome outcome = TestingRun.at(node, arguments);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome;
    }

    private static String contents(TestingNode node) {
        return node.id()
                + succeed(node, "export").out()
                + succeed(node, "token", "list", "--json").out().replaceAll(",\"usageKnownSince\":\"[^\"]*\"", "")
                + TestingRun.at(node, "discover", "drained").out()
                + TestingRun.at(node, "discover", "cleared")
                        .out()
                        .lines()
                        .sorted()
                        .toList()
                + TestingRun.at(node, "ontology", "get", "https://shop.example/ns")
                        .out();
    }

    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                // Reading the lock file would release the lock of a node in this process.
                if (!file.endsWith("lock") && !file.toString().endsWith(".new")) {
                    Files.copy(file, to.resolve(from.relativize(file).toString()));
                }
            }
        }
        return to;
    }

    private Path directory(String fixture) throws IOException {
        return copy(fixtures.resolve(fixture), folder.resolve("data"));
    }

    private static void damage(Path data, String name, Damage damage) throws IOException {
        Path file = data.resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        switch (damage) {
            case CUT -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
            case EMPTIED -> Files.write(file, new byte[0]);
            case ZEROED -> Files.write(file, new byte[bytes.length]);
            case FLIPPED -> {
                bytes[bytes.length / 2] ^= 1;
                Files.write(file, bytes);
            }
            case REMOVED -> Files.delete(file);
            case STALE -> {
                Path earlier = fixtures.resolve("earlier").resolve(name);
                if (Files.exists(earlier)) {
                    Files.copy(earlier, file, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    @BeforeEach
    void collectWarnings() {
        logger.setLevel(Level.WARNING);
        logger.addHandler(collector);
    }

    @AfterEach
    void stopCollecting() {
        logger.removeHandler(collector);
        logger.setLevel(null);
    }

    static Stream<Arguments> refusals() {
        Stream<Arguments> data = DATA.stream()
                .flatMap(name -> Stream.of(Damage.values()).map(damage -> new Object[] {name, damage}))
                .flatMap(row -> Stream.of("stopped", "crashed").map(fixture -> Arguments.of(fixture, row[0], row[1])));
        return Stream.concat(
                data,
                Stream.of(
                        Arguments.of("stopped", ontology, Damage.STALE),
                        Arguments.of("stopped", ontology, Damage.REMOVED),
                        Arguments.of("stopped", "node-id", Damage.CUT),
                        Arguments.of("stopped", "node-id", Damage.ZEROED),
                        Arguments.of("stopped", "node-id", Damage.FLIPPED),
                        Arguments.of("stopped", "manifest", Damage.STALE)));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void nodeRefusesToStartAndNamesTheFileAndTheWayOut(String fixture, String name, Damage damage) throws IOException {
        Path data = directory(fixture);
        damage(data, name, damage);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> TestingNode.start(data).close())
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContainingAll(data.resolve(name).toString(), "delete " + data.resolve("manifest"));
        }
    }

    @Test
    void waysOutOfARefusalWork() throws IOException {
        Path data = directory("stopped");
        damage(data, LOG, Damage.CUT);
        damage(data, "operator-statuses", Damage.STALE);
        assertThatThrownBy(() -> TestingNode.start(data).close())
                .hasMessageContainingAll(LOG, "operator-statuses", "move the file away");
        Path accepted = copy(data, folder.resolve("accepted"));

        Files.delete(data.resolve(LOG));
        Files.delete(data.resolve("operator-statuses"));
        try (TestingNode node = TestingNode.start(data)) {
            assertThat(succeed(node, "export").out()).isEqualTo("instances: []\n");
        }
        Files.delete(accepted.resolve("manifest"));
        try (TestingNode node = TestingNode.start(accepted)) {
            assertThat(succeed(node, "export").out()).contains("db-1").doesNotContain("cleared-2");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "manifest, CUT",
        "manifest, ZEROED",
        "cluster-id, CUT",
        "cluster-id, REMOVED",
        "incarnation, CUT",
        "incarnation, ZEROED",
        "incarnation, REMOVED"
    })
    void fileThatHoldsNoDataIsReportedAndNothingIsLost(String name, Damage damage) throws IOException {
        Path data = directory("crashed");
        damage(data, name, damage);
        try (TestingNode node = TestingNode.start(data)) {
            assertThat(contents(node)).isEqualTo(whole);
        }
        assertThat(warnings).anyMatch(line -> line.contains(data.resolve(name).toString()));
    }

    @Test
    void damagedOntologyAndMissingIdAreReported() throws IOException {
        Path data = directory("stopped");
        damage(data, ontology, Damage.CUT);
        damage(data, "node-id", Damage.REMOVED);
        TestingNode.start(data).close();
        assertThat(warnings)
                .anyMatch(line -> line.contains(ontology + ".damaged") && line.contains("Upload the ontology again"))
                .anyMatch(line -> line.contains("node-id is missing"));
    }

    @Tag("slow")
    @Test
    void memberOfAClusterCopiesWhatIsMissingFromTheOthers() throws IOException {
        Path data = folder.resolve("second");
        try (TestingNode first = TestingNode.start(directory("stopped"))) {
            Map<String, String> seeds = Map.of("cluster.seeds", first.address());
            String registrations = succeed(first, "export").out();
            try (TestingNode second = TestingNode.start(data, seeds)) {
                await().until(() -> TestingRun.at(second, "export").out().equals(registrations)
                        && Files.exists(data.resolve(LOG))
                        && Files.exists(data.resolve("peers")));
            }
            Files.delete(data.resolve(LOG));
            TestingNode again = TestingNode.start(data, seeds);
            try (again) {
                await().until(() -> Files.exists(data.resolve(LOG)));
            }
        }
        assertThat(warnings).anyMatch(line -> line.contains(LOG + " is missing"));
    }

    /** A release without a manifest changes the files, and raises the incarnation when it starts. */
    @Tag("slow")
    @Test
    void directoryOpensAfterARollback() throws IOException {
        Path data = directory("stopped");
        damage(data, "manifest", Damage.STALE);
        Files.writeString(data.resolve("incarnation"), "1000000\n");
        try (TestingNode node = TestingNode.start(data)) {
            assertThat(contents(node)).isEqualTo(whole);
        }
        damage(data, LOG, Damage.STALE);
        assertThatThrownBy(() -> TestingNode.start(data).close()).hasMessageContaining(LOG);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"CUT", "ZEROED", "REMOVED", "STALE"})
    void filesThatAreDamagedUnderARunningNodeAreWrittenAgainWhenItStops(Damage damage) throws IOException {
        Path data = directory("stopped");
        try (TestingNode node = TestingNode.start(data)) {
            assertThat(contents(node)).isEqualTo(whole);
            for (String name : DATA) {
                damage(data, name, damage);
            }
            for (String name : List.of(ontology, "node-id", "cluster-id", "incarnation", "manifest")) {
                damage(data, name, damage);
            }
            assertThat(contents(node)).isEqualTo(whole);
        }
        warnings.clear();
        try (TestingNode node = TestingNode.start(data)) {
            assertThat(contents(node)).isEqualTo(whole);
        }
        assertThat(warnings).isEmpty();
    }

    @Tag("slow")
    @Test
    void directoryThatIsRemovedUnderARunningNodeIsWrittenAgainAndLocked() throws IOException {
        Path data = directory("stopped");
        String before;
        try (TestingNode node = TestingNode.start(data)) {
            assertThat(contents(node)).isEqualTo(whole);
            Folders.remove(Files.move(data, folder.resolve("removed")));
            succeed(node, "register", "--persistent", "--name", "late", "--address", "10.0.0.2:80");
            succeed(node, "token", "create", "--scope", "read");
            List<String> others = List.of(ontology, "node-id", "cluster-id", "incarnation", "audit.log");
            await().until(() ->
                    Stream.concat(DATA.stream(), others.stream()).allMatch(name -> Files.exists(data.resolve(name))));
            assertThatThrownBy(() -> TestingNode.start(data).close()).hasMessageContaining("in use by another node");
            before = contents(node);
            copy(data, folder.resolve("crashed"));
        }
        try (TestingNode node = TestingNode.start(folder.resolve("crashed"))) {
            assertThat(contents(node)).isEqualTo(before).contains("late", "db-2");
        }
    }
}
