// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Member;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The reads that describe the cluster. Tagbahn's nodes appear as servers, and the caller as a client agent. */
record MemberRoutes(Services services, RegistryMirror mirror, ConsulConfig config, Supplier<HostPort> advertised) {

    /** The release of Consul whose API reference this API follows. Nomad places services only from 1.8.0 on. */
    private static final String VERSION = "1.22.0";

    private static final String REVISION = "tagbahn";

    private static final int ALIVE = 1;
    private static final int LEFT = 3;
    private static final int FAILED = 4;

    /** Consul's number for a port that is turned off. */
    private static final int NO_PORT = -1;

    List<Route> routes() {
        return List.of(
                ConsulDialect.route("GET", "status/leader", Operation.STATUS, this::leader),
                ConsulDialect.route("GET", "status/peers", Operation.MEMBERS, this::peers),
                ConsulDialect.route("GET", "agent/members", Operation.MEMBERS, this::members),
                ConsulDialect.route("GET", "agent/self", Operation.MEMBERS, this::self));
    }

    private static HttpReply json(HttpCall call, Object document) {
        Result result = Result.json(document);
        return (ConsulDialect.has(call, "pretty") ? result.pretty() : result).reply(Map.of());
    }

    /**
     * Every node takes writes, so each names itself. Health indicators and load balancers call this without a token; it
     * fails while the node cannot answer reads.
     */
    private CompletionStage<HttpReply> leader(HttpCall call) {
        if (!mirror.isServing()) {
            throw new NotReady("No cluster leader: the node is starting, catching up or stopping", Optional.empty());
        }

        return CompletableFuture.completedFuture(json(call, advertised.get().toString()));
    }

    private CompletionStage<HttpReply> listMembers(HttpCall call, Function<Stream<Member>, Object> document) {
        return services.registry()
                .members(call.context())
                .thenApply(members ->
                        json(call, document.apply(members.stream().sorted(Comparator.comparing(Member::id)))));
    }

    private CompletionStage<HttpReply> peers(HttpCall call) {
        return listMembers(
                call,
                members -> members.filter(member -> status(member) == ALIVE)
                        .map(member -> member.address().toString()));
    }

    /** The WAN pool holds the same servers, each with the datacenter after its name. */
    private CompletionStage<HttpReply> members(HttpCall call) {
        String segment = ConsulDialect.parameter(call, "segment");
        if (!segment.equals("_all")) {
            Tenancy.requireEmpty("segment", segment, "network segments");
        }
        boolean wan = ConsulDialect.flag(call, "wan");
        String suffix = wan ? "." + config.datacenter() : "";
        Predicate<Object> filter =
                FilterParser.parse(ConsulDialect.parameter(call, "filter"), server("", advertised.get(), ALIVE));
        return listMembers(
                call,
                members -> members.map(member -> server(member.id() + suffix, member.address(), status(member)))
                        .filter(filter));
    }

    private Map<String, Object> server(String name, HostPort address, int status) {
        return Documents.struct(
                "Name", name,
                "Addr", address.host().toString(),
                "Port", address.port(),
                "Status", status,
                "Tags", tags("consul"));
    }

    private SortedMap<String, String> tags(String role) {
        return new TreeMap<>(Map.of(
                "role", role, "dc", config.datacenter(), "segment", "", "build", VERSION + ":" + REVISION, "vsn", "2"));
    }

    private static int status(Member member) {
        return switch (member.state()) {
            case LEFT -> LEFT;
            case DEAD -> FAILED;
            default -> ALIVE;
        };
    }

    private CompletionStage<HttpReply> self(HttpCall call) {
        services.guard().authenticate(call.context());
        ConsulNode node = ConsulNode.of(call);
        Map<String, Object> agent = Documents.struct(
                "Datacenter",
                config.datacenter(),
                "PrimaryDatacenter",
                config.datacenter(),
                "NodeName",
                node.name(),
                "Server",
                false,
                "Version",
                VERSION,
                "Revision",
                REVISION);
        Map<String, Object> member = Documents.struct(
                "Name", node.name(), "Addr", node.address().toString(), "Status", ALIVE, "Tags", tags("node"));
        return CompletableFuture.completedFuture(json(
                call,
                Documents.struct("Config", agent, "DebugConfig", debugConfig(), "Member", member, "Meta", Map.of())));
    }

    /** Returns the settings that Nomad reads. They keep it from placing jobs that need the service mesh. */
    private Map<String, Object> debugConfig() {
        return Documents.struct(
                "ConnectEnabled",
                false,
                "GRPCPort",
                NO_PORT,
                "GRPCTLSPort",
                NO_PORT,
                "DNSPort",
                config.dns().map(InetSocketAddress::getPort).orElse(NO_PORT),
                "DNSAddrs",
                config.dns().stream().flatMap(this::dnsUrls).toList());
    }

    /** A client would take a wildcard address to mean its own machine, so the advertised address replaces it. */
    private Stream<String> dnsUrls(InetSocketAddress listen) {
        Host host = listen.getAddress().isAnyLocalAddress()
                ? advertised.get().host()
                : Host.ofAddress(listen.getAddress().getAddress());
        return host.address().isEmpty() || listen.getPort() == 0
                ? Stream.empty()
                : Stream.of("tcp://", "udp://").map(scheme -> scheme + new HostPort(host, listen.getPort()));
    }
}
