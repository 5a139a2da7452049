// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.RegistryException;

/**
 * Receives the lifecycle events of a {@link Registration}.
 *
 * <p>Events are delivered in order, one at a time, on a callback thread. A listener may block
 * and may call the client. Its exceptions are logged and otherwise ignored.
 */
public interface RegistrationListener {

    /** A listener that ignores all events. */
    RegistrationListener NONE = new RegistrationListener() {};

    /** Called when the registry first accepts the registration. */
    default void onRegistered(Registration registration, LeaseGrant grant) {}

    /**
     * Called when the lease has expired or the registry no longer knows it. The client registers again automatically.
     */
    default void onLost(Registration registration) {}

    /** Called when a lost or standby registration has been restored with the newest data. */
    default void onReregistered(Registration registration) {}

    /** Called when another process has registered the same instance later. This registration has ended. */
    default void onSuperseded(Registration registration) {}

    /**
     * Called instead of {@link #onSuperseded} if {@code lease.standby} is set. The client registers again once the id is
     * free.
     */
    default void onStandby(Registration registration) {}

    /** Called when the registry has rejected the registration permanently. This registration has ended. */
    default void onRefused(Registration registration, RegistryException reason) {}
}
