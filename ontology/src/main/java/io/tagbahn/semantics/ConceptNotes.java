// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * The part of a document that naming and searching concepts need.
 *
 * @param prefixes namespaces by declared prefix
 * @param concepts the IRIs that are declared as classes or SKOS concepts, or that an axiom uses as one
 * @param labels one label per concept, in English if there is a choice
 * @param synonyms the {@code skos:altLabel} values of each concept
 */
record ConceptNotes(
        Map<String, String> prefixes,
        Set<String> concepts,
        Map<String, String> labels,
        Map<String, List<String>> synonyms) {

    static final int SYNONYMS_MAX = 100;
    static final int TEXT_CHARS_MAX = 255;

    private static final Comparator<Node> ENGLISH_FIRST = Comparator.comparing(
                    (Node text) -> !text.getLiteralLanguage().isEmpty()
                            && !text.getLiteralLanguage().startsWith("en"))
            .thenComparing(Node::getLiteralLexicalForm);

    static ConceptNotes of(Graph graph, Map<String, String> prefixes, Set<String> concepts) {
        Map<String, String> labels = new HashMap<>();
        Map<String, List<String>> synonyms = new HashMap<>();
        for (String concept : concepts) {
            texts(graph, concept, Vocabulary.SKOS + "prefLabel")
                    .findFirst()
                    .or(() -> texts(graph, concept, Vocabulary.RDFS + "label").findFirst())
                    .ifPresent(label -> labels.put(concept, label));
            List<String> others = texts(graph, concept, Vocabulary.SKOS + "altLabel")
                    .limit(SYNONYMS_MAX)
                    .toList();
            if (!others.isEmpty()) {
                synonyms.put(concept, others);
            }
        }
        return new ConceptNotes(Map.copyOf(prefixes), concepts, labels, synonyms);
    }

    private static Stream<String> texts(Graph graph, String subject, String predicate) {
        return graph.find(Vocabulary.node(subject), Vocabulary.node(predicate), Node.ANY).toList().stream()
                .map(Triple::getObject)
                .filter(Node::isLiteral)
                .sorted(ENGLISH_FIRST)
                .map(text -> text.getLiteralLexicalForm().strip())
                .filter(text -> !text.isEmpty() && text.length() <= TEXT_CHARS_MAX)
                .distinct();
    }
}
