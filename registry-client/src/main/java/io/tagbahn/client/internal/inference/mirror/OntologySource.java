// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Supplies the ontologies with which the client infers: the application's own, or the registry's. */
public interface OntologySource {

    /**
     * The outcome of compiling the ontologies.
     *
     * @param closure the closure of the last version that could be compiled
     * @param failure why the newest version could not be compiled
     * @param delegatedVersion the newest version, if it does not fit the heap, so that the registry runs the queries
     * @param reasoner present if a reasoner reads the tags; the closure then lacks its conclusions, which differ by
     *     namespace
     */
    record Compiled(
            Optional<TermClosure> closure,
            Optional<InvalidArgument> failure,
            Optional<String> delegatedVersion,
            Optional<TagReasoner> reasoner) {

        /** The state before the first version has arrived. */
        static final Compiled NONE =
                new Compiled(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

        static Compiled of(TermClosure closure) {
            return new Compiled(Optional.of(closure), Optional.empty(), Optional.empty(), Optional.empty());
        }

        /** Compiles the ontologies with a reasoner. One that reads the tags is only prepared here, and runs later. */
        static Compiled of(
                Collection<Ontology> ontologies, OntologyScope scope, Reasoning reasoning, MemoryBudget budget) {
            if (!reasoning.readsTags()) {
                return of(reasoning.setup().compile(ontologies, scope, budget));
            }
            TagReasoner reasoner = new TagReasoner(reasoning.setup(), ontologies, scope);
            return new Compiled(
                    Optional.of(reasoner.stated()), Optional.empty(), Optional.empty(), Optional.of(reasoner));
        }

        static Compiled delegated(String version) {
            return new Compiled(Optional.empty(), Optional.empty(), Optional.of(version), Optional.empty());
        }

        Compiled failedWith(InvalidArgument reason) {
            return new Compiled(closure, Optional.of(reason), Optional.empty(), reasoner);
        }

        public boolean isDelegated() {
            return delegatedVersion.isPresent();
        }

        /** @throws InvalidArgument if queries cannot be answered, because every version so far has failed */
        public String requireVersion() {
            return delegatedVersion.orElseGet(() -> require().version());
        }

        /** @throws InvalidArgument if every version so far has failed */
        public TermClosure require() {
            return closure.orElseThrow(failure::orElseThrow);
        }

        /** Returns whether there is a closure that knows the names in a query. */
        public boolean resolves(HostQuery query) {
            try {
                return closure.isPresent()
                        && !(query instanceof MatchQuery match
                                && closure.get()
                                        .concepts()
                                        .resolveBriefly(match.pattern())
                                        .isEmpty());
            } catch (InvalidArgument e) {
                return false;
            }
        }
    }

    /** Ontologies that never change. */
    record Fixed(Compiled latest, String identity) implements OntologySource {

        public Fixed(TermClosure closure) {
            this(Compiled.of(closure), closure.version());
        }

        public Fixed(Collection<Ontology> ontologies, Reasoning reasoning) {
            this(
                    Compiled.of(ontologies, OntologyScope.EVERYTHING, reasoning, MemoryBudget.UNLIMITED),
                    TermClosure.versionOf(ontologies, OntologyScope.EVERYTHING) + " "
                            + reasoning.setup().fingerprint());
        }

        @Override
        public CompletableFuture<Compiled> recent(Lag lag) {
            return current();
        }

        @Override
        public boolean readsTags() {
            return latest.reasoner().isPresent();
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

    /**
     * Like {@link #current}, but returns the previous version if the new one takes more than a moment, and records the
     * delay in {@code lag}.
     */
    CompletableFuture<Compiled> recent(Lag lag);

    /** Identifies where the ontologies come from and how they are reasoned over. It is the same after a restart. */
    String identity();

    /** Returns the key under which the result of a query is cached. */
    default LookupQuery.Semantic cacheKey(HostQuery query) {
        // The cache and its file store only patterns, so a selector is represented by an IRI.
        MatchQuery pattern = query instanceof SparqlSelector selector
                ? MatchQuery.of(new TagPattern.Concept(
                                new Iri(LookupQuery.Semantic.SELECTOR_PREFIX + selector.fingerprint())))
                        .limitedTo(MatchQuery.LIMIT_MAX)
                : (MatchQuery) query;
        return new LookupQuery.Semantic(pattern, Optional.empty(), Optional.of(identity()));
    }

    /** @throws InvalidArgument if the query is a selector that lacks a value, or has no facts to read */
    default HostQuery requireRunnable(HostQuery query) {
        if (query instanceof SparqlSelector) {
            requireFacts();
        }
        return query instanceof SparqlSelector selector ? selector.requireComplete() : query;
    }

    /** @throws InvalidArgument if a selector would have no facts to read */
    default void requireFacts() {
        if (!readsTags()) {
            throw new InvalidArgument(
                    "reasoning",
                    "a SPARQL selector needs a reasoner that reads the tags;"
                            + " create the index or the copy with one, such as Reasoning.rdfs().withTags()");
        }
    }

    /** Returns whether these are the registry's ontologies and they mention a term. */
    default boolean registryMentions(String term) {
        return this instanceof OntologyMirror
                && latest().closure().filter(closure -> closure.mentions(term)).isPresent();
    }

    /** Returns whether a reasoner reads the tags as facts. */
    boolean readsTags();

    /** Returns the outcome of the last check, without making a call. */
    Compiled latest();

    /** Returns whether the registry's own inference is known to give the same results. */
    boolean infersLikeTheRegistry();

    void close();
}
