// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import static io.tagbahn.semantics.internal.closure.ConceptTable.folded;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.internal.axioms.ConceptNotes;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.ConceptTable.Entry;
import io.tagbahn.text.TermWarnings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The concepts of a {@link TermClosure}: resolves their names, and describes them for browsing. Immutable and
 * thread-safe.
 *
 * <p>A concept's short name is the last segment of its IRI. A name resolves to the concepts that have exactly that
 * spelling, or else to those that have it in any letter case, or else to those that have it as a synonym.
 *
 * <p>A deprecated class that is equivalent to a concept is a <em>former name</em> of that concept. It is not listed. It
 * resolves to its own IRI, which matches as the concept does and shows who still uses it.
 */
public final class Concepts {

    private static final int CANDIDATES_SHOWN_MAX = 10;
    private static final int SUGGESTIONS_MAX = 3;
    private static final int SUGGESTED_NAMESPACES_MAX = 16;
    private static final int SUGGESTIONS_CACHED_MAX = 1_000;

    private static final String TYPE_INFIX = "> " + Statement.RDF_TYPE.ntriples() + " <";

    private final TermClosure closure;
    private final ConceptTable table;

    /** Cached, because a valid query such as {@code not: deprecated} needs them each time that it runs. */
    private final Map<String, List<String>> suggestions = new ConcurrentHashMap<>();

    Concepts(TermClosure closure, ConceptTable table) {
        this.closure = closure;
        this.table = table;
    }

    /** Returns the same concepts for a closure with the same hierarchy. */
    Concepts on(TermClosure other) {
        return new Concepts(other, table);
    }

    public static Optional<Iri> iri(String text) {
        try {
            return Optional.of(new Iri(text));
        } catch (InvalidArgument e) {
            return Optional.empty();
        }
    }

    /** Returns the last segment of an IRI, after {@code #}, {@code /} or {@code :}. */
    public static String shortName(Iri concept) {
        return concept.value().substring(Vocabulary.namespaceLength(concept.value()));
    }

    // ------------------------------------------------------------ names

    /**
     * Returns the terms that a short name or {@code prefix:name} may stand for: none if it is not a concept, several if
     * it is ambiguous. Equivalent terms count as one.
     */
    public List<Iri> candidates(String name) {
        if (name.indexOf(':') >= 0) {
            List<Iri> expanded = expansions(name);
            return expanded.isEmpty() ? expanded : distinct(expanded.stream().filter(closure::knows));
        }
        List<Entry> named = table.byFoldedName.getOrDefault(folded(name), List.of());
        if (named.isEmpty() && !table.byFoldedSynonym.containsKey(folded(name))) {
            return List.of(); // the usual case for the tags of a registration
        }
        if (named.size() == 1 && !named.get(0).isBorrowed()) {
            return List.of(named.get(0).iri()); // the usual case, on the path of every query by short name
        }
        List<Entry> defined =
                named.stream().filter(entry -> !entry.isBorrowed()).toList();
        List<Entry> exact = defined.stream()
                .filter(entry -> shortName(entry.iri()).equals(name))
                .toList();
        return Stream.of(exact, defined, table.byFoldedSynonym.getOrDefault(folded(name), named))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .map(found -> distinct(found.stream().map(Entry::iri)))
                .orElse(List.of());
    }

    /** Returns all concepts and former names whose short name is this one in any letter case. */
    public Stream<Iri> namedInAnyCase(String name) {
        return table.byFoldedName.getOrDefault(folded(name), List.of()).stream().map(Entry::iri);
    }

    /** Keeps one of several equivalent terms, preferring a spelling that an ontology has. */
    private List<Iri> distinct(Stream<Iri> terms) {
        Set<Integer> seen = new HashSet<>();
        return terms.sorted(Comparator.comparing(closure::isAlias))
                .filter(term -> table.classOf(term).isEmpty()
                        || seen.add(table.classOf(term).getAsInt()))
                .toList();
    }

    /** Expands {@code prefix:name} with each namespace that an ontology declares for the prefix. */
    public List<Iri> expansions(String text) {
        int colon = text.indexOf(':');
        if (colon < 0 || text.startsWith("//", colon + 1)) {
            return List.of();
        }
        Set<String> declared = table.namespacesByPrefix.get(text.substring(0, colon));
        if (declared == null) {
            return List.of();
        }
        return declared.stream()
                .flatMap(namespace -> iri(namespace + text.substring(colon + 1)).stream())
                .toList();
    }

