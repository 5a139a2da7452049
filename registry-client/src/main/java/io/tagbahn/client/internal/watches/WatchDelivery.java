// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.WatchListener;
import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import java.util.Optional;
import java.util.function.Function;

/** Delivers the newest result to a listener, skipping those that it was too slow for. */
public final class WatchDelivery<A> implements WatchLoop.Observer {

    private final Function<WatchUpdate, Optional<A>> resultOf;
    private final WatchListener<A> listener;
    private final CoalescingTask delivery;
    /** The undelivered result and error. */
    @GuardedBy("this")
    private Optional<A> newest = Optional.empty();

    @GuardedBy("this")
    private Optional<RegistryException> failure = Optional.empty();

    @GuardedBy("this")
    private boolean restarted;

    @GuardedBy("this")
    private boolean undelivered;
    /** Whether the listener was last told of a failure. Accessed by one delivery at a time. */
    private boolean failureReported;

    /** Whether the last event has been queued. */
    @GuardedBy("this")
    private boolean finished;

    private volatile boolean ended;
    private volatile Runnable onEnd = () -> {};

    public WatchDelivery(
            Callbacks callbacks,
            Scheduler timer,
            Function<WatchUpdate, Optional<A>> resultOf,
            WatchListener<A> listener) {
        this.resultOf = resultOf;
        this.listener = listener;
        this.delivery = callbacks.coalesced(timer, this::deliverNewest);
    }

    /** Notes a restart, which is delivered before the next result. */
    @Override
    public synchronized void onRestart() {
        restarted = true;
    }

    @Override
    public void onUpdate(WatchUpdate update) {
        deliver(resultOf.apply(update), Optional.empty());
    }

    @Override
    public void onError(RegistryException error) {
        deliver(Optional.empty(), Optional.of(error));
    }

    /** Queues the outcome of a poll: the result if that has changed, and then the error if the poll has failed. */
    public void deliver(Optional<A> answer, Optional<RegistryException> error) {
        synchronized (this) {
            if (finished) {
                return;
            }
            undelivered = true;
            newest = answer.or(() -> newest);
            failure = error;
        }
        delivery.request();
    }

    /** Makes a failure the listener's last event if the client is closed before the watch. */
    public void finishWith(ClientContext runtime) {
        Runnable finish = () -> {
            onEnd.run();
            synchronized (this) {
                undelivered |= !finished;
                finished = true;
                failure = Optional.of(new Unreachable("the client is closed"));
            }
            delivery.request();
        };
        onEnd = () -> runtime.removeCloseAction(finish);
        runtime.addCloseAction(finish);
    }

    public boolean isPending() {
        return delivery.isPending();
    }

    private void deliverNewest() {
        Optional<A> answer;
        Optional<RegistryException> error;
        boolean restart;
        synchronized (this) {
            if (!undelivered) {
                return;
            }
            undelivered = false;
            answer = newest;
            error = failure;
            restart = restarted;
            newest = Optional.empty();
            failure = Optional.empty();
            restarted = false;
        }
        if (restart) {
            tell(listener::restarted);
        }
        if ((failureReported || restart) && error.isEmpty()) {
            tell(listener::recovered);
        }
        answer.ifPresent(each -> tell(() -> listener.changed(each)));
        error.ifPresent(each -> tell(() -> listener.failed(each)));
        failureReported = error.isPresent();
    }

    private void tell(Runnable event) {
        if (!ended) {
            Callbacks.guarded(event);
        }
    }

    @Override
    public void closed() {
        ended = true;
        onEnd.run();
        delivery.end();
    }
}
