// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

/**
 * How much a node does for the checks of instances.
 *
 * @param instancesMax instances that it checks; more go by their heartbeats alone
 * @param perSecondMax checks that it begins within a second
 * @param inFlightMax checks under way at a time
 */
public record HealthTerms(int instancesMax, int perSecondMax, int inFlightMax) {

    public HealthTerms {
        atLeastOne("instancesMax", instancesMax);
        atLeastOne("perSecondMax", perSecondMax);
        atLeastOne("inFlightMax", inFlightMax);
    }

    public HealthTerms withInFlightMax(int most) {
        return new HealthTerms(instancesMax, perSecondMax, most);
    }

    public static HealthTerms defaults() {
        return new HealthTerms(10_000, 2_000, 500);
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " " + value + " < 1");
        }
    }
}
