// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.store.LeaseTerms;
import io.tagbahn.server.store.SelfPreservationConfig;
import java.time.Duration;
import java.util.List;

/** The {@code lease.*} settings. */
public final class LeaseSettings {

    public static final Setting<Duration> DEFAULT = Setting.duration(
            "lease.default",
            "30s",
            Duration.ofSeconds(1),
            LeaseTerms.LEASE_LIMIT,
            "Lease of a registration that requests none. Same on all nodes.");

    public static final Setting<Duration> MIN = Setting.duration(
            "lease.min",
            "1s",
            Duration.ofMillis(100),
            LeaseTerms.LEASE_LIMIT,
            "Shorter leases are raised to this. Same on all nodes.");

    public static final Setting<Duration> MAX = Setting.duration(
            "lease.max",
            "24h",
            Duration.ofSeconds(1),
            LeaseTerms.LEASE_LIMIT,
            "Longer leases are lowered to this. Same on all nodes.");

    public static final Setting<Duration> TOMBSTONE = Setting.duration(
            "lease.tombstone",
            "10m",
            Duration.ofSeconds(1),
            Duration.ofDays(1),
            "Time a removed instance is remembered, so that late messages cannot revive it. An older checkpoint is not used.");

    public static final Setting<Boolean> CHECKPOINT = Setting.flag(
            "lease.checkpoint",
            true,
            "Keep a checkpoint of the leased registrations on disk, and serve it after a restart of all nodes.");

    public static final Setting<Duration> STARTUP_DELAY = Setting.duration(
            "lease.startup-delay",
            "0s",
            Duration.ZERO,
            Duration.ofHours(1),
            "Time for which a readiness probe keeps clients from a starting node. After a restart of all nodes, leases wait that much longer.");
    public static final Setting<Duration> OPERATOR_STATUS = Setting.duration(
            "lease.operator-status",
            "7d",
            Duration.ofMinutes(1),
            Duration.ofDays(365),
            "Time a status or weight override outlives its instance. Same on all nodes.");

    public static final Setting<Boolean> SELF_PRESERVATION = Setting.flag(
            "lease.self-preservation",
            true,
            "Pause lease expiry in a namespace when many of its instances stop sending heartbeats together, or a node has kept heartbeats waiting.");

    public static final Setting<Integer> SELF_PRESERVATION_PERCENT = Setting.count(
            "lease.self-preservation-percent",
            SelfPreservationConfig.DEFAULT.percent(),
            0,
            99,
            "A mass loss needs more than this share of a namespace's leases on a node to be silent.");

    public static final Setting<Integer> SELF_PRESERVATION_MIN = Setting.count(
            "lease.self-preservation-min",
            SelfPreservationConfig.DEFAULT.leasesMin(),
            1,
            1_000_000,
            "A mass loss needs at least this many silent leases of one namespace on a node.");

    public static final Setting<Integer> SELF_PRESERVATION_HOLD = Setting.count(
            "lease.self-preservation-hold",
            SelfPreservationConfig.DEFAULT.holdLeases(),
            1,
            SelfPreservationConfig.HOLD_LEASES_MAX,
            "Longest time a lapsed lease is kept, as a multiple of its duration.");

    static final List<Setting<?>> ALL = List.of(
            DEFAULT,
            MIN,
            MAX,
            TOMBSTONE,
            CHECKPOINT,
            STARTUP_DELAY,
            OPERATOR_STATUS,
            SELF_PRESERVATION,
            SELF_PRESERVATION_PERCENT,
            SELF_PRESERVATION_MIN,
            SELF_PRESERVATION_HOLD);

    private LeaseSettings() {}

    public static LeaseTerms read(Settings settings) {
        Duration min = settings.get(MIN);
        Duration max = settings.get(MAX);
        if (min.compareTo(max) > 0) {
            throw settings.invalid(MIN, "must be at most " + settings.describe(MAX));
        }
        Duration lease = settings.get(DEFAULT);
        if (lease.compareTo(min) < 0 || lease.compareTo(max) > 0) {
            throw settings.invalid(
                    DEFAULT, "must be between " + settings.describe(MIN) + " and " + settings.describe(MAX));
        }
        return new LeaseTerms(
                lease,
                min,
                max,
                settings.get(TOMBSTONE),
                settings.get(OPERATOR_STATUS),
                selfPreservation(settings),
                settings.get(CHECKPOINT),
                settings.get(STARTUP_DELAY));
    }

    private static SelfPreservationConfig selfPreservation(Settings settings) {
        SelfPreservationConfig config = new SelfPreservationConfig(
                settings.get(SELF_PRESERVATION_PERCENT),
                settings.get(SELF_PRESERVATION_MIN),
                settings.get(SELF_PRESERVATION_HOLD));
        return settings.get(SELF_PRESERVATION) ? config : SelfPreservationConfig.off();
    }
}
