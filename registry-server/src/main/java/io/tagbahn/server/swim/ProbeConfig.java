// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.time.Duration;

/**
 * Settings of the failure detector.
 *
 * @param interval time between probes, and the deadline of each; multiplied by (local health + 1). It sets the tail of
 *     the detection time: a dead member is first probed within 4.6 intervals at the 99th percentile
 * @param timeout how long to wait for a direct ack before probing indirectly; multiplied likewise
 * @param indirect number of members asked to probe indirectly
 * @param healthMax highest local health score; 0 is healthy
 * @param concurrentMax most probes in flight, including unscheduled ones
 * @param lateAfter a timer that fires later than this means that the process was paused
 */
public record ProbeConfig(
        Duration interval, Duration timeout, int indirect, int healthMax, int concurrentMax, Duration lateAfter) {

    public static final ProbeConfig DEFAULTS =
            new ProbeConfig(Duration.ofMillis(300), Duration.ofMillis(150), 3, 8, 16, Duration.ofMillis(100));

    /**
     * Validates the settings.
     *
     * @throws io.tagbahn.model.InvalidArgument if a value is out of range
     */
    public ProbeConfig {
        Validation.range("probe.interval", interval, Duration.ofMillis(10), Duration.ofMinutes(1));
        Validation.range("probe.timeout", timeout, Duration.ofMillis(1), interval);
        Validation.range("probe.indirect", indirect, 0, 16);
        Validation.range("probe.healthMax", healthMax, 0, 100);
        Validation.range("probe.concurrentMax", concurrentMax, 1, 1_000);
        Validation.range("probe.lateAfter", lateAfter, Duration.ofMillis(1), Duration.ofMinutes(1));
    }
}
