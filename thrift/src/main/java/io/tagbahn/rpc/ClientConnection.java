// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unreachable;
import io.tagbahn.net.HostLookup;
import io.tagbahn.rpc.PendingCall.Turn;
import io.tagbahn.rpc.codec.BufferProtocol;
import io.tagbahn.rpc.codec.MessageLimits;
import io.tagbahn.text.Causes;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection. Connects when there is a call to send, and reconnects after a loss.
 *
 * <p>Confined to one event loop. Calls arrive through a queue that {@link RpcClient} bounds.
 */
// Channel failures reach the handlers, so the returned futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientConnection {

    private static final Logger log = LoggerFactory.getLogger(RpcClient.class);
    private static final int BATCH_BYTES = 1 << 16;
    private static final int BATCH_BYTES_FIRST = 512;
    private static final int HTTP_MAGIC = 0x48545450; // "HTTP" in ASCII

    private final RpcClient client;
    private final EventLoop loop;
    private final WireForm form;
    private final MessageLimits limits;
    private final BufferProtocol protocol;
    private final Deadlines deadlines;
    private final Connector connector;
    private final int inFlightMax;
    final Consumer<PendingCall<?>> expiry = this::expire;
    private final Queue<PendingCall<?>> submitted = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();

    private final WaitingCalls waiting = new WaitingCalls();

    /** Not Netty's IntObjectHashMap: with consecutive keys, each removal there scans all remaining entries. */
    private final Map<Integer, PendingCall<?>> inFlight = new HashMap<>();

    private @Nullable Channel channel;
    private boolean backingOff;

    /** Whether the channel is unencrypted and leads beyond loopback. */
    private boolean exposed;

    private int failedAttempts;
    private int lastSequenceId;
    private boolean reading;
    private boolean closed;
    /** Number of reads on this connection and its predecessors. */
    private long reads;
    /** Write time of the first call that has timed out since the last read. */
    private long silentFromNanos;

    private boolean silent;
    /** Why the last connection attempt failed; null if it succeeded or there was none. */
    private @Nullable Throwable lastFailure;

    ClientConnection(RpcClient client, Deadlines deadlines, HostLookup hostLookup) {
        this.client = client;
        this.deadlines = deadlines;
        loop = deadlines.loop();
        connector = new Connector(client, loop, hostLookup, this::opened, this::connectFailed);
        inFlightMax = client.config().callsInFlightMax();
        form = client.config().form();
        limits = client.config().message();
        protocol = BufferProtocol.of(form.compact(), limits);
    }

    // ------------------------------------------------------------ calls

    /** Submits a call. Thread-safe. */
    void submit(PendingCall<?> call) {
        submitted.add(call);
        if (drainScheduled.compareAndSet(false, true) && !(reading && loop.inEventLoop())) {
            execute(this::drain);
        }
    }

    private void drain() {
        drainScheduled.set(false);
        PendingCall<?> call = submitted.poll();
        while (call != null) {
            if (closed) {
                fail(call, new Unreachable("client of " + client.target() + " is closed"));
            } else {
                deadlines.add(call);
                if (call.turn == Turn.FIRST) {
                    waiting.addFirst(call);
                } else {
                    waiting.add(call);
                }
            }
            call = submitted.poll();
        }
        pump();
    }

    /** Writes waiting calls while the channel is writable and the limit on calls in flight allows. */
    private void pump() {
        if (waiting.isEmpty()) {
            return;
        }
        Channel open = channel;
        if (open == null) {
            connect();
            return;
        }
        Optional<RegistryException> refusal = exposed ? client.plaintextRefusal.get() : Optional.empty();
        if (refusal.isPresent()) {
            failWaiting(refusal.get());
            return;
        }
        long nowNanos = client.nanoTicker().getAsLong();
        ByteBuf batch = null;
        boolean any = false;
        PendingCall<?> call = waiting.first();
        while (call != null && open.isWritable() && (inFlight.size() < inFlightMax || call.turn == Turn.FIRST)) {
            waiting.remove(call);
            if (batch == null) {
                batch = open.alloc().directBuffer(BATCH_BYTES_FIRST);
            }
            write(batch, call, nowNanos);
            if (batch.readableBytes() >= BATCH_BYTES) {
                open.write(batch, open.voidPromise());
                batch = null;
                any = true;
            }
            call = waiting.first();
        }
        if (batch != null && batch.isReadable()) {
            open.write(batch, open.voidPromise());
            any = true;
        } else if (batch != null) {
            batch.release();
        }
        if (any) {
            open.flush();
        }
    }

    private void write(ByteBuf batch, PendingCall<?> call, long nowNanos) {
        if (call.isDone()) {
            // Cancelled before it was sent.
            deadlines.remove(call);
            call.end();
            return;
        }
        int start = batch.writerIndex();
        int sequenceId = nextSequenceId();
        try {
            if (form.framed()) {
                batch.writeInt(0);
            }
            protocol.writeTo(batch);
            protocol.writeMessageBegin(new TMessage(call.method, TMessageType.CALL, sequenceId));
            call.arguments.write(protocol);
            protocol.writeMessageEnd();
            if (form.framed()) {
                batch.setInt(start, batch.writerIndex() - start - 4);
            }
        } catch (TException | RuntimeException e) {
            batch.writerIndex(start);
            deadlines.remove(call);
            fail(call, new RegistryFault("cannot encode " + call.method + " request: " + e.getMessage(), e));
            return;
        } finally {
            protocol.done();
        }
        call.written = true;
        call.writtenNanos = nowNanos;
        call.readsBefore = reads;
        call.sequenceId = sequenceId;
        inFlight.put(sequenceId, call);
    }

    private int nextSequenceId() {
        do {
            lastSequenceId++;
        } while (inFlight.containsKey(lastSequenceId));
        return lastSequenceId;
    }

    // ------------------------------------------------------------ responses

    private void receive(ByteBuf message) throws BrokenStream {
        long decodedBytes = decodedBytes(message);
        protocol.readFrom(message);
        try {
            TMessage head;
            try {
                head = protocol.readMessageBegin();
            } catch (TException e) {
                throw new BrokenStream(CloseReason.PROTOCOL_ERROR, String.valueOf(e.getMessage()));
            }
            PendingCall<?> call = inFlight.remove(head.seqid);
            if (call == null) {
                // The call has already timed out.
                client.lateReplies.increment();
                return;
            }
            deadlines.remove(call);
            Optional<RegistryException> refusal = decodedBytes == 0
                    ? Optional.empty()
                    : client.responseGuard.flatMap(guard -> guard.refusal(call.method, decodedBytes));
            if (refusal.isPresent()) {
                fail(call, refusal.get());
            } else {
                receive(head, call);
            }
        } finally {
            protocol.done();
        }
    }

    /** Estimates the memory of a response that the {@link ResponseGuard} has to judge. Returns 0 for any other. */
    private long decodedBytes(ByteBuf message) {
        if (message.readableBytes() <= ResponseGuard.UNGUARDED_BYTES || client.responseGuard.isEmpty()) {
            return 0;
        }
        MessageScanner scanner = new MessageScanner(form.compact(), limits);
        try {
            scanner.scan(message);
        } catch (BrokenStream e) {
            log.debug("a response is invalid, so its decoding will fail: {}", e.getMessage());
        }
        return scanner.decodedBytes();
    }

    private <R extends TBase<?, ?>> void receive(TMessage head, PendingCall<R> call) throws BrokenStream {
        if (head.type == TMessageType.EXCEPTION) {
            fail(call, remoteFailure(call.method));
            return;
        }
        if (head.type != TMessageType.REPLY || !head.name.equals(call.method)) {
            String what =
                    "unexpected response to " + call.method + ": message type " + head.type + ", method " + head.name;
            fail(call, new RegistryFault(what));
            throw new BrokenStream(CloseReason.PROTOCOL_ERROR, what);
        }
        R result = call.newResult.get();
        try {
            result.read(protocol);
            protocol.checkEnd("result");
        } catch (TException | RuntimeException e) {
            fail(call, new RegistryFault("cannot decode " + call.method + " response: " + e.getMessage(), e));
            return;
        }
        call.end();
        call.complete(result);
    }

    private RegistryFault remoteFailure(String method) {
        try {
            TApplicationException failure = TApplicationException.readFrom(protocol);
            String message = method + " failed at " + client.target() + ": " + failure.getMessage()
                    + " (application exception " + failure.getType() + ")";
            return failure.getType() == TApplicationException.UNKNOWN_METHOD
                    ? RegistryFault.unknownMethod(message, failure)
                    : new RegistryFault(message, failure);
        } catch (TException | RuntimeException e) {
            return new RegistryFault("cannot decode " + method + " error response: " + e.getMessage(), e);
        }
    }

    private static void fail(PendingCall<?> call, RegistryException failure) {
        call.end();
        call.completeExceptionally(failure);
    }

    // ------------------------------------------------------------ deadlines

    /** Fails a call whose deadline has passed. */
    private void expire(PendingCall<?> call) {
        if (call.written) {
            inFlight.remove(call.sequenceId);
            String what = "timed out waiting for the " + call.method + " response from " + client.target();
            OutcomeUnknown failure = call.turn == Turn.DELAYED
                    ? new OutcomeUnknown(what, client.tooManyCalls(inFlightMax))
                    : new OutcomeUnknown(what);
            fail(call, failure.dueTo(ErrorCause.TIMEOUT));
            closeIfSilent(call);
            if (!waiting.isEmpty()) {
                execute(this::pump);
            }
        } else if (call.turn == Turn.DELAYED && channel != null) {
            waiting.remove(call);
            fail(call, client.tooManyCalls(inFlightMax));
        } else {
            waiting.remove(call);
            fail(
                    call,
                    unreachable("timed out waiting for a connection to " + client.target() + " for " + call.method)
                            .dueTo(ErrorCause.TIMEOUT));
        }
    }

    /**
     * Closes the connection if calls time out and nothing has been received for too long. The peer or a
     * middlebox may have dropped its state, and TCP would keep retransmitting for about 15 minutes.
     */
    private void closeIfSilent(PendingCall<?> expired) {
        Channel open = channel;
        if (open == null || !open.isOpen() || expired.readsBefore != reads) {
            return;
        }
        if (!silent) {
            silent = true;
            silentFromNanos = expired.writtenNanos;
        }
        long silentNanos = client.nanoTicker().getAsLong() - silentFromNanos;
        if (silentNanos >= client.silenceNanosMax()) {
            log.warn(
                    "closing connection to {}: nothing received for {} ms",
                    client.target(),
                    TimeUnit.NANOSECONDS.toMillis(silentNanos));
            connector.fellSilent(open);
            open.close();
        }
    }

    // ------------------------------------------------------------ connection

    private void connect() {
        if (connector.isConnecting() || closed) {
            return;
        }
        if (loop.isShuttingDown()) {
            failWaiting(new Unreachable("client of " + client.target() + " is closed"));
            return;
        }
        if (backingOff) {
            if (client.config().whileDisconnected() == RpcClientConfig.WhileDisconnected.FAIL) {
                failWaiting(unreachable("no connection to " + client.target()));
            }
            return;
        }
        connector.startRound();
    }

    private void opened(Channel opened) {
        opened.pipeline().addLast("rpc", new Inbound(opened));
        client.connectionsOpen.incrementAndGet();
        failedAttempts = 0;
        lastFailure = null;
        reads++; // calls written to an earlier connection must not count against this one
        silent = false;
        exposed = client.tls().isEmpty()
                && !(opened.remoteAddress() instanceof InetSocketAddress peer
                        && peer.getAddress().isLoopbackAddress());
        channel = opened;
        pump();
    }

    private void connectFailed(Throwable cause) {
        failedAttempts++;
        lastFailure = cause;
        if (client.config().whileDisconnected() == RpcClientConfig.WhileDisconnected.FAIL) {
            failWaiting(unreachable("cannot connect to " + client.target()));
        }
        backingOff = true;
        loop.schedule(
                () -> {
                    backingOff = false;
                    pump();
                },
                client.reconnectDelay(failedAttempts - 1).toNanos(),
                TimeUnit.NANOSECONDS);
    }

    /**
     * Includes the cause of the last failed connection attempt, which also applies to calls made before the next one.
     */
    private RegistryException unreachable(String what) {
        Throwable cause = lastFailure;
        if (cause == null) {
            return new Unreachable(what);
        }
        String why = cause instanceof SSLException failure ? Handshakes.describe(failure) : Causes.reason(cause);
        Unreachable error = new Unreachable(what + ": " + why, cause);
        if (RpcClient.isTimeout(cause)) {
            return error.dueTo(ErrorCause.TIMEOUT);
        }
        return Handshakes.isRejection(cause) ? error.dueTo(ErrorCause.TLS_REJECTED) : error;
    }

    private void failWaiting(RegistryException failure) {
        PendingCall<?> call = waiting.first();
        while (call != null) {
            waiting.remove(call);
            deadlines.remove(call);
            fail(call, failure);
            call = waiting.first();
        }
    }

    private static boolean startsWithHttp(ByteBuf bytes) {
        return bytes.readableBytes() >= Integer.BYTES && bytes.getInt(bytes.readerIndex()) == HTTP_MAGIC;
    }

    private void lost(String why, ErrorCause cause) {
        channel = null;
        client.connectionsLost.incrementAndGet();
        if (!closed) {
            client.lossListener.run();
        }
        List<PendingCall<?>> lost = new ArrayList<>(inFlight.values());
        inFlight.clear();
        for (PendingCall<?> call : lost) {
            deadlines.remove(call);
            fail(
                    call,
                    new OutcomeUnknown("connection to " + client.target() + " lost during " + call.method + why)
                            .dueTo(cause));
        }
        // Calls that were not sent yet use the next connection.
        pump();
    }

    /** Fails all calls and closes the connection. Runs on the loop. */
    private void shut() {
        closed = true;
        connector.cancel();
        drain();
        failWaiting(new Unreachable("client of " + client.target() + " is closed"));
        Channel open = channel;
        if (open != null) {
            lost("", ErrorCause.CONNECTION_LOST);
            open.close();
        }
    }

    boolean onLoop() {
        return loop.inEventLoop();
    }

    /** Closes asynchronously, then runs the task. */
    void close(Runnable done) {
        try {
            loop.execute(() -> {
                shut();
                done.run();
            });
        } catch (RejectedExecutionException e) {
            done.run();
        }
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            PendingCall<?> call = submitted.poll();
            while (call != null) {
                fail(call, new Unreachable("event loops are stopped", e));
                call = submitted.poll();
            }
        }
    }

    /** Handles the events of one open channel. */
    private final class Inbound extends ChannelInboundHandlerAdapter {

        private final Channel opened;
        private final MessageFramer framer;
        private boolean received;
        private String broken = "";
        private ErrorCause lossCause = ErrorCause.CONNECTION_LOST;

        Inbound(Channel opened) {
            this.opened = opened;
            framer = new MessageFramer(opened.alloc(), limits, form);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // compares identities
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (channel != opened) {
                bytes.release();
                return;
            }
            reading = true;
            reads++;
            silent = false;
            if (!received && startsWithHttp(bytes)) {
                bytes.release();
                broken = ": this is an HTTP port, not a Thrift port";
                lossCause = ErrorCause.HTTP_PORT;
                opened.close();
                return;
            }
            received = true;
            framer.add(bytes);
            try {
                while (channel == opened && framer.next()) {
                    receive(framer.message());
                    framer.consumed();
                }
            } catch (BrokenStream e) {
                log.warn("closing connection to {}: {}", client.target(), e.getMessage());
                opened.close();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            reading = false;
            framer.trim();
            drain();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (opened.isWritable()) {
                pump();
            }
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // compares identities
        public void channelInactive(ChannelHandlerContext context) {
            framer.release();
            client.connectionsOpen.decrementAndGet();
            if (channel == opened) {
                lost(broken, lossCause);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            SSLException failure = Handshakes.failure(cause);
            if (failure != null) {
                // Also covers the peer rejecting our certificate, which it can do only after our handshake has
                // finished.
                broken = ": " + Handshakes.describe(failure);
                if (Handshakes.isRejection(failure)) {
                    lossCause = ErrorCause.TLS_REJECTED;
                }
            } else if (!(cause instanceof java.io.IOException)) {
                log.warn("connection to {} failed", client.target(), cause);
            }
            opened.close();
        }
    }
}
