// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The call was shed before any work was done. {@link #signal()} says what to do next. */
public final class Overloaded extends RegistryException {

    private final Signal signal;
    private final @Nullable Duration retryAfter;

    public Overloaded(String message, Signal signal, Optional<Duration> retryAfter) {
        super(message);
        this.signal = signal;
        this.retryAfter = retryAfter.orElse(null);
    }

    public Signal signal() {
        return signal;
    }

    /** Returns how long to wait, if the signal is {@link Signal#RETRY_AFTER}. */
    public Optional<Duration> retryAfter() {
        return Optional.ofNullable(retryAfter);
    }
}
