// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import java.util.Optional;
import java.util.function.Function;

/** Passes the results of a watch through a {@link FollowedResult}, so that the listener sees what a lookup would return. */
public final class RetainingObserver<A> implements WatchLoop.Observer {

    private final Function<WatchUpdate, Optional<A>> resultOf;
    private final WatchDelivery<A> delivery;
    private final FollowedResult<A> followed;

    /** The last result that the registry sent. */
    @GuardedBy("this")
    private Optional<A> received = Optional.empty();

    @GuardedBy("this")
    private boolean failing;

    private volatile boolean closed;

    public RetainingObserver(
            ClientContext runtime,
            LookupQuery<A> query,
            Function<WatchUpdate, Optional<A>> resultOf,
            WatchDelivery<A> delivery) {
        this.resultOf = resultOf;
        this.delivery = delivery;
        this.followed = new FollowedResult<>(runtime, query, runtime.newCache(), this::recheck);
    }

    @Override
    public synchronized void onUpdate(WatchUpdate update) {
        failing = false;
        Optional<A> changed = resultOf.apply(update);
        received = changed.or(() -> received);
        boolean differs = received.isPresent() && followed.answered(received.get());
        delivery.deliver(differs || changed.isPresent() ? followed.result() : Optional.empty(), Optional.empty());
    }

    private synchronized void recheck() {
        if (!closed && !failing && received.isPresent() && followed.answered(received.get())) {
            delivery.deliver(followed.result(), Optional.empty());
        }
    }

    @Override
    public synchronized void onError(RegistryException error) {
        failing = true;
        if (error instanceof NotFound) {
            followed.forget(); // the namespace has been deleted
        }
        boolean wasStale = followed.isStale();
        followed.failed(error);
        delivery.deliver(followed.isStale() && !wasStale ? followed.result() : Optional.empty(), Optional.of(error));
    }

    @Override
    public void onRestart() {
        delivery.onRestart();
    }

    @Override
    public void closed() {
        closed = true;
        delivery.closed();
    }
}
