// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.NotFound;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.service.gateway.RegistryMirror;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The reads of an agent's services and checks. The agent is the caller's {@link ConsulNode}. */
record AgentRoutes(RegistryMirror mirror, BlockingQueries queries, Documents documents) {

    private record Agent(String node, OwnServices ownServices) {}

    /** Builds the result of a read for the caller's node. */
    private interface Read {
        Result result(Selection selection, Agent agent);
    }

    List<Route> routes() {
        return List.of(
                read(
                        "agent/services",
                        (selection, agent) -> Result.json(
                                Selection.keyed(selection.documents(own(selection, agent), this::definition), "ID"))),
                read("agent/checks", this::checks),
                read("agent/service/{id*}", (selection, agent) -> Result.hashed(definition(named(selection, agent)))),
                read("agent/health/service/id/{id*}", (selection, agent) -> {
                    ConsulInstance instance = named(selection, agent);
                    return health(selection, instance.status(), health(instance));
                }),
                read("agent/health/service/name/{name*}", this::healthByName));
    }

    /** An agent knows its own writes at once, so these reads are consistent. */
    private Route read(String path, Read read) {
        return queries.route(path, Operation.GET_INSTANCE, call -> {
            Agent agent = new Agent(ConsulNode.of(call).name(), OwnServices.of(mirror, call));
            return new Query(
                            wantsText(call) ? agent.node() + " as text" : agent.node(),
                            List.of(Topic.ALL),
                            Query.OWN_NAMESPACE,
                            ReadOptions.Consistency.LEADER,
                            views -> read.result(new Selection(views.get(0), call, Optional.empty()), agent))
                    .dependingOn(agent.ownServices());
        });
    }

    /** Returns a service as it was registered. Nomad registers it again for as long as it sees a difference. */
    private Map<String, Object> definition(ConsulInstance instance) {
        Map<String, Object> service = documents.service(instance);
        Optional.ofNullable(instance.instance().metadata().get(ConsulRegistration.GIVEN_ADDRESS))
                .ifPresent(address -> service.put("Address", address));
        return service;
    }

    /** Leaves out other APIs' instances on the same host, which tools that clean up an agent would deregister. */
    private static Stream<ConsulInstance> own(Selection selection, Agent agent) {
        return selection
                .instances(List.of(Topic.node(agent.node())))
                .filter(ConsulInstance::isConsuls)
                .sorted(agent.ownServices().first());
    }

    private ConsulInstance named(Selection selection, Agent agent) {
        Topic id = Topic.serviceId(selection.call().pathVariable());
        return selection
                .view()
                .named(agent.node(), id, agent.ownServices())
                .orElseThrow(() -> new NotFound("unknown service ID: " + id.name()));
    }

    private Result checks(Selection selection, Agent agent) {
        Stream<Map<String, Object>> checks = own(selection, agent)
                .flatMap(instance -> documents.checks(instance, instance.checks()).stream())
                .filter(selection.filter(sample ->
                        documents.checks(sample, sample.listedChecks()).get(0)));
        return Result.json(Selection.keyed(checks, "CheckID"));
    }

    private Result healthByName(Selection selection, Agent agent) {
        String name = selection.call().pathVariable();
        List<ConsulInstance> instances = own(selection, agent)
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

    private static boolean wantsText(HttpCall call) {
        return call.request().header("accept").orElse("").startsWith("text/plain")
                || ConsulDialect.parameter(call, "format").equals("text");
    }

    private static Result health(Selection selection, CheckStatus status, Object document) {
        int code = switch (status) {
            case PASSING -> 200;
            case WARNING -> 429;
            case CRITICAL -> 503;
        };
        return wantsText(selection.call()) ? Result.text(code, status.text()) : Result.json(code, document);
    }
}
