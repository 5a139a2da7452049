// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.AxiomReader;
import io.tagbahn.semantics.internal.axioms.MutualSubclasses;
import io.tagbahn.semantics.internal.axioms.StatedAxioms;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.view.SchemaOrg;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.vocabulary.RDFS;

/** Merges ontologies into the graph that a reasoner reads. {@link FactInput} adds the tags. */
final class ReasonerInput {

    static final List<Node> ALL_PREDICATES = List.of(Node.ANY);

    /** The predicates that state axioms, and those of the lists in axioms. */
    static final List<Node> AXIOM_PREDICATES = Stream.concat(
                    Stream.of(AxiomKind.values()).map(AxiomKind::predicate),
                    Stream.of(Vocabulary.RDF + "first", Vocabulary.RDF + "rest"))
            .distinct()
            .map(Vocabulary::node)
            .toList();

    /** The container membership properties: {@code rdf:_1}, {@code rdf:_2} and so on. */
    private static final Pattern MEMBERSHIP = Pattern.compile(Pattern.quote(Vocabulary.RDF) + "_[1-9][0-9]*");

    private ReasonerInput() {}

    /**
     * Returns whether the RDFS rules need only the triples with {@link #AXIOM_PREDICATES}. Another predicate can yield
     * an axiom only if it is a subproperty of an axiom predicate, which then occurs as the object of a triple.
     */
    static boolean hasNoAxiomAliases(Collection<Ontology> ontologies) {
        return ontologies.stream()
                .noneMatch(ontology -> AXIOM_PREDICATES.stream()
                        .anyMatch(predicate -> ontology.graph().contains(Node.ANY, Node.ANY, predicate)));
    }

    /**
     * Merges the ontologies, without the axioms that the closure omits, so that the reasoner cannot bring them back.
     *
     * @param predicates those of the triples to merge
     * @param readsLiterals the predicates whose literals a rule or a query can read; most of a public ontology is
     *     labels and comments
     */
    static Graph merge(
            Collection<Ontology> ontologies,
            List<Node> predicates,
            Predicate<String> readsLiterals,
            OntologyScope scope,
            ReasoningBudget budget) {
        ontologies.forEach(ontology -> budget.charge(ontology.triples()));
        // A model's graph compares literals by value, as Jena's rules expect.
        Graph merged = ModelFactory.createDefaultModel().getGraph();
        List<Triple> unread = new ArrayList<>();
        int document = 0;
        for (Ontology ontology : ontologies) {
            int number = document++;
            Predicate<Triple> isKept = filter(ontology, scope);
            Graph source = ontology.isTaxonomy() ? MutualSubclasses.hiddenIn(ontology.graph()) : ontology.graph();
            for (Node predicate : predicates) {
                source.find(Node.ANY, predicate, Node.ANY).forEach(triple -> {
                    budget.check();
                    if (isKept.test(triple)) {
                        Triple kept = asRead(number, triple);
                        if (kept.getObject().isLiteral()
                                && !readsLiterals.test(kept.getPredicate().getURI())) {
                            unread.add(kept);
                            return;
                        }
                        add(merged, kept, budget);
                        if (ontology.isTaxonomy()) {
                            MutualSubclasses.of(kept).forEach(merged::add);
                        }
                    }
                });
            }
        }
        // Each term stays in the graph, so that no diagnostic calls it unknown.
        for (Triple triple : unread) {
            budget.check();
            if (!merged.contains(triple.getSubject(), Node.ANY, Node.ANY)
                    || !merged.contains(Node.ANY, triple.getPredicate(), Node.ANY)) {
                add(merged, triple, budget);
            }
        }
        return merged;
    }

    /** Adds a triple. A container's member also gets {@code rdfs:member}, so that ARQ finds it without a reasoner. */
    static void add(Graph data, Triple triple, ReasoningBudget budget) {
        data.add(triple);
        String predicate = triple.getPredicate().getURI();
        if (predicate.startsWith(Vocabulary.RDF)
                && MEMBERSHIP.matcher(predicate).matches()) {
            budget.charge(1);
            data.add(Triple.create(triple.getSubject(), RDFS.member.asNode(), triple.getObject()));
        }
    }

    /** Returns the test for the triples of an ontology that a reasoner may read. */
    static Predicate<Triple> filter(Ontology ontology, OntologyScope scope) {
        AxiomReader reader = new AxiomReader(ontology, scope, "");
        Set<String> doubtful = reader.omitted().stream().map(Axiom::subject).collect(Collectors.toSet());
        Predicate<String> inScope = subject -> scope == OntologyScope.EVERYTHING || reader.isOwn(subject);
        // Keys are costly, and most subjects need none.
        Predicate<String> keepsAll = subject -> inScope.test(subject) && !doubtful.contains(subject);
        Set<String> accepted = keys(reader.axioms().stream()
                .filter(axiom -> !keepsAll.test(axiom.subject()))
                .toList());
        Set<String> omitted = keys(reader.omitted());
        return triple -> {
            String subject = text(triple.getSubject());
            if (keepsAll.test(subject)) {
                return true;
            }
            String key = key(subject, text(triple.getPredicate()), text(triple.getObject()));
            return accepted.contains(key) || (inScope.test(subject) && !omitted.contains(key));
        };
    }

    private static Set<String> keys(Collection<Axiom> axioms) {
        Set<String> keys = new HashSet<>();
        axioms.forEach(axiom -> keys.add(key(axiom.subject(), axiom.kind().predicate(), axiom.object())));
        return keys;
    }

    private static String key(String subject, String predicate, String object) {
        return subject + " " + predicate + " " + object;
    }

    private static String text(Node node) {
        return node.isURI() || node.isBlank() ? StatedAxioms.name(node) : "";
    }

    /** Returns a triple of the document with this number as a reasoner reads it. */
    static Triple asRead(int document, Triple triple) {
        return Triple.create(
                prefixBlankNode(triple.getSubject(), document),
                triple.getPredicate(),
                SchemaOrg.withStandardDate(prefixBlankNode(triple.getObject(), document)));
    }

    /** Makes a blank node unique across documents, each of which numbers its blank nodes from zero. */
    private static Node prefixBlankNode(Node node, int document) {
        return node.isBlank() ? NodeFactory.createBlankNode("d" + document + node.getBlankNodeLabel()) : node;
    }
}
