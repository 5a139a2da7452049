// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.NotReady;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The cause of an incomplete read. */
public enum ReadGap {
    NO_RESPONSE("the nodes that store the requested data did not respond in time; retry later"),
    PARTIAL_DATA("the nodes that responded have only part of the requested data: they are bootstrapping, "
            + "recovering from the loss of other nodes, or full; retry later"),
    RING_CHANGED("nodes joined or left during the request; retry"),
    ISOLATED("instances may have registered with nodes that are cut off; retry on another node, check the network, "
            + "and start the missing nodes or, if they are gone for good, name them in cluster.lost-nodes");

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final String message;

    ReadGap(String message) {
        this.message = message;
    }

    /** Returns the error for a read that cannot be answered because of this gap. */
    public NotReady error() {
        return new NotReady(message, Optional.of(RETRY_AFTER));
    }

    /**
     * Returns a result, unless it is empty and missing data may be the reason.
     *
     * @throws NotReady with the diagnostics in that case
     */
    public static <T extends Degradable> T refuseIfEmpty(T result, boolean isEmpty, List<String> diagnostics) {
        if (isEmpty && result.mayBeIncomplete()) {
            throw new NotReady(
                    "cannot tell whether any instance matches, because data may be missing; retry later or on another node"
                            + (diagnostics.isEmpty() ? "" : " (" + String.join("; ", diagnostics) + ")"),
                    Optional.of(RETRY_AFTER));
        }
        return result;
    }

    static DegradedReason degradedReason(boolean incomplete, boolean expiryPaused) {
        if (incomplete) {
            return DegradedReason.INCOMPLETE;
        }
        return expiryPaused ? DegradedReason.EXPIRY_PAUSED : DegradedReason.NONE;
    }
}
