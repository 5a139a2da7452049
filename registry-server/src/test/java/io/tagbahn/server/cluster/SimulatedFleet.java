// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.SelfPreservationConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The instances of one service, which renew their leases in a simulated cluster with self-preservation. */
final class SimulatedFleet {

    private static final Duration LEASE = Duration.ofSeconds(10);
    private static final String SERVICE = "cards";

    final SimulatedCluster cluster;
    private final List<LeaseRef> leases = new ArrayList<>();
    private int silent;

    SimulatedFleet(long seed, int nodes, int instances) {
        cluster = new SimulatedCluster(seed, 3);
        cluster.selfPreservation = SelfPreservationConfig.DEFAULT;
        cluster.startAll(nodes);
        register(instances);
        renewRepeatedly();
        cluster.run(LEASE);
    }

    void register(int instances) {
        for (int i = 0; i < instances; i++) {
            Instance instance =
                    Instance.of(new ServiceName(SERVICE), HostPort.parse("10.0.0.1:" + (1 + leases.size())));
            var request = new RegisterRequest(
                    instance, List.of(), Optional.of(LEASE), RegisterMode.REPLACE, OptionalLong.of(1));
            oldestNode().cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
            leases.add(new LeaseRef(instance.id(), 1));
        }
    }

    private SimulatedNode oldestNode() {
        return cluster.running().get(0);
    }

    private void renewRepeatedly() {
        cluster.at(LEASE.dividedBy(3), () -> {
            renew();
            renewRepeatedly();
        });
    }

    private void renew() {
        if (silent < leases.size()) {
            oldestNode()
                    .cluster
                    .coordinator()
                    .heartbeat(List.copyOf(leases.subList(silent, leases.size())), cluster.deadline());
        }
    }

    /** Renews all leases now, and from then on all but the first ones. */
    void silence(int count) {
        silent = 0;
        renew();
        silent = count;
    }

    void run(int seconds) {
        cluster.run(Duration.ofSeconds(seconds));
    }

    /** Returns the number of instances that a lookup finds. */
    int found() {
        return lookUp(oldestNode()).peers().get(0).size();
    }

    long markingNodes() {
        return cluster.running().stream()
                .filter(node -> lookUp(node).expiryPaused())
                .count();
    }

    private LookupResult lookUp(SimulatedNode node) {
        var result = node.cluster.find(List.of(SERVICE), cluster.deadline()).toCompletableFuture();
        if (!cluster.runUntil(result::isDone, LEASE)) {
            throw new AssertionError("a lookup on " + node.id + " did not finish");
        }
        return result.join();
    }
}
