// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.RegistryException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.util.CollectionUtils;

/**
 * Spring Cloud's blocking {@link DiscoveryClient}, backed by the registry.
 *
 * <p>Spring's composite client stops at the first exception. If a lookup fails that another of the application's
 * discovery clients can answer, this client therefore returns an empty list.
 */
public final class TagbahnDiscoveryClient implements DiscoveryClient {

    private final RegistryClient registry;
    private final WatchedServices services;
    private final int order;
    private final Supplier<List<DiscoveryClient>> others;

    public TagbahnDiscoveryClient(RegistryClient registry, WatchedServices services, int order) {
        this(registry, services, order, List::of);
    }

    TagbahnDiscoveryClient(
            RegistryClient registry, WatchedServices services, int order, Supplier<List<DiscoveryClient>> others) {
        this.others = others;
        this.registry = registry;
        this.services = services;
        this.order = order;
    }

    /** Returns the application's other discovery clients, in order. */
    static List<DiscoveryClient> others(ObjectProvider<DiscoveryClient> all) {
        return all.orderedStream()
                .filter(each -> !(each instanceof TagbahnDiscoveryClient || each instanceof CompositeDiscoveryClient))
                .toList();
    }

    @Override
    public String description() {
        return "Tagbahn";
    }

    /**
     * Returns the instances of a service, or else of the concept with that name. The list is empty if neither is known.
     *
     * @throws RegistryException if the registry is unavailable and has never returned a list for this service
     */
    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        Function<DiscoveryClient, List<ServiceInstance>> lookup = other -> other.getInstances(serviceId);
        List<ServiceInstance> found = orLeaveToOthers(() -> services.instances(serviceId), lookup);
        return services.isFallback(serviceId, found) && othersAnswer(lookup) ? List.of() : found;
    }

    /**
     * Returns the semantic aliases and the registered service names, without tags. The first call is retried until the
     * timeout. After that, the list is empty until the registry has first responded.
     */
    @Override
    public List<String> getServices() {
        return orLeaveToOthers(services::ids, DiscoveryClient::getServices);
    }

    private <T> List<T> orLeaveToOthers(Supplier<List<T>> own, Function<DiscoveryClient, List<T>> lookup) {
        try {
            return own.get();
        } catch (RegistryException e) {
            if (!othersAnswer(lookup)) {
                throw e;
            }
            return List.of();
        }
    }

    private <T> boolean othersAnswer(Function<DiscoveryClient, List<T>> lookup) {
        return !others.get().stream().map(lookup).allMatch(CollectionUtils::isEmpty);
    }

    @Override
    public void probe() {
        registry.status();
    }

    @Override
    public int getOrder() {
        return order;
    }
}
