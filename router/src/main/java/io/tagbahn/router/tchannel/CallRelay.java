// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.DeadlineExceeded;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.internal.calls.RelayedCall;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.MemoryExhausted;
import io.tagbahn.router.RateLimited;
import io.tagbahn.router.Targets;
import io.tagbahn.router.TooManyTargets;
import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Frame;
import io.tagbahn.router.tchannel.codec.Headers;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Relays one call to an instance, frame by frame. The router's core picks the instance and decides on retries. A call is
 * retried only if it certainly was not executed and its request is still held.
 */
final class CallRelay extends IncomingCall implements RelayedCall<Void> {

    /** A larger request is not kept once it has been sent, and so is not retried. */
    static final int REPLAY_BYTES_MAX = 256 * 1024;

    /** The core's deadline is later than the ttl, so that {@link Attempt#onTimeout} decides who is at fault. */
    private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(1);

    private @Nullable CompletableFuture<Void> routing;
    private @Nullable Attempt attempt;
    private Runnable onConnected = () -> {};
    private Frame.@Nullable Failure rejection;
    private boolean replayable = true;

    CallRelay(Connection caller, Frame.CallRequest request, Dispatcher dispatcher) {
        super(caller, request, dispatcher);
    }

    @Override
    void onRequest(Frame.Part part) {
        if (part instanceof Frame.CallRequest && part.fragment().pieces().size() < 2) {
            // A Node instance would close the connection, which other callers share.
            fail(ErrorCode.BAD_REQUEST, "arg1 must end in the first frame");
            return;
        }
        if (replayable && !hold(part)) {
            return;
        }
        Attempt current = attempt;
        if (part instanceof Frame.CallRequest) {
            route();
        } else if (current != null && current.isSending()) {
            current.send(part);
            limitReplay();
        }
    }

    /** A plain word is tried as a service name, then as a tag, and then as the short name of a concept. */
    private void route() {
        String name = destination(head);
        try {
            boolean plain = !name.startsWith("*") && Tag.parse(name) instanceof ServiceName;
            route(plain ? Targets.service(name) : Targets.concept(name));
        } catch (InvalidArgument e) {
            fail(ErrorCode.BAD_REQUEST, "the service must be a name, tag, concept or statement: " + e.reason());
        }
    }

    private void route(CallTarget target) {
        routing = routed.relay(target, remaining().plus(DEADLINE_MARGIN), this);
        CompletionStage<Void> outcome = routing;
        outcome.whenComplete((nothing, error) -> {
            if (error != null && !isDone()) {
                // Deferred, so that an attempt that has a more precise error can end the call first.
                connections.loop().execute(() -> onFailure(target, Futures.cause(error)));
            }
        });
    }

    private void onFailure(CallTarget target, Throwable error) {
        if (isDone()) {
            return;
        }
        Frame.Failure rejected = rejection;
        if (error instanceof NoHosts) {
            nextMeaning(target).ifPresentOrElse(this::route, this::declineForLackOfInstances);
        } else if (error instanceof HostRejected && rejected != null) {
            fail(rejected.code(), rejected.message());
        } else {
            fail(codeOf(error), Causes.reason(error));
        }
    }

    private static Optional<CallTarget> nextMeaning(CallTarget target) {
        if (target instanceof CallTarget.Named named) {
            return Optional.of(Targets.tag(named.name().value()));
        }
        try {
            return target instanceof CallTarget.Tagged tagged
                    ? Optional.of(Targets.concept(tagged.tags().get(0)))
                    : Optional.empty();
        } catch (InvalidArgument e) {
            return Optional.empty(); // not every service name can be a short name
        }
    }

    private void declineForLackOfInstances() {
        String reason = routed.registryError()
                .map(error -> " (" + error.getMessage() + ")")
                .orElse("");
        fail(ErrorCode.DECLINED, "no TChannel instance of " + destination(head) + " is available" + reason);
    }

    private static ErrorCode codeOf(Throwable error) {
        if (error instanceof CallRejected rejected) {
            boolean load = rejected.reason() == CallRejected.Reason.BULKHEAD
                    || rejected.reason() == CallRejected.Reason.THROTTLE;
            return load ? ErrorCode.BUSY : ErrorCode.DECLINED;
        }
        if (error instanceof RateLimited
                || error instanceof TooManyTargets
                || error instanceof MemoryExhausted
                || error instanceof HostRejected) {
            return ErrorCode.BUSY;
        }
        if (error instanceof InvalidArgument) {
            return ErrorCode.BAD_REQUEST;
        }
        if (error instanceof DeadlineExceeded || error.getCause() instanceof TimeoutException) {
            return ErrorCode.TIMEOUT;
        }
        return error instanceof NotSent || error instanceof CallOutcomeUnknown
                ? ErrorCode.NETWORK
                : ErrorCode.UNEXPECTED;
    }

    @Override
    public void beforeAttempt(Connecting next) {
        onConnected = next.onEstablished();
    }

    @Override
    public CompletionStage<Void> on(CalledHost host) {
        Attempt next = new Attempt(this, host.instance(), onConnected);
        attempt = next;
        return next.start();
    }

    @Override
    public Scheduler loop() {
        return connections.loop();
    }

    @Override
    public boolean mayRetry(FailureKind kind) {
        boolean forbidden = head.headers().get(Headers.RETRY_FLAGS).equals("n");
        return !isDone() && replayable && !forbidden && kind != FailureKind.HOST_FAILED;
    }

    @Override
    public boolean isConnecting() {
        return attempt != null && attempt.isConnecting();
    }

    @Override
    public boolean isStream() {
        return head.streaming();
    }

    @Override
    public boolean isAwaitingHost() {
        return isRequestComplete();
    }

    /** Stops keeping a request that has been sent, if it or its connection holds too much. */
    void limitReplay() {
        if (heldBytes() > REPLAY_BYTES_MAX || holdsMuch()) {
            endReplay();
        }
    }

    void endReplay() {
        replayable = false;
        releaseHeld();
    }

    /** Remembers an instance's refusal, which the caller gets if no other instance takes the call. */
    void rejected(Frame.Failure failure) {
        rejection = failure;
    }

    @Override
    boolean isCongested() {
        Attempt current = attempt;
        return (current != null && current.isSending()) ? current.isInstanceCongested() : holdsMuch();
    }

    private boolean holdsMuch() {
        return caller.heldBytes() > connections.limits().congestedBytes();
    }

    @Override
    void onTimeout() {
        if (attempt != null) {
            attempt.onTimeout();
        }
    }

    @Override
    void onEnd() {
        if (routing != null) {
            routing.cancel(false);
        }
        if (attempt != null) {
            attempt.abandon();
        }
    }
}
