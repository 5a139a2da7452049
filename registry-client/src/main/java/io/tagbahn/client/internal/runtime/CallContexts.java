// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TraceSource;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CallerKind;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unreachable;
import io.tagbahn.net.RateLimitedLog;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Creates the context of each call from the application's token and trace sources. Thread-safe.
 *
 * <p>An application's thread invokes the sources itself. The client's own threads must not, because a source may block.
 * Their calls share an invocation on another thread, and use the previous token if it is slow.
 */
final class CallContexts {

    /** How long the client's own calls wait for the sources if there is a previous token. */
    private static final Duration WAIT_MAX = Duration.ofMillis(100);

    /** An invocation that takes longer may never return, so another one is started. */
    private static final Duration STUCK_AFTER = Duration.ofSeconds(1);

    private static final int INVOCATIONS_MAX = 4;

    private record Invocation(long startedNanos, CompletableFuture<CallContext> result) {}

    private record Identity(Optional<String> name, CallerKind kind) {}

    private final RegistryClientConfig config;
    private final boolean mayBlock;
    private final Scheduler timer;
    private final LongSupplier nanos;
    private final RateLimitedLog traceFailures;
    private final Executor threads;
    private final AtomicReference<@Nullable Identity> identity = new AtomicReference<>();

    @GuardedBy("this")
    private @Nullable Invocation newest;

    @GuardedBy("this")
    private @Nullable Invocation succeeded;

    @GuardedBy("this")
    private int running;

    @SuppressWarnings("ReferenceEquality") // compares identities
    CallContexts(RegistryClientConfig config, Scheduler timer, Executor threads, LongSupplier nanos) {
        this.config = config;
        this.mayBlock = !config.token().isFixed() || config.trace() != TraceSource.NONE;
        this.timer = timer;
        this.threads = threads;
        this.nanos = nanos;
        this.traceFailures =
                new RateLimitedLog(LoggerFactory.getLogger(CallContexts.class), Duration.ofMinutes(1), nanos);
    }

    /** Names the calls from now on, unless the client has a configured name or was named before. */
    void identifyAs(String name, CallerKind kind) {
        if (config.caller().isEmpty()) {
            identity.compareAndSet(null, new Identity(Optional.of(name), kind));
        }
    }

    private CallContext context(RegistryClientConfig view, Optional<String> token, Optional<String> traceParent) {
        CallContext context = view.context(token, traceParent);
        Identity own = identity.get();
        return own == null ? context : context.withCaller(own.name(), own.kind());
    }

    /** Returns the context of a new call of this client or view. The future fails only with a {@link RegistryException}. */
    CompletableFuture<CallContext> next(RegistryClientConfig view, Duration timeout) {
        try {
            return mayBlock && SharedResources.isOwnThread()
                    ? inBackground(timeout).thenApply(usual -> context(view, usual.token(), usual.traceParent()))
                    : CompletableFuture.completedFuture(invoke(view));
        } catch (RegistryException e) {
            return CompletableFuture.failedFuture(e);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new Unreachable("the client is closed"));
        }
    }

    private CallContext invoke(RegistryClientConfig view) {
        Optional<String> token = config.token().token();
        try {
            return context(view, token, Objects.requireNonNull(config.trace().traceParent(), "it returned null"));
        } catch (Throwable e) {
            CallContext untraced = context(view, token, Optional.empty()); // throws if the token is at fault
            traceFailures.warn(
                    "sending a call without a trace context; the trace source failed: " + Causes.describe(e));
            return untraced;
        }
    }

    private CompletableFuture<CallContext> inBackground(Duration timeout) {
        Invocation invocation = currentInvocation();
        Optional<CallContext> previous = previous();
        Duration wait =
                previous.isEmpty() ? timeout : WAIT_MAX.minusNanos(nanos.getAsLong() - invocation.startedNanos());
        if (wait.isNegative()) {
            return CompletableFuture.completedFuture(previous.orElseThrow());
        }
        CompletableFuture<CallContext> result = invocation.result().copy();
        Scheduler.Scheduled giveUp = timer.after(
                wait,
                () -> previous()
                        .ifPresentOrElse(
                                result::complete,
                                () -> result.completeExceptionally(
                                        new RegistryFault("the token or trace source did not return within "
                                                + timeout.toMillis() + " ms"))));
        return result.whenComplete((context, error) -> giveUp.cancel());
    }

    private synchronized Optional<CallContext> previous() {
        return Optional.ofNullable(succeeded)
                .map(invocation -> invocation.result().join());
    }

    private synchronized Invocation currentInvocation() {
        long nowNanos = nanos.getAsLong();
        if (newest != null
                && !newest.result().isDone()
                && (nowNanos - newest.startedNanos() < STUCK_AFTER.toNanos() || running >= INVOCATIONS_MAX)) {
            return newest;
        }
        Invocation started = new Invocation(nowNanos, new CompletableFuture<>());
        threads.execute(() -> run(started));
        running++;
        newest = started;
        return started;
    }

    private void run(Invocation invocation) {
        try {
            invocation.result().complete(invoke(config));
        } catch (RegistryException e) {
            invocation.result().completeExceptionally(e);
        }
        synchronized (this) {
            running--;
            if (!invocation.result().isCompletedExceptionally()
                    && (succeeded == null || invocation.startedNanos() - succeeded.startedNanos() > 0)) {
                succeeded = invocation;
            }
        }
    }
}
