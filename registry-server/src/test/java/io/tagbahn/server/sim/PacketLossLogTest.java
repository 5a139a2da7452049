// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.swim.SwimConfig;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;

/** The warning about a member that runs, but misses many pings. */
final class PacketLossLogTest {

    private static final String WARNING = "for packet loss";
    private static final Duration PERIOD = Duration.ofMinutes(2);

    private final LoggedLines log = new LoggedLines(SwimConfig.class.getPackage());

    @AfterEach
    void closeLog() {
        log.close();
    }

    private static SwimCluster startThreeNodes(long seed) {
        SwimCluster cluster = new SwimCluster(seed);
        for (int i = 0; i < 3; i++) {
            cluster.start(i, 0);
        }
        cluster.time().run(Duration.ofSeconds(5));
        return cluster;
    }

    @Seeds(count = 3)
    void eachNodeLogsTheStartAndTheEndOfHeavyLossOnceForEachMember(long seed) {
        SwimCluster cluster = startThreeNodes(seed);

        cluster.network().quality(LinkQuality.GOOD.withLoss(0.2));
        cluster.time().run(PERIOD);
        cluster.network().quality(LinkQuality.GOOD);
        cluster.time().run(PERIOD);

        assertThat(log.containing(WARNING)).hasSize(6).anyMatch(line -> line.startsWith("node n2 at "));
        assertThat(log.containing("in time again")).hasSize(6);
    }

    @Seeds(count = 3)
    void slightLossAndOtherFaultsCauseNoWarning(long seed) {
        SwimCluster cluster = startThreeNodes(seed);

        cluster.network().quality(LinkQuality.GOOD.withLoss(0.005));
        cluster.node(1).pause(Duration.ofSeconds(10));
        cluster.time().run(PERIOD);
        cluster.node(2).crash();
        cluster.network().cutDatagramsTo(SwimCluster.address(1));
        cluster.time().run(PERIOD);

        assertThat(log.containing(WARNING)).isEmpty();
    }
}
