// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code register --persistent}, {@code apply}, {@code export} and {@code snapshot} against real nodes. */
@Tag("extended")
final class PersistentCommandsTest {

    private static final String SERVICES = """
instances:
  - id: cache
    service: cache
    host: "::1"
    port: 6379
    tags: ["https://shop.example/ns#Cache", prod]
    namedPorts: {admin: 9090}
    locality: {zone: east}
    metadata: {empty: "", "no": "1.10", text: "é \\"a\\" \\\\ \\u000a\\u0000\\U0001f600"}
    weight: 0
    status: out-of-service
    check: {kind: http, path: "/health?a=1", portName: admin, tls: true, intervalMillis: 1000, down: 1}
  - id: orders-db
    service: orders-db
    host: localhost
    port: 5432
    tags: [postgres]
""";

    @TempDir
    private static Path data;

    private static TestingNode node;

    @TempDir
    private Path folder;

    @BeforeAll
    static void startNode() {
        node = start(data);
    }

    private static TestingNode start(Path directory) {
        return TestingNode.start(directory, Map.of("health.checks", "false"));
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @AfterEach
    void removeAll() {
        assertThat(apply("instances: []", "--prune").exitCode()).isZero();
    }

    private static Outcome apply(String yaml, String... options) {
        String[] args = Stream.concat(Stream.of("apply", "--registry", node.address(), "-f", "-"), Stream.of(options))
                .toArray(String[]::new);
        return new TestingRun().input(yaml).run(args);
    }

    private static Outcome succeed(TestingNode at, String... args) {
        Outcome outcome = TestingRun.at(at, args);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome;
    }

    private static String export() {
        return Released.withoutExportMarks(succeed(node, "export").out());
    }

    @Test
    void applyWritesOnlyDifferencesAndExportPrintsTheSameFile() {
        assertThat(apply(SERVICES, "--dry-run").out())
                .isEqualTo("created cache (dry run)\ncreated orders-db (dry run)\n");
        assertThat(export()).isEqualTo("instances: []\n");
        assertThat(apply(SERVICES).out()).isEqualTo("created cache\ncreated orders-db\n");
        assertThat(export()).isEqualTo(SERVICES);
        assertThat(apply(SERVICES.replace("[postgres]", "[postgres, orders-db, postgres]"))
                        .err())
                .contains("0 created, 0 updated, 0 deleted, 2 unchanged");

        String moved = "instances: [{id: orders-db, service: orders-db, host: localhost, port: 5433}]";
        assertThat(apply(moved).out()).isEqualTo("updated orders-db\n");
        assertThat(apply(moved, "--prune", "--dry-run").out()).isEqualTo("deleted cache (dry run)\n");
        assertThat(apply(moved, "--prune").out()).isEqualTo("deleted cache\n");
        assertThat(export()).contains("5433").doesNotContain("cache", "postgres");
    }

    @Test
    void pruneLeavesLeasedInstancesAndTheNewestRegistrationDecidesTheKind() {
        String[] register = {"register", "--name", "db", "--address", "10.0.0.5:5432", "--id", "db"};
        assertThat(succeed(node, with(register, "--persistent")).out()).contains("persistent, 1 of 1 copy");
        succeed(node, with(register, "--once"));
        assertThat(apply("instances: []", "--prune").out()).isEmpty();
        succeed(node, "discover", "db");

        succeed(node, with(register, "--persistent"));
        assertThat(export()).contains("id: db");
        succeed(node, "deregister", "--id", "db");
        assertThat(TestingRun.at(node, "discover", "db").exitCode()).isOne();
        assertThat(TestingRun.at(node, with(register, "--persistent", "--ttl=1m"))
                        .err())
                .contains("omit --ttl");
    }

    private static String[] with(String[] args, String... more) {
        return Stream.concat(Stream.of(args), Stream.of(more)).toArray(String[]::new);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
port: 5432        | port: 0                | input:16: port: '0' is not a whole number
port: 5432        | prot: 5432             | input:16: prot: unknown key; did you mean 'port'?
id: orders-db     | id: cache              | the id 'cache' is already used on line 2
[postgres]        | ["<a b"]               | input:17:
kind: http        | kind: tcp              | input:12: path: requires 'kind: http'
intervalMillis: 1000 | intervalMillis: 100 | input:12: check: intervalMillis: must be between 500
portName: admin   | portName: other        | check.portName: must be one of the instance's named ports
instances:        | services:              | input:1: services: unknown key
""")
    void invalidFileNamesTheLineAndChangesNothing(String valid, String invalid, String error) {
        Outcome outcome = apply(SERVICES.replace(valid, invalid), "--prune");

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains(error);
        assertThat(export()).isEqualTo("instances: []\n");
    }

    @Test
    void mutatedFilesAreAcceptedOrRejectedAsInput() {
        SplittableRandom random = new SplittableRandom(1);
        String symbols = "[]{}:,-\"'#&*!\\\n\t 0a<";
        for (int i = 0; i < 60; i++) {
            StringBuilder text = new StringBuilder(SERVICES);
            text.setCharAt(random.nextInt(text.length()), symbols.charAt(random.nextInt(symbols.length())));
            Outcome outcome = apply(text.toString(), "--dry-run");
            assertThat(outcome.exitCode()).as(text + outcome.err()).isIn(0, 2);
        }
        assertThat(apply("instances:", "--prune").err()).contains("write 'instances: []' for none");
    }

    @Test
    void snapshotCarriesEverythingToAnEmptyClusterWhichKeepsItAcrossARestart() throws IOException {
        Path taxonomy = Files.writeString(
                folder.resolve("shop.yaml"),
                "ontology: https://shop.example/ns\nprefix: shop\nconcepts:\n  database:\n    services: [orders-db]\n");
        String snapshot = folder.resolve("backup.zip").toString();
        // More than one page of registrations.
        String many = IntStream.range(0, 1_100)
                .mapToObj(i -> "  - {service: web, host: 10.0.0.1, port: " + (i + 1) + "}\n")
                .collect(Collectors.joining());
        assertThat(apply(SERVICES + many).exitCode()).isZero();
        succeed(node, "ontology", "put", taxonomy.toString());
        succeed(node, "token", "create", "--scope", "read");
        succeed(node, "register", "--once", "--name", "leased", "--address", "10.0.0.2:80", "--id", "leased");
        succeed(node, "set-status", "--id", "leased", "draining");
        assertThat(succeed(node, "snapshot", "save", snapshot).err())
                .contains("1 ontology, 1 token, 1 status override and 1102 persistent registrations");
        assertThat(Files.getPosixFilePermissions(Path.of(snapshot)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        try (TestingNode empty = start(folder.resolve("empty"))) {
            succeed(empty, "snapshot", "restore", snapshot);
        }
        try (TestingNode restored = start(folder.resolve("empty"))) {
            assertThat(succeed(restored, "export").out())
                    .isEqualTo(succeed(node, "export").out());
            assertThat(succeed(restored, "token", "list").out().replaceAll("unused since \\S+", ""))
                    .isEqualTo(succeed(node, "token", "list").out().replaceAll("unused since \\S+", ""));
            assertThat(succeed(restored, "discover", "--concept", "database").out())
                    .contains("localhost:5432");
            succeed(restored, "register", "--once", "--name", "leased", "--address", "10.0.0.2:80", "--id", "leased");
            assertThat(TestingRun.at(restored, "discover", "leased").exitCode()).isOne();
        }
    }

    @Tag("slow")
    @Test
    void damagedSnapshotChangesNothing() throws IOException {
        Path file = folder.resolve("backup.zip");
        apply(SERVICES);
        succeed(node, "snapshot", "save", file.toString());
        removeAll();
        byte[] whole = Files.readAllBytes(file);

        for (int at = 0; at < whole.length; at += 47) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 0x55;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
                Outcome outcome = restore(damaged);
                // Time stamps and the archive's index are not needed.
                assertThat(export()).as("byte " + at).isEqualTo(outcome.exitCode() == 0 ? SERVICES : "instances: []\n");
                assertThat(outcome.exitCode()).as(outcome.err()).isIn(0, 2);
                removeAll();
            }
        }
        ByteArrayOutputStream later = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(later)) {
            zip.putNextEntry(new ZipEntry("manifest.json"));
            zip.write("{\"version\": 4}".getBytes(StandardCharsets.UTF_8));
        }
        assertThat(restore(later.toByteArray()).err()).contains("has version 4");
    }

    private Outcome restore(byte[] bytes) throws IOException {
        return TestingRun.at(
                node,
                "snapshot",
                "restore",
                Files.write(folder.resolve("other.zip"), bytes).toString());
    }
}
