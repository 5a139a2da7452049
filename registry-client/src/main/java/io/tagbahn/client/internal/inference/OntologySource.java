// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.Closure;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Supplies the ontologies with which the client infers: the application's own, or the registry's. */
public interface OntologySource {

    /**
     * The outcome of compiling the ontologies.
     *
     * @param closure that of the last version that could be compiled
     * @param failure why the newest version could not be compiled
     * @param delegatedVersion the newest version, if it does not fit the heap, so that the registry runs the queries
     */
    record Compiled(Optional<Closure> closure, Optional<InvalidArgument> failure, Optional<String> delegatedVersion) {

        /** The state before the first version has arrived. */
        static final Compiled NONE = new Compiled(Optional.empty(), Optional.empty(), Optional.empty());

        static Compiled of(Closure closure) {
            return new Compiled(Optional.of(closure), Optional.empty(), Optional.empty());
        }

        static Compiled delegated(String version) {
            return new Compiled(Optional.empty(), Optional.empty(), Optional.of(version));
        }

        Compiled failedWith(InvalidArgument reason) {
            return new Compiled(closure, Optional.of(reason), Optional.empty());
        }

        public boolean isDelegated() {
            return delegatedVersion.isPresent();
        }

        /** @throws InvalidArgument if queries cannot be answered, because every version so far has failed */
        public String requireVersion() {
            return delegatedVersion.orElseGet(() -> require().version());
        }

        /** @throws InvalidArgument if every version so far has failed */
        public Closure require() {
            return closure.orElseThrow(failure::orElseThrow);
        }

        /** Marks a result as degraded if it was inferred with outdated ontologies. */
        public SemanticAnswer flagIfOutdated(SemanticAnswer answer) {
            return failure.map(reason -> SemanticAnswers.withDiagnostic(
                            SemanticAnswers.marked(answer, DegradedReason.INCOMPLETE, answer.freshness()),
                            "using outdated ontologies, because reasoning over the current ones failed: "
                                    + reason.getMessage()))
                    .orElse(answer);
        }
    }

    /** Ontologies that never change. */
    record Fixed(Compiled latest) implements OntologySource {

        public Fixed(Closure closure) {
            this(Compiled.of(closure));
        }

        @Override
        public CompletableFuture<Compiled> current() {
            return CompletableFuture.completedFuture(latest);
        }

        @Override
        public boolean infersLikeTheRegistry() {
            return false;
        }

        @Override
        public void close() {}
    }

    /** Checks for a new version, and completes once it has been compiled or has failed. */
    CompletableFuture<Compiled> current();

    /** Returns the outcome of the last check, without making a call. */
    Compiled latest();

    /** Returns whether the registry's own inference is known to give the same results. */
    boolean infersLikeTheRegistry();

    void close();
}
