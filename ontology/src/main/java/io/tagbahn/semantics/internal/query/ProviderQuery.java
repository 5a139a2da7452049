// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.query.StoredRows.Collected;
import io.tagbahn.semantics.internal.query.StoredRows.MismatchedRow;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.Doubt;
import io.tagbahn.semantics.internal.sparql.FirstRow;
import io.tagbahn.semantics.internal.sparql.Monitored;
import io.tagbahn.semantics.internal.sparql.PatternKinds;
import io.tagbahn.semantics.internal.sparql.RowOrder;
import io.tagbahn.semantics.internal.sparql.RowOrder.Group;
import io.tagbahn.semantics.internal.sparql.RowOrder.Row;
import io.tagbahn.semantics.internal.sparql.SelectorVariables;
import io.tagbahn.semantics.internal.sparql.StringValues;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import io.tagbahn.text.Suggestions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.query.Query;
import org.apache.jena.query.SortCondition;
import org.apache.jena.shared.PrefixMapping;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingBuilder;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.serializer.SerializationContext;
import org.apache.jena.sparql.util.ExprUtils;
import org.apache.jena.sparql.util.FmtUtils;
import org.jspecify.annotations.Nullable;

/**
 * The compiled query of a selector, without the values of its variables. Immutable and thread-safe.
 *
 * <p>ARQ runs everything but the outer solution modifiers. The limit depends on the hosts, so {@link RowOrder} sorts
 * all providers.
 */
public final class ProviderQuery {

    private final List<String> selected;
    private final List<Var> columns;
    private final PrefixMapping prefixes;
    private final QueryTerms terms;
    private final RequiredPatterns required;
    private final boolean asksAboutVersions;
    private final Set<Node> linksToProviders;
    private final int limit;
    private final List<String> singletons;
    private final String text;
    private final Negations negations;
    private final boolean isOrdered;
    private final Op algebra;
    private final RowOrder order;
    private final RowSteps steps;
    private final PatternParameters patternParameters;
    private final RivalPatterns rivals;
    private final boolean mayCompare;

    /** Caches the last rewritten query that {@link #among} has returned, by the probes that it doubts. */
    private volatile Map.@Nullable Entry<Set<PatternKinds.Probe>, ProviderQuery> doubting;

    /** @throws InvalidArgument if the text is not a query that a selector can run */
    public ProviderQuery(String text) {
        this(text, Set.of());
    }

