// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.ring.RingMember;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CoverageTest {

    private static final ReplicaPlan PLAN = ReplicaPlan.initial(2);

    private static ClusterView view(List<Placement> recent, String... members) {
        List<ClusterMember> all =
                Arrays.stream(members).map(CoverageTest::member).toList();
        return ClusterView.of("a", all, PLAN).changed(all, PLAN, recent, List.of(), Set.of());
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

        assertThat(coverage.rings()).containsExactlyInAnyOrder(one.current(), two.pending());
    }

    @Test
    void ringWithoutAMemberIsLostWhenThatMemberReturns() {
        ClusterView one = view(List.of(), "a");
        ClusterView two = view(List.of(one.current()), "a", "b");
        Coverage coverage = Coverage.nothing("a").afterTransfer(one).afterViewChange(one, two, two.writeRings());
        assertThat(coverage.rings()).containsExactly(two.current());
    }

    /** A node that joined later does not report what it would own under the older ring. */
    @Test
    void ringFromBeforeTheLastJoinDoesNotCoverOneWithoutTheLaterMembers() {
        ClusterView one = view(List.of(), "a");
        ClusterView two = view(List.of(one.current()), "a", "b");
        ClusterView three = view(List.of(one.current(), two.current()), "a", "b", "c");
        ClusterView without = view(List.of(one.current(), two.current(), three.current()), "a", "c");

        Coverage coverage = Coverage.nothing("a")
                .afterTransfer(one)
                .afterViewChange(one, two, two.writeRings())
                .afterViewChange(two, three, three.writeRings())
                .afterViewChange(three, without, without.writeRings());

        assertThat(coverage.rings()).contains(three.current()).doesNotContain(one.current(), without.current());
    }

    @Test
    void shrunkRingIsCoveredOnlyAfterStateTransfer() {
        ClusterView three = view(List.of(), "a", "b", "c");
        ClusterView two = view(List.of(three.current()), "a", "b");

        Coverage coverage = Coverage.nothing("a").afterTransfer(three).afterViewChange(three, two, two.writeRings());

        assertThat(coverage.rings()).containsExactly(three.current());
        assertThat(coverage.afterTransfer(two).rings()).contains(two.current());
    }

    @Test
    void survivorThatHoldsEverythingKeepsItWhileAReplacementJoins() {
        ReplicaPlan all = ReplicaPlan.initial(Placement.ALL);
        ClusterView before = ClusterView.of("a", List.of(member("a"), member("b"), member("c")), all);
        ClusterView after = before.changed(
                List.of(member("a"), member("b"), member("joining")),
                all,
                List.of(before.current()),
                List.of(),
                Set.of());

        Coverage coverage =
                Coverage.nothing("a").afterTransfer(before).afterViewChange(before, after, after.writeRings());

        assertThat(coverage.widestRing()).contains(before.current());
    }

    /** It received no data for the small ring, because it was not a member of it. */
    @Test
    void joinedNodeGainsNoCoverageWhenAnotherLeaves() {
        ClusterView alone = ClusterView.of("a", List.of(member("b")), PLAN);
        Placement before = alone.current();
        ClusterView three = view(List.of(before), "a", "b", "c");
        ClusterView two = view(List.of(before, three.current()), "a", "b");

        Coverage coverage = Coverage.nothing("a")
                .afterTransfer(alone)
                .afterTransfer(three)
                .afterViewChange(three, two, two.writeRings());

        assertThat(coverage.rings()).contains(three.current()).doesNotContain(two.current());
    }

    @Test
    void oldRingIsCoveredOnlyWhileOtherNodesStillUseIt() {
        ClusterView joining = view(List.of(), "a", "joining");
        ClusterMember joined = member("joining").withStage(NodeStage.READY);
        ClusterView two =
                joining.changed(List.of(member("a"), joined), PLAN, List.of(joining.current()), List.of(), Set.of());
        Coverage coverage =
                Coverage.nothing("a").afterTransfer(joining).afterViewChange(joining, two, two.writeRings());
        assertThat(coverage.rings()).containsExactlyInAnyOrder(joining.current(), two.current());

        assertThat(coverage.afterViewChange(two, two, Set.of(two.current())).rings())
                .containsExactly(two.current());
    }
}
