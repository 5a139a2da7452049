// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Tag;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.DiscoveryQuery;
import io.tagbahn.thrift.DiscoveryResult;
import io.tagbahn.thrift.ServiceNamesQuery;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.TagDiscoveryResult;
import io.tagbahn.wire.WireDiscovery;
import io.tagbahn.wire.WireInstance;
import java.net.Inet4Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;

/**
 * The endpoints of the service {@code hyperbahn}, on top of the registry: Hyperbahn's own, and {@code tagDiscover} and
 * {@code serviceNames} from the thesis. Called on the event loop; responses are encoded on the registry client's thread.
 */
final class HyperbahnEndpoints {

    static final String SERVICE = "hyperbahn";
    static final String JSON = "json";
    static final String THRIFT = "thrift";

    /** Limits the calls that wait for the registry, including those whose ttl has ended: 4,096 small ones. */
    private static final int PENDING_BYTES_MAX = 16 << 20;

    private static final int CALL_BYTES = 4 << 10;
    private static final int LISTING_BYTES = 1 << 20;

    private final RegistryClient registry;
    private final Advertisements advertisements;
    private final TChannelConfig config;
    private final Semaphore pendingBytes = new Semaphore(PENDING_BYTES_MAX);

    HyperbahnEndpoints(RegistryClient registry, Advertisements advertisements, TChannelConfig config) {
        this.registry = registry;
        this.advertisements = advertisements;
        this.config = config;
    }

    /** Runs an endpoint. The stage fails with a {@link RegistryException}. */
    CompletionStage<Reply> call(Connection caller, String scheme, String endpoint, byte[] body) {
        int cost = body.length + (endpoint.endsWith("serviceNames") ? LISTING_BYTES : CALL_BYTES);
        if (!pendingBytes.tryAcquire(cost)) {
            return CompletableFuture.failedFuture(new Overloaded(
                    "too many calls are waiting for the registry", Signal.TRY_ELSEWHERE, Optional.empty()));
        }
        return CompletableFuture.completedFuture(body)
                .thenCompose(request -> dispatch(caller, scheme, endpoint, request))
                .whenComplete((reply, error) -> pendingBytes.release(cost));
    }

    private CompletionStage<Reply> dispatch(Connection caller, String scheme, String endpoint, byte[] body) {
        return switch (scheme + " " + endpoint) {
            case JSON + " ad" -> update(caller, body, advertisements::advertise);
            case JSON + " unad" -> update(caller, body, (instance, tags) -> advertisements.withdraw(instance));
            case JSON + " serviceNames" -> registry.allNamesAsync().thenApply(page -> JsonBodies.names(page.names()));
            case THRIFT + " Meta::health" -> CompletableFuture.completedFuture(ThriftBodies.healthy());
            case THRIFT + " Hyperbahn::discover" -> discover(ThriftBodies.query(body, new DiscoveryQuery()));
            case THRIFT + " Hyperbahn::tagDiscover" -> tagDiscover(ThriftBodies.query(body, new TagDiscoveryQuery()));
            case THRIFT + " Hyperbahn::serviceNames" -> serviceNames(ThriftBodies.query(body, new ServiceNamesQuery()));
            default ->
                throw new InvalidArgument(
                        "arg1",
                        "hyperbahn has no " + scheme + " endpoint '" + endpoint
                                + "'; use ad, unad or serviceNames (json),"
                                + " or Meta::health, Hyperbahn::discover, Hyperbahn::tagDiscover or"
                                + " Hyperbahn::serviceNames (thrift)");
        };
    }

    private CompletionStage<Reply> update(
            Connection caller, byte[] body, BiFunction<Instance, List<Tag>, CompletableFuture<Void>> write) {
        List<JsonBodies.Service> services = JsonBodies.services(body);
        HostPort address = config.advertisable(caller.hostPort(), caller.source());
        CompletableFuture<?>[] writes = services.stream()
                .map(service -> write.apply(TChannelInstances.of(service.name(), address), service.tags()))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(writes).thenApply(done -> JsonBodies.advertised());
    }

    private CompletionStage<Reply> discover(DiscoveryQuery query) {
        String name = Objects.requireNonNullElse(query.getServiceName(), "");
        try {
            Tag.parse(name);
        } catch (InvalidArgument e) {
            var invalid = new io.tagbahn.thrift.InvalidServiceName("invalid service name: " + e.reason(), name);
            return CompletableFuture.completedFuture(
                    ThriftBodies.exception(new Discovery.discover_result().setInvalidServiceName(invalid)));
        }
        return peers(List.of(name))
                .thenApply(peers -> peers.isEmpty()
                        ? ThriftBodies.exception(new Discovery.discover_result().setNoPeersAvailable(noPeers(name)))
                        : ThriftBodies.success(
                                new Discovery.discover_result().setSuccess(new DiscoveryResult(peers.get(name)))));
    }

    private CompletionStage<Reply> tagDiscover(TagDiscoveryQuery query) {
        List<String> tags = query.getServiceTags();
        if (tags == null || tags.isEmpty()) {
            throw new InvalidArgument("query.serviceTags", "must have at least one tag");
        }
        return peers(tags)
                .thenApply(peers -> peers.isEmpty()
                        ? ThriftBodies.exception(
                                new Discovery.tagDiscover_result().setNoPeersAvailable(noPeers(tags.get(0))))
                        : ThriftBodies.success(
                                new Discovery.tagDiscover_result().setSuccess(new TagDiscoveryResult(peers))));
    }

    /** Looks tags up, and omits those without an instance that a stock client can call. */
    private CompletionStage<Map<String, List<ServicePeer>>> peers(List<String> tags) {
        return registry.tagDiscoverAsync(tags)
                .thenApply(found -> {
                    Map<String, List<ServicePeer>> peers = new HashMap<>();
                    found.instances()
                            .forEach((tag, instances) -> peers.put(
                                    tag,
                                    instances.stream()
                                            .filter(HyperbahnEndpoints::isCallable)
                                            .map(each -> WireInstance.toPeer(each)
                                                    .setPort(TChannelInstances.address(each)
                                                            .port()))
                                            .toList()));
                    peers.values().removeIf(List::isEmpty);
                    return peers;
                })
                .exceptionallyCompose(error -> Futures.cause(error) instanceof NoPeersAvailable
                        ? CompletableFuture.completedFuture(Map.of())
                        : CompletableFuture.failedFuture(error));
    }

    /** Hyperbahn's IDL has IPv4 addresses only, and no weights. */
    private static boolean isCallable(Instance instance) {
        return instance.host().address().filter(Inet4Address.class::isInstance).isPresent()
                && instance.canTakeCalls()
                && TChannelInstances.speaks(instance);
    }

    private static io.tagbahn.thrift.NoPeersAvailable noPeers(String name) {
        return new io.tagbahn.thrift.NoPeersAvailable("no peer available for " + name, name);
    }

    private CompletionStage<Reply> serviceNames(ServiceNamesQuery query) {
        OptionalInt limit = query.isSetLimit() ? OptionalInt.of(query.getLimit()) : OptionalInt.empty();
        return registry.serviceNamesAsync(
                        Optional.ofNullable(query.getPrefix()), limit, Optional.ofNullable(query.getCursor()))
                .thenApply(page -> ThriftBodies.success(
                        new Discovery.serviceNames_result().setSuccess(WireDiscovery.toWire(page))));
    }
}
