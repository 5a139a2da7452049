// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.InstanceDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The anti-entropy actions for one node whose data differs from what it should store.
 *
 * @param send instances to send to the node
 * @param fetch instances for which the node may have newer data
 * @param unconfirmed the node's copies of instances that their first home does not know
 */
public record RepairPlan(List<InstanceId> send, List<InstanceId> fetch, List<InstanceDigest> unconfirmed) {

    public RepairPlan {
        send = List.copyOf(send);
        fetch = List.copyOf(fetch);
        unconfirmed = List.copyOf(unconfirmed);
    }

    /**
     * Computes a plan.
     *
     * @param expected what the node should store
     * @param actual what the node reports
     * @param most most instances in one plan; the rest wait for the next round
     */
    public static RepairPlan of(List<InstanceDigest> expected, List<InstanceDigest> actual, int most) {
        Map<InstanceId, InstanceDigest> there = new HashMap<>();
        actual.forEach(holding -> there.put(holding.id(), holding));
        List<InstanceId> send = new ArrayList<>();
        List<InstanceId> fetch = new ArrayList<>();
        List<InstanceDigest> doubted = new ArrayList<>();
        int taken = 0;
        for (InstanceDigest should : expected) {
            InstanceDigest does = there.remove(should.id());
            if (taken == most || (does != null && does.equals(should))) {
                continue;
            }
            taken++;
            if (does != null && isNewer(does, should)) {
                fetch.add(should.id());
            } else if (does != null
                    && does.generation() == should.generation()
                    && does.kind() == InstanceDigest.Kind.RECORD
                    && should.kind() == InstanceDigest.Kind.RECORD) {
                // Records of one generation are united, and each side may have tags that the other lacks.
                send.add(should.id());
                fetch.add(should.id());
            } else {
                send.add(should.id());
            }
        }
        for (InstanceDigest does : there.values()) {
            if (taken == most) {
                break;
            }
            taken++;
            if (does.kind() == InstanceDigest.Kind.TOMBSTONE) {
                fetch.add(does.id());
            } else {
                doubted.add(does);
            }
        }
        return new RepairPlan(send, fetch, doubted);
    }

    /** A deregistration wins over a registration of the same generation. */
    private static boolean isNewer(InstanceDigest does, InstanceDigest should) {
        return does.generation() > should.generation()
                || (does.generation() == should.generation()
                        && does.kind() == InstanceDigest.Kind.TOMBSTONE
                        && should.kind() != InstanceDigest.Kind.TOMBSTONE);
    }
}
