// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Scope;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Provides this node's ontologies. A node that is behind gives its previous version to results that can be marked, and refuses
 * the uses that could do harm, such as authorizing a token by its concepts. Thread-safe; reads take no lock.
 */
final class CurrentOntologies implements Supplier<TermClosure> {

    private final NodeData data;

    CurrentOntologies(NodeData data) {
        this.data = data;
    }

    /** @throws NotReady unless the ontologies are current */
    @Override
    public TermClosure get() {
        return replicator().repository().active().closure();
    }

    /** @throws NotReady unless the ontologies are current */
    OntologyReplicator replicator() {
        OntologyReplicator replicator = data.ontologies();
        replicator.checkCaughtUp();
        return replicator;
    }

    /**
     * Returns the closure, whether or not it is current.
     *
     * @throws NotReady while the node loads its ontologies
     */
    TermClosure latest() {
        OntologyReplicator replicator = data.ontologies();
        replicator.checkReady();
        return replicator.repository().active().closure();
    }

    /** Returns the closure that authorizes a caller. It must be current only if it decides what the caller may do. */
    Supplier<TermClosure> toAuthorize(Principal caller) {
        return () -> ifCurrent()
                .orElseGet(() -> Stream.of(Scope.values()).anyMatch(caller::dependsOnConcepts) ? get() : latest());
    }

    /** Like {@link #toAuthorize}, for what a caller may see. */
    Supplier<TermClosure> toRead(Principal caller) {
        return () -> ifCurrent().orElseGet(() -> caller.dependsOnConcepts(Scope.READ) ? get() : latest());
    }

    /** Resolves names with the {@link #latest} closure. Only a current closure may reject one, because it may be new. */
    <T> T resolve(Function<TermClosure, T> resolver) {
        if (ifCurrent().isEmpty()) {
            try {
                return resolver.apply(latest());
            } catch (InvalidArgument e) {
                return resolver.apply(get());
            }
        }
        return resolver.apply(latest());
    }

    /** See {@link OntologyReplicator#checkAcceptsChanges}. */
    OntologyReplicator replicatorForChange() {
        OntologyReplicator replicator = data.ontologies();
        replicator.checkAcceptsChanges();
        return replicator;
    }

    /** Returns the closure, or empty unless it is current. */
    Optional<TermClosure> ifCurrent() {
        OntologyReplicator replicator = data.ontologies();
        return replicator.isCaughtUp()
                ? Optional.of(replicator.repository().active().closure())
                : Optional.empty();
    }

    /** See {@link OntologyReplicator#awaitCaughtUp}. */
    CompletionStage<Void> await(Duration patience) {
        return data.ontologies().awaitCaughtUp(patience);
    }
}
