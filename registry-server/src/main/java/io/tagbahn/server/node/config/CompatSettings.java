// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.AddressRange;
import io.tagbahn.model.InvalidArgument;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The {@code compat.*} settings: the APIs of other registries. */
public final class CompatSettings {

    private static final int RANGES_MAX = 256;

    public static final Setting<Boolean> CONSUL = Setting.flag(
            "compat.consul",
            false,
            "Serves Consul's discovery API on the HTTP port, and the domain `consul` on the DNS port.");

    public static final Setting<String> CONSUL_DATACENTER = Setting.of(
            "compat.consul-datacenter",
            Setting.Kind.TEXT,
            "dc1",
            CompatSettings::label,
            "The datacenter's name. Same on all nodes.");

    public static final Setting<List<AddressRange>> TRUSTED_PROXIES = Setting.list(
            "compat.trusted-proxies",
            "",
            RANGES_MAX,
            AddressRange::parse,
            "Up to 256 CIDR ranges of load balancers whose `X-Forwarded-For` names the caller on every HTTP route.");

    public static final Setting<Boolean> EUREKA =
            Setting.flag("compat.eureka", false, "Serves Eureka's API at `/eureka/` on the HTTP port.");

    public static final Setting<Duration> EUREKA_WARM_UP = Setting.duration(
            "compat.eureka-warm-up",
            "35s",
            Duration.ZERO,
            Duration.ofHours(1),
            "Time without Eureka listings after a restart that lost all leases. Keep it above the heartbeat interval.");

    static final List<Setting<?>> ALL = List.of(CONSUL, CONSUL_DATACENTER, TRUSTED_PROXIES, EUREKA, EUREKA_WARM_UP);

    private CompatSettings() {}

    private static String label(String text) {
        if (!text.matches("[A-Za-z0-9_-]{1,63}")) {
            throw new InvalidArgument("value", "must be 1 to 63 letters, digits, '-' and '_'");
        }
        return text.toLowerCase(Locale.ROOT);
    }
}
