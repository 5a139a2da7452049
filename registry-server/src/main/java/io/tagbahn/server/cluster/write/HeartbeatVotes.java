// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.protocol.RenewResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Combines the homes' responses to a heartbeat. Thread-safe.
 *
 * <p>A home that knows a newer generation wins. Otherwise one renewal is enough: homes that do not know the lease have
 * missed it, and get it by read repair. A bootstrapping home cannot make a lease count as unknown. A lease without any
 * response is left to the next heartbeat.
 */
final class HeartbeatVotes {

    private final Map<LeaseRef, Votes> votes = new LinkedHashMap<>();

    private static final class Votes {
        private final List<String> renewed = new ArrayList<>();
        private final List<String> lacking = new ArrayList<>();
        private boolean unknown;
        private boolean superseded;
    }

    /** Instances that one home has and another lacks. */
    record Repair(String from, String to, List<InstanceId> ids) {}

    synchronized void count(String home, List<LeaseRef> requested, RenewResponse response) {
        Set<LeaseRef> unknown = Set.copyOf(response.result().unknown());
        Set<LeaseRef> superseded = Set.copyOf(response.result().superseded());
        for (LeaseRef lease : requested) {
            Votes of = votes.computeIfAbsent(lease, unused -> new Votes());
            if (superseded.contains(lease)) {
                of.superseded = true;
            } else if (unknown.contains(lease)) {
                of.lacking.add(home);
                of.unknown |= response.node().bootstrapped();
            } else {
                of.renewed.add(home);
            }
        }
    }

    /** Returns the result for some of the leases, or empty if no home responded for any of them. */
    synchronized Optional<HeartbeatResult> result(List<LeaseRef> leases) {
        boolean answered = leases.isEmpty();
        List<LeaseRef> unknown = new ArrayList<>();
        List<LeaseRef> superseded = new ArrayList<>();
        for (LeaseRef lease : leases) {
            Votes of = votes.get(lease);
            if (of == null) {
                continue;
            }
            answered = true;
            if (of.superseded) {
                superseded.add(lease);
            } else if (of.unknown && of.renewed.isEmpty()) {
                unknown.add(lease);
            }
        }
        return answered ? Optional.of(new HeartbeatResult(unknown, superseded)) : Optional.empty();
    }

    synchronized List<Repair> repairs() {
        Map<List<String>, List<InstanceId>> byWay = new LinkedHashMap<>();
        votes.forEach((lease, of) -> {
            if (!of.superseded && !of.renewed.isEmpty()) {
                for (String lacking : of.lacking) {
                    byWay.computeIfAbsent(List.of(of.renewed.get(0), lacking), way -> new ArrayList<>())
                            .add(lease.instanceId());
                }
            }
        });
        List<Repair> repairs = new ArrayList<>();
        byWay.forEach((way, ids) -> repairs.add(new Repair(way.get(0), way.get(1), ids)));
        return repairs;
    }
}
