// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import java.time.Duration;
import java.util.List;

/**
 * Parameters of the resilience benchmark.
 *
 * @param policies measured in turn
 * @param duration length of the load for each policy
 * @param work a backend's service time; it serves two requests at a time
 * @param memoryBytes memory of a backend
 * @param retainedBytes bytes leaked per request
 * @param headStart the fraction of the interval between two failures that has passed when the load starts
 * @param healthInterval time between health checks; three consecutive failures restart a backend
 * @param timeout call timeout
 * @param attemptTimeout attempt timeout, for policies with retries or a breaker
 * @param breakerOpenFor how long a breaker stays open
 */
public record ResiliencePlan(
        List<Policy> policies,
        int backends,
        double ratePerSecond,
        Duration duration,
        Duration work,
        long memoryBytes,
        int retainedBytes,
        double headStart,
        Duration healthInterval,
        Duration timeout,
        Duration attemptTimeout,
        Duration breakerOpenFor) {

    public ResiliencePlan {
        policies = List.copyOf(policies);
        if (backends < 1 || backends > 20) {
            throw new IllegalArgumentException("backends must be between 1 and 20, got " + backends);
        }
    }

    /** The full run, sized so that each backend is killed several times. */
    public static ResiliencePlan full(List<Policy> policies, int backends, double ratePerSecond, Duration duration) {
        return of(policies, backends, ratePerSecond, duration, 0);
    }

    /**
     * A run in which the first backend fails after about a second. Everything else is as in the full run: shorter
     * timeouts would be out of proportion to a backend's restart, which takes as long as ever.
     */
    public static ResiliencePlan quick(List<Policy> policies, int backends, double ratePerSecond, Duration duration) {
        return of(policies, backends, ratePerSecond, duration, 0.9);
    }

    private static ResiliencePlan of(
            List<Policy> policies, int backends, double ratePerSecond, Duration duration, double headStart) {
        return new ResiliencePlan(
                policies,
                backends,
                ratePerSecond,
                duration,
                Duration.ofMillis(50),
                64L << 20,
                128 << 10,
                headStart,
                Duration.ofMillis(1_200),
                Duration.ofSeconds(3),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2));
    }
}
