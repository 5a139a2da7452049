// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallFailed;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Overloaded;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * What the failed attempts of a call add up to, which decides the error that the application gets.
 *
 * @param kind of the last failure
 * @param executors the hosts that may have executed the call
 */
record FailedAttempts(FailureKind kind, HostFailure last, int count, List<Instance> executors) {

    /**
     * Adds a failure to the earlier ones, if any.
     *
     * @param wasSent whether the host may have executed the call, whatever the kind of the failure
     */
    static FailedAttempts after(@Nullable FailedAttempts earlier, HostFailure last, FailureKind kind, boolean wasSent) {
        Instance host = last.host();
        List<Instance> executors = new ArrayList<>(earlier == null ? List.of() : earlier.executors);
        if ((wasSent || kind == FailureKind.HOST_FAILED || isAbandonment(kind, last.cause()))
                && !executors.contains(host)) {
            executors.add(host);
        }
        return new FailedAttempts(kind, last, earlier == null ? 1 : earlier.count + 1, executors);
    }

    static boolean isAbandonment(FailureKind kind, Throwable cause) {
        return kind == FailureKind.CALLER_FAILED
                && (cause instanceof InterruptedException || cause instanceof CancellationException);
    }

    boolean outcomeUnknown() {
        return !executors.isEmpty();
    }

    /** Returns the delay that a rejecting host has asked for. */
    Optional<Duration> retryAfter() {
        Throwable cause = last.cause();
        if (cause instanceof HostRejected rejected) {
            return rejected.retryAfter();
        }
        return cause instanceof Overloaded overloaded ? overloaded.retryAfter() : Optional.empty();
    }

    Throwable toError(CallTarget target) {
        Throwable cause = last.cause();
        return switch (kind) {
            case ANSWERED -> unchecked();
            case CALLER_FAILED ->
                outcomeUnknown()
                        ? new CallOutcomeUnknown(
                                "call to " + target + " was abandoned: " + Causes.describe(cause), executors, cause)
                        : unchecked();
            case NOT_SENT, REJECTED, HOST_FAILED -> ofHosts(target);
        };
    }

    private Throwable unchecked() {
        Throwable cause = last.cause();
        return cause instanceof RuntimeException || cause instanceof Error ? cause : new CallFailed(cause);
    }

    private CallFailure ofHosts(CallTarget target) {
        Throwable cause = last.cause();
        String detail = "after " + count + (count == 1 ? " attempt" : " attempts") + "; last failure: " + last;
        if (outcomeUnknown()) {
            return new CallOutcomeUnknown("no valid response from " + target + ' ' + detail, executors, cause);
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
