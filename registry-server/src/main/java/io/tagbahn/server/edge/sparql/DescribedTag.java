// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Term;
import java.util.Set;
import org.apache.jena.datatypes.TypeMapper;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.jspecify.annotations.Nullable;

/** A tag and its components. Its IRI is encoded and its spelling is parsed on first use. Thread-safe. */
final class DescribedTag implements DescribedResource {

    static final Set<Node> PREDICATES = Set.of(
            RegistryVocabulary.A,
            RegistryVocabulary.SPELLING,
            RegistryVocabulary.CONCEPT,
            RegistryVocabulary.SUBJECT,
            RegistryVocabulary.PREDICATE,
            RegistryVocabulary.OBJECT);

    private static final int TAG_BYTES = 160;

    /** The objects of the IRI and of the components, besides their text. */
    private static final int NODES_BYTES = 240;

    private record Components(
            Node type,
            @Nullable Node subject,
            @Nullable Node predicate,
            @Nullable Node object,
            @Nullable Node concept) {}

    private final String spelling;
    private volatile @Nullable Node node;
    private volatile @Nullable Components components;

    DescribedTag(String spelling) {
        this.spelling = spelling;
    }

    String spelling() {
        return spelling;
    }

    /** Returns the approximate memory of the tag itself. */
    long bytes() {
        return TAG_BYTES + 2L * spelling.length();
    }

    /** Returns the approximate memory that the IRI and the components take once they exist. */
    long nodeBytes() {
        return NODES_BYTES + 2L * spelling.length();
    }

    @Override
    public Node node() {
        Node known = node;
        if (known == null) {
            known = RegistryVocabulary.tag(spelling);
            node = known;
        }
        return known;
    }

    @Override
    public void emit(Sink sink) {
        Components parsed = components;
        if (parsed == null) {
            parsed = parse(spelling);
            components = parsed;
        }
        sink.accept(node(), RegistryVocabulary.A, RegistryVocabulary.TAG_CLASS);
        sink.accept(node(), RegistryVocabulary.SPELLING, RegistryVocabulary.text(spelling));
        sink.accept(node(), RegistryVocabulary.A, parsed.type());
        emitIfPresent(RegistryVocabulary.SUBJECT, parsed.subject(), sink);
        emitIfPresent(RegistryVocabulary.PREDICATE, parsed.predicate(), sink);
        emitIfPresent(RegistryVocabulary.OBJECT, parsed.object(), sink);
        emitIfPresent(RegistryVocabulary.CONCEPT, parsed.concept(), sink);
    }

    private void emitIfPresent(Node predicate, @Nullable Node object, Sink sink) {
        if (object != null) {
            sink.accept(node(), predicate, object);
        }
    }

    private static Components parse(String spelling) {
        return switch (Tag.parse(spelling)) {
            case Iri iri -> new Components(RegistryVocabulary.CONCEPT_TAG, null, null, null, node(iri));
            case Statement statement -> {
                Node object = node(statement.object());
                boolean namesConcept = statement.predicate().equals(Statement.RDF_TYPE) && object.isURI();
                yield new Components(
                        RegistryVocabulary.STATEMENT_TAG,
                        node(statement.subject()),
                        node(statement.predicate()),
                        object,
                        namesConcept ? object : null);
            }
            default -> new Components(RegistryVocabulary.NAME_TAG, null, null, null, null);
        };
    }

    private static Node node(Term term) {
        if (term instanceof Iri iri) {
            return RegistryVocabulary.iri(iri.value());
        }
        if (term instanceof Literal literal) {
            return literal.language().isPresent()
                    ? NodeFactory.createLiteralLang(
                            literal.lexical(), literal.language().get())
                    : NodeFactory.createLiteralDT(
                            literal.lexical(),
                            TypeMapper.getInstance()
                                    .getSafeTypeByName(literal.datatype().value()));
        }
        throw new IllegalArgumentException("unknown term type: " + term);
    }
}
