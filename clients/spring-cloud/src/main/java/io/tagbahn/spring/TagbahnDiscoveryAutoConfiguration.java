// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClientAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the blocking and reactive discovery clients. */
@AutoConfiguration(
        after = TagbahnAutoConfiguration.class,
        before = {
            CommonsClientAutoConfiguration.class,
            ReactiveCommonsClientAutoConfiguration.class,
            SimpleDiscoveryClientAutoConfiguration.class,
            SimpleReactiveDiscoveryClientAutoConfiguration.class,
            ReactiveCompositeDiscoveryClientAutoConfiguration.class
        })
@ConditionalOnDiscoveryEnabled
@ConditionalOnProperty(name = "tagbahn.enabled", matchIfMissing = true)
@ConditionalOnBean(RegistryClient.class)
public class TagbahnDiscoveryAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    WatchedServices tagbahnWatchedServices(
            RegistryClient registry, TagbahnProperties properties, ApplicationContext context) {
        Selections.rejectUnknownKeys(context.getEnvironment());
        return new WatchedServices(
                registry, properties.discovery(), context, registry.engine().nanos());
    }

    @Bean
    HeartbeatPublisher tagbahnHeartbeatPublisher(
            WatchedServices services, ApplicationContext context, TagbahnProperties properties) {
        return new HeartbeatPublisher(services, context, properties.discovery().heartbeatInterval());
    }

    /** The blocking discovery client. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {
        @Bean
        static DiscoveryHealthPostProcessor tagbahnDiscoveryHealthPostProcessor(BeanFactory beans) {
            return new DiscoveryHealthPostProcessor(beans);
        }

        @Bean
        @ConditionalOnMissingBean
        TagbahnDiscoveryClient tagbahnDiscoveryClient(
                RegistryClient registry,
                WatchedServices services,
                TagbahnProperties properties,
                ObjectProvider<DiscoveryClient> all) {
            return new TagbahnDiscoveryClient(
                    registry, services, properties.discovery().order(), () -> TagbahnDiscoveryClient.others(all));
        }
    }

    /** The reactive discovery client. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    @ConditionalOnClass(name = "reactor.core.publisher.Flux")
    static class Reactive {
        @Bean
        @ConditionalOnMissingBean
        TagbahnReactiveDiscoveryClient tagbahnReactiveDiscoveryClient(
                RegistryClient registry,
                WatchedServices services,
                TagbahnProperties properties,
                ObjectProvider<ReactiveDiscoveryClient> all) {
            return new TagbahnReactiveDiscoveryClient(
                    registry,
                    services,
                    properties.discovery().order(),
                    () -> TagbahnReactiveDiscoveryClient.others(all));
        }
    }
}
