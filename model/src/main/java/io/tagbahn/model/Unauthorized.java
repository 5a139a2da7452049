// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The caller is not authorized. The call was not executed, except as {@link #leases} reports. */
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
    private final transient @Nullable PartialHeartbeat leases;

    /** Creates an exception with the reason {@link Reason#NOT_ALLOWED}. */
    public Unauthorized(String message) {
        this(Reason.NOT_ALLOWED, message);
    }

    public Unauthorized(Reason reason, String message) {
        super(message);
        this.reason = reason;
        this.leases = null;
    }

    /** Creates the denial of a heartbeat of which only some leases are outside the token's limits. */
    public Unauthorized(String message, PartialHeartbeat leases) {
        super(message);
        this.reason = Reason.NOT_ALLOWED;
        this.leases = leases;
    }

    /** Returns what became of each lease, if a heartbeat with several leases was denied for some of them. */
    public Optional<PartialHeartbeat> leases() {
        return Optional.ofNullable(leases);
    }

    public Reason reason() {
        return reason;
    }
}
