// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import io.tagbahn.semantics.internal.local.TripleCounts;
import io.tagbahn.semantics.internal.query.ProviderQuery;
import io.tagbahn.semantics.internal.query.QueriedGraph;
import io.tagbahn.semantics.internal.query.Rejection;
import io.tagbahn.semantics.internal.query.StoredRows;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.FirstRow;
import io.tagbahn.semantics.internal.view.Versions;
import io.tagbahn.semantics.internal.view.ViewGraph;
import io.tagbahn.semantics.internal.view.Views;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The ontologies, the facts and all conclusions of one run of a reasoner, for selectors to query. Immutable and
 * thread-safe.
 *
 * <p>The conclusions are materialized, because an inference graph changes when it is read, and so serves only one query
 * at a time. The closure of the stated hierarchy is not: a {@link TransitiveGraph} supplies it.
 */
public final class FactGraph {

    /**
     * The stack that {@link #select} needs. ARQ follows a path by recursion, and a description may be one long chain.
     */
    public static final long STACK_BYTES = 32 << 20;

    /** The field of the error of {@link #checkNegations}. */
    public static final String NEGATION = "negation";

    /**
     * What a run of the reasoner has produced.
     *
     * @param descriptions the generated IRIs of the descriptions that it has read
     */
    public record Contents(
            Graph graph, PersistentMap<String, String> descriptions, Versions versions, OwnStatements own) {}

    private final Contents contents;
    private final Graph graph;
    private final TripleCounts counts;
    private final Premises premises;
    private final TermChecks checks;
    private final long facts;
    private final RowStore store;
    private final Disputes disputes;

    // These are built on first use. No lock is needed, because all threads build equal ones.
    private volatile @Nullable HostViews views;
    private volatile @Nullable HostViews viewsOfVersions;
    private volatile @Nullable DisputeFinder finder;

    /** The last result of {@link #with}. An index finds the same disputes in one lookup after another. */
    private volatile @Nullable FactGraph disputed;

    /** @param facts the memory that the reasoner holds, as a number of facts */
    public FactGraph(Contents contents, TermClosure closure, Premises premises, long facts) {
        this(
                contents,
                TripleCounts.of(contents.graph()),
                new TermChecks(contents.graph(), closure, premises),
                premises,
                facts,
                Disputes.NONE);
    }

    private FactGraph(
            Contents contents,
            TripleCounts counts,
            TermChecks checks,
            Premises premises,
            long facts,
            Disputes disputes) {
        this.contents = contents;
        this.graph = contents.graph();
        this.counts = counts;
        this.premises = premises;
        this.checks = checks;
        this.facts = facts;
        this.store = new RowStore(facts, limits());
        this.disputes = disputes;
    }

    /** Returns the same graph with views that keep the conflicting statements of different hosts apart. */
    public FactGraph with(Disputes found) {
        FactGraph next = disputed;
        if (next == null || !next.disputes.equals(found)) {
            next = new FactGraph(contents, counts, checks, premises, facts, found);
            next.finder = finder;
            disputed = next;
        }
        return next;
    }

    public Disputes disputes() {
        return disputes;
    }

    private HostViews viewsFor(SparqlSelector selector) {
        return views(asksAboutVersions(selector));
    }

    /** A selector asks about versions if it follows the link to an original IRI, or has a generated IRI. */
    private static boolean asksAboutVersions(SparqlSelector selector) {
        boolean asksAboutVersions = selector.query().asksAboutVersions();
        for (Term value : selector.boundTerms().values()) {
            asksAboutVersions |= value instanceof Iri iri && ProviderQuery.isAboutVersions(iri.value());
        }
        return asksAboutVersions;
    }

    private HostViews views(boolean ofVersions) {
        HostViews known = ofVersions ? viewsOfVersions : views;
        if (known == null) {
            known = new HostViews(contents, premises, disputes, finder().twins(), ofVersions);
            if (ofVersions) {
                viewsOfVersions = known;
            } else {
                views = known;
            }
        }
        return known;
    }

    private DisputeFinder finder() {
        DisputeFinder known = finder;
        if (known == null) {
            known = new DisputeFinder(graph, contents.own(), contents.versions(), premises);
            finder = known;
        }
        return known;
    }

    /**
     * Returns the statements that count for a selector only depending on which hosts state them. Usually there are
     * none.
     */
    public DisputableFacts disputable(SparqlSelector selector) {
        return finder().disputable(selector);
    }

    /**
     * Finds the hosts that disagree.
     *
     * @param hostsByStatement for those of the {@link #disputable} statements whose hosts are known
     * @param drained those sources of {@linkplain DisputableFacts#compared compared} triples of which no host can take
     *     calls
     */
    public Disputes findDisputes(
            Map<String, Set<InstanceId>> hostsByStatement,
            Map<String, Set<InstanceId>> hostsByProvider,
            Map<InstanceId, ServiceName> services,
            Set<String> drained) {
        return finder().find(hostsByStatement, hostsByProvider, services, drained);
    }

