// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Configures the equivalent of {@link TagbahnHealthIndicator} on Spring Boot 4. */
@AutoConfiguration(after = TagbahnRegistrationAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnProperty(name = "tagbahn.enabled", matchIfMissing = true)
@ConditionalOnBean(RegistryClient.class)
@ConditionalOnEnabledHealthIndicator("tagbahn")
class Boot4HealthAutoConfiguration {

    @Bean
    RegistryHealth tagbahnRegistryHealth(
            RegistryClient registry,
            ObjectProvider<TagbahnServiceRegistry> registrations,
            TagbahnProperties properties) {
        return RegistryHealth.start(registry, registrations, properties);
    }

    @Bean
    @ConditionalOnMissingBean(name = "tagbahnHealthIndicator")
    HealthIndicator tagbahnHealthIndicator(RegistryHealth health) {
        return new AbstractHealthIndicator("Tagbahn health check failed") {
            @Override
            protected void doHealthCheck(Health.Builder builder) {
                RegistryHealth.Report report = health.report();
                builder.status(report.status()).withDetails(report.details());
            }
        };
    }
}
