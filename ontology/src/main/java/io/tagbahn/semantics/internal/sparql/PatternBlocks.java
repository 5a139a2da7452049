// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.sparql.Scopes.Variables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Table;
import org.apache.jena.sparql.algebra.TableFactory;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpDisjunction;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLabel;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.BasicPattern;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.expr.E_Coalesce;
import org.apache.jena.sparql.expr.E_LogicalNot;
import org.apache.jena.sparql.expr.E_LogicalOr;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.path.P_Alt;
import org.apache.jena.sparql.path.P_Inverse;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.P_OneOrMore1;
import org.apache.jena.sparql.path.P_Path1;
import org.apache.jena.sparql.path.P_Path2;
import org.apache.jena.sparql.path.P_Seq;
import org.apache.jena.sparql.path.Path;
import org.jspecify.annotations.Nullable;

/**
 * Plans blocks of triple patterns and paths: it spells out paths, orders the patterns, tests each condition as soon as
 * its variables have values, and looks up what a condition requires. Confined to the query's thread.
 */
public final class PatternBlocks {

    /** A block is planned once for each variable of a condition with {@code ||}, if there are no more than this. */
    private static final int ALTERNATIVES_MAX = 8;

    /**
     * A larger block keeps its written order and has no lookups, because ordering it takes time that no budget limits.
     */
    private static final long CHOICES_MAX = 1_000_000;

    private final Scopes scopes;
    private final PatternOrder order;
    private int pathVariables;

    /**
     * The next pattern to match, the condition that it looks up if any, and the rows that it is expected to produce.
     */
    private record Step(
            Triple pattern,
            @Nullable KeyedPattern lookup,
            @Nullable Conjunct source,
            double rows) {}

    PatternBlocks(Scopes scopes, PatternOrder order) {
        this.scopes = scopes;
        this.order = order;
    }

    /** The sequences of an unoptimized query have only patterns and paths. */
    public static boolean isBlock(Op operation) {
        return operation instanceof OpBGP || operation instanceof OpPath || operation instanceof OpSequence;
    }

    static boolean mayBeEmpty(Path path) {
        return switch (path) {
            case P_Seq sequence -> mayBeEmpty(sequence.getLeft()) && mayBeEmpty(sequence.getRight());
            case P_Path2 either -> mayBeEmpty(either.getLeft()) || mayBeEmpty(either.getRight());
            case P_Path1 unary ->
                !(path instanceof P_Inverse || path instanceof P_OneOrMore1) || mayBeEmpty(unary.getSubPath());
            default -> false;
        };
    }

    /**
     * Returns a block as patterns, unions and the paths that cannot be spelled out. Adjacent patterns form one part.
     */
    List<Op> spellOut(Op block, Variables known) {
        List<Op> parts = new ArrayList<>();
        spellOut(block, known, parts);
        return parts;
    }

    private void spellOut(Op block, Variables known, List<Op> parts) {
        switch (block) {
            case OpSequence sequence -> {
                Variables before = known;
                for (Op element : sequence.getElements()) {
                    spellOut(element, before, parts);
                    before = before.plus(scopes.of(element).certain());
                }
            }
            case OpPath path -> {
                TriplePath whole = path.getTriplePath();
                boolean isForward = scopes.of(whole.getSubject()).isWithin(known)
                        || !scopes.of(whole.getObject()).isWithin(known);
                spellOut(whole.getSubject(), whole.getPath(), whole.getObject(), isForward, parts);
            }
            case OpBGP patterns -> patterns.getPattern().forEach(pattern -> append(pattern, parts));
            default -> parts.add(block);
        }
    }

    private void spellOut(Node from, Path path, Node to, boolean isForward, List<Op> parts) {
        switch (path) {
            case P_Link link -> append(Triple.create(from, link.getNode(), to), parts);
            case P_Inverse inverse -> spellOut(/* from= */ to, inverse.getSubPath(), /* to= */ from, !isForward, parts);
            case P_Seq sequence
            when !mayBeEmpty(path) -> {
                Node between = Var.alloc("?step" + pathVariables++); // like a blank node, which DISTINCT ignores
                if (isForward) {
                    spellOut(from, sequence.getLeft(), between, isForward, parts);
                    spellOut(between, sequence.getRight(), to, isForward, parts);
                } else {
                    spellOut(between, sequence.getRight(), to, isForward, parts);
                    spellOut(from, sequence.getLeft(), between, isForward, parts);
                }
            }
            case P_Alt either
            when !mayBeEmpty(path) ->
                parts.add(OpUnion.create(
                        new OpPath(new TriplePath(from, either.getLeft(), to)),
                        new OpPath(new TriplePath(from, either.getRight(), to))));
            default -> parts.add(new OpPath(new TriplePath(from, path, to)));
        }
    }

