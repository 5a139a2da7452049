// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.ring.Ring;
import io.tagbahn.server.ring.RingMember;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CoverageTest {

    private static final int REPLICAS = 2;

    private static ClusterView view(List<Ring> recent, String... members) {
        return ClusterView.of(
                "a", Arrays.stream(members).map(CoverageTest::member).toList(), REPLICAS, recent, List.of());
    }

    private static ClusterMember member(String id) {
        HostPort address = HostPort.parse("10.0.0.1:80");
        return new ClusterMember(
                id,
                address,
                address,
                Locality.UNKNOWN,
                RingMember.WEIGHT_DEFAULT,
                id.equals("joining") ? NodeStage.JOINING : NodeStage.READY,
                MemberState.ALIVE,
                1);
    }

    @Test
    void grownRingIsCovered() {
        ClusterView one = view(List.of(), "a");
        ClusterView two = view(List.of(), "a", "joining");

        Coverage coverage = Coverage.nothing("a").afterTransfer(one).afterViewChange(one, two, two.writeRings());

        assertThat(coverage.rings()).containsExactlyInAnyOrder(one.currentRing(), two.pendingRing());
    }

    @Test
    void ringWithoutAMemberIsLostWhenThatMemberReturns() {
        ClusterView one = view(List.of(), "a");
        ClusterView two = view(List.of(one.currentRing()), "a", "b");
        Coverage coverage = Coverage.nothing("a").afterTransfer(one).afterViewChange(one, two, two.writeRings());
        assertThat(coverage.rings()).containsExactly(two.currentRing());
    }

    /** A node that joined later does not report what it would own under the older ring. */
    @Test
    void ringFromBeforeTheLastJoinDoesNotCoverOneWithoutTheLaterMembers() {
        ClusterView one = view(List.of(), "a");
        ClusterView two = view(List.of(one.currentRing()), "a", "b");
        ClusterView three = view(List.of(one.currentRing(), two.currentRing()), "a", "b", "c");
        ClusterView without = view(List.of(one.currentRing(), two.currentRing(), three.currentRing()), "a", "c");

        Coverage coverage = Coverage.nothing("a")
                .afterTransfer(one)
                .afterViewChange(one, two, two.writeRings())
                .afterViewChange(two, three, three.writeRings())
                .afterViewChange(three, without, without.writeRings());

        assertThat(coverage.rings())
                .contains(three.currentRing())
                .doesNotContain(one.currentRing(), without.currentRing());
    }

    @Test
    void shrunkRingIsCoveredOnlyAfterStateTransfer() {
        ClusterView three = view(List.of(), "a", "b", "c");
        ClusterView two = view(List.of(three.currentRing()), "a", "b");

        Coverage coverage = Coverage.nothing("a").afterTransfer(three).afterViewChange(three, two, two.writeRings());

        assertThat(coverage.rings()).containsExactly(three.currentRing());
        assertThat(coverage.afterTransfer(two).rings()).contains(two.currentRing());
    }

    /** It received no data for the small ring, because it was not a member of it. */
    @Test
    void joinedNodeGainsNoCoverageWhenAnotherLeaves() {
        ClusterView alone = ClusterView.of("a", List.of(member("b")), REPLICAS, List.of(), List.of());
        Ring before = alone.currentRing();
        ClusterView three = view(List.of(before), "a", "b", "c");
        ClusterView two = view(List.of(before, three.currentRing()), "a", "b");

        Coverage coverage = Coverage.nothing("a")
                .afterTransfer(alone)
                .afterTransfer(three)
                .afterViewChange(three, two, two.writeRings());

        assertThat(coverage.rings()).contains(three.currentRing()).doesNotContain(two.currentRing());
    }

    @Test
    void oldRingIsCoveredOnlyWhileOtherNodesStillUseIt() {
        ClusterView joining = view(List.of(), "a", "joining");
        ClusterMember joined = member("joining").withStage(NodeStage.READY);
        ClusterView two = joining.changed(List.of(member("a"), joined), List.of(joining.currentRing()), List.of());
        Coverage coverage =
                Coverage.nothing("a").afterTransfer(joining).afterViewChange(joining, two, two.writeRings());
        assertThat(coverage.rings()).containsExactlyInAnyOrder(joining.currentRing(), two.currentRing());

        assertThat(coverage.afterViewChange(two, two, Set.of(two.currentRing())).rings())
                .containsExactly(two.currentRing());
    }
}
