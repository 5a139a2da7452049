// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/**
 * Reports the registry connection and this application's registrations to the Actuator of Spring Boot 3.
 *
 * <p>An unreachable registry is {@code UNKNOWN}, not {@code DOWN}: the last results remain usable, and restarting the
 * application would not help. A lost lease, a standby and a concept that is not offered yet are {@code UNKNOWN} too,
 * because the client keeps trying. {@code DOWN} means that a registration was rejected, or was superseded and does not
 * stand by.
 */
public final class TagbahnHealthIndicator extends AbstractHealthIndicator {

    private final RegistryHealth health;

    TagbahnHealthIndicator(RegistryHealth health) {
        super("Tagbahn health check failed");
        this.health = health;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        RegistryHealth.Report report = health.report();
        builder.status(report.status()).withDetails(report.details());
    }
}
