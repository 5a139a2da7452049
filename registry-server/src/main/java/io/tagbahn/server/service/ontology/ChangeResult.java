// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.OntologyReceipt;
import java.util.Optional;

/**
 * What became of an upload or removal.
 *
 * @param harmRefusal the message, if the change was refused because it is known to do harm and was not forced
 */
public record ChangeResult(OntologyReceipt receipt, Optional<String> harmRefusal) {

    /**
     * Returns the receipt for a client that looks for a refusal in it only if it has set {@code ifSafe}.
     *
     * @throws InvalidArgument for the field {@code force} if the change was refused for its harm
     */
    public OntologyReceipt orThrow() {
        if (harmRefusal.isPresent()) {
            throw new InvalidArgument("force", harmRefusal.get());
        }
        return receipt;
    }
}
