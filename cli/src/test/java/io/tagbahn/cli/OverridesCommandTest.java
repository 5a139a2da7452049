// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.model.AdminState;
import io.tagbahn.model.InstanceId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class OverridesCommandTest {

    @TempDir
    private Path folder;

    private TestingShop shop;

    @BeforeEach
    void start() {
        shop = new TestingShop(folder, Map.of("limits.operator-statuses", "3"));
    }

    @AfterEach
    void stop() {
        shop.close();
    }

    private Outcome register(String service, String id) {
        return shop.succeed("register --persistent --name %1$s --id %2$s --address 10.0.0.1:80 --tag urn:%1$s:eu"
                .formatted(service, id));
    }

    private void leaveOverride(String service, String id, String command) {
        register(service, id);
        shop.succeed(command, "--id", id);
        shop.succeed("deregister", id);
    }

    private Outcome run(String token, String command) {
        return TestingShop.run(shop.node(), token, command);
    }

    @Test
    void teamListsAndClearsOnlyItsOwnDepartedInstancesAfterARestart() {
        leaveOverride("cards", "blue", "set-weight 0 --reason rollback");
        leaveOverride("cards", "green", "set-status draining");
        leaveOverride("wallet", "red", "set-weight 0");
        String team = shop.token("read,operate name=cards");
        shop.restart();

        assertThat(run(team, "overrides").out())
                .containsPattern("blue +cards +- +0 +no +rollback")
                .containsPattern("green +cards +draining +- +no")
                .doesNotContain("wallet");
        for (String refused : List.of(
                "red --clear", "blue 5", "--service wallet --clear", "--service cards --where zone=a --clear")) {
            assertThat(run(team, "set-weight " + refused).exitCode())
                    .as(refused)
                    .isEqualTo(1);
        }
        assertThat(run(team, "set-weight --service cards --clear --if-safe").err())
                .contains("blue has gone")
                .doesNotContain("green");
        assertThat(run(team, "set-status --service cards up").exitCode()).isZero();

        assertThat(run(team, "overrides").exitCode()).isEqualTo(1);
        assertThat(register("cards", "blue").err()).doesNotContain("inherits");
        assertThat(register("wallet", "red").err()).containsOnlyOnce("inherits weight 0");
    }

    @Test
    void tokenLimitedByTagsClearsWhatItHasSetAndWhatBelongsToAServiceThatItOperates() {
        String team = shop.token("operate tag-prefix=urn:cards:");
        leaveOverride("cards", "blue", "set-weight 0");
        register("cards", "green");
        assertThat(run(team, "set-weight green 0").exitCode()).isZero();
        shop.succeed("deregister green");

        assertThat(run(team, "overrides").out()).contains("green").doesNotContain("blue");
        assertThat(run(team, "set-weight green --clear").exitCode()).isZero();
        assertThat(run(team, "set-weight blue --clear").exitCode()).isEqualTo(1);
        register("cards", "green");
        assertThat(run(team, "set-weight blue --clear").exitCode()).isZero();
    }

    @Tag("slow")
    @Test
    void incompleteCountOfAServiceGivesATokenNoRightToItsOverrides() {
        String team = shop.token("operate tag-prefix=urn:cards:");
        leaveOverride("cards", "blue", "set-weight 0");
        register("cards", "green");
        assertThat(run(team, "set-weight green 0").exitCode()).isZero();
        shop.succeed("deregister green");
        shop.succeed("register --once --ttl 1h --name cards --address 10.0.0.2:80 --tag urn:cards:eu");
        shop.restart();

        try (TestingNode recovering =
                TestingNode.start(copyAsAfterACrash(), Map.of("access.mode", "tokens", "lease.default", "5m"))) {
            shop.awaitReady(recovering);

            assertThat(TestingShop.run(recovering, team, "set-weight blue --clear")
                            .err())
                    .contains("only part of the requested data");
            assertThat(TestingShop.run(recovering, team, "set-weight green --clear")
                            .exitCode())
                    .isZero();
        }
    }

    /** Copies the data directory of the running node, and starts over if the node replaces a file meanwhile. */
    private Path copyAsAfterACrash() {
        Path source = folder.resolve("node");
        return await().ignoreExceptions()
                .until(
                        () -> {
                            Path copy =
                                    Files.createTempDirectory(folder, "crashed").resolve("node");
                            try (Stream<Path> files = Files.walk(source)) {
                                for (Path file : files.toList()) {
                                    Files.copy(file, copy.resolve(source.relativize(file)));
                                }
                            }
                            return copy;
                        },
                        Files::isDirectory);
    }

    @Test
    void concurrentDrainsEachMakeRoomWithAnAuditEntry() {
        for (int i = 0; i < 3; i++) {
            leaveOverride("cards", "old-" + i, "set-status draining");
            register("cards", "new-" + i);
        }

        shop.succeed("set-status --service cards draining --if-safe --allow-incomplete");

        assertThat(shop.succeed("overrides").out())
                .contains("new-0", "new-1", "new-2")
                .doesNotContain("old-");
        await().untilAsserted(() -> assertThat(Files.readAllLines(folder.resolve("node/audit.log")))
                .filteredOn(line -> line.contains("evictOverride") && line.contains("old-"))
                .hasSize(3));
    }

    @Test
    void snapshotKeepsTheServices() {
        leaveOverride("cards", "blue", "set-weight 0");
        leaveOverride("wallet", "red", "set-status draining");
        String before = shop.succeed("overrides --json").out();
        String file = folder.resolve("backup.zip").toString();
        shop.succeed("snapshot save", file);
        shop.succeed("set-weight blue --clear");
        shop.succeed("set-status red up");

        shop.succeed("snapshot restore", file);

        assertThat(shop.succeed("overrides --json").out()).isEqualTo(before).contains("cards", "wallet");
    }

    @Test
    void overrideOfAnEarlierReleaseHasAServiceOnlyIfItsIdOrReasonShowsOne() {
        shop.client(shop.root(), PATIENCE)
                .backup()
                .importAdminState(new AdminState(
                        List.of(),
                        List.of(),
                        List.of(
                                new AdminState.OverriddenWeight(new InstanceId("blue"), 1, ""),
                                new AdminState.OverriddenWeight(new InstanceId("cards/10.0.0.1:80"), 2, ""),
                                new AdminState.OverriddenWeight(
                                        new InstanceId("web@host"), 3, "canary [set for service cards]"))));

        assertThat(shop.succeed("overrides").out())
                .containsPattern("blue +- +- +1")
                .containsPattern(":80 +cards +- +2")
                .containsPattern("web@host +cards +- +3 +no +canary\n");
        assertThat(register("wallet", "blue").err()).contains("inherits weight 1");
        register("wallet", "web@host");
        assertThat(shop.succeed("overrides").out()).doesNotContain("web@host");
    }

    @Tag("slow")
    @Test
    void longListingComesInPages() {
        shop.close();
        shop = new TestingShop(folder.resolve("large"), Map.of());
        List<AdminState.OverriddenWeight> weights = IntStream.rangeClosed(1_000, 2_000)
                .mapToObj(i -> new AdminState.OverriddenWeight(new InstanceId("pod-" + i), 0, ""))
                .toList();
        shop.client(shop.root(), PATIENCE).backup().importAdminState(new AdminState(List.of(), List.of(), weights));

        assertThat(shop.succeed("overrides --json").json().getAsJsonArray())
                .hasSize(1_001)
                .doesNotHaveDuplicates();
    }
}
