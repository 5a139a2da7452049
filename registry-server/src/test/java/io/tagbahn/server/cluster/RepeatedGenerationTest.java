// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Tag;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.protocol.RegisterCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write may be repeated with its generation, as after a timeout. Another write with that generation is stale. */
class RepeatedGenerationTest {

    private static final InstanceId ID = new InstanceId("cards-1");

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);

    private static RegisterCommand command(RegisterMode mode, long generation, String... tags) {
        return RegisterCommand.of(new RegisterRequest(
                Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"))
                        .withId(ID),
                Tag.parseAll("tags", List.of(tags)),
                Optional.empty(),
                mode,
                OptionalLong.of(generation)));
    }

    private WriteCoordinator anyCoordinator() {
        return cluster.running()
                .get(cluster.random.nextInt(cluster.running().size()))
                .cluster
                .coordinator();
    }

    private <T> T await(CompletionStage<T> stage) {
        assertThat(cluster.runUntil(stage.toCompletableFuture()::isDone, Duration.ofSeconds(5)))
                .isTrue();
        return stage.toCompletableFuture().join();
    }

    private long write(RegisterMode mode, long generation, String... tags) {
        return await(anyCoordinator().register(command(mode, generation, tags), cluster.deadline()))
                .generation();
    }

    private long writePersistent(String tag) {
        return await(anyCoordinator().registerPersistent(command(RegisterMode.REPLACE, 1, tag), cluster.deadline()))
                .generation();
    }

    private List<String> entries() {
        return await(cluster.node("n0").cluster.record(ID, cluster.deadline()))
                .orElseThrow()
                .entries();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void leasedRegistrationAndRemovalOfTagsMayBeRepeated(int nodes) {
        cluster.startAll(nodes);
        write(RegisterMode.REPLACE, 1, "eu");
        write(RegisterMode.ADD, 1, "pci");

        assertThat(write(RegisterMode.REPLACE, 1, "eu")).isEqualTo(1);
        assertThat(entries()).containsExactly("cards", "eu", "pci");
        assertThatThrownBy(() -> write(RegisterMode.REPLACE, 1, "uk")).hasCauseInstanceOf(StaleGeneration.class);

        write(RegisterMode.REMOVE, 2, "eu");
        assertThat(write(RegisterMode.REMOVE, 2, "eu")).isEqualTo(2);
        assertThatThrownBy(() -> write(RegisterMode.REMOVE, 2, "pci")).hasCauseInstanceOf(StaleGeneration.class);
        assertThatThrownBy(() -> write(RegisterMode.REPLACE, 2, "eu")).hasCauseInstanceOf(StaleGeneration.class);

        await(anyCoordinator().deregister(new LeaseRef(ID, 2), cluster.deadline()));
        assertThatThrownBy(() -> write(RegisterMode.REPLACE, 2, "pci")).hasCauseInstanceOf(StaleGeneration.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void persistentRegistrationMayBeRepeated(int nodes) {
        cluster.startAll(nodes);
        cluster.run(Duration.ofSeconds(5));
        writePersistent("eu");

        assertThat(writePersistent("eu")).isEqualTo(1);
        assertThatThrownBy(() -> writePersistent("uk")).hasCauseInstanceOf(StaleGeneration.class);
    }
}
