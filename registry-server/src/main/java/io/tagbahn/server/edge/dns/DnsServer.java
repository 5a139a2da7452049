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
import io.tagbahn.model.Host;
import io.tagbahn.net.EventLoops;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.service.Services;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A name server for one domain, in which the registry's services and concepts are names.
 *
 * <p>It has a thread of its own, so that whoever floods it holds up nobody else, and asks through the front door as
 * every other edge does.
 */
public final class DnsServer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DnsServer.class);

    private static final Duration CLOSE_BOUND = Duration.ofSeconds(2);
    private static final Duration SWEEP_MAX = Duration.ofSeconds(1);

    /** How often a free port is looked for that is free for UDP as well as for TCP. */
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
            DnsTerms terms,
            Services services,
            AdmissionController front,
            Host self,
            LongSupplier ticker,
            InstantSource clock,
            RandomGenerator random) {
        this.loops = EventLoops.start("dns", 1, ticker);
        EventLoop loop = loops.group().next();
        this.names = new NamesFollower(services.watches(), loop, counts);
        Zone zone = new Zone(DomainName.parse(terms.domain()), terms.queries());
        DomainName server = zone.nameServer(self);
        DomainName contact = zone.domain().below("hostmaster");
        long negativeSeconds = terms.negativeTtl().toSeconds();
        Supplier<RecordData> authority =
                () -> RecordData.authority(server, contact, clock.instant().getEpochSecond(), negativeSeconds);
        Resolver answers = new Resolver(
                zone,
                terms.ttl().toSeconds(),
                self,
                authority,
                services.discovery(),
                services.semantic(),
                names::names,
                random,
                loop);
        Responder responder = new Responder(
                zone,
                answers,
                authority,
                negativeSeconds,
                terms.udpBytesMax(),
                new DnsAdmission(front, loops.times(loop)),
                ticker,
                counts);
        this.tcp = new TcpPort(
                responder, counts, terms.connectionsMax(), terms.idle().toNanos(), ticker);
        try {
            this.bound = bind(terms.listen(), new UdpPort(responder, counts));
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
        Duration sweep = terms.idle().dividedBy(4);
        long sweepNanos = (sweep.compareTo(SWEEP_MAX) < 0 ? sweep : SWEEP_MAX).toNanos();
        var swept = loop.scheduleWithFixedDelay(tcp::closeIdle, sweepNanos, sweepNanos, TimeUnit.NANOSECONDS);
        bound.connections().closeFuture().addListener(ended -> swept.cancel(false));
        names.start();
        log.info("DNS for {} is answered at {}", terms.domain(), address());
    }

    /** The two sockets, at one port. */
    private record Bound(Channel connections, Channel datagrams) {}

    /**
     * Binds and answers.
     *
     * @param front decides on each query whether it is answered
     * @param self the host that others reach this node at
     * @param random for the order of answers; used by one thread
     * @throws UncheckedIOException where the port can't be had for UDP and TCP
     */
    public static DnsServer start(
            DnsTerms terms,
            Services services,
            AdmissionController front,
            Host self,
            LongSupplier ticker,
            InstantSource clock,
            RandomGenerator random) {
        return new DnsServer(terms, services, front, self, ticker, clock, random);
    }

    private Bound bind(InetSocketAddress address, UdpPort udp) {
        for (int tried = 1; ; tried++) {
            Channel connections = bound(listener().bind(address), address);
            InetSocketAddress both = (InetSocketAddress) connections.localAddress();
            try {
                return new Bound(connections, bound(datagrams(udp).bind(both), both));
            } catch (UncheckedIOException e) {
                connections.close().awaitUninterruptibly(CLOSE_BOUND.toMillis());
                // A port that is free for one may be taken for the other.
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
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(DnsTerms.UDP_BYTES_LIMIT))
                .handler(udp);
    }

    private static Channel bound(ChannelFuture binding, InetSocketAddress address) {
        if (!binding.awaitUninterruptibly().isSuccess()) {
            throw new UncheckedIOException(new IOException("cannot bind " + address + " for DNS", binding.cause()));
        }
        return binding.channel();
    }

    /** The address that is bound, for UDP and TCP. */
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
        loops.close(); // connections end with it
    }
}
