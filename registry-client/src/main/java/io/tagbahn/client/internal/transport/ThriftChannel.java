// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.model.CallContext;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.thrift.TBase;

/** Sends calls to one address, over a connection that the {@link ThriftDialer} replaces if its node has no majority. Thread-safe. */
public final class ThriftChannel {

    /** What a channel carries, which decides what happens to its calls when it moves. */
    public enum Traffic {
        /** They finish on the old connection. */
        CALLS,
        /** They fail with a {@link CancellationException}, so that the dispatcher repeats them. */
        LONG_POLLS
    }

    private static final Duration DRAIN_INTERVAL = Duration.ofSeconds(1);

    private final ThriftDialer dialer;
    private final Traffic traffic;
    private volatile ThriftConnection connection;
    private volatile boolean closed;
    private volatile int movesSeen;

    /** Creates a channel that connects on its first call. */
    public ThriftChannel(ThriftDialer dialer, Traffic traffic) {
        this.dialer = dialer;
        this.traffic = traffic;
        this.connection = dialer.connect(this, 0);
    }

    Traffic traffic() {
        return traffic;
    }

    ThriftConnection connection() {
        return connection;
    }

    /** Sends a call within the context's deadline. If a node without a majority responds and the channel moves, the call is repeated. */
    <R extends TBase<?, ?>> CompletionStage<R> call(
            String method, TBase<?, ?> arguments, Supplier<R> newResult, CallContext context) {
        ThriftConnection used = connection;
        int moves = dialer.moves();
        if (moves != movesSeen) {
            used.expireStatus(); // This connection may lead to the node that another channel has just left.
            movesSeen = moves;
        }
        Timing timing = dialer.timing();
        long sentNanos = timing.nowNanos();
        Supplier<Duration> left = () -> context.deadline().orElseThrow().minusNanos(timing.nowNanos() - sentNanos);
        CompletionStage<R> response = used.call(method, arguments, newResult, context)
                .thenCompose(result -> used.lacksMajority()
                        ? dialer.firstRound(left.get().dividedBy(2)).thenApply(ended -> result)
                        : CompletableFuture.completedFuture(result));
        if (traffic == Traffic.LONG_POLLS) {
            return response.handle((result, error) -> used == connection
                            ? response
                            : CompletableFuture.<R>failedFuture(new CancellationException("the channel has moved")))
                    .thenCompose(Function.identity());
        }
        return response.thenCompose(result -> used == connection
                ? response
                : response.thenCompose(first ->
                                connection.call(method, arguments, newResult, context.withDeadline(left.get())))
                        .exceptionally(error -> result));
    }

    void moveTo(ThriftConnection replacement) {
        ThriftConnection old = connection;
        connection = replacement;
        if (closed) {
            replacement.closeLater();
        }
        if (traffic == Traffic.LONG_POLLS) {
            old.closeLater();
        } else {
            drain(old);
        }
    }

    private void drain(ThriftConnection old) {
        dialer.timing().after(DRAIN_INTERVAL, () -> {
            if (closed || old.isIdle()) {
                old.closeLater();
            } else {
                drain(old);
            }
        });
    }

    /** Closes the channel without waiting for that. */
    void closeLater() {
        closed = true;
        connection.closeLater();
    }

    void close() {
        closed = true;
        connection.close();
    }
}
