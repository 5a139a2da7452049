// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.history.Cause;
import io.tagbahn.history.History;
import io.tagbahn.history.Shop;
import io.tagbahn.history.Write;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Tag;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.service.registration.RegistryService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulated services that write through random nodes, beside {@link HistoryReads} and a {@link HistoryOperator}. Every
 * operation is recorded in a history.
 */
final class HistoryWorkload {

    static final Duration LEASE = Duration.ofSeconds(10);

    static final String SERVICE = "service";

    /** Its instances never change, so only a mark can wake its watch. */
    static final String STEADY_SERVICE = "steady";

    static final String TAG_PREFIX = "http://example.org/t#";
    static final List<String> TAGS =
            IntStream.range(0, 16).mapToObj(i -> TAG_PREFIX + i).toList();

    /** Shorter than the repair interval, so that it can end on a former home that still has the record. */
    private static final Duration STEADY_LEASE = Duration.ofSeconds(3);

    private static final int INSTANCES = 12;
    private static final int PREVIEW_INSTANCES = 2;
    private static final int STEADY_INSTANCES = 8;
    private static final int ABANDONED_MAX = 4;
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(200);
    private static final Duration CANARY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    final HistoryReads reads;

    private final HistoryClients clients;
    private final History history;
    private final SplittableRandom random;
    private final List<Slot> slots = new ArrayList<>();
    private final Slot canary;
    private final List<Long> abandonedNanos = new ArrayList<>();
    private boolean writing = true;
    private boolean renewing = true;

    /** One service process. It takes a new id after a write with an unknown outcome. */
    private final class Slot {
        private final String namespace;
        private final String service;
        private Instance instance;
        private @Nullable Write registration;
        private long generation;
        private boolean hidden;
        private boolean busy;

        Slot(String namespace, String service) {
            this.namespace = namespace;
            this.service = service;
            this.instance = clients.newInstance(namespace, service);
        }

        void replaceInstance() {
            instance = clients.newInstance(namespace, service);
            registration = null;
            hidden = false;
        }

        boolean isSteady() {
            return service.equals(STEADY_SERVICE);
        }

        LeaseRef lease() {
            return new LeaseRef(instance.id(), generation);
        }
    }

    HistoryWorkload(SimulatedCluster cluster, History history) {
        this.clients = new HistoryClients(cluster, history);
        this.history = history;
        this.random = clients.random;
        this.reads = new HistoryReads(clients);
        this.canary = new Slot(History.DEFAULT_NAMESPACE, "canary-release");
        IntStream.range(0, INSTANCES).forEach(i -> slots.add(new Slot(History.DEFAULT_NAMESPACE, SERVICE)));
        IntStream.range(0, PREVIEW_INSTANCES).forEach(i -> slots.add(new Slot(Shop.PREVIEW, SERVICE)));
        IntStream.range(0, STEADY_INSTANCES)
                .forEach(i -> slots.add(new Slot(History.DEFAULT_NAMESPACE, STEADY_SERVICE)));
    }

    void start() {
        new HistoryOperator(clients, () -> writing).start().thenRun(() -> {
            slots.forEach(this::register);
            reads.start();
            clients.every(WRITE_INTERVAL, () -> write(slots.get(random.nextInt(INSTANCES + PREVIEW_INSTANCES))));
            clients.every(CANARY_INTERVAL, this::replaceCanary);
            clients.every(HEARTBEAT_INTERVAL, () -> Shop.WITH_FALLBACK.forEach(this::heartbeat));
        });
    }

    /** Runs the cluster with a read in every millisecond, and replaces the canary as fast as it can. */
    void burst(Duration length) {
        for (long i = 0; i < length.toMillis(); i++) {
            replaceCanary();
            clients.anyNode().ifPresent(reads::readAnything);
            clients.cluster.run(Duration.ofMillis(1));
        }
    }

    /** Stops changing instances. Heartbeats and reads go on. */
    void stopWriting() {
        writing = false;
    }

    /** Stops or resumes all heartbeats, as if the network between the services and the registry had failed. */
    void renewing(boolean now) {
        renewing = now;
    }

    /** Registers a new instance for each service process. The previous ones expire. */
    void replaceInstances(SimulatedNode via) {
        // So many silent leases start self-preservation, which keeps them for two more leases.
        history.cause(Cause.Effect.DEAD_INSTANCES).ended(LEASE.multipliedBy(3));
        for (Slot slot : slots.subList(0, INSTANCES)) {
            slot.replaceInstance();
            register(slot, via);
        }
    }

    boolean hasAcknowledgedOverride() {
        return slots.stream().anyMatch(slot -> slot.hidden && !slot.busy);
    }

    /** Clears all status overrides, and returns their number. */
    int clearOverrides() {
        List<Slot> hidden = slots.stream().filter(slot -> slot.hidden).toList();
        hidden.forEach(slot -> override(slot, clients.anyReadyNode().orElseThrow()));
        return hidden.size();
    }

