// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

/**
 * Per-request limits. A request that exceeds one fails with an error that states the limit.
 *
 * @param tagsPerQueryMax tags per {@code tagDiscover}
 * @param leasesPerHeartbeatMax leases per heartbeat
 * @param namesPerPageMax the maximum and default page size of {@code serviceNames}
 * @param answerBytesMax bytes per response, excluding the envelope
 */
public record ServiceLimits(int tagsPerQueryMax, int leasesPerHeartbeatMax, int namesPerPageMax, int answerBytesMax) {

    /** The minimum of {@code answerBytesMax}: one entry must fit. */
    public static final int RESPONSE_BYTES_MIN = 32 * 1024;

    /** The encoding overhead of a string or list, in any protocol. */
    public static final int HEADER_BYTES = 8;

    public ServiceLimits {
        atLeast(1, "tagsPerQueryMax", tagsPerQueryMax);
        atLeast(1, "leasesPerHeartbeatMax", leasesPerHeartbeatMax);
        atLeast(1, "namesPerPageMax", namesPerPageMax);
        atLeast(RESPONSE_BYTES_MIN, "answerBytesMax", answerBytesMax);
    }

    private static void atLeast(int least, String name, int value) {
        if (value < least) {
            throw new IllegalArgumentException(name + " must be at least " + least + ", got " + value);
        }
    }
}
