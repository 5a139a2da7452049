// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Tag;
import io.tagbahn.server.access.ReservedKeys;
import io.tagbahn.server.edge.InstanceWrites;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.service.gateway.Mirrored;
import io.tagbahn.server.service.gateway.RegistryMirror;
import io.tagbahn.server.service.registration.RegistryService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Changes registrations on behalf of one request to Consul's API. */
final class ConsulWriter {

    /** Load balancers take a check with such an id to speak for its whole node, or for another service. */
    private static final Pattern BUILT_IN_CHECK =
            Pattern.compile("serfHealth$|_node_maintenance$|_service_maintenance:");

    private final RegistryService registry;
    private final Namespace namespace;
    private final InstanceWrites writes;
    private final CallContext context;
    private final boolean isLimited;
    private final Mirrored<ConsulIds> mirrored;

    /** @throws io.tagbahn.model.Unauthorized if the request's token is invalid */
    ConsulWriter(
            RegistryService registry,
            RegistryMirror mirror,
            Mirrored<ConsulCatalog> catalog,
            Namespace namespace,
            InstanceWrites writes,
            CallContext context) {
        this.registry = registry;
        this.namespace = namespace;
        this.writes = writes;
        this.context = context;
        var limits = mirror.writeLimits(context);
        this.isLimited = limits.isPresent();
        this.mirrored = catalog.map(all -> new ConsulIds(
                all.index(namespace),
                instance -> limits.map(within -> within.covers().test(instance.registration()))
                        .orElse(true)));
    }

    /** Returns the instances of the request's namespace, as the caller's ids name them. */
    Mirrored<ConsulIds> ids() {
        return mirrored;
    }

    /** Completes once this node's reads show the earlier writes, or at once if they cannot catch up. */
    CompletionStage<Void> caughtUp() {
        return mirrored.bestEffort().thenAccept(ids -> {});
    }

    /**
     * Returns the description of a node that the caller may take over instead of sending its own.
     *
     * @param hasOwn whether the request describes the node too; a limited token's word then does not replace it
     */
    CompletionStage<Optional<ConsulNode>> knownNode(String name, boolean hasOwn) {
        return mirrored.current()
                .thenApply(ids -> ids.index().in(Topic.node(name)).stream()
                        .filter(instance -> instance.isConsuls() && (isLimited || !hasOwn || !instance.isLimited()))
                        .filter(ids.isOwn())
                        .min(NodeClaim.STRONGEST_FIRST)
                        .map(ConsulInstance::node));
    }

    /**
     * Registers a service. If a caller at another address has registered the same id, address and port, that instance
     * moves to the new node and keeps its instance id, its checks' results and its maintenance.
     *
     * @param kept selects, among the earlier checks that the registration does not mention, those that stay
     */
    CompletionStage<Void> register(ConsulRegistration registration, Predicate<NamedCheck> kept) {
        return writes.inTurn(
                namespace,
                registration.instance().id(),
                () -> mirrored.bestEffort()
                        .thenCompose(ids -> replace(ids, registration, kept))
                        .thenCompose(written -> caughtUp()));
    }

    private CompletionStage<Void> replace(ConsulIds ids, ConsulRegistration registration, Predicate<NamedCheck> kept) {
        ConsulIndex index = ids.index();
        ConsulNode node = registration.node();
        Instance sent = registration.instance();
        List<ConsulInstance> here = ids.at(node.name(), Topic.serviceId(registration.serviceId()));
        List<ConsulInstance> same = here.stream()
                .filter(known -> known.instance().serviceName().equals(sent.serviceName()))
                .toList();
        List<ConsulInstance> copies = node.isNamedAfterAddress()
                ? ids.copies(registration.serviceId(), sent, node.name()).toList()
                : List.of();
        InstanceId id = Stream.concat(same.stream(), copies.stream())
                .map(known -> known.instance().id())
                .findFirst()
                .orElseGet(() -> ids.allocate(registration));
        List<InstanceId> superseded = Stream.concat((same.isEmpty() ? here : same).stream(), copies.stream())
                .map(known -> known.instance().id())
                .filter(other -> !other.equals(id))
                .toList();

        Optional<ConsulInstance> existing = index.get(id);
        Optional<ConsulInstance> predecessor = existing.filter(known -> known.isPredecessorOf(sent));
        List<NamedCheck> earlier = predecessor.stream()
                .flatMap(known -> NamedChecks.of(known.instance()).all().stream())
                .filter(kept)
                .toList();
        Instance instance = sent.withId(id);
        if (isLimited) {
            NodeClaim claim = NodeClaim.of(
                    node,
                    index.in(Topic.node(node.name())),
                    predecessor.filter(known -> known.isAt(node.name())).map(ConsulInstance::nodeClaim),
                    ids.isOwn());
            instance = with(instance, ConsulRegistration.NODE_CLAIM, Optional.of(claim.text()));
        }
        return write(
                        ids,
                        existing,
                        instance,
                        registration.tags(),
                        ConsulRegistration.merged(earlier, registration.checks()))
                .thenCompose(grant -> remove(superseded));
    }

