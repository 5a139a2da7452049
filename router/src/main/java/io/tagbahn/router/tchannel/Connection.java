// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.tagbahn.model.HostPort;
import io.tagbahn.net.Addresses;
import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Frame;
import io.tagbahn.router.tchannel.codec.FrameDecoder;
import io.tagbahn.router.tchannel.codec.FrameWriter;
import io.tagbahn.router.tchannel.codec.ProtocolViolation;
import io.tagbahn.router.tchannel.codec.Tracing;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One TChannel connection, accepted or dialled: the handshake, the calls in both directions, and flow control. Confined
 * to the event loop.
 *
 * <p>TChannel multiplexes calls and has no flow control per call. Reading therefore pauses only while every call on the
 * connection waits for a slow reader. Otherwise frames are buffered, and at the limit the slow reader loses its calls.
 */
final class Connection extends SimpleChannelInboundHandler<Frame> {

    private static final Logger log = LoggerFactory.getLogger(Connection.class);

    private static final String HOST_PORT = "host_port";
    private static final String PROCESS_NAME = "process_name";
    private static final String ROUTER_PROCESS = "tagbahn-router";
    private static final String DRAINING = "draining:";
    private static final int HOST_PORT_CHARS_MAX = 300;
    private static final int INIT_ID = 1;
    private static final int ABANDONED_MAX = 1024;
    private static final Duration RESUME_POLL = Duration.ofMillis(5);

    /** What a queued write costs beyond its bytes. */
    private static final int WRITE_OVERHEAD_BYTES = 256;

    private final Connections connections;
    private final TChannelConfig.Limits limits;
    private final Channel channel;
    private final FrameDecoder decoder;
    private final boolean dialled;
    private final CompletableFuture<Connection> ready;
    private final long openedNanos;

    private final Map<Integer, IncomingCall> incoming = new HashMap<>();
    private final Map<Integer, Attempt> outgoing = new HashMap<>();
    /** Calls that ended before their request did, oldest first. Their remaining frames are dropped. */
    private final Set<Integer> abandoned = new LinkedHashSet<>();

    private String hostPort;
    private boolean identified;
    private boolean remoteDraining;
    private boolean paused;
    private boolean closed;
    private int lastId = INIT_ID;

    private long unsentBytes;
    private long heldBytes;
    private int partialFrameBytes;
    private long writeProgressNanos;
    private long readProgressNanos;

    /**
     * @param instance the address that the router dialled, or null for an accepted connection
     * @param ready completed by the handshake
     */
    Connection(
            Connections connections,
            Channel channel,
            FrameDecoder decoder,
            @Nullable HostPort instance,
            CompletableFuture<Connection> ready) {
        this.connections = connections;
        this.limits = connections.limits();
        this.channel = channel;
        this.decoder = decoder;
        this.dialled = instance != null;
        this.hostPort = instance == null ? "" : instance.toString();
        this.ready = ready;
        this.openedNanos = connections.nowNanos();
    }

