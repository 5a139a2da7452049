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
 * What the homes say of leases.
 *
 * <p>One that knows a newer generation is right. Otherwise one that has renewed the lease is: those that don't know it
 * have missed it, and are to be given it; those that are being filled don't count at all. A lease of which nobody said
 * anything is left to the next heartbeat.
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

    synchronized void count(String home, List<LeaseRef> asked, RenewResponse said) {
        Set<LeaseRef> unknown = Set.copyOf(said.result().unknown());
        Set<LeaseRef> superseded = Set.copyOf(said.result().superseded());
        for (LeaseRef lease : asked) {
            Votes of = votes.computeIfAbsent(lease, unused -> new Votes());
            if (superseded.contains(lease)) {
                of.superseded = true;
            } else if (unknown.contains(lease)) {
                of.lacking.add(home);
                of.unknown |= said.node().filled();
            } else {
                of.renewed.add(home);
            }
        }
    }

    /** What it comes to for some of the leases; absent where nobody has said anything of any of them. */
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
