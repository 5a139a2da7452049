// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.internal.calls.RelayedCall;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One incoming call: its dispatch to an instance, and its metrics, access log line and span. Confined to one thread. */
public final class RoutedCall {

    /** The memory of a call with an ordinary head, including its connection to the instance. */
    private static final int CALL_BYTES = 10 << 10;

    private final Dispatcher dispatcher;
    private final Protocol protocol;
    private final String caller;
    private final @Nullable String callerName;
    private final String method;
    private final String path;
    private final @Nullable Span span;
    private final long startNanos;
    private TargetCache.@Nullable Entry entry;
    private @Nullable Instance instance;
    private ProviderRow row = ProviderRow.NONE;
    private int attempts;
    private long reservedBytes;
    private boolean ended;

    RoutedCall(
            Dispatcher dispatcher,
            Protocol protocol,
            String caller,
            @Nullable String callerName,
            String method,
            String path,
            @Nullable Span span) {
        this.dispatcher = dispatcher;
        this.protocol = protocol;
        this.caller = caller;
        this.callerName = callerName;
        this.method = method;
        this.path = path;
        this.span = span;
        this.startNanos = dispatcher.nanos().getAsLong();
    }

    /**
     * Sends the call to an instance of the target, within the router's rate limit.
     *
     * @return a future that fails with {@link RateLimited}, {@link TooManyTargets}, {@link MemoryExhausted}, {@link InvalidArgument} or a
     *     {@link CallFailure}; cancel it to abandon the call
     */
    public <T> CompletableFuture<T> relay(CallTarget target, Duration timeout, RelayedCall<T> call) {
        return relay(Destination.of(target), null, timeout, dispatcher.rateLimiter(), call);
    }

    /**
     * Sends the call within another rate limit than the router's.
     *
     * @param values the destination's query with the values of the request, if it takes any
     */
    public <T> CompletableFuture<T> relay(
            Destination destination,
            @Nullable SparqlSelector values,
            Duration timeout,
            RateLimiter limiter,
            RelayedCall<T> call) {
        return enter(destination, limiter, found -> {
            Recorded<T> recorded = new Recorded<>(call, found);
            return values == null
                    ? found.relay.call(timeout, recorded)
                    : found.relay.call(
                            values,
                            found.admission().admit(values, found.relay, destination.target()),
                            timeout,
                            recorded);
        });
    }

    /** Lists the rows of a query instead of sending the call. The future completes on any thread. */
    public CompletableFuture<List<ProviderRow>> rows(
            Destination destination, SparqlSelector values, RateLimiter limiter) {
        return enter(
                destination,
                limiter,
                found -> found.relay.rows(values, found.admission().admit(values, found.relay, destination.target())));
    }

