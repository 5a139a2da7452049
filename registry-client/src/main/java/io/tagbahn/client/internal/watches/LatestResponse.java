// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** A watch of a {@code SemanticCopy}. It holds the newest result and failure, and reports changes on the copy's thread. */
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
        this(runtime, target, resultOf, thread, listener, List.of());
    }

    /** Starts a watch whose first result replaces the hosts of an earlier one. */
    public LatestResponse(
            ClientContext runtime,
            LookupQuery<?> target,
            Function<WatchUpdate, Optional<A>> resultOf,
            Executor thread,
            Runnable listener,
            List<List<Instance>> knownHosts) {
        this.resultOf = resultOf;
        this.listener = new CoalescingTask(thread, runtime.timer(), listener);
        this.watch = new WatchLoop(runtime.polling(), target, this);
        watch.replacing(knownHosts).start();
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
        result = Optional.empty(); // a timer or an abandoned poll may still refer to this observer
    }
}
