// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.BindingEnvironment;
import org.apache.jena.reasoner.rulesys.ClauseEntry;
import org.apache.jena.reasoner.rulesys.FBRuleInfGraph;
import org.apache.jena.reasoner.rulesys.FBRuleReasoner;
import org.apache.jena.reasoner.rulesys.Functor;
import org.apache.jena.reasoner.rulesys.Node_RuleVariable;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.reasoner.rulesys.impl.BindingVector;
import org.apache.jena.reasoner.rulesys.impl.ConsumerChoicePointFrame;
import org.apache.jena.reasoner.rulesys.impl.Generator;
import org.apache.jena.reasoner.rulesys.impl.LPBRuleEngine;
import org.apache.jena.reasoner.rulesys.impl.LPInterpreter;
import org.apache.jena.reasoner.rulesys.impl.RETEClauseFilter;
import org.apache.jena.reasoner.rulesys.impl.RETEEngine;
import org.apache.jena.reasoner.rulesys.impl.RETEQueue;
import org.apache.jena.reasoner.rulesys.impl.RETESourceNode;
import org.apache.jena.reasoner.rulesys.impl.RuleClauseCode;
import org.apache.jena.util.OneToManyMap;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.WrappedIterator;
import org.apache.jena.vocabulary.RDFS;
import org.jspecify.annotations.Nullable;

/**
 * Jena's hybrid rule engine (RETE forward, tabled backward), metered by a {@link ReasoningBudget}.
 *
 * <p>Jena's engines have no limits and ignore interrupts. Metering the data graph is not enough, because joins and
 * tabled goals can loop without reading it. These subclasses hook into every place where an engine loops or stores a
 * result.
 */
final class BoundedInfGraph extends FBRuleInfGraph implements Entailment {

    /** Memory of a derived triple with a new term and its three index entries, in facts. */
    private static final int TRIPLE_FACTS = 5;

    /** Memory of a tabled goal or a generated rule, in facts. */
    private static final int GOAL_FACTS = 8;

    /** Memory of a suspended backward rule, in facts. */
    private static final int CONSUMER_FACTS = 3;

    /**
     * Nested functors can double with each step. This leaves room for many of the longest values that a tag can have.
     */
    private static final int FUNCTOR_CHARS_MAX = 16 * Tag.BYTES_MAX;

    private final ReasoningBudget budget;
    private final HierarchyRules hierarchies;

    /** The hierarchies that no backward rule extends, and whose closure therefore need not be copied. */
    private List<Node> complete = List.of();

    BoundedInfGraph(HierarchyRules hierarchies, Graph data, ReasoningBudget budget) {
        super(new FBRuleReasoner(hierarchies.remaining()), hierarchies.remaining(), null, data);
        this.hierarchies = hierarchies;
        this.budget = budget;
        this.bEngine = new BackwardEngine();
        // Untabled recursion grows the interpreter's stack, which cannot be metered. Tabling also ends left recursion.
        bEngine.tablePredicate(Node.ANY);
    }

    @Override
    protected void instantiateRuleEngine(List<Rule> ruleList) {
        engine = new ForwardEngine(ruleList);
    }

    @Override
    public ExtendedIterator<Triple> findDataMatches(Node subject, Node predicate, Node object) {
        return findDataMatches(new TriplePattern(subject, predicate, object));
    }

    @Override
    public ExtendedIterator<Triple> findDataMatches(TriplePattern pattern) {
        budget.check();
        ExtendedIterator<Triple> stored = super.findDataMatches(pattern);
        if (hierarchies.caches().isEmpty()) {
            return stored;
        }
        Triple match = pattern.asTripleMatch();
        return match.equals(Triple.ANY)
                ? stored.andThen(Iter.flatMap(hierarchies.caches().keySet().iterator(), this::pairsToCopy))
                : stored.filterDrop(hierarchies::contains)
                        .andThen(hierarchies.find(match.getSubject(), match.getPredicate(), match.getObject()));
    }

    private Iterator<Triple> pairsToCopy(Node predicate) {
        HierarchyCache cache = Objects.requireNonNull(hierarchies.caches().get(predicate));
        return complete.contains(predicate) ? cache.beyond(getRawGraph()) : cache.find(Node.ANY, Node.ANY);
    }

    /** Runs the forward rules, which create the last of the backward ones. */
    Entailment run() {
        prepare();
        List<Rule> backward = getBRules();
        complete = hierarchies.caches().keySet().stream()
                .filter(predicate -> backward.stream()
                        .noneMatch(rule -> mayHave(rule.getHead(), predicate) || mayHave(rule.getBody(), Node.ANY)))
                .toList();
        hierarchies.equivalence(complete.contains(RDFS.Nodes.subClassOf)).ifPresent(this::addBRule);
        return this;
    }