    /**
     * Returns whether this graph knows something about a provider that a former one did not. See {@link ProviderNews}.
     */
    public boolean hasNewsAbout(String provider, FactGraph former) {
        return !graph.equals(former.graph) && new ProviderNews(former, this, provider).exist();
    }

    /** Reuses the index of terms of an earlier graph, which would otherwise take a scan of all descriptions. */
    public void inheritChecks(FactGraph earlier, List<Triple> added) {
        checks.inherit(earlier.checks, added);
    }

    public static Stream<Node> termsOf(Triple triple) {
        return Stream.of(triple.getSubject(), triple.getPredicate(), triple.getObject());
    }

    public Graph graph() {
        return graph;
    }

    Premises premises() {
        return premises;
    }

    OwnStatements ownStatements() {
        return contents.own();
    }

    public boolean isInOntology(Triple triple) {
        return premises.isInOntology(triple);
    }

    /** Returns the copies of a description's named parts, by the name of each part. */
    public Map<Node, Node> copiesOf(String description) {
        return contents.own().copiesOf(description);
    }

    public ReasoningLimits limits() {
        return premises.limits();
    }

    /**
     * Runs a selector's query on the calling thread.
     *
     * @throws InvalidArgument if the query exceeds the budget or fails
     */
    public Providers select(SparqlSelector selector, Budget budget) {
        return select(selector, budget, Set.of(), () -> {});
    }

    /**
     * Like {@link #select(SparqlSelector, Budget)}, but reads the query's stored rows if there are any.
     *
     * @param factTerms the IRIs in the facts, so that the diagnostics also know those that the reasoner has not read
     * @param storeLater called if the query has run often enough to be worth a call of {@link #store}
     */
    public Providers select(SparqlSelector selector, Budget budget, Set<String> factTerms, Runnable storeLater) {
        Binding values = valuesOf(selector);
        List<RowStore.Entry> entries = entriesOf(selector, values);
        Optional<StoredRows> rows =
                entries.isEmpty() ? Optional.empty() : entries.getLast().rows();
        List<Diagnostic> warnings = new ArrayList<>();
        Map<Node, FirstRow> found = budget.enforceIsolatingRows(() -> {
            budget.checkDeadline();
            return rows.isPresent()
                    ? rows.get().select(values, budget, warnings::add)
                    : selector.query()
                            .among(checks.kinds(), values, budget)
                            .run(queriedBy(selector), values, budget, warnings::add);
        });
        TermChecks.Findings findings =
                checks.of(selector, values, factTerms, disputable(selector).isComplete());
        for (RowStore.Entry entry : entries) {
            if (hasOnlyPlainValues(selector, entry, factTerms)) {
                entry.findings = findings;
            }
            if (rows.isEmpty() && store.noteRun(entry, budget.steps())) {
                storeLater.run();
            }
        }
        checks.ofKinds(selector, values, viewsFor(selector).views(), warnings::add);
        return providersOf(found, viewsFor(selector), warnings, findings);
    }

    /**
     * Says why providers have no row. It runs the query once for each of its conditions, all within one budget.
     *
     * @throws InvalidArgument if that exceeds the budget
     */
    public Rejections explain(SparqlSelector selector, Budget budget) {
        Binding values = valuesOf(selector);
        Rejection.All found = budget.enforceIsolatingRows(
                () -> Rejection.find(selector, queriedBy(selector), checks.kinds(), values, budget));
        Map<Node, FirstRow> positions = new LinkedHashMap<>();
        found.byProvider().keySet().forEach(each -> positions.put(each, new FirstRow(positions.size(), List.of())));
        TermChecks.Findings none = new TermChecks.Findings(List.of(), Map.of(), Map.of());
        return new Rejections(
                providersOf(positions, viewsFor(selector), new ArrayList<>(), none),
                List.copyOf(found.byProvider().values()),
                found.ofOthers(),
                found.lastCondition());
    }

    /** @throws InvalidArgument if a negation has a term that is probably misspelled, so that it would exclude nobody */
    public void checkNegations(SparqlSelector selector, Set<String> factTerms) {
        checks.checkNegations(selector, factTerms);
    }

    /**
     * Returns the result of {@link #select}, or empty if that takes more than filtering stored rows. Any thread may
     * call it.
     *
     * @throws InvalidArgument if the filter exceeds the budget
     */
    public Optional<Providers> filterStoredRows(SparqlSelector selector, Budget budget, Set<String> factTerms) {
        Binding values = valuesOf(selector);
        List<RowStore.Entry> entries = entriesOf(selector, values);
        if (entries.isEmpty()) {
            return Optional.empty();
        }
        RowStore.Entry entry = entries.getLast();
        Optional<StoredRows> rows = entry.rows().filter(stored -> stored.isQuick(values));
        TermChecks.Findings findings = rows.isPresent() ? entry.findings : null;
        if (findings == null || !findings.holdFor(factTerms) || !hasOnlyPlainValues(selector, entry, factTerms)) {
            return Optional.empty();
        }
        List<Diagnostic> warnings = new ArrayList<>();
        Map<Node, FirstRow> found =
                budget.enforceIsolatingRows(() -> rows.orElseThrow().select(values, budget, warnings::add));
        checks.ofKinds(selector, values, viewsFor(selector).views(), warnings::add);
        return Optional.of(providersOf(found, viewsFor(selector), warnings, findings));
    }

