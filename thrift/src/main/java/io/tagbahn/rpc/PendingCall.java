// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.jspecify.annotations.Nullable;

/**
 * An unfinished client call: the future that the caller holds, and a node in the deadline wheel and the write queue.
 */
final class PendingCall<R extends TBase<?, ?>> extends CompletableFuture<R> {

    /** How the limit on calls in flight affects a call. */
    enum Turn {
        IN_ORDER,
        /** The limit had been reached, so the call spends part of its time waiting. */
        DELAYED,
        /** The limit had been reached, but the call is urgent and exempt. */
        FIRST
    }

    final String method;
    final TBase<?, ?> arguments;
    final Supplier<R> newResult;
    final long deadlineNanos;
    private final Consumer<PendingCall<?>> expiry;
    private final Runnable ended;

    /** Set before the call is submitted. */
    Turn turn = Turn.IN_ORDER;

    boolean written;
    int sequenceId;

    /** The write time, and the connection's read count at that time. */
    long writtenNanos;

    long readsBefore;

    /** Links in the wheel's slot. The slot is -1 if the call is not in the wheel. */
    @Nullable
    PendingCall<?> before;

    @Nullable
    PendingCall<?> after;

    int slot = -1;

    /** Links in {@link WaitingCalls}. */
    @Nullable
    PendingCall<?> previousWaiting;

    @Nullable
    PendingCall<?> nextWaiting;

    PendingCall(
            String method,
            TBase<?, ?> arguments,
            Supplier<R> newResult,
            long deadlineNanos,
            Consumer<PendingCall<?>> expiry,
            Runnable ended) {
        this.method = method;
        this.arguments = arguments;
        this.newResult = newResult;
        this.deadlineNanos = deadlineNanos;
        this.expiry = expiry;
        this.ended = ended;
    }

    /** Fails the call because its deadline has passed. */
    void expire() {
        expiry.accept(this);
    }

    /** Releases the call's share of the pending limit. Called before the future completes. */
    void end() {
        ended.run();
    }
}
