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
     * @param countMax most instances in one plan; the rest wait for the next round
     */
    public static RepairPlan of(List<InstanceDigest> expected, List<InstanceDigest> actual, int countMax) {
        Map<InstanceId, InstanceDigest> remaining = new HashMap<>();
        actual.forEach(digest -> remaining.put(digest.id(), digest));
        List<InstanceId> send = new ArrayList<>();
        List<InstanceId> fetch = new ArrayList<>();
        List<InstanceDigest> toMark = new ArrayList<>();
        int taken = 0;
        for (InstanceDigest wanted : expected) {
            InstanceDigest reported = remaining.remove(wanted.id());
            if (taken == countMax || (reported != null && reported.equals(wanted))) {
                continue;
            }
            taken++;
            if (reported != null && isNewer(reported, wanted)) {
                fetch.add(wanted.id());
            } else if (reported != null
                    && reported.generation() == wanted.generation()
                    && reported.kind() == InstanceDigest.Kind.RECORD
                    && wanted.kind() == InstanceDigest.Kind.RECORD) {
                // Records of one generation are merged, and each side may have tags that the other lacks.
                send.add(wanted.id());
                fetch.add(wanted.id());
            } else {
                send.add(wanted.id());
            }
        }
        for (InstanceDigest reported : remaining.values()) {
            if (taken == countMax) {
                break;
            }
            taken++;
            if (reported.kind() == InstanceDigest.Kind.TOMBSTONE) {
                fetch.add(reported.id());
            } else {
                toMark.add(reported);
            }
        }
        return new RepairPlan(send, fetch, toMark);
    }

    /** A deregistration wins over a registration of the same generation. */
    private static boolean isNewer(InstanceDigest reported, InstanceDigest wanted) {
        return reported.generation() > wanted.generation()
                || (reported.generation() == wanted.generation()
                        && reported.kind() == InstanceDigest.Kind.TOMBSTONE
                        && wanted.kind() != InstanceDigest.Kind.TOMBSTONE);
    }
}
