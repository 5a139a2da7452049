// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Predicts the traffic of repeated reads on one node, for the {@link ReadMeter}'s workload and any cluster size. The
 * nodes that a read needs come from the real ring placement.
 */
final class ReadModel {
    /** The assumed load on each node. */
    static final int READS_PER_SECOND = 10_000;

    /** A round pauses until all of a node's connections wait for it. */
    static final int READS_PER_ROUND = ReadMeter.CONNECTIONS;

    private static final int STALE_ROUNDS_PER_SECOND = 2;

    /** A registration changes one tag, and at most once a service name. The model assumes both. */
    private static final int ENTRIES_PER_REGISTRATION = 2;

    private final int nodes;
    private final int replicas;

    /** For each other node, the share of the service names that it supplies. */
    private final Map<String, Double> nameShares = new HashMap<>();

    /** The other nodes that supply each concept query. */
    private final long conceptSuppliers;

    ReadModel(int nodes, int replicas) {
        this.nodes = nodes;
        this.replicas = Math.min(nodes, replicas);
        Ring ring = ScaleModel.ring(nodes);
        String self = ring.members().get(0).id();
        Placement placement = new Placement(ring, replicas);
        for (int i = 0; i < ReadMeter.SERVICES; i++) {
            List<String> owners = placement.owners(Population.service(i).value());
            if (!owners.contains(self)) {
                nameShares.merge(owners.get(0), 1.0 / ReadMeter.SERVICES, Double::sum);
            }
        }
        this.conceptSuppliers = placement.cover(Set.copyOf(ring.ids()), Set.of(self)).stream()
                .filter(node -> !node.equals(self))
                .count();
    }

    static List<ReadEstimateRow> estimates(List<Integer> sizes, int replicas) {
        return sizes.stream()
                .map(size -> new ReadModel(size, replicas))
                .flatMap(model -> Arrays.stream(RepeatedRead.values()).map(model::estimate))
                .toList();
    }

    ReadEstimateRow estimate(RepeatedRead read) {
        double suppliers = read.isByConcept() ? conceptSuppliers : nameShares.size();
        double uncached = read.isByConcept() ? conceptSuppliers : remoteShare();
        double registrationsPerRead = (double) ReadMeter.REGISTRATIONS_PER_SECOND / READS_PER_SECOND;
        double confirmations;
        if (read.isStale()) {
            confirmations = suppliers * STALE_ROUNDS_PER_SECOND / READS_PER_SECOND;
        } else {
            confirmations = read.isByConcept() ? suppliers / READS_PER_ROUND : nameConfirmations();
        }
        // A supplier logs the changes of its share of the ring, and each registration outdates one result.
        double changes = registrationsPerRead * ENTRIES_PER_REGISTRATION * suppliers * replicas / nodes;
        // A concept query asks again only those of its suppliers that own the changed tag.
        double refill = read.isByConcept() ? suppliers * replicas / nodes : uncached;
        return new ReadEstimateRow(nodes, read, uncached, registrationsPerRead * refill, confirmations, changes);
    }

    private double remoteShare() {
        return nameShares.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /** A round asks each node that supplied at least one of its reads. Local reads take part in no round. */
    private double nameConfirmations() {
        double remote = remoteShare();
        double asked = nameShares.values().stream()
                .mapToDouble(share -> 1 - Math.pow(1 - share / remote, READS_PER_ROUND))
                .sum();
        return remote * asked / READS_PER_ROUND;
    }
}
