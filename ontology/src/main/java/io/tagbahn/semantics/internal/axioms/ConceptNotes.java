// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.semantics.internal.syntax.ParseMeter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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
 * @param otherLabels the remaining labels of each concept, such as translations, which are only searched
 * @param conceptTags the concepts whose short name is a tag for them, through a taxonomy's {@code concept-tags}
 * @param deprecated the concepts with {@code owl:deprecated true}, each with the classes that are stated to be
 *     equivalent
 */
public record ConceptNotes(
        Map<String, String> prefixes,
        Set<String> concepts,
        Map<String, String> labels,
        Map<String, List<String>> synonyms,
        Map<String, List<String>> otherLabels,
        Set<String> conceptTags,
        Map<String, List<String>> deprecated) {

    public static final String CONCEPT_TAG = "urn:tagbahn:conceptTag";

    public static final int SYNONYMS_MAX = 100;
    public static final int TEXT_CHARS_MAX = 255;

    /** The spellings of {@code xsd:boolean}'s true. */
    private static final Set<String> TRUE = Set.of("true", "1");

    public static final Comparator<Node> ENGLISH_FIRST = Comparator.comparing(
                    (Node text) -> !text.getLiteralLanguage().isEmpty()
                            && !text.getLiteralLanguage().startsWith("en"))
            .thenComparing(Node::getLiteralLexicalForm);

    /** A concept's entries in the maps here. */
    private static final long CONCEPT_BYTES = 200;

    public static ConceptNotes of(Graph graph, Map<String, String> prefixes, Set<String> concepts, ParseMeter meter) {
        Map<String, String> labels = new HashMap<>();
        Map<String, List<String>> synonyms = new HashMap<>();
        Map<String, List<String>> otherLabels = new HashMap<>();
        Set<String> conceptTags = new HashSet<>();
        Map<String, List<String>> deprecated = new HashMap<>();
        for (String concept : concepts) {
            if (texts(graph, concept, Vocabulary.OWL + "deprecated").anyMatch(TRUE::contains)) {
                List<String> equivalents = equivalents(graph, Vocabulary.node(concept));
                deprecated.put(concept, equivalents);
                meter.charge(CONCEPT_BYTES * (1L + equivalents.size()));
            }
            if (graph.contains(Vocabulary.node(concept), Vocabulary.node(CONCEPT_TAG), Node.ANY)) {
                conceptTags.add(concept);
                meter.charge(CONCEPT_BYTES);
            }
            List<String> names = Stream.concat(
                            texts(graph, concept, Vocabulary.SKOS + "prefLabel"),
                            texts(graph, concept, Vocabulary.RDFS + "label"))
                    .distinct()
                    .toList();
            List<String> alternatives =
                    texts(graph, concept, Vocabulary.SKOS + "altLabel").toList();
            List<String> others = Stream.of(
                            names.stream().skip(1),
                            alternatives.stream().skip(SYNONYMS_MAX),
                            texts(graph, concept, Vocabulary.SKOS + "hiddenLabel"))
                    .flatMap(texts -> texts)
                    .toList();
            if (!names.isEmpty()) {
                labels.put(concept, names.get(0));
            }
            if (!alternatives.isEmpty()) {
                synonyms.put(concept, alternatives.stream().limit(SYNONYMS_MAX).toList());
            }
            if (!others.isEmpty()) {
                otherLabels.put(concept, others);
            }
            meter.charge(names.isEmpty() && alternatives.isEmpty() && others.isEmpty() ? 0 : CONCEPT_BYTES);
        }
        return new ConceptNotes(Map.copyOf(prefixes), concepts, labels, synonyms, otherLabels, conceptTags, deprecated);
    }

    private static List<String> equivalents(Graph graph, Node concept) {
        Node equivalent = Vocabulary.node(AxiomKind.EQUIVALENT_CLASS.predicate());
        return Stream.concat(
                        graph.stream(concept, equivalent, Node.ANY).map(Triple::getObject),
                        graph.stream(Node.ANY, equivalent, concept).map(Triple::getSubject))
                .filter(Node::isURI)
                .map(Node::getURI)
                .toList();
    }

    private static Stream<String> texts(Graph graph, String subject, String predicate) {
        List<Node> objects = graph.find(Vocabulary.node(subject), Vocabulary.node(predicate), Node.ANY)
                .mapWith(Triple::getObject)
                .toList();
        if (objects.isEmpty()) {
            return Stream.empty();
        }
        return objects.stream()
                .filter(Node::isLiteral)
                .sorted(ENGLISH_FIRST)
                .map(text -> text.getLiteralLexicalForm().strip())
                .filter(text -> !text.isEmpty() && text.length() <= TEXT_CHARS_MAX)
                .distinct();
    }
}
