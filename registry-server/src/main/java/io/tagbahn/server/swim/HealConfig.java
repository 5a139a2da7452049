// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.time.Duration;

/**
 * Settings of partition healing and of the retention of dead members.
 *
 * @param interval time between rounds that probe dead members
 * @param probes dead members probed per round, in rotation
 * @param seedInterval time between lookups of all seeds; those that are not live members are looked up more often
 * @param shown how long dead and departed members stay in the member list
 * @param remembered how long they are remembered, so that stale gossip cannot revive them and dead ones are still
 *     probed
 * @param rememberedMax most remembered members; the oldest is evicted first
 */
public record HealConfig(
        Duration interval, int probes, Duration seedInterval, Duration shown, Duration remembered, int rememberedMax) {

    public static final HealConfig DEFAULTS = new HealConfig(
            Duration.ofSeconds(3), 4, Duration.ofSeconds(30), Duration.ofMinutes(10), Duration.ofHours(24), 4_096);

    /**
     * Validates the settings.
     *
     * @throws io.tagbahn.model.InvalidArgument if a value is out of range
     */
    public HealConfig {
        Validation.range("heal.interval", interval, Duration.ofMillis(100), Duration.ofHours(1));
        Validation.range("heal.probes", probes, 0, 64);
        Validation.range("heal.seedInterval", seedInterval, Duration.ofMillis(600), Duration.ofHours(24));
        Validation.range("heal.shown", shown, Duration.ZERO, Duration.ofDays(7));
        Validation.range("heal.remembered", remembered, shown, Duration.ofDays(30));
        Validation.range("heal.rememberedMax", rememberedMax, 0, 1_000_000);
    }

    /** Returns a copy with another {@code shown}, raising {@code remembered} to it if necessary. */
    HealConfig withShown(Duration newShown) {
        return new HealConfig(
                interval,
                probes,
                seedInterval,
                newShown,
                remembered.compareTo(newShown) < 0 ? newShown : remembered,
                rememberedMax);
    }
}
