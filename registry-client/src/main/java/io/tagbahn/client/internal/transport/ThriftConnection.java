// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unreachable;
import io.tagbahn.net.Addresses;
import io.tagbahn.rpc.PingPace;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.ListNamespacesQuery;
import io.tagbahn.wire.WireCluster;
import io.tagbahn.wire.WireContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a node that never sends a namespace to a node that would ignore it and use the default one.
 *
 * <p>Before the first call in another namespace, it probes for the method {@code listNamespaces}. The answer holds only
 * for the socket that carried it, because an earlier release may replace the node behind an address.
 *
 * <p>It passes the statuses that arrive to a listener, and asks for one ahead of a call if the last one is old. A node answers
 * that request at once, so the status is known when the call's response arrives, without another round trip. Thread-safe; a race
 * costs one more request.
 */
final class ThriftConnection {

    /** @param supported whether the node knows namespaces; fails if the node did not tell */
    private record Probe(long connectionId, long deadlineNanos, CompletableFuture<Boolean> supported) {}

    private static final long NO_CONNECTION = -1;

    /** Lets the call time out before the request for the status, so that its error names the cause. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofMillis(100);

    private final RpcClient rpc;
    private final BiConsumer<ThriftConnection, NodeStatus> onStatus;
    private final LongSupplier nanos;
    private volatile @Nullable Probe newest;
    private volatile boolean lacksMajority;
    private volatile long askedOnConnection = NO_CONNECTION;
    private volatile long askedNanos;
    private volatile Duration statusInterval = PingPace.INTERVAL_MIN;

    ThriftConnection(RpcClient rpc, BiConsumer<ThriftConnection, NodeStatus> onStatus, LongSupplier nanos) {
        this.rpc = rpc;
        this.onStatus = onStatus;
        this.nanos = nanos;
    }

    /** Sends a call within the context's deadline. */
    <R extends TBase<?, ?>> CompletionStage<R> call(
            String method, TBase<?, ?> arguments, Supplier<R> newResult, CallContext context) {
        Duration timeout =
                context.deadline().orElseThrow(() -> new IllegalArgumentException("the call has no deadline"));
        if (arguments instanceof Discovery.status_args) {
            return observeStatus(send(method, arguments, newResult, context, timeout));
        }
        if (askedOnConnection != rpc.connectionId() || nanos.getAsLong() - askedNanos >= statusInterval.toNanos()) {
            var request = new Discovery.status_args(WireContext.toWire(CallContext.NONE));
            observeStatus(rpc.call("status", request, Discovery.status_result::new, timeout.plus(TIMEOUT_MARGIN)));
        }
        return send(method, arguments, newResult, context, timeout);
    }

    /** Returns the outcome of a status call after it has been passed on. */
    private <R> CompletionStage<R> observeStatus(CompletionStage<R> statusCall) {
        askedNanos = nanos.getAsLong();
        askedOnConnection = rpc.connectionId();
        return statusCall.whenComplete((result, error) -> {
            if (result instanceof Discovery.status_result wire && wire.isSetSuccess()) {
                statusInterval = PingPace.withinBounds(
                        Duration.ofMillis(wire.getSuccess().getPingMillis()));
                NodeStatus status = WireCluster.fromWire(wire.getSuccess());
                lacksMajority = KnownNode.Side.of(status) == KnownNode.Side.MINORITY;
                onStatus.accept(this, status);
            } else if (error != null) {
                askedOnConnection = NO_CONNECTION;
            }
        });
    }

    private <R extends TBase<?, ?>> CompletionStage<R> send(
            String method, TBase<?, ?> arguments, Supplier<R> newResult, CallContext context, Duration timeout) {
        Namespace namespace = context.namespace().orElse(Namespace.DEFAULT);
        if (namespace.isDefault()) {
            return sent(rpc.call(method, arguments, newResult, timeout));
        }
        long deadlineNanos = nanos.getAsLong() + timeout.toNanos();
        Probe probe = probe(context, timeout, deadlineNanos);
        return probe.supported().thenCompose(supported -> {
            if (!supported) {
                throw new NotReady(
                        "the namespace '" + namespace + "' needs all nodes to be upgraded; "
                                + Addresses.format(rpc.address()) + " runs an earlier release",
                        Optional.empty());
            }
            Duration left = Duration.ofNanos(deadlineNanos - nanos.getAsLong());
            return sent(rpc.callOn(probe.connectionId(), method, arguments, newResult, left));
        });
    }

    /** Returns a probe of the current socket that ends by the deadline, and starts one if there is none. */
    private Probe probe(CallContext context, Duration timeout, long deadlineNanos) {
        long connectionId = rpc.connectionId();
        Probe known = newest;
        if (known != null
                && known.connectionId() == connectionId
                && !known.supported().isCompletedExceptionally()
                && (known.supported().isDone() || known.deadlineNanos() - deadlineNanos <= 0)) {
            return known;
        }
        var arguments =
                new Discovery.listNamespaces_args(new ListNamespacesQuery().setContext(WireContext.toWire(context)));
        Probe started = new Probe(
                connectionId,
                deadlineNanos,
                sent(rpc.callOn(
                                connectionId,
                                "listNamespaces",
                                arguments,
                                Discovery.listNamespaces_result::new,
                                timeout))
                        .handle((result, failure) -> isSupported(failure))
                        .toCompletableFuture());
        newest = started;
        return started;
    }

    private static boolean isSupported(@Nullable Throwable failure) {
        if (failure == null) {
            return true; // even if the result is an error, which only a node with the method can encode
        }
        Throwable cause = Futures.cause(failure);
        if (cause instanceof RegistryFault fault && fault.isUnknownMethod()) {
            return false;
        }
        // Whatever happened to the probe, the call itself has not been sent.
        throw cause instanceof Unreachable unreachable
                ? unreachable
                : new Unreachable("not sent: " + cause.getMessage(), cause);
    }

    /** The registry reports overload in a result, so a failure with {@code Overloaded} is due to this client's limit. */
    private static <R> CompletionStage<R> sent(CompletionStage<R> call) {
        return call.exceptionallyCompose(error -> {
            Throwable cause = Futures.cause(error);
            if (cause instanceof OutcomeUnknown && cause.getCause() instanceof Overloaded full) {
                LocalLimit limit = limit(full);
                return CompletableFuture.failedFuture(
                        new OutcomeUnknown(cause.getMessage() + ": " + limit.getMessage(), limit)
                                .dueTo(ErrorCause.TIMEOUT));
            }
            return CompletableFuture.failedFuture(cause instanceof Overloaded full ? limit(full) : error);
        });
    }

    private static LocalLimit limit(Overloaded full) {
        return new LocalLimit(full.getMessage() + "; make fewer calls at once, or raise connection.callsPendingMax");
    }

    /** Returns whether the connection is open, and its last status came from a node without a majority. */
    boolean lacksMajority() {
        return lacksMajority && rpc.connectionsOpen() > 0;
    }

    /** Makes the next call ask for the status, however recent the last one is. */
    void expireStatus() {
        askedOnConnection = NO_CONNECTION;
    }

    boolean isIdle() {
        return rpc.callsPending() == 0;
    }

    /** Closes the connection without waiting for that. */
    void closeLater() {
        rpc.closeLater();
    }

    void close() {
        rpc.close();
    }
}
