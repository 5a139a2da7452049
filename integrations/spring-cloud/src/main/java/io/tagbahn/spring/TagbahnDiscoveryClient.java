// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.RegistryException;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Spring Cloud's blocking {@link DiscoveryClient}, backed by the registry. */
public final class TagbahnDiscoveryClient implements DiscoveryClient {

    private final RegistryClient registry;
    private final WatchedServices services;
    private final int order;

    public TagbahnDiscoveryClient(RegistryClient registry, WatchedServices services, int order) {
        this.registry = registry;
        this.services = services;
        this.order = order;
    }

    @Override
    public String description() {
        return "Tagbahn";
    }

    /**
     * Returns the instances of a service, or an empty list for an unknown service.
     *
     * @throws RegistryException if the registry is unavailable and has never returned a list for this service
     */
    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return services.instances(serviceId);
    }

    /** Returns the semantic aliases and the registered service names, without tags. */
    @Override
    public List<String> getServices() {
        return ServiceIds.of(registry.allNames(), services);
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
