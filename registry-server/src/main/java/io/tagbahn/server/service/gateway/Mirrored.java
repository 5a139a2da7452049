// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.NotReady;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * An index that an API builds from the {@link RegistryMirror}. Routes hold this instead of the index, so each use of the
 * index has to say how current it must be. Thread-safe.
 *
 * @param <I> the index, which follows the mirror
 */
public final class Mirrored<I> {

    private final RegistryMirror mirror;
    private final I index;

    public Mirrored(RegistryMirror mirror, I index) {
        this.mirror = mirror;
        this.index = index;
    }

    /** @param part returns a view that follows the index, and must not copy from it */
    public <P> Mirrored<P> map(Function<I, P> part) {
        return new Mirrored<>(mirror, part.apply(index));
    }

    /** Authorizes a read as {@link RegistryMirror#read} does, and passes it the index. */
    public <T> CompletionStage<T> read(CallContext context, BiFunction<I, RegistryMirror.Viewer, T> read) {
        return mirror.read(context).thenApply(viewer -> read.apply(seenBy(viewer), viewer));
    }

    /**
     * Returns the index to a read that has been authorized.
     *
     * @throws NotReady if registrations may be missing from it
     */
    public I seenBy(RegistryMirror.Viewer viewer) {
        viewer.checkComplete();
        return index;
    }

    /**
     * Returns the index once it has every write that was acknowledged before this call, at any node.
     *
     * @return fails with {@link NotReady} if that takes more than a few seconds
     */
    public CompletionStage<I> current() {
        return mirror.catchUp(Optional.empty()).thenApply(lag -> index);
    }

    /** Like {@link #current}, but never fails. It is for a write that must be accepted even if this node cannot catch up. */
    public CompletionStage<I> bestEffort() {
        return mirror.isComplete() ? current().exceptionally(error -> index) : CompletableFuture.completedFuture(index);
    }

    /**
     * Returns the index as it is, to find the target of a write that the store validates. What it lacks proves nothing, and
     * none of it may appear in a response.
     */
    public I lastKnown() {
        return index;
    }
}
