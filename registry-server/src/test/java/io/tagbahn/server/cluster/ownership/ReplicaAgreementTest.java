// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.MemberSettings;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.ring.RingMember;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The decisions of a node that asks for {@code all} in a cluster that uses three replicas. */
class ReplicaAgreementTest {

    private static final ReplicaPlan OLD = ReplicaPlan.initial(3);
    private static final ReplicaPlan CHANGING = OLD.towards(Placement.ALL);

    private final ReplicaAgreement agreement = new ReplicaAgreement(
            "self", NodeConfig.parse(Map.of("cluster.replicas", "all")).cluster());

    private static ClusterMember member(String id, MemberSettings settings) {
        HostPort address = HostPort.parse("10.0.0.1:1");
        return new ClusterMember(
                        id,
                        address,
                        address,
                        Locality.UNKNOWN,
                        RingMember.WEIGHT_DEFAULT,
                        NodeStage.READY,
                        MemberState.ALIVE,
                        1)
                .withSettings(settings);
    }

    private static ClusterMember asking(int replicas, ReplicaPlan plan) {
        return member("other", MemberSettings.starting(replicas, "").withPlan(plan));
    }

    private ReplicaPlan beside(ClusterMember other, ReplicaPlan own) {
        return agreement.advanced(own, List.of(other));
    }

    @Test
    void changeBeginsOnlyOnceEveryMemberAsksForIt() {
        assertThat(beside(asking(3, OLD), OLD)).isEqualTo(OLD);
        assertThat(beside(asking(3, OLD).withState(MemberState.DEAD), OLD)).isEqualTo(OLD);

        assertThat(beside(asking(3, OLD).withState(MemberState.LEFT), OLD)).isEqualTo(CHANGING);
        assertThat(beside(asking(Placement.ALL, OLD), OLD)).isEqualTo(CHANGING);
    }

    @Test
    void changeEndsOnlyOnceEveryServingMemberIsPrepared() {
        assertThat(beside(asking(Placement.ALL, CHANGING), CHANGING)).isEqualTo(CHANGING.withPrepared(true));
        assertThat(beside(asking(Placement.ALL, CHANGING.withPrepared(true)), CHANGING))
                .isEqualTo(new ReplicaPlan(2, Placement.ALL, Placement.ALL, false));
    }

    @Test
    void damagedAnnouncementIsValidOrIgnored() {
        String text = CHANGING.withPrepared(true).format();
        assertThat(text).isEqualTo("1,3,all,prepared");
        assertThat(ReplicaPlan.parse(text)).contains(CHANGING.withPrepared(true));

        SplittableRandom random = new SplittableRandom(Long.getLong("cluster.seed", 1));
        for (int i = 0; i < 2_000; i++) {
            int at = random.nextInt(text.length());
            String inserted =
                    Character.toString(random.nextInt('+', ';')).repeat(random.nextInt(random.nextBoolean() ? 3 : 25));
            String damaged = new StringBuilder(text)
                    .replace(at, at + random.nextInt(3), inserted)
                    .toString();
            ReplicaPlan.parse(damaged)
                    .ifPresent(plan -> assertThat(List.of(plan.from(), plan.to()))
                            .as(damaged)
                            .allMatch(number ->
                                    number == Placement.ALL || (number >= 1 && number <= Placement.REPLICAS_MAX)));
        }
    }
}
