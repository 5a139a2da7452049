// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/** Unwraps the failures of futures into {@link RegistryException}s. */
public final class Failures {

    /** Calls complete by their deadline. If one is this much later, something is broken and the caller is released. */
    public static final Duration GRACE = Duration.ofSeconds(1);

    /** The fields that a node or this client names if a result exceeds a limit on its size. */
    private static final Set<String> SIZE_FIELDS =
            Set.of("target.serviceTags", "serviceTags", "limit", HostBudget.RESULT, HostBudget.HEAP);

    private Failures() {}

    /** Converts a failure to a {@link RegistryException}. Unexpected exceptions are reported as client faults. */
    public static RegistryException of(Throwable error) {
        Throwable cause = Futures.cause(error);
        if (cause instanceof RejectedExecutionException) {
            return new Overloaded(
                    "the client's inference queue is full; retry later", Signal.RETRY_AFTER, Optional.empty());
        }
        if (cause instanceof LocalLimit limit) {
            return new Overloaded("not sent: " + limit.getMessage(), Signal.RETRY_AFTER, Optional.empty());
        }
        return cause instanceof RegistryException known
                ? known
                : new RegistryFault("the call failed inside the client: " + Causes.describe(cause), cause);
    }

    /**
     * Returns the failure of a call from that of its last attempt.
     *
     * @param refusal that of an earlier attempt, on a node that was not ready or whose TLS handshake failed. That is more useful than
     *     the failure to reach another node
     * @param unanswered that of an earlier attempt on another node, which accepted the connection but did not respond
     * @param outcomeUnknown whether an attempt may have been executed. That still holds if the last node was unavailable
     */
    static RegistryException ofAttempts(
            RegistryException last,
            Optional<RegistryException> refusal,
            Optional<RegistryException> unanswered,
            boolean outcomeUnknown) {
        boolean addsReason = refusal.filter(earlier -> !isFailedHandshake(earlier) || !isFailedHandshake(last))
                .isPresent();
        RegistryException error = addsReason && last instanceof Unreachable && !(last.getCause() instanceof LocalLimit)
                ? new Unreachable(
                                last.getMessage() + "; another attempt failed: "
                                        + refusal.get().getMessage(),
                                refusal.get())
                        .withCausesOf(last)
                : last;
        boolean elsewhere = error instanceof Unreachable
                || error instanceof NotReady
                || (error instanceof Overloaded overloaded && overloaded.signal() == Signal.TRY_ELSEWHERE);
        return outcomeUnknown && elsewhere
                ? new OutcomeUnknown(
                                "an earlier attempt got no response and may have been executed"
                                        + unanswered
                                                .map(earlier -> " (" + earlier.getMessage() + ")")
                                                .orElse("") + "; last error: "
                                        + error.getMessage(),
                                error)
                        .withCausesOf(unanswered.orElse(error))
                : error;
    }

    static boolean isFailedHandshake(RegistryException error) {
        return error.getCause() instanceof SSLException;
    }

    /** Returns whether the registry rejected the request itself. A malformed token may be replaced by the next call. */
    public static boolean isInvalidRequest(RegistryException error) {
        return error instanceof InvalidArgument invalid && !invalid.field().equals("token");
    }

    /** Returns whether the result of a valid request is too large for the node or for this client. */
    public static boolean isTooLarge(RegistryException error) {
        return error instanceof InvalidArgument invalid && SIZE_FIELDS.contains(invalid.field());
    }

    /**
     * Waits for a result. A failure gets the stack trace of the waiting thread.
     *
     * @throws RegistryException the call's failure, or {@link OutcomeUnknown} on timeout or interruption (the interrupt
     *     flag stays set)
     */
    public static <T> T await(CompletableFuture<T> result, Duration deadline) {
        try {
            return result.get(deadline.plus(GRACE).toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw of(e).withCurrentStack();
        } catch (TimeoutException e) {
            throw new OutcomeUnknown("no response within " + deadline.toMillis() + " ms", e)
                    .dueTo(ErrorCause.TIMEOUT)
                    .withCurrentStack();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknown("interrupted while waiting for a response", e).withCurrentStack();
        }
    }

    /** Returns whether the token is valid, but lacks the permission for a call. */
    public static boolean isNotAllowed(RegistryException error) {
        return error instanceof Unauthorized denied && denied.reason() == Unauthorized.Reason.NOT_ALLOWED;
    }

    /** Returns whether waiting is unlikely to help, because the registry refuses a call or its data is too large for this client. */
    public static boolean isLasting(RegistryException error) {
        return !isOutage(error) || EntryBudget.isRefusal(error) || error.isDueTo(ErrorCause.UNENCRYPTED_TOKEN);
    }

    /** Returns whether the registry could not serve a call, as opposed to refusing it. */
    public static boolean isOutage(RegistryException error) {
        return switch (error) {
            case Unreachable _, OutcomeUnknown _, NotReady _, Overloaded _, RegistryFault _ -> true;
            case InvalidArgument _,
                    InvalidServiceName _,
                    NoPeersAvailable _,
                    NotFound _,
                    StaleGeneration _,
                    Unauthorized _ -> false;
        };
    }
}
