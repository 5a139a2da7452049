// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code apply} and {@code snapshot restore} beside other writers of the same ids. */
final class ApplyConflictsTest {

    private static final int ENTRIES = 300;

    private final Path folder;
    private final TestingNode node;

    ApplyConflictsTest(@TempDir Path folder) {
        this.folder = folder;
        this.node = TestingNode.start(folder.resolve("data"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** With the port 1, both commands update their entries before they prune. With the port 2, they only prune. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void twoPrunesAtOnceLeaveOneWholeFile(int portBefore) {
        assertThat(apply(entries("east", portBefore) + entries("west", portBefore))
                        .exitCode())
                .isZero();

        List<CompletableFuture<Outcome>> commands = Stream.of("east", "west")
                .map(name -> CompletableFuture.supplyAsync(
                        () -> apply(entries(name, 2), "--prune"), task -> new Thread(task).start()))
                .toList();
        List<Outcome> outcomes = commands.stream().map(CompletableFuture::join).toList();

        String export = TestingRun.at(node, "export").out();
        List<Long> left = Stream.of("east", "west")
                .map(name -> export.lines()
                        .filter(line -> line.contains("id: " + name))
                        .count())
                .toList();
        assertThat(left).contains((long) ENTRIES);
        if (outcomes.stream().allMatch(outcome -> outcome.exitCode() == 0)) {
            assertThat(left).contains(0L);
        }
        assertThat(outcomes).filteredOn(outcome -> outcome.exitCode() != 0).allSatisfy(outcome -> {
            assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(3);
            assertThat(outcome.err()).contains("another client changed");
        });
    }

    @Test
    void prunedRegistrationsAreAudited() throws IOException {
        apply(entry("old", 1));
        assertThat(apply(entry("new", 1), "--prune").exitCode()).isZero();
        node.close();

        assertThat(Files.readString(folder.resolve("data/audit.log"))).contains("deregister", "\"old\"");
    }

    @Test
    void replacingARunningInstanceByForceIsReported() {
        String snapshot = folder.resolve("backup.zip").toString();
        apply(entry("cart", 1));
        TestingRun.at(node, "snapshot", "save", snapshot);

        assertThat(lease("cart").err()).contains("replaced a persistent registration");
        Outcome dryRun = apply(entry("cart", 1) + entry("other", 1), "--dry-run", "--yes");
        assertThat(dryRun.out()).isEqualTo("updated cart (dry run)\ncreated other (dry run)\n");
        assertThat(dryRun.err()).containsOnlyOnce("running service").contains("1 created, 1 updated");
        assertThat(apply(entry("cart", 1), "--yes").err()).contains("cart: id: replaced a running instance");

        lease("cart");
        assertThat(TestingRun.at(node, "snapshot", "restore", snapshot).err()).contains("made by a running service");
        assertThat(TestingRun.at(node, "snapshot", "restore", "--yes", snapshot).err())
                .contains("cart: id: replaced a running instance");
        assertThat(apply(entry("cart", 2)).err()).doesNotContain("warning");
    }

    private Outcome lease(String id) {
        return TestingRun.at(
                node, "register", "--name", "shop", "--id", id, "--address", "127.0.0.1:9", "--once", "--ttl", "1h");
    }

    private static String entries(String name, int port) {
        return IntStream.range(0, ENTRIES)
                .mapToObj(number -> entry(name + number, port))
                .collect(Collectors.joining());
    }

    private static String entry(String id, int port) {
        return "  - {id: " + id + ", service: shop, host: localhost, port: " + port + "}\n";
    }

    private Outcome apply(String entries, String... options) {
        String[] args = Stream.concat(Stream.of("apply", "--registry", node.address(), "-f", "-"), Stream.of(options))
                .toArray(String[]::new);
        return new TestingRun().input("instances:\n" + entries).run(args);
    }
}
