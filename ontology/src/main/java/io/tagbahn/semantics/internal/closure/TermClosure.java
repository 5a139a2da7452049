// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.MergedOntologies;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.TermSuggester;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.shapes.ClassHierarchy;
import io.tagbahn.semantics.internal.shapes.ShapeCheck;
import io.tagbahn.text.Sha256;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The compiled subsumption hierarchy of a set of ontologies. {@code Closure} wraps it, and documents the methods that
 * both have. Immutable and thread-safe.
 *
 * <p>Terms are numbered nodes. Each exists in a forward and a swapped form (subject and object exchanged), so inverse
 * and symmetric properties become equivalences between the two forms. Cycles and equivalences collapse into one class,
 * and distance counts the steps between classes. Terms and predicates have the same order, except that a predicate does
 * not match its types.
 */
public final class TermClosure implements ClassHierarchy {

    private static final int NO_NODE = IntMap.ABSENT;

    private final String version;
    private final OntologyScope scope;
    private final Map<Iri, List<String>> warnings;
    private final boolean hasOntologies;
    private final Map<String, Integer> nodes;
    private final List<String> names;
    private final Set<String> mentioned;
    private final Set<String> aliases;
    private final List<Axiom> axioms;
    private final Derivation derivation;
    private final Set<Axiom> derived;
    private final Optional<TagFacts> facts;
    private final Leaves leaves;
    private final Hierarchy terms;
    private final Hierarchy predicates;
    private final boolean hasSwaps;
    private final BitSet namedSwapped;
    private final PlainNames plainNames;
    private final Segment plainNameTerms;
    private final Concepts concepts;
    private final ConceptHistory history;
    private final Map<String, Set<String>> domains;
    private final Map<String, Set<String>> ranges;
    private final Optional<ShapeCheck> shapes;

    /**
     * Suggests corrections for misspelt terms. A reasoner's closure builds it on first use, because each run makes a
     * new closure and few of them need suggestions.
     */
    private volatile @Nullable TermSuggester suggester;

    private TermClosure(
            Collection<Ontology> ontologies,
            OntologyScope scope,
            Derivation derived,
            List<Axiom> ofTags,
            Optional<TagFacts> facts,
            ConceptHistory history) {
        this.facts = facts;
        this.shapes = Optional.empty();
        this.leaves = Leaves.NONE;
        this.history = history;
        this.derivation = derived;
        this.derived = new HashSet<>(derived.axioms());
        this.names = new ArrayList<>();
        List<Ontology> ordered = byIri(ontologies);
        MergedOntologies merged = MergedOntologies.of(ordered, scope);
        this.mentioned = merged.mentioned();
        this.nodes = HashMap.newHashMap(mentioned.size());
        this.aliases = merged.aliases();
        this.domains = merged.domains();
        this.ranges = merged.ranges();
        List<Axiom> allAxioms = new ArrayList<>(derived.axioms());
        allAxioms.addAll(ofTags);
        allAxioms.addAll(merged.axioms());
        // Sorted, so that all nodes with the same documents give the same results and explanations.
        this.axioms = allAxioms.stream().sorted().distinct().toList();
        this.warnings = merged.warnings();
        this.hasOntologies = !ordered.isEmpty();
        this.scope = scope;
        this.version = versionOf(ordered, scope);
        for (Axiom axiom : axioms) {
            number(axiom.subject());
            number(axiom.object());
        }
        Edges edges = new Edges(axioms, nodes);
        this.hasSwaps = edges.hasSwaps();
        this.terms = new Hierarchy(edges.broader(), edges.types());
        this.predicates = terms.withTypes(edges.noTypes());
        this.namedSwapped = hasSwaps ? predicates.classesUnder(this::isNamedSwapped) : new BitSet();
        this.plainNames = new PlainNames(names);
        this.plainNameTerms = new Segment(this, plainNames.sortedTerms());
        this.concepts = new Concepts(this, new ConceptTable(this, ordered));
    }

    private TermClosure(
            TermClosure other,
            ConceptHistory history,
            Leaves leaves,
            Optional<TagFacts> facts,
            Optional<ShapeCheck> shapes) {
        this.shapes = shapes;
        this.history = history;
        this.version = other.version;
        this.scope = other.scope;
        this.warnings = other.warnings;
        this.hasOntologies = other.hasOntologies;
        this.nodes = other.nodes;
        this.names = other.names;
        this.mentioned = other.mentioned;
        this.aliases = other.aliases;
        this.axioms = other.axioms;
        this.derivation = other.derivation;
        this.derived = other.derived;
        this.facts = facts;
        this.leaves = leaves;
        this.terms = other.terms;
        this.predicates = other.predicates;
        this.hasSwaps = other.hasSwaps;
        this.namedSwapped = other.namedSwapped;
        this.suggester = other.suggester;
        this.plainNames = other.plainNames;
        this.plainNameTerms = other.plainNameTerms.on(this);
        this.concepts = leaves.equals(other.leaves) ? other.concepts : other.concepts.on(this);
        this.domains = other.domains;
        this.ranges = other.ranges;
    }

