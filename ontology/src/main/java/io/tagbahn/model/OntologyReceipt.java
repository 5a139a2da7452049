// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;

/**
 * The result of uploading an ontology document.
 *
 * @param warnings human-readable warnings: likely mistakes in the document, and nodes that have not received it yet
 * @param effect what the document would change, if that was requested
 */
public record OntologyReceipt(OntologyInfo info, List<String> warnings, Optional<OntologyEffect> effect) {

    public OntologyReceipt {
        warnings = List.copyOf(warnings);
    }
}
