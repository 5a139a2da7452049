// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils.equalToForClientOrDefault;
import static org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils.equalToOrMissingForClientOrDefault;

import io.tagbahn.model.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.DiscoveryClientServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.SimpleObjectProvider;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Supplies each service's load balancer with the instances from the first discovery client that has any, as Spring
 * does. Tagbahn's instances bypass Spring's cache, which would keep returning stopped instances for 35 s. Those of other
 * clients are cached as usual, because a lookup there may be a remote call.
 *
 * <p>Applies if {@code spring.cloud.loadbalancer.configurations} is {@code default} or {@code zone-preference}. Other
 * values, and the application's own suppliers, query the discovery client. {@link OtherClientsCache} and
 * {@link StillRegistered} keep those from calling stopped instances.
 */
class TagbahnLoadBalancerConfiguration {

    private static final String CONFIGURATIONS = "configurations";
    private static final String DEFAULT_BALANCER = "reactorServiceInstanceLoadBalancer";

    /**
     * Takes the place of the application's cache manager within one service's load balancer. That bean is absent if
     * caching is off, but {@code ConditionalOnBean} never finds it, because it is no candidate for autowiring.
     */
    @Bean
    LoadBalancerCacheManager tagbahnLoadBalancerCacheManager(ConfigurableApplicationContext context) {
        CacheManager shared = Objects.requireNonNull(context.getParent())
                .getBeanProvider(LoadBalancerCacheManager.class)
                .getIfAvailable();
        return new OtherClientsCache(shared == null ? new NoOpCacheManager() : shared);
    }

    @Bean
    static BeanPostProcessor tagbahnHealthChecksPostProcessor(ObjectProvider<WatchedServices> services) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof ServiceInstanceListSupplier supplier && StillRegistered.isNeededFor(supplier)
                        ? new StillRegistered(supplier, services.getObject())
                        : bean;
            }
        };
    }

    /** Makes Spring's default balancer follow the weights. An application's own balancer stays as it is. */
    @Bean
    static BeanPostProcessor tagbahnWeightsPostProcessor(ObjectProvider<ServiceInstanceListSupplier> suppliers) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (!name.equals(DEFAULT_BALANCER) || bean.getClass() != RoundRobinLoadBalancer.class) {
                    return bean;
                }
                ServiceInstanceListSupplier supplier = suppliers.getIfUnique();
                return supplier != null && ChosenByWeight.isNeededFor(supplier)
                        ? new RoundRobinLoadBalancer(
                                new SimpleObjectProvider<>(new ChosenByWeight(supplier)), supplier.getServiceId())
                        : bean;
            }
        };
    }

    /** Reads the setting as Spring does, so that the value for a single client takes precedence. */
    static final class DefaultOrZonePreference implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return equalToOrMissingForClientOrDefault(context.getEnvironment(), CONFIGURATIONS, "default")
                    || prefersZone(context.getEnvironment());
        }
    }

    private static boolean prefersZone(Environment environment) {
        return equalToForClientOrDefault(environment, CONFIGURATIONS, "zone-preference");
    }

    @Bean
    @ConditionalOnBean(WatchedServices.class)
    @Conditional(DefaultOrZonePreference.class)
    BackupFailover tagbahnBackupFailover(Environment environment, WatchedServices services) {
        String serviceId = Objects.requireNonNull(LoadBalancerClientFactory.getName(environment));
        return new BackupFailover(
                serviceId, () -> services.ranking(serviceId), services.refusedHosts(), services.nanos());
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnBean(WatchedServices.class)
    @Conditional(DefaultOrZonePreference.class)
    ServiceInstanceListSupplier tagbahnServiceInstanceListSupplier(
            ConfigurableApplicationContext context,
            WatchedServices services,
            TagbahnProperties properties,
            BackupFailover failover) {
        String serviceId = Objects.requireNonNull(LoadBalancerClientFactory.getName(context.getEnvironment()));
        int order = properties.discovery().order();
        Mono<List<ServiceInstance>> before = others(context, serviceId + " before Tagbahn", other -> other < order);
        Mono<List<ServiceInstance>> after = others(context, serviceId + " after Tagbahn", other -> other >= order);
        Mono<List<ServiceInstance>> registered = Monos.of(() -> services.instancesAsync(serviceId))
                .flatMap(failover::callable)
                .filter(list -> !list.isEmpty())
                .flatMap(list -> services.isFallback(serviceId, list) ? after.defaultIfEmpty(list) : Mono.just(list));
        Flux<List<ServiceInstance>> instances = before.switchIfEmpty(registered)
                .switchIfEmpty(after)
                .onErrorResume(RegistryException.class, error -> after.switchIfEmpty(Mono.error(error)))
                .defaultIfEmpty(List.of())
                .flux();
        ServiceInstanceListSupplierBuilder builder =
                ServiceInstanceListSupplier.builder().withBase(new Source(serviceId, instances));
        String zone = properties.locality().zone();
        if (prefersZone(context.getEnvironment())) {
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
