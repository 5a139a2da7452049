// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.history.History;
import io.tagbahn.history.Read;
import io.tagbahn.history.Write;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.watch.WatchAnswer;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Simulated clients that write, read and watch through random nodes, and record every operation in a history. */
final class HistoryWorkload {

    static final Duration LEASE = Duration.ofSeconds(10);

    private static final int INSTANCES = 12;
    private static final String SERVICE = "service";
    private static final String TAG_PREFIX = "http://example.org/t#";
    private static final List<String> TAGS =
            IntStream.range(0, 16).mapToObj(i -> TAG_PREFIX + i).toList();

    /** The first tags are read often, so that the nodes cache their results. */
    private static final int POPULAR_TAGS = 2;

    private static final Duration STEP = Duration.ofMillis(50);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    private final SimulatedCluster cluster;
    private final History history;
    private final SplittableRandom random;
    private final List<Slot> slots = new ArrayList<>();
    private final Map<SimulatedNode, WatchHub> hubs = new LinkedHashMap<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final Set<SimulatedNode> readers = new HashSet<>();
    private int nextId;
    private boolean writing = true;

    /** One service process. It takes a new id after a write with an unknown outcome. */
    private static final class Slot {
        private InstanceId id;
        private @Nullable Write registration;
        private long generation;
        private boolean hidden;
        private boolean busy;

        Slot(InstanceId id) {
            this.id = id;
        }
    }

    HistoryWorkload(SimulatedCluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
        this.random = cluster.random.split();
        for (int i = 0; i < INSTANCES; i++) {
            slots.add(new Slot(newId()));
        }
    }

    void start() {
        slots.forEach(this::register);
        for (String entry : List.of(SERVICE, TAGS.get(0))) {
            Watcher watcher = new Watcher(entry);
            watchers.add(watcher);
            watcher.poll();
        }
        step();
        heartbeat();
    }

    /** Stops changing instances. Heartbeats and reads go on. */
    void stopWriting() {
        writing = false;
    }

    /** Registers a new instance for each service process. The previous ones expire. */
    void replaceInstances(SimulatedNode via) {
        for (Slot slot : slots) {
            retire(slot);
            register(slot, via);
        }
    }

    private void retire(Slot slot) {
        slot.id = newId();
        slot.registration = null;
        slot.hidden = false;
    }

    /** Clears all status overrides, and returns their number. */
    int clearOverrides() {
        List<Slot> hidden = slots.stream().filter(slot -> slot.hidden).toList();
        hidden.forEach(slot -> override(slot, anyNode().orElseThrow()));
        return hidden.size();
    }

    /** Records the watchers' current values, which may lag by the given time. */
    void recordWatches(Duration delay) {
        watchers.forEach(watcher -> history.watchValue(watcher.via, watcher.entry, watcher.value, delay));
    }

    private InstanceId newId() {
        return new InstanceId("i" + nextId++);
    }

    private void step() {
        if (writing && random.nextInt(3) == 0) {
            write(slots.get(random.nextInt(INSTANCES)));
        }
        anyNode().ifPresent(this::lookUp);
        anyNode().ifPresent(node -> lookUp(node, List.of(TAGS.get(random.nextInt(POPULAR_TAGS)))));
        switch (random.nextInt(6)) {
            case 0 -> anyNode().ifPresent(this::list);
            case 1 -> anyNode().ifPresent(node -> match(node, TAGS.get(random.nextInt(TAGS.size()))));
            case 2, 3 -> anyNode().ifPresent(node -> match(node, TAGS.get(0)));
            default -> {}
        }
        cluster.at(STEP, this::step);
    }

    /** Returns a node that accepts requests, which may be paused. */
    private Optional<SimulatedNode> anyNode() {
        List<SimulatedNode> nodes = cluster.running().stream()
                .filter(node -> node.cluster.isReady())
                .toList();
        return nodes.isEmpty() ? Optional.empty() : Optional.of(nodes.get(random.nextInt(nodes.size())));
    }

    // ------------------------------------------------------------ writes

    private void write(Slot slot) {
        if (slot.busy) {
            return;
        }
        int choice = random.nextInt(10);
        if (slot.registration == null || choice < 4) {
            register(slot);
        } else if (choice < 6) {
            anyNode().ifPresent(node -> deregister(slot, node));
        } else if (choice < 8 || slot.hidden) {
            anyNode().ifPresent(node -> override(slot, node));
        }
    }

    private void register(Slot slot) {
        anyNode().ifPresent(node -> register(slot, node));
    }

