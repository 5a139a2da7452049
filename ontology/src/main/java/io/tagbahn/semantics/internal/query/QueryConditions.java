// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.Monitored;
import io.tagbahn.semantics.internal.sparql.PatternBlocks;
import io.tagbahn.semantics.internal.sparql.Scopes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.atlas.io.IndentedLineBuffer;
import org.apache.jena.graph.Node;
import org.apache.jena.query.Query;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpAsQuery;
import org.apache.jena.sparql.algebra.OpVars;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpMinus;
import org.apache.jena.sparql.algebra.op.OpModifier;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpSlice;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.PathBlock;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.expr.E_NotExists;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunctionOp;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.path.PathLib;
import org.apache.jena.sparql.serializer.FormatterElement;
import org.apache.jena.sparql.serializer.SerializationContext;
import org.apache.jena.sparql.util.FmtUtils;
import org.apache.jena.vocabulary.RDF;
import org.jspecify.annotations.Nullable;

/**
 * Divides a selector's query into the conditions that can leave a provider without a row. They keep their written
 * order, except that a pattern follows those that connect it to the provider, and that filters end their group.
 */
final class QueryConditions {

    private static final int TEXT_CHARS_MAX = 200;

    /** Stands for the object of a pattern, to find the values that a provider has instead. */
    private static final Var OBJECT = Var.alloc("?object");

    /**
     * @param text the condition as the query has it, so without any bound value
     * @param rows the query up to and including the condition
     * @param evidence the rows that have the values by which providers fail the condition
     * @param labels the variables of the evidence that are worth showing, with their names
     */
    record Condition(String text, Op rows, Op evidence, Map<Var, String> labels) {}

    /**
     * The place of an operation within the query.
     *
     * @param before what precedes it, which its rows are joined with
     * @param provider the variable whose value becomes that of {@code ?provider}
     */
    private record Place(Op before, Var provider) {
        Op complete(Op operation) {
            Op joined = OpJoin.createReduce(before, operation);
            return provider.equals(PROVIDER) ? joined : OpExtend.create(joined, PROVIDER, new ExprVar(provider));
        }
    }

    final List<Condition> all = new ArrayList<>();
    final SerializationContext names;
    private final Scopes scopes = new Scopes();
    private final Budget budget;

    /** Whether each row has the provider from the last condition on. Scopes cannot tell that of a group or a BIND. */
    private boolean hasProvider;

    QueryConditions(String text, boolean isProviderBound, Budget budget) {
        Query query = SelectorAlgebra.parse(text);
        query.setLimit(Query.NOLIMIT);
        this.names = new SerializationContext(query.getPrefixMapping());
        this.budget = budget;
        if (isProviderBound) {
            all.add(new Condition("the value of ?provider", OpTable.unit(), OpTable.unit(), Map.of()));
        }
        Op whole = SelectorAlgebra.of(query);
        divide(whole, new Place(OpTable.unit(), PROVIDER));
        all.add(new Condition("the query as a whole", whole, OpTable.unit(), Map.of()));
    }

    private void divide(Op operation, Place place) {
        switch (operation) {
            case Op block when PatternBlocks.isBlock(block) -> divideBlock(block, place);
            case OpFilter filter -> divideFilter(filter, place);
            case OpLeftJoin optional -> divide(optional.getLeft(), place);
            case OpJoin join -> {
                divide(join.getLeft(), place);
                divide(join.getRight(), new Place(OpJoin.createReduce(place.before, join.getLeft()), place.provider));
            }
            case OpMinus minus -> {
                divide(minus.getLeft(), place);
                Op excluded = OpJoin.create(minus.getLeft(), minus.getRight());
                add(place, "MINUS " + format(minus.getRight()), minus, excluded, labelsOf(minus.getRight()));
            }
            case OpExtend bind
            when bind.getVarExprList().getExpr(place.provider) instanceof ExprVar source ->
                divideAlone(bind.getSubOp(), source.asVar());
            case OpExtend bind -> {
                divide(bind.getSubOp(), place);
                if (bind.getVarExprList().contains(place.provider)) {
                    hasProvider = true;
                    add(place, "the assignment of " + place.provider, bind, OpTable.unit(), Map.of());
                }
            }
            case OpGroup group -> divideRowsOf(group, place);
            case OpModifier subquery -> {
                divideRowsOf(subquery, place);
                if (subquery instanceof OpSlice || !(place.before instanceof OpTable table && table.isJoinIdentity())) {
                    add(place, "the subquery " + format(subquery), subquery, OpTable.unit(), labelsOf(subquery));
                }
            }
            default -> add(place, format(operation), operation, OpTable.unit(), labelsOf(operation));
        }
    }

    /** The variables within a subquery are its own, so its conditions are not joined with what precedes it. */
    private void divideRowsOf(Op1 subquery, Place place) {
        if (scopes.of(place.provider).isWithin(scopes.of(subquery).possible())) {
            divideAlone(subquery.getSubOp(), place.provider);
        }
    }

    private void divideAlone(Op operation, Var provider) {
        boolean hadProvider = hasProvider;
        hasProvider = false;
        divide(operation, new Place(OpTable.unit(), provider));
        hasProvider |= hadProvider;
    }

