// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** After a one-minute partition heals, every node soon finds the writes of both halves. */
@org.junit.jupiter.api.Tag("extended")
class PartitionHealTest {

    private static final int NODES = 6;
    private static final int TAGS_OF_EACH = 20;
    private static final Duration PARTED = Duration.ofSeconds(60);
    private static final Duration LEASE = Duration.ofHours(1);

    /** Longer than any test, so only the partition heal triggers anti-entropy. */
    private static final Duration SELDOM = Duration.ofMinutes(10);

    private static final Duration AIM = Duration.ofSeconds(15);

    @Seeds(count = 4)
    void writesOfBothHalvesAreFoundEverywhereAfterTheHeal(long seed) {
        SimulatedCluster cluster = new SimulatedCluster(seed, 3);
        cluster.repairInterval = SELDOM;
        cluster.startAll(NODES);
        for (int node = 0; node < NODES / 2; node++) {
            cluster.members.network().side(SwimCluster.address(node), 1);
        }
        cluster.run(PARTED.dividedBy(2));
        List<String> tags = new ArrayList<>();
        for (SimulatedCluster.SimulatedNode node : cluster.running()) {
            assertThat(node.cluster.view().currentRing().size()).isEqualTo(NODES / 2);
            for (int i = 0; i < TAGS_OF_EACH; i++) {
                tags.add("http://example.org/" + node.id + "#" + i);
                register(cluster, node, tags.get(tags.size() - 1));
            }
        }
        cluster.run(PARTED.dividedBy(2));

        cluster.members.network().heal();

        boolean found =
                cluster.runUntil(() -> cluster.running().stream().allMatch(node -> finds(cluster, node, tags)), AIM);
        assertThat(found).as(cluster.members.seedText()).isTrue();
        cluster.run(AIM);
        assertThat(cluster.running()).allMatch(node -> finds(cluster, node, tags));
    }

    private static void register(SimulatedCluster cluster, SimulatedCluster.SimulatedNode node, String tag) {
        Instance instance =
                Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:80")).withId(new InstanceId("of " + tag));
        node.cluster
                .coordinator()
                .register(
                        RegisterCommand.of(new RegisterRequest(
                                instance,
                                List.of(Tag.parse(tag)),
                                Optional.of(LEASE),
                                RegisterMode.REPLACE,
                                OptionalLong.empty())),
                        cluster.deadline());
    }

    /** Reads the owners' stores directly, because calls would advance time. */
    private static boolean finds(SimulatedCluster cluster, SimulatedCluster.SimulatedNode node, List<String> tags) {
        ClusterView view = node.cluster.view();
        return view.currentRing().size() == NODES
                && tags.stream()
                        .allMatch(tag -> view.owners(tag).stream()
                                .allMatch(owner -> cluster.node(owner).store.hasEntry(tag)));
    }
}
