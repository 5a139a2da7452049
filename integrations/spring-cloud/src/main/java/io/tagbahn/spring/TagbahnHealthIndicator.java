// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/**
 * Reports the registry connection and this application's registrations to the Actuator of Spring Boot 3.
 *
 * <p>An unreachable registry is {@code UNKNOWN}, not {@code DOWN}: the last results remain usable, and restarting the
 * application would not help. {@code DOWN} means that a registration was superseded or rejected.
 */
public final class TagbahnHealthIndicator extends AbstractHealthIndicator {

    private final RegistryClient registry;
    private final ObjectProvider<TagbahnServiceRegistry> registrations;

    TagbahnHealthIndicator(RegistryClient registry, ObjectProvider<TagbahnServiceRegistry> registrations) {
        super("Tagbahn health check failed");
        this.registry = registry;
        this.registrations = registrations;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        RegistryHealth health = RegistryHealth.check(registry, registrations);
        builder.status(health.status()).withDetails(health.details());
    }
}
