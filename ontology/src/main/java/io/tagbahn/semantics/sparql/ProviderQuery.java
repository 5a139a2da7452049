// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.local.TransitiveGraph;
import io.tagbahn.semantics.local.TripleCounts;
import io.tagbahn.semantics.rules.PredicateSet;
import io.tagbahn.text.Suggestions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.query.ARQ;
import org.apache.jena.query.Query;
import org.apache.jena.query.SortCondition;
import org.apache.jena.shared.PrefixMapping;
import org.apache.jena.sparql.algebra.Algebra;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Transform;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpSlice;
import org.apache.jena.sparql.core.DatasetGraphFactory;
import org.apache.jena.sparql.core.Substitute;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingComparator;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.engine.main.QueryEngineMain;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprTransform;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.nodevalue.XSDFuncOp;
import org.apache.jena.sparql.util.Context;
import org.apache.jena.sparql.util.ExprUtils;
import org.apache.jena.sparql.util.FmtUtils;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.jspecify.annotations.Nullable;

/**
 * The compiled query of a selector, without the values of its variables. Immutable and thread-safe.
 *
 * <p>ARQ runs everything but the outer solution modifiers. The limit depends on the hosts, so all providers have to be sorted.
 * That is done here, because ARQ would evaluate the sort keys again for each comparison.
 *
 * @hidden
 */
@Internal
public final class ProviderQuery {

    private static final Var PROVIDER = Var.alloc("provider");

    private final PrefixMapping prefixes;
    private final QueryTerms terms;
    private final List<FollowedLink> links;
    private final List<ProviderPattern> providerPatterns;
    private final RequiredPatterns required;
    private final int limit;
    private final Op algebra;

    /** The outer {@code ORDER BY}, with each expression replaced by a variable that the algebra binds. */
    private final List<SortCondition> order = new ArrayList<>();

    /** The sort keys as the query has them. */
    private final List<String> keyTexts = new ArrayList<>();

