// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.calls.ConnectFailures;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import java.util.concurrent.CancellationException;

/**
 * Classifies a failed attempt. The kind decides whether the call is retried and whether the failure counts against the
 * host.
 */
public enum FailureKind {
    /** The host was unreachable and did not receive the call. Any call may be retried on another host. */
    NOT_SENT,
    /** The host was overloaded and did not execute the call. Any call may be retried on another host. */
    REJECTED,
    /** The host failed or timed out, and may have executed the call. Only idempotent calls are retried. */
    HOST_FAILED,
    /** The host is healthy and returned an error that any other host would return too. The call is not retried. */
    ANSWERED,
    /**
     * The call was cancelled or failed inside the caller, which says nothing about the host. The call is not retried.
     */
    CALLER_FAILED;

    /**
     * The default classifier. Connection failures are {@link #NOT_SENT}, and {@link HostRejected} is {@link #REJECTED}.
     * Cancellation, interruption and exceptions that indicate a bug ({@code IllegalArgumentException},
     * {@code IllegalStateException}, {@code NullPointerException}) are {@link #CALLER_FAILED}. Unknown exceptions are
     * {@link #HOST_FAILED}.
     *
     * <p>A connection failure is a failure to resolve the host or to connect, or this client's refusal of the host's certificate. It is also
     * recognized inside an HTTP client's wrappers, but not as the cause of a timeout or of another I/O error. An exception cannot always
     * show that an earlier request went out. For a call that is not idempotent, therefore, make one request per attempt, and turn off the
     * HTTP client's own retries and redirects.
     */
    public static FailureKind of(Throwable error) {
        Throwable cause = Futures.cause(error);
        if (ConnectFailures.nothingWasSent(cause)) {
            return NOT_SENT;
        }
        if (cause instanceof Overloaded overloaded && overloaded.signal() == Signal.STOP) {
            return ANSWERED; // the call itself is at fault
        }
        if (cause instanceof HostRejected || cause instanceof Overloaded || cause instanceof NotReady) {
            return REJECTED;
        }
        if (cause instanceof RegistryException) {
            return cause instanceof OutcomeUnknown || cause instanceof RegistryFault ? HOST_FAILED : ANSWERED;
        }
        if (cause instanceof CancellationException
                || cause instanceof InterruptedException
                || cause instanceof IllegalArgumentException
                || cause instanceof IllegalStateException
                || cause instanceof NullPointerException
                || cause instanceof CallFailure) {
            return CALLER_FAILED;
        }
        return HOST_FAILED;
    }

    /**
     * Returns whether the call may be retried on another host.
     *
     * @hidden
     */
    @Internal
    public boolean mayGoElsewhere(Idempotency idempotency) {
        return this == NOT_SENT || this == REJECTED || (this == HOST_FAILED && idempotency == Idempotency.IDEMPOTENT);
    }
}
