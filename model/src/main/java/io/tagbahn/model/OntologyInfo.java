// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Instant;
import java.util.Optional;

/**
 * Metadata of an ontology document stored in the registry.
 *
 * @param iri the IRI under which it was uploaded
 * @param contentHash SHA-256 of the document, in hex
 * @param version increases with each upload under this IRI
 * @param concepts number of classes and SKOS concepts that it defines
 * @param properties number of properties that it defines
 * @param storedBytes the uncompressed size of the document; 0 if the node's release does not report it
 * @param changedBy who uploaded this version, for people to read; empty if that is unknown
 */
public record OntologyInfo(
        Iri iri,
        String contentHash,
        long version,
        long triples,
        int concepts,
        int properties,
        long storedBytes,
        Optional<String> changedBy) {

    /** A lower version was counted by an early release, and is no time. */
    private static final Instant EARLIEST = Instant.parse("2001-01-01T00:00:00Z");

    /** Creates metadata without an author. */
    public OntologyInfo(
            Iri iri, String contentHash, long version, long triples, int concepts, int properties, long storedBytes) {
        this(iri, contentHash, version, triples, concepts, properties, storedBytes, Optional.empty());
    }

    /** Creates metadata without a size or an author. */
    public OntologyInfo(Iri iri, String contentHash, long version, long triples, int concepts, int properties) {
        this(iri, contentHash, version, triples, concepts, properties, 0);
    }

    /** Returns when this version was uploaded, by the cluster's clock. */
    public Optional<Instant> changedAt() {
        return Optional.of(Instant.ofEpochMilli(version)).filter(EARLIEST::isBefore);
    }
}