    /**
     * Resolves a short name or {@code prefix:name}. Empty if it is not a concept.
     *
     * @throws InvalidArgument with field {@code pattern} if the name is ambiguous; the reason lists the candidates
     */
    public Optional<Iri> find(String name) {
        List<Iri> found = candidates(name);
        if (found.size() > 1) {
            throw new InvalidArgument("pattern", ambiguity(name, found));
        }
        return found.stream().findFirst();
    }

    /**
     * Resolves a concept that is given by its short name, as {@code prefix:name}, or by an IRI that an ontology knows.
     *
     * @throws InvalidArgument if it is unknown or ambiguous; {@link UnknownName#explain} adds the closest candidates
     */
    public Iri require(String text) {
        if (TagPattern.parseQuery(text) instanceof TagPattern.Concept given && closure.knows(given.concept())) {
            return given.concept();
        }
        return find(text).orElseThrow(() -> unknownBriefly(text));
    }

    public String ambiguity(String name, List<Iri> candidates) {
        String shown = candidates.stream()
                .limit(CANDIDATES_SHOWN_MAX)
                .map(iri -> prefixedName(iri)
                        .map(prefixed -> prefixed + " (" + iri.value() + ")")
                        .orElse(iri.value()))
                .collect(Collectors.joining(", "));
        int more = candidates.size() - CANDIDATES_SHOWN_MAX;
        return "'" + name + "' is ambiguous; use one of " + shown + (more > 0 ? " and " + more + " more" : "");
    }

    private InvalidArgument unknownBriefly(String name) {
        return UnknownName.error("concept", name, () -> closest(name));
    }

    /** Returns true if {@link #meaningless} needs no search for this term. */
    public boolean hasSuggestionsFor(String term) {
        String local = localPart(term);
        return local.length() > ConceptNotes.TEXT_CHARS_MAX || suggestions.containsKey(local);
    }

    private static String localPart(String term) {
        return term.substring(Vocabulary.namespaceLength(term));
    }

    /** Returns the warning for a term of a query that is not a concept, and that no instance has. */
    public String meaningless(String term) {
        String local = localPart(term);
        List<String> closest = local.length() > ConceptNotes.TEXT_CHARS_MAX ? List.of() : suggestions.get(local);
        if (closest == null) {
            closest = closest(local); // outside the map's lock, for which an event loop must not wait
            if (suggestions.size() >= SUGGESTIONS_CACHED_MAX) {
                suggestions.clear();
            }
            suggestions.put(local, closest);
        }
        return TermWarnings.about(
                term,
                TermWarnings.MEANINGLESS
                        + (closest.isEmpty() ? "" : "; did you mean '" + String.join("' or '", closest) + "'?"));
    }

    /** Returns the names that are a few edits away, and then those that contain the name. The work is limited. */
    public List<String> closest(String name) {
        String local = folded(name.substring(name.indexOf(':') + 1));
        Stream<String> oneEditAway = inEachNamespace(local)
                .limit(SUGGESTED_NAMESPACES_MAX)
                .flatMap(term -> closure.probablyMeant(term).stream())
                .filter(term -> Optional.ofNullable(table.entries.get(term.value()))
                        .filter(table::isCurrent)
                        .isPresent())
                .map(Concepts::shortName);
        List<String> similar = table.names.closest(local, SUGGESTIONS_MAX);
        return Stream.concat(
                        similar.isEmpty() ? oneEditAway : similar.stream(),
                        local.length() > 2 ? table.names.containing(local, SUGGESTIONS_MAX).stream() : Stream.empty())
                .distinct()
                .limit(SUGGESTIONS_MAX)
                .toList();
    }

