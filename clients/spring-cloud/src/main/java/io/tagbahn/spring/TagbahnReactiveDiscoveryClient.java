// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Spring Cloud's {@link ReactiveDiscoveryClient}, backed by the registry. It behaves like
 * {@link TagbahnDiscoveryClient}.
 */
public final class TagbahnReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    /** Set while a thread emits the service ids. */
    private static final ThreadLocal<Boolean> LISTING = new ThreadLocal<>();

    private final RegistryClient registry;
    private final WatchedServices services;
    private final int order;
    private final Supplier<List<ReactiveDiscoveryClient>> others;

    public TagbahnReactiveDiscoveryClient(RegistryClient registry, WatchedServices services, int order) {
        this(registry, services, order, List::of);
    }

    TagbahnReactiveDiscoveryClient(
            RegistryClient registry,
            WatchedServices services,
            int order,
            Supplier<List<ReactiveDiscoveryClient>> others) {
        this.others = others;
        this.registry = registry;
        this.services = services;
        this.order = order;
    }

    /** Returns the application's other reactive discovery clients, in order. */
    static List<ReactiveDiscoveryClient> others(ObjectProvider<ReactiveDiscoveryClient> all) {
        return all.orderedStream()
                .filter(each -> !(each instanceof TagbahnReactiveDiscoveryClient
                        || each instanceof ReactiveCompositeDiscoveryClient))
                .toList();
    }

    @Override
    public String description() {
        return "Tagbahn, reactive";
    }

    /**
     * Returns the instances of a service. A listed service whose first list has not arrived has none, because one failed
     * lookup would leave Spring Cloud Gateway without any route. A {@code HeartbeatEvent} announces the list.
     */
    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        Function<ReactiveDiscoveryClient, Flux<ServiceInstance>> lookup = other -> other.getInstances(serviceId);
        Mono<List<ServiceInstance>> own = Monos.of(() -> services.instancesAsync(
                        serviceId,
                        LISTING.get() == null ? WatchedServices.Purpose.USE : WatchedServices.Purpose.LISTING))
                .filterWhen(found -> services.isFallback(serviceId, found)
                        ? othersAnswer(lookup).map(answered -> !answered)
                        : Mono.just(true));
        return orLeaveToOthers(own, lookup)
                .onErrorComplete(error -> error instanceof NotReady && services.isListed(serviceId));
    }

    @Override
    public Flux<String> getServices() {
        return orLeaveToOthers(Monos.of(services::idsAsync), ReactiveDiscoveryClient::getServices)
                .collectList()
                .flatMapMany(TagbahnReactiveDiscoveryClient::emit);
    }

    /** Spring Cloud Gateway looks up each id as it arrives, at every refresh of its routes. That must not keep an unused service in demand. */
    private static Flux<String> emit(List<String> ids) {
        return Flux.create(sink -> {
            LISTING.set(true);
            try {
                ids.forEach(sink::next);
            } finally {
                LISTING.remove();
            }
            sink.complete();
        });
    }

    private <T> Flux<T> orLeaveToOthers(Mono<List<T>> own, Function<ReactiveDiscoveryClient, Flux<T>> lookup) {
        return own.onErrorResume(
                        RegistryException.class,
                        error -> othersAnswer(lookup).flatMap(answered -> answered ? Mono.empty() : Mono.error(error)))
                .flatMapIterable(list -> list);
    }

    private <T> Mono<Boolean> othersAnswer(Function<ReactiveDiscoveryClient, Flux<T>> lookup) {
        return Flux.fromIterable(others.get()).concatMap(lookup).hasElements();
    }

    @Override
    public Mono<Void> reactiveProbe() {
        return Monos.of(() -> registry.statusAsync().toCompletableFuture()).then();
    }

    @Override
    public int getOrder() {
        return order;
    }
}
