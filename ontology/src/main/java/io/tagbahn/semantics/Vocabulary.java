// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.semantics.description.Facts;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;

/** The namespaces that matching uses. The terms of rdf, rdfs, owl and xsd are reserved and cannot be redefined. */
final class Vocabulary {

    static final String RDF = Facts.RDF;
    static final String RDFS = Facts.RDFS;
    static final String OWL = Facts.OWL;
    static final String XSD = Facts.XSD;
    static final String SKOS = Facts.SKOS;

    private Vocabulary() {}

    static boolean isReserved(String iri) {
        return iri.startsWith("http://www.w3.org/")
                && (iri.startsWith(RDF) || iri.startsWith(RDFS) || iri.startsWith(OWL) || iri.startsWith(XSD));
    }

    /** Returns an IRI up to and including its last {@code #}, {@code /} or {@code :}. */
    static String namespace(String iri) {
        return iri.substring(
                0, Math.max(iri.lastIndexOf('#'), Math.max(iri.lastIndexOf('/'), iri.lastIndexOf(':'))) + 1);
    }

    static Node node(String iri) {
        return NodeFactory.createURI(iri);
    }
}
