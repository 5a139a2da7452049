// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tagbahn.concurrent.Progress;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.server.health.ProbeResult;
import io.tagbahn.server.protocol.ProbeOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs network probes on a dedicated event loop. Each probe opens its own connection and closes it as soon as the
 * result is known.
 *
 * <p>Host names are resolved for every probe, and the address that is validated is the one that is connected to. A slow
 * resolver says nothing about the instance, so the check's timeout starts with the connection attempt.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the completion callbacks cannot fail
public final class NettyProber implements Prober, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(NettyProber.class);

    private static final Duration CLOSE_BOUND = Duration.ofSeconds(2);
    private static final int LOOKUP_THREADS_MAX = 2;
    private static final int LOOKUPS_WAITING_MAX = 256;
    private static final int LOOKUP_IDLE_SECONDS = 10;
    private static final int READ_BYTES_MAX = 4 << 10;

    private final ConnectFailures failures = new ConnectFailures();
    private final ProbeTargets targets;
    private final int inFlightMax;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final MultiThreadIoEventLoopGroup loop;
    private final ThreadPoolExecutor lookups;
    private final Resolver resolver;

    /** Resolves a host name. May block. */
    @FunctionalInterface
    interface Resolver {
        List<InetAddress> addresses(String name) throws UnknownHostException;
    }

    /**
     * @param inFlightMax maximum concurrent probes, including those requested by other nodes; further probes are
     *     skipped
     */
    public NettyProber(ProbeTargets targets, int inFlightMax) {
        this(targets, inFlightMax, name -> List.of(InetAddress.getAllByName(name)));
    }

    NettyProber(ProbeTargets targets, int inFlightMax, Resolver resolver) {
        this.resolver = resolver;
        this.targets = targets;
        this.inFlightMax = inFlightMax;
        this.loop =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("health", true), NioIoHandler.newFactory());
        this.lookups = new ThreadPoolExecutor(
                LOOKUP_THREADS_MAX,
                LOOKUP_THREADS_MAX,
                LOOKUP_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(LOOKUPS_WAITING_MAX),
                new DefaultThreadFactory("health-lookup", true));
        lookups.allowCoreThreadTimeOut(true);
    }

    /** Returns the progress of the event loop. */
    public Progress progress() {
        return Progress.ofExecutor("health", loop);
    }

    @Override
    public CompletionStage<ProbeResult> probe(Instance instance) {
        ProbeOptions options = ProbeOptions.of(instance);
        // Unless the registry runs on one machine, its loopback is not the registrant's, which stands for the instance.
        Host host = options.address()
                .filter(other -> targets.loopback() || !ProbeTargets.isLoopback(other))
                .orElse(instance.host());
        ProbeInFlight probe = new ProbeInFlight(instance, host, options);
        if (inFlight.incrementAndGet() > inFlightMax) {
            inFlight.decrementAndGet();
            probe.result.complete(ProbeResult.unknown("too many probes in flight"));
            return probe.result;
        }
        probe.result.whenComplete((found, error) -> inFlight.decrementAndGet());
        try {
            Optional<InetAddress> address = host.address();
            if (address.isPresent()) {
                connect(List.of(address.get()), probe);
            } else {
                Future<?> limit = limit(probe, () -> ProbeResult.unknown("host name resolution timed out"));
                lookups.execute(() -> lookUp(probe, limit));
            }
        } catch (RejectedExecutionException e) {
            probe.result.complete(
                    ProbeResult.unknown("too many pending host name resolutions, or the node is shutting down"));
        }
        return probe.result;
    }

    /** Completes the probe with the given result after its timeout, unless the returned timer is cancelled. */
    private Future<?> limit(ProbeInFlight probe, Supplier<ProbeResult> late) {
        Runnable end = () -> probe.result.complete(late.get());
        Future<?> timer = loop.schedule(end, probe.timeoutMillis, TimeUnit.MILLISECONDS);
        probe.result.whenComplete((found, error) -> timer.cancel(false));
        return timer;
    }

    private void lookUp(ProbeInFlight probe, Future<?> limit) {
        if (probe.result.isDone()) {
            return; // timed out while queued
        }
        try {
            List<InetAddress> found = resolver.addresses(probe.host);
            if (limit.cancel(false)) {
                connect(found, probe);
            }
        } catch (UnknownHostException e) {
            probe.result.complete(ConnectFailures.unresolved(e));
        } catch (RejectedExecutionException e) {
            probe.result.complete(ProbeResult.unknown("node is shutting down"));
        }
    }

    private void connect(List<InetAddress> addresses, ProbeInFlight probe) {
        String refusal = "host has no address";
        for (InetAddress address : addresses) {
            Optional<String> refused = targets.refusal(address);
            if (refused.isEmpty()) {
                limit(probe, probe::timedOut);
                connect(address, probe);
                return;
            }
            refusal = refused.get();
        }
        probe.result.complete(ProbeResult.notAllowed(refusal));
    }

    private void connect(InetAddress address, ProbeInFlight probe) {
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0) // the probe has its own timeout
                .option(ChannelOption.SO_RCVBUF, READ_BYTES_MAX)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        probe.closeWhenDone(channel);
                        if (probe.tls) {
                            ProbeTls.addTo(channel, probe);
                        }
                        if (probe.probe instanceof HealthProbe.Http) {
                            HttpProbe.addTo(channel.pipeline(), probe, next -> connect(address, next));
                        } else {
                            channel.pipeline().addLast(new ConnectHandler(probe));
                        }
                    }
                })
                .connect(new InetSocketAddress(address, probe.port))
                .addListener(connected -> {
                    if (connected.isSuccess()) {
                        probe.connected();
                    } else {
                        probe.result.complete(failures.notConnected(probe, connected.cause()));
                    }
                });
    }

    /**
     * Continues the probe once the connection, and TLS if enabled, is established. This is a handler rather than a
     * listener because the next handlers must be installed before the first bytes arrive, and a listener may run later
     * than that.
     */
    private static final class ConnectHandler extends ChannelInboundHandlerAdapter {

        private final ProbeInFlight probe;

        ConnectHandler(ProbeInFlight probe) {
            this.probe = probe;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (!probe.tls) {
                begin(context);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
                begin(context);
            }
        }

        private void begin(ChannelHandlerContext context) {
            if (probe.probe instanceof HealthProbe.Grpc) {
                context.pipeline().remove(this);
                GrpcProbe.start(context.channel(), probe);
            } else {
                probe.passed();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            probe.failed("connection closed without a response");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            probe.broken(cause);
        }
    }

    /** Stops within two seconds and abandons the probes in flight. */
    @Override
    public void close() {
        lookups.shutdownNow();
        var ended = loop.shutdownGracefully(0, CLOSE_BOUND.toMillis() / 2, TimeUnit.MILLISECONDS);
        try {
            if (!ended.await(CLOSE_BOUND.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("health probe thread did not stop within {}", CLOSE_BOUND);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
