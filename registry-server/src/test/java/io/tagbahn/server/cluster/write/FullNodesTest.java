// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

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
import io.tagbahn.server.cluster.SimulatedCluster;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.protocol.FullStore;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.StoreLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster refuses a registration that would reach a full node, whichever node is its primary. */
class FullNodesTest {

    private static final String SMALL = "n4";

    private final SimulatedCluster cluster = new SimulatedCluster(1, 3);

    private static StoreLimits limits(long heapBytes) {
        return new StoreLimits(100_000, 100_000, 1_000, 1_000_000, 1_000, 10, MemoryLimits.of(heapBytes));
    }

    private static RegisterCommand command(Namespace namespace, int number) {
        Instance instance = Instance.of(new ServiceName("s" + number), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId("i" + number))
                .withMetadata(Map.of("notes", "x".repeat(2_000)));
        // Every node owns some of these tags, and so stores every instance.
        List<String> tags = IntStream.range(0, 12).mapToObj(tag -> "t" + tag).toList();
        return new RegisterCommand(
                StoreKeys.stored(namespace, instance),
                StoreKeys.keys(namespace, tags),
                Optional.empty(),
                RegisterMode.REPLACE,
                OptionalLong.empty());
    }

    /** Returns true if the registration was stored, and false if the registry is full. */
    private boolean register(RegisterCommand command, boolean persistent) {
        WriteCoordinator coordinator = cluster.node("n0").cluster.coordinator();
        return done((persistent
                        ? coordinator.registerPersistent(command, cluster.deadline())
                        : coordinator.register(command, cluster.deadline()))
                .handle((written, error) -> {
                    assertThat(error == null || FullStore.isRefusal(Futures.cause(error)))
                            .as("%s", error)
                            .isTrue();
                    return error == null;
                }));
    }

    private <T> T done(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        assertThat(cluster.runUntil(result::isDone, Duration.ofSeconds(5))).isTrue();
        return result.join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void smallestNodeDecidesAndDropsNoCopy(boolean persistent) {
        cluster.limits = limits(64 << 20);
        cluster.startAll(4);
        cluster.limits = limits(1 << 20);
        cluster.start(4);
        cluster.run(Duration.ofSeconds(15));
        SimulatedNode small = cluster.node(SMALL);

        int count = IntStream.range(0, 300)
                .filter(number -> !register(command(Namespace.DEFAULT, number), persistent))
                .findFirst()
                .orElseThrow();

        assertThat(small.store.memory().full()).isPresent();
        assertThat(IntStream.range(count, count + 20))
                .noneMatch(number -> register(command(Namespace.DEFAULT, number), persistent));
        assertThat(small.store.instanceCount()).isEqualTo(count);
        assertThat(small.cluster.ownership().droppedCopies().isLacking()).isFalse();
        assertThat(register(command(Namespace.DEFAULT, 0), persistent))
                .as("what adds nothing")
                .isTrue();
        assertThat(register(command(new Namespace("team"), 0), persistent))
                .as("another namespace")
                .isTrue();

        for (int number = 0; number < 10; number++) {
            done(cluster.node("n1")
                    .cluster
                    .coordinator()
                    .deregister(new LeaseRef(new InstanceId("i" + number), 0), cluster.deadline()));
        }
        assertThat(register(command(Namespace.DEFAULT, count), persistent))
                .as("after deregistrations")
                .isTrue();
    }
}
