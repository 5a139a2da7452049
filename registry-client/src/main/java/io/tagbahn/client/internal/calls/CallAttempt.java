// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.AsyncHostCall;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.internal.calls.ProtocolCall.Connecting;
import io.tagbahn.client.internal.calls.TrackedHost.Outcome;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Overloaded;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a call's function on one host, within a timeout, and classifies its outcome. It has exactly one outcome, whatever happens. */
final class CallAttempt<T> {

    /** How long a proxy waits for a connection while another host could take the call. A lost SYN takes a second. */
    private static final Duration CONNECT_MAX = Duration.ofMillis(500);

    /** An attempt that fails after this fraction of its timeout counts as timed out, whatever its exception. */
    private static final double TIMED_OUT = 0.95;

    /** An attempt that has run for this long has a connection, unless its protocol knows better. */
    private static final Duration CONNECTED_AFTER = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(CallAttempt.class);

    /** Receives the end of an attempt that was not given up. */
    interface Listener<T> {
        void succeeded(T value);

        void failed(FailureKind kind, Throwable cause);
    }

    private final CallerContext context;
    private final AsyncHostCall<T> function;
    private final HostFeedback feedback;
    private final Duration timeout;
    private final Listener<T> listener;
    private final @Nullable CallAttempt<T> previous;
    private volatile @Nullable CompletionStage<T> stage;
    private volatile boolean isStarted;
    private volatile boolean isStreaming;
    private volatile boolean isGivenUp;
    private volatile boolean isInterrupted;
    private volatile boolean ranOutOfTime;
    /** Whether the attempt has ended without an answer, and not because of a bug in the application. */
    private volatile boolean isLost;

    /** @param previous the call's attempt before this one */
    CallAttempt(
            CallerContext context,
            AsyncHostCall<T> function,
            HostFeedback feedback,
            Duration timeout,
            @Nullable CallAttempt<T> previous,
            Listener<T> listener) {
        this.context = context;
        this.function = function;
        this.feedback = feedback;
        this.timeout = timeout;
        this.previous = previous;
        this.listener = listener;
    }

    /**
     * Runs the function. It rethrows an {@link Error} without telling the listener.
     *
     * @param timer null if the function enforces its own timeout
     * @param hasAlternative whether another host could take the call if this one is slow to connect
     */
    void start(CalledHost host, @Nullable Scheduler timer, BooleanSupplier hasAlternative) {
        isStarted = true;
        if (previous != null) {
            previous.feedback.callMovedOn();
        }
        if (function instanceof ProtocolCall<T> protocol) {
            protocol.beforeAttempt(new Connecting(hasAlternative, () -> feedback.connected(/* isTimed= */ true)));
        }
        if (!feedback.host.isReachable()) {
            context.timer().after(CONNECTED_AFTER, this::assumeConnection);
        }
        CompletionStage<T> made;
        try {
            made = Objects.requireNonNull(function.on(host), "the call function returned null instead of a stage");
        } catch (Exception e) {
            // A socket on a virtual thread, and many clients, report an interrupt as an I/O error.
            if (!(e instanceof ExecutionException) && Causes.include(e, InterruptedException.class)) {
                Thread.currentThread().interrupt();
            }
            isInterrupted = Thread.currentThread().isInterrupted();
            failed(e);
            return;
        } catch (Error e) {
            if (feedback.release()) {
                feedback.record(Outcome.NOTHING, false);
            }
            throw e;
        }
        stage = made;
        Scheduler.Scheduled over = timer == null ? () -> {} : timer.after(host.remaining(), this::timedOut);
        Scheduler.Scheduled connecting = limitConnecting(hasAlternative);
        made.whenComplete((value, error) -> {
            over.cancel();
            connecting.cancel();
            if (error == null) {
                succeeded(value);
            } else {
                failed(error);
            }
        });
    }

    /** Ends the attempt like a refused one, without running the function. */
    void skip(NotSent cause) {
        if (previous != null) {
            previous.feedback.callMovedOn();
        }
        if (feedback.release()) {
            isLost = true;
            feedback.noteFailure(cause);
            feedback.record(Outcome.UNREACHABLE, false);
            listener.failed(FailureKind.NOT_SENT, cause);
        }
    }

    /** Returns whether the function has run. If not, what it knows about its last attempt concerns an earlier one. */
    boolean isStarted() {
        return isStarted;
    }

    boolean ranOutOfTime() {
        return ranOutOfTime;
    }

    private void assumeConnection() {
        if (!(function instanceof ProtocolCall<T> protocol && protocol.isConnecting())) {
            feedback.connected(/* isTimed= */ false);
        }
    }

    /** Leaves a proxy enough time to try another host if this one does not respond to the handshake. */
    private Scheduler.Scheduled limitConnecting(BooleanSupplier hasAlternative) {
        if (!(function instanceof RelayedCall<T> relayed && relayed.isConnecting())) {
            return () -> {};
        }
        Duration limit = Duration.ofNanos(Math.min(CONNECT_MAX.toNanos(), timeout.toNanos() / 3));
        return context.pauses().after(relayed.loop(), limit, () -> {
            if (relayed.isConnecting() && hasAlternative.getAsBoolean()) {
                failed(new NotSent("no connection within " + limit.toMillis() + " ms"));
                cancel();
            }
        });
    }