    private <T> CompletableFuture<T> enter(
            Destination destination, RateLimiter limiter, Function<TargetCache.Entry, CompletableFuture<T>> work) {
        if (entry == null && !admit(CALL_BYTES)) {
            return CompletableFuture.failedFuture(new MemoryExhausted());
        }
        try {
            TargetCache.Entry found = dispatcher.targets().get(protocol, destination);
            if (entry != null) {
                entry.release(startNanos);
            }
            found.retain();
            entry = found;
            long waitNanos = limiter.acquire(destination.target(), caller);
            return waitNanos > 0
                    ? CompletableFuture.failedFuture(new RateLimited(destination.target(), Duration.ofNanos(waitNanos)))
                    : work.apply(found);
        } catch (TooManyTargets | InvalidArgument | RateLimited e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Reserves memory until the call ends, before it is relayed. Returns false if there is none. */
    public boolean admit(long bytes) {
        return ended || recordIf(dispatcher.memory().admit(bytes), bytes);
    }

    /** Reserves memory for a transfer in progress, until it is released or the call ends. Returns false if there is none. */
    public boolean reserve(long bytes) {
        return ended || recordIf(dispatcher.memory().extend(bytes), bytes);
    }

    private boolean recordIf(boolean isGranted, long bytes) {
        reservedBytes += isGranted ? bytes : 0;
        return isGranted;
    }

    public void release(long bytes) {
        if (!ended) {
            reservedBytes -= bytes;
            dispatcher.memory().release(bytes);
        }
    }

    /** Returns the registry's newest error for the target, which may explain why it has no instances. */
    public Optional<RegistryException> registryError() {
        return entry == null ? Optional.empty() : entry.relay.registryError();
    }

    /** Returns the W3C {@code traceparent} of the router's span, or null if the call is not traced. */
    public @Nullable String traceParent() {
        return span == null
                ? null
                : "00-" + span.getSpanContext().getTraceId() + "-"
                        + span.getSpanContext().getSpanId() + "-01";
    }

    /**
     * Records the end of the response. Further calls have no effect.
     *
     * @param status one of a small, fixed set, because it becomes a metric label
     */
    public void end(String status, boolean failed) {
        if (ended) {
            return;
        }
        release(reservedBytes);
        ended = true;
        long now = dispatcher.nanos().getAsLong();
        String target = entry == null ? null : entry.name;
        (entry == null ? dispatcher.unrouted(protocol) : entry.meters).record(status, now - startNanos);
        if (entry != null) {
            entry.release(now);
        }
        AccessLog log = dispatcher.accessLog();
        if (log != null) {
            log.add(new AccessLog.Entry(
                    Instant.now(),
                    protocol.name(),
                    caller,
                    callerName,
                    method,
                    path,
                    target,
                    instance,
                    row.version().orElse(null),
                    row.isBackup(),
                    attempts,
                    status,
                    now - startNanos,
                    traceParent()));
        }
        if (span != null) {
            endSpan(span, target, status, failed);
        }
        dispatcher.ended();
    }

    private void endSpan(Span recorded, @Nullable String target, String status, boolean failed) {
        recorded.setAttribute("network.protocol.name", protocol.name())
                .setAttribute("url.path", path)
                .setAttribute("tagbahn.caller", caller)
                .setAttribute("tagbahn.status", status)
                .setAttribute("tagbahn.attempts", attempts)
                .setStatus(failed ? StatusCode.ERROR : StatusCode.UNSET);
        if (target != null) {
            recorded.updateName(method + " " + target).setAttribute("tagbahn.target", target);
        }
        if (instance != null) {
            recorded.setAttribute("tagbahn.instance", instance.id().value());
        }
        recorded.end();
    }

    /** Notes the instance of each attempt. */
    private final class Recorded<T> implements RelayedCall<T> {
        private final RelayedCall<T> call;
        private final TargetCache.Entry target;

        Recorded(RelayedCall<T> call, TargetCache.Entry target) {
            this.target = target;
            this.call = call;
        }

        @Override
        public CompletionStage<T> on(CalledHost host) throws Exception {
            instance = host.instance();
            row = host.row();
            target.sample(host.instance());
            attempts++;
            return call.on(host);
        }

        @Override
        public Scheduler loop() {
            return call.loop();
        }

        @Override
        public boolean mayRetry(FailureKind kind) {
            return call.mayRetry(kind);
        }

        @Override
        public void beforeAttempt(Connecting connection) {
            call.beforeAttempt(connection);
        }

        @Override
        public boolean isConnecting() {
            return call.isConnecting();
        }

        @Override
        public boolean wasDeclined() {
            return call.wasDeclined();
        }

        @Override
        public boolean isStream() {
            return call.isStream();
        }

        @Override
        public Optional<CompletionStage<?>> streamOutcome() {
            return call.streamOutcome();
        }

        @Override
        public boolean isAwaitingHost() {
            return call.isAwaitingHost();
        }

        @Override
        public boolean isErrorResponse() {
            return call.isErrorResponse();
        }

        @Override
        public Optional<Duration> retryAfter() {
            return call.retryAfter();
        }
    }
}
