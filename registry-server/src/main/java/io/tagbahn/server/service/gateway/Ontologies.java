// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.ontology.OntologyDraft;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.protocol.OntologyHead;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The part of a {@link Gateway} that reads and changes the ontologies. They were current when the request obtained it. */
public final class Ontologies {

    private final OntologyReplicator replicator;
    private final Supplier<String> author;

    Ontologies(OntologyReplicator replicator, Supplier<String> author) {
        this.author = author;
        this.replicator = replicator;
    }

    public OntologyRepository repository() {
        return replicator.repository();
    }

    /** Returns the caller, as its changes will name it. */
    public String author() {
        return author.get();
    }

    /** See {@link OntologyReplicator#replicate}. */
    public CompletionStage<BroadcastResult> replicate(
            OntologyHead head, byte[] document, Optional<OntologyDraft> draft, Runnable admission, long deadlineNanos) {
        return replicator.replicate(head.withAuthor(author()), document, draft, admission, deadlineNanos);
    }

    /** See {@link OntologyReplicator#exclusively}. */
    public CompletionStage<BroadcastResult> exclusively(
            Supplier<CompletionStage<BroadcastResult>> change, long deadlineNanos) {
        return replicator.exclusively(change, deadlineNanos);
    }

    /** See {@link OntologyReplicator#history}. */
    public CompletionStage<byte[]> history() {
        return replicator.history();
    }

    /** See {@link OntologyReplicator#restoreHistory}. */
    public CompletionStage<List<String>> restoreHistory(byte[] history, long deadlineNanos) {
        return replicator.restoreHistory(history, deadlineNanos);
    }
}