    /**
     * Returns the same closure with another history, so that a change can be tried without being recorded.
     */
    public TermClosure withHistory(ConceptHistory other) {
        return new TermClosure(this, other, leaves, facts, shapes);
    }

    /** Returns the same hierarchy with other descriptions. */
    public TermClosure withDescriptions(Leaves newLeaves, TagFacts newFacts) {
        return new TermClosure(this, history, newLeaves, Optional.of(newFacts), shapes);
    }

    /** Returns this closure with the shapes of its ontologies compiled, as {@link ShapeCheck}'s constructor does. */
    public TermClosure withShapes(
            Collection<Ontology> ontologies, UnaryOperator<Ontology> reparse, MemoryBudget memory) {
        return ontologies.stream()
                        .allMatch(ontology -> ontology.shapes().triples().isEmpty()
                                && !ontology.shapes().hasWrongNamespace())
                ? this
                : new TermClosure(
                        this, history, leaves, facts, Optional.of(new ShapeCheck(ontologies, this, reparse, memory)));
    }

    /** Empty unless this closure comes from {@link #withShapes}, and an ontology has shapes. */
    public Optional<ShapeCheck> shapes() {
        return shapes;
    }

    public Leaves leaves() {
        return leaves;
    }

    /**
     * Returns the concepts, with their short names and prefixes.
     */
    public Concepts concepts() {
        return concepts;
    }

    /**
     * Returns what earlier closures said. It is shared with them, and affects neither matching nor the version.
     */
    public ConceptHistory history() {
        return history;
    }

    /**
     * Returns the service names and plain tags that the ontologies mention.
     */
    public PlainNames plainNames() {
        return plainNames;
    }

    public Segment plainNameTerms() {
        return plainNameTerms;
    }

    @Override
    public Optional<Iri> probablyMeant(Iri unknown) {
        return suggester().nearest(unknown.value()).map(Iri::new);
    }

    /** Returns the suggester, building it if necessary. No lock is needed, because all threads build equal ones. */
    private TermSuggester suggester() {
        TermSuggester known = suggester;
        if (known == null) {
            known = new TermSuggester(
                    mentioned.stream().filter(term -> !PlainNames.isTerm(term)).toList());
            suggester = known;
        }
        return known;
    }

    Set<String> domains(String property) {
        return domains.getOrDefault(property, Set.of());
    }

    Set<String> ranges(String property) {
        return ranges.getOrDefault(property, Set.of());
    }

    public static TermClosure of(Collection<Ontology> ontologies) {
        return of(ontologies, OntologyScope.EVERYTHING);
    }

    public static TermClosure of(Collection<Ontology> ontologies, OntologyScope scope) {
        return of(ontologies, scope, new ConceptHistory());
    }

    /** Compiles the first closure of a node. Its successors share the history. */
    public static TermClosure of(Collection<Ontology> ontologies, OntologyScope scope, ConceptHistory history) {
        TermClosure closure = new TermClosure(ontologies, scope, Derivation.NONE, List.of(), Optional.empty(), history);
        closure.suggester(); // now, so that no request to a node waits for it
        return closure;
    }

    /**
     * Compiles the closure that succeeds this one, with the same scope and history.
     */
    public TermClosure successor(Collection<Ontology> ontologies) {
        TermClosure next = new TermClosure(ontologies, scope, Derivation.NONE, List.of(), Optional.empty(), history);
        next.suggester = suggester()
                .changed(
                        next.mentioned::contains,
                        next.mentioned.stream()
                                .filter(term -> !mentioned.contains(term) && !PlainNames.isTerm(term))
                                .toList());
        return next;
    }

    /** Adds the axioms that a reasoner derived from the ontologies. They do not change the {@link #version}. */
    public static TermClosure withDerived(Collection<Ontology> ontologies, OntologyScope scope, Derivation derived) {
        return new TermClosure(ontologies, scope, derived, List.of(), Optional.empty(), new ConceptHistory());
    }

