// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.NotReady;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Provides this node's ontologies, and only while they are current. An outdated closure would find nothing under a new
 * concept, and would let the instances pass that a query excludes by it. Thread-safe; reads take no lock.
 */
final class CurrentOntologies implements Supplier<Closure> {

    private final NodeData data;

    CurrentOntologies(NodeData data) {
        this.data = data;
    }

    /** @throws NotReady unless the ontologies are current */
    @Override
    public Closure get() {
        return replicator().repository().active().closure();
    }

    /** @throws NotReady unless the ontologies are current */
    OntologyReplicator replicator() {
        OntologyReplicator replicator = data.ontologies();
        replicator.checkCaughtUp();
        return replicator;
    }

    /** See {@link OntologyReplicator#checkAcceptsChanges}. */
    OntologyReplicator replicatorForChange() {
        OntologyReplicator replicator = data.ontologies();
        replicator.checkAcceptsChanges();
        return replicator;
    }

    /** Returns the closure, or empty unless it is current. */
    Optional<Closure> ifCurrent() {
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