    private void succeeded(T value) {
        if (!feedback.release()) {
            return;
        }
        if (function instanceof RelayedCall<T> relayed && relayed.isStream()) {
            relayed.streamOutcome()
                    .ifPresentOrElse(this::awaitResponse, () -> feedback.record(Outcome.UNTIMED_ANSWER, false));
        } else if (feedback.wasCallerPaused()) {
            feedback.record(Outcome.UNTIMED_ANSWER, false);
        } else {
            boolean isError = function instanceof ProtocolCall<T> protocol && protocol.isErrorResponse();
            feedback.record(isError ? Outcome.ERROR_ANSWER : Outcome.ANSWER, false);
        }
        listener.succeeded(value);
    }

    /** Judges a stream after its call has ended, so that it holds no slot and meets no deadline meanwhile. */
    private void awaitResponse(CompletionStage<?> outcome) {
        isStreaming = true;
        outcome.whenComplete((response, error) -> {
            if (error == null) {
                feedback.record(Outcome.UNTIMED_ANSWER, false);
            } else {
                Throwable cause = Futures.cause(error);
                recordFailure(cause, cause instanceof TimeoutException);
            }
            reportCall();
        });
    }

    private void timedOut() {
        failed(new TimeoutException("no response within " + timeout.toMillis() + " ms"));
        cancel();
    }

    private void cancel() {
        CompletionStage<T> running = stage;
        if (running == null) {
            return;
        }
        try {
            running.toCompletableFuture().cancel(true);
        } catch (RuntimeException e) {
            log.debug("cannot cancel a call to {}", context.target(), e); // stages need not support cancellation
        }
    }

    private void failed(Throwable error) {
        if (feedback.release()) {
            Throwable cause = Futures.cause(error);
            if (isInterrupted && classify(cause) == FailureKind.HOST_FAILED) {
                cause = new InterruptedException(Causes.describe(cause)).initCause(cause);
            }
            listener.failed(recordFailure(cause, feedback.elapsedNanos() >= timeout.toNanos() * TIMED_OUT), cause);
        }
    }

    private FailureKind recordFailure(Throwable cause, boolean isOver) {
        FailureKind classified = cause instanceof InterruptedException && isInterrupted
                ? FailureKind.CALLER_FAILED
                : verify(classify(cause), cause);
        if (FailedAttempts.isAbandonment(classified, cause)) {
            recordAbandoned();
            return classified;
        }
        // A host also signals STOP if it got to an attempt after its deadline. Another host may still be in time.
        boolean dropped = isOver && classified == FailureKind.ANSWERED && cause instanceof Overloaded;
        FailureKind kind = dropped ? FailureKind.REJECTED : classified;
        Outcome outcome = switch (kind) {
            case NOT_SENT ->
                isInterrupted || (function instanceof RelayedCall<T> relayed && relayed.wasDeclined())
                        ? Outcome.NOTHING
                        : Outcome.UNREACHABLE;
            case HOST_FAILED -> Outcome.HOST_FAILURE;
            case REJECTED -> Outcome.REJECTION;
            case ANSWERED -> Outcome.ERROR_ANSWER;
            case CALLER_FAILED -> Outcome.NOTHING;
        };
        ranOutOfTime = isOver;
        isLost = !outcome.isSuccess() && outcome != Outcome.NOTHING;
        if (outcome.isFailure() && isCallersOwnTimeout(cause, isOver)) {
            feedback.record(Outcome.NOTHING, false);
        } else {
            if (isLost) {
                feedback.noteFailure(cause);
            }
            feedback.record(outcome, isOver && kind == FailureKind.HOST_FAILED);
        }
        if (function instanceof ProtocolCall<T> protocol) {
            protocol.retryAfter().ifPresent(feedback::avoidHostFor);
        }
        return kind;
    }

    /** A protocol knows whether it has sent the request, whatever the exception suggests. */
    private FailureKind verify(FailureKind kind, Throwable cause) {
        if (function instanceof ProtocolCall<T> protocol
                && (kind == FailureKind.NOT_SENT || kind == FailureKind.HOST_FAILED)) {
            return protocol.gotNoConnection(cause) ? FailureKind.NOT_SENT : FailureKind.HOST_FAILED;
        }
        return kind;
    }

    private boolean isCallersOwnTimeout(Throwable cause, boolean isOver) {
        return (isOver || ConnectFailures.isTimeout(cause))
                && (feedback.excusesTimeout()
                        || (function instanceof ProtocolCall<T> protocol && protocol.wasAwaitingOwnBody()));
    }

    private void recordAbandoned() {
        ranOutOfTime = true;
        isLost = true;
        feedback.recordAbandoned(
                isStarted && (!(function instanceof ProtocolCall<T> protocol) || protocol.isAwaitingHost()));
    }

    /** Applies the application's classifier, falling back to the default because the attempt must be settled. */
    private FailureKind classify(Throwable cause) {
        try {
            return Objects.requireNonNull(context.kinds().apply(cause), "the failure classifier returned null");
        } catch (Throwable e) {
            log.warn("cannot classify a failure of a call to {}", context.target(), e);
            return FailureKind.of(cause);
        }
    }

    /** Records that this was the call's last attempt, and cancels it if it is still running. Idempotent. */
    void callEnded() {
        if (feedback.release()) {
            recordAbandoned();
            isGivenUp = true;
        }
        if (isGivenUp) {
            cancel(); // again if the function had not returned its stage the first time
        }
        if (!isStreaming) {
            reportCall();
        }
    }

    private void reportCall() {
        for (CallAttempt<T> each = this; each != null; each = each.previous) {
            if (isLost) {
                each.feedback.callLost(each.equals(this), ranOutOfTime);
            } else {
                each.feedback.callSucceeded();
            }
        }
    }
}
