// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;

/**
 * The result of uploading or removing an ontology document.
 *
 * @param warnings human-readable warnings: likely mistakes in the document, and nodes that have not received it yet
 * @param effect how many registered tags would match differently, for the dry run of an upload
 * @param impact what changes for services, tokens and watches; empty if the node's release does not report it
 * @param refused true if {@link ChangeOptions#ifSafe} refused the change, so that nothing was changed
 * @param superseded true if the change is not in effect, because a later one has replaced it; since 0.6.0
 */
public record OntologyReceipt(
        OntologyInfo info,
        List<String> warnings,
        Optional<OntologyEffect> effect,
        Optional<OntologyImpact> impact,
        boolean refused,
        boolean superseded) {

    public OntologyReceipt {
        warnings = List.copyOf(warnings);
    }

    /** Creates the receipt of a change that was not superseded. */
    public OntologyReceipt(
            OntologyInfo info,
            List<String> warnings,
            Optional<OntologyEffect> effect,
            Optional<OntologyImpact> impact,
            boolean refused) {
        this(info, warnings, effect, impact, refused, false);
    }
}
