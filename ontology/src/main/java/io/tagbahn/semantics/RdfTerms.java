// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import java.util.HashMap;
import java.util.Map;
import org.apache.jena.datatypes.RDFDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.riot.system.FactoryRDFStd;
import org.jspecify.annotations.Nullable;

/**
 * Creates the Jena nodes of one document. Rejects IRIs that would be invalid as tags, and numbers blank nodes in
 * document order, so that every parse gives the same names.
 */
final class RdfTerms extends FactoryRDFStd {

    /** Maximum size of the cache of validated IRIs. Further IRIs are validated each time. */
    private static final int CHECKED_MAX = 200_000;

    /** Characters of an overlong IRI to show in the error. */
    private static final int SHOWN_CHARS = 100;

    private final long iriCharsMax;
    private final Map<String, Node> checked = new HashMap<>();
    private final Map<String, Node> blanks = new HashMap<>();
    private int blankCount;
    private long iriChars;
    private @Nullable BadIri refused;

    /** @param iriCharsMax maximum total length of all IRIs */
    RdfTerms(long iriCharsMax) {
        this.iriCharsMax = iriCharsMax;
    }

    /** The first rejected IRI. It is recorded because a parser may replace the exception with its own. */
    record BadIri(String iri, String reason) {}

    @Nullable
    BadIri refused() {
        return refused;
    }

    @Override
    public Node createURI(String iri) {
        Node known = checked.get(iri);
        if (known != null) {
            return known;
        }
        checkLength(iri);
        try {
            new Iri(iri);
        } catch (InvalidArgument e) {
            throw refuse(iri, e);
        }
        Node node = NodeFactory.createURI(iri);
        if (checked.size() < CHECKED_MAX) {
            checked.put(iri, node);
        }
        return node;
    }

    private void checkLength(String iri) {
        iriChars += iri.length();
        if (iri.length() > OntologyLimits.IRI_CHARS_MAX) {
            throw refuse(
                    iri.substring(0, SHOWN_CHARS),
                    new InvalidArgument(
                            "iri",
                            "begins an IRI of " + iri.length() + " characters, which exceeds the limit of "
                                    + OntologyLimits.IRI_CHARS_MAX));
        }
        if (iriChars > iriCharsMax) {
            throw refuse(
                    iri,
                    new InvalidArgument(
                            "iri",
                            "is one IRI too many: expanded, the document's IRIs have more than " + iriCharsMax
                                    + " characters in total, the limit for a document of this size"));
        }
    }

    private InvalidArgument refuse(String iri, InvalidArgument why) {
        if (refused == null) {
            refused = new BadIri(iri, why.reason());
        }
        return why;
    }

    @Override
    public Node createTypedLiteral(String lexical, RDFDatatype datatype) {
        createURI(datatype.getURI());
        return super.createTypedLiteral(lexical, datatype);
    }

    @Override
    public Node createBlankNode(String label) {
        return blanks.computeIfAbsent(label, ignored -> createBlankNode());
    }

    @Override
    public Node createBlankNode() {
        return NodeFactory.createBlankNode("b" + blankCount++);
    }

    @Override
    public void reset() {
        blanks.clear();
    }
}
