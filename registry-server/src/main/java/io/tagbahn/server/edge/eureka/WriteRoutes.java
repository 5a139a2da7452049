// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.edge.InstanceWrites;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.RegistrationView;
import io.tagbahn.server.service.RegistryMirror;
import io.tagbahn.server.service.Services;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Registration, heartbeats, cancellation, status overrides and metadata. The services authorize each write. */
record WriteRoutes(Services services, RegistryMirror mirror, EurekaIndex index, InstanceWrites writes) {

    private static final int BODY_BYTES_MAX = 256 << 10;

    private static final String INSTANCE = "apps/{app}/{id}";
    private static final CompletionStage<Void> NOTHING = CompletableFuture.completedStage(null);

    List<Route> routes() {
        return List.of(
                write("POST", "apps/{app}", Operation.REGISTER, 204, this::register),
                route("PUT", INSTANCE, Operation.HEARTBEAT, 200, this::heartbeat),
                write("DELETE", INSTANCE, Operation.DEREGISTER, 200, this::cancel),
                write("PUT", INSTANCE + "/status", Operation.SET_STATUS, 200, this::override),
                write("DELETE", INSTANCE + "/status", Operation.SET_STATUS, 200, this::clearOverride),
                write("PUT", INSTANCE + "/metadata", Operation.REGISTER, 200, this::addMetadata));
    }

    /** Authenticates first, because a handler looks into the index before it calls a service. */
    private Route route(
            String method,
            String path,
            Operation operation,
            int status,
            Function<HttpCall, CompletionStage<Void>> run) {
        HttpReply done = HttpReply.of(() -> EurekaDialect.empty(status));
        return EurekaDialect.route(method, path, operation, call -> {
            services.guard().authenticate(call.context());
            return run.apply(call).thenApply(written -> done);
        });
    }

    /** Responds once this node's reads show the write. The write stands even if they cannot catch up. */
    private Route write(
            String method,
            String path,
            Operation operation,
            int status,
            Function<HttpCall, CompletionStage<Void>> run) {
        return route(
                method,
                path,
                operation,
                status,
                call -> run.apply(call)
                        .thenCompose(written ->
                                mirror.isComplete() ? mirror.catchUp().exceptionally(e -> null) : NOTHING));
    }

    private Optional<EurekaInstance> find(HttpCall call) {
        return index.find(call.pathVariable(), call.pathVariables().get(1));
    }

    private CompletionStage<EurekaInstance> current(HttpCall call) {
        return mirror.catchUp().thenApply(caughtUp -> find(call).orElseThrow(WriteRoutes::unknown));
    }

    /** Runs a change on the instance's current state, and again if its generation shows that it was not current. */
    private CompletionStage<Void> change(HttpCall call, Function<EurekaInstance, CompletionStage<Void>> change) {
        return current(call)
                .thenCompose(known ->
                        writes.inTurn(known.instance().id(), () -> current(call).thenCompose(change)));
    }

    private static NotFound unknown() {
        return new NotFound("unknown instance; register again");
    }

    // ------------------------------------------------------------ leases

    private CompletionStage<Void> register(HttpCall call) {
        EurekaRegistration registration = EurekaRegistration.of(body(call).get("instance"));
        Instance instance = registration.instance();
        if (!instance.serviceName().value().equals(EurekaRegistration.lowerCase(call.pathVariable()))) {
            throw new InvalidArgument("instance.app", "must be the application in the path");
        }
        // A registration that a newer one has overtaken only renews the lease.
        return index.get(instance.id())
                .filter(known -> known.isRenewable() && known.isNewerThan(instance))
                .map(newer -> renew(newer, call))
                .orElse(CompletableFuture.completedStage(false))
                .thenCompose(renewed -> renewed ? NOTHING : register(registration.request(), call));
    }

    private CompletionStage<Void> register(RegisterRequest request, HttpCall call) {
        return services.registry().register(request, call.context()).thenAccept(grant -> {});
    }

    /** Requires a media type that a web page cannot post to another origin unasked. */
    private static LenientJson body(HttpCall call) {
        ByteBuffer body = call.request().body();
        if (body.remaining() > BODY_BYTES_MAX) {
            throw new InvalidArgument(
                    "body", "must have at most " + BODY_BYTES_MAX + " bytes, got " + body.remaining());
        }
        if (List.of("application/xml", "text/xml").contains(call.contentType())) {
            return EurekaXml.read(body);
        }
        call.requireJson();
        return LenientJson.parse(body, BODY_BYTES_MAX);
    }