    private static void append(Triple pattern, List<Op> parts) {
        if (parts.isEmpty() || !(parts.get(parts.size() - 1) instanceof OpBGP)) {
            parts.add(new OpBGP());
        }
        ((OpBGP) parts.get(parts.size() - 1)).getPattern().add(pattern);
    }

    /**
     * Returns whether two blocks of patterns join on resources alone, so that they match the same rows as one block.
     */
    static boolean canMerge(BasicPattern left, BasicPattern right) {
        Set<Node> literals = new HashSet<>();
        left.forEach(pattern -> literals.add(pattern.getObject()));
        literals.retainAll(right.getList().stream().map(Triple::getObject).collect(Collectors.toSet()));
        left.forEach(pattern -> literals.remove(pattern.getSubject()));
        right.forEach(pattern -> literals.remove(pattern.getSubject()));
        return literals.stream().noneMatch(Node::isVariable);
    }

    Op plan(TriplePath path, InputRows input, List<Conjunct> conditions) {
        List<Var> ends = Stream.of(path.getSubject(), path.getObject())
                .filter(Node::isVariable)
                .map(Var::alloc)
                .toList();
        if (ends.size() == 2 && !scopes.of(ends).overlaps(input.possible())) {
            for (Conjunct condition : conditions) {
                for (Var end : ends) {
                    List<Expr> keys = KeyedPattern.keysOf(condition.equalities(), end, variable -> false);
                    if (!keys.isEmpty() && keys.stream().allMatch(KeyedPattern::isIri)) {
                        Table starts = TableFactory.create(List.of(end));
                        keys.stream()
                                .map(key -> BindingFactory.binding(
                                        end, key.getConstant().asNode()))
                                .distinct()
                                .forEach(starts::addBinding);
                        return Conjunct.filter(conditions, sequence(OpTable.create(starts), match(path, List.of(end))));
                    }
                }
            }
        }
        List<Var> joined = ends.stream()
                .filter(end -> scopes.of(end).overlaps(input.joined()))
                .toList();
        return Conjunct.filter(conditions, match(path, joined));
    }

    private static Op match(TriplePath path, List<Var> joined) {
        return joined.isEmpty()
                ? new OpPath(path)
                : OpLabel.create(new PlanOperator.JoinedPath(path, joined), new OpPath(path));
    }

    Op plan(List<Triple> patterns, InputRows input, List<Conjunct> conditions) {
        if (conditions.isEmpty()) {
            return match(patterns, input); // they are ordered when they run
        }
        Variables all = variablesOf(patterns);
        for (Conjunct condition : all.overlaps(input.possible()) ? List.<Conjunct>of() : conditions) {
            Collection<Expr> alternatives = alternativesOf(condition, all);
            if (alternatives.size() > 1) {
                List<Conjunct> others = new ArrayList<>(conditions);
                others.remove(condition);
                return lookUpEach(alternatives, patterns, input, others);
            }
        }
        return order(patterns, input, conditions);
    }

    /** Splits {@code ?a = :x || ?b = :y} by variable, so that each part can be looked up. */
    private Collection<Expr> alternativesOf(Conjunct condition, Variables unknown) {
        Map<Var, Expr> byVariable = new LinkedHashMap<>();
        for (ExprFunction2 equality : condition.equalities()) {
            boolean isFirst = equality.getArg1().isVariable();
            Expr variable = isFirst ? equality.getArg1() : equality.getArg2();
            if (!variable.isVariable()
                    || !scopes.of(variable.asVar()).isWithin(unknown)
                    || !KeyedPattern.isIriOrText(isFirst ? equality.getArg2() : equality.getArg1())) {
                return List.of();
            }
            byVariable.merge(variable.asVar(), equality, E_LogicalOr::new);
        }
        return byVariable.size() <= ALTERNATIVES_MAX ? byVariable.values() : List.of();
    }

    /** Each alternative leaves out the rows that the earlier ones have found. */
    private Op lookUpEach(
            Collection<Expr> alternatives, List<Triple> patterns, InputRows input, List<Conjunct> others) {
        List<Conjunct> last =
                Conjunct.take(others, condition -> condition.reads().readsGraph());
        OpDisjunction all = OpDisjunction.create();
        for (Expr alternative : alternatives) {
            List<Conjunct> own = new ArrayList<>(others);
            own.add(new Conjunct(alternative, scopes.readBy(alternative)));
            all.add(order(patterns, input, own));
            Expr isNew = new E_LogicalNot(new E_Coalesce(new ExprList(List.of(alternative, NodeValue.FALSE))));
            others.add(new Conjunct(isNew, scopes.readBy(isNew)));
        }
        return Conjunct.filter(last, all);
    }

