// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.service.FoundPeers;
import io.tagbahn.server.service.PeersByTag;
import io.tagbahn.server.service.Registered;
import io.tagbahn.server.service.RegistrationsPage;
import io.tagbahn.server.service.RegistrationsService;
import io.tagbahn.server.service.RegistryService;
import io.tagbahn.server.store.Peer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Instances and their leases: registering, finding, looking at, taking out. */
final class InstanceRoutes {

    private static final String INSTANCES = "/v1/instances";
    private static final String INSTANCE = INSTANCES + "/{id}";

    private final RegistryService registry;
    private final RegistrationsService registrations;

    InstanceRoutes(RegistryService registry, RegistrationsService registrations) {
        this.registry = registry;
        this.registrations = registrations;
    }

    List<Route> routes() {
        return List.of(
                new Route(
                        "GET",
                        INSTANCES,
                        Filter.and("service", "tag", "limit", "cursor"),
                        CallKind.LISTING,
                        this::instances),
                new Route("POST", INSTANCES, Set.of(), CallKind.LEASE, this::registerNew),
                new Route("GET", INSTANCE, Set.of(), CallKind.LOOKUP, this::instance),
                new Route("PUT", INSTANCE, Set.of(), CallKind.LEASE, this::register),
                new Route("DELETE", INSTANCE, Set.of("generation"), CallKind.LEASE, this::deregister),
                new Route("PUT", INSTANCE + "/lease", Set.of("generation"), CallKind.LEASE, this::renew),
                new Route("PUT", INSTANCE + "/status", Set.of(), CallKind.LEASE, this::setStatus),
                new Route("POST", "/v1/heartbeats", Set.of(), CallKind.LEASE, this::heartbeat),
                new Route(
                        "GET",
                        "/v1/services/{name}/instances",
                        Filter.and("tag"),
                        CallKind.LOOKUP,
                        this::instancesOfService),
                new Route("GET", "/v1/lookups", Filter.and("tag"), CallKind.LOOKUP, this::lookup),
                new Route("POST", "/v1/lookups", Filter.PARAMETERS, CallKind.LOOKUP, this::lookupOfMany));
    }

    // ------------------------------------------------------------ registering

    private CompletionStage<Reply> register(HttpCall call) {
        return registry.register(request(call, Optional.of(call.name())), call.context())
                .thenApply(grant -> Reply.json(json -> Shapes.grant(json, grant)));
    }

    private CompletionStage<Reply> registerNew(HttpCall call) {
        RegisterRequest request = request(call, Optional.empty());
        Map<String, String> location = Map.of(
                "location",
                INSTANCES + "/" + PercentText.encoded(request.instance().id().value()));
        return registry.register(request, call.context())
                .thenApply(grant -> Reply.of(() -> Json.answer(201, json -> Shapes.grant(json, grant), location)));
    }

    private static RegisterRequest request(HttpCall call, Optional<String> id) {
        call.wantJson();
        return InstanceBody.read(call.request().body(), id);
    }

    private CompletionStage<Reply> deregister(HttpCall call) {
        InstanceId id = id(call);
        LeaseRef lease = new LeaseRef(id, call.number("generation"));
        // Who may not look may take out all the same; what comes of it is then told by that alone.
        // What is not there is taken out all the same, lest a late registration bring it back; it is told that it
        // wasn't.
        return registrations
                .registration(id, call.context())
                .thenApply(there -> true)
                .exceptionally(InstanceRoutes::isThere)
                .thenCompose(there -> registry.deregister(lease, call.context()).thenApply(done -> {
                    if (!there) {
                        throw new NotFound("instance " + id + " is not registered");
                    }
                    return Reply.nothing();
                }));
    }

    private static boolean isThere(Throwable error) {
        Throwable cause = error.getCause() == null ? error : error.getCause();
        if (cause instanceof NotFound || cause instanceof Unauthorized) {
            return cause instanceof Unauthorized;
        }
        if (cause instanceof RuntimeException failure) {
            throw failure;
        }
        throw new IllegalStateException(cause);
    }

    private CompletionStage<Reply> setStatus(HttpCall call) {
        call.wantJson();
        InstanceBody.StatusWord word = InstanceBody.status(call.request().body());
        return registry.setStatus(id(call), word.status(), word.reason(), call.context())
                .thenApply(done -> Reply.nothing());
    }

    // ------------------------------------------------------------ leases

    private CompletionStage<Reply> renew(HttpCall call) {
        InstanceId id = id(call);
        LeaseRef lease = new LeaseRef(id, HttpCall.number("generation", call.needed("generation")));
        return registry.heartbeat(List.of(lease), call.context()).thenCompose(result -> {
            if (!result.unknown().isEmpty()) {
                throw new NotFound("the lease of instance " + id + " is not known: register again");
            }
            return result.superseded().isEmpty()
                    ? CompletableFuture.completedFuture(Reply.nothing())
                    : superseded(lease, call.context());
        });
    }

