// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology;

import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.text.Sha256;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Storage for ontology documents. Reads may be concurrent; other methods are called by one thread at a time. */
public interface OntologyFiles {

    /**
     * Returns the heads of all stored documents. Damaged documents are set aside and omitted.
     *
     * @throws IOException if the storage cannot be read at all
     */
    List<OntologyHead> load() throws IOException;

    /**
     * Returns the documents that {@link #load} has set aside, now or at an earlier start, and that nothing has replaced.
     *
     * @return a description of each for an operator, by the {@link Sha256} of its IRI, because the IRI may be unreadable too
     */
    default Map<String, String> damaged() throws IOException {
        return Map.of();
    }

    /** Atomically replaces the stored version of an IRI with a document or a tombstone. */
    void write(OntologyHead head, byte[] document) throws IOException;

    /** Like {@link #write}, but a version that cannot be written is kept in memory and written later. */
    void writeOrRetry(OntologyHead head, byte[] document);

    /** Returns false while the latest version of an IRI is only in memory. */
    boolean isSaved(String iri);

    /** Returns the document of a head, or empty if it has been replaced or removed. */
    Optional<byte[]> read(OntologyHead head) throws IOException;

    /** Returns what {@link #writeHistory} stored last, or no bytes. */
    default byte[] loadHistory() throws IOException {
        return new byte[0];
    }

    /** Stores the history of concepts, and retries later if that fails. By default, it is not stored. */
    default void writeHistory(byte[] history) {}

    /** Returns a store that does not persist documents. */
    static OntologyFiles inMemory() {
        return new OntologyFiles() {
            private final Map<OntologyHead, byte[]> documents = new ConcurrentHashMap<>();

            @Override
            public List<OntologyHead> load() {
                return List.copyOf(documents.keySet());
            }

            @Override
            public void write(OntologyHead head, byte[] document) {
                documents.keySet().removeIf(kept -> kept.iri().equals(head.iri()));
                documents.put(head, document);
            }

            @Override
            public void writeOrRetry(OntologyHead head, byte[] document) {
                write(head, document);
            }

            @Override
            public boolean isSaved(String iri) {
                return true;
            }

            @Override
            public Optional<byte[]> read(OntologyHead head) {
                return Optional.ofNullable(documents.get(head));
            }
        };
    }
}
