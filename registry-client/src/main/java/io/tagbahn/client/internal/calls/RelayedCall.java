// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.NotSent;
import io.tagbahn.concurrent.Scheduler;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A call that a proxy makes through a {@link Relay} on behalf of its client.
 *
 * @param <T> the result type
 */
public interface RelayedCall<T> extends ProtocolCall<T> {

    /** Returns the event loop that runs the call's timers and retries, so that the call stays on one thread. */
    Scheduler loop();

    /**
     * Returns whether a healthy host declined the attempt that has just failed with {@link NotSent}, as an HTTP/2 server
     * does when it renews a connection. Such an attempt counts neither against the host nor against the call's attempts.
     */
    default boolean wasDeclined() {
        return false;
    }

    /**
     * Returns the outcome of a stream whose attempt has just succeeded without a response. The stage must end as the attempt's would have, or
     * with a {@code TimeoutException}, or with a {@code CancellationException} if the client leaves.
     */
    default Optional<CompletionStage<?>> streamOutcome() {
        return Optional.empty();
    }

    /** Returns whether the attempt that has just succeeded opened a stream, and is therefore no latency sample. */
    default boolean isStream() {
        return false;
    }
}