    private Variables variablesOf(List<Triple> patterns) {
        return patterns.stream().map(scopes::of).reduce(Variables.NONE, Variables::plus);
    }

    /** Conditions and lookups divide the patterns into runs. Each run is ordered again when its input is known. */
    private Op order(List<Triple> patterns, InputRows input, List<Conjunct> conditions) {
        Variables all = variablesOf(patterns);
        List<Triple> remaining = new ArrayList<>(patterns);
        List<Conjunct> pending = new ArrayList<>(conditions);
        IdentityHashMap<Conjunct, List<ExprFunction2>> equalities = new IdentityHashMap<>();
        pending.forEach(condition -> equalities.put(condition, condition.equalities()));
        long choices = (long) patterns.size()
                * patterns.size()
                * equalities.values().stream().mapToInt(list -> 1 + list.size()).sum();
        Op plan = Conjunct.filter(Conjunct.take(pending, test -> test.isSettled(input, all)), OpTable.unit());
        InputRows rows = input;
        InputRows before = input;
        List<Triple> run = new ArrayList<>();
        while (!pending.isEmpty()) {
            Step next = choices > CHOICES_MAX
                    ? new Step(remaining.get(0), null, null, 0)
                    : cheapest(remaining, before, pending, equalities);
            remaining.remove(next.pattern);
            InputRows after = before.after(scopes.of(next.pattern));
            if (next.lookup == null) {
                run.add(next.pattern);
            } else if (next.lookup.keys().stream().allMatch(KeyedPattern::isIri)) {
                pending.remove(next.source); // the lookup finds nothing else
            }
            List<Conjunct> settled = Conjunct.take(pending, test -> test.isSettled(after, all));
            if (next.lookup != null || !settled.isEmpty()) {
                plan = sequence(plan, match(run, rows));
                if (next.lookup != null) {
                    plan = sequence(plan, OpLabel.create(next.lookup, match(List.of(next.pattern), InputRows.NONE)));
                }
                plan = Conjunct.filter(settled, plan);
                rows = after;
                run.clear();
            }
            before = after;
        }
        return sequence(plan, match(remaining, rows));
    }

    private Step cheapest(
            List<Triple> patterns,
            InputRows rows,
            List<Conjunct> conditions,
            IdentityHashMap<Conjunct, List<ExprFunction2>> equalities) {
        Predicate<Var> isKnown = variable -> scopes.of(variable).overlaps(rows.possible());
        Step best = new Step(patterns.get(0), null, null, Double.POSITIVE_INFINITY);
        for (Triple pattern : patterns) {
            double matched = order.rows(pattern, isKnown);
            best = matched < best.rows ? new Step(pattern, null, null, matched) : best;
            if (scopes.of(pattern.getObject()).overlaps(rows.joined())) {
                continue;
            }
            for (Conjunct condition : conditions) {
                for (Node term : List.of(pattern.getSubject(), pattern.getPredicate(), pattern.getObject())) {
                    List<Expr> keys = term instanceof Var variable && !isKnown.test(variable)
                            ? KeyedPattern.keysOf(equalities.getOrDefault(condition, List.of()), variable, isKnown)
                            : List.of();
                    if (!keys.isEmpty()) {
                        KeyedPattern lookup = new KeyedPattern(pattern, (Var) term, keys, order.isForSelector());
                        double found = order.rows(lookup, isKnown);
                        best = found <= best.rows ? new Step(pattern, lookup, condition, found) : best;
                    }
                }
            }
        }
        return best;
    }

    private Op match(List<Triple> patterns, InputRows input) {
        if (patterns.isEmpty()) {
            return OpTable.unit();
        }
        BasicPattern block = BasicPattern.wrap(new ArrayList<>(patterns));
        Set<Node> joined = new HashSet<>();
        for (Triple pattern : patterns) {
            if (scopes.of(pattern.getObject()).overlaps(input.joined())) {
                joined.add(pattern.getObject());
            }
        }
        return joined.isEmpty()
                ? new OpBGP(block)
                : OpLabel.create(new PlanOperator.JoinedPatterns(block, joined, order), new OpBGP(block));
    }

    /** Returns an operation that runs the second on the rows of the first. */
    static Op sequence(Op first, Op second) {
        if (OpJoin.isJoinIdentify(first) || OpJoin.isJoinIdentify(second)) {
            return OpJoin.isJoinIdentify(first) ? second : first;
        }
        OpSequence both = OpSequence.create();
        both.add(first);
        both.add(second);
        return both;
    }
}
