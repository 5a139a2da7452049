// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.TermSuggester;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.local.DescriptionGraph;
import io.tagbahn.semantics.internal.sparql.PatternKinds;
import io.tagbahn.semantics.internal.view.SchemaOrg;
import io.tagbahn.semantics.internal.view.Synonyms;
import io.tagbahn.semantics.internal.view.Views;
import io.tagbahn.text.Suggestions;
import io.tagbahn.text.TermWarnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;
import org.jspecify.annotations.Nullable;

/** Finds the likely mistakes in the terms of a selector, for one {@link FactGraph}. Thread-safe. */
final class TermChecks {

    private static final Pattern SERIAL = Pattern.compile("\\d|(?<=[-_.])[a-zA-Z]$|(?<=[a-z])[A-Z]$");

    /**
     * @param unknownTerms see {@link Providers#unknownTerms}
     * @param inFacts whether the facts had each term that was looked up in them
     */
    record Findings(List<Diagnostic> diagnostics, Map<String, String> unknownTerms, Map<String, Boolean> inFacts) {

        /** The facts that the reasoner does not read can change while the graph stays the same. */
        boolean holdFor(Set<String> factTerms) {
            for (Map.Entry<String, Boolean> term : inFacts.entrySet()) {
                if (factTerms.contains(term.getKey()) != term.getValue()) {
                    return false;
                }
            }
            return true;
        }
    }

    private final Graph graph;
    private final TermClosure closure;
    private final Set<String> ruleTerms;
    private final Synonyms synonyms;
    private final PatternKinds patternKinds;

    /** Empty for RDFS, which already follows equivalences and both schemes of schema.org. */
    private final Optional<IgnoredEquivalences> equivalences;

    /** This check scans all instances of a class, so its results are kept for the terms that the graph has. */
    private final Map<Node, Boolean> classesLackingInstances = new ConcurrentHashMap<>();

    /** Built on first use. No lock is needed, because all threads build equal ones. */
    private volatile @Nullable TermSuggester suggester;

    TermChecks(Graph graph, TermClosure closure, Premises premises) {
        this.graph = graph;
        this.closure = closure;
        this.ruleTerms = premises.ruleTerms();
        this.synonyms = premises.synonyms();
        this.patternKinds = new PatternKinds(graph, synonyms);
        this.equivalences = premises.isRdfs() ? Optional.empty() : Optional.of(new IgnoredEquivalences(graph, closure));
    }

    void inherit(TermChecks earlier, List<Triple> added) {
        TermSuggester known = earlier.suggester;
        if (known != null && added.stream().allMatch(earlier::knowsVocabularyOf)) {
            suggester = known;
        }
    }

    private boolean knowsVocabularyOf(Triple triple) {
        return triple.getPredicate().hasURI(Facts.SPECIALIZATION_OF.value())
                || FactGraph.termsOf(triple)
                        .filter(Node::isURI)
                        .map(Node::getURI)
                        .allMatch(term -> OwnedIri.parse(term).isPresent() || knows(term));
    }

    /**
     * @param factTerms the IRIs in the facts, including those that the reasoner has not read
     * @param knowsHosts see {@link DisputableFacts#isComplete}
     */
    Findings of(SparqlSelector selector, Binding values, Set<String> factTerms, boolean knowsHosts) {
        List<Diagnostic> diagnostics = new ArrayList<>();
        Map<String, String> unknownTerms = new TreeMap<>();
        Map<String, Boolean> inFacts = new HashMap<>();
        Predicate<String> isInFacts = term -> inFacts.computeIfAbsent(term, factTerms::contains);
        Set<String> terms = selector.terms();
        for (String term : terms) {
            equivalences
                    .flatMap(any -> underOtherScheme(term))
                    .filter(other -> !terms.contains(other) && (isInFacts.test(other) || isUsed(other)))
                    .ifPresent(other -> diagnostics.add(Diagnostic.about(
                            term,
                            "does not match the facts that use <" + other
                                    + ">; use one scheme for schema.org everywhere"
                                    + " (its JSON-LD context gives http), or ask for both terms")));
            if (isUnknown(term, isInFacts)) {
                String advice = nearest(term, factTerms, isInFacts)
                        .map(meant -> "; did you mean " + meant + "?")
                        .orElse("");
                unknownTerms.put(term, TermWarnings.about(term, TermWarnings.UNKNOWN + advice));
            } else if (closure.defines(term) && !Vocabulary.isReserved(term)) {
                closure.concepts()
                        .deprecation(new Iri(term))
                        .ifPresent(text -> diagnostics.add(Diagnostic.doubtful(term, text)));
            }
        }
        List<Node> classes = selector.query().classes(values);
        equivalences.ifPresent(
                ignored -> classes.forEach(type -> ignored.warning(type, terms).ifPresent(diagnostics::add)));
        classes.stream()
                .filter(type -> isObject(type)
                        && classesLackingInstances.computeIfAbsent(type, this::lacksInstancesOfSubclasses))
                .forEach(type -> diagnostics.add(Diagnostic.about(
                        type.getURI(),
                        "has subclasses whose instances the query misses; add @include <RDFS>. to the rules")));
        if (selector.query().makesUuids()) {
            diagnostics.add(Diagnostic.doubtful(
                    "UUID",
                    "a UUID is not made for each call, but only when the facts change;"
                            + " to spread calls, remove LIMIT or ask for ties"));
        }
        if (!knowsHosts) {
            diagnostics.add(Diagnostic.hint("the query reads more than " + DisputeFinder.STATEMENTS_MAX
                    + " statements whose hosts decide whether they count,"
                    + " so it may select a wrong version or compare with a drained provider;"
                    + " register descriptions instead of plain tags, and compare providers with ORDER BY"));
        }
        return new Findings(diagnostics, unknownTerms, inFacts);
    }

