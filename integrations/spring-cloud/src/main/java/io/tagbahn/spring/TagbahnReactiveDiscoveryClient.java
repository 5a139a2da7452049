// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Spring Cloud's {@link ReactiveDiscoveryClient}, backed by the registry. */
public final class TagbahnReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    private final RegistryClient registry;
    private final WatchedServices services;
    private final int order;

    public TagbahnReactiveDiscoveryClient(RegistryClient registry, WatchedServices services, int order) {
        this.registry = registry;
        this.services = services;
        this.order = order;
    }

    @Override
    public String description() {
        return "Tagbahn, reactive";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Mono.fromFuture(() -> services.instancesAsync(serviceId)).flatMapIterable(list -> list);
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromFuture(() -> registry.allNamesAsync().toCompletableFuture())
                .flatMapIterable(entries -> ServiceIds.of(entries, services));
    }

    @Override
    public Mono<Void> reactiveProbe() {
        return Mono.fromFuture(() -> registry.statusAsync().toCompletableFuture())
                .then();
    }

    @Override
    public int getOrder() {
        return order;
    }
}
