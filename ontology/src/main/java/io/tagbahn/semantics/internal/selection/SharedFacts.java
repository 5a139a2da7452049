// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.semantics.internal.axioms.TagTriples;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.NamedParts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.view.Synonyms;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;

/** The statements that no description owns, by the name of their subject. Any host may have made them. Immutable. */
public final class SharedFacts {

    /**
     * The most statements about one resource to keep among those that the reasoner does not read. They only show which
     * hosts describe the resource, so a few suffice.
     */
    private static final int UNREAD_MAX = 10;

    private final Synonyms synonyms;
    private final Predicate<String> readsPredicate;
    private final List<String> shared;
    private final Map<Node, List<String>> read = new HashMap<>();
    private final Map<Node, List<String>> unread = new HashMap<>();

    /** @param facts canonical spellings, which may include those of descriptions */
    public SharedFacts(Collection<String> facts, Predicate<String> readsPredicate, Synonyms synonyms) {
        this.synonyms = synonyms;
        this.readsPredicate = readsPredicate;
        this.shared = facts.stream()
                .filter(fact -> OwnedIri.subjectOf(fact).isEmpty())
                .distinct()
                .toList();
        shared.stream()
                .filter(this::isRead)
                .forEach(fact -> read.computeIfAbsent(nameOf(fact), first -> new ArrayList<>(2))
                        .add(fact));
        for (String fact : read.isEmpty() ? List.<String>of() : shared) {
            Node name = nameOf(fact);
            if (!isRead(fact) && read.containsKey(name)) {
                List<String> others = unread.computeIfAbsent(name, first -> new ArrayList<>(2));
                if (others.size() < UNREAD_MAX || NamedParts.isType(fact)) {
                    others.add(fact);
                }
            }
        }
    }

    List<String> all() {
        return shared;
    }

    boolean isRead(String fact) {
        return readsPredicate.test(TagTriples.predicateOf(fact));
    }

    public Node nameOf(String fact) {
        return synonyms.nameOf(Vocabulary.node(NamedParts.subjectOf(fact)));
    }

    /** Returns the resources about which the reasoner reads a statement. */
    Set<Node> resources() {
        return read.keySet();
    }

    List<String> readAbout(Node resource) {
        return read.getOrDefault(resource, List.of());
    }

    /** Like {@link #readAbout}, but with some of the statements that the reasoner does not read. */
    List<String> about(Node resource) {
        return Stream.concat(readAbout(resource).stream(), unread.getOrDefault(resource, List.of()).stream())
                .toList();
    }

    /**
     * Groups the statements that the reasoner reads by resource. A resource with only unread statements gets an empty
     * set.
     */
    Map<Node, Set<String>> byResource(Collection<String> statements) {
        return statements.stream()
                .collect(Collectors.groupingBy(
                        this::nameOf, Collectors.filtering(this::isRead, Collectors.toCollection(HashSet::new))));
    }

    /** Returns whether these are all the statements about a resource that the reasoner reads. */
    boolean areAll(Node resource, Set<String> statements) {
        List<String> all = readAbout(resource);
        return all.size() == statements.size() && statements.containsAll(all);
    }

    /** Returns whether a description's statements about its named parts differ from those of all hosts together. */
    boolean disagreeWith(List<String> namedParts) {
        return byResource(namedParts).entrySet().stream().anyMatch(part -> !areAll(part.getKey(), part.getValue()));
    }
}
