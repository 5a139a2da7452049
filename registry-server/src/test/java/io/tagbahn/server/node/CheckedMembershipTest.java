// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.MemberSettings;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.node.config.Setting;
import io.tagbahn.server.node.config.Settings;
import io.tagbahn.server.ring.RingMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members of an earlier release, which announce no settings, and the settings that are only reported. */
class CheckedMembershipTest {

    private static final AgreedSettings SETTINGS =
            settings(Map.of("cluster.replicas", "1", "dns.listen", "127.0.0.1:0"));

    private final ThreadScheduler timer = new ThreadScheduler("settings-check", ThreadScheduler.OnClose.DISCARD);
    private final FixedMembership gossip = new FixedMembership();
    private final CompletableFuture<Integer> reported = new CompletableFuture<>();

    private static final class FixedMembership implements Membership {
        private final List<ClusterMember> members = new CopyOnWriteArrayList<>();

        @Override
        public List<ClusterMember> members() {
            return List.copyOf(members);
        }

        @Override
        public void onChange(Runnable listener) {}

        @Override
        public void announce(NodeStage stage) {}

        @Override
        public void announce(ReplicaPlan plan) {}

        @Override
        public void close() {}
    }

    private static AgreedSettings settings(Map<String, String> given) {
        return AgreedSettings.of(NodeConfig.parse(given), AccessMode.OPEN);
    }

    private static ClusterMember member(String id, NodeStage stage) {
        HostPort address = HostPort.parse("127.0.0.1:1");
        return new ClusterMember(
                id, address, address, Locality.UNKNOWN, RingMember.WEIGHT_DEFAULT, stage, MemberState.ALIVE, 1);
    }

    private Membership join(NodeStage stage) {
        gossip.members.add(0, member("self", stage).withSettings(SETTINGS.announced()));
        return CheckedMembership.join(gossip, "self", SETTINGS, member -> reported, timer);
    }

    @AfterEach
    void stop() {
        timer.close();
    }

    @Test
    void joiningNodeLearnsTheReplicasOfAnEarlierCluster() {
        gossip.members.add(member("earlier", NodeStage.READY));
        reported.complete(3);

        assertThat(join(NodeStage.JOINING).members().get(1).settings().replicas())
                .hasValue(3);
    }

    @Test
    void earlierReleaseCannotJoinDuringAChange() {
        gossip.members.add(member("earlier", NodeStage.JOINING));
        reported.complete(1);
        Membership checked = join(NodeStage.READY);
        assertThat(checked.members().get(1).state()).isEqualTo(MemberState.ALIVE);

        checked.announce(ReplicaPlan.initial(1).towards(2));

        assertThat(checked.members().get(1).state()).isEqualTo(MemberState.DEAD);
    }

    @Test
    void memberThatCannotBeAskedDoesNotPreventTheStart() {
        gossip.members.add(member("earlier", NodeStage.READY));
        reported.completeExceptionally(new NotReady("no response", Optional.empty()));

        assertThat(join(NodeStage.JOINING).members()).allMatch(ClusterMember::isReachable);
    }

    @ParameterizedTest
    @CsvSource({"1, ALIVE", "3, DEAD"})
    void earlierReleaseJoinsOnlyOnceItReportsTheSameReplicas(int replicas, MemberState state) {
        Membership checked = join(NodeStage.READY);
        gossip.members.add(member("earlier", NodeStage.JOINING));
        assertThat(checked.members().get(1).state()).isEqualTo(MemberState.DEAD);

        AtomicBoolean changed = new AtomicBoolean();
        checked.onChange(() -> changed.set(true));
        reported.complete(replicas);
        await().untilTrue(changed);

        assertThat(checked.members().get(1).state()).isEqualTo(state);
    }

    @Test
    void differencesNameTheSettingsThatBothNodesUse() {
        MemberSettings other = settings(Map.of(
                        "cluster.replicas",
                        "2",
                        "lease.default",
                        "30000ms",
                        "lease.max",
                        "1h",
                        "ontology.scope",
                        "own-namespace",
                        "compat.consul",
                        "true",
                        "dns.listen",
                        "127.0.0.1:0",
                        "dns.domain",
                        "shop."))
                .announced();

        assertThat(SETTINGS.differences(other)).containsExactly("ontology.scope", "lease.max", "dns.domain");
        assertThat(SETTINGS.differences(new MemberSettings(
                        OptionalInt.empty(),
                        Optional.empty(),
                        SETTINGS.announced().digests() + "later")))
                .isEmpty();
        assertThat(SETTINGS.differences(MemberSettings.UNKNOWN)).isEmpty();
    }

    @Test
    void everySettingThatMustBeTheSameOnAllNodesIsCompared() {
        List<Setting<?>> compared = new ArrayList<>();
        SETTINGS.others().forEach(value -> compared.add(value.setting()));

        assertThat(Settings.ALL)
                .filteredOn(setting -> setting.description().contains("Same on all nodes"))
                .containsExactlyInAnyOrderElementsOf(compared);
    }
}
