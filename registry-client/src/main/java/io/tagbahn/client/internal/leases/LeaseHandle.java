// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.RegistryException;

/** The application's side of a lease. It receives the events of a {@code RegistrationListener}, in order and on a callback thread. */
public interface LeaseHandle extends ClientCounters.Lease {
    void onRegistered(LeaseGrant grant);

    void onReregistered();

    void onRefused(RegistryException error);

    void onSuperseded();

    void onStandby();

    void onLost();
}