    /**
     * Resolves a name in a statement, which may also be that of a property or an individual.
     *
     * @throws InvalidArgument with field {@code pattern} if the name is unknown or ambiguous
     */
    public Iri term(String name) {
        List<Iri> named = candidates(name);
        if (name.indexOf(':') < 0
                && named.stream().noneMatch(concept -> shortName(concept).equals(name))) {
            List<Iri> others = distinct(inEachNamespace(name).filter(closure::knows));
            named = others.isEmpty() ? named : others;
        }
        if (named.size() > 1) {
            throw new InvalidArgument("pattern", ambiguity(name, named));
        } else if (named.isEmpty() && name.indexOf(':') >= 0 && expansions(name).isEmpty()) {
            throw new InvalidArgument(
                    "pattern", "no loaded ontology declares the prefix of '" + name + "'; write the full IRI in <>");
        } else if (named.isEmpty()) {
            throw UnknownName.error("term", name, () -> closestTerms(name));
        }
        return named.get(0);
    }

    private List<String> closestTerms(String name) {
        Stream<String> terms = inEachNamespace(name)
                .limit(SUGGESTED_NAMESPACES_MAX)
                .flatMap(term -> closure.probablyMeant(term).stream())
                .map(Concepts::shortName);
        return Stream.concat(closest(name).stream(), terms)
                .distinct()
                .limit(SUGGESTIONS_MAX)
                .toList();
    }

    private Stream<Iri> inEachNamespace(String name) {
        return table.namespaces.stream()
                .filter(namespace -> !Vocabulary.isReserved(namespace + name))
                .flatMap(namespace -> iri(namespace + name).stream());
    }

    /** Returns the concepts that a plain tag names, in the taxonomies that have {@code concept-tags: true}. */
    public List<Iri> namedByTag(String tag) {
        return table.byFoldedName.getOrDefault(folded(tag), List.of()).stream()
                .map(Entry::iri)
                .filter(concept -> shortName(concept).equals(tag) && hasConceptTag(concept))
                .toList();
    }

    /** Returns whether a concept is in a taxonomy that has {@code concept-tags: true}. */
    public boolean hasConceptTag(Iri concept) {
        return table.conceptTags.stream().anyMatch(concepts -> concepts.contains(concept.value()));
    }

    /**
     * Returns the patterns whose matches together answer a pattern. A short name gives its concept. Because
     * {@code shop:payment} is also a valid IRI, it gives its expansion, unless that is ambiguous, and then itself.
     *
     * @throws InvalidArgument with field {@code pattern} if a short name is unknown or ambiguous
     */
    public List<TagPattern> resolve(TagPattern pattern) {
        try {
            return resolveBriefly(pattern);
        } catch (InvalidArgument e) {
            throw UnknownName.explain(e);
        }
    }

    /** Like {@link #resolve}, for an event loop. It leaves the suggestions to {@link UnknownName#explain}. */
    public List<TagPattern> resolveBriefly(TagPattern pattern) {
        if (pattern instanceof TagPattern.Name name) {
            return List.of(new TagPattern.Concept(find(name.name()).orElseThrow(() -> unknownBriefly(name.name()))));
        } else if (pattern instanceof TagPattern.NamedShape shape) {
            return List.of(shape.resolved(this::term));
        }
        List<Iri> meant = pattern instanceof TagPattern.Concept ? expansions(pattern.spelling()) : List.of();
        if (meant.size() > 1) {
            meant = candidates(pattern.spelling());
        }
        return meant.size() == 1 ? List.of(new TagPattern.Concept(meant.get(0)), pattern) : List.of(pattern);
    }

    /** Like {@link #resolve}, but returns nothing for a short name that is unknown or ambiguous. */
    public List<TagPattern> resolveOrNothing(TagPattern pattern) {
        if (pattern instanceof TagPattern.NamedShape) {
            try {
                return resolveBriefly(pattern);
            } catch (InvalidArgument e) {
                return List.of();
            }
        }
        return pattern instanceof TagPattern.Name name
                        && candidates(name.name()).size() != 1
                ? List.of()
                : resolve(pattern);
    }

    /** Returns the shortest text that resolves to a concept: its short name, {@code prefix:name} or its IRI. */
    public String nameOf(Iri concept) {
        return hasUnambiguousName(concept)
                ? shortName(concept)
                : prefixedName(concept).orElse(concept.value());
    }

    private boolean hasUnambiguousName(Iri concept) {
        return !shortName(concept).isEmpty() && resolvesTo(shortName(concept), concept);
    }

