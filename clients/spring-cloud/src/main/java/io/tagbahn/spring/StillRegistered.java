// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.HealthCheckServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Removes the instances that have left the registry from the result of Spring's health checks, which is replayed for
 * 25 s. If all of them have left, it supplies their successors unchecked.
 */
final class StillRegistered extends DelegatingServiceInstanceListSupplier {

    private final WatchedServices services;

    StillRegistered(ServiceInstanceListSupplier checked, WatchedServices services) {
        super(checked);
        this.services = services;
    }

    /** Returns whether a chain of suppliers has health checks whose result is not filtered yet. */
    static boolean isNeededFor(ServiceInstanceListSupplier supplier) {
        return supplier instanceof HealthCheckServiceInstanceListSupplier
                || (supplier instanceof DelegatingServiceInstanceListSupplier outer
                        && !(supplier instanceof StillRegistered)
                        && isNeededFor(outer.getDelegate()));
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return getDelegate().get().concatMap(this::filter);
    }

    @Override
    @SuppressWarnings("rawtypes") // as in Spring's interface
    public Flux<List<ServiceInstance>> get(Request request) {
        return getDelegate().get(request).concatMap(this::filter);
    }

    private Mono<List<ServiceInstance>> filter(List<ServiceInstance> checked) {
        if (checked.isEmpty() || !(checked.get(0) instanceof TagbahnServiceInstance)) {
            return Mono.just(checked);
        }
        return Monos.of(() -> services.instancesAsync(getServiceId()))
                .map(registered -> {
                    Set<URI> addresses =
                            registered.stream().map(ServiceInstance::getUri).collect(Collectors.toSet());
                    List<ServiceInstance> remaining = checked.stream()
                            .filter(instance -> addresses.contains(instance.getUri()))
                            .toList();
                    return remaining.isEmpty() ? registered : remaining;
                })
                .onErrorReturn(checked);
    }
}
