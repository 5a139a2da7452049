// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.server.limits.MemoryLimits;

/**
 * Capacity limits of a store. A write that would exceed one is rejected and has no effect.
 *
 * @param instancesMax most instances
 * @param entriesMax most entries, counting both service names and tags
 * @param tagsPerRegistrationMax most entries of one instance, not counting its service name
 * @param tagBytesMax most UTF-8 bytes in the entries of one instance, which are replicated in one message
 * @param tombstonesMax most tombstones; beyond it the oldest is evicted early
 * @param operatorStatusesMax most instances of one namespace with a status override
 * @param memory most bytes of all registrations
 */
public record StoreLimits(
        int instancesMax,
        int entriesMax,
        int tagsPerRegistrationMax,
        int tagBytesMax,
        int tombstonesMax,
        int operatorStatusesMax,
        MemoryLimits memory) {

    public StoreLimits {
        atLeastOne("instancesMax", instancesMax);
        atLeastOne("entriesMax", entriesMax);
        atLeastOne("tagsPerRegistrationMax", tagsPerRegistrationMax);
        atLeastOne("tagBytesMax", tagBytesMax);
        atLeastOne("tombstonesMax", tombstonesMax);
        atLeastOne("operatorStatusesMax", operatorStatusesMax);
    }

    public StoreLimits withMemory(MemoryLimits other) {
        return new StoreLimits(
                instancesMax,
                entriesMax,
                tagsPerRegistrationMax,
                tagBytesMax,
                tombstonesMax,
                operatorStatusesMax,
                other);
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " must be at least 1, got " + value);
        }
    }
}
