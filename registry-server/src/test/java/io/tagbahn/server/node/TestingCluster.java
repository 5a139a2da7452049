// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Membership;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.ring.RingMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** In-process nodes with a member list that the test controls. */
final class TestingCluster implements AutoCloseable {

    private final Path folder;
    private final Map<String, String> settings;
    private final Map<String, ClusterMember> roster = new LinkedHashMap<>();
    private final Map<String, List<Runnable>> listeners = new HashMap<>();
    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, TestingCaller> callers = new HashMap<>();
    private final Map<String, Set<String>> lost = new ConcurrentHashMap<>();

    TestingCluster(Path folder, int replicas, Map<String, String> more) {
        this.folder = folder;
        this.settings = new HashMap<>(Map.of(
                "cluster.replicas", String.valueOf(replicas),
                "cluster.repair-interval", "500ms",
                "cluster.handover", "20s"));
        settings.putAll(more);
    }

    /** Notifies every member of a change before the changing method returns. */
    private final class Roster implements Membership {
        private final String self;

        Roster(String self) {
            this.self = self;
        }

        @Override
        public List<ClusterMember> members() {
            synchronized (roster) {
                return List.copyOf(roster.values());
            }
        }

        @Override
        public void onChange(Runnable listener) {
            synchronized (roster) {
                listeners.computeIfAbsent(self, node -> new ArrayList<>()).add(listener);
            }
        }

        @Override
        public void announce(NodeStage stage) {
            synchronized (roster) {
                roster.computeIfPresent(self, (node, member) -> member.withStage(stage));
            }
            tellAll();
        }

        @Override
        public void announce(ReplicaPlan plan) {
            synchronized (roster) {
                roster.computeIfPresent(
                        self,
                        (node, member) -> member.withSettings(member.settings().withPlan(plan)));
            }
            tellAll();
        }

        @Override
        public void lost(String id) {
            lostBy(self).add(id);
        }

        @Override
        public void close() {
            remove(self);
        }
    }

    private void tellAll() {
        List<Runnable> all = new ArrayList<>();
        synchronized (roster) {
            listeners.values().forEach(all::addAll);
        }
        all.forEach(Runnable::run);
    }

    private void remove(String id) {
        synchronized (roster) {
            roster.remove(id);
            listeners.remove(id);
        }
        tellAll();
    }

    /** Starts nodes and waits until all are ready. */
    void start(String... ids) {
        for (String id : ids) {
            begin(id);
        }
        awaitReady();
    }

    /** Like {@link #start}, and waits until no earlier ring receives writes. */
    void startAndSettle(String... ids) {
        start(ids);
        eventually(() -> nodes.values().stream().allMatch(this::isSettled));
    }

    /** A node applies a change of members in the background. Just after a {@link #kill}, its old view still looks stable. */
    private boolean isSettled(Node node) {
        ClusterView view = node.cluster().view();
        synchronized (roster) {
            return view.reachable().keySet().equals(roster.keySet())
                    && view.isStable()
                    && node.cluster().ownership().isBootstrapped();
        }
    }

    /** Adds a member that is only an address, as if it had joined normally. */
    void believeIn(String id, HostPort peerAddress) {
        for (NodeStage stage : List.of(NodeStage.JOINING, NodeStage.READY)) {
            synchronized (roster) {
                roster.put(
                        id,
                        new ClusterMember(
                                id,
                                peerAddress,
                                peerAddress,
                                Locality.UNKNOWN,
                                RingMember.WEIGHT_DEFAULT,
                                stage,
                                MemberState.ALIVE,
                                1));
            }
            tellAll();
            eventually(() -> nodes.values().stream()
                    .map(node -> node.cluster().view().reachable().get(id))
                    .allMatch(member -> member != null && member.stage() == stage));
        }
    }

    /** Starts a node without waiting. */
    void begin(String id) {
        begin(id, Map.of());
    }

    void begin(String id, Map<String, String> own) {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(own);
        all.put("node.id", id);
        Node node = TestNodes.start(folder.resolve(id), all, self -> {
            synchronized (roster) {
                roster.put(self.id(), self);
            }
            tellAll();
            return new Roster(self.id());
        });
        nodes.put(id, node);
        callers.put(id, new TestingCaller(node.address()));
    }

    /** Waits until all nodes are ready and see each other as ready. */
    void awaitReady() {
        eventually(() -> nodes.values().stream().allMatch(node -> node.status().ready())
                && nodes.values().stream()
                                .map(node -> node.cluster().view())
                                .flatMap(view -> Stream.of(view.currentRing(), view.pendingRing()))
                                .distinct()
                                .count()
                        == 1);
    }

    static void eventually(Supplier<Boolean> condition) {
        await().until(condition::get);
    }

    /** Stops a node abruptly and notifies the others. */
    void kill(String id) {
        silence(id);
        remove(id);
    }

    /** Stops a node abruptly without notifying the others. */
    void silence(String id) {
        at(id).close();
        callers.remove(id);
        node(id).kill();
        nodes.remove(id);
    }

    /** Notifies the other nodes that a node is gone. */
    void forget(String id) {
        remove(id);
    }

    void leave(String id) {
        at(id).close();
        callers.remove(id);
        node(id).close();
        nodes.remove(id);
    }

    /** Members to which a node has lost its connection. */
    Set<String> lostBy(String node) {
        return lost.computeIfAbsent(node, first -> ConcurrentHashMap.newKeySet());
    }

    List<String> ids() {
        return List.copyOf(nodes.keySet());
    }

    Node node(String id) {
        return Objects.requireNonNull(nodes.get(id), id);
    }

    TestingCaller at(String id) {
        return Objects.requireNonNull(callers.get(id), id);
    }

    @Override
    public void close() {
        callers.values().forEach(TestingCaller::close);
        nodes.values().forEach(Node::kill);
    }
}
