// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.watch.DeltaRequest;
import io.tagbahn.server.watch.NodeLoad;
import io.tagbahn.server.watch.WatchAnswer;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchTarget;
import io.tagbahn.server.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node with so many other readers and streams that it holds a poll for two seconds while it is busy. */
class WatchPacingSimulationTest {

    private static final WatchTarget CARDS = new WatchTarget.Entries(List.of("cards"));
    private static final Duration LONG = Duration.ofSeconds(50);
    private static final Duration MOMENT = Duration.ofMillis(200);

    private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
    private final SimulatedNode node;
    private final WatchHub hub;
    private final String token;
    private boolean busy = true;

    WatchPacingSimulationTest() {
        cluster.startAll(1);
        cluster.run(Duration.ofSeconds(20));
        node = cluster.node("n0");
        hub = new WatchHub(
                node.cluster,
                node.inference,
                node.ontologies,
                NodeConfig.defaults().watches(),
                new NodeLoad(() -> busy, () -> 20_000),
                cluster::nowNanos,
                node::schedule);
        WatchTarget quiet = new WatchTarget.Entries(List.of("quiet"));
        Optional<String> quietToken = Optional.of(first(quiet).token());
        for (int i = 0; i < 5_000; i++) {
            var _ = poll(quiet, quietToken, LONG);
        }
        register(1);
        cluster.run(Duration.ofSeconds(3));
        token = first(CARDS).token();
    }

    private CompletableFuture<WatchHub.Update> poll(WatchTarget target, Optional<String> known, Duration wait) {
        return hub.watch(
                target,
                Watcher.UNKNOWN,
                known,
                Optional.of(new DeltaRequest(Optional.empty())),
                wait,
                LONG.plusSeconds(5));
    }

    private WatchHub.Update first(WatchTarget target) {
        CompletableFuture<WatchHub.Update> update = poll(target, Optional.empty(), LONG);
        cluster.run(MOMENT);
        assertThat(update).as("a reader without a result is not held").isDone();
        return update.join();
    }

    private CompletableFuture<WatchHub.Update> pollCards(Duration wait) {
        CompletableFuture<WatchHub.Update> update = poll(CARDS, Optional.of(token), wait);
        cluster.run(Duration.ofMillis(10));
        return update;
    }

    private void register(int port) {
        RegisterRequest request = new RegisterRequest(
                instance(port),
                List.of(),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        node.cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
        cluster.run(MOMENT);
    }

    private static int instances(CompletableFuture<WatchHub.Update> update) {
        assertThat(update).isDone();
        return ((WatchAnswer.Exact) update.join().answer().orElseThrow())
                .found()
                .peers()
                .get(0)
                .size();
    }

    @Test
    void busyNodeGathersChangesIntoOneDelta() {
        CompletableFuture<WatchHub.Update> update = pollCards(LONG);
        for (int port = 2; port <= 5; port++) {
            register(port);
        }
        cluster.run(Duration.ofSeconds(1));
        assertThat(update).isNotDone();
        cluster.run(Duration.ofMillis(400));
        assertThat(instances(update)).isEqualTo(5);
        assertThat(update.join().change().orElseThrow().delta().baseRows()).isEqualTo(1);
    }

    @Test
    void idleNodeSendsEachChangeAtOnce() {
        busy = false;
        cluster.run(MOMENT);
        CompletableFuture<WatchHub.Update> update = pollCards(LONG);
        register(2);
        assertThat(instances(update)).isEqualTo(2);
    }

    @Test
    void busyNodeSendsTheFirstChangeAfterAQuietTimeAtOnce() {
        CompletableFuture<WatchHub.Update> update = pollCards(LONG);
        cluster.run(Duration.ofMillis(2_100));
        register(2);
        assertThat(instances(update)).isEqualTo(2);
    }

    @Test
    void heldChangeLeavesOnceTheNodeIsIdle() {
        CompletableFuture<WatchHub.Update> update = pollCards(LONG);
        register(2);
        assertThat(update).isNotDone();
        busy = false;
        cluster.run(MOMENT);
        assertThat(instances(update)).isEqualTo(2);
    }

    @Test
    void pollThatEndsEarlierGetsTheHeldChange() {
        CompletableFuture<WatchHub.Update> update = pollCards(Duration.ofMillis(300));
        register(2);
        assertThat(update).isNotDone();
        cluster.run(MOMENT);
        assertThat(instances(update)).isEqualTo(2);
        assertThat(instances(pollCards(Duration.ZERO))).isEqualTo(2);
    }

    @Test
    void changeThatIsUndoneWhileItIsHeldIsNotSent() {
        CompletableFuture<WatchHub.Update> update = pollCards(LONG);
        register(2);
        node.cluster.coordinator().deregister(new LeaseRef(instance(2).id(), 0), cluster.deadline());
        cluster.run(Duration.ofSeconds(5));
        assertThat(update).isNotDone();
    }

    private static Instance instance(int port) {
        return Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:" + port));
    }
}
