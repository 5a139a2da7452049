// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.cluster.replica.CheckpointStore;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Checkpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The checkpoints on the disks of simulated nodes. Nodes keep none unless a test {@linkplain #enable enables} them. */
final class SimulatedCheckpoints {

    private final Map<String, Disk> disks = new HashMap<>();
    private final Set<String> frozen = new HashSet<>();
    private boolean enabled;

    private static final class Disk {
        private final Map<InstanceId, Change> changes = new LinkedHashMap<>();
        private Map<Namespace, Long> epochs = Map.of();
        private long currentNanos;
    }

    /** Applies to nodes started later. */
    void enable() {
        enabled = true;
    }

    /** Lets a node's checkpoint grow old: no write reaches its disk until it restarts. */
    void freeze(String node) {
        frozen.add(node);
    }

    void damage(String node) {
        disks.put(node, new Disk());
    }

    void erase(String node) {
        disks.remove(node);
    }

    /** Gives a starting node the checkpoint of its last run, which ended in a crash. */
    void attach(SimulatedCluster cluster, SimulatedNode node, LocalStore store, Duration ageMax) {
        if (!enabled) {
            return;
        }
        frozen.remove(node.id);
        Optional<Checkpoint> loaded = Optional.ofNullable(disks.get(node.id))
                .map(disk -> cluster.nowNanos() - disk.currentNanos > ageMax.toNanos()
                        ? Checkpoint.LOST
                        : new Checkpoint(List.copyOf(disk.changes.values()), disk.epochs, false));
        store.keepCheckpoint(
                loaded, new Writer(cluster, node, disks.computeIfAbsent(node.id, id -> new Disk())), ageMax);
    }

    private final class Writer implements CheckpointStore {
        private final SimulatedCluster cluster;
        private final SimulatedNode node;
        private final Disk disk;
        private boolean busy;

        Writer(SimulatedCluster cluster, SimulatedNode node, Disk disk) {
            this.cluster = cluster;
            this.node = node;
            this.disk = disk;
        }

        private void write(Runnable write) {
            busy = true;
            node.later(Duration.ofMillis(20), () -> {
                if (cluster.fullDisks.contains(node.id)) {
                    write(write);
                } else if (!frozen.contains(node.id)) {
                    write.run();
                    disk.currentNanos = cluster.nowNanos();
                    busy = false;
                }
            });
        }

        private void add(List<Change> changes) {
            for (Change change : changes) {
                if (change instanceof Change.Removal removal && removal.ended()) {
                    disk.changes.remove(change.id());
                } else {
                    disk.changes.put(change.id(), change);
                }
            }
        }

        private CompletionStage<List<Change>> readAll(Pages pages, int from, List<Change> read) {
            busy = true;
            return pages.read(from).thenCompose(page -> {
                read.addAll(page.changes());
                return page.next().isPresent()
                        ? readAll(pages, page.next().getAsInt(), read)
                        : CompletableFuture.completedFuture(read);
            });
        }

        @Override
        public void replace(Pages pages, Map<Namespace, Long> epochs) {
            readAll(pages, 0, new ArrayList<>())
                    .thenAccept(changes -> write(() -> {
                        disk.changes.clear();
                        disk.epochs = epochs;
                        add(changes);
                    }));
        }

        @Override
        public void append(Pages pages) {
            readAll(pages, 0, new ArrayList<>()).thenAccept(changes -> write(() -> add(changes)));
        }

        @Override
        public void touch() {
            write(() -> {});
        }

        @Override
        public void markComplete() {
            throw new AssertionError("a simulated store is never closed");
        }

        @Override
        public boolean isBusy() {
            return busy;
        }

        @Override
        public boolean needsReplacing() {
            return false;
        }
    }
}
