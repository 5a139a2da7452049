// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.axioms.ConceptNotes;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.text.Suggestions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Indexes the concepts and prefixes that ontologies declare, for {@link Concepts}. Immutable once constructed. */
public final class ConceptTable {

    /** With more concepts than this, only names that are one edit away are suggested, which needs no scan of all. */
    private static final int SUGGESTED_AMONG_MAX = 5_000;

    /** @param isBorrowed true if documents only refer to the concept, as schema.org does to other vocabularies */
    public record Entry(
            Iri iri,
            String foldedName,
            Optional<String> label,
            List<String> synonyms,
            List<String> otherLabels,
            boolean isBorrowed) {

        Entry merge(Entry other) {
            return new Entry(
                    iri,
                    foldedName,
                    label.or(other::label),
                    Stream.concat(synonyms.stream(), other.synonyms.stream())
                            .distinct()
                            .toList(),
                    Stream.of(otherLabels.stream(), other.label.stream(), other.otherLabels.stream())
                            .flatMap(texts -> texts)
                            .distinct()
                            .toList(),
                    isBorrowed && other.isBorrowed);
        }
    }

    private static final Comparator<Entry> BY_IRI =
            Comparator.comparing(entry -> entry.iri().value());

    private final TermClosure closure;

    final Suggestions names;
    final Map<String, Entry> entries;
    final List<Iri> listed = new ArrayList<>();
    final Map<Integer, List<Iri>> listedByClass;
    final Map<String, List<Entry>> byFoldedName;
    final Map<String, List<Entry>> byFoldedSynonym = new HashMap<>();
    final Map<String, Set<String>> namespacesByPrefix = new HashMap<>();
    final Map<String, Set<String>> prefixesByNamespace = new HashMap<>();
    final List<Set<String>> conceptTags = new ArrayList<>();
    final Map<String, List<String>> deprecated = new HashMap<>();
    final Map<Iri, Iri> renamed = new HashMap<>();
    final Map<Iri, List<Iri>> formerNames = new HashMap<>();

    /** Where the short names of properties and individuals are sought. */
    final Set<String> namespaces = new TreeSet<>();

    /** @param closure must have its hierarchy compiled */
    ConceptTable(TermClosure closure, List<Ontology> ontologies) {
        this.closure = closure;
        ontologies.forEach(this::read);
        List<Entry> sorted = merged(ontologies);
        this.entries = HashMap.newHashMap(sorted.size());
        this.listedByClass = HashMap.newHashMap(sorted.size());
        this.byFoldedName = HashMap.newHashMap(sorted.size());
        sorted.forEach(entry -> entries.put(entry.iri().value(), entry));
        if (!deprecated.isEmpty()) {
            findFormerNames(sorted);
        }
        sorted.forEach(this::index);
        this.names = new Suggestions(
                listed.size() > SUGGESTED_AMONG_MAX
                        ? List.of()
                        : listed.stream().map(Concepts::shortName).toList());
    }

    /** Returns one entry for each concept, sorted by IRI. The sort is stable, and only has to merge sorted runs. */
    private static List<Entry> merged(List<Ontology> ontologies) {
        List<Entry> all = new ArrayList<>();
        ontologies.forEach(ontology -> all.addAll(ontology.conceptEntries()));
        all.sort(BY_IRI);
        List<Entry> merged = new ArrayList<>(all.size());
        for (Entry entry : all) {
            boolean repeats = !merged.isEmpty() && merged.getLast().iri().equals(entry.iri());
            merged.add(repeats ? merged.removeLast().merge(entry) : entry);
        }
        return merged;
    }

