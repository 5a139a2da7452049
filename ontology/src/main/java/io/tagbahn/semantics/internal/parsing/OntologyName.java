// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.syntax.BaseIri;
import io.tagbahn.semantics.internal.syntax.RdfTerms;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.irix.IRIException;
import org.apache.jena.vocabulary.OWL;

/**
 * The IRI that a document gives itself.
 *
 * @param isDeclared false if it is only the namespace of most terms
 */
public record OntologyName(Iri iri, boolean isDeclared) {

    /** The base IRI of a document whose name is not known yet. */
    public static final Iri UNKNOWN = new Iri("http://unnamed.invalid/ontology");

    private static final String RELATIVE = "http://unnamed.invalid/";
    private static final int LISTED_MAX = 5;

    /**
     * Takes the main {@code owl:Ontology}, else the only SKOS concept scheme, else the only named graph, else the
     * namespace of most subjects.
     *
     * @throws InvalidArgument with field {@code iri} if that gives no single absolute IRI
     */
    static OntologyName of(Graph graph, Set<Node> graphNames) {
        List<Node> ontologies = instances(graph, OWL.Ontology.asNode());
        List<Node> schemes = instances(graph, Vocabulary.node(Vocabulary.SKOS + "ConceptScheme"));
        List<Node> graphs = graphNames.stream().filter(Node::isURI).toList();
        if (!ontologies.isEmpty()) {
            return absolute(main(graph, ontologies).getURI(), true);
        } else if (schemes.size() == 1) {
            return absolute(schemes.get(0).getURI(), true);
        } else if (graphs.size() == 1 && isValid(graphs.get(0).getURI())) {
            return absolute(graphs.get(0).getURI(), true);
        }
        return absolute(
                mainNamespace(graph).orElseThrow(() -> new InvalidArgument("iri", "declares no ontology")), false);
    }

    /** Returns whether a graph that was parsed against {@link #UNKNOWN} has a relative IRI. */
    static boolean hasRelativeIri(Graph graph) {
        return graph.stream()
                .flatMap(triple -> Stream.of(triple.getSubject(), triple.getPredicate(), triple.getObject()))
                .anyMatch(node -> (node.isURI() && node.getURI().startsWith(RELATIVE))
                        || (node.isLiteral() && node.getLiteralDatatypeURI().startsWith(RELATIVE)));
    }

    private static OntologyName absolute(String iri, boolean isDeclared) {
        if (iri.startsWith(RELATIVE)) {
            throw new InvalidArgument("iri", "has only relative IRIs for itself and its terms, and no base");
        }
        try {
            BaseIri.of(iri);
        } catch (IRIException e) {
            throw new InvalidArgument("iri", "is named <" + iri + ">, which is not valid as a base IRI");
        }
        return new OntologyName(new Iri(iri), isDeclared);
    }

    /** Leaves out the ontologies that are imported or are earlier versions, and then those that are only declared. */
    private static Node main(Graph graph, List<Node> ontologies) {
        List<Node> roots = ontologies.stream()
                .filter(ontology -> graph.stream(Node.ANY, Node.ANY, ontology)
                        .noneMatch(link -> !link.getSubject().equals(ontology)
                                && link.getPredicate().getURI().startsWith(Vocabulary.OWL)))
                .toList();
        List<Node> described = roots.stream()
                .filter(ontology ->
                        graph.stream(ontology, Node.ANY, Node.ANY).limit(2).count() > 1)
                .toList();
        return Stream.of(ontologies, roots, described)
                .filter(candidates -> candidates.size() == 1)
                .map(candidates -> candidates.get(0))
                .findFirst()
                .orElseThrow(() -> new InvalidArgument(
                        "iri",
                        "declares " + ontologies.size() + " ontologies: "
                                + ontologies.stream()
                                        .map(node -> "<" + node.getURI().replace(UNKNOWN.value(), "") + ">")
                                        .sorted()
                                        .limit(LISTED_MAX)
                                        .collect(Collectors.joining(", "))
                                + (ontologies.size() > LISTED_MAX ? " and others" : "")));
    }

    private static Optional<String> mainNamespace(Graph graph) {
        Map<String, Integer> counts = new HashMap<>();
        graph.stream()
                .map(Triple::getSubject)
                .filter(Node::isURI)
                .distinct()
                .forEach(subject -> counts.merge(Vocabulary.namespace(subject.getURI()), 1, Integer::sum));
        int total = counts.values().stream().mapToInt(Integer::intValue).sum();
        return counts.entrySet().stream()
                .filter(count -> count.getValue() * 2L > total)
                .map(count -> count.getKey().replaceFirst("#$", ""))
                .filter(namespace -> !namespace.endsWith(":") && isValid(namespace))
                .findFirst();
    }

    private static boolean isValid(String iri) {
        return RdfTerms.problem(iri).isEmpty();
    }

    private static List<Node> instances(Graph graph, Node type) {
        return Ontology.named(graph, type).stream().map(Vocabulary::node).toList();
    }
}
