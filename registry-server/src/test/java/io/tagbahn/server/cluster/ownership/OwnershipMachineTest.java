// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.ownership.OwnershipEffect.Announce;
import io.tagbahn.server.cluster.ownership.OwnershipEffect.CancelTransfer;
import io.tagbahn.server.cluster.ownership.OwnershipEffect.StartTransfer;
import io.tagbahn.server.cluster.ownership.OwnershipEffect.UpdateStore;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.ring.RingMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The transitions of node "a". In member lists, a capital letter is a member that is still joining. */
class OwnershipMachineTest {

    private static final ClusterConfig CONFIG = NodeConfig.defaults().cluster();
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final List<String> ENTRIES =
            IntStream.range(0, 200).mapToObj(i -> "entry" + i).toList();

    private final List<OwnershipEffect> effects = new ArrayList<>();
    /** Starts just before the overflow of the clock. */
    private long nowNanos = Long.MAX_VALUE - Duration.ofSeconds(1).toNanos();

    private OwnershipMachine machine = new OwnershipMachine("a", members("a"), CONFIG, LEASE, nowNanos);

    private static List<ClusterMember> members(String letters) {
        HostPort address = HostPort.parse("10.0.0.1:80");
        return letters.chars()
                .mapToObj(letter -> new ClusterMember(
                        Character.toString(Character.toLowerCase(letter)),
                        address,
                        address,
                        Locality.UNKNOWN,
                        RingMember.WEIGHT_DEFAULT,
                        Character.isUpperCase(letter) ? NodeStage.JOINING : NodeStage.READY,
                        MemberState.ALIVE,
                        1))
                .toList();
    }

    private void step(OwnershipEvent event) {
        effects.addAll(machine.step(event, nowNanos));
    }

    private void start(String letters) {
        machine = new OwnershipMachine("a", members(letters), CONFIG, LEASE, nowNanos);
        see(letters);
    }

    /** Changes the members, and lets the store follow. */
    private void see(String letters) {
        step(new OwnershipEvent.MembersChanged(members(letters)));
        step(new OwnershipEvent.StoreUpdated(last(UpdateStore.class).id()));
    }

    private void finishTransfer() {
        step(new OwnershipEvent.TransferFinished(last(StartTransfer.class).id(), false));
    }

    private void pass(Duration time) {
        long endNanos = nowNanos + time.toNanos();
        while (endNanos - nowNanos > 0) {
            nowNanos += machine.untilNextTick(Duration.ofMillis(100)).toNanos();
            step(new OwnershipEvent.Tick());
        }
    }

