// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.RoutedCall;
import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Fragment;
import io.tagbahn.router.tchannel.codec.Frame;
import io.tagbahn.router.tchannel.codec.FrameWriter;
import io.tagbahn.router.tchannel.codec.Headers;
import io.tagbahn.router.tchannel.codec.MessageVerifier;
import io.tagbahn.router.tchannel.codec.ProtocolViolation;
import io.tagbahn.router.tchannel.codec.Tracing;
import io.tagbahn.text.Causes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A call that the router has received: verifies the request's frames, enforces the ttl, and ends exactly once. Confined
 * to the event loop.
 */
abstract sealed class IncomingCall permits EndpointCall, CallRelay {

    /** Hyperbahn's cap on the ttl. */
    static final Duration TTL_MAX = Duration.ofMinutes(2);

    /** The heap that a call, a held frame or two headers take beyond their bytes on the wire. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int LOGGED_ENDPOINT_BYTES_MAX = 255;

    final Connection caller;
    final Connections connections;
    /** The request's first frame, without its args. */
    final Frame.CallRequest head;

    final RoutedCall routed;
    final Duration ttl;

    private final long deadlineNanos;
    private final MessageVerifier verifier;
    private final List<Frame.Part> held = new ArrayList<>();
    private final int headBytes;
    private long heldBytes;
    private boolean requestComplete;
    private boolean done;
    private Scheduler.Scheduled timeout = () -> {};

    IncomingCall(Connection caller, Frame.CallRequest request, Dispatcher dispatcher) {
        Fragment first = request.fragment();
        this.caller = caller;
        this.connections = caller.connections();
        this.head = request.with(request.id(), new Fragment(first.more(), first.checksumType(), 0, List.of()));
        this.ttl = Duration.ofMillis(Math.min(request.ttlMillis(), TTL_MAX.toMillis()));
        this.deadlineNanos = connections.nowNanos() + ttl.toNanos();
        this.verifier = new MessageVerifier(first.checksumType());
        this.requestComplete = !first.more();
        String callerName = request.headers().get(Headers.CALLER_NAME);
        this.routed = dispatcher.begin(
                TChannelInstances.PROTOCOL,
                callerName,
                callerName,
                endpointForLog(first),
                destination(request),
                traceParent(request.tracing()));
        this.headBytes = FrameWriter.size(head)
                + OVERHEAD_BYTES * (1 + head.headers().raw().size() / 2);
        caller.hold(headBytes);
    }

    /** Returns the name that the call is routed by. */
    static String destination(Frame.CallRequest request) {
        String delegate = request.headers().get(Headers.ROUTING_DELEGATE);
        return delegate.isEmpty() ? request.service() : delegate;
    }

    private static String endpointForLog(Fragment first) {
        byte[] arg1 = first.pieces().isEmpty() ? new byte[0] : first.pieces().get(0);
        return new String(arg1, 0, Math.min(arg1.length, LOGGED_ENDPOINT_BYTES_MAX), StandardCharsets.UTF_8);
    }

    /** Converts a sampled trace context to W3C form, padding the 64-bit trace id with zeros. */
    private static @Nullable String traceParent(Tracing tracing) {
        if ((tracing.flags() & 1) == 0) {
            return null;
        }
        HexFormat hex = HexFormat.of();
        return "00-" + hex.toHexDigits(0L) + hex.toHexDigits(tracing.traceId()) + "-"
                + hex.toHexDigits(tracing.spanId()) + "-01";
    }

    /** Receives each frame of the request, after it has been verified. */
    abstract void onRequest(Frame.Part part);

    /** Returns whether the caller should pause sending this request. */
    abstract boolean isCongested();

    /** Runs when the ttl has ended, before the call fails. */
    void onTimeout() {}

    /** Runs once when the call has ended. */
    void onEnd() {}

    final void start(Frame.CallRequest request) {
        if (head.service().isEmpty()) {
            fail(ErrorCode.BAD_REQUEST, "the service name is empty");
        } else if (head.headers().get(Headers.CALLER_NAME).isEmpty()) {
            fail(ErrorCode.BAD_REQUEST, "the header cn (caller name) is missing");
        } else if (head.headers().get(Headers.ARG_SCHEME).isEmpty()) {
            fail(ErrorCode.BAD_REQUEST, "the header as (arg scheme) is missing");
        } else {
            expireAfter(ttl);
            receive(request);
        }
    }

    final void receive(Frame.Part part) {
        requestComplete = !part.fragment().more();
        try {
            verifier.verify(part.fragment());
        } catch (ProtocolViolation e) {
            fail(ErrorCode.BAD_REQUEST, Causes.reason(e));
            return;
        }
        onRequest(part);
    }

    /** Replaces the call's timeout. */
    final void expireAfter(Duration delay) {
        timeout.cancel();
        timeout = connections.loop().after(delay, () -> {
            onTimeout();
            fail(ErrorCode.TIMEOUT, "no response from " + destination(head) + " within " + delay.toMillis() + " ms");
        });
    }

    /** Keeps a frame of the request. Fails the call and returns false if its connection holds too much. */
    final boolean hold(Frame.Part part) {
        if (caller.heldBytes() > connections.limits().fullBytes()) {
            fail(ErrorCode.BUSY, "the requests of this connection fill its buffer; send fewer at a time");
            return false;
        }
        int cost = FrameWriter.size(part) + OVERHEAD_BYTES;
        held.add(part);
        heldBytes += cost;
        caller.hold(cost);
        return true;
    }

    final List<Frame.Part> held() {
        return List.copyOf(held);
    }

    final long heldBytes() {
        return heldBytes;
    }

    final void releaseHeld() {
        caller.hold(-heldBytes);
        heldBytes = 0;
        held.clear();
    }

    /** Ends the call with an error frame, unless it has ended already. */
    final void fail(ErrorCode code, String message) {
        if (!done) {
            caller.write(new Frame.Failure(head.id(), code, head.tracing(), message));
            end(code.name().toLowerCase(Locale.ROOT), true);
        }
    }

    /** Ends the call after the last frame of its response. */
    final void responded(int code) {
        end(code == 0 ? "ok" : "application_error", false);
    }

    final void onCallerGone() {
        end("cancelled", true);
    }

    private void end(String status, boolean failed) {
        if (done) {
            return;
        }
        done = true;
        timeout.cancel();
        releaseHeld();
        caller.hold(-headBytes);
        caller.ended(head.id(), requestComplete);
        onEnd();
        routed.end(status, failed);
    }

    final Duration remaining() {
        return Duration.ofNanos(Math.max(0, deadlineNanos - connections.nowNanos()));
    }

    final boolean isRequestComplete() {
        return requestComplete;
    }

    final boolean isDone() {
        return done;
    }
}
