// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DecoderException;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.FastThreadLocal;
import io.tagbahn.model.CallContext;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.CallMeters;
import java.net.InetAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state shared by all connections of one HTTP port. */
final class HttpShared {

    private static final Logger log = LoggerFactory.getLogger(HttpServer.class);
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH);

    private static final long LOG_PAUSE_NANOS = 1_000_000_000L;

    final Router router;
    final Consumer<CallContext> authenticator;
    final Predicate<InetAddress> isTrustedProxy;
    final AdmissionController admission;
    final UnsentResponses unsent;
    final HttpMeters meters;
    final HttpLimits limits;
    final EventLoops loops;
    final LongSupplier ticker;
    final HttpCounters counters = new HttpCounters();
    /** True if the Host header must be localhost or an IP address. */
    final boolean isLocal;

    final Optional<TlsProvider> tls;

    final SharedEvents events = new SharedEvents(ByteBufAllocator.DEFAULT);
    final ResponseCompressor compressor = new ResponseCompressor();

    private final FastThreadLocal<AdmissionController.@Nullable LoopGate> gates = new FastThreadLocal<>();
    private final FastThreadLocal<@Nullable StreamGroups> streamGroups = new FastThreadLocal<>();
    private final FastThreadLocal<@Nullable FlushBatch> flushes = new FastThreadLocal<>();
    private final InstantSource clock;
    private volatile Dated date = new Dated(-1, AsciiString.EMPTY_STRING);
    private final Object logLock = new Object();
    private boolean hasLogged;
    private long loggedNanos;

    HttpShared(
            boolean isLocal,
            Router router,
            Consumer<CallContext> authenticator,
            Predicate<InetAddress> isTrustedProxy,
            AdmissionController admission,
            UnsentResponses unsent,
            CallMeters meters,
            HttpLimits limits,
            EventLoops loops,
            InstantSource clock,
            Optional<TlsProvider> tls) {
        this.isLocal = isLocal || limits.localNamesOnly();
        this.tls = tls;
        this.clock = clock;
        this.router = router;
        this.authenticator = authenticator;
        this.isTrustedProxy = isTrustedProxy;
        this.meters = new HttpMeters(meters, router);
        this.admission = admission;
        this.unsent = unsent;
        this.limits = limits;
        this.loops = loops;
        this.ticker = loops.nanoTicker();
    }

    /** Returns the loop's admission gate. Must be called on that loop. */
    AdmissionController.LoopGate gate(EventLoop loop) {
        AdmissionController.LoopGate gate = gates.get();
        if (gate == null) {
            gate = admission.newGate(loops.times(loop));
            gates.set(gate);
        }
        return gate;
    }

    /** Returns the loop's stream groups. Must be called on that loop. */
    StreamGroups streamGroups(EventLoop loop) {
        StreamGroups ofLoop = streamGroups.get();
        if (ofLoop == null) {
            ofLoop =
                    new StreamGroups(new StreamScheduler(loop, ticker, failure -> logFailure("event stream", failure)));
            streamGroups.set(ofLoop);
        }
        return ofLoop;
    }

    /** Returns the loop's batch of flushes. Must be called on that loop. */
    FlushBatch flushes(EventLoop loop) {
        FlushBatch ofLoop = flushes.get();
        if (ofLoop == null) {
            ofLoop = new FlushBatch(loop);
            flushes.set(ofLoop);
        }
        return ofLoop;
    }

    private record Dated(long second, AsciiString text) {}

    /** Returns the value of the Date header, cached for one second. */
    AsciiString date() {
        long second = Math.floorDiv(clock.millis(), 1_000);
        Dated last = date;
        if (last.second() != second) {
            last = new Dated(
                    second,
                    AsciiString.of(DATE.format(Instant.ofEpochSecond(second).atOffset(ZoneOffset.UTC))));
            date = last;
        }
        return last.text();
    }

    boolean isEncrypted() {
        return tls.isPresent();
    }

    /** Returns true for protocol errors caused by the client, which are not logged. */
    boolean isExpected(Throwable cause) {
        return cause instanceof DecoderException || cause.getCause() instanceof SSLException;
    }

    /** Logs a failure, at most once per second. */
    void logFailure(String what, Throwable failure) {
        synchronized (logLock) {
            long nowNanos = ticker.getAsLong();
            if (hasLogged && nowNanos - loggedNanos < LOG_PAUSE_NANOS) {
                return;
            }
            hasLogged = true;
            loggedNanos = nowNanos;
        }
        log.warn("{} failed", what, failure);
    }
}
