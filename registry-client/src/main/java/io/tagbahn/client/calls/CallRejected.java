// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Caller} rejected the call locally. No host received it, and an immediate retry would probably be rejected
 * too.
 */
public final class CallRejected extends CallFailure {

    /** The mechanism that rejected the call. */
    public enum Reason {
        /** A concurrency limit is reached, and the queue is full, the hosts are silent, or the call has waited too long. */
        BULKHEAD,
        /** Every remaining host has an open circuit breaker, or has asked for a pause. */
        BREAKER,
        /** The hosts are rejecting so many calls that this one would probably be rejected too. */
        THROTTLE,
        /** The caller is closed. */
        CLOSED
    }

    private final Reason reason;

    /** @hidden */
    @Internal
    public CallRejected(Reason reason, String message) {
        this(reason, message, null);
    }

    /** @hidden */
    @Internal
    public CallRejected(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
