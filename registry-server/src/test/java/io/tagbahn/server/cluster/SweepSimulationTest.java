// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.RegisterMode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class SweepSimulationTest {

    /** The homes send nothing about an expired instance, so the owner can only conclude from their silence that it is gone. */
    @Test
    void returningOwnerDropsThePostingsOfAnInstanceThatExpiredMeanwhile() {
        PlacedInstance placed = new PlacedInstance();
        String tag = placed.tagOf("n4");
        placed.register("n0", 1, tag);
        placed.cluster.node("n4").process.pause(Duration.ofSeconds(30));
        placed.runUntil(() -> placed.node("n0").view().isDead("n4"));

        placed.await(placed.begin("n0", placed.command(RegisterMode.REPLACE, Duration.ofSeconds(5), tag)));
        placed.runUntil(() -> placed.generationAt("n0") == 0);
        assertThat(placed.posts("n4", tag)).isTrue();
        placed.runUntil(() -> placed.node("n4").ownership().coverage().covers(tag));

        assertThat(placed.posts("n4", tag)).isFalse();
    }
}
