// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.ontology;

import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.OntologyScope;

/**
 * Limits and scope of a node's ontologies.
 *
 * @param document limits for a single document
 * @param documentsMax maximum number of documents
 * @param bytesMax maximum total size of all documents
 * @param scope which of a document's axioms apply
 */
public record OntologyTerms(OntologyLimits document, int documentsMax, long bytesMax, OntologyScope scope) {

    public OntologyTerms {
        if (documentsMax < 1) {
            throw new IllegalArgumentException("documentsMax must be at least 1, got " + documentsMax);
        }
        if (bytesMax < 1) {
            throw new IllegalArgumentException("bytesMax must be at least 1, got " + bytesMax);
        }
    }
}
