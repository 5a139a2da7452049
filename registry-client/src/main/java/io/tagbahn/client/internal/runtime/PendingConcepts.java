// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.internal.leases.LeaseKeeper;
import io.tagbahn.client.internal.leases.LeaseState;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the names of concepts one after another, adds their IRIs to a registration, and retries the rest. */
public final class PendingConcepts {

    private static final Logger log = LoggerFactory.getLogger(PendingConcepts.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(30));

    private final Function<String, CompletableFuture<Iri>> resolver;
    private final ClientRuntime runtime;
    private final LeaseKeeper keeper;
    private final LeaseState lease;
    private final Map<String, String> reasons;

    // Only one step runs at a time, and each completes before the next starts.
    private final Set<String> pending;

    public PendingConcepts(
            Function<String, CompletableFuture<Iri>> resolver,
            ClientRuntime runtime,
            LeaseKeeper keeper,
            LeaseState lease,
            Map<String, String> reasons,
            List<String> concepts) {
        this.resolver = resolver;
        this.runtime = runtime;
        this.keeper = keeper;
        this.lease = lease;
        this.reasons = reasons;
        this.pending = new LinkedHashSet<>(concepts);
    }

    /** Waits for the first grant, which shows that the registry is reachable. */
    public void start() {
        pending.forEach(concept -> reasons.put(concept, "waiting for the registry"));
        keeper.callbacks().on(lease.firstGrant()).thenRun(() -> attempt(0));
    }

    private void attempt(int failures) {
        if (keeper.state(lease).isFinal() || runtime.isClosed()) {
            return;
        }
        Map<String, Iri> resolved = new LinkedHashMap<>();
        CompletionStage<Boolean> round = CompletableFuture.completedFuture(true);
        for (String concept : List.copyOf(pending)) {
            round = round.thenCompose(previous -> resolver.apply(concept)).handle((iri, error) -> {
                if (error != null) {
                    report(concept, error);
                    return false;
                }
                resolved.put(concept, iri);
                return true;
            });
        }
        round.thenCompose(previous -> add(resolved.values())).whenComplete((added, error) -> {
            if (error == null) {
                pending.removeAll(resolved.keySet());
                reasons.keySet().removeAll(resolved.keySet());
                resolved.keySet().forEach(concept -> log.info("{} offers the concept {}", lease.id, concept));
            } else {
                resolved.keySet().forEach(concept -> report(concept, error));
            }
            if (!pending.isEmpty()) {
                runtime.timer().after(BACKOFF.bound(failures), () -> attempt(failures + 1));
            }
        });
    }

    private void report(String concept, Throwable error) {
        String reason = Causes.reason(error);
        if (!reason.equals(reasons.put(concept, reason))) {
            log.warn("{} does not offer the concept {} yet: {}", lease.id, concept, reason);
        }
    }

    /** Sends the tags even if the handle has them already, because the registry may not have accepted them. */
    private CompletionStage<Boolean> add(Collection<Iri> concepts) {
        if (concepts.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        Set<Tag> tags = new LinkedHashSet<>(lease.view().tags());
        tags.addAll(concepts);
        return keeper.callbacks()
                .on(keeper.updateTags(lease, List.copyOf(tags)))
                .thenApply(grant -> true);
    }
}
