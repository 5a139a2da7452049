// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.RateLimitedLog;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.rpc.codec.BufferProtocol;
import io.tagbahn.rpc.codec.MessageLimits;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** State shared by all connections of one server. */
final class ServerShared {

    private static final Logger log = LoggerFactory.getLogger(RpcServer.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(1);

    final RpcService service;
    final RpcLimits limits;
    final MessageLimits messageLimits;
    final AdmissionHook hook;
    final EventLoops loops;
    final LongSupplier nanoTicker;

    /** Empty for a plaintext server. */
    final Optional<TlsProvider> tls;

    final CallPermits permits;
    final RequestMemory requestMemory;
    final UnsentResponses unsent;
    final ServerCounters counters = new ServerCounters();

    /** Protocols keep no state between messages, so the connections of a loop share them. */
    private final FastThreadLocal<BufferProtocol> binary = new FastThreadLocal<>() {
        @Override
        protected BufferProtocol initialValue() {
            return BufferProtocol.of(false, messageLimits);
        }
    };

    private final FastThreadLocal<BufferProtocol> compact = new FastThreadLocal<>() {
        @Override
        protected BufferProtocol initialValue() {
            return BufferProtocol.of(true, messageLimits);
        }
    };

    /** One per event loop; accessed only on that loop's thread. */
    private final FastThreadLocal<AdmissionHook.@Nullable PerLoop> admissions = new FastThreadLocal<>();

    private final Map<CloseReason, RateLimitedLog> closeLogs = new EnumMap<>(CloseReason.class);
    private final RateLimitedLog failureLog;

    ServerShared(
            RpcService service, RpcLimits limits, Optional<TlsProvider> tls, AdmissionHook hook, EventLoops loops) {
        this.service = service;
        this.limits = limits;
        this.tls = tls;
        this.hook = hook;
        this.loops = loops;
        this.nanoTicker = loops.nanoTicker();
        messageLimits = limits.message();
        permits = new CallPermits(limits.callsInFlightMax());
        this.requestMemory = new RequestMemory(limits);
        this.unsent = hook.unsentResponses();
        for (CloseReason reason : CloseReason.values()) {
            closeLogs.put(reason, new RateLimitedLog(log, LOG_INTERVAL, nanoTicker));
        }
        failureLog = new RateLimitedLog(log, LOG_INTERVAL, nanoTicker);
    }

    BufferProtocol protocol(boolean compactForm) {
        return compactForm ? compact.get() : binary.get();
    }

    /** Returns the admission state of the given loop. Must be called on that loop. */
    AdmissionHook.PerLoop admission(EventLoop loop) {
        AdmissionHook.PerLoop admission = admissions.get();
        if (admission == null) {
            admission = hook.forLoop(loops.times(loop));
            admissions.set(admission);
        }
        return admission;
    }

    /** Logs a closed connection, at most once per second and reason. */
    void logClose(CloseReason reason, Object peer, String why) {
        RateLimitedLog closeLog = closeLogs.get(reason);
        long suppressed = closeLog == null ? -1 : closeLog.take();
        if (suppressed >= 0) {
            log.info("closed {}: {}: {}{}", peer, reason, why, RateLimitedLog.suffix(suppressed));
        }
    }

    /** Logs a failure, at most once per second. */
    void logFailure(String method, Throwable failure) {
        long suppressed = failureLog.take();
        if (suppressed >= 0) {
            log.warn("{} failed{}", method, RateLimitedLog.suffix(suppressed), failure);
        }
    }
}