    /** @throws InvalidArgument if the text is not a query that a selector can run */
    public ProviderQuery(String text) {
        Query query = CheckedQuery.parse(text);
        require(query.isSelectType(), "must be a SELECT query, as in SELECT ?provider WHERE { ... }");
        require(
                !query.hasDatasetDescription(),
                "FROM is not supported; a selector reads the ontologies, the facts and the conclusions");
        require(
                query.getOffset() <= 0,
                "an outer OFFSET is not supported; LIMIT already skips the providers that cannot take calls");
        Op whole = Algebra.compile(query);
        this.terms = new QueryTerms(whole);
        this.providerPatterns = ProviderPattern.among(terms.steps, PROVIDER);
        this.links = FollowedLink.among(terms.steps);
        require(
                query.getProjectVars().contains(PROVIDER),
                "must select the variable ?provider, which names the hosts to call");
        require(isSetByQuery(PROVIDER.getName()), "selects ?provider, but no pattern has that variable");
        this.required = new RequiredPatterns(whole, PROVIDER);
        this.prefixes = query.getPrefixMapping();
        this.limit = query.hasLimit() ? (int) Math.min(query.getLimit(), Integer.MAX_VALUE) : Integer.MAX_VALUE;
        if (query.hasOrderBy()) {
            query.getOrderBy().forEach(key -> keyTexts.add(ExprUtils.fmtSPARQL(key.getExpression())));
        }
        this.algebra =
                query.hasOrderBy() ? withSortKeys(whole) : query.hasLimit() ? ((OpSlice) whole).getSubOp() : whole;
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw new InvalidArgument("query", reason);
        }
    }

    private Op withSortKeys(Op modifier) {
        if (!(modifier instanceof OpOrder sorted)) {
            return withSortKeys(((Op1) modifier).getSubOp());
        }
        Op rows = sorted.getSubOp();
        for (SortCondition condition : sorted.getConditions()) {
            Expr key = condition.getExpression();
            Var variable = key.isVariable() ? key.asVar() : Var.alloc(".key" + order.size());
            rows = key.isVariable() ? rows : OpExtend.create(rows, variable, key);
            order.add(new SortCondition(variable, condition.getDirection()));
        }
        return rows;
    }

    private boolean isSetByQuery(String variable) {
        return terms.matched.contains(variable) || terms.assigned.contains(variable);
    }

    /** Returns the outer limit, or {@link Integer#MAX_VALUE}. */
    public int limit() {
        return limit;
    }

    public Map<String, String> prefixes() {
        return prefixes.getNsPrefixMap();
    }

    public Set<String> iris() {
        return Collections.unmodifiableSet(terms.iris);
    }

    public PredicateSet predicates(Map<String, Term> values) {
        return terms.predicates.with(values);
    }

    public RequiredPatterns required() {
        return required;
    }

    public Stream<ProviderIriCheck> iriChecks(Binding values) {
        return Stream.concat(links.stream(), providerPatterns.stream().map(pattern -> pattern.with(values)));
    }

    /** Returns the objects of the patterns with {@code rdf:type}. */
    public List<Node> classes(Binding values) {
        return terms.classes.stream()
                .map(type -> Var.lookup(values, type))
                .filter(Node::isURI)
                .toList();
    }

    /** @throws InvalidArgument if the variable cannot be given a value */
    public void checkBindable(String variable) {
        require(!terms.assigned.contains(variable), "the query sets it with AS or VALUES");
        if (!terms.matched.contains(variable) && !terms.read.contains(variable)) {
            Set<String> known = new TreeSet<>(terms.matched);
            known.addAll(terms.read);
            throw new InvalidArgument(
                    "query",
                    "the query has no such variable"
                            + Suggestions.nearest(variable, known)
                                    .map(meant -> "; did you mean ?" + meant + "?")
                                    .orElse(""));
        }
    }

    /** Returns a variable that only expressions use, and that is not among the bound ones. */
    public Optional<String> unboundVariable(Set<String> bound) {
        for (String variable : terms.read) {
            if (!bound.contains(variable) && !isSetByQuery(variable)) {
                return Optional.of(variable);
            }
        }
        return Optional.empty();
    }

    /** Parses one term in Turtle's syntax, with the query's prefixes. */
    public Term parseTerm(String turtle) {
        return BoundValues.parse(turtle, prefixes);
    }

    /** Formats a term in Turtle's syntax, with the query's prefixes. */
    public String format(Node term) {
        return FmtUtils.stringForNode(term, prefixes);
    }

    /**
     * Returns the distinct values of {@code ?provider} in the query's order, each with its rank. Providers that tie have the same
     * rank, and are sorted by IRI, so that all callers agree.
     *
     * @param warnings receives the reasons why the order may not be what the query's author meant
     */
    public Map<Node, Integer> run(
            Graph graph, TripleCounts counts, Binding values, Budget budget, Consumer<Diagnostic> warnings) {
        terms.randomFunctions.forEach(
                function -> warnings.accept(
                        Diagnostic.about(
                                function,
                                "is not evaluated for each call, but only when the facts change; to spread calls, remove LIMIT or ask for ties")));
        Map<List<@Nullable Node>, List<Node>> byKey = new HashMap<>();
        PatternOrder patternOrder = new PatternOrder(counts);
        Context context = budget.newContext(patternOrder::optimizer);
        context.set(ARQ.stageGenerator, patternOrder.stages());
        QueryIterator rows = QueryEngineMain.getFactory()
                .create(
                        substitute(values),
                        DatasetGraphFactory.wrap(metered(graph, budget)),
                        BindingFactory.root(),
                        context)
                .iterator();
        try {
            rows.forEachRemaining(row -> {
                Node provider = values.contains(PROVIDER) ? values.get(PROVIDER) : row.get(PROVIDER);
                if (provider != null) {
                    budget.retainRow();
                    List<@Nullable Node> key = new ArrayList<>(order.size());
                    order.forEach(condition ->
                            key.add(row.get(condition.getExpression().asVar())));
                    byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(provider);
                }
            });
        } finally {
            rows.close();
        }
        return sorted(byKey, warnings);
    }

    private Map<Node, Integer> sorted(Map<List<@Nullable Node>, List<Node>> byKey, Consumer<Diagnostic> warnings) {
        // Unlike List.sort, a tree does not throw if values have no total order, such as times with and without a zone.
        Map<List<@Nullable NodeValue>, List<Node>> byValue = new TreeMap<>(this::compare);
        byKey.forEach((key, providers) -> {
            List<@Nullable NodeValue> values = new ArrayList<>(key.size());
            key.forEach(term -> values.add(term == null ? null : NodeValue.makeNode(term)));
            byValue.computeIfAbsent(values, first -> new ArrayList<>()).addAll(providers);
        });
        for (int i = 0; i < order.size(); i++) {
            mixedKinds(i, byValue).forEach(warnings);
        }
        Map<Node, Integer> ranks = new LinkedHashMap<>();
        List<@Nullable NodeValue> previous = null;
        int rank = 0;
        for (Map.Entry<List<@Nullable NodeValue>, List<Node>> tied : byValue.entrySet()) {
            rank += previous == null || isTie(previous, tied.getKey()) ? 0 : 1;
            previous = tied.getKey();
            tied.getValue().sort(Comparator.comparing(Node::toString));
            for (Node provider : tied.getValue()) {
                ranks.putIfAbsent(provider, rank);
            }
        }
        return ranks;
    }

    private List<Diagnostic> mixedKinds(int key, Map<List<@Nullable NodeValue>, List<Node>> byValue) {
        SortKeyKinds kinds = new SortKeyKinds(
                keyTexts.get(key),
                !terms.matched.contains(order.get(key).getExpression().getVarName()));
        byValue.forEach((values, providers) -> kinds.add(values.get(key), providers));
        return kinds.warnings();
    }

    /** ARQ orders equal numbers of different types, such as 1 and 1.0, by their spelling. They still tie. */
    private static boolean isTie(List<@Nullable NodeValue> one, List<@Nullable NodeValue> other) {
        for (int i = 0; i < one.size(); i++) {
            NodeValue left = one.get(i);
            NodeValue right = other.get(i);
            boolean isEqual = (left != null && right != null && left.isNumber() && right.isNumber())
                    ? XSDFuncOp.compareNumeric(left, right) == Expr.CMP_EQUAL
                    : Objects.equals(left, right);
            if (!isEqual) {
                return false;
            }
        }
        return true;
    }

    private int compare(List<@Nullable NodeValue> one, List<@Nullable NodeValue> other) {
        int result = 0;
        for (int i = 0; result == 0 && i < order.size(); i++) {
            int ascending = BindingComparator.compareNodesRaw(one.get(i), other.get(i));
            result = order.get(i).getDirection() == Query.ORDER_DESCENDING ? -ascending : ascending;
        }
        return result;
    }

    /** Replaces variables throughout the algebra, so that a new value needs no parsing or compiling. */
    private Op substitute(Binding values) {
        Transform patterns = new TransformCopy() {
            @Override
            public Op transform(OpBGP triples) {
                return Substitute.substitute(triples, values);
            }

            @Override
            public Op transform(OpPath path) {
                return Substitute.substitute(path, values);
            }
        };
        ExprTransform expressions = new ExprTransformCopy() {
            @Override
            public Expr transform(ExprVar variable) {
                return variable.copySubstitute(values);
            }
        };
        return Transformer.transform(patterns, expressions, algebra);
    }

    /** Charges each search, triple and followed edge, because a query can read the graph for a long time without producing a row. */
    private static Graph metered(Graph graph, Budget budget) {
        Graph meteredEdges = TransitiveGraph.metered(graph, budget::step);
        return new GraphBase() {
            @Override
            protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
                budget.step();
                return meteredEdges.find(pattern).mapWith(triple -> {
                    budget.step();
                    return triple;
                });
            }
        };
    }
}
