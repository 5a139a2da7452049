// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The registry had an internal error, or sent a response that cannot be decoded. */
public final class RegistryFault extends RegistryException {

    public RegistryFault(String message) {
        super(message);
    }

    public RegistryFault(String message, Throwable cause) {
        super(message, cause);
    }
}
