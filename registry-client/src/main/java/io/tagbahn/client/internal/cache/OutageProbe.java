// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LocalLimit;
import io.tagbahn.client.internal.transport.NodeCall;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether the registry is silent, so that lookups need not wait for it. After a lookup that no node responded to,
 * it repeats a call in the background until a node does. Thread-safe.
 */
final class OutageProbe {

    /** Keeps the pause below two seconds, because results stay stale for that long after the registry has returned. */
    private static final int DOUBLINGS_MAX = 4;

    private final PollingContext polling;
    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile boolean silent;

    OutageProbe(PollingContext polling) {
        this.polling = polling;
    }

    boolean isSilent() {
        return silent && !polling.isClosed().getAsBoolean();
    }

    /** Notes that a node has responded to any call. */
    void responded() {
        silent = false;
    }

    /** Returns the outcome of a lookup, after noting whether a node responded to it. */
    <A> CompletableFuture<A> observe(NodeCall<?> ping, CompletableFuture<A> response) {
        return response.whenComplete((result, error) -> {
            silent = isSilence(error);
            probeLater(ping, 0);
        });
    }

    private void probeLater(NodeCall<?> ping, int failures) {
        if (isSilent() && probing.compareAndSet(false, true)) {
            polling.after(polling.pauseAfter(failures), () -> probe(ping, failures));
        }
    }

    private <A> void probe(NodeCall<A> ping, int failures) {
        CompletionStage<A> response = polling.calls().refresh(ping);
        response.whenComplete((result, error) -> {
            if (!isSilence(error)) {
                responded();
            }
            probing.set(false);
            probeLater(ping, Math.min(failures + 1, DOUBLINGS_MAX));
        });
    }

    private static boolean isSilence(@Nullable Throwable error) {
        if (error == null) {
            return false;
        }
        RegistryException cause = Failures.of(error);
        return (cause instanceof Unreachable || cause instanceof OutcomeUnknown)
                && !(cause.getCause() instanceof LocalLimit);
    }
}
