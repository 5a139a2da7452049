// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.config.Ranges;
import java.time.Duration;

/**
 * Settings of registrations and their leases. A value outside its range causes an {@link IllegalArgumentException}.
 *
 * @param duration requested lease duration, which the registry may clamp; 1 s to 24 days, default 30 s
 * @param reregisterSpread registrations that the registry has lost are sent again after a random delay of up to this
 *     fraction of the heartbeat interval, so that clients do not all return at once; 0 to 1, default 0.8
 * @param closeTimeout how long closing waits for the registry to confirm deregistration; 0 to 10 min, default 2 s
 * @param registrationsMax maximum number of active registrations per client; 1 to 100,000, default 10,000
 * @param tagsPerCallMax tags per call; longer lists are sent in several calls; 1 to 1,000,000, default 11,000,
 *     which has room for the largest description
 * @param standby whether a superseded registration waits, and registers again once its id is free, instead of ending.
 *     Set it if several processes serve one address; default false
 */
public record LeaseConfig(
        Duration duration,
        double reregisterSpread,
        Duration closeTimeout,
        int registrationsMax,
        int tagsPerCallMax,
        boolean standby) {

    public LeaseConfig {
        Ranges.check("lease.duration", duration, Duration.ofSeconds(1), Duration.ofDays(24));
        Ranges.check("lease.reregisterSpread", reregisterSpread, 0.0, 1.0);
        Ranges.check("lease.closeTimeout", closeTimeout, Duration.ZERO, Duration.ofMinutes(10));
        Ranges.check("lease.registrationsMax", registrationsMax, 1, 100_000);
        Ranges.check("lease.tagsPerCallMax", tagsPerCallMax, 1, 1_000_000);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static LeaseConfig defaults() {
        return new LeaseConfig(Duration.ofSeconds(30), 0.8, Duration.ofSeconds(2), 10_000, 11_000, false);
    }

    public LeaseConfig withDuration(Duration newDuration) {
        return new LeaseConfig(newDuration, reregisterSpread, closeTimeout, registrationsMax, tagsPerCallMax, standby);
    }

    public LeaseConfig withCloseTimeout(Duration newTimeout) {
        return new LeaseConfig(duration, reregisterSpread, newTimeout, registrationsMax, tagsPerCallMax, standby);
    }

    public LeaseConfig withRegistrationsMax(int newMax) {
        return new LeaseConfig(duration, reregisterSpread, closeTimeout, newMax, tagsPerCallMax, standby);
    }

    public LeaseConfig withTagsPerCallMax(int newMax) {
        return new LeaseConfig(duration, reregisterSpread, closeTimeout, registrationsMax, newMax, standby);
    }

    public LeaseConfig withStandby(boolean newStandby) {
        return new LeaseConfig(duration, reregisterSpread, closeTimeout, registrationsMax, tagsPerCallMax, newStandby);
    }
}
