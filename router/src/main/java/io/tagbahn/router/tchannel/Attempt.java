// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Fragmenter;
import io.tagbahn.router.tchannel.codec.Frame;
import io.tagbahn.router.tchannel.codec.FrameWriter;
import io.tagbahn.router.tchannel.codec.Headers;
import io.tagbahn.router.tchannel.codec.MessageVerifier;
import io.tagbahn.router.tchannel.codec.ProtocolViolation;
import io.tagbahn.router.tchannel.codec.Tracing;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a {@link CallRelay} on one instance: sends the request, passes the response back, and reports the outcome
 * to the router's core. Confined to the event loop.
 *
 * <p>An abandoned attempt sends no cancel frame, because stock instances ignore it or fail on it. They have the ttl.
 */
final class Attempt {

    /** A timeout counts against the instance only from this ttl on, so that an impatient caller cannot eject it. */
    private static final Duration FAIR_TTL = Duration.ofMillis(50);

    private final CallRelay relay;
    private final Instance instance;
    private final Runnable connectionListener;
    /** Completes with the first frame of the response. */
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();

    private @Nullable Connection connection;
    private int id;
    private @Nullable MessageVerifier response;
    private int responseCode;
    private boolean streaming;

    Attempt(CallRelay relay, Instance instance, Runnable connectionListener) {
        this.connectionListener = connectionListener;
        this.relay = relay;
        this.instance = instance;
    }

    CompletionStage<Void> start() {
        CompletionStage<Void> stage = outcome;
        stage.whenComplete((nothing, error) -> {
            if (error != null) {
                detach();
            }
        });
        relay.connections.connect(TChannelInstances.address(instance)).whenComplete(this::onConnected);
        return stage;
    }

    boolean isConnecting() {
        return connection == null && !outcome.isDone();
    }

    private void onConnected(@Nullable Connection connected, @Nullable Throwable error) {
        if (outcome.isDone()) {
            return;
        }
        if (connected == null || !connected.isOpen()) {
            String reason = error == null ? "the connection closed" : Causes.reason(Futures.cause(error));
            outcome.completeExceptionally(
                    new NotSent("cannot connect to " + TChannelInstances.address(instance) + ": " + reason));
        } else if (connected.isRemoteDraining()) {
            reject(ErrorCode.DECLINED, instance.id() + " is draining");
        } else {
            connection = connected;
            connectionListener.run();
            id = connected.attach(this);
            relay.held().forEach(this::send);
            if (isSending()) {
                relay.limitReplay();
            }
        }
    }

    // ------------------------------------------------------------ request

    void send(Frame.Part part) {
        Connection to = connection;
        if (to == null) {
            return;
        }
        if (to.isFull() && (part instanceof Frame.CallRequest || !relay.head.streaming())) {
            reject(ErrorCode.BUSY, instance.id() + " does not read its requests fast enough");
        } else if (to.isFull()) {
            fail(ErrorCode.UNEXPECTED, instance.id() + " does not read the stream fast enough");
        } else if (part instanceof Frame.CallRequest request) {
            sendFirst(request, to);
        } else {
            to.write(part.with(id, part.fragment()));
        }
    }

    /** Writes the instance's own name into the call, because an instance rejects a tag or concept as its name. */
    private void sendFirst(Frame.CallRequest request, Connection to) {
        boolean delegated = !request.headers().get(Headers.ROUTING_DELEGATE).isEmpty();
        Frame.CallRequest renamed = new Frame.CallRequest(
                id,
                request.streaming(),
                Math.max(1, relay.remaining().toMillis()),
                request.tracing(),
                delegated ? request.service() : instance.serviceName().value(),
                request.headers(),
                request.fragment());
        if (FrameWriter.size(renamed) <= Frame.BYTES_MAX) {
            to.write(renamed);
            return;
        }
        try {
            Fragmenter.split(renamed).forEach(to::write);
        } catch (ProtocolViolation e) {
            relay.fail(ErrorCode.BAD_REQUEST, Causes.reason(e));
        }
    }

    // ------------------------------------------------------------ response

    void onResponse(Frame.Part part) {
        try {
            verify(part);
        } catch (ProtocolViolation e) {
            fail(ErrorCode.UNEXPECTED, "invalid response from " + instance.id() + ": " + e.getMessage());
            return;
        }
        relay.caller.write(part.with(relay.head.id(), part.fragment()));
        if (part instanceof Frame.CallResponse first) {
            responseCode = first.code();
            streaming = first.streaming() || relay.head.streaming();
            relay.endReplay();
            outcome.complete(null);
        }
        if (!part.fragment().more()) {
            relay.responded(responseCode);
        } else if (streaming) {
            relay.expireAfter(IncomingCall.TTL_MAX);
        }
    }

    private void verify(Frame.Part part) {
        if ((part instanceof Frame.CallResponse) != (response == null)) {
            throw new ProtocolViolation("its frames are out of order");
        }
        if (response == null) {
            response = new MessageVerifier(part.fragment().checksumType());
        }
        response.verify(part.fragment());
    }

    void onFailure(Frame.Failure failure) {
        switch (failure.code()) {
            case BUSY, DECLINED -> reject(failure.code(), failure.message());
            case BAD_REQUEST, CANCELLED -> {
                outcome.complete(null); // the instance is healthy
                relay.fail(failure.code(), failure.message());
            }
            case UNEXPECTED -> {
                // Like HTTP 500, it counts as a rejection: one failing endpoint must not lock out the others.
                relay.endReplay(); // the instance may have executed the call
                outcome.completeExceptionally(new HostRejected(failure.message()));
                relay.fail(failure.code(), failure.message());
            }
            case TIMEOUT -> {
                onTimeout();
                relay.fail(failure.code(), failure.message());
            }
            default -> fail(failure.code(), failure.message());
        }
    }

    void onConnectionLost() {
        fail(ErrorCode.NETWORK, "the connection to " + instance.id() + " closed; it may have executed the call");
    }

    /** Counts the end of the ttl against the instance, unless the caller gave it no chance to respond. */
    void onTimeout() {
        boolean waitingForCaller = isSending() && !relay.isRequestComplete();
        if (!waitingForCaller && relay.ttl.compareTo(FAIR_TTL) >= 0) {
            outcome.completeExceptionally(new TimeoutException("no response from " + instance.id()));
        }
    }

    /** Ends an attempt that the instance did not execute, so that the core may try another. */
    private void reject(ErrorCode code, String message) {
        relay.rejected(new Frame.Failure(id, code, Tracing.NONE, message));
        if (!outcome.completeExceptionally(new HostRejected(message))) {
            relay.fail(code, message); // the response has begun
        }
    }

    private void fail(ErrorCode code, String message) {
        outcome.completeExceptionally(new IOException(message));
        relay.fail(code, message);
    }

    void abandon() {
        outcome.cancel(false);
        detach();
    }

    private void detach() {
        if (connection != null) {
            connection.detach(id, this);
            connection = null;
        }
    }

    /** Returns whether the attempt has a connection and takes the request's frames. */
    boolean isSending() {
        return connection != null;
    }

    boolean isInstanceCongested() {
        return connection != null && connection.isCongested();
    }

    boolean isCallerCongested() {
        return relay.caller.isCongested();
    }
}
