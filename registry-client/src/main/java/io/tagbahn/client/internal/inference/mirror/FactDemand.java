// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.OntologyBudget;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.description.FactCounts;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which facts the reasoner of one namespace reads for its queries. It admits the predicates of every query,
 * until a run needs too much memory. It then sheds load: it admits the queries with the fewest facts first, and stays
 * below the size of that run. Not thread-safe.
 */
final class FactDemand {

    /**
     * The most distinct sets of predicates. Each new set costs a run over all facts, so any further query requests all
     * predicates.
     */
    static final int REQUESTS_MAX = 100;

    /**
     * The share of a failed run's facts that later runs may read. The margin keeps small changes from repeating the
     * failure.
     */
    private static final double SHARE_AFTER_OVERFLOW = 0.9;

    /** After an overflow, a query that has not been used for this long no longer counts. */
    private static final Duration IDLE_MAX = Duration.ofMinutes(1);

    /** A run that needed too much memory. */
    private record Overflow(PredicateSet queried, long facts, InvalidArgument reason, long atNanos) {}

    private final LongSupplier nanos;
    private final FactCounts counts;
    private final Map<PredicateSet, Long> requestedNanos = new LinkedHashMap<>();

    /** For each request, the predicates that the reasoner has to read under the current ontologies. */
    private final Map<PredicateSet, PredicateSet> reads = new HashMap<>();

    private @Nullable TagReasoner base;
    private @Nullable TagReasoner admitted;
    private @Nullable Overflow overflow;

    FactDemand(LongSupplier nanos, FactCounts counts) {
        this.nanos = nanos;
        this.counts = counts;
    }

    /** Returns the reasoner for the next run, which changes only with the ontologies or the admitted predicates. */
    Optional<TagReasoner> reasoner() {
        return Optional.ofNullable(admitted);
    }

    /**
     * Sets the reasoner for the current ontologies. New ontologies, or enough time, give the refused queries another
     * try.
     */
    void use(TagReasoner current) {
        if (!current.equals(base)) {
            base = current;
            admitted = current;
            reads.clear();
            endOverflow();
        } else if (overflow != null && hasPassed(OntologyMirror.REASONING_RETRY, overflow.atNanos())) {
            endOverflow();
        }
    }

    /** Notes that a query is in use. A lookup of a concept requests {@link PredicateSet#NONE}. */
    void request(PredicateSet predicates) {
        boolean hasRoom = requestedNanos.size() < REQUESTS_MAX || requestedNanos.containsKey(predicates);
        if (requestedNanos.put(hasRoom ? predicates : PredicateSet.ALL, nanos.getAsLong()) == null) {
            admit();
        }
    }

    /** Forgets the selectors that have not been used for this long. */
    void forgetSelectors(Duration idleTime) {
        requestedNanos
                .entrySet()
                .removeIf(request ->
                        !request.getKey().equals(PredicateSet.NONE) && hasPassed(idleTime, request.getValue()));
        reads.clear();
        admit();
    }

    void factsChanged() {
        if (overflow != null) {
            admit();
        }
    }

    void runSucceeded(TagReasoner used) {
        if (overflow != null && used.queried().containsAll(overflow.queried())) {
            endOverflow();
        }
    }

    /** Records a failed run. Returns whether the next run leaves out some of its queries, and so may succeed. */
    boolean shed(TagReasoner used, Throwable failure) {
        if (failure instanceof InvalidArgument reason
                && (reason.field().equals(ReasoningLimits.SIZE) || OntologyBudget.isRefusal(reason))) {
            overflow = new Overflow(used.queried(), counts.withPredicate(used.predicates()), reason, nanos.getAsLong());
            forgetSelectors(IDLE_MAX);
        }
        return !admits(used.queried());
    }

    /** Returns why the reasoner does not read the facts of a request, if it does not. */
    Optional<InvalidArgument> refusal(PredicateSet predicates) {
        return Optional.ofNullable(overflow)
                .filter(last -> !admits(predicates))
                .map(Overflow::reason)
                .map(reason -> new InvalidArgument(
                        reason.field(),
                        (predicates.isAll()
                                        ? "the query can match any predicate, and so reads too many facts: "
                                        : "the query's predicates have too many facts: ")
                                + reason.reason()));
    }

    private boolean admits(PredicateSet predicates) {
        return admitted != null && admitted.queried().containsAll(predicates);
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return nanos.getAsLong() - sinceNanos >= time.toNanos();
    }

    private void endOverflow() {
        overflow = null;
        admit();
    }

    private void admit() {
        if (base != null && admitted != null) {
            PredicateSet queried = overflow == null
                    ? requestedNanos.keySet().stream().reduce(PredicateSet.NONE, PredicateSet::union)
                    : smallestRequests(base, (long) (SHARE_AFTER_OVERFLOW * overflow.facts()));
            if (!queried.equals(admitted.queried())) {
                admitted = base.querying(queried);
            }
        }
    }

    /**
     * Returns the union of the requests that fit within {@code factsMax}. The smallest request is always included,
     * because refusing it would not help any other.
     */
    private PredicateSet smallestRequests(TagReasoner reasoner, long factsMax) {
        List<PredicateSet> requests = requestedNanos.keySet().stream()
                .sorted(Comparator.comparingLong(request -> counts.withPredicate(readFor(request, reasoner))))
                .toList();
        PredicateSet queried = PredicateSet.NONE;
        PredicateSet read = requests.isEmpty() ? PredicateSet.NONE : readFor(requests.get(0), reasoner);
        long room = Math.max(factsMax, counts.withPredicate(read));
        for (PredicateSet request : requests) {
            PredicateSet more = read.union(readFor(request, reasoner));
            if (counts.withPredicate(more) <= room) {
                read = more;
                queried = queried.union(request);
            }
        }
        return queried;
    }

    private PredicateSet readFor(PredicateSet request, TagReasoner reasoner) {
        return reads.computeIfAbsent(
                request, first -> reasoner.querying(request).predicates());
    }
}
