// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Namespace;
import java.util.Set;

/**
 * How far a node has recovered from a restart of its whole cluster.
 *
 * @param leftMillis for how long its results stay incomplete; 0 if they are not
 * @param restoredIn the namespaces in which it has restored leases that no heartbeat has confirmed. Only the response to
 *     {@code hello} has them.
 */
public record RecoveryStatus(int leftMillis, Set<Namespace> restoredIn) {

    public static final RecoveryStatus NONE = new RecoveryStatus(0, Set.of());

    public RecoveryStatus {
        restoredIn = Set.copyOf(restoredIn);
    }

    public boolean isRecovering() {
        return leftMillis > 0;
    }
}
