// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import java.time.Duration;

/**
 * Settings of push-pull, the full state exchange over streams that repairs what gossip missed.
 *
 * @param interval time between the exchanges that this member starts
 * @param concurrentMax most concurrent exchanges started by this member
 * @param pendingMax most addresses queued for an exchange
 * @param timeout time after which an exchange fails
 */
public record ExchangeConfig(Duration interval, int concurrentMax, int pendingMax, Duration timeout) {

    public static final ExchangeConfig DEFAULTS =
            new ExchangeConfig(Duration.ofSeconds(15), 2, 32, Duration.ofSeconds(3));

    /**
     * Validates the settings.
     *
     * @throws io.tagbahn.model.InvalidArgument if a value is out of range
     */
    public ExchangeConfig {
        Validation.range("exchange.interval", interval, Duration.ofMillis(100), Duration.ofHours(1));
        Validation.range("exchange.concurrentMax", concurrentMax, 1, 64);
        Validation.range("exchange.pendingMax", pendingMax, 1, 10_000);
        Validation.range("exchange.timeout", timeout, Duration.ofMillis(10), Duration.ofMinutes(5));
    }
}