    /** Registers an instance again with other checks. */
    CompletionStage<Void> changeChecks(ConsulInstance service, Function<List<NamedCheck>, NamedChecks> change) {
        InstanceId id = service.instance().id();
        return writes.inTurn(
                namespace,
                id,
                () -> mirrored.current()
                        .thenCompose(ids -> {
                            ConsulInstance known = ids.index().get(id).orElseThrow(() -> unknownService(service.id()));
                            return write(
                                    ids,
                                    Optional.of(known),
                                    known.instance(),
                                    Tag.parseAll("Tags", known.registration().tags()),
                                    change.apply(
                                            NamedChecks.of(known.instance()).all()));
                        })
                        .thenCompose(written -> caughtUp()));
    }

    /** Writes a registration. The generation of the one that was read detects a write that came in between. */
    private CompletionStage<LeaseGrant> write(
            ConsulIds ids, Optional<ConsulInstance> read, Instance instance, List<Tag> tags, NamedChecks checks) {
        Instance complete = checks.declaredBy(instance);
        if (isLimited) {
            refuseBuiltInIds(
                    checks, read.map(known -> NamedChecks.of(known.instance())).orElse(NamedChecks.NONE));
            boolean repeats = ids.areHeldByOthers(
                    instance.locality().node().orElse(""),
                    instance.metadata().getOrDefault(ConsulRegistration.ID, ""),
                    checks);
            complete = with(complete, ConsulRegistration.REPEATS_IDS, repeats ? Optional.of("true") : Optional.empty());
        }
        if (read.isEmpty()) {
            RegisterRequest request = RegisterRequest.persistent(complete, tags);
            return registry.endOverrideOfPredecessor(request, reason -> false, context)
                    .thenCompose(ended -> registry.register(request, ReservedKeys.CONSUL, context));
        }
        OptionalLong next = OptionalLong.of(read.get().registration().generation() + 1);
        return registry.update(
                new RegisterRequest(complete, tags, Optional.empty(), RegisterMode.REPLACE, next, true),
                ReservedKeys.CONSUL,
                context);
    }

    private static void refuseBuiltInIds(NamedChecks checks, NamedChecks earlier) {
        for (NamedCheck check : checks.all()) {
            if (BUILT_IN_CHECK.matcher(check.id()).lookingAt()
                    && earlier.find(check.id()).isEmpty()) {
                throw new InvalidArgument(
                        "CheckID",
                        "is the id of one of Consul's own checks, which a limited token may not use; choose another");
            }
        }
    }

    private static Instance with(Instance instance, String key, Optional<String> value) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        value.ifPresentOrElse(text -> metadata.put(key, text), () -> metadata.remove(key));
        return instance.withMetadata(metadata);
    }

    /** Deregisters instances one after the other. */
    CompletionStage<Void> remove(List<InstanceId> instances) {
        CompletionStage<Void> removed = CompletableFuture.completedFuture(null);
        for (InstanceId id : instances) {
            removed = removed.thenCompose(previous -> remove(id));
        }
        return removed;
    }

    /** Maintenance ends with the registration, as in Consul, if the token may end it. An operator's override stays. */
    private CompletionStage<Void> remove(InstanceId id) {
        boolean maintained = mirrored.lastKnown()
                .index()
                .get(id)
                .flatMap(instance -> instance.registration().operatorReason())
                .filter(reason -> reason.startsWith(ConsulInstance.MAINTENANCE))
                .isPresent();
        return registry.deregister(new LeaseRef(id, 0), context)
                .thenCompose(removed -> maintained
                        ? maintain(id, Optional.empty()).exceptionally(error -> null)
                        : CompletableFuture.completedFuture(null));
    }

    /** Starts maintenance for a reason, or ends it. */
    CompletionStage<Void> maintain(InstanceId id, Optional<String> reason) {
        return registry.setStatus(
                id,
                reason.isPresent() ? InstanceStatus.OUT_OF_SERVICE : InstanceStatus.UP,
                reason.map(ConsulInstance.MAINTENANCE::concat),
                context);
    }

    static NotFound unknownService(String id) {
        return new NotFound("unknown service ID: " + id);
    }
}
