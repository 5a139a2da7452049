// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.AddressRange;
import io.tagbahn.server.node.config.CompatSettings;
import io.tagbahn.server.node.config.Settings;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Settings of the APIs of other registries.
 *
 * @param consul whether Consul's API is on
 * @param trustedProxies the load balancers that may name the caller
 * @param eureka whether Eureka's API is on
 * @param eurekaWarmUp how long Eureka's listings are withheld after a restart that lost all leases
 */
public record CompatConfig(
        boolean consul,
        String consulDatacenter,
        List<AddressRange> trustedProxies,
        boolean eureka,
        Duration eurekaWarmUp) {

    static final CompatConfig DEFAULTS = of(new Settings(Map.of()));

    public CompatConfig {
        trustedProxies = List.copyOf(trustedProxies);
    }

    static CompatConfig of(Settings settings) {
        return new CompatConfig(
                settings.get(CompatSettings.CONSUL),
                settings.get(CompatSettings.CONSUL_DATACENTER),
                settings.get(CompatSettings.TRUSTED_PROXIES),
                settings.get(CompatSettings.EUREKA),
                settings.get(CompatSettings.EUREKA_WARM_UP));
    }

    boolean isTrustedProxy(InetAddress address) {
        return trustedProxies.stream().anyMatch(range -> range.contains(address));
    }
}
