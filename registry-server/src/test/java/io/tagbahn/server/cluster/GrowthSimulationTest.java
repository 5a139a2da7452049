// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.StoreLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A full cluster refuses only the runaway. The system property {@code growth.seed} chooses the seed. */
class GrowthSimulationTest {

    private static final long SEED = Long.getLong("growth.seed", 1);
    private static final MemoryLimits MEMORY = MemoryLimits.of(2 << 20);
    private static final Namespace PRODUCTION = new Namespace("production");
    private static final Namespace STAGING = new Namespace("staging");

    private final SimulatedCluster cluster = new SimulatedCluster(SEED, 3);
    private final Random random = new Random(SEED);
    private boolean isPersistent;
    private int runaways;

    private void start(int nodes, int instancesMax) {
        cluster.limits = new StoreLimits(instancesMax, 100_000, 1_000, 1_000_000, 1_000, 10, MEMORY);
        cluster.startAll(nodes);
        cluster.run(Duration.ofSeconds(5));
    }

    private WriteCoordinator anyCoordinator() {
        return cluster.running()
                .get(random.nextInt(cluster.running().size()))
                .cluster
                .coordinator();
    }

    private <T> T done(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        assertThat(cluster.runUntil(result::isDone, Duration.ofSeconds(5))).isTrue();
        return result.join();
    }

    /** Returns false if the registration was refused at a limit. */
    private boolean register(Namespace namespace, String service, String id) {
        Instance instance = Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId(id))
                .withMetadata(Map.of("notes", "x".repeat(1_000)));
        RegisterCommand command = new RegisterCommand(
                StoreKeys.stored(namespace, instance),
                List.of(),
                isPersistent ? Optional.empty() : Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        return done((isPersistent
                        ? anyCoordinator().registerPersistent(command, cluster.deadline())
                        : anyCoordinator().register(command, cluster.deadline()))
                .handle((written, error) -> {
                    if (error != null) {
                        assertThat(Futures.cause(error)).as("seed %d", SEED).hasMessageContaining("limit");
                    }
                    return error == null;
                }));
    }

    private void deregister(Namespace namespace, String id) {
        LeaseRef lease = new LeaseRef(StoreKeys.key(namespace, new InstanceId(id)), 0);
        done(anyCoordinator().deregister(lease, cluster.deadline()));
    }

    /** Registers new services until twenty in a row are refused. */
    private void runAway(Namespace namespace) {
        for (int refusals = 0; refusals < 20; runaways++) {
            assertThat(runaways).as("seed %d", SEED).isLessThan(5_000);
            refusals = register(namespace, "runaway-" + runaways, "runaway-" + runaways) ? 0 : refusals + 1;
        }
    }

    private long usedBytes() {
        return cluster.node("n0").store.memory().usedBytes();
    }

    @ParameterizedTest
    @CsvSource({
        "3, false, false, 100000",
        "3, true, false, 100000",
        "3, true, true, 100000",
        "3, false, false, 60",
        "3, false, true, 60",
        "5, false, false, 100000",
        "5, true, false, 100000"
    })
    void deployBesideARunawayLosesNoInstance(int nodes, boolean losesNode, boolean persistent, int instancesMax) {
        isPersistent = persistent;
        start(nodes, instancesMax);
        IntStream.range(0, 10).forEach(pod -> register(PRODUCTION, "cards", "old-" + pod));
        runAway(PRODUCTION);
        if (losesNode) {
            cluster.kill("n2");
            cluster.run(Duration.ofSeconds(30));
        }

        for (int pod = 0; pod < 10; pod++) {
            deregister(PRODUCTION, "old-" + pod);
            runAway(PRODUCTION);
            assertThat(register(PRODUCTION, "cards", "newer-" + pod))
                    .as("seed %d, pod %d", SEED, pod)
                    .isTrue();
        }

        assertThat(cluster.running())
                .noneMatch(node -> node.cluster.ownership().droppedCopies().isLacking());
    }

