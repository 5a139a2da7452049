// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.history.Answer;
import io.tagbahn.history.History;
import io.tagbahn.history.Query;
import io.tagbahn.history.Read;
import io.tagbahn.history.Write;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.store.InstanceView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that use the same ids and service name in three namespaces, while an operator keeps deleting and creating one of
 * them. That one, {@code preview}, falls back to {@code shared} and then to {@code default}.
 */
final class NamespaceWorkload {

    static final Namespace PREVIEW = new Namespace("preview");
    static final Namespace SHARED = new Namespace("shared");
    static final NamespaceInfo PREVIEW_DEFINITION = new NamespaceInfo(PREVIEW, List.of(SHARED, Namespace.DEFAULT));
    static final String SERVICE = "cards";

    private static final List<Namespace> CHAIN = List.of(PREVIEW, SHARED, Namespace.DEFAULT);
    private static final Duration LEASE = Duration.ofMinutes(5);
    private static final int SLOTS = 2;

    int forcedDeletions;
    int emptyDeletions;
    int refusedRegistrations;
    int fallbackResults;

    private final SimulatedCluster cluster;
    private final History history;
    private final SplittableRandom random;
    private final List<Slot> slots = new ArrayList<>();

    /** One service process. After a write with an unknown outcome, it is replaced by one with a new id. */
    private static final class Slot {
        private final Namespace namespace;
        private int number;
        private boolean busy;

        Slot(Namespace namespace, int number) {
            this.namespace = namespace;
            this.number = number;
        }

        InstanceId id() {
            return new InstanceId("i" + number);
        }
    }

    NamespaceWorkload(SimulatedCluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
        this.random = cluster.random.split();
        CHAIN.forEach(namespace -> IntStream.range(0, SLOTS).forEach(i -> slots.add(new Slot(namespace, i))));
    }

    void start() {
        step();
        later(this::delete);
    }

    static RegisterRequest request(InstanceId id, boolean persistent) {
        Instance instance = Instance.of(new ServiceName(SERVICE), HostPort.parse("10.0.0.1:80"))
                .withId(id);
        return persistent
                ? RegisterRequest.persistent(instance, List.of())
                : new RegisterRequest(
                        instance, List.of(), Optional.of(LEASE), RegisterMode.REPLACE, OptionalLong.empty());
    }

    static CallContext in(Namespace namespace) {
        return CallContext.NONE.withNamespace(namespace).withDeadline(Duration.ofSeconds(2));
    }

    private void later(Runnable task) {
        cluster.at(Duration.ofMillis(random.nextInt(400)), task);
    }

    private SimulatedNode anyNode() {
        List<SimulatedNode> ready = cluster.running().stream()
                .filter(node -> node.cluster.ownership().isReady())
                .toList();
        return ready.get(random.nextInt(ready.size()));
    }

    private <T> CompletionStage<T> call(SimulatedNode node, Function<SimulatedServices, CompletionStage<T>> request) {
        return cluster.call(node, deadline -> request.apply(node.services.orElseThrow()));
    }

