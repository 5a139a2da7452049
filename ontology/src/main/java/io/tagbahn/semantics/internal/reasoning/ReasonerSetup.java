// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.closure.Derivation;
import io.tagbahn.semantics.internal.closure.RegistryHierarchy;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.rules.RuleTerms;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import io.tagbahn.text.Sha256;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.sparql.graph.GraphFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules, model and limits that a {@code Reasoning} has chosen, and a run of the reasoner with them. Immutable and
 * thread-safe.
 */
public final class ReasonerSetup {

    /** The logger has the name of the public class that wraps this one. */
    static final String LOGGER = "io.tagbahn.semantics.Reasoning";

    private static final Logger log = LoggerFactory.getLogger(LOGGER);

    private static final int CLASSES_LOGGED_MAX = 10;
    private static final int ONTOLOGIES_NAMED_MAX = 3;

    private final Optional<RuleSet> rules;
    private final Optional<Graph> model;
    private final ReasoningLimits limits;

    /** Whether the rules are known to be exactly those of RDFS. Other rules may read any triple. */
    private final boolean isRdfs;

    private final boolean readsTags;

    /** The ontologies that the reasoner does not read. */
    private final Set<Iri> excluded;

    /**
     * @param data the stated triples that the rules ran on
     * @param view see {@link Entailment#view}
     */
    record Inference(Graph data, DerivedAxioms derived, SafeBuiltins builtins, UnaryOperator<Graph> view) {}

    /** The rules that a run needs, and the predicates of the triples that they need. */
    record Plan(Optional<RuleSet> rules, boolean isRdfs, List<Node> predicates, Optional<RegistryHierarchy> hierarchy) {

        /** Runs the rules on the budget's thread. See {@link DerivedAxioms} for {@code order} and {@code isSubject}. */
        Inference infer(
                Graph data,
                DerivedAxioms.SharedOrder order,
                Predicate<String> isSubject,
                Optional<Consumer<Triple>> entailed,
                ReasoningBudget budget) {
            SafeBuiltins builtins = new SafeBuiltins(budget);
            Entailment inferred = rules.map(set -> isRdfs
                            ? new RdfsEntailment(data, set.rules(), hierarchy, budget)
                            : set.bind(data, builtins, budget))
                    .orElseGet(() -> new Entailment.Stated(data));
            DerivedAxioms derived = new DerivedAxioms(data, inferred, order, isSubject, budget);
            entailed.ifPresent(target -> EntailedTriples.materialize(inferred.triples(), target, budget));
            if (!derived.unsatisfiable().isEmpty()) {
                log.warn(
                        "ignoring the reasoner's conclusions about {} unsatisfiable classes: {}",
                        derived.unsatisfiable().size(),
                        derived.unsatisfiable().stream()
                                .limit(CLASSES_LOGGED_MAX)
                                .toList());
            }
            return new Inference(data, derived, builtins, inferred.view());
        }
    }

    /**
     * A run over all ontologies and facts.
     *
     * @param facts the run's memory, in the facts of a {@link ReasoningBudget}
     */
    record WholeRun(Plan plan, Inference inference, Derivation derivation, long facts) {}

    public ReasonerSetup(Optional<RuleSet> rules, Optional<Graph> model, boolean isRdfs) {
        this(rules, model, ReasoningLimits.DEFAULT, isRdfs, /* readsTags= */ false, Set.of());
    }

    private ReasonerSetup(
            Optional<RuleSet> rules,
            Optional<Graph> model,
            ReasoningLimits limits,
            boolean isRdfs,
            boolean readsTags,
            Set<Iri> excluded) {
        this.excluded = excluded;
        this.readsTags = readsTags;
        this.isRdfs = isRdfs;
        this.rules = rules;
        this.model = model;
        this.limits = limits;
    }

    public ReasonerSetup withLimits(ReasoningLimits newLimits) {
        return new ReasonerSetup(rules, model, newLimits, isRdfs, readsTags, excluded);
    }