    private ProviderQuery(String text, Set<PatternKinds.Probe> doubted) {
        this.text = text;
        Query query = SelectorAlgebra.parse(text);
        require(query.isSelectType(), "must be a SELECT query, as in SELECT ?provider WHERE { ... }");
        require(
                !query.hasDatasetDescription(),
                "FROM is not supported; a selector reads the ontologies, the facts and the conclusions");
        require(
                query.getOffset() <= 0,
                "an outer OFFSET is not supported; LIMIT already skips the providers that cannot take calls");
        Op whole = Substitutions.rename(SelectorAlgebra.of(query), CanonicalTerms::of);
        this.terms = new QueryTerms(whole);
        require(
                query.getProjectVars().contains(PROVIDER),
                "must select the variable ?provider, which names the hosts to call");
        require(isSetByQuery(PROVIDER.getName()), "selects ?provider, but no pattern has that variable");
        this.required = new RequiredPatterns(whole, PROVIDER);
        this.asksAboutVersions = terms.iris.stream().anyMatch(ProviderQuery::isAboutVersions);
        this.linksToProviders = terms.triples.stream()
                .filter(step -> step.getObject().equals(PROVIDER))
                .map(Triple::getPredicate)
                .collect(Collectors.toUnmodifiableSet());
        this.prefixes = query.getPrefixMapping();
        this.selected = List.copyOf(Var.varNames(query.getProjectVars()));
        this.columns = query.getProjectVars().stream()
                .filter(each -> !each.equals(PROVIDER))
                .toList();
        this.limit = query.hasLimit() ? (int) Math.min(query.getLimit(), Integer.MAX_VALUE) : Integer.MAX_VALUE;
        this.singletons = query.isQueryResultStar() ? List.of() : terms.singletons();
        Op rows = query.hasLimit() || query.hasOffset() ? ((Op1) whole).getSubOp() : whole;
        Op unprojected = query.isDistinct() || query.isReduced() ? ((Op1) rows).getSubOp() : rows;
        unprojected = query.isQueryResultStar() ? unprojected : ((Op1) unprojected).getSubOp();
        Op unsorted = query.hasOrderBy() ? ((OpOrder) unprojected).getSubOp() : unprojected;
        List<SortCondition> written = query.hasOrderBy() ? query.getOrderBy() : List.of();
        SerializationContext names = new SerializationContext(prefixes);
        this.negations = new Negations(Monitored.all(unsorted, names), doubted, names);
        this.isOrdered = query.hasOrderBy();
        this.order = new RowOrder(
                negations.rows,
                query.hasOrderBy() ? ((OpOrder) unprojected).getConditions() : List.of(),
                written.stream()
                        .map(key -> ExprUtils.fmtSPARQL(key.getExpression()))
                        .toList());
        Set<String> parameters = new HashSet<>(terms.read);
        parameters.removeIf(this::isSetByQuery);
        this.steps = RowSteps.of(order.rows, parameters);
        this.rivals = new RivalPatterns(unsorted);
        this.mayCompare = !rivals.compared((_, _) -> true).isEmpty();
        this.patternParameters = new PatternParameters(unsorted, terms);
        // DISTINCT saves memory, but would hide the sort keys and the operands.
        this.algebra = query.hasOrderBy() || !steps.calculations.isEmpty()
                ? steps.filtered
                : RowSteps.replace(rows, unsorted, steps.filtered);
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw new InvalidArgument("query", reason);
        }
    }

    private boolean isSetByQuery(String variable) {
        return terms.matched.contains(variable) || terms.assigned.contains(variable);
    }

    /** Returns the outer limit, or {@link Integer#MAX_VALUE}. */
    public int limit() {
        return limit;
    }

    /** Returns the limit for calls and watches, where {@code ORDER BY} alone asks for the best provider. */
    public int limitOfCalls() {
        return isOrdered && limit == Integer.MAX_VALUE ? 1 : limit;
    }

    /** Returns the variable that stands for {@code NOW()}, if the query has that function. */
    public Optional<String> timeVariable() {
        return Optional.of(SelectorVariables.NOW.getName()).filter(terms.read::contains);
    }

    /** Returns the IRIs in the patterns of the negations. */
    public Set<String> negatedIris() {
        return Collections.unmodifiableSet(negations.iris);
    }

    /**
     * Returns the query to run on a graph whose values have these kinds, and prepares the budget for it. It differs
     * from this query only if a negation may meet a value of the wrong kind.
     */
    public ProviderQuery among(PatternKinds kinds, Binding values, Budget budget) {
        budget.run = new Doubt.Run(kinds, values, budget.mismatches, new HashMap<>());
        Set<PatternKinds.Probe> doubted = new HashSet<>(negations.probes);
        doubted.removeIf(probe -> !kinds.meetsOtherKind(probe, values));
        if (doubted.isEmpty()) {
            return this;
        }
        var known = doubting;
        if (known == null || !known.getKey().equals(doubted)) {
            known = Map.entry(doubted, new ProviderQuery(text, doubted));
            doubting = known;
        }
        return known.getValue();
    }

    /** Returns the names of the selected variables. */
    public List<String> selected() {
        return selected;
    }

    /** Returns the selected variables apart from {@code ?provider}. */
    public List<Var> columns() {
        return columns;
    }

    /** Returns whether the query sets a variable with {@code AS} or {@code VALUES}. */
    public boolean isComputed(String variable) {
        return terms.assigned.contains(variable);
    }

    /**
     * @param indexed the variables that index the stored rows, whose values a row need not keep
     * @param keep receives the values that the graph may not hold already
     */
    private List<@Nullable Node> columnsOf(Binding row, List<Var> indexed, UnaryOperator<Node> keep) {
        if (columns.isEmpty()) {
            return List.of();
        }
        List<@Nullable Node> values = new ArrayList<>(columns.size());
        for (Var column : columns) {
            Node value = indexed.contains(column) ? null : row.get(column);
            values.add(
                    value == null || value.isBlank() ? null : isComputed(column.getName()) ? keep.apply(value) : value);
        }
        return Collections.unmodifiableList(values);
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

    /** Returns the triple patterns, and the steps of the paths. */
    public List<Triple> patterns() {
        return Collections.unmodifiableList(terms.triples);
    }

    /** Returns whether {@link #compared} has a pattern for any graph. */
    public boolean mayCompare() {
        return mayCompare;
    }

    /**
     * Returns the properties and classes by which the query compares providers with their rivals, as patterns.
     *
     * @param overlap tests whether some resource has both of two classes
     */
    public Set<Triple> compared(BiPredicate<Node, Node> overlap) {
        return rivals.compared(overlap);
    }

    /** Returns whether an IRI is generated, or is the link from such an IRI to the original one. */
    public static boolean isAboutVersions(String iri) {
        return iri.equals(Facts.SPECIALIZATION_OF.value())
                || OwnedIri.parse(iri).isPresent();
    }

    public boolean asksAboutVersions() {
        return asksAboutVersions;
    }

    /** Returns the predicates whose object is {@code ?provider}. */
    public Set<Node> linksToProviders() {
        return linksToProviders;
    }

    public boolean makesUuids() {
        return terms.makesUuids;
    }

    public RequiredPatterns required() {
        return required;
    }

    /** Returns whether a variable is the object of a pattern with {@code rdf:type}. */
    public boolean isClass(String variable) {
        return terms.classes.contains(Var.alloc(variable));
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
        if (!terms.matched.contains(variable) && !isParameter(variable)) {
            Set<String> known = new TreeSet<>(terms.matched);
            terms.read.stream().filter(this::isParameter).forEach(known::add);
            throw new InvalidArgument(
                    "query",
                    "the query has no such variable"
                            + Suggestions.nearest(variable, known)
                                    .map(meant -> "; did you mean ?" + meant + "?")
                                    .orElse(""));
        }
    }

    private boolean isParameter(String variable) {
        return terms.read.contains(variable)
                && !isSetByQuery(variable)
                && !variable.equals(SelectorVariables.NOW.getName());
    }

    /** Returns a variable that only expressions use, and that needs a value but is not among the bound ones. */
    public Optional<String> unboundVariable(Set<String> bound) {
        for (String variable : terms.read) {
            if (!bound.contains(variable) && isParameter(variable) && !terms.optional.contains(variable)) {
                return Optional.of(variable);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a variable that occurs once, is not selected and is not among the bound ones, so that it would match
     * anything.
     */
    public Optional<String> unboundSingleton(Set<String> bound) {
        for (String variable : singletons) {
            if (!bound.contains(variable)) {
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
     * Returns the distinct values of {@code ?provider} in the query's order, each with its first row. Providers that
     * tie have the same rank, and are sorted by IRI, so that all callers agree.
     *
     * @param warnings receives the reasons why the answer may not be what the query's author meant
     */
    public Map<Node, FirstRow> run(QueriedGraph graph, Binding values, Budget budget, Consumer<Diagnostic> warnings) {
        budget.mismatches.divertOuterRows((mismatch, row) -> {
            if (steps.mayHaveProvider(row, values)) {
                budget.mismatches.report(mismatch);
            }
        });
        RowEvaluator evaluator = new RowEvaluator(steps, order, columns, graph, values, budget);
        Map<List<@Nullable Node>, Group> byKey = new HashMap<>();
        List<Group> groups = new ArrayList<>();
        graph.forEachRow(algebra, linksToProviders, values, budget, (provider, bound) -> {
            Row row = new Row(
                    provider, steps.operandsOf(bound, StringValues::parse), columnsOf(bound, List.of(), term -> term));
            if (evaluator.calculate(row)) {
                budget.retainRow(bound.size() + steps.computed.size());
                groups.add(evaluator.complete(groupOf(bound, byKey, StringValues::parse), row));
            }
        });
        Map<Node, FirstRow> ranks = order.rank(groups, warnings);
        budget.mismatches.diagnostic().ifPresent(warnings);
        return ranks;
    }

    /**
     * Returns the variables that only the {@link RowSteps} read. The result of {@link #store} serves all of their
     * values.
     */
    public Set<String> stepParameters() {
        return steps.parameters;
    }

    /**
     * Returns the bound variables of patterns by which {@link #store} can index its result, which then serves all of
     * their values.
     */
    public List<String> indexableParameters(Binding values) {
        return patternParameters.among(values);
    }

    /**
     * Runs the query without its {@link RowSteps}. Exceeding either maximum exceeds the budget.
     *
     * @param indexedNames some {@link #indexableParameters}, whose values are left out
     * @param rowsMax the most rows that the steps may have to read for one selection
     */
    public StoredRows store(
            QueriedGraph graph, Binding bound, List<String> indexedNames, Budget budget, long rowsMax, long bytesMax) {
        List<Var> indexed = Var.varList(indexedNames);
        BindingBuilder fixed = Binding.builder();
        bound.forEach((variable, value) -> {
            if (!indexed.contains(variable)) {
                fixed.add(variable, value);
            }
        });
        Binding values = fixed.build();
        RowMemory memory = new RowMemory(budget, steps.parameters.isEmpty() ? Long.MAX_VALUE : rowsMax, bytesMax);
        Map<List<Node>, Collected> buckets = new HashMap<>();
        BiFunction<Binding, Integer, Collected> addRow = (row, width) -> {
            Collected bucket = buckets.computeIfAbsent(StoredRows.keyOf(row, indexed), _ -> {
                memory.addBucket();
                return new Collected();
            });
            memory.addRow(++bucket.rows, width);
            return bucket;
        };
        budget.mismatches.divertOuterRows((mismatch, row) -> {
            if (steps.mayHaveProvider(row, values)) {
                addRow.apply(row, steps.operandCount())
                        .mismatched
                        .add(new MismatchedRow(mismatch, row.get(PROVIDER), steps.operandsOf(row, memory::keep)));
            }
        });
        boolean isProviderComputed = terms.assigned.contains(PROVIDER.getName());
        graph.forEachRow(steps.stored, linksToProviders, values, budget, (provider, row) -> {
            budget.retainRow(row.size());
            Collected bucket =
                    addRow.apply(row, steps.operandCount() + order.variables().size() + columns.size());
            groupOf(row, bucket.groups, memory::keep)
                    .rows()
                    .add(new Row(
                            isProviderComputed ? memory.keep(provider).asNode() : provider,
                            steps.operandsOf(row, memory::keep),
                            columnsOf(row, indexed, memory::share)));
        });
        // Whether a run meets such a mismatch depends on the rows that its values let through.
        require(
                budget.mismatches.diagnostic().isEmpty(),
                "has a mismatch outside its outer filter, so its rows are not stored");
        return new StoredRows(steps, order, columns, graph, indexed, buckets, memory.bytes());
    }

    /** Returns the rows that have the same sort keys as a new one. */
    private Group groupOf(Binding row, Map<List<@Nullable Node>, Group> groups, Function<Node, NodeValue> parser) {
        return groups.computeIfAbsent(order.keyOf(row), key -> order.groupOf(key, parser));
    }
}
