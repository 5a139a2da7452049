// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import io.tagbahn.net.HostLookup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Opens the channels of one {@link ClientConnection}, in rounds that try each address of the server once. Confined to one event loop.
 *
 * <p>A round waits for a TLS handshake only for a limited time, but the handshake goes on, and the next round waits for the same one. A
 * server that is short of CPU would otherwise spend it all on handshakes that its clients have abandoned.
 */
// Channel failures reach the handlers, so the returned futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class Connector {

    /** The time that a server allows for a handshake by default. */
    private static final Duration HANDSHAKE_TIMEOUT_MIN = Duration.ofSeconds(10);

    private final RpcClient client;
    private final EventLoop loop;
    private final HostLookup hostLookup;
    private final Consumer<Channel> onOpened;
    private final Consumer<Throwable> onFailed;
    private final ServerAddresses addresses = new ServerAddresses();
    private final Map<InetSocketAddress, Attempt> attempts = new HashMap<>();

    /** The name lookup of the running round, or null between rounds. */
    private @Nullable Future<?> round;

    private @Nullable Attempt awaited;

    /**
     * @param onOpened receives an authenticated channel, possibly after its round has failed
     * @param onFailed receives the last failure of a round
     */
    Connector(
            RpcClient client,
            EventLoop loop,
            HostLookup hostLookup,
            Consumer<Channel> onOpened,
            Consumer<Throwable> onFailed) {
        this.client = client;
        this.loop = loop;
        this.hostLookup = hostLookup;
        this.onOpened = onOpened;
        this.onFailed = onFailed;
    }

    boolean isConnecting() {
        return round != null;
    }

    void startRound() {
        Future<List<InetSocketAddress>> resolved = hostLookup.getResolver(loop).resolveAll(client.address());
        round = resolved;
        resolved.addListener(done -> {
            if (!resolved.equals(round)) {
                return;
            }
            if (resolved.isSuccess()) {
                List<InetSocketAddress> rotated = new ArrayList<>(resolved.getNow());
                Collections.rotate(rotated, -client.addressesSkipped);
                addresses.startRound(rotated);
                tryNextAddress();
            } else {
                failRound(resolved.cause());
            }
        });
    }

    /** Makes later rounds try the address of this open channel last. */
    void fellSilent(Channel channel) {
        addresses.failed((InetSocketAddress) channel.remoteAddress());
    }

    /** Ends the round, and closes the channels that are not open yet. */
    void cancel() {
        round = null;
        awaited = null;
        List<Attempt> cancelled = List.copyOf(attempts.values());
        attempts.clear();
        cancelled.forEach(Attempt::close);
    }

    private void tryNextAddress() {
        Attempt attempt = attempts.computeIfAbsent(addresses.next(), Attempt::new);
        awaited = attempt;
        if (attempt.channel == null) {
            attempt.connect();
        } else {
            attempt.awaitHandshake();
        }
    }

    private void stopWaitingFor(Attempt attempt, Throwable cause) {
        if (attempt != awaited) {
            return;
        }
        awaited = null;
        addresses.failed(attempt.address);
        if (addresses.hasNext()) {
            tryNextAddress();
        } else {
            failRound(cause);
        }
    }

    private void failRound(Throwable cause) {
        round = null;
        onFailed.accept(cause);
    }

    /** Handles the events of one channel until it is open. */
    private final class Attempt extends ChannelInboundHandlerAdapter {

        private final InetSocketAddress address;
        private @Nullable Channel channel;

        Attempt(InetSocketAddress address) {
            this.address = address;
        }

        void connect() {
            RpcClientConfig config = client.config();
            Duration timeout = config.connectTimeout();
            Duration handshakeTimeout = Collections.max(List.of(timeout, client.handshakeWait, HANDSHAKE_TIMEOUT_MIN));
            ChannelFuture connected = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .disableResolver()
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                    .option(ChannelOption.TCP_NODELAY, true)
                    .option(
                            ChannelOption.WRITE_BUFFER_WATER_MARK,
                            new WriteBufferWaterMark(config.outboundBytesMax() / 2, config.outboundBytesMax()))
                    .handler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel opening) {
                            channel = opening;
                            client.tls()
                                    .ifPresent(tls -> opening.pipeline()
                                            .addLast("tls", Handshakes.handler(tls, handshakeTimeout)));
                            opening.pipeline().addLast(Attempt.this);
                        }
                    })
                    .connect(address);
            connected.addListener(done -> {
                if (done.isSuccess()) {
                    return;
                }
                if (loop.inEventLoop()) {
                    failed(done.cause());
                } else {
                    // Netty reports on its global executor if it cannot create the socket.
                    loop.execute(() -> failed(done.cause()));
                }
            });
        }

        void awaitHandshake() {
            Duration wait = addresses.hasNext() ? client.config().connectTimeout() : client.handshakeWait;
            long millis = wait.toMillis();
            loop.schedule(
                    () -> stopWaitingFor(
                            this,
                            new SSLException("handshake timed out after " + millis + "ms", new TimeoutException())),
                    millis,
                    TimeUnit.MILLISECONDS);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (client.tls().isEmpty()) {
                opened(context);
            } else {
                awaitHandshake();
            }
        }

        /** A TLS connection is open only after authentication. No call counts as sent before that. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
                return;
            }
            Throwable failure = handshake.cause();
            if (failure == null) {
                try {
                    SslHandler handler = context.pipeline().get(SslHandler.class);
                    client.tls().orElseThrow().admit(handler.engine().getSession());
                    opened(context);
                    return;
                } catch (SSLException refused) {
                    failure = refused;
                }
            }
            failed(
                    failure instanceof SSLException tls
                            ? new SSLException(Handshakes.describe(tls), tls)
                            : new SSLException(
                                    "connection closed during the TLS handshake; is the port plaintext?", failure));
        }

        /** Closing the channel fails its handshake, which is reported as an event. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof IOException || Handshakes.failure(cause) != null) {
                close();
            } else {
                failed(cause);
            }
        }

        private void opened(ChannelHandlerContext context) {
            if (attempts.remove(address, this)) {
                cancel();
                context.pipeline().remove(this);
                onOpened.accept(context.channel());
            }
        }

        /** Both the socket and the TLS handshake may report the same failure. */
        private void failed(Throwable cause) {
            attempts.remove(address, this);
            stopWaitingFor(this, cause);
            close();
        }

        void close() {
            if (channel != null) {
                channel.close();
            }
        }
    }
}
