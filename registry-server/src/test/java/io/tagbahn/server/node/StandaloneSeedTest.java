// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.net.EventLoops;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.edge.peer.GossipClient;
import io.tagbahn.server.protocol.Refusal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class StandaloneSeedTest {

    /** The kind of the refusal decides whether the joining node gives up after five seconds or after a minute. */
    @Test
    void refusalOfAStandaloneSeedNeedsNoConfirmation(@TempDir Path folder) {
        HostPort address = HostPort.parse("127.0.0.1:1");
        ClusterMember joining =
                new ClusterMember("b", address, address, Locality.UNKNOWN, 1, NodeStage.JOINING, MemberState.ALIVE, 1);
        List<Refusal> refusals = new CopyOnWriteArrayList<>();
        try (Node seed = TestNodes.start(folder, Map.of("access.mode", "tokens"));
                EventLoops loops = EventLoops.start("test", 1, System::nanoTime)) {
            GossipClient client = new GossipClient(
                    loops,
                    NodeConfig.defaults().cluster().name(),
                    joining,
                    Optional.empty(),
                    List.of(Optional.empty()),
                    new Random(1));
            client.onRefusal(refusals::add);

            client.find(List.of(seed.advertised().toString()))
                    .toCompletableFuture()
                    .join();
        }

        assertThat(refusals).singleElement().satisfies(refusal -> {
            assertThat(refusal.kind()).isEqualTo(Refusal.Kind.SETTINGS);
            assertThat(refusal.fromNewNode()).isFalse();
            assertThat(refusal.reason()).contains("standalone");
        });
    }
}
