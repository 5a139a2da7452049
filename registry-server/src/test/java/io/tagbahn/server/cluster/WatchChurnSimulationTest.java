// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.watch.NodeLoad;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchTarget;
import io.tagbahn.server.watch.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One reader polls without a pause, as a group of event streams does, while its service changes 100 times a second. */
@Tag("extended")
class WatchChurnSimulationTest {

    private static final WatchTarget CARDS = new WatchTarget.Entries(List.of("cards"));
    private static final Duration LONG = Duration.ofSeconds(50);
    private static final int CHANGES = 300;

    private final SimulatedCluster cluster = new SimulatedCluster(1, 1);
    private final SimulatedNode node;
    private final WatchHub hub;
    /** The number of instances in each result that the reader has received. */
    private final List<Long> results = new ArrayList<>();

    private boolean busy;
    private int streams;
    private Duration hubDelay = Duration.ZERO;
    private int instances;

    WatchChurnSimulationTest() {
        cluster.startAll(1);
        cluster.run(Duration.ofSeconds(20));
        node = cluster.node("n0");
        hub = new WatchHub(
                node.cluster,
                node.inference,
                node.ontologies,
                NodeConfig.defaults().watches(),
                new NodeLoad(() -> busy, () -> streams),
                cluster::nowNanos,
                (delay, task) -> node.schedule(delay.plus(hubDelay), task));
        follow(Optional.empty());
    }

    private void follow(Optional<String> token) {
        var _ = hub.watch(CARDS, Watcher.UNKNOWN, token, Optional.empty(), LONG, LONG)
                .thenAccept(update -> {
                    update.answer()
                            .ifPresent(answer -> results.add(answer.instances().count()));
                    follow(Optional.of(update.token()));
                });
    }

    /** Returns the number of results that arrive during three seconds of changes. */
    private int resultsDuringChanges() {
        cluster.run(Duration.ofSeconds(1));
        results.clear();
        for (int change = 0; change < CHANGES; change++) {
            Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:" + ++instances));
            RegisterRequest request = new RegisterRequest(
                    instance, List.of(), Optional.of(Duration.ofHours(1)), RegisterMode.REPLACE, OptionalLong.empty());
            node.cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
            cluster.run(Duration.ofMillis(10));
        }
        int received = results.size();
        cluster.run(Duration.ofSeconds(6));
        assertThat(results).as("the last change arrives").isSorted().endsWith((long) instances);
        return received;
    }

    @Test
    void idleNodeSendsEveryChangeHoweverManyStreamsItHas() {
        streams = 10_000;
        assertThat(resultsDuringChanges()).isEqualTo(CHANGES);
    }

    @ParameterizedTest
    @CsvSource({"0, 55, 65", "8000, 6, 9", "1000000, 0, 1"})
    void busyNodeGathersMoreChangesTheMoreStreamsItHas(int open, int resultsMin, int resultsMax) {
        busy = true;
        streams = open;
        assertThat(resultsDuringChanges()).isBetween(resultsMin, resultsMax);

        busy = false;
        assertThat(resultsDuringChanges()).isEqualTo(CHANGES);
    }

    /** Three seconds have room for 150 rounds of a poll and a query, but queries get only about a quarter of the time. */
    @Test
    void slowQueriesArePacedEvenIfTheLoopsAreIdle() {
        hubDelay = Duration.ofMillis(10);
        assertThat(resultsDuringChanges()).isBetween(60, 100);

        hubDelay = Duration.ZERO;
        assertThat(resultsDuringChanges()).isEqualTo(CHANGES);
    }
}
