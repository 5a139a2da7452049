// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.AsyncHostCall;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.NotSent;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A call whose function knows more about its attempts than their exceptions say.
 *
 * @param <T> the result type
 */
public interface ProtocolCall<T> extends AsyncHostCall<T> {

    /**
     * What an attempt asks and tells about its connection, on any thread.
     *
     * @param hasAlternative whether another host could probably take the call in the remaining time
     */
    record Connecting(BooleanSupplier hasAlternative, Runnable onEstablished) {}

    /** Called before each attempt. */
    default void beforeAttempt(Connecting connection) {}

    /** Returns whether the current attempt is known to have no connection yet. It must then send nothing once it is cancelled. */
    default boolean isConnecting() {
        return false;
    }

    /** Returns whether the attempt that has just failed with this exception has certainly found no connection for its request. */
    default boolean gotNoConnection(Throwable cause) {
        return cause instanceof NotSent;
    }

    /** Returns whether an attempt that {@link #gotNoConnection} had sent its request on an earlier connection. */
    default boolean wasSentEarlier() {
        return false;
    }

    /** Returns whether the attempt that has just failed was waiting for the application to supply the request's body. */
    default boolean wasAwaitingOwnBody() {
        return false;
    }

    /** Returns whether the response that has just arrived reports an error that does not count against the host, such as HTTP 404. */
    default boolean isErrorResponse() {
        return false;
    }

    /** Returns whether the attempt that has just failed may be repeated. That can change, as when a body outgrows its replay buffer. */
    boolean mayRetry(FailureKind kind);

    /** Returns whether the attempt that has just failed is repeated only if an untried host is left. */
    default boolean needsAnotherHost(FailureKind kind) {
        return kind == FailureKind.REJECTED || retryAfter().isPresent();
    }

    /** Returns false if the host has sent something for the current attempt, or is still waiting for the client. */
    default boolean isAwaitingHost() {
        return true;
    }

    /**
     * Returns the pause that the host of the failed attempt has asked for. It may be meant for one end user, so it applies only while other
     * hosts can take the calls.
     */
    default Optional<Duration> retryAfter() {
        return Optional.empty();
    }
}
