// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Merges the reads of all who poll the registry about instances, so that their number does not multiply the calls. One read runs at
 * a time, and a pause follows it. Thread-safe.
 */
public final class SharedReads<T> {

    private static final Duration PAUSE = Duration.ofMillis(250);

    private final PollingContext polling;
    private final Function<List<InstanceId>, CompletionStage<T>> reader;

    @GuardedBy("this")
    private final Set<InstanceId> wanted = new HashSet<>();

    @GuardedBy("this")
    private CompletableFuture<T> next = new CompletableFuture<>();

    @GuardedBy("this")
    private boolean isBusy;

    public SharedReads(PollingContext polling, Function<List<InstanceId>, CompletionStage<T>> reader) {
        this.polling = polling;
        this.reader = reader;
    }

    /** Returns the result of a read that begins after this call, and may also cover other instances. There must be at least one id. */
    public CompletableFuture<T> read(Collection<InstanceId> ids) {
        CompletableFuture<T> result;
        synchronized (this) {
            wanted.addAll(ids);
            result = next.copy();
            if (isBusy) {
                return result;
            }
            isBusy = true;
        }
        send();
        return result;
    }

    private void send() {
        List<InstanceId> ids;
        CompletableFuture<T> result;
        synchronized (this) {
            isBusy = !wanted.isEmpty();
            if (!isBusy) {
                return;
            }
            ids = List.copyOf(wanted);
            wanted.clear();
            result = next;
            next = new CompletableFuture<>();
        }
        CompletableFuture.completedStage(ids).thenCompose(reader).whenComplete((value, error) -> {
            Futures.complete(result, value, error);
            polling.afterAbout(PAUSE, this::send);
        });
    }
}