    private void step() {
        Slot slot = slots.get(random.nextInt(random.nextBoolean() ? SLOTS : slots.size()));
        if (!slot.busy) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> register(slot, anyNode());
                case 3 -> override(slot, anyNode());
                default -> deregister(slot, anyNode());
            }
        }
        lookUp(anyNode());
        cluster.at(Duration.ofMillis(random.nextInt(20)), this::step);
    }

    private static String name(Slot slot) {
        return History.inNamespace(slot.namespace.name(), slot.id().value());
    }

    private static String entry(Namespace namespace) {
        return History.inNamespace(namespace.name(), SERVICE);
    }

    private void register(Slot slot, SimulatedNode node) {
        boolean persistent = random.nextInt(3) == 0;
        Set<String> entries = Set.of(entry(slot.namespace));
        RegisterRequest request = request(slot.id(), persistent);
        track(
                slot,
                persistent
                        ? history.registerPersistent(node.id, name(slot), entries)
                        : history.register(node.id, name(slot), entries, LEASE),
                history.deregister(node.id, name(slot)),
                call(node, services -> services.registry().register(request, in(slot.namespace)))
                        .whenComplete((grant, error) -> refusedRegistrations += isNotFound(error) ? 1 : 0));
    }

    private void deregister(Slot slot, SimulatedNode node) {
        LeaseRef lease = new LeaseRef(slot.id(), 0);
        Write write = history.deregister(node.id, name(slot));
        slot.busy = true;
        call(node, services -> services.registry().deregister(lease, in(slot.namespace)))
                .whenComplete((done, error) -> {
                    if (isNotFound(error)) {
                        write.rejected();
                    }
                    finish(slot, write, error);
                });
    }

    /** A refusal may also mean that the instance is not registered, and then the previous override stays. */
    private void override(Slot slot, SimulatedNode node) {
        boolean hidden = random.nextInt(3) == 0;
        InstanceStatus status = hidden ? InstanceStatus.OUT_OF_SERVICE : InstanceStatus.UP;
        InstanceId id = slot.id();
        track(
                slot,
                history.override(node.id, name(slot), hidden),
                history.override(node.id, name(slot), !hidden),
                call(
                        node,
                        services -> services.registry().setStatus(id, status, Optional.empty(), in(slot.namespace))));
    }

    /** A write that a deletion has overtaken may have been visible for a moment, so its opposite is recorded beside it. */
    private void track(Slot slot, Write write, Write opposite, CompletionStage<?> response) {
        slot.busy = true;
        response.whenComplete((done, error) -> {
            if (isNotFound(error)) {
                write.acknowledged();
                opposite.acknowledged();
            } else if (error == null) {
                opposite.rejected();
            }
            finish(slot, write, error);
        });
    }

    private void finish(Slot slot, Write write, @Nullable Throwable error) {
        slot.busy = false;
        if (error == null) {
            write.acknowledged();
        } else if (!isNotFound(error)) {
            history.event(write + ": " + Futures.cause(error));
            slot.number += SLOTS;
        }
    }

    private static boolean isNotFound(@Nullable Throwable error) {
        return error != null && Futures.cause(error) instanceof NotFound;
    }

    private void lookUp(SimulatedNode node) {
        Namespace namespace = CHAIN.get(random.nextBoolean() ? 0 : random.nextInt(CHAIN.size()));
        boolean fallback = random.nextInt(4) > 0;
        List<Namespace> chain = namespace.equals(PREVIEW) && fallback ? CHAIN : List.of(namespace);
        Read read = history.read(node.id);
        call(
                        node,
                        services -> services.discovery()
                                .discover(SERVICE, in(namespace).withFallback(fallback)))
                .whenComplete((result, error) -> {
                    if (error == null ? result.degraded() : !(Futures.cause(error) instanceof NoPeersAvailable)) {
                        read.incomplete();
                        return;
                    }
                    List<Instance> found = error != null
                            ? List.of()
                            : result.peers().stream()
                                    .map(InstanceView::instance)
                                    .toList();
                    fallbackResults +=
                            found.stream().anyMatch(each -> !each.namespace().equals(namespace)) ? 1 : 0;
                    Query query = Query.of(SERVICE)
                            .in(chain.stream().map(Namespace::name).toList());
                    List<String> names = found.stream()
                            .map(each -> History.inNamespace(
                                    each.namespace().name(), each.id().value()))
                            .toList();
                    read.answered(Map.of(query, Answer.of(names, Answer.Mark.NONE)));
                });
    }

    // ------------------------------------------------------------ the operator

    private void delete() {
        if (random.nextInt(3) == 0) {
            force(history.emptyNamespace("the operator", PREVIEW.name()));
            return;
        }
        SimulatedNode node = anyNode();
        call(node, services -> services.namespaces().delete(PREVIEW, false, in(Namespace.DEFAULT)))
                .whenComplete((done, error) -> {
                    if (error == null) {
                        emptyDeletions++;
                        history.event("deleted the empty namespace via " + node.id);
                        history.read(node.id).exported(entry(PREVIEW), List.of());
                        history.read(node.id).found(Map.of(entry(PREVIEW), List.of()));
                        later(() -> create(history.emptyNamespace("the operator", PREVIEW.name())));
                    } else if (Futures.cause(error) instanceof InvalidArgument) {
                        later(this::delete);
                    } else {
                        force(history.emptyNamespace("the operator", PREVIEW.name()));
                    }
                });
    }

    private void force(Write deletion) {
        call(anyNode(), services -> services.namespaces().delete(PREVIEW, true, in(Namespace.DEFAULT)))
                .whenComplete((done, error) -> {
                    if (error == null || isNotFound(error)) {
                        forcedDeletions++;
                        deletion.acknowledged();
                        later(() -> create(history.emptyNamespace("the operator", PREVIEW.name())));
                    } else {
                        later(() -> force(deletion));
                    }
                });
    }

    private void create(Write creation) {
        call(anyNode(), services -> services.namespaces().put(PREVIEW_DEFINITION, in(Namespace.DEFAULT)))
                .whenComplete((done, error) -> {
                    if (error == null) {
                        creation.acknowledged();
                        later(this::delete);
                    } else {
                        later(() -> create(creation));
                    }
                });
    }
}
