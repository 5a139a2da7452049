// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * How far a node has recovered from a restart of its whole cluster.
 *
 * @param leftMillis for how long its results stay incomplete; 0 if they are not
 * @param restored its restored leases that no heartbeat has confirmed. Only the response to
 *     {@code hello} has them.
 * @param reached whether it is recovering and knows that clients reach the cluster again
 */
public record RecoveryStatus(int leftMillis, RestoredLeases restored, boolean reached) {

    public static final RecoveryStatus NONE = new RecoveryStatus(0, RestoredLeases.NONE, false);

    public boolean isRecovering() {
        return leftMillis > 0;
    }
}
