// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.store.SelfPreservationConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Five nodes never return a crashed instance without a mark. Each instance is a service, and all heartbeats come in one batch. */
class HeldLeasesSimulationTest {

    private static final Duration LEASE = Duration.ofSeconds(15);

    /** The time in which all nodes learn that a lapsed lease is held. */
    private static final Duration NOTICE = Duration.ofMillis(1_500);

    private SimulatedCluster cluster = new SimulatedCluster(1, 3);
    private final List<LeaseRef> renewed = new ArrayList<>();
    private final Map<String, Long> leaseEndsNanos = new LinkedHashMap<>();
    private final Set<String> unmarked = new TreeSet<>();
    private final Set<String> preserving = new TreeSet<>();
    private long renewedNanos;

    private void start(long seed) {
        cluster = new SimulatedCluster(seed, 3);
        cluster.selfPreservation = SelfPreservationConfig.DEFAULT;
        cluster.startAll(5);
        for (int i = 0; i < 100; i++) {
            Instance instance = Instance.of(new ServiceName("s" + i), HostPort.parse("10.0.0.1:80"));
            RegisterRequest request = new RegisterRequest(
                    instance, List.of(), Optional.of(LEASE), RegisterMode.REPLACE, OptionalLong.of(1));
            cluster.node("n1").cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
            renewed.add(new LeaseRef(instance.id(), 1));
        }
        cluster.run(Duration.ofSeconds(1));
        renew();
        cluster.run(LEASE.plusMillis(cluster.random.nextLong(5_000)));
    }

    private void renew() {
        renewedNanos = cluster.nowNanos();
        cluster.node("n1").cluster.coordinator().heartbeat(List.copyOf(renewed), cluster.deadline());
        cluster.at(LEASE.dividedBy(3), this::renew);
    }

    /** Crashes instances of which n0 is a home. */
    private void crash(int count) {
        List<LeaseRef> crashed = renewed.stream()
                .filter(lease -> cluster.node("n0").cluster.view().isHome(lease.instanceId()))
                .limit(count)
                .toList();
        renewed.removeAll(crashed);
        crashed.forEach(lease ->
                leaseEndsNanos.put(lease.instanceId().value().replaceFirst("/.*", ""), renewedNanos + LEASE.toNanos()));
    }

    private void observe(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.runUntil(this::notePreserving, Duration.ofSeconds(1));
            leaseEndsNanos.forEach((service, endNanos) -> {
                if (cluster.nowNanos() - endNanos > NOTICE.toNanos()) {
                    List.of("n1", "n2", "n3", "n4").forEach(node -> lookUp(cluster.node(node), service));
                }
            });
        }
    }

    private boolean notePreserving() {
        cluster.running().stream()
                .filter(node -> !node.store.expiryPauses().isEmpty())
                .forEach(node -> preserving.add(node.id));
        return false;
    }

    private void lookUp(SimulatedNode node, String service) {
        node.cluster.find(List.of(service), cluster.deadline()).thenAccept(found -> {
            if (!found.degraded() && !found.peers().get(0).isEmpty()) {
                unmarked.add(service + " on " + node.id);
            }
        });
    }

    private void assertOnlyLiveInstancesRemain() {
        assertThat(cluster.running())
                .noneMatch(node -> node.cluster.context().local().isExpiryPaused());
        assertThat(renewed)
                .allMatch(
                        lease -> cluster.running().stream().anyMatch(node -> node.store.contains(lease.instanceId())));
    }

    @Tag("extended")
    @Seeds(count = 3, always = 3)
    void pauseOfANodeIsNoSilenceOfItsClients(long seed) {
        start(seed);

        for (int seconds : List.of(18, 14)) {
            crash(2);
            cluster.node("n0").process.pause(Duration.ofSeconds(seconds));
            cluster.node("n1").cluster.coordinator().heartbeat(List.copyOf(renewed), cluster.deadline());
            renewedNanos = cluster.nowNanos();
            crash(1); // its last heartbeat waits in the socket of n0
            observe(seconds + 4);
        }
        observe(30);

        assertThat(unmarked).isEmpty();
        assertThat(preserving).isEmpty();
        assertOnlyLiveInstancesRemain();
    }

    @Tag("extended")
    @Test
    void leasesThatOneHomePreservesAreMarkedOnEveryNode() {
        start(1);

        crash(33);
        observe(50);

        assertThat(preserving).containsExactly("n0");
        assertThat(unmarked).isEmpty();
        assertOnlyLiveInstancesRemain();
    }

    @Tag("extended")
    @Test
    void leasesThatWaitForASilentHomeAreMarkedOnEveryNode() {
        start(1);

        crash(1);
        cluster.node("n0").writer().hold();
        observe(25);

        assertThat(unmarked).isEmpty();
    }
}