    public ReasonerSetup withoutOntology(Iri ontology) {
        Set<Iri> more = new HashSet<>(excluded);
        more.add(ontology);
        return new ReasonerSetup(rules, model, limits, isRdfs, readsTags, Set.copyOf(more));
    }

    public ReasonerSetup withTags() {
        return new ReasonerSetup(rules, model, limits, isRdfs, /* readsTags= */ true, excluded);
    }

    public boolean readsTags() {
        return readsTags;
    }

    public boolean hasModel() {
        return model.isPresent();
    }

    /**
     * Runs the reasoner over the ontologies, and charges its facts to a budget.
     */
    public TermClosure compile(Collection<Ontology> ontologies, OntologyScope scope, MemoryBudget memory) {
        if (readsTags) {
            throw new IllegalStateException(
                    "compile() cannot read tags; pass this reasoning to SemanticIndex.over or SemanticCopy.of");
        }
        List<Ontology> all = documents(ontologies);
        if (rules.isEmpty()) {
            return TermClosure.of(all, scope);
        }
        Derivation derivation = derive(all, scope, new FactInput(), terms(), Optional.empty(), memory, Optional.empty())
                .derivation();
        derivation.diagnostics().forEach(log::warn);
        return TermClosure.withDerived(all, scope, derivation);
    }

    /** Returns a new plain model with the ontologies, the facts and all conclusions. */
    public Model infer(Collection<Ontology> ontologies, List<String> facts, PersistentMap<String, List<String>> parts) {
        TagReasoner.Conclusions conclusions = new TagReasoner(this, ontologies, OntologyScope.EVERYTHING)
                .querying(PredicateSet.ALL)
                .conclude(
                        facts,
                        parts,
                        PersistentMap.empty(),
                        Optional.of(UnaryOperator.identity()),
                        MemoryBudget.UNLIMITED);
        conclusions.diagnostics().forEach(log::warn);
        Graph entailed = conclusions.graph().orElseThrow().graph();
        return ReasoningBudget.run(limits, MemoryBudget.UNLIMITED, budget -> {
            Model copy = ModelFactory.createDefaultModel();
            EntailedTriples.materialize(entailed.find(), copy.getGraph()::add, budget);
            return copy;
        });
    }

    /**
     * Returns a digest of everything but the limits, which is the same in every process. It ignores the labels of blank
     * nodes.
     */
    public String fingerprint() {
        List<String> parts = new ArrayList<>(List.of("tags " + readsTags + ", model " + hasModel()));
        excluded.forEach(ontology -> parts.add("without " + ontology));
        rules.ifPresent(set -> {
            parts.add(set.rules().toString());
            set.hooks().forEach(hook -> parts.add(hook.getClass().getName()));
        });
        Stream.concat(model.stream(), rules.map(RuleSet::schema).stream())
                .flatMap(graph -> graph.stream())
                .forEach(triple -> parts.add(triple.toString().replaceAll("_:\\S+", "_")));
        Collections.sort(parts);
        return Sha256.of(String.join("\n", parts));
    }

    /**
     * Returns the IRIs that the rules use, except those of RDF, RDFS, OWL, XML Schema and SKOS.
     */
    public Set<String> ruleTerms() {
        return rules.stream()
                .flatMap(set -> set.rules().stream())
                .flatMap(RuleTerms::irisOf)
                .collect(Collectors.toUnmodifiableSet());
    }

    ReasoningLimits limits() {
        return limits;
    }

    boolean isRdfs() {
        return isRdfs;
    }

    Optional<RuleSet> ruleSet() {
        return rules;
    }

    RuleTerms terms() {
        return RuleTerms.of(rules.map(RuleSet::rules).orElse(List.of()));
    }

    /** Returns those of the {@link #documents} that the reasoner reads. */
    List<Ontology> included(List<Ontology> documents) {
        return documents.stream()
                .filter(ontology -> !excluded.contains(ontology.iri()))
                .toList();
    }

