// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.ConceptQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds out whether a service id is the name of a concept. Most ids are not, and a watch of an unknown concept would
 * keep failing and retrying. While the answer is no, a lookup asks again at most once per interval. Thread-safe.
 */
final class ConceptProbe {

    /** The pause after an outage or overload. It is short, because calls to the concept fail meanwhile. */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private final RegistryClient registry;
    private final String id;
    private final Duration timeout;
    private final Duration interval;
    private final CompletableFuture<Void> firstResponse = new CompletableFuture<>();
    private final AtomicBoolean due = new AtomicBoolean(true);
    private volatile boolean found;

    ConceptProbe(RegistryClient registry, String id, TagbahnProperties.Discovery config) {
        this.registry = registry;
        this.id = id;
        this.timeout = config.timeout();
        this.interval = config.heartbeatInterval();
    }

    /** Returns the latest answer. It waits only for the first response, up to the timeout, and never fails. */
    CompletableFuture<Boolean> isConcept() {
        if (due.compareAndSet(true, false)) {
            ask();
        }
        return firstResponse.thenApply(done -> found);
    }

    private void ask() {
        registry.engine().after(timeout, () -> firstResponse.complete(null));
        registry.ontologies().conceptsAsync(ConceptQuery.named(id)).whenComplete((page, error) -> {
            found = error == null;
            firstResponse.complete(null);
            if (error != null) {
                registry.engine().after(isRefusal(error) ? interval : RETRY_PAUSE, () -> due.set(true));
            }
        });
    }

    private static boolean isRefusal(Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        return cause instanceof InvalidArgument || cause instanceof Unauthorized;
    }
}
