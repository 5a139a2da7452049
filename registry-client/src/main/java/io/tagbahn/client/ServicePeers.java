// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import java.util.List;

/**
 * The live instances of a service ("peers" here means instances, not registry nodes).
 *
 * @param instances at least one, in no particular order; sort them with {@link RegistryClient#near}
 * @param degraded whether the result may be incomplete or stale
 * @param freshness the age of the result
 * @param degradedReason why the result is degraded, or {@code NONE}
 */
public record ServicePeers(
        List<Instance> instances, boolean degraded, Freshness freshness, DegradedReason degradedReason)
        implements Degradable {

    public ServicePeers {
        instances = List.copyOf(instances);
        degradedReason.checkFlag(degraded);
    }

    public ServicePeers(List<Instance> instances, DegradedReason degradedReason, Freshness freshness) {
        this(instances, degradedReason.isDegraded(), freshness, degradedReason);
    }

    /** Creates a result that, if it is degraded, may be incomplete. */
    public ServicePeers(List<Instance> instances, boolean degraded, Freshness freshness) {
        this(instances, DegradedReason.assumed(degraded), freshness);
    }

    /** Creates a fresh result. */
    public ServicePeers(List<Instance> instances, boolean degraded) {
        this(instances, degraded, Freshness.NOW);
    }
}