    /** Like {@link #withDerived}, for a reasoner that has also read tags, which state the given types. */
    public static TermClosure withFacts(
            Collection<Ontology> ontologies,
            OntologyScope scope,
            Derivation derived,
            List<Axiom> types,
            TagFacts facts) {
        return new TermClosure(ontologies, scope, derived, types, Optional.of(facts), new ConceptHistory());
    }

    public Derivation derivation() {
        return derivation;
    }

    /** Returns the tags that a reasoner has read, or empty if it reads only ontologies. */
    public Optional<TagFacts> facts() {
        return facts;
    }

    public static TermClosure empty() {
        return of(List.of());
    }

    @Override
    public String version() {
        return version;
    }

    public OntologyScope scope() {
        return scope;
    }

    public List<String> warnings() {
        return warnings.keySet().stream()
                .flatMap(ontology -> warningsAbout(ontology).stream().map(warning -> ontology + ": " + warning))
                .toList();
    }

    public List<String> warningsAbout(Iri ontology) {
        return warnings.getOrDefault(ontology, List.of());
    }

    public List<String> unknownTerms(Tag tag) {
        return new TagLint(this).unknownTerms(tag);
    }

    @Override
    public boolean knows(Iri term) {
        return mentions(term.value());
    }

    /**
     * Like {@link #knows}, for a text that need not be a valid IRI.
     */
    public boolean mentions(String term) {
        return nodes.containsKey(term)
                || mentioned.contains(term)
                || leaves.isParent(term)
                || !leaves.linksOf(term).isEmpty()
                || Vocabulary.isReserved(term);
    }

    @Override
    public void forEachParent(String term, Consumer<String> broader, Consumer<String> type) {
        int node = node(term);
        if (node >= 0) {
            terms.forEachNext(
                    node,
                    next -> broader.accept(names.get(next % names.size())),
                    next -> type.accept(names.get(next % names.size())));
        }
    }

    public boolean isUnder(Iri term, Iri concept) {
        return isUnder(term.value(), concept.value());
    }

    public boolean isUnder(String term, String concept) {
        if (term.equals(concept)) {
            return true;
        }
        int lower = node(term);
        int upper = node(concept);
        if (lower < 0 || upper < 0) {
            return !leaves.linksOf(term).isEmpty() && matchedBy(new Iri(term)).contains("<" + concept + ">");
        }
        int conceptClass = terms.classOf(upper);
        int termClass = terms.classOf(lower);
        return conceptClass == termClass || terms.narrower(conceptClass).distance(termClass) >= 0;
    }

    /**
     * Returns whether a term matches the same query terms under another closure, in every position of a tag.
     */
    public boolean agreesWith(TermClosure other, Iri term) {
        return knows(term) == other.knows(term)
                && matchedBy(term).equals(other.matchedBy(term))
                && matchedByPredicate(term).equals(other.matchedByPredicate(term));
    }

    /**
     * Returns at least the terms about which two closures of a node do not {@linkplain #agreesWith agree}.
     */
    public Set<String> mayDisagreeWith(TermClosure other) {
        Set<String> found = new HierarchyChanges(this, other).terms();
        found.addAll(new HierarchyChanges(other, this).terms());
        return found;
    }

    public boolean coversOthers(Iri term) {
        int node = node(term);
        return (node >= 0 && terms.coversOthers(node)) || leaves.isParent(term.value());
    }

    public boolean answersExchanged(Iri predicate) {
        int node = node(predicate);
        return node >= 0 && hasNameSwapped(predicates.classOf(node));
    }

    public List<TagWarning> warnings(Tag tag) {
        return warnings(tag, false);
    }

    /**
     * @param isDescribed whether the tag is registered with a description, whose named parts no ontology needs to know
     */
    public List<TagWarning> warnings(Tag tag, boolean isDescribed) {
        return new TagLint(this).warnings(tag, isDescribed);
    }

    /** Returns all warnings about the tags of one description, each once. */
    public List<TagWarning> warnings(Collection<Tag> tags) {
        Set<String> seen = new HashSet<>();
        return Stream.concat(valueWarnings(tags).stream(), tags.stream().flatMap(tag -> warnings(tag, true).stream()))
                .filter(warning -> seen.add(DescriptionText.withOriginalNames(warning.message())))
                .toList();
    }

    /** Warns about the values among some tags that their property's range or functionality does not allow. */
    public List<TagWarning> valueWarnings(Collection<Tag> tags) {
        return hasOntologies ? new ValueCheck(this, tags).warnings() : List.of();
    }

    public boolean hasOntologies() {
        return hasOntologies;
    }

