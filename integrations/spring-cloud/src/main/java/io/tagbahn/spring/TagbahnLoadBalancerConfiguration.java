// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.model.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.loadbalancer.core.DiscoveryClientServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Supplies each service's load balancer with the instances from the first discovery client that has any, as Spring
 * does. Tagbahn's instances bypass Spring's cache, which would keep returning stopped instances for 35 s. Those of other
 * clients are cached as usual, because a lookup there may be a remote call.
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
        int order = properties.discovery().order();
        Mono<List<ServiceInstance>> before = others(context, serviceId + " before Tagbahn", other -> other < order);
        Mono<List<ServiceInstance>> after = others(context, serviceId + " after Tagbahn", other -> other >= order);
        Mono<List<ServiceInstance>> registered =
                Mono.fromFuture(() -> services.instancesAsync(serviceId)).filter(list -> !list.isEmpty());
        Flux<List<ServiceInstance>> instances = before.switchIfEmpty(registered)
                .switchIfEmpty(after)
                .onErrorResume(RegistryException.class, error -> after.switchIfEmpty(Mono.error(error)))
                .defaultIfEmpty(List.of())
                .flux();
        ServiceInstanceListSupplierBuilder builder =
                ServiceInstanceListSupplier.builder().withBase(new Source(serviceId, instances));
        String zone = properties.locality().zone();
        if (context.getEnvironment().getProperty(CONFIGURATIONS, "default").equals("zone-preference")) {
            builder = zone == null ? builder.withZonePreference() : builder.withZonePreference(zone);
        }
        return builder.build(context);
    }

    /**
     * Asks the other discovery clients whose order matches, and is empty if none has instances. Like Spring, it prefers
     * the reactive clients.
     */
    private static Mono<List<ServiceInstance>> others(
            ConfigurableApplicationContext context, String cacheKey, IntPredicate order) {
        List<ReactiveDiscoveryClient> reactive =
                TagbahnReactiveDiscoveryClient.others(context.getBeanProvider(ReactiveDiscoveryClient.class));
        ServiceInstanceListSupplier uncached;
        if (reactive.isEmpty()) {
            List<DiscoveryClient> clients =
                    matching(TagbahnDiscoveryClient.others(context.getBeanProvider(DiscoveryClient.class)), order);
            if (clients.isEmpty()) {
                return Mono.empty();
            }
            uncached = new DiscoveryClientServiceInstanceListSupplier(
                    new CompositeDiscoveryClient(clients), context.getEnvironment());
        } else {
            List<ReactiveDiscoveryClient> clients = matching(reactive, order);
            if (clients.isEmpty()) {
                return Mono.empty();
            }
            uncached = new DiscoveryClientServiceInstanceListSupplier(
                    new ReactiveCompositeDiscoveryClient(clients), context.getEnvironment());
        }
        // Spring's cache uses the supplier's service id as the key.
        return ServiceInstanceListSupplier.builder()
                .withBase(new Source(cacheKey, uncached.get()))
                .withCaching()
                .build(context)
                .get()
                .next()
                .filter(list -> !list.isEmpty());
    }

    /** Returns a mutable list, because Spring's composite clients sort it. */
    private static <T extends Ordered> List<T> matching(List<T> clients, IntPredicate order) {
        return clients.stream()
                .filter(client -> order.test(client.getOrder()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Supplies the current instances on every subscription. */
    private record Source(String serviceId, Flux<List<ServiceInstance>> instances)
            implements ServiceInstanceListSupplier {
        @Override
        public String getServiceId() {
            return serviceId;
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return instances;
        }
    }
}
