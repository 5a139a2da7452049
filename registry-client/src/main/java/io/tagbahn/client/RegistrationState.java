// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

/** The state of a {@link Registration}, as far as the client knows. */
public enum RegistrationState {
    /** The registry has not accepted the registration yet; the client keeps retrying. */
    REGISTERING,
    /** The instance is registered and its lease is being renewed. */
    REGISTERED,
    /** The lease has expired or the registry no longer knows it; the client is registering again. */
    LOST,
    /** Another process has registered the same instance later. Final. */
    SUPERSEDED,
    /**
     * The registry rejected the registration as invalid or unauthorized. Final. If a token file or supplier has no valid
     * token, the client keeps retrying instead.
     */
    REFUSED,
    /** The application deregistered the instance. Final. */
    CLOSED,
    /**
     * Another process has registered the same instance later, and the client registers again once the id is free. It
     * takes the place of {@link #SUPERSEDED} if {@code lease.standby} is set.
     */
    STANDBY;

    /** Returns whether the registration has ended and the client no longer maintains it. */
    public boolean isFinal() {
        return this == SUPERSEDED || this == REFUSED || this == CLOSED;
    }
}
