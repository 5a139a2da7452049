// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.Backlog;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.rpc.codec.BufferProtocol;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializable;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.jspecify.annotations.Nullable;

/**
 * One server connection: decodes requests, starts calls and writes responses.
 *
 * <p>Calls run concurrently and responses are sent as they complete. If a sequence id repeats among the calls in
 * flight, its responses are sent in request order; otherwise a stock client that always sends 0 would take the wrong
 * response without noticing.
 *
 * <p>Back-pressure: at the limit on calls in flight, or if the peer does not read its responses, the connection is not
 * read and nothing is queued. Typed rejections are left to the service, which knows the method.
 *
 * <p>Confined to the channel's event loop, except that results may arrive from other threads.
 */
// Channel failures reach the handlers, so the returned futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class ServerConnection extends ChannelInboundHandlerAdapter {

    /** Partial messages up to this size fit in a receive buffer and do not count toward the inbound memory limit. */
    private static final int UNCOUNTED_BYTES = 1 << 16;

    private final ServerShared shared;
    private final Channel channel;
    private final MessageFramer framer;
    private final ConnectionTimeouts timeouts;
    private final Backlog backlog;
    private final Supplier<String> httpAdvice;
    private final ResponseBatch batch;
    private final ResponseQueue responses;
    private final Queue<CallInFlight> completed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean completedScheduled = new AtomicBoolean();

    private int callsInFlight;
    private boolean reading;
    private boolean serving;
    /** True if the previous call of this batch was shed. */
    private boolean shedding;

    private long begunNanos;
    private boolean flushScheduled;
    private boolean awaitingPermit;
    private boolean draining;
    private boolean closed;
    private long heldBytes;

    /** True once the peer is authenticated, and from the start without TLS. */
    private boolean admitted;

    private Set<String> methodsWithoutAdmission = Set.of();

    private Optional<String> peerName = Optional.empty();
    private @Nullable CloseReason closeReason;

    ServerConnection(ServerShared shared, Channel channel, Backlog backlog, Supplier<String> httpAdvice) {
        this.httpAdvice = httpAdvice;
        this.shared = shared;
        this.backlog = backlog;
        this.channel = channel;
        framer = new MessageFramer(channel.alloc(), shared.messageLimits);
        UnsentResponses.Reader reader = shared.unsent.add(
                channel,
                () -> close(CloseReason.STALLED_READER, "it was the most delayed reader at http.outbound-bytes"));
        batch = new ResponseBatch(shared, channel, reader);
        responses = new ResponseQueue(channel, batch, this::form, reader, this::afterResponses);
        timeouts = new ConnectionTimeouts(shared.limits, shared.nanoTicker.getAsLong());
        admitted = shared.tls.isEmpty();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                admit(context.pipeline().get(SslHandler.class).engine().getSession());
            } else if (handshake.cause() instanceof SSLException broken) {
                tlsFailed(broken);
            }
        }
        context.fireUserEventTriggered(event);
    }

    private void admit(SSLSession session) {
        TlsProvider tls = shared.tls.orElseThrow();
        try {
            peerName = Optional.of(tls.admit(session));
            admitted = true;
        } catch (SSLException refused) {
            admitted = false;
            methodsWithoutAdmission = tls.methodsWithoutAdmission(session);
            if (methodsWithoutAdmission.isEmpty()) {
                tlsFailed(refused);
            }
        }
    }

    private void tlsFailed(SSLException failure) {
        close(Handshakes.reason(failure), Handshakes.describe(failure));
    }

    // ------------------------------------------------------------ requests

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (closed || closeReason != null || !bytes.isReadable()) {
            bytes.release();
            return;
        }
        reading = true;
        shared.counters.bytesIn.add(bytes.readableBytes());
        timeouts.received(bytes.readableBytes(), shared.nanoTicker.getAsLong());
        framer.add(bytes);
        serve();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        reading = false;
        framer.trim();
        accountMemory();
        flush();
    }

    /** Starts buffered calls as far as the limits allow. */
    private void serve() {
        if (serving) {
            return;
        }
        serving = true;
        shedding = false;
        try {
            while (mayBegin() && framer.next()) {
                if (!shared.permits.take()) {
                    framer.putBack();
                    awaitPermit();
                    break;
                }
                callsInFlight++;
                begin(framer.message());
                framer.consumed();
                timeouts.messageTaken();
                batch.flushFull();
            }
        } catch (BrokenStream broken) {
            rejectStream(broken);
        } finally {
            serving = false;
        }
        accountMemory();
        updateReading();
    }

    private boolean mayBegin() {
        return !closed
                && closeReason == null
                && !draining
                && !awaitingPermit
                && callsInFlight + responses.parked() < shared.limits.callsInFlightPerConnectionMax()
                && responses.deferred() == 0
                && channel.isWritable();
    }

    private void updateReading() {
        boolean read = mayBegin();
        if (channel.config().isAutoRead() != read) {
            timeouts.readingChanged(read, shared.nanoTicker.getAsLong());
            backlog.readingChanged(read);
            channel.config().setAutoRead(read);
        }
    }

    private void awaitPermit() {
        awaitingPermit = true;
        shared.permits.await(() -> execute(() -> {
            awaitingPermit = false;
            serve();
            flushLater();
            shared.permits.passOn();
        }));
    }

    private void accountMemory() {
        long held = framer.partialBytes() > UNCOUNTED_BYTES ? framer.heldBytes() : 0;
        long change = held - heldBytes;
        if (change == 0) {
            return;
        }
        heldBytes = held;
        if (shared.counters.inboundBytes.addAndGet(change) > shared.limits.inboundBytesMax() && change > 0) {
            close(
                    CloseReason.INBOUND_LIMIT,
                    "partly received messages use more than " + shared.limits.inboundBytesMax() + " bytes");
        }
    }

    private void begin(ByteBuf message) throws BrokenStream {
        BufferProtocol protocol = shared.protocol(form().compact());
        int requestBytes = message.readableBytes();
        protocol.readFrom(message);
        CallInFlight call = readHeader(protocol);
        if (!admitted && !methodsWithoutAdmission.contains(call.method)) {
            throw broken("the peer's certificate allows only the methods " + methodsWithoutAdmission);
        }
        // Reading the clock is a tenth of the cost of shedding a call, and shedding a whole buffer takes under a
        // millisecond.
        begunNanos = shedding ? begunNanos : shared.nanoTicker.getAsLong();
        call.begunNanos = begunNanos;
        shared.counters.calls.increment();
        shedding = isShed(call) || lacksMemory(call, requestBytes);
        if (shedding) {
            protocol.done();
            return;
        }
        RpcService.Method<?, ?> method = shared.service.method(call.method);
        if (method == null) {
            shared.counters.unknownMethods.increment();
            finish(
                    call,
                    new TApplicationException(TApplicationException.UNKNOWN_METHOD, "unknown method " + call.method));
        } else {
            invoke(method, call, protocol);
        }
    }

    private boolean isShed(CallInFlight call) {
        long nowNanos = call.begunNanos;
        Optional<? extends TSerializable> rejection =
                shared.admission(channel.eventLoop()).reject(call.method, nowNanos - backlog.sinceNanos(), nowNanos);
        rejection.ifPresent(response -> finish(call, response));
        return rejection.isPresent();
    }

    private boolean lacksMemory(CallInFlight call, int requestBytes) {
        if (requestBytes <= RequestMemory.UNCOUNTED_BYTES) {
            return false;
        }
        Optional<? extends TSerializable> rejection =
                shared.admission(channel.eventLoop()).outOfMemoryResponse(call.method);
        if (rejection.isEmpty()) {
            return false;
        }
        if (shared.requestMemory.reserve(requestBytes)) {
            call.reservedBytes = requestBytes;
            return false;
        }
        finish(call, rejection.get());
        return true;
    }

    private CallInFlight readHeader(BufferProtocol protocol) throws BrokenStream {
        try {
            TMessage head = protocol.readMessageBegin();
            if (head.type == TMessageType.CALL || head.type == TMessageType.ONEWAY) {
                return new CallInFlight(method(head), head.seqid, head.type == TMessageType.ONEWAY);
            }
            throw broken("unexpected message type " + head.type);
        } catch (TException e) {
            throw broken(String.valueOf(e.getMessage()));
        }
    }

    /** Strips the service name that a multiplexed client sends. As with a stock server, the response has none. */
    private static String method(TMessage head) {
        return head.name.substring(head.name.lastIndexOf(':') + 1);
    }

    private BrokenStream broken(String why) {
        callsInFlight--;
        shared.permits.release();
        return new BrokenStream(CloseReason.PROTOCOL_ERROR, why);
    }

    private <A extends TBase<?, ?>, R extends TBase<?, ?>> void invoke(
            RpcService.Method<A, R> method, CallInFlight call, BufferProtocol protocol) {
        A arguments = method.newArguments().get();
        try {
            arguments.read(protocol);
            protocol.checkEnd("arguments");
        } catch (TException | RuntimeException e) {
            // Generated code also throws unchecked exceptions on malformed input.
            shared.counters.protocolErrors.increment();
            finish(
                    call,
                    new TApplicationException(
                            TApplicationException.PROTOCOL_ERROR, call.method + ": " + withoutStruct(e)));
            return;
        } catch (Error e) {
            fail(call, e); // possibly out of memory; the call must still end
            return;
        } finally {
            protocol.done();
        }
        CompletionStage<R> stage;
        try {
            stage = method.handler()
                    .handle(
                            arguments,
                            new RpcCall(
                                    channel.remoteAddress(),
                                    timeouts.lastReadNanos(),
                                    peerName,
                                    shared.counters.connections.get()));
        } catch (RuntimeException | Error e) {
            fail(call, e);
            return;
        }
        if (stage instanceof CompletableFuture<R> future && future.isDone() && !future.isCompletedExceptionally()) {
            finish(call, future.join());
            return;
        }
        responses.enqueue(call);
        shared.admission(channel.eventLoop()).onWait(call.method);
        call.waits = true;
        stage.whenComplete((result, failure) -> complete(call, result, failure));
    }

    /**
     * Strips the struct dump that generated code appends for a missing field. It would leak the caller's token into
     * logs.
     */
    private static String withoutStruct(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        int struct = message.indexOf(" Struct:");
        return struct < 0 ? message : message.substring(0, struct);
    }

    // ------------------------------------------------------------ responses

    /** Accepts the result of a call. May run on any thread. */
    private void complete(CallInFlight call, @Nullable TSerializable result, @Nullable Throwable failure) {
        if (result == null) {
            call.reply = failure(call, failure == null ? new NullPointerException("no result") : failure);
        } else {
            call.reply = result;
        }
        if (channel.eventLoop().inEventLoop() && !serving) {
            callEnded(call);
            advance(call);
            afterResponses();
            return;
        }
        completed.add(call);
        if (completedScheduled.compareAndSet(false, true)) {
            execute(this::respondToCompleted);
        }
    }

    private void respondToCompleted() {
        completedScheduled.set(false);
        CallInFlight call = completed.poll();
        while (call != null) {
            callEnded(call);
            advance(call);
            call = completed.poll();
        }
        afterResponses();
    }

    private void afterResponses() {
        if (closed) {
            return;
        }
        serve();
        flushLater();
        closeIfDrained();
    }

    private void fail(CallInFlight call, Throwable failure) {
        finish(call, failure(call, failure));
    }

    private TApplicationException failure(CallInFlight call, Throwable failure) {
        shared.counters.handlerFailures.increment();
        shared.logFailure(call.method, failure);
        return new TApplicationException(TApplicationException.INTERNAL_ERROR, call.method + " failed");
    }

    /** Responds to a call that completed immediately. */
    private void finish(CallInFlight call, TSerializable reply) {
        callEnded(call);
        if (!closed) {
            responses.finish(call, reply);
        }
    }

    private void callEnded(CallInFlight call) {
        callsInFlight--;
        shared.permits.release();
        if (call.reservedBytes > 0) {
            shared.requestMemory.release(call.reservedBytes);
        }
        long nowNanos = call.waits ? shared.nanoTicker.getAsLong() : call.begunNanos;
        timeouts.callEnded(nowNanos);
        if (call.waits) {
            shared.admission(channel.eventLoop()).onComplete(call.method, nowNanos - call.begunNanos);
        }
    }

    private void advance(CallInFlight call) {
        if (!closed) {
            responses.advance(call);
        }
    }

    private void flush() {
        batch.flush();
        closeIfDrained();
    }

    /** Flushes after the current read, or else after the tasks already queued on the loop. */
    private void flushLater() {
        if (!reading && !flushScheduled && !batch.isEmpty()) {
            flushScheduled = true;
            execute(() -> {
                flushScheduled = false;
                if (!closed) {
                    flush();
                }
            });
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        timeouts.writabilityChanged(channel.isWritable(), shared.nanoTicker.getAsLong());
        if (closed) {
            return;
        }
        if (channel.isWritable()) {
            responses.resume();
            serve();
            flushLater();
            closeIfDrained();
        } else {
            updateReading();
        }
    }

    // ------------------------------------------------------------ closing

    /** Closes a connection with an invalid stream, first sending an error response if the call's header is readable. */
    private void rejectStream(BrokenStream broken) {
        ByteBuf rest = framer.rest();
        if (broken.reason() == CloseReason.NOT_THRIFT && rest != null && HttpReferral.isRequest(rest)) {
            rejectHttp(rest, broken.reason());
            return;
        }
        if (broken.reason() == CloseReason.PROTOCOL_ERROR && framer.hasHeader() && rest != null) {
            BufferProtocol protocol = shared.protocol(form().compact());
            protocol.readFrom(rest);
            try {
                TMessage head = protocol.readMessageBegin();
                if (head.type == TMessageType.CALL) {
                    shared.counters.protocolErrors.increment();
                    batch.add(
                            new CallInFlight(method(head), head.seqid, false),
                            new TApplicationException(TApplicationException.PROTOCOL_ERROR, broken.getMessage()),
                            form());
                }
            } catch (TException e) {
                // The header is invalid too, so there is no call to respond to.
                shared.logClose(broken.reason(), peer(), String.valueOf(e.getMessage()));
            } finally {
                protocol.done();
            }
        }
        close(broken.reason(), String.valueOf(broken.getMessage()));
    }

    /** Responds to an HTTP request with status 400, and closes. */
    void rejectHttp(ByteBuf request, CloseReason reason) {
        closeReason = reason;
        shared.logClose(reason, peer(), "an HTTP request");
        channel.config().setAutoRead(false);
        channel.writeAndFlush(HttpReferral.response(request, httpAdvice.get()));
        channel.eventLoop().schedule(() -> channel.close(), HttpReferral.LINGER.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Closes the connection after writing the responses that are ready. */
    void close(CloseReason reason, String why) {
        if (closed || closeReason != null) {
            return;
        }
        closeReason = reason;
        if (reason != CloseReason.SERVER_CLOSED && reason != CloseReason.IDLE) {
            shared.logClose(reason, peer(), why);
        }
        batch.write();
        channel.config().setAutoRead(false);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        if (reason == CloseReason.STALLED_READER || !admitted) {
            channel.close();
        }
    }

    /** Stops starting calls, and closes once the calls in flight have been answered. */
    void drain() {
        draining = true;
        updateReading();
        flushLater();
        closeIfDrained();
    }

    private void closeIfDrained() {
        if (draining && callsInFlight == 0 && responses.isEmpty()) {
            close(CloseReason.SERVER_CLOSED, "server closed");
        }
    }

    /** Closes the connection if one of its timeouts has expired. */
    void checkTime(long nowNanos) {
        if (closed || closeReason != null) {
            if (!closed && timeouts.closingSince(nowNanos)) {
                channel.close();
            }
            return;
        }
        long backlogBytes = channel.isWritable() ? 0 : UnsentResponses.backlogBytes(channel);
        CloseReason due = timeouts.due(
                nowNanos,
                callsInFlight + responses.deferred() + responses.parked(),
                framer.partialBytes(),
                channel.isWritable(),
                backlogBytes);
        if (due != null) {
            close(due, "timed out");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (closed) {
            return;
        }
        closed = true;
        shared.counters.closed(closeReason == null ? CloseReason.PEER : closeReason);
        shared.counters.inboundBytes.addAndGet(-heldBytes);
        heldBytes = 0;
        framer.release();
        responses.clear();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        SSLException broken = Handshakes.failure(cause);
        if (broken != null) {
            tlsFailed(broken);
            channel.close();
            return;
        }
        if (!(cause instanceof java.io.IOException)) {
            shared.logFailure("connection from " + peer(), cause);
        }
        if (closeReason == null) {
            closeReason = CloseReason.NETWORK_ERROR;
        }
        channel.close();
    }

    private WireForm form() {
        return framer.form().orElseThrow();
    }

    private String peer() {
        return Addresses.format(channel.remoteAddress());
    }

    private void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            // The event loops have stopped, which closed the connection.
            shared.logClose(CloseReason.SERVER_CLOSED, peer(), "event loops stopped");
        }
    }
}
