// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import java.time.Duration;

/**
 * Parameters of the chain benchmark.
 *
 * @param ratePerSecond request rate of each kind: served by the front alone, and through the chain
 * @param before length of the first healthy phase
 * @param slow length of the phase in which the last process is slow
 * @param after length of the recovery phase
 * @param slowness delay added by the last process
 * @param timeout request timeout
 */
public record ChainPlan(
        double ratePerSecond, Duration before, Duration slow, Duration after, Duration slowness, Duration timeout) {}
