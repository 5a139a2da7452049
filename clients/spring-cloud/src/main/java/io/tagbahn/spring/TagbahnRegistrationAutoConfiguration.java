// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/**
 * Configures the service registry and the registration of this application.
 *
 * <p>Spring Cloud injects a single bean of each of these types. Ours are fallbacks, so that an application still starts
 * if it also registers with another registry, such as Eureka.
 */
@AutoConfiguration(
        after = {TagbahnAutoConfiguration.class, UtilAutoConfiguration.class},
        before = {ServiceRegistryAutoConfiguration.class, AutoServiceRegistrationAutoConfiguration.class})
@ConditionalOnProperty(
        name = {"tagbahn.enabled", "spring.cloud.service-registry.enabled"},
        matchIfMissing = true)
@ConditionalOnBean(RegistryClient.class)
public class TagbahnRegistrationAutoConfiguration {

    @Bean
    @Fallback
    @ConditionalOnMissingBean
    TagbahnServiceRegistry tagbahnServiceRegistry(RegistryClient registry, TagbahnProperties properties) {
        return new TagbahnServiceRegistry(registry, properties.registration().closeTimeout());
    }

    /** Registers the application automatically. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnDiscoveryEnabled
    @ConditionalOnProperty(
            name = {"spring.cloud.service-registry.auto-registration.enabled", "tagbahn.registration.enabled"},
            matchIfMissing = true)
    static class Automatic {
        @Bean
        @Fallback
        Registration tagbahnRegistration(TagbahnAutoRegistration automatic) {
            return automatic.asBean();
        }

        @Bean
        @Fallback
        @ConditionalOnMissingBean
        TagbahnAutoRegistration tagbahnAutoRegistration(
                TagbahnServiceRegistry registry,
                TagbahnProperties properties,
                ApplicationAvailability availability,
                ApplicationContext context,
                InetUtils addresses) {
            Environment environment = context.getEnvironment();
            boolean tls = environment.getProperty("server.ssl.enabled", Boolean.class, true)
                    && (environment.containsProperty("server.ssl.key-store")
                            || environment.containsProperty("server.ssl.bundle")
                            || environment.containsProperty("server.ssl.certificate"));
            Supplier<String> ownHost = () -> {
                String listening = environment.getProperty("server.address");
                // Spring accepts every spelling of a wildcard, such as 0 and [::].
                return listening == null || listening.strip().matches("[0.:\\[\\]]*")
                        ? addresses.findFirstNonLoopbackHostInfo().getIpAddress()
                        : listening;
            };
            RegistrationSource source = new RegistrationSource(
                    properties, environment.getProperty("spring.application.name"), tls, ownHost);
            return new TagbahnAutoRegistration(registry, source, availability, context, properties.registration());
        }
    }
}
