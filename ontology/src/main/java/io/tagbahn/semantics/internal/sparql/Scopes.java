// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.query.SortCondition;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Table;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpGraph;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpN;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.core.VarExprList;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprAggregator;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunctionOp;
import org.apache.jena.sparql.expr.Unstable;
import org.jspecify.annotations.Nullable;

/** Finds out which variables the parts of one query bind and read. Confined to the query's thread. */
public final class Scopes {

    /** A set of variables. It is a bit set, because each of a query's thousands of parts may have thousands of them. */
    public record Variables(BigInteger bits) {
        static final Variables NONE = new Variables(BigInteger.ZERO);

        Variables plus(Variables others) {
            return new Variables(bits.or(others.bits));
        }

        Variables minus(Variables others) {
            return new Variables(bits.andNot(others.bits));
        }

        Variables among(Variables others) {
            return new Variables(bits.and(others.bits));
        }

        boolean isEmpty() {
            return bits.signum() == 0;
        }

        boolean overlaps(Variables others) {
            return !among(others).isEmpty();
        }

        public boolean isWithin(Variables others) {
            return minus(others).isEmpty();
        }
    }

    /**
     * The variables of an operation.
     *
     * @param certain those that each row binds
     * @param possible those that some row may bind
     * @param mentioned all, including those of expressions and subqueries
     * @param sensitive those whose value in an input row would change the operation's meaning
     * @param isLinear whether it handles each input row by itself, with lookups in the graph
     */
    public record Scope(
            Variables certain, Variables possible, Variables mentioned, Variables sensitive, boolean isLinear) {

        /** Returns whether running the operation on rows with these variables is the same as joining it with them. */
        boolean accepts(Variables input) {
            return isLinear && !sensitive.overlaps(input);
        }
    }

    /**
     * What an expression depends on.
     *
     * @param isStable false if each evaluation gives a new value, as with {@code RAND()}
     * @param readsGraph whether it has {@code EXISTS}
     */
    record Reads(Variables variables, boolean isStable, boolean readsGraph) {
        static final Reads NOTHING = new Reads(Variables.NONE, true, false);

        Reads plus(Reads more) {
            return new Reads(variables.plus(more.variables), isStable && more.isStable, readsGraph || more.readsGraph);
        }
    }

    private final Map<Node, Variables> variables = new HashMap<>();
    private final IdentityHashMap<Op, Scope> scopes = new IdentityHashMap<>();

    /** Returns the set of one variable, or the empty set for a constant. */
    public Variables of(Node term) {
        return term.isVariable()
                ? variables.computeIfAbsent(term, first -> new Variables(BigInteger.ONE.shiftLeft(variables.size())))
                : Variables.NONE;
    }

    Variables of(Triple pattern) {
        return of(pattern.getSubject()).plus(of(pattern.getPredicate())).plus(of(pattern.getObject()));
    }

    Variables of(Collection<Var> some) {
        return some.stream().map(this::of).reduce(Variables.NONE, Variables::plus);
    }

    Reads readBy(Expr expression) {
        if (expression instanceof ExprFunctionOp exists) {
            return new Reads(of(exists.getGraphPattern()).mentioned, true, true);
        } else if (expression instanceof ExprFunction function) {
            return readBy(function.getArgs()).plus(new Reads(Variables.NONE, !(function instanceof Unstable), false));
        }
        return expression.isVariable() ? new Reads(of(expression.asVar()), true, false) : Reads.NOTHING;
    }

    Reads readBy(@Nullable Iterable<Expr> expressions) {
        Reads all = Reads.NOTHING;
        if (expressions != null) {
            for (Expr expression : expressions) {
                all = all.plus(readBy(expression));
            }
        }
        return all;
    }

    public Scope of(Op operation) {
        Scope scope = scopes.get(operation);
        if (scope == null) {
            scope = analyze(operation);
            scopes.put(operation, scope);
        }
        return scope;
    }

    private Scope analyze(Op operation) {
        return switch (operation) {
            case OpBGP patterns ->
                binding(patterns.getPattern().getList().stream().map(this::of).reduce(Variables.NONE, Variables::plus));
            case OpPath path ->
                binding(of(path.getTriplePath().getSubject())
                        .plus(of(path.getTriplePath().getObject())));
            case OpTable values -> analyze(values.getTable());
            case OpN sequence ->
                sequence.getElements().stream().map(this::of).reduce(binding(Variables.NONE), Scopes::join);
            case Op2 binary -> analyze(binary, of(binary.getLeft()), of(binary.getRight()));
            case Op1 unary -> analyze(unary, of(unary.getSubOp()));
            default -> new Scope(Variables.NONE, Variables.NONE, Variables.NONE, Variables.NONE, false);
        };
    }