    /** Returns the ontologies, the model and the reasoner's own schema. */
    List<Ontology> documents(Collection<Ontology> ontologies) {
        List<Ontology> all = new ArrayList<>(ontologies);
        // Copied on the calling thread, which may be in a transaction or hold the model's lock.
        model.ifPresent(graph -> all.add(copy("urn:tagbahn:model", graph)));
        if (rules.isPresent() && !rules.get().schema().isEmpty()) {
            all.add(copy("urn:tagbahn:schema", rules.get().schema()).owningAllTerms());
        }
        return all;
    }

    /**
     * Runs the reasoner over the {@link #documents} and the facts, and returns the conclusions that they do not state.
     *
     * @param entailed if present, receives {@link Entailment#triples}
     */
    WholeRun derive(
            List<Ontology> documents,
            OntologyScope scope,
            FactInput facts,
            RuleTerms terms,
            Optional<RegistryHierarchy> hierarchy,
            MemoryBudget memory,
            Optional<Consumer<Triple>> entailed) {
        List<Ontology> included = included(documents);
        Predicate<String> readsLiterals = iri -> !readsTags || facts.reads(iri) || Facts.isSchemaTerm(iri);
        List<String> diagnostics = new ArrayList<>();
        excluded.stream()
                .filter(iri ->
                        documents.stream().noneMatch(ontology -> ontology.iri().equals(iri)))
                .map(iri -> "the reasoner is to leave out the ontology " + iri + ", but there is none with that IRI")
                .sorted()
                .forEachOrdered(diagnostics::add);
        try {
            return ReasoningBudget.run(limits, memory, budget -> {
                Plan plan = plan(included, hierarchy, entailed.isPresent());
                Graph data = ReasonerInput.merge(included, plan.predicates(), readsLiterals, scope, budget);
                facts.addTo(data, plan.predicates(), budget);
                Inference inference =
                        plan.infer(data, DerivedAxioms.SharedOrder.NONE, subject -> true, entailed, budget);
                diagnostics.addAll(inference.builtins().diagnostics());
                return new WholeRun(
                        plan,
                        inference,
                        new Derivation(inference.derived().axioms(), List.copyOf(diagnostics), terms.concluded()),
                        budget.facts());
            });
        } catch (InvalidArgument e) {
            throw hasModel() || included.size() < 2
                    ? e
                    : new InvalidArgument(e.field(), e.reason() + largest(included));
        }
    }

    private static String largest(List<Ontology> ontologies) {
        return ontologies.stream()
                .sorted(Comparator.comparingInt(Ontology::triples).reversed())
                .limit(ONTOLOGIES_NAMED_MAX)
                .map(ontology -> ontology.iri() + " (" + ontology.triples() + " triples)")
                .collect(Collectors.joining(
                        ", ",
                        "; the largest ontologies are ",
                        "; leave out one that you do not need with Reasoning.withoutOntology or --without-ontology"));
    }

    private Plan plan(List<Ontology> included, Optional<RegistryHierarchy> hierarchy, boolean needsAllTriples) {
        boolean axiomsSuffice = isRdfs && !needsAllTriples && ReasonerInput.hasNoAxiomAliases(included);
        return new Plan(
                rules,
                isRdfs,
                axiomsSuffice ? ReasonerInput.AXIOM_PREDICATES : ReasonerInput.ALL_PREDICATES,
                hierarchy);
    }

    private Ontology copy(String iri, Graph source) {
        if (source.size() > limits.size()) {
            throw new InvalidArgument(
                    ReasoningLimits.SIZE,
                    "the model has " + source.size() + " triples, more than the limit of " + limits.size());
        }
        Graph copy = GraphFactory.createDefaultGraph();
        source.find().filterDrop(triple -> triple.getObject().isTripleTerm()).forEach(copy::add);
        // A sum does not depend on the order of the triples.
        long hash =
                copy.stream().mapToLong(triple -> triple.toString().hashCode()).sum();
        String content = copy.size() + " " + hash;
        return new Ontology(
                new Iri(iri),
                Sha256.of(content),
                0,
                /* isTaxonomy= */ false,
                copy,
                source.getPrefixMapping().getNsPrefixMap(),
                List.of(),
                ParseMeter.unlimited());
    }
}
