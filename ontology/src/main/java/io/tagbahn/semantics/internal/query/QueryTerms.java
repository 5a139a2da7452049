// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.model.InvalidArgument;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpVisitorBase;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpGraph;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.algebra.walker.Walker;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.expr.E_Bound;
import org.apache.jena.sparql.expr.E_Coalesce;
import org.apache.jena.sparql.expr.E_Random;
import org.apache.jena.sparql.expr.E_StrUUID;
import org.apache.jena.sparql.expr.E_UUID;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprAggregator;
import org.apache.jena.sparql.expr.ExprFunction0;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.ExprVisitor;
import org.apache.jena.sparql.expr.ExprVisitorBase;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.path.P_Inverse;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.P_NegPropSet;
import org.apache.jena.sparql.path.P_Path0;
import org.apache.jena.sparql.path.P_Path1;
import org.apache.jena.sparql.path.P_Path2;
import org.apache.jena.sparql.path.P_Seq;
import org.apache.jena.sparql.path.P_ZeroOrOne;
import org.apache.jena.sparql.path.Path;
import org.apache.jena.vocabulary.RDF;

/**
 * The variables and IRIs of a selector's query, including those in subqueries and in {@code EXISTS}. Immutable once
 * constructed.
 */
final class QueryTerms extends OpVisitorBase {

    /** The variables of triple patterns. */
    final Set<String> matched = new TreeSet<>();

    /** The variables that {@code AS} or {@code VALUES} sets. */
    final Set<String> assigned = new TreeSet<>();

    /** The variables of expressions. */
    final Set<String> read = new TreeSet<>();

    /** The variables that {@code BOUND} or {@code COALESCE} tests, which may therefore lack a value. */
    final Set<String> optional = new HashSet<>();

    final Set<String> iris = new TreeSet<>();

    /** The objects of the patterns with {@code rdf:type}. */
    final Set<Node> classes = new LinkedHashSet<>();

    /** The triple patterns, and the steps of the paths. */
    final List<Triple> triples = new ArrayList<>();

    boolean makesUuids;

    /** How often each variable is the subject or object of a pattern. */
    private final Map<String, Integer> occurrences = new TreeMap<>();

    /** The variables that stand for a predicate. */
    private final Set<String> links = new HashSet<>();

    /** The variables that are selected or grouped by. */
    private final Set<String> otherwiseUsed = new HashSet<>();

    final QueriedPredicates predicates = new QueriedPredicates();

    private int pathVariables;

    private final ExprVisitor expressions = new ExprVisitorBase() {
        @Override
        public void visit(ExprVar variable) {
            note(variable.asVar(), read);
        }

        @Override
        public void visit(NodeValue constant) {
            note(constant.asNode(), read);
        }

        @Override
        public void visit(ExprFunction1 function) {
            if (function instanceof E_Bound) {
                noteOptional(function.getArgs());
            }
        }

        @Override
        public void visit(ExprFunctionN function) {
            if (function instanceof E_Coalesce && function.numArgs() > 0) {
                noteOptional(function.getArgs().subList(0, function.numArgs() - 1));
            }
        }

        private void noteOptional(List<Expr> tested) {
            tested.stream().filter(Expr::isVariable).forEach(variable -> note(variable.asVar(), optional));
        }

        @Override
        public void visit(ExprFunction0 function) {
            if (function instanceof E_Random) {
                throw new InvalidArgument(
                        "query",
                        "RAND() is not supported, because a query runs again only when the facts change;"
                                + " to spread calls, remove LIMIT or ask for ties");
            }
            makesUuids |= function instanceof E_UUID || function instanceof E_StrUUID;
        }
    };

    QueryTerms(Op algebra) {
        Walker.walk(algebra, this, expressions);
    }

    /**
     * Returns the variables that occur only as one subject or object, and are not selected. A name that starts with
     * "any" or an underscore says that this is intended.
     */
    List<String> singletons() {
        return occurrences.keySet().stream()
                .filter(name -> occursOnly(name, 1))
                .filter(name -> !otherwiseUsed.contains(name))
                .filter(name -> !name.startsWith("any") && !name.startsWith("_"))
                .toList();
    }

    /**
     * Returns whether a variable is a subject or object this often, and is neither a predicate nor part of an
     * expression.
     */
    boolean occursOnly(String name, int times) {
        return occurrences.getOrDefault(name, 0) == times
                && !read.contains(name)
                && !assigned.contains(name)
                && !links.contains(name);
    }

