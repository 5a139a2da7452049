// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.ConceptTable.Entry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the concepts that a change may remove, or from which it may take a name or a tag. It compares the indexes of
 * names, which is much cheaper than resolving every name before and after. If in doubt, it includes a concept.
 */
record NameChanges(ConceptTable before, ConceptTable after, TermClosure closureAfter) {

    Set<Iri> concepts() {
        Set<Iri> found = new HashSet<>();
        addByShortName(found);
        addBySynonym(found);
        // Equivalent concepts are synonyms of each other.
        before.listedByClass.values().stream()
                .filter(equivalents -> equivalents.size() > 1)
                .forEach(found::addAll);
        found.addAll(before.renamed.keySet());
        before.conceptTags.stream()
                .filter(tagged -> !after.conceptTags.contains(tagged))
                .flatMap(Set::stream)
                .flatMap(concept -> Concepts.iri(concept).stream())
                .filter(concept -> !closureAfter.concepts().hasConceptTag(concept))
                .forEach(found::add);
        return found;
    }

    private void addByShortName(Set<Iri> found) {
        Set<String> doubtful = namespacesWithDoubtfulPrefixes();
        before.byFoldedName.forEach((name, entries) -> {
            Iri concept = entries.getFirst().iri();
            if (!isSameSingleConcept(entries, after.byFoldedName.get(name))
                    || !closureAfter.knows(concept)
                    || (!doubtful.isEmpty() && doubtful.contains(Vocabulary.namespace(concept.value())))) {
                entries.forEach(entry -> found.add(entry.iri()));
            }
        });
    }

    /** Returns the namespaces with a prefix that no longer stands for that namespace alone after the change. */
    private Set<String> namespacesWithDoubtfulPrefixes() {
        Set<String> doubtful = new HashSet<>();
        before.prefixesByNamespace.forEach((namespace, prefixes) -> {
            for (String prefix : prefixes) {
                if (!prefix.isEmpty() && !Set.of(namespace).equals(after.namespacesByPrefix.get(prefix))) {
                    doubtful.add(namespace);
                }
            }
        });
        return doubtful;
    }

    /** A short name takes precedence over a synonym, and a synonym with a colon resolves as {@code prefix:name}. */
    private void addBySynonym(Set<Iri> found) {
        before.byFoldedSynonym.forEach((synonym, entries) -> {
            if (!isSameSingleConcept(entries, after.byFoldedSynonym.get(synonym))
                    || after.byFoldedName.containsKey(synonym)
                    || synonym.indexOf(':') >= 0) {
                entries.forEach(entry -> found.add(entry.iri()));
            }
        });
    }

    private static boolean isSameSingleConcept(List<Entry> old, @Nullable List<Entry> next) {
        return next != null
                && old.size() == 1
                && next.size() == 1
                && !old.getFirst().isBorrowed()
                && !next.getFirst().isBorrowed()
                && old.getFirst().iri().equals(next.getFirst().iri());
    }
}
