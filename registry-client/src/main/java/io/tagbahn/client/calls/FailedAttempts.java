// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.Overloaded;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/**
 * What the failed attempts of a call add up to, which decides the error that the application gets.
 *
 * @param kind of the last failure
 * @param cause of the last failure
 * @param outcomeUnknown whether any of the hosts may have executed the call
 */
record FailedAttempts(FailureKind kind, Throwable cause, int count, boolean outcomeUnknown) {

    /** Returns the delay that a rejecting host has asked for. */
    Optional<Duration> retryAfter() {
        if (cause instanceof HostRejected rejected) {
            return rejected.retryAfter();
        }
        return cause instanceof Overloaded overloaded ? overloaded.retryAfter() : Optional.empty();
    }

    Throwable toError(CallTarget target) {
        return switch (kind) {
            case ANSWERED -> unchecked();
            case CALLER_FAILED ->
                outcomeUnknown || cause instanceof InterruptedException || cause instanceof CancellationException
                        ? new CallOutcomeUnknown(
                                "call to " + target + " was abandoned: " + Causes.describe(cause), cause)
                        : unchecked();
            case NOT_SENT, REJECTED, HOST_FAILED -> ofHosts(target);
        };
    }

    private Throwable unchecked() {
        return cause instanceof RuntimeException || cause instanceof Error ? cause : new CallFailed(cause);
    }

    private CallFailure ofHosts(CallTarget target) {
        String detail = "after " + count + (count == 1 ? " attempt: " : " attempts: ") + Causes.describe(cause);
        if (outcomeUnknown) {
            return new CallOutcomeUnknown("no valid response from " + target + ' ' + detail, cause);
        }
        if (kind == FailureKind.REJECTED) {
            return cause instanceof HostRejected rejected
                    ? rejected
                    : new HostRejected(target + " is overloaded " + detail, retryAfter());
        }
        return cause instanceof NotSent notSent
                ? notSent
                : new NotSent(target + " could not be reached " + detail, cause);
    }
}
