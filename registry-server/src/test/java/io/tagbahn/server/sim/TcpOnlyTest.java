// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.MemberState;
import java.time.Duration;
import java.util.Map;

/** Membership in a network that drops all datagrams. */
final class TcpOnlyTest {

    private static final int NODES = 4;

    private static SwimCluster start(long seed) {
        SwimCluster cluster = new SwimCluster(seed);
        for (int i = 0; i < NODES; i++) {
            cluster.network().cutDatagramsTo(SwimCluster.address(i));
            cluster.start(i, 0);
        }
        cluster.time().run(Duration.ofSeconds(5));
        assertThat(cluster.allAgree()).isTrue();
        return cluster;
    }

    @Seeds(count = 10)
    void brieflyPausedMemberRefutesItsSuspicion(long seed) {
        SwimCluster cluster = start(seed);

        cluster.node(1).pause(Duration.ofMillis(1_500));
        cluster.time().run(Duration.ofSeconds(20));

        assertThat(cluster.deaths()).isEmpty();
        assertThat(cluster.allAgree()).isTrue();
    }

    @Seeds(count = 10)
    void announcementsAndLeavesArriveAtOnce(long seed) {
        SwimCluster cluster = start(seed);

        cluster.node(1).announce(Map.of("stage", "ready"));
        cluster.node(2).leave();
        cluster.time().run(Duration.ofMillis(100));

        assertThat(cluster.node(3).machine().member("n1").orElseThrow().record().metadata())
                .containsKey("stage");
        assertThat(cluster.allThink("n2", MemberState.LEFT)).isTrue();
    }

    @Seeds(count = 10)
    void partitionHealsWithoutASeed(long seed) {
        SwimCluster cluster = start(seed);
        cluster.node(0).crash();
        cluster.network().side(SwimCluster.address(1), 1);
        cluster.time().run(Duration.ofMinutes(1));
        assertThat(cluster.allThink("n1", MemberState.DEAD)).isTrue();

        cluster.network().side(SwimCluster.address(1), 0);

        assertThat(cluster.time().runUntil(cluster::allAgree, Duration.ofSeconds(10)))
                .isTrue();
    }
}
