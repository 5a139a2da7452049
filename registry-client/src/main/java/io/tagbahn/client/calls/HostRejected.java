// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The host is overloaded and did not execute the call. Throw this from the call's function, for example on HTTP 429, or
 * 503 with {@code Retry-After}. The {@link Caller} then retries on another host and avoids this one.
 */
public final class HostRejected extends CallFailure {

    private final @Nullable Duration retryAfter;

    public HostRejected(String message) {
        this(message, Optional.empty());
    }

    /**
     * Creates a rejection with a retry-after delay.
     *
     * @param retryAfter how long to send no calls to the host; capped at 30 s
     */
    public HostRejected(String message, Optional<Duration> retryAfter) {
        super(message, null);
        this.retryAfter = Objects.requireNonNull(retryAfter, "retryAfter").orElse(null);
    }

    public Optional<Duration> retryAfter() {
        return Optional.ofNullable(retryAfter);
    }
}
