// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

/**
 * How much a node does for the checks of instances.
 *
 * @param instancesMax instances that it checks; more go by their heartbeats alone
 * @param perSecondMax checks that it begins within a second
 * @param inFlightMax checks under way at a time
 */
public record HealthLimits(int instancesMax, int perSecondMax, int inFlightMax) {

    public HealthLimits {
        atLeastOne("instancesMax", instancesMax);
        atLeastOne("perSecondMax", perSecondMax);
        atLeastOne("inFlightMax", inFlightMax);
    }

    public HealthLimits withInFlightMax(int most) {
        return new HealthLimits(instancesMax, perSecondMax, most);
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " " + value + " < 1");
        }
    }
}
