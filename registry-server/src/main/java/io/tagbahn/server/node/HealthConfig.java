// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.Host;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.health.HealthLimits;
import io.tagbahn.server.health.probe.AddressRange;
import io.tagbahn.server.health.probe.ProbeTargets;
import io.tagbahn.server.node.config.Setting;
import io.tagbahn.server.node.config.Settings;
import java.util.ArrayList;
import java.util.List;

/**
 * How a node checks instances.
 *
 * @param on whether it does at all; instances with a check go by their heartbeats otherwise
 * @param allowed ranges of addresses that may be checked; empty for all
 * @param denied ranges that may not
 */
public record HealthConfig(boolean on, HealthLimits terms, List<AddressRange> allowed, List<AddressRange> denied) {

    public static final List<Setting> SETTINGS = List.of(
            Setting.text(
                    "health.checks",
                    "true",
                    "Whether the node checks instances that ask for it; `false` has it go by heartbeats alone."),
            Setting.text(
                    "health.allow",
                    "",
                    "Ranges of addresses that may be checked, `10.0.0.0/8,fd00::/8`; none allows all that are not"
                            + " denied, the loopback only where the node itself is reached there."),
            Setting.text(
                    "health.deny",
                    "169.254.0.0/16,fe80::/10,fd00:ec2::254",
                    "Ranges of addresses that are never checked, be they allowed. The default are link-local addresses,"
                            + " where machines in clouds find their secrets."),
            Setting.count(
                    "health.instances",
                    10_000,
                    1,
                    1_000_000,
                    "Instances that the node checks; more go by their heartbeats alone."),
            Setting.count("health.per-second", 2_000, 1, 100_000, "Checks that the node begins within a second."),
            Setting.count(
                    "health.in-flight",
                    500,
                    1,
                    20_000,
                    "Checks under way at a time, and as many again that other nodes ask for. Each takes a connection."));

    private static final int RANGES_MAX = 256;

    public HealthConfig {
        allowed = List.copyOf(allowed);
        denied = List.copyOf(denied);
    }

    static HealthConfig of(Settings settings) {
        return new HealthConfig(
                settings.isTrue("health.checks"),
                new HealthLimits(
                        settings.count("health.instances"),
                        settings.count("health.per-second"),
                        settings.count("health.in-flight")),
                ranges(settings, "health.allow"),
                ranges(settings, "health.deny"));
    }

    /** What a node that is reached at this host may check. */
    ProbeTargets targets(Host advertised) {
        return new ProbeTargets(allowed, denied, ProbeTargets.isLoopback(advertised));
    }

    private static List<AddressRange> ranges(Settings settings, String key) {
        List<AddressRange> ranges = new ArrayList<>();
        for (String text : settings.text(key).split(",", -1)) {
            if (!text.isBlank()) {
                try {
                    ranges.add(AddressRange.parse(text.strip()));
                } catch (InvalidArgument e) {
                    throw new InvalidConfig(key, text.strip(), e.reason());
                }
            }
        }
        if (ranges.size() > RANGES_MAX) {
            throw new InvalidConfig(key, ranges.size() + " ranges", "at most " + RANGES_MAX + " are legal");
        }
        return ranges;
    }
}
