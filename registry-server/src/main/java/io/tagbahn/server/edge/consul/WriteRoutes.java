// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Tag;
import io.tagbahn.server.edge.InstanceWrites;
import io.tagbahn.server.edge.Operation;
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
import io.tagbahn.server.service.CheckService;
import io.tagbahn.server.service.RegistrationView;
import io.tagbahn.server.service.RegistryMirror;
import io.tagbahn.server.service.Services;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The writes of {@code agent} and {@code catalog}. All are PUT, which a web page cannot send to another origin unasked. */
record WriteRoutes(
        Services services,
        CheckService checks,
        RegistryMirror mirror,
        ConsulIndex index,
        ConsulConfig config,
        InstanceWrites writes) {

    private static final int BODY_BYTES_MAX = 512 << 10;

    private static final HttpReply DONE = ConsulDialect.text(200, "");
    private static final HttpReply TRUE =
            HttpReply.of(() -> new WebResponse(200, Json.TYPE, Documents.json(true), Map.of()));

    List<Route> routes() {
        return List.of(
                put("agent/service/register", Operation.REGISTER, this::register),
                write("agent/service/deregister/{id*}", Operation.DEREGISTER, this::deregister),
                write("agent/service/maintenance/{id*}", Operation.SET_STATUS, this::maintain),
                put("agent/check/register", Operation.REGISTER, this::registerCheck),
                put("agent/check/deregister/{id*}", Operation.REGISTER, this::deregisterCheck),
                put("catalog/register", Operation.REGISTER, this::registerInCatalog),
                write("catalog/deregister", Operation.DEREGISTER, this::deregisterFromCatalog),
                heartbeat("pass", CheckStatus.PASSING),
                heartbeat("warn", CheckStatus.WARNING),
                heartbeat("fail", CheckStatus.CRITICAL),
                put("agent/check/update/{id*}", Operation.HEARTBEAT, call -> {
                    LenientJson body = BodyFields.CHECK_UPDATE.checked(body(call));
                    return report(
                            call,
                            CheckStatus.parse("Status", body.get("Status").text()),
                            body.get("Output").text());
                }));
    }

    /** Authenticates first, because a handler looks into the index before it calls a service. */
    private Route put(String path, Operation operation, Route.Handler handler) {
        return ConsulDialect.route("PUT", path, operation, call -> {
            services.guard().authenticate(call.context());
            return config.isOwn(ConsulDialect.parameter(call, "dc")) ? handler.run(call) : done(ConsulDialect.NO_PATH);
        });
    }

    /** Responds once this node's reads show the write. The write stands even if they cannot catch up. */
    private Route write(String path, Operation operation, Route.Handler handler) {
        return put(
                path,
                operation,
                call -> handler.run(call).thenCompose(reply -> caughtUp().thenApply(done -> reply)));
    }

    private CompletionStage<Boolean> caughtUp() {
        return mirror.isComplete() ? mirror.catchUp().handle((caughtUp, error) -> error == null) : done(false);
    }

    private static <T> CompletionStage<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }

    private static LenientJson body(HttpCall call) {
        return LenientJson.parse(call.request().body(), BODY_BYTES_MAX);
    }

    private ConsulNode node(HttpCall call) {
        return ConsulNode.of(call, config.trustedProxy());
    }

    /**
     * Finds the instance with an id at the caller's node, or else the only one elsewhere: the caller may be an operator,
     * or may have changed its address.
     */
    private CompletionStage<Optional<ConsulInstance>> find(HttpCall call, Topic id) {
        String node = node(call).name();
        Predicate<ConsulInstance> elsewhere =
                found -> !hasDefaultId(found) || found.instance().id().value().equals(id.name());
        Optional<ConsulInstance> own = index.at(node, id);
        return own.isPresent()
                ? done(own)
                : mirror.catchUp()
                        .thenApply(caughtUp ->
                                index.at(node, id).or(() -> index.only(id).filter(elsewhere)));
    }

    /**
     * A default id is the same on every host, so a host that lacks it must not act on another host's. Consul's is the
     * service's name, and Spring's adds the profiles and the port.
     */
    private static boolean hasDefaultId(ConsulInstance instance) {
        String pattern = Pattern.quote(instance.service()) + "([-:][-:,a-z]*" + instance.port() + ")?";
        return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE)
                .matcher(instance.id())
                .matches();
    }

    // ------------------------------------------------------------ services

    private CompletionStage<HttpReply> register(HttpCall call) {
        boolean replaces = ConsulDialect.flag(call, "replace-existing-checks");
        // Fixed checks stand in for those of an imported service, which now brings its own.
        Predicate<NamedCheck> kept = check -> !replaces && !(check.kind() instanceof NamedCheck.Fixed);
        return register(ConsulRegistration.ofAgent(body(call), node(call)), kept, call)
                .thenApply(grant -> DONE);
    }

    /** Like Consul, keeps the earlier checks that the registration does not mention. */
    private CompletionStage<LeaseGrant> register(
            ConsulRegistration registration, Predicate<NamedCheck> kept, HttpCall call) {
        return writes.inTurn(
                registration.instance().id(),
                () -> caughtUp()
                        .thenCompose(current -> registerMerged(registration, kept, call))
                        .thenCompose(grant -> caughtUp().thenApply(done -> grant)));
    }

    private CompletionStage<LeaseGrant> registerMerged(
            ConsulRegistration registration, Predicate<NamedCheck> kept, HttpCall call) {
        Optional<ConsulInstance> existing = index.get(registration.instance().id());
        List<NamedCheck> earlier = existing.stream()
                .flatMap(known -> NamedChecks.of(known.instance()).all().stream())
                .filter(kept)
                .toList();
        ConsulRegistration merged = registration.with(ConsulRegistration.merged(earlier, registration.checks()));
        RegisterRequest request = merged.request();
        return existing.isEmpty()
                ? services.registry().register(request, call.context())
                : update(existing.get().registration(), request.instance(), request.tags(), call);
    }

    /** Replaces the registration that was read. Its generation detects a write that came in between. */
    private CompletionStage<LeaseGrant> update(
            RegistrationView known, Instance instance, List<Tag> tags, HttpCall call) {
        OptionalLong next = OptionalLong.of(known.generation() + 1);
        return services.registry()
                .update(
                        new RegisterRequest(instance, tags, Optional.empty(), RegisterMode.REPLACE, next, true),
                        call.context());
    }

    private CompletionStage<HttpReply> deregister(HttpCall call) {
        InstanceId own = node(call).instanceId(call.pathVariable());
        return find(call, Topic.serviceId(call.pathVariable()))
                .thenCompose(found ->
                        remove(found.map(instance -> instance.instance().id()).orElse(own), call))
                .thenApply(removed -> DONE);
    }

    /** Maintenance ends with the registration, as in Consul, if the token may end it. An operator's override stays. */
    private CompletionStage<Void> remove(InstanceId id, HttpCall call) {
        boolean maintained = index.get(id)
                .flatMap(instance -> instance.registration().operatorReason())
                .filter(reason -> reason.startsWith(ConsulInstance.MAINTENANCE))
                .isPresent();
        return services.registry()
                .deregister(new LeaseRef(id, 0), call.context())
                .thenCompose(removed -> maintained
                        ? services.registry()
                                .setStatus(id, InstanceStatus.UP, Optional.empty(), call.context())
                                .exceptionally(error -> null)
                        : CompletableFuture.completedFuture(null));
    }

    private CompletionStage<HttpReply> maintain(HttpCall call) {
        if (ConsulDialect.parameter(call, "enable").isEmpty()) {
            throw new InvalidArgument("enable", "missing; must be true or false");
        }
        boolean enable = ConsulDialect.flag(call, "enable");
        String reason = CheckDefinition.or(ConsulDialect.parameter(call, "reason"), "no reason was given");
        return find(call, Topic.serviceId(call.pathVariable()))
                .thenCompose(found -> services.registry()
                        .setStatus(
                                found.orElseThrow(() -> unknownService(call.pathVariable()))
                                        .instance()
                                        .id(),
                                enable ? InstanceStatus.OUT_OF_SERVICE : InstanceStatus.UP,
                                enable ? Optional.of(ConsulInstance.MAINTENANCE + reason) : Optional.empty(),
                                call.context()))
                .thenApply(set -> DONE);
    }

    private static NotFound unknownService(String id) {
        return new NotFound("unknown service ID: " + id);
    }

    // ------------------------------------------------------------ checks

    private Route heartbeat(String verb, CheckStatus status) {
        return put(
                "agent/check/" + verb + "/{id*}",
                Operation.HEARTBEAT,
                call -> report(call, status, ConsulDialect.parameter(call, "note")));
    }

    /**
     * An unknown check is 404, as in current Consul. Clients register again on that status, or on the words of earlier
     * releases, so the message has both.
     */
    private CompletionStage<HttpReply> report(HttpCall call, CheckStatus status, String output) {
        String id = call.pathVariable();
        HttpReply unknown = ConsulDialect.text(
                404, "Unknown check ID \"" + id + "\". CheckID \"" + id + "\" does not have associated TTL");
        return find(call, Topic.checkId(id)).thenCompose(found -> {
            if (found.isEmpty()) {
                return done(unknown);
            }
            boolean changes =
                    found.get().checks().stream().anyMatch(check -> check.id().equals(id) && check.status() != status);
            return checks.report(new CheckKey(found.get().instance().id(), id), status, output, call.context())
                    .thenCompose(reported -> changes ? mirror.catchUp().handle((caughtUp, error) -> DONE) : done(DONE))
                    .exceptionallyCompose(error -> Futures.cause(error) instanceof NotFound
                            ? done(unknown)
                            : CompletableFuture.failedFuture(error));
        });
    }

    private CompletionStage<HttpReply> registerCheck(HttpCall call) {
        LenientJson body = body(call);
        String name = ConsulRegistration.required(body.get("Name"));
        String serviceId = body.get("ServiceID").text();
        if (serviceId.isEmpty()) {
            return done(UnsupportedRoutes.notImplemented("checks of a whole node", "give the check a ServiceID"));
        }
        return find(call, Topic.serviceId(serviceId))
                .thenCompose(found -> {
                    ConsulInstance service =
                            found.filter(ConsulInstance::isConsuls).orElseThrow(() -> unknownService(serviceId));
                    NamedCheck check = CheckDefinition.of(
                            body, name, name, service.instance().host(), node(call));
                    return addChecks(service, new NamedChecks(List.of(check)), call);
                })
                .thenApply(written -> DONE);
    }

    private CompletionStage<HttpReply> deregisterCheck(HttpCall call) {
        String id = call.pathVariable();
        return find(call, Topic.checkId(id))
                .thenCompose(found -> removeCheck(found, id, call))
                .thenApply(written -> DONE);
    }

    private CompletionStage<Void> addChecks(ConsulInstance service, NamedChecks added, HttpCall call) {
        return rewrite(service.instance().id(), known -> ConsulRegistration.merged(known, added), call);
    }

    private CompletionStage<Void> removeCheck(Optional<ConsulInstance> service, String id, HttpCall call) {
        Function<List<NamedCheck>, NamedChecks> without = known -> new NamedChecks(
                known.stream().filter(check -> !check.id().equals(id)).toList());
        return service.filter(ConsulInstance::isConsuls)
                .map(found -> rewrite(found.instance().id(), without, call))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Registers an instance again with other checks. */
    private CompletionStage<Void> rewrite(
            InstanceId id, Function<List<NamedCheck>, NamedChecks> change, HttpCall call) {
        return writes.inTurn(
                id,
                () -> mirror.catchUp()
                        .thenCompose(caughtUp -> {
                            RegistrationView known = index.get(id)
                                    .orElseThrow(() -> unknownService(id.value()))
                                    .registration();
                            Instance changed = change.apply(
                                            NamedChecks.of(known.instance()).all())
                                    .declaredBy(known.instance());
                            return update(known, changed, Tag.parseAll("Tags", known.tags()), call);
                        })
                        .thenCompose(written -> caughtUp().thenAccept(done -> {})));
    }

    // ------------------------------------------------------------ catalog

    private CompletionStage<HttpReply> registerInCatalog(HttpCall call) {
        LenientJson body = BodyFields.CATALOG_REGISTER.checked(body(call));
        if (!config.isOwn(body.get("Datacenter").text())) {
            return done(ConsulDialect.NO_PATH);
        }
        if (!body.get("Service").isAbsent()) {
            return register(
                            ConsulRegistration.ofCatalog(body, ConsulRegistration.nodeOfCatalog(body)),
                            check -> true,
                            call)
                    .thenApply(grant -> TRUE);
        }
        String node = ConsulRegistration.required(body.get("Node"));
        List<LenientJson> listed = CheckDefinition.listedIn(body);
        List<String> ids = listed.stream()
                .map(check -> check.get("ServiceID").text())
                .distinct()
                .toList();
        if (ids.size() != 1 || ids.get(0).isEmpty()) {
            return done(UnsupportedRoutes.notImplemented(
                    "nodes without a service", "send a Service, or the checks of one"));
        }
        return mirror.catchUp()
                .thenCompose(caughtUp -> addChecks(
                        index.at(node, Topic.serviceId(ids.get(0))).orElseThrow(() -> unknownService(ids.get(0))),
                        CheckDefinition.ofCatalog(body, ids.get(0)),
                        call))
                .thenApply(written -> TRUE);
    }

    private CompletionStage<HttpReply> deregisterFromCatalog(HttpCall call) {
        LenientJson body = BodyFields.CATALOG_DEREGISTER.checked(body(call));
        if (!config.isOwn(body.get("Datacenter").text())) {
            return done(ConsulDialect.NO_PATH);
        }
        String node = ConsulRegistration.required(body.get("Node"));
        String serviceId = body.get("ServiceID").text();
        String checkId = body.get("CheckID").text();
        return mirror.catchUp()
                .thenCompose(caughtUp -> {
                    if (serviceId.isEmpty() && !checkId.isEmpty()) {
                        return removeCheck(index.at(node, Topic.checkId(checkId)), checkId, call);
                    }
                    CompletionStage<Void> removed = CompletableFuture.completedFuture(null);
                    for (ConsulInstance each : index.in(Topic.node(node))) {
                        if (serviceId.isEmpty() ? each.isConsuls() : each.id().equals(serviceId)) {
                            removed = removed.thenCompose(
                                    previous -> remove(each.instance().id(), call));
                        }
                    }
                    return removed;
                })
                .thenApply(written -> TRUE);
    }
}
