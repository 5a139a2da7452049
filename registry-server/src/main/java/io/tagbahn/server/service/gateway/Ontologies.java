// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.ontology.OntologyDraft;
import io.tagbahn.server.ontology.OntologyRepository;
import io.tagbahn.server.ontology.cluster.ChangeLock;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.protocol.OntologyHead;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The part of a {@link Gateway} that reads and changes the ontologies. They were current when the request obtained it. */
public final class Ontologies {

    private final OntologyReplicator replicator;
    private final Supplier<String> author;
    private final Optional<ChangeLock> lock;

    Ontologies(OntologyReplicator replicator, Supplier<String> author) {
        this(replicator, author, Optional.empty());
    }

    private Ontologies(OntologyReplicator replicator, Supplier<String> author, Optional<ChangeLock> lock) {
        this.lock = lock;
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
        Supplier<CompletionStage<BroadcastResult>> write =
                () -> replicator.replicate(head.withAuthor(author()), document, draft, admission, deadlineNanos);
        return lock.map(held -> held.broadcast(write)).orElseGet(write);
    }

    /** See {@link OntologyReplicator#exclusively}. The change receives the ontologies with the lock. */
    public <T> CompletionStage<T> exclusively(Function<Ontologies, CompletionStage<T>> change, long deadlineNanos) {
        return replicator.exclusively(
                held -> change.apply(new Ontologies(replicator, author, Optional.of(held))), deadlineNanos);
    }

    /** See {@link OntologyReplicator#exclusivelyIfPossible}. */
    public <T> CompletionStage<T> exclusivelyIfPossible(Supplier<CompletionStage<T>> change, long deadlineNanos) {
        return replicator.exclusivelyIfPossible(change, deadlineNanos);
    }

    /** See {@link ChangeLock#checkHeld}. Only a change that runs {@link #exclusively} may call it. */
    public void checkLockHeld() {
        lock.orElseThrow().checkHeld();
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
