// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.AddressRange;
import io.tagbahn.model.Host;
import io.tagbahn.server.health.HealthLimits;
import io.tagbahn.server.health.probe.ProbeTargets;
import io.tagbahn.server.node.config.HealthSettings;
import io.tagbahn.server.node.config.Settings;
import java.util.List;

/**
 * Settings of active health checks.
 *
 * @param on whether the node runs checks; if not, only heartbeats count
 * @param allowed address ranges that may be probed; empty allows all
 * @param denied address ranges that are never probed
 */
public record HealthConfig(boolean on, HealthLimits terms, List<AddressRange> allowed, List<AddressRange> denied) {

    public HealthConfig {
        allowed = List.copyOf(allowed);
        denied = List.copyOf(denied);
    }

    static HealthConfig of(Settings settings) {
        return new HealthConfig(
                settings.get(HealthSettings.CHECKS),
                new HealthLimits(
                        settings.get(HealthSettings.INSTANCES),
                        settings.get(HealthSettings.PER_SECOND),
                        settings.get(HealthSettings.IN_FLIGHT)),
                settings.get(HealthSettings.ALLOW),
                settings.get(HealthSettings.DENY));
    }

    /** Returns the addresses that a node advertising this host may probe. */
    ProbeTargets targets(Host advertised) {
        return new ProbeTargets(allowed, denied, ProbeTargets.isLoopback(advertised));
    }
}
