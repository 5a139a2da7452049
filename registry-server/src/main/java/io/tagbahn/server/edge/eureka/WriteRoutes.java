// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.ReservedKeys;
import io.tagbahn.server.edge.InstanceWrites;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.DeniedRegistrations;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.LenientJson;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.gateway.DenialLog;
import io.tagbahn.server.service.gateway.Mirrored;
import io.tagbahn.server.service.gateway.RequestGuard.Write;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Registration, heartbeats, cancellation, status overrides and metadata. The services authorize each write. */
record WriteRoutes(Services services, Mirrored<EurekaIndexes> indexes, WarmUp warmUp, InstanceWrites writes) {

    private static final int BODY_BYTES_MAX = 256 << 10;

    private static final String INSTANCE = "apps/{app}/{id}";
    private static final CompletionStage<Void> NOTHING = CompletableFuture.completedStage(null);

    List<Route> routes() {
        return Stream.of(
                        write("POST", "apps/{app}", Operation.REGISTER, 204, this::register),
                        route("PUT", INSTANCE, Operation.HEARTBEAT, 200, this::heartbeat),
                        write("DELETE", INSTANCE, Operation.DEREGISTER, 200, this::cancel),
                        write("PUT", INSTANCE + "/status", Operation.SET_STATUS, 200, this::override),
                        write("DELETE", INSTANCE + "/status", Operation.SET_STATUS, 200, this::clearOverride),
                        write("PUT", INSTANCE + "/metadata", Operation.REGISTER, 200, this::addMetadata))
                .map(route -> DeniedRegistrations.reported(route, this::logDenial))
                .toList();
    }

