// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

/**
 * Limits on the health checks of one node.
 *
 * @param instancesMax maximum instances checked; further instances rely on heartbeats alone
 * @param perSecondMax maximum probes started per second
 * @param inFlightMax maximum concurrent probes
 */
public record HealthLimits(int instancesMax, int perSecondMax, int inFlightMax) {

    public HealthLimits {
        atLeastOne("instancesMax", instancesMax);
        atLeastOne("perSecondMax", perSecondMax);
        atLeastOne("inFlightMax", inFlightMax);
    }

    public HealthLimits withInFlightMax(int max) {
        return new HealthLimits(instancesMax, perSecondMax, max);
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be at least 1, got " + value);
        }
    }
}