    private void divideBlock(Op block, Place place) {
        List<TriplePath> rest = new ArrayList<>(patternsOf(block));
        List<TriplePath> met = new ArrayList<>();
        Set<Node> reached = new HashSet<>(OpVars.visibleVars(place.before));
        reached.add(place.provider);
        while (!rest.isEmpty()) {
            TriplePath next = rest.stream()
                    .filter(each -> reached.contains(each.getSubject()) || reached.contains(each.getObject()))
                    .findFirst()
                    .orElse(rest.getFirst());
            rest.remove(next);
            Stream.of(next.getSubject(), next.getObject())
                    .filter(Node::isVariable)
                    .forEach(reached::add);
            String link = next.isTriple()
                    ? format(next.getPredicate())
                    : next.getPath().toString(names.getPrologue());
            boolean isType = RDF.Nodes.type.equals(next.getPredicate());
            Map<Var, String> labels = labelsOf(Stream.of(next.getSubject())
                    .filter(Var::isVar)
                    .map(Var::alloc)
                    .toList());
            Op evidence = blockOf(met, null);
            if (!isType && next.getPath() != null && !next.getObject().equals(place.provider)) {
                labels.put(OBJECT, link);
                TriplePath anyObject = new TriplePath(next.getSubject(), next.getPath(), OBJECT);
                evidence = OpUnion.create(evidence, blockOf(met, anyObject));
            }
            String text = format(next.getSubject()) + " " + (isType ? "a" : link) + " " + format(next.getObject());
            add(place, text, blockOf(met, next), evidence, labels);
            met.add(next);
        }
    }

    private static List<TriplePath> patternsOf(Op block) {
        return switch (block) {
            case OpBGP triples ->
                triples.getPattern().getList().stream().map(TriplePath::new).toList();
            case OpPath path -> List.of(path.getTriplePath());
            default ->
                ((OpSequence) block)
                        .getElements().stream()
                                .flatMap(part -> patternsOf(part).stream())
                                .toList();
        };
    }

    private static Op blockOf(List<TriplePath> patterns, @Nullable TriplePath last) {
        PathBlock block = new PathBlock();
        Stream.concat(patterns.stream(), Stream.ofNullable(last)).forEach(block::add);
        return block.isEmpty() ? OpTable.unit() : PathLib.pathToTriples(block);
    }

    private void divideFilter(OpFilter filter, Place place) {
        divide(filter.getSubOp(), place);
        List<Expr> met = new ArrayList<>();
        Op rows = filter.getSubOp();
        for (Expr test : ExprList.splitConjunction(filter.getExprs())) {
            Op evidence = rows;
            met.add(test);
            rows = OpFilter.filterDirect(new ExprList(new ArrayList<>(met)), filter.getSubOp());
            if (test instanceof ExprFunctionOp exists) {
                Op pattern = exists.getGraphPattern();
                boolean isNegated = test instanceof E_NotExists;
                if (isNegated) {
                    evidence = pattern instanceof OpFilter inner
                            ? OpFilter.filterDirect(inner.getExprs(), OpJoin.create(evidence, inner.getSubOp()))
                            : OpJoin.create(evidence, pattern);
                }
                String text = (isNegated ? "FILTER NOT EXISTS " : "FILTER EXISTS ") + format(pattern);
                add(place, text, rows, evidence, labelsOf(OpVars.mentionedVars(pattern)));
            } else {
                add(
                        place,
                        "FILTER (" + Monitored.format(test, names) + ")",
                        rows,
                        evidence,
                        labelsOf(test.getVarsMentioned()));
            }
        }
    }

    /** A condition whose rows may lack the provider tells nothing about one, so it counts as part of the next. */
    private void add(Place place, String text, Op rows, Op evidence, Map<Var, String> labels) {
        budget.checkDeadline();
        Scopes.Scope scope = scopes.of(OpJoin.createReduce(place.before, rows));
        if (scopes.of(place.provider).isWithin(hasProvider ? scope.possible() : scope.certain())) {
            hasProvider = true;
            labels.keySet().removeAll(List.of(PROVIDER, place.provider));
            String line = text.replaceAll("\\s+", " ")
                    .replaceAll("\\?\\?\\d+|_:b\\d+", "[]")
                    .replace("?NOW()", "NOW()");
            all.add(new Condition(
                    line.length() <= TEXT_CHARS_MAX ? line : line.substring(0, TEXT_CHARS_MAX) + "...",
                    place.complete(rows),
                    place.complete(evidence),
                    labels));
        }
    }

    private static Map<Var, String> labelsOf(Op operation) {
        return labelsOf(OpVars.visibleVars(operation));
    }

    private static Map<Var, String> labelsOf(Collection<Var> variables) {
        Map<Var, String> labels = new LinkedHashMap<>();
        variables.stream()
                .filter(variable -> !variable.isBlankNodeVar())
                .sorted(Comparator.comparing(Var::getName))
                .forEach(variable -> labels.put(variable, variable.isAllocVar() ? "(aggregate)" : variable.toString()));
        return labels;
    }

    private String format(Node term) {
        return FmtUtils.stringForNode(term, names);
    }

    private String format(Op operation) {
        IndentedLineBuffer text = new IndentedLineBuffer();
        FormatterElement.format(text, names, OpAsQuery.asElement(operation));
        return text.asString().strip();
    }
}