    /** Returns the warning for an unknown term. */
    public String unknown(Iri term) {
        return "no ontology knows " + term + ": it matches only itself"
                + probablyMeant(term)
                        .map(meant -> "; did you mean " + meant + "?")
                        .orElse("");
    }

    public List<String> oddities(Ontology ontology) {
        return OntologyLint.of(this, ontology);
    }

    /** Returns whether the term is reserved or is the subject of a triple in some document. */
    public boolean defines(String name) {
        return mentioned.contains(name) || Vocabulary.isReserved(name);
    }

    /** Returns whether this is a term of schema.org that the ontologies have only with the other scheme. */
    boolean isAlias(Iri term) {
        return aliases.contains(term.value());
    }

    /** Returns the number of axioms, plus that of the terms in them. */
    int size() {
        return axioms.size() + names.size();
    }

    /** Returns a term's node, or -1 if it occurs in no axiom. */
    public int node(Iri term) {
        return node(term.value());
    }

    public int node(String name) {
        Integer node = nodes.get(name);
        return node == null ? NO_NODE : node;
    }

    /** Returns the terms by node. */
    public List<String> names() {
        return names;
    }

    /** Returns the IRIs that occur as subjects. */
    Set<String> mentioned() {
        return mentioned;
    }

    /** Returns the axioms, sorted. */
    public List<Axiom> axioms() {
        return axioms;
    }

    public Hierarchy terms() {
        return terms;
    }

    public Hierarchy predicates() {
        return predicates;
    }

    /** Returns whether there is any inverse or symmetric property. */
    boolean hasSwaps() {
        return hasSwaps;
    }

    /** Returns a term's node in the predicate hierarchy. */
    public int predicateNode(int node, boolean swapped) {
        return hasSwaps && swapped ? names.size() + node : node;
    }

    /**
     * Returns whether a named predicate is equivalent to, or broader than, the swapped form of the given one.
     *
     * @param predicateClass the class of the given predicate's forward form
     */
    boolean hasNameSwapped(int predicateClass) {
        return namedSwapped.get(predicateClass);
    }

    /** Returns whether a predicate node is the forward form of an IRI. */
    public boolean isNamedForward(int predicateNode) {
        return predicateNode < names.size() && !Axiom.isBlank(names.get(predicateNode));
    }

    private boolean isNamedSwapped(int predicateNode) {
        return predicateNode >= names.size() && isNamedForward(predicateNode - names.size());
    }

    public Set<String> termsAnswered(Tag tag) {
        return new AnsweredTerms(this).byTag(tag);
    }

    public Set<String> termsAnsweredInPlace(Iri term) {
        return new AnsweredTerms(this).inPlace(term);
    }

    public static Set<String> termsOf(Tag tag) {
        if (tag instanceof Iri iri) {
            return Set.of(iri.ntriples());
        }
        Set<String> terms = new HashSet<>();
        if (tag instanceof Statement statement) {
            terms.add(statement.subject().ntriples());
            terms.add(statement.predicate().ntriples());
            if (statement.object() instanceof Iri object) {
                terms.add(object.ntriples());
            }
        }
        return Collections.unmodifiableSet(terms);
    }

    /** Returns the query terms that an advertised term matches: itself, its broader terms and its types. */
    public Set<String> matchedBy(Iri term) {
        return new AnsweredTerms(this).matchedBy(term);
    }

    /** Like {@link #matchedBy} for a predicate. Terms that match only when swapped get a marker suffix. */
    Set<String> matchedByPredicate(Iri term) {
        return new AnsweredTerms(this).matchedByPredicate(term);
    }

    /** Formats an axiom as a step of an explanation. */
    public String step(int index) {
        Axiom axiom = axioms.get(index);
        String step = axiom.ntriples();
        if (derived.contains(axiom)) {
            return step + Match.DERIVED;
        }
        return facts.isPresent() && facts.get().contains(step) ? step + Match.TAG : step;
    }

    private void number(String name) {
        if (nodes.putIfAbsent(name, names.size()) == null) {
            names.add(name);
        }
    }

    /**
     * Returns the {@link #version} that a closure would have, without compiling it.
     */
    public static String versionOf(Collection<Ontology> ontologies, OntologyScope scope) {
        StringBuilder set = new StringBuilder(scope.name());
        for (Ontology ontology : byIri(ontologies)) {
            set.append('\n').append(ontology.iri().value()).append(' ').append(ontology.contentHash());
        }
        return Sha256.of(set.toString()).substring(0, 32);
    }

    private static List<Ontology> byIri(Collection<Ontology> ontologies) {
        return ontologies.stream()
                .sorted(Comparator.comparing(ontology -> ontology.iri().value()))
                .toList();
    }
}
