// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.paired;

import java.time.Duration;

/**
 * The result of one contender in one round.
 *
 * @param value in the unit of its {@link Comparison}; errors never contribute to it
 * @param p99Millis NaN if unknown
 * @param operations the number of correct responses
 * @param errors failed requests and wrong responses
 * @param cpuMicros CPU time of the servers per operation; NaN if unknown
 */
public record Sample(double value, double p99Millis, long operations, long errors, double cpuMicros) {

    public Sample(double value, double p99Millis, long operations, long errors) {
        this(value, p99Millis, operations, errors, Double.NaN);
    }

    /** A reading that involves no requests. */
    public static Sample of(double value) {
        return new Sample(value, Double.NaN, 0, 0);
    }

    Sample withCpu(Duration cpu) {
        return new Sample(value, p99Millis, operations, errors, cpu.toNanos() / 1e3 / operations);
    }
}
