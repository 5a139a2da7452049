// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * Metadata of an ontology document stored in the registry.
 *
 * @param iri the IRI under which it was uploaded
 * @param contentHash SHA-256 of the document, in hex
 * @param version increases with each upload under this IRI
 * @param concepts number of classes and SKOS concepts that it defines
 * @param properties number of properties that it defines
 * @param storedBytes the uncompressed size of the document; 0 if the node's release does not report it
 */
public record OntologyInfo(
        Iri iri, String contentHash, long version, long triples, int concepts, int properties, long storedBytes) {

    /** Creates metadata without a size. */
    public OntologyInfo(Iri iri, String contentHash, long version, long triples, int concepts, int properties) {
        this(iri, contentHash, version, triples, concepts, properties, 0);
    }
}
