// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.internal.runtime.ClientHeap;
import io.tagbahn.concurrent.NonBlockingOutput;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.concurrent.Watchdog;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The protocol-independent core that the listeners of a router share. Thread-safe; no method blocks. */
public final class Dispatcher {

    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    private static final long HOST_BYTES_MAX = Runtime.getRuntime().maxMemory() / 6;

    private final RegistryClient registry;
    private final RouterConfig config;
    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ThreadScheduler timer = new ThreadScheduler("router-timer", ThreadScheduler.OnClose.DISCARD);
    private final Watchdog watchdog;
    private final TargetCache targets;
    private final RateLimiter rateLimiter;
    private final @Nullable AccessLog accessLog;
    private final @Nullable Spans spans;
    private final Map<Protocol, TargetMeters> unrouted = new ConcurrentHashMap<>();
    private final ClientMemory memory =
            new ClientMemory(Runtime.getRuntime().maxMemory(), ClientHeap.oldGenerationBytes(), ClientHeap::heldBytes);
    private final LongAdder active = new LongAdder();
    private volatile State state = State.STARTING;

    /** The stage of the router's life. */
    public enum State {
        STARTING,
        READY,
        DRAINING
    }

    Dispatcher(RegistryClient registry, RouterConfig config) {
        this.registry = registry;
        this.config = config;
        this.targets = new TargetCache(
                registry, config.calls(), meters, timer, registry.engine().nanos(), HOST_BYTES_MAX);
        this.rateLimiter = new RateLimiter(config.rateLimit(), registry.engine().nanos());
        this.spans = config.tracing().map(Spans::new).orElse(null);
        this.accessLog =
                config.accessLog().map(out -> new AccessLog(out, meters)).orElse(null);
        Gauge.builder("tagbahn.router.requests.active", active, LongAdder::doubleValue)
                .description("Requests and streams in flight")
                .register(meters);
        Gauge.builder("tagbahn.router.targets", targets, TargetCache::size)
                .description("Targets that are being watched")
                .register(meters);
        this.watchdog = new Watchdog(Watchdog.LIMIT_DEFAULT, registry.engine().nanos());
        watchdog.watch(timer.progress());
        registry.engine().threads().forEach(watchdog::watch);
        Gauge.builder("tagbahn.threads.stalled", watchdog, Watchdog::stalledCount)
                .description(Watchdog.STALLED_HELP)
                .register(meters);
        FunctionCounter.builder("tagbahn.log.lines.dropped", this, _ -> NonBlockingOutput.droppedLines())
                .description(NonBlockingOutput.DROPPED_HELP)
                .register(meters);
        sweepLater();
    }

    private void sweepLater() {
        timer.after(SWEEP_INTERVAL, () -> {
            sweepLater();
            targets.sweep();
        });
    }

    /**
     * Starts the record of an incoming call, which must be {@linkplain RoutedCall#end ended}.
     *
     * @param caller identifies the caller for rate limits
     * @param callerName the name that the caller claims, for the access log
     * @param traceParent the caller's W3C Trace Context header, if any
     */
    public RoutedCall begin(
            Protocol protocol,
            String caller,
            @Nullable String callerName,
            String method,
            String path,
            @Nullable String traceParent) {
        active.increment();
        return new RoutedCall(
                this,
                protocol,
                caller,
                callerName,
                method,
                path,
                spans == null ? null : spans.start(method, traceParent));
    }

    /**
     * Starts the selections that are not pinned, and returns whether all of them have their hosts. They are dropped
     * unless they are prepared again or pinned within a few seconds.
     *
     * @throws io.tagbahn.model.InvalidArgument if a query or a reasoner has failed, a query with an unknown term selects
     *     nothing, or the registry refuses a copy
     */
    public boolean prepare(Protocol protocol, Collection<Destination> destinations) {
        return targets.prepare(protocol, destinations);
    }

    /** Watches these targets even while they are idle, instead of those that were pinned for the protocol before. */
    public void pin(Protocol protocol, Collection<Destination> pinned) {
        targets.pin(protocol, pinned);
    }

    public RegistryClient registry() {
        return registry;
    }

    public RouterConfig config() {
        return config;
    }

    public MeterRegistry meters() {
        return meters;
    }

    /** Returns all metrics in Prometheus's text format. */
    public String scrape() {
        return meters.scrape();
    }

    public LongSupplier nanos() {
        return registry.engine().nanos();
    }

    /** Returns the router's rate limiter. */
    public RateLimiter rateLimiter() {
        return rateLimiter;
    }

    public ClientMemory memory() {
        return memory;
    }

    /** Returns the watchdog, to which each listener adds its threads. */
    public Watchdog watchdog() {
        return watchdog;
    }

    public State state() {
        return state;
    }

    void enter(State next) {
        state = next;
    }

    TargetCache targets() {
        return targets;
    }

    @Nullable
    AccessLog accessLog() {
        return accessLog;
    }

    /** Returns the metrics of the calls that had no target. */
    TargetMeters unrouted(Protocol protocol) {
        return unrouted.computeIfAbsent(protocol, each -> new TargetMeters(meters, each, "none"));
    }

    void ended() {
        active.decrement();
    }

    void close() {
        timer.close();
        targets.close();
        if (accessLog != null) {
            accessLog.close();
        }
        if (spans != null) {
            spans.close();
        }
        meters.close();
    }
}
