// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.time.Duration;

/**
 * Settings for joining a cluster at startup.
 *
 * @param retryMin initial backoff between attempts; it doubles each time, with jitter in its upper half
 * @param retryMax longest backoff
 * @param amongJoinersAfter time after which nodes that have reached only other joining nodes form the cluster; they do
 *     so earlier once they have tried every address
 * @param aloneAfter time after which a node that has reached no other starts a cluster of its own
 */
public record JoinConfig(Duration retryMin, Duration retryMax, Duration amongJoinersAfter, Duration aloneAfter) {

    public static final JoinConfig DEFAULTS = new JoinConfig(
            Duration.ofMillis(300), Duration.ofSeconds(3), Duration.ofSeconds(5), Duration.ofSeconds(30));

    /**
     * Validates the settings.
     *
     * @throws io.tagbahn.model.InvalidArgument if a value is out of range
     */
    public JoinConfig {
        Validation.range("join.retryMin", retryMin, Duration.ofMillis(10), Duration.ofMinutes(1));
        Validation.range("join.retryMax", retryMax, retryMin, Duration.ofMinutes(10));
        Validation.range("join.amongJoinersAfter", amongJoinersAfter, Duration.ZERO, aloneAfter);
        Validation.range("join.aloneAfter", aloneAfter, Duration.ZERO, Duration.ofDays(1));
    }
}
