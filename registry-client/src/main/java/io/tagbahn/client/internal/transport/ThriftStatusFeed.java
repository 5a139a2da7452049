// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.rpc.PingPace;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireCluster;
import io.tagbahn.wire.WireContext;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Passes the statuses that arrive on one connection to a listener, and asks for one ahead of a call if the last one is old.
 * Thread-safe; a race costs one more request.
 *
 * <p>A node answers that request at once, so the status is known when the call's response arrives, without another round trip.
 */
final class ThriftStatusFeed {

    private static final long NO_CONNECTION = -1;

    /** Lets the call time out first, so that its error names the cause. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofMillis(100);

    private final RpcClient rpc;
    private final Consumer<NodeStatus> listener;
    private final LongSupplier nanos;
    private volatile long askedOnConnection = NO_CONNECTION;
    private volatile long askedNanos;
    private volatile Duration interval = PingPace.INTERVAL_MIN;

    ThriftStatusFeed(RpcClient rpc, Consumer<NodeStatus> listener, LongSupplier nanos) {
        this.rpc = rpc;
        this.listener = listener;
        this.nanos = nanos;
    }

    /** Makes the next call ask for the status, however recent the last one is. */
    void expire() {
        askedOnConnection = NO_CONNECTION;
    }

    void beforeCall(Duration timeout) {
        if (askedOnConnection != rpc.connectionId() || nanos.getAsLong() - askedNanos >= interval.toNanos()) {
            var arguments = new Discovery.status_args(WireContext.toWire(CallContext.NONE));
            observe(rpc.call("status", arguments, Discovery.status_result::new, timeout.plus(TIMEOUT_MARGIN)));
        }
    }

    /** Returns the outcome of a status call after it has been passed on. */
    <R> CompletionStage<R> observe(CompletionStage<R> statusCall) {
        askedNanos = nanos.getAsLong();
        askedOnConnection = rpc.connectionId();
        return statusCall.whenComplete((result, error) -> {
            if (result instanceof Discovery.status_result status && status.isSetSuccess()) {
                interval = PingPace.withinBounds(
                        Duration.ofMillis(status.getSuccess().getPingMillis()));
                listener.accept(WireCluster.fromWire(status.getSuccess()));
            } else if (error != null) {
                askedOnConnection = NO_CONNECTION;
            }
        });
    }
}
