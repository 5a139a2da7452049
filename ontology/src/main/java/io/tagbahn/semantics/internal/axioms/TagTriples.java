// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.view.SchemaOrg;
import java.util.function.Function;
import org.apache.jena.datatypes.BaseDatatype;
import org.apache.jena.datatypes.RDFDatatype;
import org.apache.jena.datatypes.TypeMapper;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;

/** Converts tags and their terms to Jena's triples and nodes. */
public final class TagTriples {

    /** The datatype of a literal that Jena cannot create or compare, such as a duration that overflows its fields. */
    private static final String UNREADABLE = "urn:tagbahn:reasoning:unreadable";

    private TagTriples() {}

    public static String predicateOf(String spelling) {
        int start = spelling.indexOf('>') + "> <".length();
        return spelling.substring(start, spelling.indexOf('>', start));
    }

    /** @param spelling the canonical spelling of a tag that states a fact */
    public static Triple tripleOf(String spelling) {
        return tripleOf((Statement) Tag.parse(spelling), TagTriples::nodeOf);
    }

    public static Triple tripleOf(Statement fact, Function<Iri, Node> nodes) {
        return Triple.create(
                nodes.apply(fact.subject()),
                nodes.apply(Facts.isType(fact.predicate()) ? Statement.RDF_TYPE : fact.predicate()),
                fact.object() instanceof Iri object
                        ? nodes.apply(object)
                        : SchemaOrg.withStandardDate(nodeOf(fact.object())));
    }

    public static Node nodeOf(Term term) {
        if (!(term instanceof Literal literal)) {
            return Vocabulary.node(((Iri) term).value());
        }
        try {
            return literal.language()
                    .map(language -> NodeFactory.createLiteralLang(literal.lexical(), language))
                    .orElseGet(() -> ComparableValues.check(NodeFactory.createLiteralDT(
                            literal.lexical(), datatype(literal.datatype().value()))));
        } catch (RuntimeException e) {
            return NodeFactory.createLiteralDT(literal.lexical(), new BaseDatatype(UNREADABLE));
        }
    }

    public static boolean isComparable(Node literal) {
        return !literal.getLiteralDatatypeURI().equals(UNREADABLE)
                && literal.getLiteral().isWellFormed()
                && !isNonFinite(literal.getLiteralValue());
    }

    private static boolean isNonFinite(Object value) {
        return (value instanceof Double || value instanceof Float) && !Double.isFinite(((Number) value).doubleValue());
    }

    /**
     * Only XML Schema's datatypes get a value. Jena would parse an XML literal, and would keep each new datatype
     * forever.
     */
    private static RDFDatatype datatype(String iri) {
        RDFDatatype known = TypeMapper.getInstance().getTypeByName(iri);
        return known != null && (iri.startsWith(Vocabulary.XSD) || known.getClass() == BaseDatatype.class)
                ? known
                : new BaseDatatype(iri);
    }
}
