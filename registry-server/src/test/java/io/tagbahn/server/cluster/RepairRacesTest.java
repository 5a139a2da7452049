// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.RegisterMode;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hints, read repair and checkpoints carry old or partial copies, which must not damage what a node has. */
@Tag("extended")
final class RepairRacesTest {

    private final PlacedInstance cards = new PlacedInstance();
    private final SimulatedCluster cluster = cards.cluster;
    private final String tag = cards.tagOf("n3");

    /** Restarts n3 before anybody declares it dead, and returns once n0 sees it joining. */
    private void restartOwner() {
        cluster.crash("n3");
        cluster.start(3, new int[] {1});
        cards.runUntil(() -> {
            assertThat(cards.node("n0").view().isDead("n3")).isFalse();
            return cards.node("n0").view().isJoining("n3");
        });
    }

    private boolean isOwnerStalled() {
        Cluster node = cards.node("n0");
        return node.context().peers().get("n3", node.view()).orElseThrow().isStalled();
    }

    private void awaitReady(int nodes) {
        cards.runUntil(() -> cluster.running().size() == nodes && cluster.allReady());
    }

    @Test
    void hintFromBeforeARestartBringsNoRemovedTagBack() {
        cards.cut("n0", "n3");
        cards.register("n0", 1, tag);
        cards.register("n1", 2);
        assertThat(cards.node("n0").stats().hintsWaiting()).isOne();

        restartOwner();
        cards.runUntil(() -> cluster.nodes.containsKey("n3") && cards.node("n3").isReady());
        cluster.members.network().heal();

        assertThat(cluster.runUntil(() -> cards.posts("n3", tag), Duration.ofSeconds(3)))
                .isFalse();
    }

    @Test
    void restartEndsTheStallOfANodeThatWasFirstCalledWhileItJoined() {
        restartOwner();
        assertThat(isOwnerStalled()).isFalse();
        awaitReady(5);
        cards.cut("n0", "n3");
        cards.register("n0", 1, tag);
        cards.runUntil(this::isOwnerStalled);

        restartOwner();

        assertThat(isOwnerStalled()).isFalse();
    }

    @Test
    void hintWaitsUntilItsReceiverUsesTheSameRing() {
        String inherited = cards.tagOf("n4", "n3");
        cards.takeForDead("n4", "n1", "n3");
        cards.register("n1", 1, tag, inherited);
        cards.cut("n0", "n3");
        cards.register("n0", 2, tag, inherited);

        cards.heal();
        assertThat(cards.posts("n3", inherited)).isTrue();

        cluster.node("n3").lookAway("n4", false);
        cluster.run(Duration.ofSeconds(1));
        assertThat(cards.generationAt("n3")).isEqualTo(2);
    }

    @Test
    void writeFromAMemberThatIsTakenForDeadRemovesNoInheritedTag() {
        String inherited = cards.tagOf("n4", "n3");
        cards.takeForDead("n4", "n1", "n3");
        cards.register("n1", 1, tag, inherited);

        cards.register("n4", 2, tag, inherited);

        assertThat(cards.posts("n3", inherited)).isTrue();
    }

    @Test
    void heartbeatRepairsAHomeThatMissedTheRegistration() {
        cards.cut("n0", "n2");
        cards.register("n0", 1, tag);
        assertThat(cards.generationAt("n2")).isZero();

        cards.renew("n4", 1);

        assertThat(cards.generationAt("n2")).isOne();
    }

    /** The sources still count n2, so they take n3 for the owner of one tag and not for a home. */
    @Test
    void readRepairFromAnotherRingRemovesNoInheritedTag() {
        String inherited = cards.tagOf("n2", "n3");
        cards.takeForDead("n2", "n3", "n4");
        cards.register("n4", 1, tag, inherited);
        cards.cut("n0", "n3");
        cards.register("n0", 2, tag, inherited);

        cards.renew("n4", 2);

        assertThat(cards.posts("n3", inherited)).isTrue();
    }

    @Test
    void ownerThatMissedAnExpiryGetsItAsAHint() {
        cards.await(cards.begin("n0", cards.command(RegisterMode.REPLACE, Duration.ofSeconds(1), tag)));
        List.of("n0", "n1", "n2").forEach(home -> cards.cut(home, "n3"));
        cards.runUntil(() -> cards.generationAt("n0") == 0);
        cluster.run(Duration.ofMillis(500));
        assertThat(cards.posts("n3", tag)).isTrue();

        cards.heal();

        assertThat(cards.posts("n3", tag)).isFalse();
    }

    @Test
    void homeThatMissedANewGenerationKeepsTheInstanceUntilTheNewLeaseEnds() {
        String kept = cards.tagOf("n2");
        cards.await(cards.begin("n4", cards.command(RegisterMode.REPLACE, Duration.ofSeconds(1), kept)));
        cards.cut("n4", "n2");
        cards.await(cards.begin("n4", cards.command(RegisterMode.REPLACE, Duration.ofSeconds(3), kept)));

        cluster.run(Duration.ofSeconds(2));
        assertThat(cards.generationAt("n2")).isLessThan(cards.generationAt("n0"));
        assertThat(cards.posts("n2", kept)).isTrue();

        cluster.run(Duration.ofMillis(1_500));
        assertThat(cards.posts("n2", kept)).isFalse();
    }

    private void cutPowerAndStartAllButFirstHome() {
        cluster.run(Duration.ofSeconds(2));
        cluster.running().forEach(node -> cluster.kill(node.id));
        IntStream.range(1, 5).forEach(number -> cluster.start(number, new int[] {1}));
        awaitReady(4);
    }

    /** Unlike n3, n4 is never a home, so it cannot tell that a posting is outdated. */
    private void assertFirstHomeStartsWithoutPostingTheTag() {
        String removed = cards.tagOf("n4");
        cluster.start(0);
        assertThat(cluster.runUntil(() -> cards.posts("n4", removed), Duration.ofSeconds(15)))
                .isFalse();
        assertThat(cards.node("n0").isReady()).isTrue();
    }

    @Test
    void outdatedCheckpointPostsNoRemovedTag() {
        cards.register("n0", 1, cards.tagOf("n4"));
        cluster.run(Duration.ofSeconds(2));
        cluster.checkpoints.freeze("n0");
        cards.register("n0", 2);

        cutPowerAndStartAllButFirstHome();

        assertFirstHomeStartsWithoutPostingTheTag();
        assertThat(cards.generationAt("n0")).isEqualTo(2);
    }

    /** The later registration has the lower generation, as if the last node to start had the fastest clock. */
    @Test
    void lateCheckpointReplacesNoRegistrationMadeSinceTheRestart() {
        List.of("n1", "n2").forEach(cluster.checkpoints::freeze);
        cards.register("n0", 9, cards.tagOf("n4"));
        cutPowerAndStartAllButFirstHome();

        cards.register("n1", 5);

        assertFirstHomeStartsWithoutPostingTheTag();
        assertThat(cards.generationAt("n0")).isEqualTo(5);
    }
}