    /** Returns a concept as {@code prefix:name}, if an ontology declares a prefix that resolves to it. */
    public Optional<String> prefixedName(Iri concept) {
        return table.prefixesByNamespace.getOrDefault(Vocabulary.namespace(concept.value()), Set.of()).stream()
                .filter(prefix -> !prefix.isEmpty())
                .map(prefix -> prefix + ":" + shortName(concept))
                .filter(name -> resolvesTo(name, concept))
                .findFirst();
    }

    private boolean resolvesTo(String name, Iri concept) {
        List<Iri> found = candidates(name);
        return found.size() == 1
                && distinct(Stream.of(found.get(0), concept).distinct()).size() == 1;
    }

    /** Returns the concept of which a term is a former name. Empty if the term is not a former name. */
    public Optional<Iri> renamedTo(Iri term) {
        return Optional.ofNullable(table.renamed.get(term));
    }

    /** Returns the former names of a concept, sorted by IRI. */
    public List<Iri> formerNames(Iri concept) {
        return Collections.unmodifiableList(table.formerNames.getOrDefault(concept, List.of()));
    }

    /** Returns the warning for those who use a former name. Empty if the term is not a former name. */
    public Optional<String> deprecation(Iri term) {
        return renamedTo(term)
                .map(current -> TermWarnings.about(
                        nameOf(term),
                        "is deprecated: the concept is now named '"
                                + (shortName(current).equals(shortName(term))
                                        ? prefixedName(current).orElse(current.value())
                                        : nameOf(current))
                                + "'"));
    }

    // ------------------------------------------------------------ browsing

    /** Returns the concepts that the ontologies define, sorted by IRI. */
    public List<Iri> all() {
        return Collections.unmodifiableList(table.listed);
    }

    /**
     * Returns true for {@link #all} concepts, their former names, and the concepts that the ontologies only refer to.
     */
    public boolean isNamed(Iri concept) {
        return table.entries.containsKey(concept.value());
    }

    /**
     * Returns the {@linkplain #isNamed named} concepts that a change may remove, or from which it may take a name or a
     * tag. The names of every other concept still stand for it alone.
     */
    public Set<Iri> mayLoseNames(Concepts after) {
        return new NameChanges(table, after.table, after.closure).concepts();
    }

    public Optional<String> label(Iri concept) {
        return Optional.ofNullable(table.entries.get(concept.value())).flatMap(Entry::label);
    }

    /**
     * Returns all texts by which a search finds a concept: its labels in every language, its synonyms and its former
     * names.
     */
    public List<String> searchTexts(Iri concept) {
        Entry entry = table.entries.get(concept.value());
        List<String> texts = new ArrayList<>(synonyms(concept));
        formerNames(concept).forEach(former -> texts.add(shortName(former)));
        if (entry != null) {
            entry.label().ifPresent(texts::add);
            texts.addAll(entry.otherLabels());
        }
        return texts;
    }

    /** Returns a concept's alternative labels, and the short names of the concepts that are equivalent to it. */
    public List<String> synonyms(Iri concept) {
        Entry entry = table.entries.get(concept.value());
        Stream<String> equivalents =
                table.listedByClass.getOrDefault(table.classOf(concept).orElse(-1), List.of()).stream()
                        .limit(ConceptNotes.SYNONYMS_MAX)
                        .map(Concepts::shortName)
                        .filter(name -> !name.equals(shortName(concept)));
        return Stream.concat(entry == null ? Stream.empty() : entry.synonyms().stream(), equivalents)
                .distinct()
                .toList();
    }

    /** Returns the nearest broader concepts, sorted by IRI. */
    public List<Iri> parents(Iri concept) {
        return nearest(concept, closure.terms().broaderClasses());
    }

    /** Returns the nearest narrower concepts, sorted by IRI. */
    public List<Iri> children(Iri concept) {
        return nearest(concept, closure.terms().narrowerClasses());
    }

