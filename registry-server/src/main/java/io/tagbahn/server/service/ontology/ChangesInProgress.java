// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.service.gateway.Gateway;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Limits the concurrent uploads and removals of ontologies on this node, and orders them. Thread-safe. */
final class ChangesInProgress {

    /**
     * The maximum number of concurrent uploads. Each holds a decompressed document and its compiled closure in memory.
     */
    static final int DRAFTS_MAX = 2;

    static final Duration DRAFTS_RETRY = Duration.ofMillis(500);

    private final LongSupplier hybridMillis;
    private final Semaphore drafts = new Semaphore(DRAFTS_MAX);
    /** The dry runs of callers that may not upload leave a draft for those that may. */
    private final Semaphore readersDrafts = new Semaphore(DRAFTS_MAX - 1);
    /** The version of the latest change in progress, by ontology. */
    private final Map<Iri, Long> changing = new ConcurrentHashMap<>();

    ChangesInProgress(LongSupplier hybridMillis) {
        this.hybridMillis = hybridMillis;
    }

    /** Runs a change that holds a draft in memory, and passes it its version. */
    <T> CompletionStage<T> drafting(
            OntologyRepository repository, Iri iri, Gateway gateway, LongFunction<CompletionStage<T>> change) {
        Supplier<CompletionStage<T>> start = () -> withPermit(drafts, () -> withVersion(repository, iri, change));
        return Permissions.mayChangeOntologies(gateway.caller()) ? start.get() : withPermit(readersDrafts, start);
    }

    private static <T> CompletionStage<T> withPermit(Semaphore permits, Supplier<CompletionStage<T>> change) {
        if (!permits.tryAcquire()) {
            throw new Overloaded(
                    "too many concurrent ontology uploads on this node (limit " + DRAFTS_MAX + "); retry later",
                    Signal.RETRY_AFTER,
                    Optional.of(DRAFTS_RETRY));
        }
        return withCleanup(change, permits::release);
    }

    private <T> CompletionStage<T> withVersion(
            OntologyRepository repository, Iri iri, LongFunction<CompletionStage<T>> change) {
        long version = nextVersion(repository, iri);
        return withCleanup(() -> change.apply(version), () -> changing.remove(iri, version));
    }

    /** Starts a change and runs the cleanup after it completes, fails or throws. */
    private static <T> CompletionStage<T> withCleanup(Supplier<CompletionStage<T>> change, Runnable cleanup) {
        CompletionStage<T> done;
        try {
            done = change.get();
        } catch (RuntimeException | Error e) {
            cleanup.run();
            throw e;
        }
        return done.whenComplete((result, error) -> cleanup.run());
    }

    /**
     * Assigns a version when a change is admitted, so that the later of two changes wins however long each takes. The
     * version exceeds the one known here and is at least the hybrid clock, which orders concurrent changes on different
     * nodes.
     */
    private long nextVersion(OntologyRepository repository, Iri iri) {
        long least = Math.max(knownVersion(repository, iri) + 1, hybridMillis.getAsLong());
        return changing.merge(iri, least, (last, next) -> Math.max(last + 1, next));
    }

    static long knownVersion(OntologyRepository repository, Iri iri) {
        return repository.active().head(iri.value()).map(OntologyHead::version).orElse(0L);
    }
}