    private <T> List<T> all(Class<T> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private <T> T last(Class<T> type) {
        return all(type).get(all(type).size() - 1);
    }

    private List<String> covered() {
        return ENTRIES.stream().filter(machine.state().coverage()::covers).toList();
    }

    private List<String> owned() {
        return ENTRIES.stream().filter(machine.state().view()::isOwnedHere).toList();
    }

    @Test
    void nodeAnnouncesItsDataOnlyAfterTransferAndFeatures() {
        start("Abc");
        assertThat(covered()).isEmpty();
        finishTransfer();
        assertThat(machine.awaitsFeatures()).isTrue();
        assertThat(all(Announce.class)).isEmpty();

        step(new OwnershipEvent.FeaturesReady());
        pass(Duration.ofSeconds(1));

        assertThat(all(Announce.class)).containsExactly(new Announce(NodeStage.FILLED));
    }

    @Test
    void joinOfAnotherNodeUpdatesTheStoreOnlyWhenTheShareShrinks() {
        start("abcd");
        finishTransfer();

        for (String letters : List.of("abcdE", "abcde")) {
            see(letters);
            assertThat(all(UpdateStore.class)).hasSize(1);
            assertThat(written(last(UpdateStore.class).view()))
                    .isEqualTo(written(machine.state().view()));
        }
        pass(CONFIG.settle().multipliedBy(2));

        assertThat(all(UpdateStore.class)).hasSize(2);
        assertThat(written(last(UpdateStore.class).view())).isEqualTo(owned());
    }

    @Test
    void storeFollowsTheShareThroughRandomChanges() {
        SplittableRandom random = new SplittableRandom(80);
        List<String> memberships =
                List.of("a", "aB", "ab", "abc", "abcD", "abcd", "abcdE", "abdE", "abcde", "acde", "abcdEF");
        start("a");
        for (int change = 0; change < 200; change++) {
            see(memberships.get(random.nextInt(memberships.size())));
            pass(CONFIG.settle().multipliedBy(random.nextInt(3)));

            ClusterView ofStore = last(UpdateStore.class).view();
            assertThat(written(ofStore)).isEqualTo(written(machine.state().view()));
            assertThat(ofStore.isAlone()).isEqualTo(machine.state().view().isAlone());
        }
    }

    private static List<String> written(ClusterView view) {
        return ENTRIES.stream().filter(view::ownsForWrites).toList();
    }

    @Test
    void shareLostToJoinsIsNotRegainedByCrashes() {
        start("abc");
        finishTransfer();
        for (String letters : List.of("abcD", "abcd", "abcdE")) {
            see(letters);
        }
        List<String> ofFour = owned();
        see("abcde");

        see("abc");

        assertThat(owned()).isEqualTo(ENTRIES);
        assertThat(covered()).isEqualTo(ofFour).isNotEqualTo(ENTRIES);
        finishTransfer();
        assertThat(covered()).isEqualTo(ENTRIES);
    }

    @Test
    void changeOfMembersReplacesTheTransfer() {
        start("abcde");
        long replaced = last(StartTransfer.class).id();

        see("abcd");
        step(new OwnershipEvent.TransferFinished(replaced, false));

        assertThat(all(CancelTransfer.class)).hasSize(1);
        assertThat(machine.state().bootstrapped()).isFalse();
        finishTransfer();
        assertThat(covered()).isEqualTo(owned());
    }

    @Test
    void pausedNodeIsCutOffUntilTheOthersAgreeAndIncompleteUntilItHasCopied() {
        start("abc");
        finishTransfer();

        nowNanos += CONFIG.peerTimeout().toNanos();
        step(new OwnershipEvent.Paused("this process was paused"));

        assertThat(machine.state().cutOff()).isTrue();
        assertThat(last(StartTransfer.class).sweep()).isTrue();
        step(new OwnershipEvent.RingsAgreed(last(StartTransfer.class).id()));
        assertThat(machine.state().cutOff()).isFalse();
        assertThat(covered()).isEmpty();
        finishTransfer();
        assertThat(covered()).isEqualTo(ENTRIES);
    }

    @Test
    void failedStoreUpdateIsRetried() {
        step(new OwnershipEvent.Tick());
        step(new OwnershipEvent.StoreUpdateFailed(last(UpdateStore.class).id()));
        assertThat(all(UpdateStore.class)).hasSize(1);

        pass(CONFIG.settle());

        assertThat(all(UpdateStore.class)).hasSize(2);
        assertThat(all(StartTransfer.class)).isEmpty();
    }

    @Test
    void losingThreeNodesDegradesResultsForOneLease() {
        start("abcde");
        finishTransfer();
        see("abc");
        assertThat(machine.state().dataLost()).isFalse();

        see("ab");
        finishTransfer();
        pass(LEASE.minusSeconds(1));
        assertThat(machine.state().dataLost()).isTrue();

        pass(Duration.ofSeconds(1));
        assertThat(machine.state().dataLost()).isFalse();
    }

    @Test
    void nodeThatHasRestartedAndCopiedItsDataNoLongerCountsAsLost() {
        start("abcde");
        finishTransfer();
        see("aBcde");
        see("abcde");

        see("abc");

        assertThat(machine.state().dataLost()).isFalse();
    }

    @Test
    void joiningNodeLearnsOfLostDataFromItsSources() {
        start("Abc");
        step(new OwnershipEvent.TransferFinished(last(StartTransfer.class).id(), true));
        assertThat(machine.state().dataLost()).isTrue();
    }
}
