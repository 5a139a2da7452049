// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.GenerationClaim;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The generations that this node has promised to writes in flight. Confined to the store's writer. */
final class GenerationClaims {

    /** At the limit, new claims are refused until older ones expire. */
    static final int SIZE_MAX = 100_000;

    private record Granted(GenerationClaim claim, long expiresNanos) {

        boolean isExpired(long nowNanos) {
            return nowNanos - expiresNanos >= 0;
        }
    }

    /** In the order in which they were granted. */
    private final Map<InstanceId, Granted> granted = new LinkedHashMap<>();

    /** Grants a claim unless another write holds this generation or a higher one. */
    boolean grant(GenerationClaim claim, long nowNanos) {
        Iterator<Granted> oldest = granted.values().iterator();
        while (oldest.hasNext() && oldest.next().isExpired(nowNanos)) {
            oldest.remove();
        }
        Granted held = granted.get(claim.id());
        if (held == null ? granted.size() >= SIZE_MAX : !held.isExpired(nowNanos) && excludes(held.claim(), claim)) {
            return false;
        }
        granted.remove(claim.id());
        granted.put(claim.id(), new Granted(claim, nowNanos + claim.hold().toNanos()));
        return true;
    }

    private static boolean excludes(GenerationClaim held, GenerationClaim claim) {
        return held.generation() > claim.generation()
                || (held.generation() == claim.generation() && held.contentHash() != claim.contentHash());
    }
}
