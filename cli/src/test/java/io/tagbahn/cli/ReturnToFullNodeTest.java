// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A full node takes back a provider that restarts, and the snapshot of a node of its size. */
@org.junit.jupiter.api.Tag("extended")
final class ReturnToFullNodeTest {

    private int next;

    private static Instance instance(String service, int number) {
        return Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId(service + "-" + number));
    }

    private static RegistryClient connect(TestingNode node, String namespace) {
        return RegistryClient.connect(TestClients.patient(node.address()).withNamespace(new Namespace(namespace)));
    }

    /** Returns the number of persistent instances that fit into a namespace. */
    private int fill(TestingNode node, String namespace, int metadataBytes) {
        Map<String, String> metadata = Map.of("notes", "x".repeat(metadataBytes));
        int count = 0;
        try (RegistryClient client = connect(node, namespace)) {
            while (true) {
                client.registerPersistent(instance("runaway", next++).withMetadata(metadata), List.of());
                count++;
            }
        } catch (Overloaded e) {
            assertThat(e).hasMessageContaining("the registry is full");
            return count;
        }
    }

    private static void succeed(TestingNode node, String... line) {
        var outcome = TestingRun.at(node, line);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }

    @Test
    void providerWithManyTagsRestartsBesideARunaway(@TempDir Path folder) {
        List<Tag> tags = IntStream.range(0, 25_000)
                .mapToObj(number -> Tag.parse("urn:tag:" + number))
                .toList();
        try (TestingNode node = TestingNode.start(folder, Map.of("limits.bytes", "12MiB"));
                RegistryClient before = connect(node, "default");
                RegistryClient after = connect(node, "default")) {
            succeed(node, "namespace", "create", "team");
            before.register(instance("catalog", 1), tags);
            fill(node, "default", 60_000);
            fill(node, "team", 60_000);

            Registration restarted = after.register(instance("catalog", 1), tags);
            restarted.deregister();
            after.register(instance("catalog", 2), tags);
        }
    }

    /** Registers instances of a service until one is refused, and returns the others. */
    private List<Registration> grow(RegistryClient client, String service) {
        List<Registration> accepted = new ArrayList<>();
        try {
            while (true) {
                accepted.add(client.register(instance(service, next++), List.of()));
            }
        } catch (Overloaded e) {
            assertThat(e).hasMessageContaining("the registry is full");
            return accepted;
        }
    }

    @Test
    void largeServiceThatReturnsLeavesRoomForTheDeploysOfOthers(@TempDir Path folder) {
        try (TestingNode node = TestingNode.start(folder, Map.of("limits.instances", "128"));
                RegistryClient client = connect(node, "default")) {
            Registration cards = client.register(instance("cards", next++), List.of());
            grow(client, "large").forEach(Registration::deregister);
            grow(client, "runaway");

            assertThat(grow(client, "large")).as("of the room for 32 copies").hasSizeGreaterThanOrEqualTo(28);

            for (int deploy = 0; deploy < 10; deploy++) {
                cards.deregister();
                grow(client, "large");
                cards = client.register(instance("cards", next++), List.of());
            }
        }
    }

    @Test
    void serviceThatHasScaledDownDeploysAfterOthersHaveTakenTheReserve(@TempDir Path folder) {
        try (TestingNode node = TestingNode.start(folder, Map.of("limits.instances", "256"));
                RegistryClient client = connect(node, "default")) {
            List<Registration> cards = IntStream.range(0, 10)
                    .mapToObj(_ -> client.register(instance("cards", next++), List.of()))
                    .toList();
            grow(client, "large").forEach(Registration::deregister);
            grow(client, "second").forEach(Registration::deregister);
            cards.subList(0, 2).forEach(Registration::deregister);
            grow(client, "runaway");
            client.register(instance("cards", next++), List.of());
            grow(client, "large");
            grow(client, "second");

            for (Registration old : cards.subList(2, 10)) {
                old.deregister();
                assertThat(grow(client, "cards")).as("successors").isNotEmpty();
            }
        }
    }

    @Test
    void snapshotOfAFullNodeRestoresWhole(@TempDir Path folder) {
        Map<String, String> settings = Map.of("limits.bytes", "256KiB");
        String file = folder.resolve("snapshot").toString();
        int inTeam;
        int inZoo;
        try (TestingNode node = TestingNode.start(folder.resolve("first"), settings)) {
            succeed(node, "namespace", "create", "a-team");
            succeed(node, "namespace", "create", "zoo");
            inZoo = fill(node, "zoo", 2_000);
            inTeam = fill(node, "a-team", 2_000);
            succeed(node, "snapshot", "save", file);
        }
        try (TestingNode node = TestingNode.start(folder.resolve("second"), settings);
                RegistryClient team = connect(node, "a-team");
                RegistryClient zoo = connect(node, "zoo")) {
            succeed(node, "snapshot", "restore", file);

            assertThat(team.backup().persistentRegistrationsWithGenerations())
                    .isNotEmpty()
                    .hasSize(inTeam);
            assertThat(zoo.backup().persistentRegistrationsWithGenerations()).hasSize(inZoo);
        }
    }
}