    @Test
    void runawayWhoseInstancesComeAndGoDoesNotGrow() {
        start(3, 100_000);
        int next = 0;
        while (register(STAGING, "leak", "leak-" + next)) {
            next++;
        }
        for (int oldest = 0; oldest < 200; oldest++) {
            deregister(STAGING, "leak-" + oldest);
            while (register(STAGING, "leak", "leak-" + next)) {
                next++;
            }
        }

        assertThat(usedBytes()).as("seed %d", SEED).isLessThan(MEMORY.bytesMax() * 102 / 100);
    }

    @ParameterizedTest
    @CsvSource({"3, false", "3, true", "4, true"})
    void productionAndANewNamespaceStillRegister(int nodes, boolean losesNode) {
        start(nodes, 100_000);
        for (int number = 0; usedBytes() < MEMORY.bytesMax() * 62 / 100; number++) {
            register(PRODUCTION, "service-" + number, "i" + number);
        }
        runAway(STAGING);
        if (losesNode) {
            cluster.kill("n2");
            cluster.run(Duration.ofSeconds(30));
        }

        assertThat(register(PRODUCTION, "new", "new")).isTrue();
        runAway(new Namespace("second-runaway"));
        assertThat(register(new Namespace("team"), "new", "new")).isTrue();
        assertThat(register(STAGING, "new", "new")).isFalse();
    }

    @Test
    void persistentIdsComeAndGoWithoutLockingTheRegistryOrComingBack() {
        isPersistent = true;
        start(3, 100_000);
        String padding = "x".repeat(400);
        register(STAGING, "job", "missed");
        cluster.kill("n2");
        cluster.run(Duration.ofSeconds(30));
        deregister(STAGING, "missed");
        for (int number = 0; number < 1_000 && register(STAGING, "job", padding + number); number++) {
            deregister(STAGING, padding + number);
        }
        cluster.start(2);
        cluster.run(Duration.ofSeconds(30));

        for (int number = 1_000; number < 1_600; number++) {
            assertThat(register(STAGING, "job", padding + number))
                    .as("seed %d, id %d", SEED, number)
                    .isTrue();
            deregister(STAGING, padding + number);
        }

        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.running()).hasSize(3).allSatisfy(node -> {
            assertThat(node.store.persistent().liveCount()).isZero();
            assertThat(node.store.instanceCount()).isZero();
            assertThat(node.store.memory().usedBytes()).isLessThan(MEMORY.bytesMax() / 2);
        });
    }

    /** Returns false if the id was refused. */
    private boolean comeAndGo(int number) {
        String id = "x".repeat(400) + number;
        boolean isTaken = register(STAGING, "job", id);
        if (isTaken) {
            deregister(STAGING, id);
        }
        return isTaken;
    }

    /** Only of an odd number of nodes does an absent one keep a vote. Otherwise, the deletion must be among the newest. */
    @ParameterizedTest
    @Tag("extended")
    @CsvSource({"3, false, 20, 500", "3, true, 20, 500", "4, true, 600, 500", "4, false, 20, 100"})
    void deletionThatAnAbsentNodeHasMissedStays(int nodes, boolean leaves, int forgetSeconds, int laterDeletions) {
        isPersistent = true;
        cluster.forget = Duration.ofSeconds(forgetSeconds);
        start(nodes, 100_000);
        register(PRODUCTION, "database", "missed");
        PersistentCopy missed = cluster.node("n0").store.persistent().all().get(0);
        IntStream.range(0, 200 + random.nextInt(50)).forEach(this::comeAndGo);
        if (leaves) {
            cluster.leave("n2");
        } else {
            cluster.kill("n2");
        }
        cluster.run(Duration.ofSeconds(60));
        done(anyCoordinator().deregister(new LeaseRef(missed.id(), missed.generation()), cluster.deadline()));
        IntStream.range(1_000, 1_000 + laterDeletions).forEach(this::comeAndGo);
        // Outlast the store's own memory of the removal.
        cluster.run(NodeConfig.defaults().lease().tombstone().plusSeconds(10));

        cluster.start(2);
        cluster.run(Duration.ofSeconds(30));

        assertThat(cluster.running())
                .hasSize(nodes)
                .allSatisfy(node -> assertThat(node.store.persistent().liveCount())
                        .as("seed %d", SEED)
                        .isZero());
        assertThat(comeAndGo(2_000)).isTrue();
    }
}