    /** Follows edges between classes, passing through anonymous and borrowed classes. */
    private List<Iri> nearest(Iri concept, IntGraph edges) {
        List<Iri> found = new ArrayList<>();
        Set<Integer> seen = new HashSet<>();
        Deque<Integer> pending = new ArrayDeque<>();
        table.classOf(concept).ifPresent(pending::add);
        while (!pending.isEmpty()) {
            int from = pending.remove();
            for (int edge = edges.first(from); edge < edges.first(from + 1); edge++) {
                int next = edges.target(edge);
                if (seen.add(next) && !found.addAll(table.listedByClass.getOrDefault(next, List.of()))) {
                    pending.add(next);
                }
            }
        }
        found.sort(Comparator.comparing(Iri::value));
        return found;
    }

    // ------------------------------------------------------------ what an instance offers

    /**
     * Returns the terms through which an instance offers concepts. Instances with equal results offer the same ones.
     *
     * @param tags in canonical spelling
     */
    public Set<String> advertisedTerms(String service, Collection<String> tags) {
        Set<String> terms = new HashSet<>();
        addAdvertised(service, service, terms);
        tags.forEach(tag -> addAdvertised(tag, service, terms));
        return terms;
    }

    /** Returns the IRIs and plain names that {@link #advertisedTerms} recognizes. */
    public Stream<String> advertisable() {
        return closure.names().stream()
                .flatMap(term -> PlainNames.isTerm(term) ? Stream.of(term, PlainNames.name(term)) : Stream.of(term));
    }

    private void addAdvertised(String tag, String service, Set<String> terms) {
        String term = tag;
        if (tag.startsWith("<")) {
            int subjectEnd = tag.indexOf('>');
            if (!tag.startsWith(TYPE_INFIX, subjectEnd)) {
                return;
            }
            term = tag.substring(subjectEnd + TYPE_INFIX.length(), tag.length() - 1);
        }
        if (closure.node(term) >= 0) {
            terms.add(term);
        }
        closure.plainNames().terms(tag, service).forEach(iri -> terms.add(iri.value()));
    }

    /** Returns the former names among the {@linkplain #advertisedTerms terms} of an instance. */
    public List<Iri> formerNamesAmong(Set<String> advertisedTerms) {
        return table.renamed.isEmpty()
                ? List.of()
                : advertisedTerms.stream()
                        .flatMap(term -> PlainNames.isTerm(term)
                                ? namedByTag(PlainNames.name(term)).stream()
                                : iri(term).stream())
                        .filter(table.renamed::containsKey)
                        .toList();
    }

    /** Returns the concepts whose queries find an instance with these {@linkplain #advertisedTerms terms}. */
    public Set<Iri> offeredThrough(Set<String> advertisedTerms) {
        Set<Iri> offered = new HashSet<>();
        Hierarchy terms = closure.terms();
        advertisedTerms.stream()
                .mapToInt(closure::node)
                .filter(node -> node >= 0)
                .forEach(node -> terms.forEachAbove(
                        node,
                        above -> offered.addAll(table.listedByClass.getOrDefault(terms.classOf(above), List.of()))));
        return offered;
    }

    /** Like {@link #offeredThrough}, but among the {@linkplain #isNamed named} concepts. */
    public Set<Iri> namedThrough(Set<String> advertisedTerms) {
        Set<Iri> named = new HashSet<>();
        List<String> iris = closure.names();
        advertisedTerms.stream()
                .mapToInt(closure::node)
                .filter(node -> node >= 0)
                .forEach(node -> closure.terms().forEachAbove(node, above -> {
                    Entry entry = above < iris.size() ? table.entries.get(iris.get(above)) : null;
                    if (entry != null) {
                        named.add(entry.iri());
                    }
                }));
        return named;
    }

    /** Returns the unambiguous short names of all concepts that an instance offers, with their former names, sorted. */
    public List<String> shortNamesOffered(String service, Collection<String> tags) {
        return shortNamesThrough(advertisedTerms(service, tags));
    }

    /** Like {@link #shortNamesOffered}, for an instance with these {@linkplain #advertisedTerms terms}. */
    public List<String> shortNamesThrough(Set<String> advertisedTerms) {
        return offeredThrough(advertisedTerms).stream()
                .flatMap(concept -> Stream.concat(Stream.of(concept), formerNames(concept).stream()))
                .filter(this::hasUnambiguousName)
                .map(Concepts::shortName)
                .distinct()
                .sorted()
                .toList();
    }
}
