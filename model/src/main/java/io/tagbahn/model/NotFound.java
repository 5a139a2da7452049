// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The requested instance, ontology or document does not exist. */
public final class NotFound extends RegistryException {

    public NotFound(String message) {
        super(message);
    }
}
