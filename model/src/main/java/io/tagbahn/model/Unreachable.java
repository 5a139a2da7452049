// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The call never reached a node, so it is safe to retry even if it is not idempotent. */
public final class Unreachable extends RegistryException {

    public Unreachable(String message) {
        super(message);
    }

    public Unreachable(String message, Throwable cause) {
        super(message, cause);
    }
}
