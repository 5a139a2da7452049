// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpVars;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpMinus;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.expr.E_Bound;
import org.apache.jena.sparql.expr.E_LogicalNot;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.path.P_Inverse;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.P_Path1;
import org.apache.jena.sparql.path.P_Path2;
import org.apache.jena.sparql.path.Path;

/**
 * Finds the resource to which each variable of one group of patterns belongs. That is the resource from which the
 * patterns lead to the variable. A variable is <em>exposed</em> if a match of the group excludes that resource, as
 * within one negation about it. A rival that the negation itself introduces is <em>foreign</em>, and its values must
 * exclude nobody.
 */
final class VariableOwners {

    /** @param isForward whether the pattern only follows its predicates from subject to object */
    record Edge(TriplePath pattern, List<Node> predicates, boolean isForward) {}

    private final boolean isNegated;

    /** For each variable, whether its resource was introduced within an odd number of negations. */
    private final Map<Node, Boolean> introduced = new HashMap<>();

    private final List<Edge> edges = new ArrayList<>();
    private final Map<Node, List<Node>> listed = new HashMap<>();
    private final Map<Var, Expr> computed = new HashMap<>();
    private final Set<Var> unbound = new HashSet<>();

    private VariableOwners(boolean isNegated) {
        this.isNegated = isNegated;
    }

    static VariableOwners of(Op group) {
        return new VariableOwners(/* isNegated= */ false).enter(group, /* negates= */ false);
    }

    /** Returns the ownership of a group within this one. */
    VariableOwners enter(Op group, boolean negates) {
        VariableOwners inner = new VariableOwners(isNegated != negates);
        inner.introduced.putAll(introduced);
        inner.edges.addAll(edges);
        inner.listed.putAll(listed);
        inner.computed.putAll(computed);
        inner.collect(group);
        inner.inherit();
        for (Edge edge : inner.edges) {
            for (Node end : List.of(edge.pattern.getSubject(), edge.pattern.getObject())) {
                if (end.isVariable()) {
                    inner.introduced.putIfAbsent(end, inner.isNegated);
                }
            }
        }
        inner.introduced.putIfAbsent(PROVIDER, false);
        return inner;
    }

    private void collect(Op operation) {
        edges.addAll(edgesOf(operation));
        switch (operation) {
            case OpTable values ->
                values.getTable()
                        .rows()
                        .forEachRemaining(row -> row.forEach((variable, term) -> {
                            List<Node> terms = new ArrayList<>(listed.getOrDefault(variable, List.of()));
                            terms.add(term);
                            listed.put(variable, terms);
                        }));
            case OpExtend bind -> computed.putAll(bind.getVarExprList().getExprs());
            case OpFilter filter -> {
                for (Expr condition : filter.getExprs()) {
                    if (condition instanceof E_LogicalNot not && not.getArg() instanceof E_Bound bound) {
                        unbound.add(bound.getArg().asVar());
                    }
                }
            }
            default -> {}
        }
        if (operation instanceof Op1 unary) {
            collect(unary.getSubOp());
        } else if (operation instanceof Op2 both) {
            collect(both.getLeft());
            if (!(both instanceof OpMinus || (both instanceof OpLeftJoin optional && mustStayUnbound(optional)))) {
                collect(both.getRight());
            }
        }
    }

    /** A resource that refers to {@code ?provider}, such as its offer or a report about it, belongs to it too. */
    private void inherit() {
        int known;
        do {
            known = introduced.size();
            for (Edge edge : edges) {
                Node subject = edge.pattern.getSubject();
                Node object = edge.pattern.getObject();
                if (edge.isForward && introduced.containsKey(subject) && object.isVariable()) {
                    introduced.putIfAbsent(object, introduced.get(subject));
                } else if (edge.isForward && subject.isVariable() && object.equals(PROVIDER)) {
                    introduced.putIfAbsent(subject, false);
                }
            }
        } while (introduced.size() > known);
    }

    /** Returns the patterns of a block, or nothing for any other operation. */
    static List<Edge> edgesOf(Op block) {
        return switch (block) {
            case OpBGP patterns ->
                patterns.getPattern().getList().stream()
                        .map(TriplePath::new)
                        .map(VariableOwners::edgeOf)
                        .toList();
            case OpPath path -> List.of(edgeOf(path.getTriplePath()));
            case OpSequence parts ->
                parts.getElements().stream()
                        .flatMap(part -> edgesOf(part).stream())
                        .toList();
            default -> List.of();
        };
    }

    private static Edge edgeOf(TriplePath pattern) {
        if (pattern.getPath() instanceof P_Inverse inverse) {
            return edgeOf(new TriplePath(pattern.getObject(), inverse.getSubPath(), pattern.getSubject()));
        }
        List<Node> predicates = new ArrayList<>();
        boolean isForward = pattern.getPath() != null && addLinks(pattern.getPath(), predicates);
        return new Edge(pattern, predicates, isForward);
    }

    private static boolean addLinks(Path path, List<Node> predicates) {
        return switch (path) {
            case P_Link link -> predicates.add(link.getNode());
            case P_Path2 both -> addLinks(both.getLeft(), predicates) && addLinks(both.getRight(), predicates);
            case P_Path1 unary -> !(unary instanceof P_Inverse) && addLinks(unary.getSubPath(), predicates);
            default -> false;
        };
    }

    /** Returns whether a filter keeps only the rows that an {@code OPTIONAL} does not match. */
    boolean mustStayUnbound(OpLeftJoin optional) {
        Set<Var> added = OpVars.visibleVars(optional.getRight());
        added.removeAll(OpVars.visibleVars(optional.getLeft()));
        return !Collections.disjoint(added, unbound);
    }

    boolean isExposed(Node term) {
        return introduced.getOrDefault(term, isNegated) != isNegated;
    }

    /** An aggregate is foreign too, because it may have the value of any rival. */
    boolean isForeign(Var variable) {
        return introduced.containsKey(variable) ? !isExposed(variable) : !Var.isNamedVar(variable);
    }

    /** Returns the predicates of the patterns whose object a variable is. */
    List<Node> predicatesOf(Var variable) {
        return edges.stream()
                .filter(edge -> edge.pattern.getObject().equals(variable))
                .flatMap(edge -> edge.predicates.stream())
                .distinct()
                .toList();
    }

    /** Returns the terms that {@code VALUES} gives a variable, or else the term itself. */
    List<Node> termsFor(Node term) {
        return listed.getOrDefault(term, List.of(term));
    }

    /** Returns the variables of an expression, with those of its {@code BIND} in place of a computed one. */
    List<Var> sourcesOf(Expr expression) {
        Set<Var> seen = new LinkedHashSet<>();
        List<Var> pending = new ArrayList<>(expression.getVarsMentioned());
        while (!pending.isEmpty()) {
            Var next = pending.removeLast();
            if (seen.add(next) && computed.containsKey(next)) {
                pending.addAll(computed.get(next).getVarsMentioned());
            }
        }
        return seen.stream().filter(variable -> !computed.containsKey(variable)).toList();
    }
}
