// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.ConceptHistory.LastMeaning;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.MatchResult;
import io.tagbahn.semantics.PlainNames;
import io.tagbahn.semantics.TagIndex;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Evaluates queries against instances in memory, under a closure that need not be active. It selects what
 * {@link ClusterInference} would, but neither ranks nor limits. Instances are numbered, and a result is a set of numbers.
 *
 * @param index of the instances' tags and service names
 * @param visible returns the instances under an entry that the caller may see
 */
public record QueryForecast(TagIndex index, BiFunction<String, Role, IntStream> visible) {

    /** What an entry must be to an instance. */
    public enum Role {
        SERVICE_NAME,
        NAME_OR_TAG
    }

    /**
     * Returns the instances that a semantic query finds.
     *
     * @throws io.tagbahn.model.NotReady if a watch cannot follow the pattern's last meaning
     */
    public BitSet matches(MatchQuery query, MeaningSince since) {
        String text = query.pattern().spelling();
        Optional<LastMeaning> last = since.kept(text, closure());
        return last.isPresent()
                ? read(ResolvedTerm.kept("pattern", text, last.get(), query::withPattern)
                        .withoutEntry())
                : match(query);
    }

    /** Returns the instances that the {@code not} terms of a query exclude. */
    public BitSet excluded(InstanceQuery query, MeaningSince since) {
        return read(QueryPlan.of(query, closure(), since).excluded());
    }

    /**
     * Returns the instances that a query over several terms finds.
     *
     * @param candidates the instances that meet the query's conditions
     * @throws InvalidArgument if a short name is ambiguous
     * @throws io.tagbahn.model.NotReady if a watch cannot follow a term's last meaning
     */
    public BitSet query(InstanceQuery query, MeaningSince since, BitSet candidates) {
        QueryPlan plan = QueryPlan.of(query, closure(), since);
        BitSet allowed = (BitSet) candidates.clone();
        allowed.andNot(read(plan.excluded()));
        plan.terms().stream().skip(plan.preferTo()).forEach(tag -> allowed.and(read(tag)));
        List<Reach> clauses = plan.clauses().stream()
                .map(clause -> new Reach(plan.terms().subList(clause.from(), clause.to()), allowed))
                .toList();
        BitSet found = join(clauses);
        return found.isEmpty() && query.substitutes() ? substitutes(clauses) : found;
    }

    /** Widens the clauses that nothing meets, or else all, until some instance matches. Only the closest ones count. */
    private BitSet substitutes(List<Reach> clauses) {
        List<Reach> missing =
                clauses.stream().filter(clause -> clause.widest().isEmpty()).toList();
        BitSet found = new BitSet();
        for (boolean isWider = true; isWider && found.isEmpty(); found = join(clauses)) {
            isWider = false;
            for (Reach clause : missing.isEmpty() ? clauses : missing) {
                isWider |= clause.widen();
            }
        }
        BitSet closest = new BitSet();
        int least =
                found.stream().map(instance -> stepsUp(clauses, instance)).min().orElse(0);
        found.stream().filter(instance -> stepsUp(clauses, instance) == least).forEach(closest::set);
        return closest;
    }

    private static int stepsUp(List<Reach> clauses, int instance) {
        return clauses.stream().mapToInt(clause -> clause.stepsUp(instance)).sum();
    }

    private static BitSet join(List<Reach> clauses) {
        BitSet found = (BitSet) clauses.get(0).widest().clone();
        clauses.forEach(clause -> found.and(clause.widest()));
        return found;
    }

    /** The instances that meet a clause, by how far its terms had to be generalized. */
    private final class Reach {
        private final List<ResolvedTerm> terms;
        private final BitSet allowed;
        private final List<BitSet> bySteps = new ArrayList<>();

        Reach(List<ResolvedTerm> terms, BitSet allowed) {
            this.terms = terms;
            this.allowed = allowed;
            bySteps.add(read(terms));
            widest().and(allowed);
        }

        BitSet widest() {
            return bySteps.get(bySteps.size() - 1);
        }

        /** Adds the instances under the next ancestors. Returns false if there are no further ancestors. */
        boolean widen() {
            int steps = bySteps.size();
            List<ResolvedTerm.Ancestor> further = terms.stream()
                    .flatMap(term -> term.ancestors(closure()).stream())
                    .filter(ancestor -> ancestor.steps() >= steps)
                    .toList();
            BitSet wider = (BitSet) widest().clone();
            further.stream()
                    .filter(ancestor -> ancestor.steps() == steps)
                    .forEach(ancestor -> wider.or(match(ancestor.query())));
            wider.and(allowed);
            bySteps.add(wider);
            return !further.isEmpty();
        }

        int stepsUp(int instance) {
            int steps = 0;
            while (!bySteps.get(steps).get(instance)) {
                steps++;
            }
            return steps;
        }
    }

    private BitSet read(List<ResolvedTerm> terms) {
        BitSet found = new BitSet();
        terms.forEach(term -> found.or(read(term)));
        return found;
    }

    private BitSet read(ResolvedTerm term) {
        BitSet found = new BitSet();
        term.entry().ifPresent(entry -> visible.apply(entry, Role.NAME_OR_TAG).forEach(found::set));
        for (Iri name : term.keptNames()) {
            Role role = PlainNames.isService(name.value()) ? Role.SERVICE_NAME : Role.NAME_OR_TAG;
            visible.apply(PlainNames.name(name.value()), role).forEach(found::set);
        }
        term.queries().forEach(query -> found.or(match(query)));
        return found;
    }

    private BitSet match(MatchQuery query) {
        BitSet found = new BitSet();
        if (closure().concepts().resolveOrNothing(query.pattern()).isEmpty()) {
            return found;
        }
        MatchQuery unexplained = new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
        MatchResult result = index.tryMatch(unexplained, Integer.MAX_VALUE, Integer.MAX_VALUE)
                .orElseThrow();
        for (Match match : result.matches()) {
            Role role = result.serviceNames().contains(match.tag()) ? Role.SERVICE_NAME : Role.NAME_OR_TAG;
            visible.apply(match.tag(), role).forEach(found::set);
        }
        return found;
    }

    private Closure closure() {
        return index.closure();
    }
}
