// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.semantics.internal.description.Facts;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;

/** The namespaces that matching uses. The terms of rdf, rdfs, owl and xsd are reserved and cannot be redefined. */
public final class Vocabulary {

    public static final String RDF = Facts.RDF;
    public static final String RDFS = Facts.RDFS;
    public static final String OWL = Facts.OWL;
    public static final String XSD = Facts.XSD;
    public static final String SKOS = Facts.SKOS;

    private Vocabulary() {}

    public static boolean isReserved(String iri) {
        return iri.startsWith("http://www.w3.org/")
                && (iri.startsWith(RDF) || iri.startsWith(RDFS) || iri.startsWith(OWL) || iri.startsWith(XSD));
    }

    /** Returns an IRI up to and including its last {@code #}, {@code /} or {@code :}. */
    public static String namespace(String iri) {
        return iri.substring(0, namespaceLength(iri));
    }

    public static int namespaceLength(String iri) {
        for (int length = iri.length(); length > 0; length--) {
            char last = iri.charAt(length - 1);
            if (last == '#' || last == '/' || last == ':') {
                return length;
            }
        }
        return 0;
    }

    public static Node node(String iri) {
        return NodeFactory.createURI(iri);
    }
}
