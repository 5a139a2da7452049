// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Tag;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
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

/**
 * Jena's hybrid rule engine (RETE forward, tabled backward), metered by a {@link ReasoningBudget}.
 *
 * <p>Jena's engines have no limits and ignore interrupts. Metering the data graph is not enough, because joins and tabled
 * goals can loop without reading it. These subclasses hook into every place where an engine loops or stores a result.
 */
final class BoundedInfGraph extends FBRuleInfGraph {

    /** Memory of a derived triple with a new term and its three index entries, in facts. */
    private static final int TRIPLE_FACTS = 5;

    /** Memory of a tabled goal or a generated rule, in facts. */
    private static final int GOAL_FACTS = 8;

    /** Memory of a suspended backward rule, in facts. */
    private static final int CONSUMER_FACTS = 3;

    /** Nested functors can double with each step. This leaves room for many of the longest values that a tag can have. */
    private static final int FUNCTOR_CHARS_MAX = 16 * Tag.BYTES_MAX;

    private final ReasoningBudget budget;

    BoundedInfGraph(List<Rule> rules, Graph data, ReasoningBudget budget) {
        super(new FBRuleReasoner(rules), rules, null, data);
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
        budget.check();
        return super.findDataMatches(subject, predicate, object);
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
            for (ClauseEntry clause : rule.getBody()) {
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
                    matched = matched == null ? filter : join(matched, filter, shared);
                }
            }
            if (matched != null) {
                matched.setContinuation(createTerminal(rule));
            }
        }

        private RETESourceNode join(RETESourceNode left, RETESourceNode right, List<Byte> sharedVariables) {
            JoinSide leftSide = new JoinSide(sharedVariables);
            JoinSide rightSide = new JoinSide(sharedVariables);
            leftSide.setSibling(rightSide);
            rightSide.setSibling(leftSide);
            left.setContinuation(leftSide);
            right.setContinuation(rightSide);
            return leftSide;
        }

        @Override
        protected synchronized Triple nextAddTriple() {
            budget.check();
            return super.nextAddTriple();
        }
    }

    private final class JoinSide extends RETEQueue {

        JoinSide(List<Byte> sharedVariables) {
            super(sharedVariables);
        }

        @Override
        public void fire(BindingVector bindings, boolean isAdd) {
            budget.charge(1);
            super.fire(bindings, isAdd);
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
