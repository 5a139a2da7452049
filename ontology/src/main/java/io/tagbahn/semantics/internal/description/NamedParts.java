// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds a description's statements about its named parts: resources with an absolute IRI, other than the provider, that
 * it describes. Their tags look like any plain tag, but the digest in the description's IRI covers them. All statements
 * are in canonical spelling. Immutable.
 */
public final class NamedParts {

    private static final String TYPE = " " + Statement.RDF_TYPE.ntriples() + " ";
    private static final String HIDDEN_TYPE = Facts.TYPE.ntriples();
    private static final String VERSION_OF = Facts.SPECIALIZATION_OF.ntriples();

    /** The most subjects for which {@link #ownAmong} tries every subset. */
    private static final int SUBJECTS_MAX = 4;

    /** The statements by their subject, and also by the description that owns their object. */
    private final Map<String, List<String>> statements = new HashMap<>();

    /** @param facts those that may be about named parts; the others are ignored */
    public NamedParts(Collection<String> facts) {
        for (String fact : facts) {
            // A description states the types of its parts with Facts.TYPE, so a tag with rdf:type is never one of them.
            if (OwnedIri.subjectOf(fact).isEmpty() && !isType(fact)) {
                add(subjectOf(fact), fact);
                objectOf(fact).flatMap(OwnedIri::parse).ifPresent(owned -> add(owned.description(), fact));
            }
        }
    }

    private void add(String key, String fact) {
        statements.computeIfAbsent(key, first -> new ArrayList<>(2)).add(fact);
    }

    /** Returns whether a statement is a tag {@code S a C}. */
    public static boolean isType(String fact) {
        return fact.startsWith(TYPE, fact.indexOf('>') + 1);
    }

    /** Returns whether a statement leads to a named resource, other than a class or its provider's original IRI. */
    public static boolean isLink(String fact) {
        int predicate = fact.indexOf('>') + "> ".length();
        return !isType(fact)
                && !fact.startsWith(HIDDEN_TYPE, predicate)
                && !fact.startsWith(VERSION_OF, predicate)
                && objectOf(fact)
                        .filter(object -> OwnedIri.parse(object).isEmpty())
                        .isPresent();
    }

    public static String subjectOf(String fact) {
        return fact.substring(1, fact.indexOf('>'));
    }

    /** Returns the object of a statement, if it is an IRI. */
    public static Optional<String> objectOf(String fact) {
        int predicateEnd = fact.indexOf('>', fact.indexOf('>') + 1);
        return fact.startsWith("> <", predicateEnd)
                ? Optional.of(fact.substring(predicateEnd + "> <".length(), fact.length() - 1))
                : Optional.empty();
    }

    /** Returns all statements, except those about a description's original IRI, which it would own. */
    public List<String> all(String description) {
        String original = "<" + OwnedIri.parse(description).orElseThrow().originalProvider() + ">";
        return statements.values().stream()
                .flatMap(List::stream)
                .filter(fact -> !fact.startsWith(original))
                .distinct()
                .toList();
    }

    /** Returns the statements that a description leads to, or that lead to it. It stops at {@code max + 1}. */
    public List<String> connectedTo(String description, List<String> owned, int max) {
        Set<String> seen =
                new HashSet<>(Set.of(OwnedIri.parse(description).orElseThrow().originalProvider()));
        Deque<String> pending = new ArrayDeque<>(List.of(description));
        owned.forEach(fact -> objectOf(fact).ifPresent(pending::add));
        Set<String> found = new HashSet<>();
        while (!pending.isEmpty() && found.size() <= max) {
            String term = pending.remove();
            List<String> facts = seen.add(term) ? statements.getOrDefault(term, List.of()) : List.of();
            for (String fact : facts) {
                if (found.size() <= max && found.add(fact)) {
                    pending.add(subjectOf(fact));
                    objectOf(fact)
                            .filter(object -> OwnedIri.parse(object).isEmpty())
                            .ifPresent(pending::add);
                }
            }
        }
        return List.copyOf(found);
    }

    /**
     * Returns the subset of these statements from which a description was generated, if its digest confirms one. Each
     * subject's statements are taken all together or not at all. The others are about resources that the description
     * only refers to, such as a currency.
     */
    public static Optional<List<String>> ownAmong(String description, List<String> owned, List<String> statements) {
        if (areWhole(description, owned, statements)) {
            return Optional.of(statements);
        }
        List<String> subjects =
                statements.stream().map(NamedParts::subjectOf).distinct().toList();
        return IntStream.range(1, subjects.size() > SUBJECTS_MAX ? 0 : (1 << subjects.size()) - 1)
                .mapToObj(chosen -> statements.stream()
                        .filter(fact -> (chosen & (1 << subjects.indexOf(subjectOf(fact)))) != 0)
                        .toList())
                .filter(parts -> areWhole(description, owned, parts))
                .findFirst();
    }

    /** Returns whether a description was generated from exactly these statements. */
    public static boolean areWhole(String description, Collection<String> owned, Collection<String> parts) {
        OwnedIri provider = OwnedIri.parse(description).orElseThrow();
        String link = "<" + description + "> " + Facts.SPECIALIZATION_OF.ntriples() + " " + provider.original();
        Stream<String> spellings = Stream.concat(owned.stream(), parts.stream())
                .filter(fact -> !fact.equals(link))
                .map(fact -> fact.replace(description, DescriptionEncoder.BASE.value()))
                .distinct();
        return description.equals(OwnedIri.ofProvider(
                provider.originalProvider(), DescriptionEncoder.digest(spellings), provider.statements()));
    }
}