    private static Scope binding(Variables all) {
        return new Scope(all, all, all, Variables.NONE, true);
    }

    private Scope analyze(Table table) {
        List<Var> defined = new ArrayList<>(table.getVars());
        table.rows().forEachRemaining(row -> defined.removeIf(variable -> !row.contains(variable)));
        Variables all = of(table.getVars());
        return new Scope(of(defined), all, all, Variables.NONE, true);
    }

    private static Scope join(Scope left, Scope right) {
        return new Scope(
                left.certain.plus(right.certain),
                left.possible.plus(right.possible),
                left.mentioned.plus(right.mentioned),
                left.sensitive.plus(right.sensitive),
                left.isLinear && right.accepts(left.possible));
    }

    private Scope analyze(Op2 operation, Scope left, Scope right) {
        Scope both = join(left, right);
        return switch (operation) {
            case OpJoin _ -> both;
            case OpUnion _ ->
                new Scope(
                        left.certain.among(right.certain),
                        both.possible,
                        both.mentioned,
                        both.sensitive,
                        left.isLinear && right.isLinear);
            case OpLeftJoin optional -> {
                Reads reads = readBy(optional.getExprs());
                yield new Scope(
                        left.certain,
                        both.possible,
                        both.mentioned.plus(reads.variables),
                        both.sensitive.plus(right.possible.plus(reads.variables).minus(left.certain)),
                        both.isLinear && reads.isStable);
            }
            default -> new Scope(left.certain, left.possible, both.mentioned, Variables.NONE, false);
        };
        // MINUS
    }

    private Scope analyze(Op1 operation, Scope rows) {
        if (operation instanceof OpFilter filter) {
            return evaluating(rows, readBy(filter.getExprs()), Variables.NONE);
        } else if (operation instanceof OpExtend bind) {
            VarExprList assignments = bind.getVarExprList();
            return evaluating(rows, readBy(assignments.getExprs().values()), of(assignments.getVars()));
        } else if (operation instanceof OpGraph graph) {
            // ARQ substitutes each input row into the operation, which only plain patterns and conditions tolerate.
            Op body = graph.getSubOp();
            Op patterns =
                    body instanceof OpFilter filter && !readBy(filter.getExprs()).readsGraph ? filter.getSubOp() : body;
            Scope named = join(rows, binding(of(graph.getNode())));
            boolean isLinear = named.isLinear && PatternBlocks.isBlock(patterns);
            return new Scope(named.certain, named.possible, named.mentioned, named.sensitive, isLinear);
        } else if (operation instanceof OpProject project) {
            Variables kept = of(project.getVars());
            return new Scope(rows.certain.among(kept), kept, rows.mentioned.plus(kept), Variables.NONE, false);
        } else if (operation instanceof OpGroup group) {
            Variables kept = of(group.getGroupVars().getVars());
            Reads reads = readBy(group.getGroupVars().getExprs().values());
            for (ExprAggregator aggregate : group.getAggregators()) {
                kept = kept.plus(of(aggregate.getVar()));
                reads = reads.plus(readBy(aggregate.getAggregator().getExprList()));
            }
            return new Scope(
                    Variables.NONE, kept, rows.mentioned.plus(kept).plus(reads.variables), Variables.NONE, false);
        }
        Reads keys = operation instanceof OpOrder order
                ? readBy(order.getConditions().stream()
                        .map(SortCondition::getExpression)
                        .toList())
                : Reads.NOTHING;
        return new Scope(rows.certain, rows.possible, rows.mentioned.plus(keys.variables), Variables.NONE, false);
    }

    /** An expression may fail, so the variable that it sets is never certain. */
    private static Scope evaluating(Scope rows, Reads reads, Variables assigned) {
        return new Scope(
                rows.certain,
                rows.possible.plus(assigned),
                rows.mentioned.plus(assigned).plus(reads.variables),
                rows.sensitive.plus(assigned).plus(reads.variables.minus(rows.certain)),
                rows.isLinear && reads.isStable);
    }
}
