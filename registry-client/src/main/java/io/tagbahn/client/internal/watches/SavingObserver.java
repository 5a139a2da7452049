// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.RegistryException;
import java.util.Optional;
import java.util.function.Function;

/** Passes the updates of a watch on unchanged, and saves what a lookup would return for the client's cache file. */
public final class SavingObserver<A> implements WatchLoop.Observer {

    private final Function<WatchUpdate, Optional<A>> resultOf;
    private final WatchLoop.Observer next;
    private final FollowedResult<A> followed;
    private Optional<A> received = Optional.empty();

    public SavingObserver(
            ClientContext runtime,
            LookupQuery<A> query,
            Function<WatchUpdate, Optional<A>> resultOf,
            WatchLoop.Observer next) {
        this.resultOf = resultOf;
        this.next = next;
        // For a file, it is soon enough if the next poll ends a grace period.
        this.followed = new FollowedResult<>(runtime, query, runtime.newCache(), () -> {});
    }

    @Override
    public void onUpdate(WatchUpdate update) {
        received = resultOf.apply(update).or(() -> received);
        received.ifPresent(followed::answered);
        next.onUpdate(update);
    }

    @Override
    public void onError(RegistryException error) {
        followed.failed(error);
        next.onError(error);
    }

    @Override
    public void onRestart() {
        next.onRestart();
    }

    @Override
    public void closed() {
        next.closed();
    }
}