    // ------------------------------------------------------------ handshake

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (dialled) {
            write(new Frame.Init(INIT_ID, false, initHeaders()));
        }
    }

    private Map<String, String> initHeaders() {
        return Map.of(
                HOST_PORT,
                connections.ownHostPort(channel),
                PROCESS_NAME,
                ROUTER_PROCESS,
                "tchannel_language",
                "java",
                "tchannel_language_version",
                Runtime.version().toString(),
                "tchannel_version",
                "tagbahn");
    }

    private void onInit(Frame.Init init) {
        if (identified || init.response() != dialled) {
            throw new ProtocolViolation("unexpected init frame");
        }
        String claimed = init.headers().get(HOST_PORT);
        String process = init.headers().get(PROCESS_NAME);
        if (claimed == null || process == null || claimed.length() > HOST_PORT_CHARS_MAX) {
            throw new ProtocolViolation("an init frame needs the headers process_name and host_port (at most "
                    + HOST_PORT_CHARS_MAX + " characters)");
        }
        if (dialled && process.equals(ROUTER_PROCESS)) {
            throw new ProtocolViolation("a router is registered as an instance; calls to it would loop");
        }
        if (!dialled) {
            hostPort = claimed;
            write(new Frame.Init(init.id(), true, initHeaders()));
        }
        identified = true;
        ready.complete(this);
    }

    // ------------------------------------------------------------ reading

    @Override
    protected void channelRead0(ChannelHandlerContext context, Frame frame) {
        if (closed) {
            return;
        }
        readProgressNanos = connections.nowNanos();
        if (!identified && !(frame instanceof Frame.Init || frame instanceof Frame.Failure)) {
            throw new ProtocolViolation("expected an init frame");
        }
        switch (frame) {
            case Frame.Init init -> onInit(init);
            case Frame.Failure failure -> onFailure(failure);
            case Frame.CallRequest request -> onRequest(request);
            case Frame.Continuation part when !part.response() -> onRequestContinued(part);
            case Frame.Part part -> {
                Attempt attempt = outgoing.get(part.id());
                if (attempt != null) { // otherwise the response is late
                    attempt.onResponse(part);
                }
            }
            case Frame.Ping ping -> {
                if (!ping.response()) {
                    write(new Frame.Ping(ping.id(), true));
                }
            }
            case Frame.Cancel cancel -> {
                IncomingCall call = incoming.get(cancel.id());
                if (call != null) {
                    call.fail(ErrorCode.CANCELLED, "the caller cancelled the call");
                }
            }
            case Frame.Claim _ -> {} // The router takes no part in backup requests.
        }
    }

    private void onRequest(Frame.CallRequest request) {
        if (incoming.containsKey(request.id())) {
            throw new ProtocolViolation("id " + Integer.toUnsignedString(request.id()) + " is already in use");
        }
        abandoned.remove(request.id());
        IncomingCall call = connections.newCall(this, request);
        incoming.put(request.id(), call);
        if (dialled && !connections.config().admits(source())) {
            call.fail(ErrorCode.DECLINED, source().getHostAddress() + " is outside the networks of --tchannel-allow");
        } else if (connections.isDraining()) {
            call.fail(ErrorCode.DECLINED, "the router is shutting down; use another router");
        } else if (incoming.size() > limits.callsMax()) {
            call.fail(ErrorCode.BUSY, "this connection has its maximum of " + limits.callsMax() + " calls in flight");
        } else {
            call.start(request);
        }
    }

    private void onRequestContinued(Frame.Continuation part) {
        IncomingCall call = incoming.get(part.id());
        if (call != null) {
            call.receive(part);
        } else if (!abandoned.contains(part.id())) {
            throw new ProtocolViolation("continuation of unknown call " + Integer.toUnsignedString(part.id()));
        } else if (!part.fragment().more()) {
            abandoned.remove(part.id());
        }
    }

    private void onFailure(Frame.Failure failure) {
        if (!identified || failure.code() == ErrorCode.FATAL) {
            connections.logClose(channel, "it sent a fatal error: " + failure.message());
            close();
        } else if (failure.id() == Frame.CONNECTION_ID) {
            remoteDraining |= failure.message().startsWith(DRAINING);
        } else {
            Attempt attempt = outgoing.get(failure.id());
            if (attempt != null) {
                attempt.onFailure(failure);
            }
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (closed) {
            return;
        }
        if (partialFrameBytes == 0) {
            readProgressNanos = connections.nowNanos();
        }
        int deltaBytes = decoder.pendingBytes() - partialFrameBytes;
        partialFrameBytes += deltaBytes;
        account(deltaBytes);
        if (!paused) {
            applyBackpressure();
        }
    }

    private void applyBackpressure() {
        boolean wasPaused = paused;
        paused = !closed
                && !(incoming.isEmpty() && outgoing.isEmpty())
                && incoming.values().stream().allMatch(IncomingCall::isCongested)
                && outgoing.values().stream().allMatch(Attempt::isCallerCongested);
        if (paused) {
            connections.loop().after(RESUME_POLL, this::applyBackpressure);
        }
        if (paused != wasPaused) {
            readProgressNanos = connections.nowNanos();
            channel.config().setAutoRead(!paused);
        }
    }

    // ------------------------------------------------------------ writing

    /** Queues a frame. Closes the connection instead if the other side has left too much unread. */
    void write(Frame frame) {
        if (closed) {
            return;
        }
        if (unsentBytes > limits.bufferBytesMax()) {
            abort("more than " + limits.bufferBytesMax() + " bytes are waiting to be read");
            return;
        }
        ByteBuf bytes = encode(frame);
        int cost = bytes.capacity() + WRITE_OVERHEAD_BYTES;
        if (unsentBytes == 0) {
            writeProgressNanos = connections.nowNanos();
        }
        unsentBytes += cost;
        account(cost);
        channel.writeAndFlush(bytes).addListener(written -> {
            unsentBytes -= cost;
            writeProgressNanos = connections.nowNanos();
            account(-cost);
        });
    }

    private ByteBuf encode(Frame frame) {
        ByteBuf bytes = frame instanceof Frame.Part part
                ? channel.alloc().ioBuffer(FrameWriter.size(part))
                : channel.alloc().ioBuffer();
        FrameWriter.write(frame, bytes);
        return bytes;
    }

    void announceDrain() {
        if (identified) {
            String message = DRAINING + " the router is shutting down";
            write(new Frame.Failure(Frame.CONNECTION_ID, ErrorCode.DECLINED, Tracing.NONE, message));
        }
    }

    // ------------------------------------------------------------ calls

    /** Adds an outgoing call and returns its id. */
    int attach(Attempt attempt) {
        do {
            lastId = lastId == Integer.MAX_VALUE ? INIT_ID + 1 : lastId + 1;
        } while (outgoing.putIfAbsent(lastId, attempt) != null);
        return lastId;
    }

    void detach(int id, Attempt attempt) {
        outgoing.remove(id, attempt);
    }

    /** Removes an incoming call that has ended. */
    void ended(int id, boolean requestComplete) {
        incoming.remove(id);
        if (!requestComplete && abandoned.add(id) && abandoned.size() > ABANDONED_MAX) {
            abandoned.remove(abandoned.iterator().next());
        }
    }

    /** Records a change in the bytes that this connection's incoming calls hold. */
    void hold(long deltaBytes) {
        heldBytes += deltaBytes;
        account(deltaBytes);
    }

    private void account(long deltaBytes) {
        if (!closed) {
            connections.buffered(deltaBytes);
        }
    }

    // ------------------------------------------------------------ closing

    void closeIfStalled() {
        long startedBeforeNanos = connections.nowNanos() - limits.stallTimeout().toNanos();
        if (!identified && openedNanos - startedBeforeNanos < 0) {
            stalled("no handshake");
        } else if (partialFrameBytes > 0 && !paused && readProgressNanos - startedBeforeNanos < 0) {
            stalled("a frame was not completed");
        } else if (unsentBytes > 0 && writeProgressNanos - startedBeforeNanos < 0) {
            stalled("nothing was read");
        }
    }

    private void stalled(String what) {
        abort(what + " within " + limits.stallTimeout().toMillis() + " ms");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof ProtocolViolation) {
            abort(Causes.reason(cause));
        } else if (cause instanceof IOException) {
            close();
        } else {
            log.error("TChannel connection with {} failed", Addresses.format(channel.remoteAddress()), cause);
            abort("internal error");
        }
    }

    /** Sends a fatal error, if the other side still reads, and closes the connection. */
    void abort(String reason) {
        if (closed) {
            return;
        }
        connections.logClose(channel, reason);
        stopAccounting();
        ready.completeExceptionally(new IOException(reason));
        Frame fatal = new Frame.Failure(Frame.CONNECTION_ID, ErrorCode.FATAL, Tracing.NONE, reason);
        channel.writeAndFlush(encode(fatal)).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        close();
    }

    private void close() {
        stopAccounting();
        close(channel);
    }

    static void close(Channel channel) {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    private void stopAccounting() {
        account(-bufferedBytes());
        closed = true;
    }

    /** Ends everything that was in flight when the channel closed. */
    void closed() {
        stopAccounting();
        ready.completeExceptionally(new IOException("the connection closed during the handshake"));
        List.copyOf(incoming.values()).forEach(IncomingCall::onCallerGone);
        List.copyOf(outgoing.values()).forEach(Attempt::onConnectionLost);
    }

    // ------------------------------------------------------------ state

    Connections connections() {
        return connections;
    }

    CompletionStage<Connection> ready() {
        return ready;
    }

    InetAddress source() {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    /** Returns the other side's listening address: the one that was dialled, or else the one that it claims. */
    String hostPort() {
        return hostPort;
    }

    boolean isIdentified() {
        return identified;
    }

    boolean isOpen() {
        return !closed && channel.isActive();
    }

    boolean isRemoteDraining() {
        return remoteDraining;
    }

    boolean isIdle() {
        return incoming.isEmpty() && unsentBytes == 0;
    }

    /** Returns whether senders to this connection should pause. */
    boolean isCongested() {
        return unsentBytes > limits.congestedBytes();
    }

    /** Returns whether this connection takes no more frames of requests. */
    boolean isFull() {
        return unsentBytes > limits.fullBytes();
    }

    long heldBytes() {
        return heldBytes;
    }

    long bufferedBytes() {
        return closed ? 0 : unsentBytes + heldBytes + partialFrameBytes;
    }
}
