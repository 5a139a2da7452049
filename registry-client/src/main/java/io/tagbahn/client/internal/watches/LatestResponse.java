// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.RegistryException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** A watch of a {@link SemanticCopy}. It holds the newest result and failure, and reports changes on the copy's thread. */
public final class LatestResponse<A> implements WatchLoop.Observer {

    private final Function<WatchUpdate, Optional<A>> resultOf;
    private final CoalescingTask listener;
    private final WatchLoop watch;
    private volatile Optional<A> result = Optional.empty();
    private volatile Optional<RegistryException> failure = Optional.empty();

    /** Starts the watch. */
    public LatestResponse(
            ClientContext runtime,
            LookupQuery<?> target,
            Function<WatchUpdate, Optional<A>> resultOf,
            Executor thread,
            Runnable listener) {
        this.resultOf = resultOf;
        this.listener = new CoalescingTask(thread, runtime.timer(), listener);
        this.watch = new WatchLoop(runtime.polling(), target, this);
        watch.start();
    }

    /** Returns the newest result, or empty before the first one. */
    public Optional<A> result() {
        return result;
    }

    /** Returns why the last poll failed, if it did. */
    public Optional<RegistryException> failure() {
        return failure;
    }

    @Override
    public void onUpdate(WatchUpdate update) {
        Optional<A> changed = resultOf.apply(update);
        if (changed.isPresent() || failure.isPresent()) {
            result = changed.or(() -> result);
            failure = Optional.empty();
            listener.request();
        }
    }

    @Override
    public void onError(RegistryException error) {
        failure = Optional.of(error);
        listener.request();
    }

    public void close() {
        listener.end();
        watch.close();
    }
}
