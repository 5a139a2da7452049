// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Member;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.service.RegistryMirror;
import io.tagbahn.server.service.Services;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The reads of {@code agent} and {@code status}. The agent is the caller's {@link ConsulNode}. */
record AgentRoutes(
        Services services,
        RegistryMirror mirror,
        ConsulIndex index,
        BlockingQueries queries,
        Documents documents,
        ConsulConfig config,
        Supplier<HostPort> advertised) {

    /** The release of Consul whose behaviour this API follows. Some clients choose features by it. */
    private static final String VERSION = "1.7.3";

    private static final int ALIVE = 1;
    private static final int LEFT = 3;
    private static final int FAILED = 4;

    /** Builds the result of a read for the caller's node. */
    private interface Read {
        Result result(Selection selection, String node);
    }

    List<Route> routes() {
        return List.of(
                ConsulDialect.route("GET", "status/leader", Operation.STATUS, this::leader),
                members(
                        "status/peers",
                        members -> members.filter(member -> status(member) == ALIVE)
                                .map(member -> member.address().toString())),
                members("agent/members", members -> members.map(this::member)),
                ConsulDialect.route("GET", "agent/self", Operation.MEMBERS, this::self),
                read(
                        "agent/services",
                        (selection, node) -> Result.json(
                                Selection.keyed(selection.documents(own(selection, node), documents::service), "ID"))),
                read("agent/checks", this::checks),
                read(
                        "agent/service/{id*}",
                        (selection, node) -> Result.json(documents.service(named(selection, node)))),
                read("agent/health/service/id/{id*}", (selection, node) -> {
                    ConsulInstance instance = named(selection, node);
                    return health(selection, instance.status(), health(instance));
                }),
                read("agent/health/service/name/{name*}", this::healthByName));
    }

    /**
     * Every node takes writes, so each names itself. Health indicators and load balancers call this without a token; it
     * fails while the node cannot answer reads.
     */
    private CompletionStage<HttpReply> leader(HttpCall call) {
        if (!services.registry().status().ready()) {
            throw new NotReady("No cluster leader: the node is starting or stopping", Optional.empty());
        }
        mirror.checkComplete();
        return CompletableFuture.completedFuture(json(advertised.get().toString()));
    }

    private static HttpReply json(Object document) {
        return HttpReply.of(() -> new WebResponse(200, Json.TYPE, Documents.json(document), Map.of()));
    }

    private Route members(String path, Function<Stream<Member>, Object> document) {
        return ConsulDialect.route(
                "GET",
                path,
                Operation.MEMBERS,
                call -> services.registry()
                        .members(call.context())
                        .thenApply(members ->
                                json(document.apply(members.stream().sorted(Comparator.comparing(Member::id))))));
    }

    private Map<String, Object> member(Member member) {
        return Documents.struct(
                "Name", member.id(),
                "Addr", member.address().host().toString(),
                "Port", member.address().port(),
                "Status", status(member),
                "Tags",
                        Documents.struct(
                                "role",
                                "consul",
                                "dc",
                                config.datacenter(),
                                "build",
                                VERSION + ":tagbahn",
                                "vsn",
                                "2"));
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
        ConsulNode node = ConsulNode.of(call, config.trustedProxy());
        return CompletableFuture.completedFuture(json(Documents.struct(
                "Config",
                Documents.struct(
                        "Datacenter",
                        config.datacenter(),
                        "NodeName",
                        node.name(),
                        "Server",
                        false,
                        "Version",
                        VERSION,
                        "Revision",
                        "tagbahn"),
                "Member",
                Documents.struct("Name", node.name(), "Addr", node.address().toString(), "Status", ALIVE),
                "Meta",
                Map.of())));
    }

    /** An agent knows its own writes at once, so these reads are consistent. */
    private Route read(String path, Read read) {
        return queries.route(path, Operation.GET_INSTANCE, call -> {
            String node = ConsulNode.of(call, config.trustedProxy()).name();
            return new Query(
                    node, List.of(Topic.ALL), true, viewer -> read.result(new Selection(index, call, viewer), node));
        });
    }

    /** Leaves out other APIs' instances on the same host, which tools that clean up an agent would deregister. */
    private static Stream<ConsulInstance> own(Selection selection, String node) {
        return selection.instances(List.of(Topic.node(node))).filter(ConsulInstance::isConsuls);
    }

    private ConsulInstance named(Selection selection, String node) {
        Topic id = Topic.serviceId(selection.call().pathVariable());
        return index.at(node, id)
                .or(() -> index.only(id))
                .flatMap(instance -> instance.visibleTo(selection.viewer()))
                .orElseThrow(() -> new NotFound("unknown service ID: " + id.name()));
    }

    private Result checks(Selection selection, String node) {
        Stream<Map<String, Object>> checks = own(selection, node)
                .flatMap(instance -> documents.checks(instance, instance.checks()).stream())
                .filter(selection.filter(sample ->
                        documents.checks(sample, sample.listedChecks()).get(0)));
        return Result.json(Selection.keyed(checks, "CheckID"));
    }

    private Result healthByName(Selection selection, String node) {
        String name = selection.call().pathVariable();
        List<ConsulInstance> instances = own(selection, node)
                .filter(instance -> instance.service().equalsIgnoreCase(name))
                .toList();
        CheckStatus worst = instances.stream()
                .map(ConsulInstance::status)
                .reduce(CheckStatus::worse)
                .orElseThrow(() -> new NotFound("unknown service name: " + name));
        return health(selection, worst, instances.stream().map(this::health));
    }

    private Map<String, Object> health(ConsulInstance instance) {
        return Documents.struct(
                "AggregatedStatus", instance.status().text(),
                "Service", documents.service(instance),
                "Checks", documents.checks(instance, instance.checks()));
    }

    private static Result health(Selection selection, CheckStatus status, Object document) {
        int code = switch (status) {
            case PASSING -> 200;
            case WARNING -> 429;
            case CRITICAL -> 503;
        };
        return ConsulDialect.parameter(selection.call(), "format").equals("text")
                ? Result.text(code, status.text())
                : Result.json(code, document);
    }
}
