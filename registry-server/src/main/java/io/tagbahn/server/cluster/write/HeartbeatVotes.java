// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.protocol.RenewResponse;
import io.tagbahn.text.Plural;
import java.time.Duration;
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
 * missed it, and get it by read repair. A bootstrapping home cannot make a lease count as unknown. A response can only
 * name the leases that are unknown or superseded, so a lease that no home has decided fails its whole request.
 */
final class HeartbeatVotes {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Votes NO_VOTES = new Votes();

    private final Map<LeaseRef, Votes> votes = new LinkedHashMap<>();

    private static final class Votes {
        private final List<String> renewed = new ArrayList<>();
        private final List<String> lacking = new ArrayList<>();
        private boolean superseded;
    }

    /** Instances that one home has and another lacks. */
    record Repair(String from, String to, List<InstanceId> ids) {}

    synchronized void count(String home, List<LeaseRef> requested, RenewResponse response) {
        Set<LeaseRef> unknown = Set.copyOf(response.result().unknown());
        Set<LeaseRef> superseded = Set.copyOf(response.result().superseded());
        for (LeaseRef lease : requested) {
            Votes leaseVotes = votes.computeIfAbsent(lease, _ -> new Votes());
            if (superseded.contains(lease)) {
                leaseVotes.superseded = true;
            } else if (unknown.contains(lease)) {
                // A home that is still copying its share knows no better, and needs no repair.
                if (response.node().bootstrapped()) {
                    leaseVotes.lacking.add(home);
                }
            } else {
                leaseVotes.renewed.add(home);
            }
        }
    }

    /**
     * Returns the result for some of the leases.
     *
     * @throws NotReady if one of them was not renewed, and no home could say why
     */
    synchronized HeartbeatResult result(List<LeaseRef> leases) {
        int undecided = 0;
        List<LeaseRef> unknown = new ArrayList<>();
        List<LeaseRef> superseded = new ArrayList<>();
        for (LeaseRef lease : leases) {
            Votes leaseVotes = votes.getOrDefault(lease, NO_VOTES);
            if (leaseVotes.superseded) {
                superseded.add(lease);
            } else if (leaseVotes.renewed.isEmpty() && !leaseVotes.lacking.isEmpty()) {
                unknown.add(lease);
            } else if (leaseVotes.renewed.isEmpty()) {
                undecided++;
            }
        }
        if (undecided > 0) {
            throw new NotReady(
                    "no home could renew " + undecided + " of " + Plural.of(leases.size(), "lease")
                            + "; retry the heartbeat",
                    Optional.of(RETRY_AFTER));
        }
        return new HeartbeatResult(unknown, superseded);
    }

    synchronized List<Repair> repairs() {
        Map<List<String>, List<InstanceId>> byRoute = new LinkedHashMap<>();
        votes.forEach((lease, leaseVotes) -> {
            if (!leaseVotes.superseded && !leaseVotes.renewed.isEmpty()) {
                for (String lacking : leaseVotes.lacking) {
                    byRoute.computeIfAbsent(List.of(leaseVotes.renewed.get(0), lacking), route -> new ArrayList<>())
                            .add(lease.instanceId());
                }
            }
        });
        List<Repair> repairs = new ArrayList<>();
        byRoute.forEach((route, ids) -> repairs.add(new Repair(route.get(0), route.get(1), ids)));
        return repairs;
    }
}