    /**
     * Stores the rows of a query that are the same for all values of its parameters, if {@link #select} has asked for
     * that. It needs the stack of {@link #select}.
     *
     * @param reasonerBytesMax the memory that the reasoner may use, toward which the rows count
     * @throws InvalidArgument if the query exceeds a limit without those values, in which case it goes on running for
     *     each value
     */
    public void store(SparqlSelector selector, Budget budget, long reasonerBytesMax) {
        Binding values = valuesOf(selector);
        store.takeDue(entriesOf(selector, values)).ifPresent(entry -> {
            RowStore.Allowance allowed = store.allow(entry, reasonerBytesMax);
            budget.limitSteps(allowed.steps());
            StoredRows rows = budget.enforceIsolatingRows(() -> selector.query()
                    .among(checks.kinds(), values, budget)
                    .store(queriedBy(selector), values, entry.indexed, budget, allowed.rows(), allowed.bytes()));
            store.put(entry, rows, reasonerBytesMax);
        });
    }

    private List<RowStore.Entry> entriesOf(SparqlSelector selector, Binding values) {
        boolean ofVersions = asksAboutVersions(selector);
        return store.use(selector, ofVersions ? List.of() : selector.query().indexableParameters(values), ofVersions);
    }

    private Binding valuesOf(SparqlSelector selector) {
        if (selector.needsCurrentTime()) {
            throw new IllegalArgumentException(selector + " has NOW(), and needs a time");
        }
        Views names = viewsFor(selector).views();
        BindingBuilder builder = Binding.builder();
        selector.boundTerms()
                .forEach((variable, term) -> builder.add(Var.alloc(variable), names.termFor(TagTriples.nodeOf(term))));
        return builder.build();
    }

    private QueriedGraph queriedBy(SparqlSelector selector) {
        Views names = viewsFor(selector).views();
        boolean renamesTerms = false;
        for (String iri : selector.query().iris()) {
            Node term = Vocabulary.node(iri);
            renamesTerms |= !names.termFor(term).equals(term);
        }
        Map<Triple, List<String>> compared =
                disputes.drained().isEmpty() ? Map.of() : disputable(selector).compared();
        return new QueriedGraph(graph, counts, names, renamesTerms, triple -> {
            List<String> sources = compared.isEmpty() ? null : compared.get(triple);
            return sources != null && disputes.drained().containsAll(sources);
        });
    }

    /** Returns whether the values that vary within an entry cause no diagnostics about terms. */
    private boolean hasOnlyPlainValues(SparqlSelector selector, RowStore.Entry entry, Set<String> factTerms) {
        for (Collection<String> varying : List.of(selector.query().stepParameters(), entry.indexed)) {
            for (String variable : varying) {
                if (!checks.addsNothing(selector, variable, factTerms)) {
                    return false;
                }
            }
        }
        return true;
    }

    private Providers providersOf(
            Map<Node, FirstRow> found, HostViews known, List<Diagnostic> diagnostics, TermChecks.Findings findings) {
        diagnostics.addAll(findings.diagnostics());
        List<String> iris = new ArrayList<>(found.size());
        List<Integer> ranks = new ArrayList<>(found.size());
        List<List<@Nullable Node>> columns = new ArrayList<>(found.size());
        Map<Integer, HostGroup> groups = new HashMap<>(0);
        boolean hasLiterals = false;
        for (Map.Entry<Node, FirstRow> provider : found.entrySet()) {
            hasLiterals |= provider.getKey().isLiteral();
            if (provider.getKey().isURI()) {
                Optional<HostViews.Selected> group = known.groupOf(provider.getKey());
                group.ifPresent(some -> groups.put(iris.size(), some.hosts()));
                iris.add(
                        group.isPresent()
                                ? group.get().provider()
                                : provider.getKey().getURI());
                ranks.add(provider.getValue().rank());
                columns.add(provider.getValue().columns());
            }
        }
        if (hasLiterals) {
            diagnostics.add(Diagnostic.hint("some values of ?provider are literals, which select no host"));
        }
        return new Providers(
                Collections.unmodifiableList(iris),
                Collections.unmodifiableList(ranks),
                Collections.unmodifiableList(columns),
                findings.unknownTerms(),
                Diagnostics.ofEntries(diagnostics),
                Collections.unmodifiableMap(groups));
    }

    /**
     * Returns the providers that some values of a selector could select, or empty if there are more than the maximum.
     */
    public Optional<Set<String>> candidates(SparqlSelector selector, Iterator<String> described, int max) {
        Views names = views(selector.query().asksAboutVersions()).views();
        Graph common = new ViewGraph(graph, names, selector.query().linksToProviders(), _ -> false, () -> {});
        return selector.query()
                .required()
                .find(common, counts, described, max)
                .map(found -> found.stream()
                        .flatMap(name -> names.providersOf(Vocabulary.node(name)).stream())
                        .map(Node::getURI)
                        .collect(Collectors.toSet()));
    }
}
