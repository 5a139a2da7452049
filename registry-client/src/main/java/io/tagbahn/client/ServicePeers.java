// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import java.util.List;

/**
 * The live instances of a service ("peers" here means instances, not registry nodes).
 *
 * @param instances at least one, in no particular order; sort them with {@link RegistryClient#near}
 * @param degraded whether the result may be incomplete or stale
 * @param freshness the age of the result
 */
public record ServicePeers(List<Instance> instances, boolean degraded, Freshness freshness) {

    public ServicePeers {
        instances = List.copyOf(instances);
    }

    /** Creates a fresh result. */
    public ServicePeers(List<Instance> instances, boolean degraded) {
        this(instances, degraded, Freshness.NOW);
    }
}
