// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.store.LeaseTerms;
import java.time.Duration;
import java.util.List;

/** The {@code lease.*} settings. */
public final class LeaseSettings {

    public static final Setting<Duration> DEFAULT = Setting.duration(
            "lease.default",
            "30s",
            Duration.ofSeconds(1),
            LeaseTerms.LEASE_LIMIT,
            "Lease of a registration that requests none.");

    public static final Setting<Duration> MIN = Setting.duration(
            "lease.min", "1s", Duration.ofMillis(100), LeaseTerms.LEASE_LIMIT, "Shorter leases are raised to this.");

    public static final Setting<Duration> MAX = Setting.duration(
            "lease.max", "24h", Duration.ofSeconds(1), LeaseTerms.LEASE_LIMIT, "Longer leases are lowered to this.");

    public static final Setting<Duration> TOMBSTONE = Setting.duration(
            "lease.tombstone",
            "10m",
            Duration.ofSeconds(1),
            Duration.ofDays(1),
            "Time a removed instance is remembered, so that late messages cannot revive it.");

    public static final Setting<Duration> OPERATOR_STATUS = Setting.duration(
            "lease.operator-status",
            "7d",
            Duration.ofMinutes(1),
            Duration.ofDays(365),
            "Time a status override outlives its instance.");

    static final List<Setting<?>> ALL = List.of(DEFAULT, MIN, MAX, TOMBSTONE, OPERATOR_STATUS);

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
        return new LeaseTerms(lease, min, max, settings.get(TOMBSTONE), settings.get(OPERATOR_STATUS));
    }
}