    /**
     * Links each former name to its concept. Among several equivalent concepts, it takes the one that the former name's
     * own axiom names.
     */
    private void findFormerNames(List<Entry> sorted) {
        Map<Integer, Iri> firstByClass = new HashMap<>();
        sorted.stream()
                .filter(this::isCurrent)
                .forEach(entry -> classOf(entry.iri()).ifPresent(of -> firstByClass.putIfAbsent(of, entry.iri())));
        for (Entry entry : sorted) {
            List<String> equivalents = deprecated.getOrDefault(entry.iri().value(), List.of());
            OptionalInt of = classOf(entry.iri());
            Iri first = equivalents.isEmpty() ? null : firstByClass.get(of.orElse(-1));
            if (first != null) {
                Iri current = equivalents.stream()
                        .sorted()
                        .flatMap(other -> Stream.ofNullable(entries.get(other)))
                        .filter(other ->
                                isCurrent(other) && classOf(other.iri()).equals(of))
                        .map(Entry::iri)
                        .findFirst()
                        .orElse(first);
                renamed.put(entry.iri(), current);
                add(formerNames, current, entry.iri());
            }
        }
    }

    boolean isCurrent(Entry entry) {
        return !entry.isBorrowed() && !deprecated.containsKey(entry.iri().value());
    }

    private void read(Ontology ontology) {
        ConceptNotes notes = ontology.notes();
        conceptTags.add(notes.conceptTags());
        deprecated.putAll(notes.deprecated());
        String base = ontology.iri().value();
        namespaces.addAll(base.endsWith("#") || base.endsWith("/") ? List.of(base) : List.of(base + "#", base + "/"));
        namespaces.addAll(notes.prefixes().values());
        notes.prefixes().forEach((prefix, namespace) -> {
            namespacesByPrefix.computeIfAbsent(prefix, fresh -> new TreeSet<>()).add(namespace);
            prefixesByNamespace
                    .computeIfAbsent(namespace, fresh -> new TreeSet<>())
                    .add(prefix);
        });
    }

    /** Returns the entries of one document's concepts, sorted by IRI. */
    public static List<Entry> entriesOf(Ontology ontology) {
        ConceptNotes notes = ontology.notes();
        List<Entry> entries = new ArrayList<>(notes.concepts().size());
        Set<String> labelledNamespaces =
                notes.labels().keySet().stream().map(Vocabulary::namespace).collect(Collectors.toSet());
        for (String concept : notes.concepts()) {
            boolean isBorrowed = !labelledNamespaces.isEmpty()
                    && !notes.labels().containsKey(concept)
                    && !labelledNamespaces.contains(Vocabulary.namespace(concept))
                    && !ontology.owns(concept);
            Optional<String> label = Optional.ofNullable(notes.labels().get(concept));
            List<String> synonyms = notes.synonyms().getOrDefault(concept, List.of());
            List<String> otherLabels = notes.otherLabels().getOrDefault(concept, List.of());
            Concepts.iri(concept)
                    .ifPresent(iri -> entries.add(
                            new Entry(iri, folded(Concepts.shortName(iri)), label, synonyms, otherLabels, isBorrowed)));
        }
        entries.sort(BY_IRI);
        return entries;
    }

    private void index(Entry entry) {
        add(byFoldedName, entry.foldedName(), entry);
        entry.synonyms().forEach(synonym -> add(byFoldedSynonym, folded(synonym), entry));
        if (!entry.isBorrowed() && !renamed.containsKey(entry.iri())) {
            listed.add(entry.iri());
            classOf(entry.iri()).ifPresent(of -> add(listedByClass, of, entry.iri()));
        }
    }

    /** Most keys have one value, which needs no growing list. */
    private static <K, V> void add(Map<K, List<V>> map, K key, V value) {
        map.merge(key, List.of(value), (known, one) -> {
            List<V> values = known.size() == 1 ? new ArrayList<>(known) : known;
            values.add(value);
            return values;
        });
    }

    static String folded(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    OptionalInt classOf(Iri concept) {
        int node = closure.node(concept);
        return node < 0 ? OptionalInt.empty() : OptionalInt.of(closure.terms().classOf(node));
    }
}
