// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.util.List;
import java.util.Objects;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Supplies each service's load balancer with the watched instances. It bypasses Spring's cache, which would keep
 * returning stopped instances for 35 s.
 *
 * <p>Applies if {@code spring.cloud.loadbalancer.configurations} is {@code default} or {@code zone-preference}. Other
 * values use Spring's own suppliers, which query the discovery client.
 */
class TagbahnLoadBalancerConfiguration {

    static final String CONFIGURATIONS = "spring.cloud.loadbalancer.configurations";

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnBean(WatchedServices.class)
    @ConditionalOnExpression("'${" + CONFIGURATIONS + ":default}' == 'default' or '${" + CONFIGURATIONS
            + ":default}' == 'zone-preference'")
    ServiceInstanceListSupplier tagbahnServiceInstanceListSupplier(
            ConfigurableApplicationContext context, WatchedServices services, TagbahnProperties properties) {
        String serviceId = Objects.requireNonNull(LoadBalancerClientFactory.getName(context.getEnvironment()));
        ServiceInstanceListSupplierBuilder builder =
                ServiceInstanceListSupplier.builder().withBase(new Watched(serviceId, services));
        String zone = properties.locality().zone();
        if (context.getEnvironment().getProperty(CONFIGURATIONS, "default").equals("zone-preference")) {
            builder = zone == null ? builder.withZonePreference() : builder.withZonePreference(zone);
        }
        return builder.build(context);
    }

    /** Supplies the current instances on every call. */
    private record Watched(String serviceId, WatchedServices services) implements ServiceInstanceListSupplier {
        @Override
        public String getServiceId() {
            return serviceId;
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return Mono.fromFuture(() -> services.instancesAsync(serviceId)).flux();
        }
    }
}
