// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.NotReady;
import io.tagbahn.server.watch.WatchHub.Update;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Holds the long polls of watches, and ends each with a result, a timeout or a failure. Confined to the {@link
 * WatchHub} thread.
 */
final class WaitingReaders {

    private final PollLimit polls;
    private final WatchMemory memory;
    private final WatchPacer pacer;
    private final WatchThread thread;
    private final LongSupplier ticker;
    private int count;

    /** @param polls is charged for each reader while it waits */
    WaitingReaders(PollLimit polls, WatchMemory memory, WatchPacer pacer, WatchThread thread, LongSupplier ticker) {
        this.polls = polls;
        this.memory = memory;
        this.pacer = pacer;
        this.thread = thread;
        this.ticker = ticker;
    }

    int count() {
        return count;
    }

    /** Lets a reader wait for a subscription, and starts its timeout. */
    void add(Subscription subscription, Subscription.Reader reader, long nowNanos) {
        count++;
        polls.add(subscription.target.namespace(), subscription.queryBytes);
        reader.arrivedNanos = nowNanos;
        subscription.readers.add(reader);
        subscription.lastWatcher = reader.watcher;
        thread.onFailure(reader.response, () -> leave(subscription, reader));
        reader.end = thread.later(
                reader.token.isPresent() ? reader.wait : reader.timeout, () -> timeOut(subscription, reader));
    }

    /** Sends the results that the pacer no longer holds back. */
    void tick(long nowNanos) {
        pacer.tick(count, nowNanos).forEach(held -> send(held.subscription(), held.reader(), held.result()));
    }

    /** Offers a result to a reader, which goes on waiting if it already has that result. */
    void deliver(Subscription subscription, Subscription.Reader reader, WatchAnswer result) {
        reader.compared = true;
        if (reader.has(result)) {
            pacer.remove(reader); // the change has been undone
            memory.history().expect(subscription, reader);
            if (reader.waitElapsed) {
                timeOut(subscription, reader);
            }
            memory.trimHistory();
        } else if (!pacer.holds(subscription, reader, result, ticker.getAsLong())) {
            send(subscription, reader, result);
        }
    }

    /** Ends a poll as if its wait had elapsed. */
    void endPoll(Subscription subscription, Subscription.Reader reader) {
        if (reader.compared) {
            if (reader.end != null) {
                reader.end.cancel();
            }
            timeOut(subscription, reader);
        } else {
            reader.waitElapsed = true;
        }
    }

    void fail(Subscription subscription, Subscription.Reader reader, Throwable failure) {
        leave(subscription, reader);
        reader.response.completeExceptionally(failure);
    }

    private void send(Subscription subscription, Subscription.Reader reader, WatchAnswer result) {
        Update update = memory.history().update(subscription, reader, result);
        leave(subscription, reader);
        reader.response.complete(update);
        memory.trimHistory();
    }

    private void timeOut(Subscription subscription, Subscription.Reader reader) {
        Optional<WatchPacer.Held> held = pacer.remove(reader);
        if (held.isPresent()) {
            send(subscription, reader, held.get().result());
            return;
        }
        Duration left = reader.timeout.minus(reader.wait);
        boolean isKnown = reader.compared && subscription.failure == null;
        if (!isKnown && !reader.waitElapsed && left.compareTo(Duration.ZERO) > 0 && reader.token.isPresent()) {
            reader.waitElapsed = true;
            reader.end = thread.later(left, () -> timeOut(subscription, reader));
            return;
        }
        leave(subscription, reader);
        if (reader.token.isPresent() && isKnown) {
            reader.response.complete(new Update(reader.token.get(), Optional.empty()));
        } else {
            // This node cannot tell whether the result changed, but another node may.
            Throwable failure = subscription.failure;
            reader.response.completeExceptionally(
                    failure != null
                            ? failure
                            : new NotReady("watch timed out before a result was available", Optional.empty()));
        }
    }

    private void leave(Subscription subscription, Subscription.Reader reader) {
        if (subscription.readers.remove(reader)) {
            count--;
            pacer.remove(reader);
            polls.remove(subscription.target.namespace(), subscription.queryBytes);
            if (reader.end != null) {
                reader.end.cancel();
            }
            subscription.idleSinceNanos = ticker.getAsLong();
        }
    }
}
