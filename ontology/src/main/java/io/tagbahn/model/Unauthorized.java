// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The caller is not authorized. The call was not executed. */
public final class Unauthorized extends RegistryException {

    /** Why the call was denied. */
    public enum Reason {
        /** A token is required, but none was sent (HTTP 401). */
        NO_TOKEN,
        /** The token is unknown, expired or revoked (HTTP 401). */
        BAD_TOKEN,
        /** The token is valid but does not permit this call (HTTP 403). */
        NOT_ALLOWED
    }

    private final Reason reason;

    /** Creates an exception with the reason {@link Reason#NOT_ALLOWED}. */
    public Unauthorized(String message) {
        this(Reason.NOT_ALLOWED, message);
    }

    public Unauthorized(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
