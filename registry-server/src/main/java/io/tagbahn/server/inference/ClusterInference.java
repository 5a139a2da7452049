// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Concepts;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.PeerLookup;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Answers semantic queries across the cluster. Thread-safe. */
public final class ClusterInference {

    private final InferenceEngine engine;
    private final Ownership ownership;
    private final PeerLookup<InferencePeer> peers;
    private final Scheduler timer;
    private final LongSupplier ticker;

    /** @param peers all nodes, this one included */
    public ClusterInference(
            InferenceEngine engine,
            Ownership ownership,
            PeerLookup<InferencePeer> peers,
            Scheduler timer,
            LongSupplier ticker) {
        this.engine = engine;
        this.ownership = ownership;
        this.peers = peers;
        this.timer = timer;
        this.ticker = ticker;
    }

    /** Returns the compiled closure of the ontologies that are active on this node. */
    public Closure closure() {
        return engine.closure();
    }

    /**
     * Finds the tags that match a query, and the instances that carry them. An unknown short name matches nothing, so
     * that a watch outlives its concept.
     *
     * @return fails with {@link InvalidArgument} if a short name is ambiguous
     */
    public CompletionStage<SemanticLookupResult> match(MatchQuery query, long deadlineNanos) {
        return match(query, false, deadlineNanos);
    }

    /**
     * Like {@link #match}, but ignores the query's limit, for a caller that joins or filters the matches.
     *
     * @return fails with {@link InvalidArgument} if another node has more matches than fit into a message
     */
    CompletionStage<SemanticLookupResult> matchAll(MatchQuery query, long deadlineNanos) {
        return match(query.limitedTo(MatchQuery.LIMIT_MAX), true, deadlineNanos)
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        Futures.cause(error) instanceof InvalidArgument invalid
                                        && invalid.field().equals("limit")
                                ? tooBroad(query.pattern())
                                : error));
    }

    private InvalidArgument tooBroad(TagPattern pattern) {
        return new InvalidArgument(
                "pattern",
                pattern.spelling() + " matches too much to combine or filter: over " + MatchQuery.LIMIT_MAX
                        + " tags or " + engine.responseBytesMax() + " bytes on another node; use a narrower term");
    }

    InferenceEngine engine() {
        return engine;
    }

    private CompletionStage<SemanticLookupResult> match(MatchQuery query, boolean exhaustive, long deadlineNanos) {
        if (query.pattern() instanceof TagPattern.Name name) {
            Closure closure = closure();
            Concepts concepts = closure.concepts();
            if (concepts.candidates(name.name()).isEmpty()) {
                List<String> why = List.of(concepts.unknown(name.name()).reason());
                return CompletableFuture.completedFuture(
                        new SemanticLookupResult(List.of(), closure.version(), DegradedReason.NONE, why, Set.of()));
            }
            try {
                return match(query.withPattern(concepts.resolve(name).get(0)), exhaustive, deadlineNanos);
            } catch (InvalidArgument e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        return new SemanticLookup(query, exhaustive, engine, ownership, peers, timer, ticker, deadlineNanos).find();
    }
}
