// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.InstanceId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;

/**
 * Runs this node's read-modify-write changes to an instance one at a time. Generations alone cannot order them, because
 * two concurrent writes may pick the same one. Each waiting write holds a connection, which bounds their number.
 */
public final class InstanceWrites {

    private final ConcurrentMap<InstanceId, CompletionStage<?>> last = new ConcurrentHashMap<>();

    public <T> CompletionStage<T> inTurn(InstanceId id, Supplier<CompletionStage<T>> write) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletionStage<?> before = last.put(id, ended);
        CompletionStage<?> turn = before == null ? CompletableFuture.completedFuture(true) : before;
        return turn.thenCompose(mine -> write.get()).whenComplete((result, error) -> {
            if (!last.remove(id, ended)) {
                // On another thread, so that a long queue of writes that fail at once cannot overflow the stack.
                ForkJoinPool.commonPool().execute(() -> ended.complete(true));
            }
        });
    }
}
