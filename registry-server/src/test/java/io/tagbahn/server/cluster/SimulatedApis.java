// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.edge.consul.ConsulApi;
import io.tagbahn.server.edge.consul.ConsulConfig;
import io.tagbahn.server.edge.eureka.EurekaApi;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.RequestTarget;
import io.tagbahn.server.edge.http.Router;
import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.gateway.RegistryMirror;
import io.tagbahn.server.service.registration.CheckService;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Consul's and Eureka's APIs on a simulated node, without the HTTP server. */
record SimulatedApis(SimulatedNode node, Services services, ConsulApi consul, Router router) {

    /** Starts the APIs and their mirror on a node that has services. */
    static SimulatedApis start(SimulatedNode node) {
        Services services = node.services.orElseThrow().all();
        Scheduler thread = node::schedule;
        LongSupplier ticker = node.cluster.context().ticker();
        InstantSource clock = node.cluster.hybridClock();
        RegistryMirror mirror = new RegistryMirror(services.guard(), thread);
        ConsulApi consul = new ConsulApi(
                new ConsulConfig("dc1", Optional.empty(), 1_000, 1_000),
                services,
                new CheckService(services.guard()),
                mirror,
                () -> HostPort.parse("10.0.0.9:1"),
                thread,
                ticker,
                clock);
        EurekaApi eureka = new EurekaApi(services, mirror, Optional.empty(), Duration.ZERO, thread, ticker, clock);
        eureka.start();
        mirror.start();
        Router router = new Router(
                Stream.concat(consul.routes().stream(), eureka.routes().stream())
                        .toList(),
                List.of(),
                route -> route);
        return new SimulatedApis(node, services, consul, router);
    }

    CompletionStage<WebResponse> get(String uri, CallContext context) {
        RequestTarget target = RequestTarget.parse(uri);
        Router.Found.At found = (Router.Found.At) router.find("GET", target);
        WebRequest request = new WebRequest(
                "GET",
                target.path(),
                target.parameters(),
                Map.of("accept", "application/json"),
                ByteBuffer.allocate(0),
                context);
        return found.route()
                .handler()
                .run(new HttpCall(
                        request,
                        found.names(),
                        Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))))
                .thenApply(reply -> ((HttpReply.Complete) reply).response().get());
    }
}
