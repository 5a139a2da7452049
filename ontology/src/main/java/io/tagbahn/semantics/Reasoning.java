// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.reasoning.ReasonerSetup;
import io.tagbahn.semantics.internal.reasoning.RuleSet;
import io.tagbahn.semantics.internal.reasoning.RulesReader;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.rules.StandardRules;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.apache.jena.graph.Graph;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.reasoner.InfGraph;
import org.apache.jena.reasoner.Reasoner;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.OWLMicroReasoner;
import org.apache.jena.reasoner.rulesys.OWLMicroReasonerFactory;
import org.apache.jena.reasoner.rulesys.RDFSRuleReasonerFactory;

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
 * <p>The reasoner runs once per ontology version, over the ontologies only, unless you add {@link #withTags}. Its
 * conclusions (subclass, subproperty, type, equivalence, inverse, sameAs and the SKOS hierarchy) are compiled into a
 * {@link Closure}, so only a {@link SparqlSelector} calls Jena. Domain and range assign no types, and
 * {@code owl:imports} is not followed.
 *
 * <p>Jena's types appear here, not in the client's signatures, so that a client that does not infer needs no Jena.
 *
 * <p>Jena's RDFS, OWL, transitive and generic rule reasoners are accepted; OWL Mini and OWL Full suit only small
 * ontologies. For any other reasoner, copy its inferences into a plain model. A schema that is bound with
 * {@code bindSchema} applies in every ontology scope, and must not have a reasoner of its own.
 *
 * <p>A run is stopped at its {@link ReasoningLimits}, except in your own builtins, and in a {@code regex} pattern that
 * backtracks without reading its text. The caller then gets the error up to 10 s late, but the daemon thread runs on.
 */
public final class Reasoning {

    /** The maximum size of a file of rules. */
    public static final int RULES_BYTES_MAX = RulesReader.BYTES_MAX;

    private final ReasonerSetup setup;

    private Reasoning(ReasonerSetup setup) {
        this.setup = setup;
    }

    /** @hidden */
    @Internal
    public ReasonerSetup setup() {
        return setup;
    }

    /**
     * The conclusions of Jena's RDFS reasoner. A query follows the hierarchy when it asks for it, so large taxonomies
     * are cheap.
     *
     * <p>A selector also follows the rest of the registry's hierarchy, such as equivalences, unions, SKOS and inverse
     * properties. Equivalent terms, such as a concept and its former name, are one term to it.
     */
    public static Reasoning rdfs() {
        Jena.start();
        return new Reasoning(
                new ReasonerSetup(Optional.of(RuleSet.of(Reasoners.rdfs())), Optional.empty(), /* isRdfs= */ true));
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
     * Reads a file in Jena's rule syntax: UTF-8, or UTF-16 with a byte order mark, and at most 1 MiB. It may include
     * Jena's RDFS and OWL rules, but no other file, and may use every builtin in Jena's {@code BuiltinRegistry} except
     * {@code now}. A builtin that fails on a value fails only that match, and answers get a diagnostic.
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
        return new Reasoning(
                new ReasonerSetup(Optional.of(RuleSet.of(reasoner)), Optional.empty(), /* isRdfs= */ false));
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
        return new Reasoning(new ReasonerSetup(rules, Optional.of(RuleSet.stated(graph)), /* isRdfs= */ false));
    }

    /** Replaces {@link ReasoningLimits#DEFAULT}. */
    public Reasoning withLimits(ReasoningLimits newLimits) {
        return new Reasoning(setup.withLimits(newLimits));
    }

    /**
     * Hides one more ontology from the reasoner, such as another team's large one that makes it exceed its limits. The
     * hierarchy that the ontology states still matches.
     *
     * @param ontology the IRI under which it was uploaded
     */
    public Reasoning withoutOntology(Iri ontology) {
        return new Reasoning(setup.withoutOntology(ontology));
    }

    /**
     * Makes the reasoner also read the statement tags of the client's namespace as facts. It runs again whenever they
     * change.
     *
     * <p>If the reasoner places a term under a concept, the hosts that have that term as a tag, or as the subject of a
     * tag {@code S a C}, match the concept. Tags that state axioms are left out.
     *
     * <p>A {@link Description} is read whole or not at all. Any other fact ends with its last registration; it is left
     * out if its literal is ill-typed, NaN or infinite. If a host states anything about a resource, a selector ignores
     * for that host what only other hosts state about the resource. The application trusts everybody who may register
     * in the namespace.
     */
    public Reasoning withTags() {
        return new Reasoning(setup.withTags());
    }

    /** Whether the reasoner {@linkplain #withTags reads the tags}. */
    public boolean readsTags() {
        return setup.readsTags();
    }

    /** Whether this was created from a model, and so needs no other ontology. */
    public boolean hasModel() {
        return setup.hasModel();
    }

    /** Like {@link #compile(Collection, OntologyScope)}, with all axioms in scope. */
    public Closure compile(Collection<Ontology> ontologies) {
        return compile(ontologies, OntologyScope.EVERYTHING);
    }

    /**
     * Runs the reasoner over the ontologies, and the model if there is one. Blocks until it finishes or reaches a
     * limit.
     *
     * @param ontologies must not be {@linkplain Ontology#condensed condensed}
     * @throws InvalidArgument if a limit is exceeded (the field is {@link ReasoningLimits#TIME} or
     *     {@link ReasoningLimits#SIZE}), or a rule fails
     * @throws IllegalStateException after {@link #withTags}, because only an index or a copy has the tags
     */
    public Closure compile(Collection<Ontology> ontologies, OntologyScope scope) {
        return new Closure(setup.compile(ontologies, scope, MemoryBudget.UNLIMITED));
    }

    /**
     * Returns what the reasoner would conclude if these ontologies were uploaded and these descriptions were
     * registered. It needs no registry, so use it to test rules and ontologies. It implies {@link #withTags}.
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
        return setup.infer(ontologies, facts, parts.build());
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
}
