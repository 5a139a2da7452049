// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Term;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.jena.datatypes.BaseDatatype;
import org.apache.jena.datatypes.RDFDatatype;
import org.apache.jena.datatypes.TypeMapper;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;

/** Turns tags into triples for one run of a reasoner, and notes which of them it has read. */
final class FactInput {

    /** Memory of a tag's triple with its own terms and its index entries, in the facts of a {@link ReasoningBudget}. */
    private static final int TAG_FACTS = 2;

    private final Collection<String> spellings;
    private final List<String> accepted = new ArrayList<>();
    private final List<String> illTyped = new ArrayList<>();
    private final List<Axiom> types = new ArrayList<>();

    FactInput(Collection<String> spellings) {
        this.spellings = spellings;
    }

    /** @param predicates those of the triples that the reasoner needs */
    void addTo(Graph data, List<Node> predicates, ReasoningBudget budget) {
        budget.charge((long) TAG_FACTS * spellings.size());
        // Sorted, so that the conclusions do not depend on the order of the registrations.
        for (String spelling : spellings.stream().sorted().toList()) {
            budget.charge(spelling.length() / ReasoningBudget.FACT_BYTES);
            Statement fact = (Statement) Tag.parse(spelling);
            Optional<Node> object = nodeOf(fact.object());
            if (object.isEmpty()) {
                illTyped.add(spelling);
                continue;
            }
            accepted.add(spelling);
            if (fact.predicate().equals(Statement.RDF_TYPE)
                    && fact.object() instanceof Iri type
                    && !type.equals(fact.subject())) {
                types.add(new Axiom(AxiomKind.TYPE, fact.subject().value(), type.value()));
            }
            Node predicate = Vocabulary.node(fact.predicate().value());
            if (predicates.contains(Node.ANY) || predicates.contains(predicate)) {
                data.add(Triple.create(Vocabulary.node(fact.subject().value()), predicate, object.get()));
            }
        }
    }

    /** Returns empty for an ill-typed literal, NaN and infinity, because Jena ends the whole run when a rule compares one. */
    private static Optional<Node> nodeOf(Term term) {
        if (!(term instanceof Literal literal)) {
            return Optional.of(Vocabulary.node(((Iri) term).value()));
        }
        try {
            Node node = literal.language()
                    .map(language -> NodeFactory.createLiteralLang(literal.lexical(), language))
                    .orElseGet(() -> NodeFactory.createLiteralDT(
                            literal.lexical(), datatype(literal.datatype().value())));
            return node.getLiteral().isWellFormed() && !isNonFinite(node.getLiteralValue())
                    ? Optional.of(node)
                    : Optional.empty();
        } catch (RuntimeException e) {
            return Optional.empty(); // such as a duration that overflows Jena's fields
        }
    }

    private static boolean isNonFinite(Object value) {
        return (value instanceof Double || value instanceof Float) && !Double.isFinite(((Number) value).doubleValue());
    }

    /** Only XML Schema's datatypes get a value. Jena would parse an XML literal, and would remember each new datatype for good. */
    private static RDFDatatype datatype(String iri) {
        RDFDatatype known = TypeMapper.getInstance().getTypeByName(iri);
        return known != null && (iri.startsWith(Vocabulary.XSD) || known.getClass() == BaseDatatype.class)
                ? known
                : new BaseDatatype(iri);
    }

    TagFacts accepted() {
        return new TagFacts(accepted);
    }

    List<String> illTyped() {
        return List.copyOf(illTyped);
    }

    /** Returns an axiom for each tag {@code S a C}. */
    List<Axiom> types() {
        return types;
    }
}