    private void register(Slot slot, SimulatedNode node) {
        Set<String> entries = new TreeSet<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            entries.add(TAGS.get(random.nextInt(TAGS.size())));
        }
        RegisterCommand command = RegisterCommand.of(new RegisterRequest(
                Instance.of(new ServiceName(SERVICE), HostPort.parse("10.0.0.1:80"))
                        .withId(slot.id),
                entries.stream().map(Tag::parse).toList(),
                Optional.of(LEASE),
                RegisterMode.REPLACE,
                OptionalLong.empty()));
        entries.add(SERVICE);
        Write write = history.register(node.id, slot.id.value(), entries, LEASE);
        track(
                slot,
                write,
                cluster.call(node, deadline -> node.cluster.coordinator().register(command, deadline))
                        .thenAccept(written -> {
                            slot.registration = write;
                            slot.generation = written.generation();
                        }));
    }

    private void deregister(Slot slot, SimulatedNode node) {
        LeaseRef lease = new LeaseRef(slot.id, random.nextBoolean() ? slot.generation : 0);
        slot.registration = null;
        track(
                slot,
                history.deregister(node.id, slot.id.value()),
                cluster.call(node, deadline -> node.cluster.coordinator().deregister(lease, deadline)));
    }

    private void override(Slot slot, SimulatedNode node) {
        InstanceId id = slot.id;
        slot.hidden = !slot.hidden;
        InstanceStatus status = slot.hidden ? InstanceStatus.OUT_OF_SERVICE : InstanceStatus.UP;
        track(
                slot,
                history.override(node.id, id.value(), slot.hidden),
                cluster.call(node, deadline -> node.cluster.coordinator().setStatus(id, status, "", deadline)));
    }

    private void track(Slot slot, Write write, CompletionStage<Void> response) {
        slot.busy = true;
        response.whenComplete((done, error) -> {
            slot.busy = false;
            if (error == null) {
                write.acknowledged();
            } else {
                history.event(write + ": " + Futures.cause(error));
                retire(slot);
            }
        });
    }

    private void heartbeat() {
        Map<LeaseRef, Runnable> leases = new LinkedHashMap<>();
        for (Slot slot : slots) {
            if (slot.registration != null) {
                leases.put(new LeaseRef(slot.id, slot.generation), slot.registration.heartbeat());
            }
        }
        List<LeaseRef> sent = List.copyOf(leases.keySet());
        anyNode()
                .ifPresent(node -> cluster.call(
                                node, deadline -> node.cluster.coordinator().heartbeat(sent, deadline))
                        .thenAccept(result -> {
                            result.unknown().forEach(leases::remove);
                            result.superseded().forEach(leases::remove);
                            leases.values().forEach(Runnable::run);
                            for (Slot slot : slots) {
                                if (!slot.busy
                                        && slot.registration != null
                                        && result.unknown().contains(new LeaseRef(slot.id, slot.generation))) {
                                    register(slot);
                                }
                            }
                        }));
        cluster.at(HEARTBEAT_INTERVAL, this::heartbeat);
    }

    // ------------------------------------------------------------ reads

    void lookUp(SimulatedNode node) {
        List<String> entries = new ArrayList<>(List.of(SERVICE));
        entries.addAll(TAGS);
        // A long list is marked as a whole if one entry is uncertain, so short ones find more.
        int from = random.nextInt(entries.size());
        lookUp(node, random.nextBoolean() ? entries : entries.subList(from, Math.min(from + 3, entries.size())));
    }

    /** Returns the number of reads that a cache has answered. */
    long cacheHits() {
        return readers.stream().mapToLong(node -> node.cache.stats().hits()).sum();
    }

    private void lookUp(SimulatedNode node, List<String> asked) {
        readers.add(node);
        Read read = history.read(node.id);
        cluster.call(node, deadline -> node.cache.find(Namespace.DEFAULT, asked, ReadMode.CONFIRMED, deadline))
                .whenComplete((found, error) -> {
                    if (error != null || found.degraded()) {
                        read.incomplete();
                        return;
                    }
                    Map<String, List<String>> ids = new HashMap<>();
                    for (int i = 0; i < asked.size(); i++) {
                        ids.put(asked.get(i), ids(found.peers().get(i)));
                    }
                    read.found(ids);
                });
    }

    private void list(SimulatedNode node) {
        Read read = history.read(node.id);
        cluster.call(node, deadline -> node.cluster.list(TAG_PREFIX, Optional.empty(), TAGS.size(), deadline))
                .whenComplete((page, error) -> {
                    if (error != null || page.degraded()) {
                        read.incomplete();
                    } else {
                        read.listed(TAG_PREFIX, page.entries());
                    }
                });
    }

    private void match(SimulatedNode node, String tag) {
        Read read = history.read(node.id + " (concept query)");
        cluster.call(
                        node,
                        deadline -> node.inference
                                .in(ReadMode.CONFIRMED)
                                .match(MatchQuery.of(TagPattern.parse(tag)), Selector.NONE, Visibility.ALL, deadline))
                .whenComplete((result, error) -> {
                    if (error != null || result.degraded()) {
                        read.incomplete();
                    } else {
                        read.found(Map.of(
                                tag,
                                result.found().stream()
                                        .flatMap(found -> ids(found.peers()).stream())
                                        .toList()));
                    }
                });
    }

    private static List<String> ids(List<InstanceView> peers) {
        return peers.stream().map(peer -> peer.instance().id().value()).toList();
    }

    /** A long poll that continues on a random node after each response. */
    private final class Watcher {
        private final String entry;
        private Optional<String> token = Optional.empty();
        private List<String> value = List.of();
        private String via = "no node";

        Watcher(String entry) {
            this.entry = entry;
        }

        void poll() {
            Optional<SimulatedNode> any = anyNode();
            if (any.isEmpty()) {
                cluster.at(STEP, this::poll);
                return;
            }
            SimulatedNode node = any.get();
            WatchHub hub = hubs.computeIfAbsent(
                    node,
                    at -> new WatchHub(
                            at.cluster,
                            at.inference,
                            at.ontologies,
                            NodeConfig.defaults().watches(),
                            cluster::nowNanos,
                            at::schedule));
            WatchTarget target = new WatchTarget.Entries(List.of(entry));
            cluster.call(
                            node,
                            deadline -> hub.watch(
                                    target,
                                    io.tagbahn.server.watch.Watcher.UNKNOWN,
                                    token,
                                    Optional.empty(),
                                    Duration.ofSeconds(2),
                                    SimulatedCluster.CLIENT_TIMEOUT))
                    .whenComplete((update, error) -> {
                        if (error == null && update.answer().orElse(null) instanceof WatchAnswer.Exact exact) {
                            token = Optional.of(update.token());
                            value = ids(exact.found().peers().get(0));
                            via = node.id;
                        }
                        cluster.at(STEP, this::poll);
                    });
        }
    }
}
