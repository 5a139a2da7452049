// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.hosts.HostRetention;
import io.tagbahn.client.internal.hosts.HostRetention.Policy;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for missing hosts, in virtual time. A host that the test has not registered has lost its lease. */
class HostRetentionTest {

    private static final Duration GRACE = Duration.ofSeconds(30);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimulatedInference client = new SimulatedInference(TestShop.rules(""));
    private HostRetention retention = retention(Policy.WATCH);

    private HostRetention retention(Policy policy) {
        return new HostRetention(
                client.polling(),
                client.missingHosts(),
                client.timer,
                policy,
                GRACE,
                (record, hasReturned) -> SECOND,
                () -> {});
    }

    private static Instance host(int port) {
        return SimulatedClient.instance("pay", port);
    }

    private void listed(boolean complete, int... ports) {
        retention.listed(IntStream.of(ports).mapToObj(HostRetentionTest::host).toList(), complete);
    }

    private List<Integer> ports() {
        return retention.hosts().stream().map(Instance::port).toList();
    }

    private List<Integer> portsAfter(Duration time) {
        client.timer.run(time);
        return ports();
    }

    private void outage(Duration time) {
        retention.failed();
        client.timer.run(time);
        retention.failed();
    }

    @Test
    void completeListReplacesThePreviousOneWithoutARequest() {
        listed(true, 1, 2);
        listed(true, 2);

        assertThat(ports()).containsExactly(2);
        assertThat(portsAfter(GRACE)).containsExactly(2);
        assertThat(client.node.recordReads + client.node.withdrawnReads).isZero();
    }

    @ParameterizedTest
    @CsvSource({"WATCH, 1", "TRUSTING_WATCH, 1", "CALLS, 2"})
    void hostsMissingFromAnIncompleteListAreKept(Policy policy, int afterGrace) {
        retention = retention(policy);
        listed(true, 1);
        listed(false, 2);

        assertThat(portsAfter(GRACE.minusNanos(1))).containsExactly(2, 1);
        assertThat(portsAfter(SECOND)).hasSize(afterGrace);
    }

    @Test
    void completeListEndsTheGracePeriod() {
        listed(true, 1);
        listed(false, 2);
        listed(true, 2);

        assertThat(ports()).containsExactly(2);
    }

    @Test
    void eachAbsenceOfTheLastHostHasItsOwnGracePeriod() {
        listed(true, 1);
        listed(true);
        client.timer.run(Duration.ofSeconds(10));
        listed(true, 1);
        listed(true);

        assertThat(portsAfter(GRACE.minusNanos(1))).containsExactly(1);
        assertThat(portsAfter(SECOND)).isEmpty();
    }

    @Test
    void hostsThatVanishedEarlierReturnOnceNoOtherIsLeft() {
        IntStream.of(1, 5).forEach(client.node::register);
        client.node.failCheck(1);
        client.node.withdrawn.addAll(List.of(3, 4));
        listed(true, 1, 2, 3, 4, 5);
        listed(true, 4);
        client.timer.run(Duration.ofSeconds(10));
        listed(true);

        assertThat(ports()).containsExactly(4);
        assertThat(portsAfter(Duration.ofMillis(100))).containsExactly(1, 2);
        assertThat(portsAfter(Duration.ofSeconds(21))).isEmpty();
    }

    @Test
    void hostIsNotRecalledIfTheRegistryCannotTellWhetherItWasWithdrawn() {
        listed(true, 1, 2);
        listed(true, 2);
        client.node.rejection = Optional.of(new Unreachable("refused"));
        listed(true);
        assertThat(portsAfter(SECOND)).containsExactly(2);

        retention.restarted();
        client.node.rejection = Optional.empty();

        assertThat(portsAfter(Duration.ofSeconds(10))).containsExactly(2);
    }

    @Test
    void onlyTheLatestOfVeryManyDeparturesAreRemembered() {
        listed(true, IntStream.rangeClosed(1, 1_500).toArray());
        listed(true, 1_500);
        listed(true);

        assertThat(portsAfter(SECOND)).hasSize(1_001).contains(500).doesNotContain(499);
    }

    @Test
    void lastHostThatIsRegisteredButUnlistedNoLongerQualifies() {
        client.node.register(1);
        listed(true, 1);
        listed(true);

        assertThat(portsAfter(SECOND)).containsExactly(1);
        assertThat(portsAfter(SECOND)).isEmpty();
    }

    @Test
    void trustingWatchRetainsTheLastHostOnlyIfTheListIsIncompleteOrFollowsAFailure() {
        retention = retention(Policy.TRUSTING_WATCH);
        listed(true, 1);
        listed(false);
        assertThat(ports()).containsExactly(1);
        listed(true);
        assertThat(ports()).isEmpty();

        listed(true, 1);
        outage(Duration.ZERO);
        listed(true);
        assertThat(ports()).containsExactly(1);

        listed(true, 1);
        client.timer.run(GRACE);
        listed(true);
        assertThat(ports()).isEmpty();
    }

    @Test
    void hostsMissingAfterAnOutageAreKeptUntilTheyCanRegisterAgainUnlessTheyFailACheck() {
        client.node.register(3);
        client.node.failCheck(3);
        listed(true, 1, 2, 3);
        outage(HostRetention.OUTAGE_MIN);
        listed(true);
        listed(true, 2);

        assertThat(portsAfter(GRACE.minusNanos(1))).containsExactly(2, 1);
        assertThat(portsAfter(SECOND)).containsExactly(2);
        listed(true, 1);
        assertThat(ports()).as("the outage is long over").containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"1999, 0", "0, 5000", "60000, 30000"})
    void briefOrLongPastOutageStartsNoGracePeriod(int outageMillis, int sinceMillis) {
        listed(true, 1, 2);
        outage(Duration.ofMillis(outageMillis));
        client.timer.run(Duration.ofMillis(sinceMillis));
        listed(true, 2);

        assertThat(ports()).containsExactly(2);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    void missingNamespaceHasNoHostsUnlessTheRegistryHasRestarted(boolean hasRestarted, int hosts) {
        listed(true, 1);
        if (hasRestarted) {
            retention.restarted();
        }
        retention.notFound();

        assertThat(ports()).hasSize(hosts);
    }

    @Test
    void listFromAnotherNamespaceIsNeverMerged() {
        Instance shared = host(2).withNamespace(new Namespace("shared"));
        listed(true, 1);
        retention.listed(List.of(shared), false);
        assertThat(retention.hosts()).containsExactly(shared);

        listed(false);
        assertThat(retention.hosts()).containsExactly(shared);

        listed(false, 1);
        assertThat(retention.hosts()).containsExactly(host(1));
    }
}
