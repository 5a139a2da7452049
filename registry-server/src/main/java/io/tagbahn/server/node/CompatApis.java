// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.model.HostPort;
import io.tagbahn.server.edge.ConsulDirectory;
import io.tagbahn.server.edge.consul.ConsulApi;
import io.tagbahn.server.edge.consul.ConsulConfig;
import io.tagbahn.server.edge.dns.DnsTerms;
import io.tagbahn.server.edge.eureka.EurekaApi;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.node.disk.DataDirectory;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.gateway.RegistryMirror;
import io.tagbahn.server.service.registration.CheckService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Wires the APIs of other registries, and the mirror that they share. Those that are off cost nothing. */
final class CompatApis {

    private static final Duration RESPONDER_STALL_LIMIT = Duration.ofSeconds(5);

    /** The names under which clients know Consul. Nobody can register them in public DNS, so they allow no rebinding. */
    private static final List<String> CONSUL_HOSTS = List.of("consul", "consul.service.consul");

    private final CloseStack opened;
    private final Watchdog watchdog;
    private final Optional<RegistryMirror> mirror;
    private final Optional<ConsulApi> consul;
    private final Optional<EurekaApi> eureka;

    /** Call before the ports open, so that the threads outlast the requests. */
    CompatApis(
            NodeConfig config,
            Services services,
            Supplier<HostPort> advertised,
            DataDirectory directory,
            Watchdog watchdog,
            Node.Sources sources,
            CloseStack opened) {

        this.opened = opened;
        this.watchdog = watchdog;
        CompatConfig compat = config.compat();
        this.mirror = compat.consul() || compat.eureka()
                ? Optional.of(new RegistryMirror(services.guard(), thread("mirror")))
                : Optional.empty();
        this.consul = mirror.filter(any -> compat.consul())
                .map(shared -> new ConsulApi(
                        new ConsulConfig(
                                compat.consulDatacenter(),
                                config.dns().map(DnsTerms::listen),
                                config.watches().readersMax(),
                                config.watches().targetsMax()),
                        services,
                        new CheckService(services.guard()),
                        shared,
                        advertised,
                        responder("consul-queries"),
                        sources.ticker(),
                        sources.clock()));
        this.eureka = mirror.filter(any -> compat.eureka())
                .map(shared -> new EurekaApi(
                        services,
                        shared,
                        directory.lastUse(),
                        compat.eurekaWarmUp(),
                        responder("eureka-fetches"),
                        sources.ticker(),
                        sources.clock()));
        if (compat.eureka()) {
            AutoCloseable atShutdown = () -> directory.markUsed(sources.clock().instant());
            opened.add(atShutdown);
        }
    }

    private Scheduler thread(String name) {
        ThreadScheduler thread = opened.add(new ThreadScheduler(name, ThreadScheduler.OnClose.DISCARD));
        watchdog.watch(thread.progress());
        return thread;
    }

    /** Returns a thread that only builds responses. It waits for the mirror's thread, which takes long on a busy node. */
    private Scheduler responder(String name) {
        ThreadScheduler thread = opened.add(new ThreadScheduler(name, ThreadScheduler.OnClose.DISCARD));
        watchdog.watch(thread.progress(), RESPONDER_STALL_LIMIT);
        return thread;
    }

    /** Call once the node has joined. At shutdown, waiting requests are then answered before the ports drain. */
    void start() {
        eureka.ifPresent(EurekaApi::start);
        mirror.ifPresent(shared -> opened.add(shared).start());
        consul.ifPresent(opened::add);
    }

    List<Route> routes() {
        return Stream.of(consul.map(ConsulApi::routes), eureka.map(EurekaApi::routes))
                .flatMap(Optional::stream)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns further names to accept in the Host header. */
    List<String> hosts() {
        return consul.isPresent() ? CONSUL_HOSTS : List.of();
    }

    Optional<ConsulDirectory> consulDirectory() {
        return consul.map(ConsulApi::directory);
    }

    int consulWaiting() {
        return consul.map(ConsulApi::waiting).orElse(0);
    }
}
