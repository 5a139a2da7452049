// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.closure.Derivation;
import io.tagbahn.semantics.internal.closure.RegistryHierarchy;
import io.tagbahn.semantics.internal.closure.TagFacts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.rules.RuleTerms;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.OwnStatements;
import io.tagbahn.semantics.internal.selection.Premises;
import io.tagbahn.semantics.internal.selection.SharedFacts;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import io.tagbahn.semantics.internal.view.Synonyms;
import io.tagbahn.semantics.internal.view.Versions;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.GraphMemFactory;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/** Runs a reasoner over one version of the ontologies and the tags of a namespace. Immutable and thread-safe. */
public final class TagReasoner implements Premises {

    /**
     * The result of a run. The closure adds {@code incomplete} and {@code diagnostics} to the diagnostics of every
     * query.
     *
     * @param descriptions the set of the generated IRIs of the providers whose descriptions were read
     * @param illTyped the plain tags that were left out, because their literals are not valid for their datatypes, or
     *     are NaN or infinite
     * @param incomplete messages about the descriptions that were left out
     * @param diagnostics other messages, such as those about builtins that failed on a value
     * @param graph present if the run was asked for it
     */
    public record Conclusions(
            TermClosure closure,
            PersistentMap<String, String> descriptions,
            List<String> illTyped,
            List<String> incomplete,
            List<String> diagnostics,
            Optional<FactGraph> graph) {}

    private final ReasonerSetup setup;
    private final List<Ontology> ontologies;
    private final TermClosure stated;
    private final RuleTerms terms;
    private final RegistryHierarchy hierarchy;
    private final OntologyFacts ontologyFacts;
    private final PredicateSet queried;
    private final PredicateSet readsPredicate;

    /** Copies the reasoning's model, if it has one. The reasoner does not run yet. */
    public TagReasoner(ReasonerSetup setup, Collection<Ontology> ontologies, OntologyScope scope) {
        this.setup = setup;
        this.ontologies = setup.documents(ontologies);
        this.stated = TermClosure.withDerived(this.ontologies, scope, Derivation.NONE);
        this.terms = setup.terms();
        this.hierarchy = new RegistryHierarchy(stated);
        this.ontologyFacts = new OntologyFacts(setup.included(this.ontologies), scope);
        this.queried = PredicateSet.NONE;
        this.readsPredicate = predicatesFor(queried);
    }

    private TagReasoner(TagReasoner original, PredicateSet queried) {
        this.setup = original.setup;
        this.ontologies = original.ontologies;
        this.stated = original.stated;
        this.terms = original.terms;
        this.hierarchy = original.hierarchy;
        this.ontologyFacts = original.ontologyFacts;
        this.queried = queried;
        this.readsPredicate = predicatesFor(queried);
    }

    private PredicateSet predicatesFor(PredicateSet wanted) {
        return terms.readUnder(graphs(), setup.isRdfs() ? hierarchy.withSources(wanted) : wanted);
    }

    /** Returns a reasoner whose graph has every statement with one of these predicates, whether stated or concluded. */
    public TagReasoner querying(PredicateSet predicates) {
        return new TagReasoner(this, predicates);
    }

    public List<Ontology> ontologies() {
        return ontologies;
    }

    /** Returns the argument of {@link #querying}. */
    public PredicateSet queried() {
        return queried;
    }

    @Override
    public PredicateSet predicates() {
        return readsPredicate;
    }

    /**
     * Returns whether a reasoner reads a tag. Tags that state axioms are left out, so that a registration cannot change
     * the schema.
     */
    public static boolean isFact(Tag tag) {
        return tag instanceof Statement statement && Facts.isFact(statement);
    }

    /**
     * Returns whether adding or removing a fact can change the conclusions. Every statement of a description can,
     * because it decides whether the description is whole.
     *
     * @param fact the canonical spelling of a tag that {@linkplain #isFact states a fact}
     */
    public boolean reads(String fact) {
        return readsPredicate.test(TagTriples.predicateOf(fact))
                || OwnedIri.subjectOf(fact).isPresent();
    }

    @Override
    public TermClosure stated() {
        return stated;
    }

    /**
     * Runs the reasoner. Blocks until it finishes or reaches a limit.
     *
     * @param facts the canonical spellings of tags that {@linkplain #isFact state facts}
     * @throws InvalidArgument if a limit is exceeded or a rule fails
     */
    public Conclusions conclude(Collection<String> facts, MemoryBudget memory) {
        return conclude(facts, PersistentMap.empty(), PersistentMap.empty(), /* withGraph= */ false, memory);
    }

