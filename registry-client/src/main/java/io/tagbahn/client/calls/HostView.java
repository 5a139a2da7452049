// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.Instance;
import java.time.Duration;

/**
 * A snapshot of one host as seen by a {@link Caller}.
 *
 * @param instance the host's instance
 * @param distance 0 for the caller's own machine, 1 for its zone, 2 for its region, 3 for anywhere else
 * @param pending this caller's calls in flight to the host
 * @param room the adaptive concurrency limit learned for the host; below 1, the probability that it takes a call when
 *     idle
 * @param latency peak-sensitive moving average; zero if unknown
 * @param breaker the circuit breaker's state: CLOSED, OPEN or HALF_OPEN
 * @param ejected whether the host is currently ejected as an outlier
 */
public record HostView(
        Instance instance, int distance, int pending, double room, Duration latency, String breaker, boolean ejected) {}
