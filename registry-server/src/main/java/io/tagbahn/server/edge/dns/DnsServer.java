// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.tagbahn.concurrent.Progress;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Host;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.ConsulDirectory;
import io.tagbahn.server.service.Services;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An authoritative DNS server that exposes the registry's services and concepts as names.
 *
 * <p>The server has its own event loop, so a DNS flood does not delay the other APIs. Queries pass through admission
 * control like any other request.
 */
public final class DnsServer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DnsServer.class);

    private static final Duration CLOSE_BOUND = Duration.ofSeconds(2);
    private static final Duration SWEEP_MAX = Duration.ofSeconds(1);

    /** Maximum attempts to find an ephemeral port that is free for both UDP and TCP. */
    private static final int PORTS_TRIED_MAX = 20;

    private static final int BACKLOG = 128;
    private static final int READ_BYTES = 2_048;
    private static final int OUTBOUND_BYTES_MAX = 256 << 10;

    private final EventLoops loops;
    private final NamesFollower names;
    private final TcpPort tcp;
    private final Bound bound;
    private final DnsCounts counts = new DnsCounts();

    private DnsServer(
            DnsTerms config,
            Services services,
            Optional<ConsulDirectory> consul,
            Credentials credentials,
            AdmissionController admission,
            Host self,
            LongSupplier ticker,
            InstantSource clock,
            RandomGenerator random) {
        this.loops = EventLoops.start("dns", 1, ticker);
        EventLoop loop = loops.group().next();
        this.names = new NamesFollower(
                services.watches(),
                CallContext.NONE.withToken(credentials.index()),
                services.guard().namespaces(),
                scheduler(loop),
                counts);
        long negativeSeconds = config.negativeTtl().toSeconds();
        BiFunction<Zone, Duration, ServedDomain> served = (zone, ttl) -> {
            DomainName server = zone.nameServer(self);
            DomainName contact = zone.domain().prepend("hostmaster");
            Supplier<RecordData> authority =
                    () -> RecordData.authority(server, contact, clock.instant().getEpochSecond(), negativeSeconds);
            Resolver resolver = new Resolver(
                    zone,
                    ttl.toSeconds(),
                    self,
                    authority,
                    services.discovery(),
                    services.queries(),
                    CallContext.NONE.withStale(config.stale()).withToken(credentials.queries()),
                    names,
                    random,
                    loop);
            return new ServedDomain(zone, resolver, authority);
        };
        List<ServedDomain> domains = new ArrayList<>();
        consul.ifPresent(directory -> domains.add(served.apply(new Zone(new ConsulNames(directory)), Duration.ZERO)));
        domains.add(served.apply(new Zone(DomainName.parse(config.domain()), config.queries()), config.ttl()));
        domains.sort(Comparator.comparingInt(domain -> -domain.zone().domain().length()));
        Responder responder = new Responder(
                domains,
                negativeSeconds,
                config.udpBytesMax(),
                new DnsAdmission(admission, loops.times(loop)),
                ticker,
                counts);
        this.tcp = new TcpPort(
                responder, counts, config.connectionsMax(), config.idle().toNanos(), ticker);
        try {
            this.bound = bind(config.listen(), new UdpPort(responder, counts));
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
        Duration sweep = config.idle().dividedBy(4);
        long sweepNanos = (sweep.compareTo(SWEEP_MAX) < 0 ? sweep : SWEEP_MAX).toNanos();
        var swept = loop.scheduleWithFixedDelay(tcp::closeIdle, sweepNanos, sweepNanos, TimeUnit.NANOSECONDS);
        bound.connections().closeFuture().addListener(ended -> swept.cancel(false));
        names.start();
        log.info("serving DNS for {} on {}", config.domain(), Addresses.format(address()));
    }

    private static Scheduler scheduler(EventLoop loop) {
        return (delay, task) -> {
            Future<?> scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        };
    }

    /**
     * The tokens that the server presents in place of its clients, which have none.
     *
     * @param queries decides which namespaces are answered for
     * @param index may read {@code default}, which following the names of all namespaces requires
     */
    public record Credentials(Optional<String> queries, Optional<String> index) {

        @Override
        public String toString() {
            return "Credentials";
        }
    }

    /** The TCP and UDP sockets, which share one port number. */
    private record Bound(Channel connections, Channel datagrams) {}

    /**
     * Binds the port and starts serving queries.
     *
     * @param consul serves the domain {@code consul} as well, if present
     * @param admission decides whether to serve or shed each query
     * @param self the advertised host of this node
     * @param random shuffles the answer records; used by one thread only
     * @throws UncheckedIOException if the port cannot be bound for both UDP and TCP
     */
    public static DnsServer start(
            DnsTerms config,
            Services services,
            Optional<ConsulDirectory> consul,
            Credentials credentials,
            AdmissionController admission,
            Host self,
            LongSupplier ticker,
            InstantSource clock,
            RandomGenerator random) {
        return new DnsServer(config, services, consul, credentials, admission, self, ticker, clock, random);
    }

    /** Returns the progress of the server's event loop. */
    public List<Progress> progress() {
        return loops.progress();
    }

    private Bound bind(InetSocketAddress address, UdpPort udp) {
        for (int tried = 1; ; tried++) {
            Channel connections = bound(listener().bind(address), address);
            InetSocketAddress both = (InetSocketAddress) connections.localAddress();
            try {
                return new Bound(connections, bound(datagrams(udp).bind(both), both));
            } catch (UncheckedIOException e) {
                connections.close().awaitUninterruptibly(CLOSE_BOUND.toMillis());
                // An ephemeral port that is free for TCP may be in use for UDP.
                if (address.getPort() != 0 || tried == PORTS_TRIED_MAX) {
                    throw e;
                }
            }
        }
    }

    private ServerBootstrap listener() {
        return new ServerBootstrap()
                .group(loops.group())
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(1))
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(OUTBOUND_BYTES_MAX / 2, OUTBOUND_BYTES_MAX))
                .childHandler(tcp);
    }

    private Bootstrap datagrams(UdpPort udp) {
        return new Bootstrap()
                .group(loops.group())
                .channel(NioDatagramChannel.class)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(DnsTerms.UDP_BYTES_LIMIT).maxMessagesPerRead(UdpPort.BATCH_MAX))
                .handler(udp);
    }

    private static Channel bound(ChannelFuture binding, InetSocketAddress address) {
        if (!binding.awaitUninterruptibly().isSuccess()) {
            throw Addresses.cannotBind(address, "TCP and UDP", binding.cause());
        }
        return binding.channel();
    }

    /** Returns the bound address, which is the same for UDP and TCP. */
    public InetSocketAddress address() {
        return (InetSocketAddress) bound.connections().localAddress();
    }

    public DnsStats stats() {
        return counts.stats();
    }

    @Override
    public void close() {
        names.close();
        bound.connections().close().awaitUninterruptibly(CLOSE_BOUND.toMillis());
        bound.datagrams().close().awaitUninterruptibly(CLOSE_BOUND.toMillis());
        loops.close(); // also closes open connections
    }
}