    /** Returns whether a pattern has this predicate, or a variable in its place. */
    private static boolean mayHave(ClauseEntry[] clauses, Node predicate) {
        return Stream.of(clauses)
                .anyMatch(clause -> clause instanceof TriplePattern pattern
                        && (!pattern.getPredicate().isConcrete()
                                || pattern.getPredicate().equals(predicate)));
    }

    @Override
    public ExtendedIterator<Triple> axioms(Node predicate) {
        return complete.contains(predicate)
                ? WrappedIterator.create(pairsToCopy(predicate)).filterDrop(this::accept)
                : find(Node.ANY, predicate, Node.ANY);
    }

    @Override
    public ExtendedIterator<Triple> triples() {
        return find();
    }

    @Override
    public UnaryOperator<Graph> view() {
        List<Node> transitive = complete;
        return triples -> new TransitiveGraph(triples, transitive);
    }

    @Override
    public void addDeduction(Triple triple) {
        budget.charge(TRIPLE_FACTS);
        chargeFunctors(triple);
        super.addDeduction(triple);
    }

    private void chargeFunctors(Triple triple) {
        for (Node term : List.of(triple.getSubject(), triple.getPredicate(), triple.getObject())) {
            if (Functor.isFunctor(term)) {
                int chars = term.getLiteralLexicalForm().length();
                if (chars > FUNCTOR_CHARS_MAX) {
                    throw new InvalidArgument(
                            "reasoner", "a rule builds a functor longer than " + FUNCTOR_CHARS_MAX + " characters");
                }
                budget.charge(chars / SafeBuiltins.CHARS_PER_FACT);
            }
        }
    }

    @Override
    public void addBRule(Rule rule) {
        budget.charge(GOAL_FACTS);
        super.addBRule(rule);
    }

    @Override
    public void addRuleDuringPrepare(Rule rule) {
        budget.charge(GOAL_FACTS);
        super.addRuleDuringPrepare(rule);
    }

    /** Builds the RETE network from metered joins; Jena has no factory method for them. */
    private final class ForwardEngine extends RETEEngine {

        /** If any rule retracts triples, Jena queues the matches of all rules instead of firing them at once. */
        private final boolean queuesMatches;

        /** The pairs of the last hierarchy edge that have yet to be added to the network. */
        private Iterator<Triple> newPairs = Collections.emptyIterator();

        ForwardEngine(List<Rule> ruleList) {
            super(BoundedInfGraph.this, ruleList);
            this.queuesMatches = !ruleList.stream().allMatch(Rule::isMonotonic);
        }

        @Override
        public void requestRuleFiring(Rule rule, BindingEnvironment bindings, boolean isAdd) {
            budget.charge(queuesMatches ? 1 : 0);
            super.requestRuleFiring(rule, bindings, isAdd);
        }

        @Override
        public void compile(List<Rule> ruleList, boolean ignoreBackward) {
            clauseIndex = new OneToManyMap<>();
            wildcardRule = true; // offer every triple to the network
            ruleList.stream().filter(rule -> !rule.isBackward()).forEach(this::addToNetwork);
        }

        private void addToNetwork(Rule rule) {
            BitSet bound = new BitSet();
            RETESourceNode matched = null;
            List<ClauseEntry> body = new ArrayList<>(List.of(rule.getBody()));
            if (body.size() > 1 && isLookedUp(body.get(0), rule) && !isLookedUp(body.get(1), rule)) {
                Collections.swap(body, 0, 1);
            }
            for (ClauseEntry clause : body) {
                if (clause instanceof TriplePattern pattern) {
                    List<Node> variables = new ArrayList<>();
                    RETEClauseFilter filter = RETEClauseFilter.compile(pattern, rule.getNumVars(), variables);
                    clauseIndex.put(pattern.getPredicate().isVariable() ? Node.ANY : pattern.getPredicate(), filter);
                    BitSet used = new BitSet();
                    variables.forEach(variable -> used.set(((Node_RuleVariable) variable).getIndex()));
                    List<Byte> shared = used.stream()
                            .filter(bound::get)
                            .mapToObj(index -> (byte) index)
                            .toList();
                    bound.or(used);
                    matched = matched == null
                            ? filter
                            : join(
                                    matched,
                                    filter,
                                    shared,
                                    Optional.of(pattern).filter(right -> isLookedUp(right, rule)));
                }
            }
            if (matched != null) {
                matched.setContinuation(createTerminal(rule));
            }
        }

        /** Returns whether a pattern would match a whole hierarchy, so that a join looks it up and stores nothing. */
        private boolean isLookedUp(ClauseEntry clause, Rule rule) {
            return clause instanceof TriplePattern pattern
                    && pattern.getSubject().isVariable()
                    && pattern.getObject().isVariable()
                    && (hierarchies.caches().containsKey(pattern.getPredicate())
                            || (!queuesMatches && "axiomAlias".equals(rule.getName())));
        }

