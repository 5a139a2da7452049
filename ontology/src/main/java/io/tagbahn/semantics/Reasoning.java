// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.description.Facts;
import io.tagbahn.semantics.description.NamedParts;
import io.tagbahn.semantics.local.PersistentMap;
import io.tagbahn.semantics.rules.PredicateSet;
import io.tagbahn.semantics.rules.RuleTerms;
import io.tagbahn.semantics.rules.StandardRules;
import io.tagbahn.semantics.syntax.ParseMeter;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.reasoner.InfGraph;
import org.apache.jena.reasoner.Reasoner;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.OWLMicroReasoner;
import org.apache.jena.reasoner.rulesys.OWLMicroReasonerFactory;
import org.apache.jena.reasoner.rulesys.RDFSRuleReasonerFactory;
import org.apache.jena.sparql.graph.GraphFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the Jena reasoner, rules or model that a client infers with. Immutable and thread-safe.
 *
 * <pre>{@code
 * SemanticIndex.over(registry, Reasoning.owl());                                // the registry's ontologies
 * SemanticIndex.over(registry, Reasoning.of(new GenericRuleReasoner(rules)));
 * SemanticIndex.over(registry, Reasoning.of(infModel));                         // this model instead
 * SemanticIndex.over(registry, Reasoning.rules(file).withTags());               // and the facts in the tags
 * }</pre>
 *
 * <p>The reasoner runs once per ontology version, over the ontologies only, unless you add {@link #withTags}.
 * Its conclusions (subclass, subproperty, type,
 * equivalence, inverse, sameAs and the SKOS hierarchy) are compiled into a {@link Closure}, so only a {@link SparqlSelector} calls Jena.
 * Domain and range assign no types, and {@code owl:imports} is not followed.
 *
 * <p>Jena's types appear here, not in the client's signatures, so that a client that does not infer needs no Jena.
 *
 * <p>Jena's RDFS, OWL, transitive and generic rule reasoners are accepted; OWL Mini and OWL Full suit only small
 * ontologies. For any other reasoner, copy its inferences into a plain model. A schema that is bound with {@code bindSchema}
 * applies in every ontology scope, and must not have a reasoner of its own.
 *
 * <p>A run is stopped at its {@link ReasoningLimits}, except in your own builtins, and in a {@code regex} pattern that
 * backtracks without reading its text. The caller then gets the error up to 10 s late, but the daemon thread runs on.
 */
public final class Reasoning {

    /** The maximum size of a file of rules. */
    public static final int RULES_BYTES_MAX = RulesReader.BYTES_MAX;

    private static final Logger log = LoggerFactory.getLogger(Reasoning.class);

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
     * What a run of the reasoner adds to a closure.
     *
     * @param axioms the conclusions that no document states
     * @param diagnostics what every answer should say about the run
     * @param concludedPredicates those of the facts that the rules conclude, which no query matches
     */
    record Derivation(List<Axiom> axioms, List<String> diagnostics, Set<String> concludedPredicates) {

        static final Derivation NONE = new Derivation(List.of(), List.of(), Set.of());
    }

    /**
     * @param data the stated triples that the rules ran on
     * @param view see {@link Entailment#view}
     */
    record Inference(Graph data, DerivedAxioms derived, SafeBuiltins builtins, UnaryOperator<Graph> view) {}

    /** The rules that a run needs, and the predicates of the triples that they need. */
    record Plan(Optional<RuleSet> rules, boolean isRdfs, List<Node> predicates, Optional<RegistryHierarchy> hierarchy) {

        /** Runs the rules, on the thread of the budget. {@link DerivedAxioms} describes the order and the subjects. */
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
            entailed.ifPresent(target -> FactGraph.materialize(inferred.triples(), target, budget));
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
     * @param facts its memory, in the facts of a {@link ReasoningBudget}
     */
    record WholeRun(Plan plan, Inference inference, Derivation derivation, long facts) {}

    private Reasoning(Optional<RuleSet> rules, Optional<Graph> model, boolean isRdfs) {
        this(rules, model, ReasoningLimits.DEFAULT, isRdfs, /* readsTags= */ false, Set.of());
    }

    private Reasoning(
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

    /**
     * The conclusions of Jena's RDFS reasoner. A query follows the hierarchy when it asks for it, so large taxonomies are cheap.
     *
     * <p>A selector also follows the rest of the registry's hierarchy, such as equivalences, unions, SKOS and inverse properties.
     * Equivalent terms, such as a concept and its former name, are one term to it.
     */
    public static Reasoning rdfs() {
        Jena.start();
        return new Reasoning(Optional.of(RuleSet.of(Reasoners.rdfs())), Optional.empty(), /* isRdfs= */ true);
    }

    /**
     * Jena's OWL Micro reasoner, extended to classify classes under intersections and under {@code hasValue}, {@code
     * someValuesFrom} and {@code allValuesFrom} restrictions.
     */
    public static Reasoning owl() {
        Jena.start();
        return of(Reasoners.owl());
    }

    /**
     * Reads a file in Jena's rule syntax: UTF-8 or UTF-16, at most 1 MiB. It may include Jena's RDFS and OWL rules, but no
     * other file, and may use every builtin in Jena's {@code BuiltinRegistry} except {@code now}. A builtin that fails on a
     * value fails only that match, and answers get a diagnostic.
     *
     * @throws InvalidArgument if the file is unreadable or broken; the message gives the file, the line and the cause
     */
    public static Reasoning rules(Path file) {
        Jena.start();
        try (InputStream in = Files.newInputStream(file)) {
            return rules(file.toString(), in.readNBytes(RulesReader.BYTES_MAX + 1));
        } catch (NoSuchFileException e) {
            throw new InvalidArgument(file.toString(), "no such file");
        } catch (IOException e) {
            throw new InvalidArgument(file.toString(), "cannot read the file: " + Causes.reason(e));
        }
    }

    /**
     * Like {@link #rules(Path)}, for a document in memory.
     *
     * @param name identifies the document in error messages
     */
    public static Reasoning rules(String name, byte[] document) {
        Jena.start();
        return of(Reasoners.rules(name, document));
    }

    /**
     * Returns the reasoner that a command line or a configuration names: {@code rdfs}, {@code owl}, or a file of rules.
     *
     * @param files reads the file, if the setting names one
     *
     * @hidden
     */
    @Internal
    public static Reasoning named(String setting, Function<String, byte[]> files) {
        return switch (setting.strip().toLowerCase(Locale.ROOT)) {
            case "rdfs" -> rdfs();
            case "owl" -> owl();
            default -> rules(setting, files.apply(setting));
        };
    }

    /**
     * Takes the rules, settings and bound schema of Jena's RDFS, OWL, transitive or generic rule reasoner. The reasoner
     * is not modified.
     *
     * @throws InvalidArgument for any other reasoner, and for rules that a file could not have
     */
    public static Reasoning of(Reasoner reasoner) {
        Jena.start();
        return new Reasoning(Optional.of(RuleSet.of(reasoner)), Optional.empty(), /* isRdfs= */ false);
    }

    /**
     * Uses a model instead of the registry's ontologies. For an {@code InfModel}, its reasoner runs on its base model
     * within the limits. The model is copied when an index is created; later changes are not seen.
     *
     * @throws InvalidArgument as {@link #of(Reasoner)} does
     */
    public static Reasoning of(Model model) {
        Jena.start();
        Graph graph = model.getGraph();
        Optional<RuleSet> rules =
                graph instanceof InfGraph inferred ? Optional.of(RuleSet.of(inferred.getReasoner())) : Optional.empty();
        return new Reasoning(rules, Optional.of(RuleSet.stated(graph)), /* isRdfs= */ false);
    }

    /** Replaces {@link ReasoningLimits#DEFAULT}. */
    public Reasoning withLimits(ReasoningLimits newLimits) {
        return new Reasoning(rules, model, newLimits, isRdfs, readsTags, excluded);
    }

    /**
     * Hides one more ontology from the reasoner, such as another team's large one that makes it exceed its limits. The
     * hierarchy that the ontology states still matches.
     *
     * @param ontology the IRI under which it was uploaded
     */
    public Reasoning withoutOntology(Iri ontology) {
        Set<Iri> more = new HashSet<>(excluded);
        more.add(ontology);
        return new Reasoning(rules, model, limits, isRdfs, readsTags, Set.copyOf(more));
    }

    /**
     * Makes the reasoner also read the statement tags of the client's namespace as facts. It runs again whenever they change.
     *
     * <p>If the reasoner places a term under a concept, the hosts that have that term as a tag, or as the subject of a tag
     * {@code S a C}, match the concept. Tags that state axioms are left out.
     *
     * <p>A {@link Description} is read whole or not at all. Any other fact ends with its last registration; it is left out if its
     * literal is ill-typed, NaN or infinite. If a host states anything about a resource, a selector ignores for that host what only
     * other hosts state about the resource. The application trusts everybody who may register in the namespace.
     */
    public Reasoning withTags() {
        return new Reasoning(rules, model, limits, isRdfs, /* readsTags= */ true, excluded);
    }

    /** Whether the reasoner {@linkplain #withTags reads the tags}. */
    public boolean readsTags() {
        return readsTags;
    }

    /** Whether this was created from a model, and so needs no other ontology. */
    public boolean hasModel() {
        return model.isPresent();
    }

    /** Like {@link #compile(Collection, OntologyScope)}, with all axioms in scope. */
    public Closure compile(Collection<Ontology> ontologies) {
        return compile(ontologies, OntologyScope.EVERYTHING);
    }

    /**
     * Runs the reasoner over the ontologies, and the model if there is one. Blocks until it finishes or reaches a limit.
     *
     * @param ontologies must not be {@linkplain Ontology#condensed condensed}
     * @throws InvalidArgument if a limit is exceeded (the field is {@link ReasoningLimits#TIME} or {@link
     *     ReasoningLimits#SIZE}), or a rule fails
     * @throws IllegalStateException after {@link #withTags}, because only an index or a copy has the tags
     */
    public Closure compile(Collection<Ontology> ontologies, OntologyScope scope) {
        return compile(ontologies, scope, MemoryBudget.UNLIMITED);
    }

    /**
     * Like {@link #compile(Collection, OntologyScope)}, but also charges the reasoner's facts to a budget.
     *
     * @hidden
     */
    @Internal
    public Closure compile(Collection<Ontology> ontologies, OntologyScope scope, MemoryBudget memory) {
        if (readsTags) {
            throw new IllegalStateException(
                    "compile() cannot read tags; pass this reasoning to SemanticIndex.over or SemanticCopy.of");
        }
        List<Ontology> all = documents(ontologies);
        if (rules.isEmpty()) {
            return Closure.of(all, scope);
        }
        Derivation derivation = derive(all, scope, new FactInput(), terms(), Optional.empty(), memory, Optional.empty())
                .derivation();
        derivation.diagnostics().forEach(log::warn);
        return Closure.withDerived(all, scope, derivation);
    }

    /**
     * Returns what the reasoner would conclude if these ontologies were uploaded and these descriptions were registered. It needs no
     * registry, so use it to test rules and ontologies. It implies {@link #withTags}.
     *
     * @return a new plain model with the ontologies, the facts and all conclusions, in which each provider has its
     *     {@linkplain Description#provider generated IRI}
     * @throws InvalidArgument if a limit is exceeded or a rule fails
     */
    public Model infer(Collection<Ontology> ontologies, Collection<Description> descriptions) {
        List<String> facts = descriptions.stream()
                .flatMap(description -> description.tags().stream())
                .filter(TagReasoner::isFact)
                .map(Tag::spelling)
                .toList();
        PersistentMap.Editor<String, List<String>> parts =
                PersistentMap.<String, List<String>>empty().edit();
        for (Description description : descriptions) {
            String provider = description.provider().value();
            parts.put(
                    provider,
                    new NamedParts(description.tags().stream()
                                    .map(Tag::spelling)
                                    .toList())
                            .all(provider));
        }
        TagReasoner.Conclusions conclusions = new TagReasoner(this, ontologies, OntologyScope.EVERYTHING)
                .querying(PredicateSet.ALL)
                .conclude(facts, parts.build(), /* withGraph= */ true, MemoryBudget.UNLIMITED);
        conclusions.diagnostics().forEach(log::warn);
        Graph entailed = conclusions.graph().orElseThrow().graph();
        return ReasoningBudget.run(limits, MemoryBudget.UNLIMITED, budget -> {
            Model copy = ModelFactory.createDefaultModel();
            FactGraph.materialize(entailed.find(), copy.getGraph()::add, budget);
            return copy;
        });
    }

    /**
     * Returns a digest of everything but the limits, which is the same in every process. It ignores the labels of blank nodes.
     *
     * @hidden
     */
    @Internal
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
     *
     * @hidden
     */
    @Internal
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

    /** A class of its own, so that {@link Reasoning} loads without Jena and can say that it is missing. */
    private static final class Reasoners {

        static Reasoner rdfs() {
            return RDFSRuleReasonerFactory.theInstance().create(null);
        }

        static Reasoner owl() {
            return new OWLMicroReasoner(OWLMicroReasonerFactory.theInstance()).addRules(StandardRules.classification());
        }

        static Reasoner rules(String name, byte[] document) {
            return new GenericRuleReasoner(RulesReader.read(name, document));
        }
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