    /** Returns whether a pattern, an expression or an assignment has a variable. */
    boolean mentions(String name) {
        return matched.contains(name) || read.contains(name) || assigned.contains(name);
    }

    private void noteEnd(Node term) {
        note(term, matched);
        if (Var.isNamedVar(term)) {
            occurrences.merge(term.getName(), 1, Integer::sum);
        }
    }

    private void note(Node term, Set<String> variables) {
        if (term.isURI()) {
            iris.add(term.getURI());
        } else if (Var.isNamedVar(term)) {
            variables.add(term.getName());
        }
    }

    @Override
    public void visit(OpBGP patterns) {
        for (Triple pattern : patterns.getPattern()) {
            triples.add(pattern);
            predicates.add(pattern);
            noteEnd(pattern.getSubject());
            note(pattern.getPredicate(), matched);
            note(pattern.getPredicate(), links);
            noteEnd(pattern.getObject());
            if (pattern.getPredicate().equals(RDF.Nodes.type)) {
                classes.add(pattern.getObject());
            }
        }
    }

    @Override
    public void visit(OpSequence block) {
        predicates.join(block);
    }

    @Override
    public void visit(OpPath path) {
        predicates.add(path.getTriplePath());
        noteEnd(path.getTriplePath().getSubject());
        notePath(path.getTriplePath().getPath());
        noteEnd(path.getTriplePath().getObject());
        noteSteps(
                path.getTriplePath().getSubject(),
                path.getTriplePath().getPath(),
                path.getTriplePath().getObject());
    }

    private void noteSteps(Node from, Path path, Node to) {
        Node between = Var.alloc(".step" + pathVariables++);
        if (path instanceof P_Link link) {
            triples.add(Triple.create(from, link.getNode(), to));
        } else if (path instanceof P_Inverse inverse) {
            noteSteps(/* from= */ to, inverse.getSubPath(), /* to= */ from);
        } else if (path instanceof P_Seq sequence) {
            noteSteps(from, sequence.getLeft(), between);
            noteSteps(between, sequence.getRight(), to);
        } else if (path instanceof P_Path2 alternatives) {
            noteSteps(from, alternatives.getLeft(), to);
            noteSteps(from, alternatives.getRight(), to);
        } else if (path instanceof P_Path1 repetition) {
            noteSteps(from, repetition.getSubPath(), to);
            if (!(path instanceof P_ZeroOrOne) && repetition.getSubPath() instanceof P_Link link) {
                noteSteps(between, link, between); // the link follows itself
            }
        }
    }

    private void notePath(Path path) {
        if (path instanceof P_Path0 link) {
            note(link.getNode(), matched);
        } else if (path instanceof P_Path1 unary) {
            notePath(unary.getSubPath());
        } else if (path instanceof P_Path2 binary) {
            notePath(binary.getLeft());
            notePath(binary.getRight());
        } else if (path instanceof P_NegPropSet negated) {
            negated.getNodes().forEach(this::notePath);
        }
    }

    @Override
    public void visit(OpTable values) {
        values.getTable().getVars().forEach(variable -> note(variable, assigned));
        values.getTable().rows().forEachRemaining(row -> row.forEach((variable, value) -> note(value, assigned)));
    }

    @Override
    public void visit(OpExtend bind) {
        bind.getVarExprList().getVars().forEach(variable -> note(variable, assigned));
    }

    // Jena's walker skips ORDER BY and GROUP BY expressions.
    @Override
    public void visit(OpOrder order) {
        order.getConditions().forEach(condition -> Walker.walk(condition.getExpression(), this, expressions));
    }

    @Override
    public void visit(OpProject select) {
        select.getVars().forEach(variable -> note(variable, otherwiseUsed));
    }

    @Override
    public void visit(OpGroup group) {
        group.getGroupVars().getVars().forEach(variable -> note(variable, otherwiseUsed));
        group.getGroupVars().forEachExpr((variable, expression) -> {
            note(variable, assigned);
            Walker.walk(expression, this, expressions);
        });
        for (ExprAggregator aggregate : group.getAggregators()) {
            ExprList arguments = aggregate.getAggregator().getExprList();
            if (arguments != null) {
                arguments.forEach(argument -> Walker.walk(argument, this, expressions));
            }
        }
    }

    @Override
    public void visit(OpGraph graph) {
        throw new InvalidArgument("query", "GRAPH is not supported, because a selector reads one graph; remove it");
    }
}
