// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/** Configures the Tagbahn health indicator if Spring Boot Actuator is present. */
@AutoConfiguration(after = TagbahnRegistrationAutoConfiguration.class)
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnProperty(name = "tagbahn.enabled", matchIfMissing = true)
@ConditionalOnBean(RegistryClient.class)
@ConditionalOnEnabledHealthIndicator("tagbahn")
public class TagbahnHealthAutoConfiguration {

    @Bean
    RegistryHealth tagbahnRegistryHealth(
            RegistryClient registry,
            ObjectProvider<TagbahnServiceRegistry> registrations,
            TagbahnProperties properties) {
        return RegistryHealth.start(registry, registrations, properties);
    }

    @Bean
    @ConditionalOnMissingBean
    TagbahnHealthIndicator tagbahnHealthIndicator(RegistryHealth health) {
        return new TagbahnHealthIndicator(health);
    }
}
