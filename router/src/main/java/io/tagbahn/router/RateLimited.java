// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.tagbahn.client.calls.CallTarget;
import java.time.Duration;

/** The call exceeded a rate limit and was not sent. */
public final class RateLimited extends RuntimeException {

    private final Duration retryAfter;

    RateLimited(CallTarget target, Duration retryAfter) {
        this("rate limit for " + target + " exceeded", retryAfter);
    }

    RateLimited(String message, Duration retryAfter) {
        super(message, null, false, false);
        this.retryAfter = retryAfter;
    }

    /** Returns the time until the limit admits another call. */
    public Duration retryAfter() {
        return retryAfter;
    }
}