        private RETESourceNode join(
                RETESourceNode left,
                RETESourceNode right,
                List<Byte> sharedVariables,
                Optional<TriplePattern> lookedUp) {
            RETEQueue leftSide = new JoinSide(sharedVariables, lookedUp);
            RETEQueue rightSide =
                    lookedUp.isPresent() ? new UnstoredSide(sharedVariables) : new JoinSide(sharedVariables, lookedUp);
            leftSide.setSibling(rightSide);
            rightSide.setSibling(leftSide);
            left.setContinuation(leftSide);
            right.setContinuation(rightSide);
            return leftSide;
        }

        /** Replaces each edge of a hierarchy with the pairs that it adds to the closure. */
        @Override
        protected synchronized @Nullable Triple nextAddTriple() {
            while (!newPairs.hasNext()) {
                budget.check();
                Triple next = super.nextAddTriple();
                HierarchyCache cache =
                        next == null ? null : hierarchies.caches().get(next.getPredicate());
                if (next == null || cache == null) {
                    return next;
                }
                newPairs = cache.add(next.getSubject(), next.getObject());
            }
            return newPairs.next();
        }
    }

    private final class JoinSide extends RETEQueue {
        /** The pattern of the other side, if that is an {@link UnstoredSide}. */
        private final Optional<TriplePattern> lookedUp;

        JoinSide(List<Byte> sharedVariables, Optional<TriplePattern> lookedUp) {
            super(sharedVariables);
            this.lookedUp = lookedUp;
        }

        @Override
        public void fire(BindingVector bindings, boolean isAdd) {
            budget.charge(1);
            super.fire(bindings, isAdd);
            lookedUp.ifPresent(pattern -> lookUp(pattern, bindings));
        }

        private void lookUp(TriplePattern pattern, BindingVector bindings) {
            TriplePattern goal = bindings.partInstantiate(pattern);
            // A rule that fires adds to the stored triples, but to no cache.
            Iterator<Triple> matches = pattern.getPredicate().isConcrete()
                    ? hierarchies.find(goal.getSubject(), goal.getPredicate(), goal.getObject())
                    : findDataMatches(goal).toList().iterator();
            matches.forEachRemaining(match -> {
                BindingVector joined = new BindingVector(bindings);
                if (joined.bind(pattern.getSubject(), match.getSubject())
                        && joined.bind(pattern.getObject(), match.getObject())) {
                    continuation.fire(joined, true);
                }
            });
        }
    }

    /** A side of a join that matches each binding against the other side, but does not store it. */
    private static final class UnstoredSide extends RETEQueue {
        UnstoredSide(List<Byte> sharedVariables) {
            super(sharedVariables);
        }

        @Override
        public void fire(BindingVector bindings, boolean isAdd) {
            super.fire(bindings, isAdd);
            queue.remove(bindings);
        }
    }

    private final class BackwardEngine extends LPBRuleEngine {

        BackwardEngine() {
            super(BoundedInfGraph.this);
        }

        /** The interpreter calls this once per step. */
        @Override
        public void incrementProfile(RuleClauseCode clause) {
            budget.check();
        }

        @Override
        public synchronized Generator generatorFor(TriplePattern goal) {
            return generatorFor(goal, ruleStore.codeFor(goal));
        }

        @Override
        public synchronized Generator generatorFor(TriplePattern goal, List<RuleClauseCode> clauses) {
            return getCachedTabledGoal(goal, key -> {
                budget.charge(GOAL_FACTS);
                LPInterpreter interpreter = new LPInterpreter(this, key, clauses, false);
                activeInterpreters.add(interpreter);
                Generator table = new GoalTable(interpreter, key);
                schedule(table);
                return table;
            });
        }
    }

    /** The answers to one backward goal, and the rules that wait for more of them. */
    private final class GoalTable extends Generator {

        private int chargedConsumers;

        GoalTable(LPInterpreter interpreter, TriplePattern goal) {
            super(interpreter, goal);
            results = new ArrayList<>() {
                @Override
                public boolean add(Object answer) {
                    budget.charge(1);
                    if (answer instanceof Triple triple) {
                        chargeFunctors(triple);
                    }
                    return super.add(answer);
                }
            };
        }

        @Override
        public void addConsumer(ConsumerChoicePointFrame consumer) {
            super.addConsumer(consumer);
            chargeConsumers();
        }

        @Override
        public void removeConsumer(ConsumerChoicePointFrame consumer) {
            super.removeConsumer(consumer);
            chargeConsumers();
        }

        @Override
        public void setComplete() {
            super.setComplete();
            chargeConsumers();
        }

        private void chargeConsumers() {
            budget.charge((long) CONSUMER_FACTS * (consumingCPs.size() - chargedConsumers));
            chargedConsumers = consumingCPs.size();
        }
    }
}