    /** Who may not look is told no other generation than its own. */
    private CompletionStage<Reply> superseded(LeaseRef lease, CallContext context) {
        return registrations
                .registration(lease.instanceId(), context)
                .handle((there, error) -> error == null ? there.generation() : lease.generation())
                .thenApply(current -> {
                    throw new StaleGeneration(
                            "instance " + lease.instanceId() + " has been registered again by another process",
                            current);
                });
    }

    private CompletionStage<Reply> heartbeat(HttpCall call) {
        call.wantJson();
        return registry.heartbeat(InstanceBody.leases(call.request().body()), call.context())
                .thenApply(result -> Reply.json(json -> Shapes.heartbeat(json, result)));
    }

    // ------------------------------------------------------------ finding

    private CompletionStage<Reply> instances(HttpCall call) {
        Filter filter = Filter.of(call);
        Optional<String> service = call.parameter("service");
        Set<String> tags =
                call.parameters("tag").stream().map(InstanceRoutes::canonical).collect(Collectors.toSet());
        return registrations
                .registrations(call.parameter("cursor"), call.integer("limit"), call.context())
                .thenApply(page -> Reply.json(json -> {
                    json.writeStartObject();
                    Shapes.list(json, "instances", kept(page, filter, service, tags), Shapes::registered);
                    Shapes.optional(json, "nextCursor", page.nextCursor());
                    json.writeBooleanField("degraded", page.degraded());
                    json.writeEndObject();
                }));
    }

    private static String canonical(String tag) {
        try {
            return Tag.parse(tag).spelling();
        } catch (InvalidArgument e) {
            throw e.at("tag");
        }
    }

    private static List<Registered> kept(
            RegistrationsPage page, Filter filter, Optional<String> service, Set<String> tags) {
        List<Registered> kept = new ArrayList<>();
        for (Registered each : page.registrations()) {
            String name = each.instance().serviceName().value();
            if (filter.lets(each.instance(), each.status())
                    && (service.isEmpty() || service.get().equals(name))
                    && (tags.isEmpty() || each.tags().containsAll(tags))) {
                kept.add(each);
            }
        }
        return filter.ordered(kept, Registered::instance);
    }

    private CompletionStage<Reply> instance(HttpCall call) {
        return registrations
                .registration(id(call), call.context())
                .thenApply(found -> Reply.json(json -> Shapes.registered(json, found)));
    }

    private CompletionStage<Reply> instancesOfService(HttpCall call) {
        Filter filter = Filter.of(call);
        List<String> tags = call.parameters("tag");
        CompletionStage<FoundPeers> found = registry.discover(call.name(), call.context());
        if (!tags.isEmpty()) {
            found = found.thenCompose(peers -> registry.tagDiscover(tags, call.context())
                    .exceptionally(Problems.whereNoPeers(new PeersByTag(Map.of(), false)))
                    .thenApply(tagged -> intersection(peers, tagged, tags)));
        }
        return found.thenApply(peers -> Reply.json(json -> {
            json.writeStartObject();
            json.writeStringField("service", call.name());
            Shapes.peers(json, "instances", filter.of(peers.peers()));
            json.writeBooleanField("degraded", peers.degraded());
            json.writeEndObject();
        }));
    }

    /** Those of the service that carry each of the tags. */
    private static FoundPeers intersection(FoundPeers of, PeersByTag tagged, List<String> tags) {
        List<Peer> left = new ArrayList<>(of.peers());
        for (String tag : tags) {
            Set<InstanceId> carrying = new HashSet<>();
            tagged.peers()
                    .getOrDefault(tag, List.of())
                    .forEach(peer -> carrying.add(peer.instance().id()));
            left.removeIf(peer -> !carrying.contains(peer.instance().id()));
        }
        return new FoundPeers(left, of.degraded() || tagged.degraded());
    }

    private CompletionStage<Reply> lookup(HttpCall call) {
        if (call.parameters("tag").isEmpty()) {
            throw new InvalidArgument("tag", "missing");
        }
        return lookup(call, call.parameters("tag"));
    }

    private CompletionStage<Reply> lookupOfMany(HttpCall call) {
        call.wantJson();
        return lookup(call, InstanceBody.tags(call.request().body()));
    }

    private CompletionStage<Reply> lookup(HttpCall call, List<String> tags) {
        Filter filter = Filter.of(call);
        return registry.tagDiscover(tags, call.context())
                .thenApply(found -> Reply.json(json -> {
                    Map<String, List<Peer>> kept = new LinkedHashMap<>();
                    found.peers().forEach((tag, peers) -> kept.put(tag, filter.of(peers)));
                    json.writeStartObject();
                    Shapes.byTag(json, kept);
                    json.writeBooleanField("degraded", found.degraded());
                    json.writeEndObject();
                }));
    }

    private static InstanceId id(HttpCall call) {
        return new InstanceId(call.name());
    }
}