    /** A 404 makes the client register again. It is sent only on current data, so that a lagging node causes no write. */
    private CompletionStage<Void> heartbeat(HttpCall call) {
        long lastDirty = call.nonEmpty("lastDirtyTimestamp").isPresent() ? call.number("lastDirtyTimestamp") : 0;
        return renew(call, lastDirty)
                .thenCompose(renewed -> renewed
                        ? CompletableFuture.completedStage(true)
                        : mirror.catchUp().thenCompose(caughtUp -> renew(call, lastDirty)))
                .thenAccept(renewed -> {
                    if (!renewed) {
                        throw unknown();
                    }
                });
    }

    private CompletionStage<Boolean> renew(HttpCall call, long lastDirty) {
        return find(call)
                .filter(known -> known.isRenewable()
                        && !known.isOlderThan(lastDirty)
                        && known.ownStatus() != EurekaStatus.UNKNOWN)
                .map(known -> renew(known, call))
                .orElse(CompletableFuture.completedStage(false));
    }

    private CompletionStage<Boolean> renew(EurekaInstance known, HttpCall call) {
        LeaseRef lease =
                new LeaseRef(known.instance().id(), known.registration().generation());
        return services.registry()
                .heartbeat(List.of(lease), call.context())
                .thenApply(result ->
                        result.unknown().isEmpty() && result.superseded().isEmpty());
    }

    /** As in Eureka, an override that was set through this API ends too, if the token may end it. */
    private CompletionStage<Void> cancel(HttpCall call) {
        return change(call, known -> {
            // Without a generation the call is audited as an operator's, which it is for another API's instance.
            long generation = known.isRenewable() ? known.registration().generation() : 0;
            return services.registry()
                    .deregister(new LeaseRef(known.instance().id(), generation), call.context())
                    .thenCompose(removed -> known.eurekaOverride().isPresent()
                            ? setOverride(known, EurekaStatus.UP, call).exceptionally(error -> null)
                            : NOTHING);
        });
    }

    // ------------------------------------------------------------ status and metadata

    /** An override can only take an instance out of service. So UP clears it, and sets the instance's own status. */
    private CompletionStage<Void> override(HttpCall call) {
        EurekaStatus status = EurekaStatus.parse("value", call.required("value"));
        return change(
                call,
                known -> setOverride(known, status, call)
                        .thenCompose(set -> status == EurekaStatus.UP ? setOwnStatus(known, status, call) : NOTHING));
    }

    /** Without a value the status is UNKNOWN, until the next heartbeat makes the client register its own again. */
    private CompletionStage<Void> clearOverride(HttpCall call) {
        Optional<EurekaStatus> value = call.nonEmpty("value").map(text -> EurekaStatus.parse("value", text));
        return change(call, known -> {
            boolean sets = known.override().isPresent() && (value.isPresent() || known.isRenewable());
            return setOverride(known, EurekaStatus.UP, call)
                    .thenCompose(cleared -> sets
                            ? setOwnStatus(known, value.orElse(EurekaStatus.UNKNOWN), call)
                                    // For a token that may only operate, the instance's own status applies at once.
                                    .exceptionallyCompose(
                                            error -> value.isEmpty() && Futures.cause(error) instanceof Unauthorized
                                                    ? NOTHING
                                                    : CompletableFuture.failedFuture(error))
                            : NOTHING);
        });
    }

    private CompletionStage<Void> setOverride(EurekaInstance known, EurekaStatus status, HttpCall call) {
        return services.registry().setStatus(known.instance().id(), status.toNative(), status.reason(), call.context());
    }

    private CompletionStage<Void> setOwnStatus(EurekaInstance known, EurekaStatus status, HttpCall call) {
        return known.isEurekas() && known.ownStatus() != status
                ? rewrite(known, EurekaRegistration.withStatus(known.instance(), status), call)
                : NOTHING;
    }

    private CompletionStage<Void> addMetadata(HttpCall call) {
        Map<String, String> added = new HashMap<>();
        call.request().parameters().forEach((key, values) -> added.put(key, values.get(0)));
        return change(call, known -> {
            if (!known.isEurekas()) {
                // A new generation would take the lease from the process that holds it.
                throw new InvalidArgument(
                        "id", "the instance registered through another API; change its metadata there");
            }
            return rewrite(known, EurekaRegistration.withMetadata(known.instance(), added), call);
        });
    }

    /** Registers an instance again. The generation detects a write that came in between. */
    private CompletionStage<Void> rewrite(EurekaInstance known, Instance changed, HttpCall call) {
        RegistrationView view = known.registration();
        return services.registry()
                .update(
                        new RegisterRequest(
                                changed,
                                Tag.parseAll("tags", view.tags()),
                                view.persistent() ? Optional.empty() : Optional.of(view.lease()),
                                RegisterMode.REPLACE,
                                OptionalLong.of(view.generation() + 1),
                                view.persistent()),
                        call.context())
                .thenAccept(grant -> {});
    }
}