    private void write(Slot slot) {
        if (!writing || slot.busy) {
            return;
        }
        int choice = random.nextInt(10);
        if (slot.registration == null || choice < 4) {
            register(slot);
        } else if (choice < 6) {
            clients.anyReadyNode().ifPresent(node -> deregister(slot, node));
        } else if (choice < 8 || slot.hidden) {
            clients.anyReadyNode().ifPresent(node -> override(slot, node));
        }
    }

    /** Each canary has a new id, so that no version of its record ever matches a query that excludes canaries. */
    private void replaceCanary() {
        if (canary.busy) {
            return;
        }
        if (canary.registration != null) {
            clients.anyReadyNode().ifPresent(node -> deregister(canary, node));
        } else if (writing) {
            canary.replaceInstance();
            register(canary);
        }
    }

    private void register(Slot slot) {
        clients.anyReadyNode().ifPresent(node -> register(slot, node));
    }

    private void register(Slot slot, SimulatedNode node) {
        Set<String> tags = new TreeSet<>(slot == canary ? Shop.canaryTags(random) : Shop.anyTags(random));
        for (int i = slot.service.equals(SERVICE) ? random.nextInt(4) : -1; i >= 0; i--) {
            tags.add(TAGS.get(random.nextInt(TAGS.size())));
        }
        Duration lease = slot.isSteady() ? STEADY_LEASE : LEASE;
        RegisterRequest request = new RegisterRequest(
                slot.instance,
                tags.stream().map(Tag::parse).toList(),
                Optional.of(lease),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        Set<String> entries = Stream.concat(tags.stream(), Stream.of(slot.service))
                .map(entry -> History.inNamespace(slot.namespace, entry))
                .collect(Collectors.toSet());
        Write write = history.register(node.id, clients.nameOf(slot.instance), entries, lease);
        send(slot, node, write, (registry, context) -> registry.register(request, context), grant -> {
            slot.registration = write;
            slot.generation = grant.generation();
        });
    }

    private void deregister(Slot slot, SimulatedNode node) {
        LeaseRef lease = new LeaseRef(slot.instance.id(), random.nextBoolean() ? slot.generation : 0);
        slot.registration = null;
        Write write = history.deregister(node.id, clients.nameOf(slot.instance));
        send(slot, node, write, (registry, context) -> registry.deregister(lease, context), done -> {});
    }

    private void override(Slot slot, SimulatedNode node) {
        InstanceId id = slot.instance.id();
        slot.hidden = !slot.hidden;
        InstanceStatus status = slot.hidden ? InstanceStatus.OUT_OF_SERVICE : InstanceStatus.UP;
        send(
                slot,
                node,
                history.override(node.id, clients.nameOf(slot.instance), slot.hidden),
                (registry, context) -> registry.setStatus(id, status, Optional.empty(), context),
                done -> {});
    }

    private <T> void send(
            Slot slot,
            SimulatedNode node,
            Write write,
            BiFunction<RegistryService, CallContext, CompletionStage<T>> request,
            Consumer<T> onSuccess) {
        Instance instance = slot.instance;
        slot.busy = true;
        clients.call(node, services -> request.apply(services.registry(), HistoryClients.in(slot.namespace)))
                .whenComplete((response, error) -> {
                    if (error == null) {
                        write.acknowledged();
                    } else {
                        clients.expect(error);
                    }
                    if (!slot.instance.equals(instance)) {
                        return;
                    }
                    slot.busy = false;
                    if (error == null) {
                        onSuccess.accept(response);
                    } else {
                        abandon(slot);
                    }
                });
    }

    /** Leaves a few leases to expire, and deregisters further ones, because so many would rightly start self-preservation. */
    private void abandon(Slot slot) {
        long nowNanos = clients.cluster.nowNanos();
        abandonedNanos.removeIf(time -> nowNanos - time > LEASE.toNanos());
        if (slot.registration != null && abandonedNanos.size() >= ABANDONED_MAX) {
            clients.anyReadyNode().ifPresent(node -> deregister(slot, node));
            slot.busy = false;
        } else {
            abandonedNanos.add(nowNanos);
        }
        slot.replaceInstance();
    }

    private void heartbeat(String namespace) {
        if (!renewing) {
            return;
        }
        Map<LeaseRef, Runnable> leases = new LinkedHashMap<>();
        List<Slot> own =
                slots.stream().filter(slot -> slot.namespace.equals(namespace)).toList();
        for (Slot slot : own) {
            if (slot.registration != null) {
                leases.put(slot.lease(), slot.registration.heartbeat());
            } else if (slot.isSteady() && !slot.busy && writing) {
                register(slot);
            }
        }
        List<LeaseRef> sent = List.copyOf(leases.keySet());
        clients.anyReadyNode()
                .ifPresent(node -> clients.call(
                                node, services -> services.registry().heartbeat(sent, HistoryClients.in(namespace)))
                        .thenAccept(result -> {
                            result.unknown().forEach(leases::remove);
                            result.superseded().forEach(leases::remove);
                            leases.values().forEach(Runnable::run);
                            for (Slot slot : own) {
                                if (!slot.busy
                                        && slot.registration != null
                                        && result.unknown().contains(slot.lease())) {
                                    register(slot);
                                }
                            }
                        }));
    }
}
