// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.edge.InstanceWrites;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.DeniedRegistrations;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.gateway.Mirrored;
import io.tagbahn.server.service.gateway.RegistryMirror;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.registration.CheckService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The writes of {@code agent} and {@code catalog}. All are PUT, which a web page cannot send to another origin unasked. */
record WriteRoutes(
        Services services,
        CheckService checks,
        RegistryMirror mirror,
        Mirrored<ConsulCatalog> catalog,
        ConsulConfig config,
        InstanceWrites writes) {

    private static final int BODY_BYTES_MAX = 512 << 10;

    private static final HttpReply DONE = ConsulDialect.text(200, "");
    private static final HttpReply TRUE =
            HttpReply.of(() -> new WebResponse(200, Json.TYPE, Documents.json(true), Map.of()));

    List<Route> routes() {
        return Stream.of(
                        scopedByBody(put("agent/service/register", Operation.REGISTER, this::register)),
                        write("agent/service/deregister/{id*}", Operation.DEREGISTER, this::deregister),
                        write("agent/service/maintenance/{id*}", Operation.SET_STATUS, this::maintain),
                        scopedByBody(put("agent/check/register", Operation.REGISTER, this::registerCheck)),
                        put("agent/check/deregister/{id*}", Operation.REGISTER, this::deregisterCheck),
                        scopedByBody(put("catalog/register", Operation.REGISTER, this::registerInCatalog)),
                        scopedByBody(write("catalog/deregister", Operation.DEREGISTER, this::deregisterFromCatalog)),
                        heartbeat("pass", CheckStatus.PASSING),
                        heartbeat("warn", CheckStatus.WARNING),
                        heartbeat("fail", CheckStatus.CRITICAL),
                        put("agent/check/update/{id*}", Operation.HEARTBEAT, this::update))
                .map(route -> DeniedRegistrations.reported(route, this::logDenial))
                .toList();
    }

    private void logDenial(Operation operation, HttpCall call, Unauthorized denial) {
        String name = operation == Operation.HEARTBEAT ? "heartbeat" : "register";
        services.guard().denialLog().record(name, Map.of("path", call.request().path()), call.context(), denial);
    }

    /** Handles a write. */
    private interface Handler {
        CompletionStage<HttpReply> run(HttpCall call, ConsulWriter writer);
    }

    /** Creating the writer authenticates, before a handler looks into the index. */
    private Route put(String path, Operation operation, Handler handler) {
        return ConsulDialect.route("PUT", path, operation, call -> {
            Namespace namespace = services.guard().namespace(call.context());
            ConsulWriter writer =
                    new ConsulWriter(services.registry(), mirror, catalog, namespace, writes, call.context());
            return handler.run(call, writer);
        });
    }

    /** Responds once this node's reads show the write. The write stands even if they cannot catch up. */
    private Route write(String path, Operation operation, Handler handler) {
        return put(
                path,
                operation,
                (call, writer) -> handler.run(call, writer)
                        .thenCompose(reply -> writer.caughtUp().thenApply(done -> reply)));
    }

    private Route scopedByBody(Route route) {
        return route.handledBy(call -> {
            Namespace unnamed = services.guard().namespace(call.context());
            return route.handler().run(Tenancy.inNamespaceOf(body(call), call, unnamed));
        });
    }

    private static <T> CompletionStage<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }

    private static LenientJson body(HttpCall call) {
        return LenientJson.parse(call.request().body(), BODY_BYTES_MAX);
    }

    private ConsulNode node(HttpCall call) {
        return ConsulNode.of(call);
    }

    /** Finds the instances that an id means to the caller. */
    private CompletionStage<List<ConsulInstance>> find(HttpCall call, ConsulWriter writer, Topic id) {
        String node = node(call).name();
        List<ConsulInstance> here = writer.ids().lastKnown().at(node, id);
        return here.isEmpty()
                ? writer.ids()
                        .current()
                        .thenApply(current -> ownOrForeign(
                                current, ids -> ids.find(node, id, found -> !ConsulIds.hasDefaultId(found))))
                : done(here);
    }

    /** If nothing matches within the token's limits, returns what matches outside them, so that the write is denied. */
    private static List<ConsulInstance> ownOrForeign(ConsulIds ids, Function<ConsulIds, List<ConsulInstance>> lookup) {
        List<ConsulInstance> own = lookup.apply(ids);
        return own.isEmpty() ? lookup.apply(new ConsulIds(ids.index(), any -> true)) : own;
    }

    /**
     * Applies a write to each instance that an id means. The write may be invalid for all but one, because the others can
     * belong to another service that has chosen the same id.
     */
    private static CompletionStage<Void> toEach(
            List<ConsulInstance> instances, String id, Function<ConsulInstance, CompletionStage<Void>> write) {
        List<Throwable> refusals = new CopyOnWriteArrayList<>();
        CompletionStage<Void> written = CompletableFuture.completedFuture(null);
        for (ConsulInstance instance : instances) {
            written = written.thenCompose(previous -> done(instance)
                    .thenCompose(write)
                    .exceptionallyCompose(error -> {
                        Throwable cause = Futures.cause(error);
                        if (!(cause instanceof NotFound || cause instanceof InvalidArgument)) {
                            return CompletableFuture.failedFuture(cause);
                        }
                        refusals.add(cause);
                        return CompletableFuture.completedFuture(null);
                    }));
        }
        return written.thenCompose(all -> refusals.size() < instances.size()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(
                        refusals.isEmpty() ? ConsulWriter.unknownService(id) : refusals.get(0)));
    }

    private static List<InstanceId> idsOf(Stream<ConsulInstance> instances) {
        return instances.map(each -> each.instance().id()).distinct().toList();
    }

    // ------------------------------------------------------------ services

    private CompletionStage<HttpReply> register(HttpCall call, ConsulWriter writer) {
        boolean replaces = ConsulDialect.flag(call, "replace-existing-checks");
        // Fixed checks stand in for those of an imported service, which now brings its own.
        Predicate<NamedCheck> kept = check -> !replaces && !(check.kind() instanceof NamedCheck.Fixed);
        return writer.register(ConsulRegistration.ofAgent(body(call), node(call)), kept)
                .thenApply(written -> DONE);
    }

    private CompletionStage<HttpReply> deregister(HttpCall call, ConsulWriter writer) {
        InstanceId usual = node(call).instanceId(call.pathVariable());
        return find(call, writer, Topic.serviceId(call.pathVariable()))
                .thenCompose(found -> {
                    ConsulIds ids = writer.ids().lastKnown();
                    if (found.isEmpty()) {
                        // The tombstone stops a delayed registration. The id may belong to an instance that has moved.
                        return writer.remove(
                                ids.index()
                                                .get(usual)
                                                .filter(ConsulInstance::isConsuls)
                                                .isPresent()
                                        ? List.of()
                                        : List.of(usual));
                    }
                    Stream<ConsulInstance> copies = found.stream()
                            .filter(each ->
                                    each.isNodeNamedAfterAddress() && each.id().equals(call.pathVariable()))
                            .flatMap(each -> ids.copies(each.id(), each.instance(), each.nodeName()));
                    return writer.remove(idsOf(Stream.concat(found.stream(), copies)));
                })
                .thenApply(removed -> DONE);
    }

    private CompletionStage<HttpReply> maintain(HttpCall call, ConsulWriter writer) {
        if (ConsulDialect.parameter(call, "enable").isEmpty()) {
            throw new InvalidArgument("enable", "missing; must be true or false");
        }
        Optional<String> reason = ConsulDialect.flag(call, "enable")
                ? Optional.of(CheckDefinition.or(ConsulDialect.parameter(call, "reason"), "no reason was given"))
                : Optional.empty();
        String id = call.pathVariable();
        return find(call, writer, Topic.serviceId(id))
                .thenCompose(found -> toEach(
                        found, id, each -> writer.maintain(each.instance().id(), reason)))
                .thenApply(set -> DONE);
    }

    // ------------------------------------------------------------ checks

    private Route heartbeat(String verb, CheckStatus status) {
        return put(
                "agent/check/" + verb + "/{id*}",
                Operation.HEARTBEAT,
                (call, writer) -> report(call, writer, status, ConsulDialect.parameter(call, "note")));
    }

    private CompletionStage<HttpReply> update(HttpCall call, ConsulWriter writer) {
        LenientJson body = BodyFields.CHECK_UPDATE.checked(body(call));
        return report(
                call,
                writer,
                CheckStatus.parse("Status", body.get("Status").text()),
                body.get("Output").text());
    }

    /**
     * An unknown check is 404, as in current Consul. Clients register again on that status, or on the words of earlier
     * releases, so the message has both.
     */
    private CompletionStage<HttpReply> report(HttpCall call, ConsulWriter writer, CheckStatus status, String output) {
        String id = call.pathVariable();
        return find(call, writer, Topic.checkId(id))
                .thenApply(found -> found.stream()
                        .filter(each -> writer.ids().lastKnown().mayMean(id, each))
                        .toList())
                .thenCompose(found -> toEach(found, id, each -> report(each, id, status, output, call)))
                .thenApply(reported -> DONE)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof NotFound
                        ? done(ConsulDialect.text(
                                404,
                                "Unknown check ID \"" + id + "\". CheckID \"" + id + "\" does not have associated TTL"))
                        : CompletableFuture.failedFuture(error));
    }

    private CompletionStage<Void> report(
            ConsulInstance instance, String id, CheckStatus status, String output, HttpCall call) {
        boolean changes =
                instance.checks().stream().anyMatch(check -> check.id().equals(id) && check.status() != status);
        return checks.report(new CheckKey(instance.instance().id(), id), status, output, call.context())
                .thenCompose(reported -> changes
                        ? catalog.bestEffort().thenAccept(shown -> {})
                        : CompletableFuture.completedFuture(null));
    }

    private CompletionStage<HttpReply> registerCheck(HttpCall call, ConsulWriter writer) {
        LenientJson body = body(call);
        String name = ConsulRegistration.required(body.get("Name"));
        String serviceId = body.get("ServiceID").text();
        if (serviceId.isEmpty()) {
            return done(UnsupportedRoutes.notImplemented("checks of a whole node", "give the check a ServiceID"));
        }
        return find(call, writer, Topic.serviceId(serviceId))
                .thenCompose(found -> toEach(ofConsul(found), serviceId, service -> {
                    // An error about the check's address would reveal the service's.
                    services.guard().checkWrite(call.context(), RequestGuard.Write.REGISTER, service.registration());
                    NamedCheck check = CheckDefinition.of(
                            body, name, name, service.instance().host(), node(call));
                    return addChecks(service, new NamedChecks(List.of(check)), writer);
                }))
                .thenApply(written -> DONE);
    }

    private static List<ConsulInstance> ofConsul(List<ConsulInstance> instances) {
        return instances.stream().filter(ConsulInstance::isConsuls).toList();
    }

    private CompletionStage<HttpReply> deregisterCheck(HttpCall call, ConsulWriter writer) {
        String id = call.pathVariable();
        return find(call, writer, Topic.checkId(id))
                .thenCompose(found -> removeCheck(ofConsul(found), id, writer))
                .thenApply(written -> DONE);
    }

    private static CompletionStage<Void> addChecks(ConsulInstance service, NamedChecks added, ConsulWriter writer) {
        return writer.changeChecks(service, known -> ConsulRegistration.merged(known, added));
    }

    private static CompletionStage<Void> removeCheck(List<ConsulInstance> found, String id, ConsulWriter writer) {
        Function<List<NamedCheck>, NamedChecks> without = known -> new NamedChecks(
                known.stream().filter(check -> !check.id().equals(id)).toList());
        return found.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : toEach(found, id, service -> writer.changeChecks(service, without));
    }

    // ------------------------------------------------------------ catalog

    private CompletionStage<HttpReply> registerInCatalog(HttpCall call, ConsulWriter writer) {
        LenientJson body = BodyFields.CATALOG_REGISTER.checked(body(call));
        if (!config.isOwn(body.get("Datacenter").text())) {
            return done(ConsulDialect.NO_PATH);
        }
        String name = ConsulRegistration.required(body.get("Node"));
        if (body.get("Service").isAbsent()) {
            return registerChecksInCatalog(body, name, call, writer);
        }
        boolean hasAddress = !body.get("Address").text().isEmpty();
        CompletionStage<Optional<ConsulNode>> known =
                body.get("SkipNodeUpdate").flag() ? writer.knownNode(name, hasAddress) : done(Optional.empty());
        return known.thenApply(node -> node.orElseGet(() -> ConsulRegistration.nodeOfCatalog(body)))
                .thenCompose(node -> writer.register(ConsulRegistration.ofCatalog(body, node), check -> true))
                .thenApply(written -> TRUE);
    }

    private CompletionStage<HttpReply> registerChecksInCatalog(
            LenientJson body, String node, HttpCall call, ConsulWriter writer) {
        List<String> serviceIds = CheckDefinition.listedIn(body).stream()
                .map(check -> check.get("ServiceID").text())
                .distinct()
                .toList();
        if (serviceIds.size() != 1 || serviceIds.get(0).isEmpty()) {
            return done(UnsupportedRoutes.notImplemented(
                    "nodes without a service", "send a Service, or the checks of one"));
        }
        String id = serviceIds.get(0);
        NamedChecks added = CheckDefinition.ofCatalog(body, id);
        return writer.ids()
                .current()
                .thenApply(current -> ownOrForeign(current, ids -> ids.at(node, Topic.serviceId(id))))
                .thenCompose(found -> toEach(found, id, service -> {
                    services.guard().checkWrite(call.context(), RequestGuard.Write.REGISTER, service.registration());
                    ConsulRegistration.refuseNodeUpdate(body, service.node());
                    return addChecks(service, added, writer);
                }))
                .thenApply(written -> TRUE);
    }

    /** For a limited token, a node consists of the services within its limits. */
    private CompletionStage<HttpReply> deregisterFromCatalog(HttpCall call, ConsulWriter writer) {
        LenientJson body = BodyFields.CATALOG_DEREGISTER.checked(body(call));
        if (!config.isOwn(body.get("Datacenter").text())) {
            return done(ConsulDialect.NO_PATH);
        }
        String node = ConsulRegistration.required(body.get("Node"));
        String serviceId = body.get("ServiceID").text();
        String checkId = body.get("CheckID").text();
        return writer.ids()
                .current()
                .thenCompose(current -> {
                    if (serviceId.isEmpty() && !checkId.isEmpty()) {
                        return removeCheck(
                                ofConsul(ownOrForeign(current, ids -> ids.at(node, Topic.checkId(checkId)))),
                                checkId,
                                writer);
                    }
                    List<ConsulInstance> named = current.index().in(Topic.node(node)).stream()
                            .filter(each -> serviceId.isEmpty()
                                    ? each.isConsuls()
                                    : each.id().equals(serviceId))
                            .toList();
                    return writer.remove(idsOf(
                            ownOrForeign(
                                    current,
                                    ids -> named.stream().filter(ids.isOwn()).toList())
                                    .stream()));
                })
                .thenApply(written -> TRUE);
    }
}
