// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.Iri;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A request to add or replace an ontology.
 *
 * @param document the document's bytes, possibly compressed
 * @param contentEncoding the compression, if any
 * @param force apply the change even if it is known to do harm
 */
public record OntologyPut(
        Iri iri,
        ByteBuffer document,
        String mediaType,
        Optional<String> contentEncoding,
        ChangeOptions options,
        boolean force) {}
