// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.AddressRange;
import java.util.List;

/** The {@code health.*} settings: active health checks. */
public final class HealthSettings {

    private static final int RANGES_MAX = 256;

    public static final Setting<Boolean> CHECKS = Setting.flag(
            "health.checks",
            true,
            "Runs the health checks that instances request. If `false`, only heartbeats count. Same on all nodes.");

    public static final Setting<List<AddressRange>> ALLOW = Setting.list(
            "health.allow",
            "",
            RANGES_MAX,
            AddressRange::parse,
            "Up to 256 CIDR ranges that may be probed. Empty allows all, but loopback only if the node"
                    + " advertises a loopback address.");

    public static final Setting<List<AddressRange>> DENY = Setting.list(
            "health.deny",
            "169.254.0.0/16,fe80::/10,fd00:ec2::254",
            RANGES_MAX,
            AddressRange::parse,
            "Up to 256 ranges that are never probed, even if allowed. The default protects cloud metadata"
                    + " services.");

    public static final Setting<Integer> INSTANCES = Setting.count(
            "health.instances",
            10_000,
            1,
            1_000_000,
            "Instances that the node checks. Further ones rely on heartbeats.");

    public static final Setting<Integer> PER_SECOND =
            Setting.count("health.per-second", 2_000, 1, 100_000, "Probes started per second.");

    public static final Setting<Integer> IN_FLIGHT = Setting.count(
            "health.in-flight", 500, 1, 20_000, "Concurrent probes, plus as many on behalf of other nodes.");

    static final List<Setting<?>> ALL = List.of(CHECKS, ALLOW, DENY, INSTANCES, PER_SECOND, IN_FLIGHT);

    private HealthSettings() {}
}