    private void logDenial(Operation operation, HttpCall call, Unauthorized denial) {
        DenialLog log = services.guard().denialLog();
        if (operation == Operation.HEARTBEAT) {
            log.recordHeartbeat(usualId(call).stream().toList(), call.context(), denial);
        } else {
            log.record("register", Map.of("path", call.request().path()), call.context(), denial);
        }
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
            services.guard().checkNamespace(call.context());
            return run.apply(call).thenApply(written -> done).exceptionallyCompose(error -> {
                if (Futures.cause(error) instanceof NotFound) {
                    // Otherwise the choice between 403 and 404 would tell any token which instances exist.
                    services.guard()
                            .checkWrite(
                                    call.context(),
                                    writeOf(operation),
                                    EurekaRegistration.lowerCase(call.pathVariable()));
                }
                return CompletableFuture.failedFuture(error);
            });
        });
    }

    private static Optional<InstanceId> usualId(HttpCall call) {
        String service = EurekaRegistration.lowerCase(call.pathVariable());
        try {
            return Optional.of(
                    new InstanceId(EurekaIds.usual(service, call.pathVariables().get(1))));
        } catch (InvalidArgument e) {
            return Optional.empty(); // no instance has such an id
        }
    }

    private static Write writeOf(Operation operation) {
        return switch (operation) {
            case DEREGISTER -> Write.DEREGISTER;
            case SET_STATUS -> Write.SET_STATUS;
            default -> Write.REGISTER;
        };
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
                        .thenCompose(written -> indexes.bestEffort())
                        .thenAccept(shown -> {}));
    }

    private Mirrored<EurekaIndex> index(HttpCall call) {
        return indexes.map(all -> all.of(services.guard().namespace(call.context())));
    }

    private static Optional<EurekaInstance> find(EurekaIndex index, HttpCall call) {
        return index.find(call.pathVariable(), call.pathVariables().get(1));
    }

    private CompletionStage<EurekaInstance> current(HttpCall call) {
        return index(call).current().thenApply(index -> find(index, call).orElseThrow(WriteRoutes::unknown));
    }

    /** Runs a change on the instance's current state, and again if its generation shows that it was not current. */
    private CompletionStage<Void> change(HttpCall call, Function<EurekaInstance, CompletionStage<Void>> change) {
        return current(call)
                .thenCompose(known -> writes.inTurn(
                        known.instance().namespace(),
                        known.instance().id(),
                        () -> current(call).thenCompose(change)));
    }

    private static NotFound unknown() {
        return new NotFound("unknown instance; register again");
    }

    // ------------------------------------------------------------ leases

    private CompletionStage<Void> register(HttpCall call) {
        LenientJson json = body(call).get("instance");
        EurekaRegistration registration = EurekaRegistration.of(json);
        Instance instance = registration.instance();
        if (!instance.serviceName().value().equals(EurekaRegistration.lowerCase(call.pathVariable()))) {
            throw new InvalidArgument("instance.app", "must be the application in the path");
        }
        // Before any lookup, so that a denial is the same whether or not the instance exists.
        services.guard()
                .checkWrite(
                        call.context(), Write.REGISTER, instance.serviceName().value());
        EurekaStatus override =
                EurekaStatus.reported(json.get(EurekaXml.OVERRIDDEN_STATUS).text());
        Function<EurekaIndex, Optional<EurekaInstance>> earlier =
                index -> index.find(call.pathVariable(), EurekaIds.of(instance)).filter(EurekaInstance::isEurekas);
        Mirrored<EurekaIndex> mirrored = index(call);
        CompletionStage<EurekaIndex> consulted =
                earlier.apply(mirrored.lastKnown()).isPresent()
                        ? CompletableFuture.completedStage(mirrored.lastKnown())
                        : mirrored.bestEffort();
        return consulted.thenCompose(index -> {
            Optional<EurekaInstance> known = earlier.apply(index);
            InstanceId id = known.map(found -> found.instance().id()).orElseGet(() -> freeId(index, instance));
            boolean isOverridden = known.flatMap(EurekaInstance::override).isPresent();
            // A registration that a newer one has overtaken only renews the lease.
            return known.filter(found -> found.isRenewable() && found.isNewerThan(instance))
                    .map(newer -> renew(newer, call))
                    .orElse(CompletableFuture.completedStage(false))
                    .thenCompose(renewed -> renewed
                            ? NOTHING
                            : register(
                                    registration.with(instance.withId(id)),
                                    isOverridden ? EurekaStatus.UNKNOWN : override,
                                    call));
        });
    }

    /** Returns an id for a new instance that does not belong to an instance of another service. */
    private static InstanceId freeId(EurekaIndex index, Instance instance) {
        boolean isTaken = index.get(instance.id())
                .filter(holder -> !holder.instance().serviceName().equals(instance.serviceName()))
                .isPresent();
        return isTaken
                ? new InstanceId(EurekaIds.fallback(instance.serviceName().value(), EurekaIds.of(instance)))
                : instance.id();
    }

    /** @param override the override that the registration asks for; UNKNOWN and UP ask for none */
    private CompletionStage<Void> register(EurekaRegistration registration, EurekaStatus override, HttpCall call) {
        RegisterRequest request = registration.request();
        if (override == EurekaStatus.UNKNOWN || override == EurekaStatus.UP) {
            return endPreviousOverride(request, call).thenCompose(ended -> register(request, call));
        }
        Instance instance = registration.instance();
        services.guard()
                .checkWrite(
                        call.context(), Write.SET_STATUS, instance.serviceName().value());
        // Only a registered instance can get an override, and it must not be up in the meantime.
        return register(
                        registration
                                .with(EurekaRegistration.withStatus(instance, override))
                                .request(),
                        call)
                .thenCompose(registered -> services.registry()
                        .setStatus(instance.id(), override.toNative(), override.reason(), call.context()))
                .thenCompose(set -> register(request, call));
    }

    /**
     * As in Eureka, an override that was set through this API ends with its instance's lease. A lease that a restart has lost
     * has not ended. An override that was meant for another service with the same id ends too.
     */
    private CompletionStage<Void> endPreviousOverride(RegisterRequest request, HttpCall call) {
        Predicate<String> hasEnded =
                reason -> !warmUp.isWaiting() && EurekaStatus.ofReason(reason).isPresent();
        return services.registry().endOverrideOfPredecessor(request, hasEnded, call.context());
    }

    private CompletionStage<Void> register(RegisterRequest request, HttpCall call) {
        return services.registry()
                .register(request, ReservedKeys.EUREKA, call.context())
                .thenAccept(grant -> {});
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
        Mirrored<EurekaIndex> mirrored = index(call);
        return renew(mirrored.lastKnown(), call, lastDirty)
                .thenCompose(renewed -> renewed
                        ? CompletableFuture.completedStage(true)
                        : mirrored.current().thenCompose(index -> renew(index, call, lastDirty)))
                .thenAccept(renewed -> {
                    if (!renewed) {
                        throw unknown();
                    }
                });
    }

    private CompletionStage<Boolean> renew(EurekaIndex index, HttpCall call, long lastDirty) {
        return find(index, call)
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
                known -> status == EurekaStatus.UP
                        ? clearAndSet(known, status, call)
                        : setOverride(known, status, call));
    }

    /** Without a value the status is UNKNOWN, until the next heartbeat makes the client register its own again. */
    private CompletionStage<Void> clearOverride(HttpCall call) {
        Optional<EurekaStatus> value = call.nonEmpty("value").map(text -> EurekaStatus.parse("value", text));
        return change(call, known -> {
            if (known.override().isPresent() && value.isPresent()) {
                return clearAndSet(known, value.get(), call);
            }
            boolean resets = known.override().isPresent() && known.isRenewable();
            return setOverride(known, EurekaStatus.UP, call)
                    .thenCompose(cleared -> resets
                            ? setOwnStatus(known, EurekaStatus.UNKNOWN, call)
                                    // For a token that may only operate, the instance's own status applies at once.
                                    .exceptionallyCompose(error -> Futures.cause(error) instanceof Unauthorized
                                            ? NOTHING
                                            : CompletableFuture.failedFuture(error))
                            : NOTHING);
        });
    }

    /** Clears the override and sets the instance's own status. Both writes are authorized before either is made. */
    private CompletionStage<Void> clearAndSet(EurekaInstance known, EurekaStatus status, HttpCall call) {
        if (known.ownStatus() == status || (!known.isEurekas() && status == EurekaStatus.UP)) {
            return setOverride(known, EurekaStatus.UP, call);
        }
        services.guard().checkWrite(call.context(), Write.SET_STATUS, known.registration());
        if (!known.isEurekas()) {
            throw new InvalidArgument(
                    "value", "the instance registered through another API and reports its own status; omit the value");
        }
        services.guard().checkWrite(call.context(), Write.REGISTER, known.registration());
        // In this order, so that the instance is never up unless that was asked for.
        return setOwnStatus(known, status, call).thenCompose(set -> setOverride(known, EurekaStatus.UP, call));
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
        call.request().parameters().keySet().forEach(key -> added.put(key, call.required(key)));
        return change(call, known -> {
            services.guard().checkWrite(call.context(), Write.REGISTER, known.registration());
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
                        ReservedKeys.EUREKA,
                        call.context())
                .thenAccept(grant -> {});
    }
}