    private boolean isUnknown(String term, Predicate<String> isInFacts) {
        return synonyms.spellingsOf(Vocabulary.node(term)).stream()
                .map(Node::getURI)
                .noneMatch(isInFacts.or(this::knows));
    }

    /**
     * Terms such as {@code tier1} and {@code tier2}, {@code zone-a} and {@code zone-b}, or {@code east} and
     * {@code west} are no misspellings.
     */
    private static boolean areSiblings(String one, String other) {
        String first = one.substring(Vocabulary.namespaceLength(one));
        String second = other.substring(Vocabulary.namespaceLength(other));
        return !first.equalsIgnoreCase(second)
                && (SERIAL.matcher(first)
                                .replaceAll("")
                                .equals(SERIAL.matcher(second).replaceAll(""))
                        || Suggestions.edits(first.toLowerCase(Locale.ROOT), second.toLowerCase(Locale.ROOT), 1) > 1);
    }

    void checkNegations(SparqlSelector selector, Set<String> factTerms) {
        for (String term : selector.query().negatedIris()) {
            Optional<String> meant = Optional.of(term)
                    .filter(_ -> isUnknown(term, factTerms::contains))
                    .flatMap(_ -> nearest(term, factTerms, factTerms::contains))
                    .filter(other -> !areSiblings(term, other));
            if (meant.isPresent()) {
                throw new InvalidArgument(
                        FactGraph.NEGATION,
                        "in " + selector.name() + ", it has the unknown term " + term
                                + ", so it would exclude nobody; did you mean " + meant.get()
                                + "? If not, declare the term in an ontology");
            }
        }
    }

    PatternKinds kinds() {
        return patternKinds;
    }

    /** Warns of values of the wrong kind. Unlike the {@link Findings}, this depends on every bound value. */
    void ofKinds(SparqlSelector selector, Binding values, Views names, Consumer<Diagnostic> warnings) {
        patternKinds.check(selector.query().patterns(), selector.query()::format, values, names::termFor, warnings);
    }

    /**
     * Returns true only if the value of a variable makes no difference to the result of {@link #of}. It reads no graph.
     */
    boolean addsNothing(SparqlSelector selector, String variable, Set<String> factTerms) {
        return !(selector.boundTerms().get(variable) instanceof Iri iri)
                || (equivalences.isEmpty()
                        && !selector.query().isClass(variable)
                        && (closure.defines(iri.value())
                                ? closure.concepts().deprecation(iri).isEmpty()
                                : factTerms.contains(iri.value())));
    }

    /** Schema.org publishes its terms with both schemes, which RDF treats as different IRIs. */
    private static Optional<String> underOtherScheme(String iri) {
        return SchemaOrg.spellingsOf(Vocabulary.node(iri)).stream()
                .map(Node::getURI)
                .filter(other -> !other.equals(iri))
                .findFirst();
    }

    /** Returns whether a statement uses a term that no ontology defines. */
    private boolean isUsed(String iri) {
        Node term = Vocabulary.node(iri);
        return !closure.defines(iri) && (graph.contains(Node.ANY, term, Node.ANY) || isObject(term));
    }

    private boolean knows(String iri) {
        Node term = Vocabulary.node(iri);
        return Facts.isStandard(iri)
                || closure.defines(iri)
                || ruleTerms.contains(iri)
                || graph.contains(Node.ANY, term, Node.ANY)
                || isObject(term)
                || graph.contains(term, Node.ANY, Node.ANY);
    }

    private boolean isObject(Node term) {
        return graph.contains(Node.ANY, Node.ANY, term);
    }

    private Optional<String> nearest(String iri, Set<String> factTerms, Predicate<String> isInFacts) {
        TermSuggester known = suggester;
        if (known == null) {
            Stream<String> graphTerms = Iter.asStream(DescriptionGraph.stored(graph))
                    .flatMap(FactGraph::termsOf)
                    .filter(Node::isURI)
                    .map(Node::getURI);
            known = new TermSuggester(Stream.concat(graphTerms, factTerms.stream())
                    .distinct()
                    .filter(term -> OwnedIri.parse(term).isEmpty() && !PlainNames.isTerm(term))
                    .toList());
            suggester = known;
        }
        return known.nearest(iri).filter(meant -> isInFacts.test(meant) || knows(meant));
    }

    /** Tries one instance of each subclass, which shows whether the rules know the hierarchy. */
    private boolean lacksInstancesOfSubclasses(Node type) {
        // A description that has instances is among the shared triples.
        Graph classes = graph instanceof DescriptionGraph described ? described.shared() : graph;
        return !Vocabulary.isReserved(type.getURI())
                && classes.stream(Node.ANY, RDFS.Nodes.subClassOf, type)
                        .flatMap(axiom ->
                                graph.find(Node.ANY, RDF.Nodes.type, axiom.getSubject()).nextOptional().stream())
                        .anyMatch(instance -> !graph.contains(instance.getSubject(), RDF.Nodes.type, type));
    }
}