    /** Like {@link #conclude}, but keeps the graph, for the selectors whose predicates are queried. */
    public Conclusions concludeWithGraph(Collection<String> facts, MemoryBudget memory) {
        return conclude(facts, PersistentMap.empty(), PersistentMap.empty(), /* withGraph= */ true, memory);
    }

    /** See {@link OwnStatements} for {@code parts} and {@code links}. */
    Conclusions conclude(
            Collection<String> facts,
            PersistentMap<String, List<String>> parts,
            PersistentMap<String, List<String>> links,
            boolean withGraph,
            MemoryBudget memory) {
        return conclude(facts, parts, links, withGraph ? Optional.of(CanonicalTerms::into) : Optional.empty(), memory);
    }

    /** @param literals present if the graph is wanted; it may convert the triples on their way into the graph */
    Conclusions conclude(
            Collection<String> facts,
            PersistentMap<String, List<String>> parts,
            PersistentMap<String, List<String>> links,
            Optional<UnaryOperator<Consumer<Triple>>> literals,
            MemoryBudget memory) {
        Optional<Graph> entailed = literals.map(_ -> GraphMemFactory.createDefaultGraphSameTerm());
        OwnStatements own = new OwnStatements(sharedAmong(facts), parts, links);
        FactInput input = new FactInput(facts, this, own);
        ReasonerSetup.WholeRun run = run(
                input,
                facts.size(),
                memory,
                entailed.map(graph -> literals.orElseThrow().apply(graph::add)));
        Derivation derived = run.derivation();
        TermClosure closure = compile(
                derived, input.types(), new TagFacts(input.accepted(), PersistentMap.empty(), input.incomplete()));
        PersistentMap<String, String> descriptions = PersistentMap.setOf(input.descriptions());
        return new Conclusions(
                closure,
                descriptions,
                input.illTyped(),
                input.incomplete(),
                derived.diagnostics(),
                entailed.map(run.inference().view())
                        .map(graph -> new FactGraph(
                                new FactGraph.Contents(
                                        graph,
                                        descriptions,
                                        new Versions(synonyms()).with(List.of(), input.descriptions(), graph),
                                        own),
                                closure,
                                this,
                                run.facts())));
    }

    ReasonerSetup.WholeRun run(FactInput input, int facts, MemoryBudget memory, Optional<Consumer<Triple>> entailed) {
        try {
            return setup.derive(ontologies, stated.scope(), input, terms, Optional.of(hierarchy), memory, entailed);
        } catch (InvalidArgument e) {
            throw withFactCount(e, facts);
        }
    }

    static InvalidArgument withFactCount(InvalidArgument failure, int facts) {
        return new InvalidArgument(failure.field(), failure.reason() + " (tags that state facts: " + facts + ")");
    }

    TermClosure compile(Derivation derived, List<Axiom> types, TagFacts facts) {
        return TermClosure.withFacts(ontologies, stated.scope(), derived, types, facts);
    }

    SharedFacts sharedAmong(Collection<String> facts) {
        return new SharedFacts(facts, readsPredicate, synonyms());
    }

    @Override
    public RegistryHierarchy hierarchy() {
        return hierarchy;
    }

    /** Only RDFS uses the registry's synonyms. Other reasoners have their own rules for equivalence. */
    @Override
    public Synonyms synonyms() {
        return setup.isRdfs() ? hierarchy.synonyms() : Synonyms.NONE;
    }

    OntologyFacts ontologyFacts() {
        return ontologyFacts;
    }

    @Override
    public boolean isInOntology(Triple triple) {
        Node object = triple.getObject().isLiteral() ? Node.ANY : triple.getObject();
        return ontologies.stream()
                .flatMap(ontology -> ontology.graph().stream(triple.getSubject(), triple.getPredicate(), object))
                .map(CanonicalTerms::of)
                .anyMatch(triple::equals);
    }

    @Override
    public List<Triple> factsAbout(Node subject) {
        return ontologyFacts.find(subject, Node.ANY);
    }

    @Override
    public Set<String> ruleTerms() {
        return setup.ruleTerms();
    }

    @Override
    public boolean isRdfs() {
        return setup.isRdfs();
    }

    @Override
    public ReasoningLimits limits() {
        return setup.limits();
    }

    ReasonerSetup setup() {
        return setup;
    }

    @Override
    public List<Graph> graphs() {
        return setup.included(ontologies).stream().map(Ontology::graph).toList();
    }

    /** Returns the predicates of the facts and axioms that a rule may read. */
    Predicate<String> readByRules() {
        return predicatesFor(PredicateSet.NONE).or(Facts::isSchemaTerm);
    }
}
