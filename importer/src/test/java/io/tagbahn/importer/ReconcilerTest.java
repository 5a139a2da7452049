// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.importer.Reconciler.Deletions;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two importers follow one source with different lags, while services register directly, calls fail and leases are lost. */
final class ReconcilerTest {

    private static final int SEEDS = Integer.getInteger("reconciler.seeds", 200);
    private static final Origin ORIGIN = new Origin("source", Set.of());

    /** Keeps generations and tombstones as a node does. */
    private static final class InMemoryCopies implements CopyStore {
        private final Map<InstanceId, Stored> live = new HashMap<>();
        private final Map<InstanceId, Long> newest = new HashMap<>();
        private BooleanSupplier fails = () -> false;
        private int capacity = Integer.MAX_VALUE;
        private boolean refusesUpdates;
        private int writes;
        private int reads;

        @Override
        public Map<InstanceId, Stored> readAll(Set<InstanceId> ids) {
            return read(live.keySet());
        }

        @Override
        public Map<InstanceId, Stored> read(Set<InstanceId> ids) {
            if (fails.getAsBoolean()) {
                throw new NotReady("down", Optional.empty());
            }
            reads += ids.size();
            Map<InstanceId, Stored> found = new HashMap<>(live);
            found.keySet().retainAll(ids);
            return found;
        }

        @Override
        public Entry adapt(Entry copy, Optional<Entry> current) {
            return copy;
        }

        @Override
        public CompletionStage<Long> write(Write write) {
            long known = newest.getOrDefault(write.id(), 0L);
            if (fails.getAsBoolean()) {
                return CompletableFuture.failedFuture(new NotReady("not sent", Optional.empty()));
            }
            if (write.generation() < known && (write.copy().isPresent() || live.containsKey(write.id()))) {
                return CompletableFuture.failedFuture(new StaleGeneration("stale", known));
            }
            if (write.change() == Change.UPDATED && refusesUpdates) {
                return CompletableFuture.failedFuture(new InvalidArgument("tags", "not allowed"));
            }
            if (write.change() == Change.CREATED && live.size() >= capacity) {
                return CompletableFuture.failedFuture(
                        new Overloaded("full", Signal.STOP, Optional.empty()).dueTo(ErrorCause.HEAP_LIMIT));
            }
            long generation = write.generation() + (write.copy().isPresent() ? 1 : 0);
            live.compute(
                    write.id(),
                    (id, old) -> write.copy()
                            .map(copy -> new Stored(copy, generation))
                            .orElse(null));
            newest.merge(write.id(), generation, Math::max);
            writes++;
            return fails.getAsBoolean()
                    ? CompletableFuture.failedFuture(new NotReady("response lost", Optional.empty()))
                    : CompletableFuture.completedFuture(generation);
        }
    }

    private static final class Importer {
        private final InMemoryCopies store;
        private final Reconciler reconciler;
        private int position;

        Importer(InMemoryCopies store) {
            this.store = store;
            this.reconciler = new Reconciler(store, ORIGIN, (id, change) -> {});
        }

        void readUpTo(List<Consumer<Reconciler>> events, int end) {
            while (position < Math.min(end, events.size())) {
                events.get(position++).accept(reconciler);
            }
        }

        void heartbeat() {
            reconciler.recheck(reconciler.confirmed(Set.of()).stream()
                    .filter(lease -> !Optional.ofNullable(store.live.get(lease.instanceId()))
                            .map(CopyStore.Stored::generation)
                            .equals(Optional.of(lease.generation())))
                    .map(LeaseRef::instanceId)
                    .toList());
        }
    }

    private static Entry entry(int number, int weight) {
        return new Entry(
                Instance.of(new ServiceName("cards"), new HostPort(Host.parse("192.0.2.1"), 1 + number))
                        .withWeight(weight),
                List.of());
    }

    @Test
    void importersConvergeWithoutFightingAndSpareOtherRegistrations() {
        for (int seed = 0; seed < SEEDS; seed++) {
            simulate(seed);
        }
    }

    @Test
    void fullRegistryTakesDeletionsAndThenTheirReplacements() {
        InMemoryCopies store = new InMemoryCopies();
        store.capacity = 1;
        Reconciler reconciler = new Importer(store).reconciler;
        reconciler.put(entry(0, 1));
        reconciler.settle(Reconciler.Deletions.ALLOWED);

        reconciler.put(entry(1, 1));
        reconciler.remove(entry(0, 1).id());
        reconciler.settle(Reconciler.Deletions.ALLOWED);

        assertThat(store.live).containsOnlyKeys(entry(1, 1).id());
    }

    @Test
    void roomOfADeletionGoesToItsOwnService() {
        InMemoryCopies store = new InMemoryCopies();
        store.capacity = 1;
        Reconciler reconciler = new Importer(store).reconciler;
        reconciler.put(entry(0, 1));
        reconciler.settle(Reconciler.Deletions.ALLOWED);
        reconciler.put(new Entry(Instance.of(new ServiceName("runaway"), HostPort.parse("192.0.2.2:80")), List.of()));
        reconciler.settle(Reconciler.Deletions.ALLOWED);

        reconciler.put(entry(1, 1));
        reconciler.remove(entry(0, 1).id());
        reconciler.settle(Reconciler.Deletions.ALLOWED);

        assertThat(store.live).containsOnlyKeys(entry(1, 1).id());
    }

    @Test
    void copyWhoseUpdateIsRefusedIsRenewedWhileItsStatusHolds() {
        InMemoryCopies store = new InMemoryCopies();
        store.refusesUpdates = true;
        Reconciler reconciler = new Importer(store).reconciler;
        reconciler.put(entry(0, 1));
        reconciler.settle(Deletions.ALLOWED);

        reconciler.put(entry(0, 2));
        reconciler.settle(Deletions.ALLOWED);
        assertThat(reconciler.skipped()).hasSize(1);
        assertThat(reconciler.confirmed(Set.of())).hasSize(1);

        reconciler.put(new Entry(entry(0, 2).instance().withStatus(InstanceStatus.OUT_OF_SERVICE), List.of()));
        reconciler.settle(Deletions.ALLOWED);
        assertThat(reconciler.confirmed(Set.of())).isEmpty();
    }

    private static void simulate(int seed) {
        Random random = new Random(seed);
        InMemoryCopies store = new InMemoryCopies();
        store.fails = () -> random.nextInt(15) == 0;
        Importer[] importers = {new Importer(store), new Importer(store)};
        List<Consumer<Reconciler>> events = new ArrayList<>();
        Map<InstanceId, Entry> source = new HashMap<>();
        Map<InstanceId, CopyStore.Stored> direct = new HashMap<>();
        for (int step = 1; step <= 300; step++) {
            Entry entry = entry(random.nextInt(12), random.nextInt(3));
            InstanceId id = entry.id();
            int index = random.nextInt(2);
            Importer importer = importers[index];
            switch (random.nextInt(14)) {
                case 0, 1, 2 -> {
                    source.put(id, entry);
                    events.add(reconciler -> reconciler.put(entry));
                }
                case 3 -> {
                    source.remove(id);
                    events.add(reconciler -> reconciler.remove(id));
                }
                case 4 -> {
                    // A service's generation is its clock.
                    CopyStore.Stored registration = new CopyStore.Stored(entry, 1_000L * step);
                    direct.put(id, registration);
                    store.live.put(id, registration);
                    store.newest.put(id, registration.generation());
                }
                case 5, 6 -> {
                    direct.remove(id);
                    store.live.remove(id);
                }
                case 7 -> importer.heartbeat();
                case 8 -> importer.reconciler.retry();
                case 9 -> {
                    importers[index] = random.nextInt(4) == 0 ? new Importer(store) : importer;
                    importers[index].readUpTo(events, events.size());
                }
                default -> {
                    importer.readUpTo(events, importer.position + random.nextInt(4));
                    try {
                        importer.reconciler.pass(Deletions.ALLOWED);
                    } catch (NotReady e) {
                        assertThat(importer.reconciler.isSettled())
                                .as("seed %d", seed)
                                .isFalse();
                    }
                }
            }
            assertThat(store.live.entrySet().containsAll(direct.entrySet()))
                    .as("seed %d: direct registrations stay", seed)
                    .isTrue();
        }

        store.fails = () -> false;
        int writes = 0;
        for (int round = 0; round < 3; round++) {
            writes = store.writes;
            for (Importer importer : importers) {
                importer.readUpTo(events, events.size());
                importer.reconciler.settle(Deletions.ALLOWED);
                importer.heartbeat();
                importer.reconciler.recheckBlocked();
                importer.reconciler.settle(Deletions.ALLOWED);
            }
        }
        assertThat(store.writes)
                .as("seed %d: the importers have stopped writing", seed)
                .isEqualTo(writes);
        // Only an audit finds a copy that was left behind by an importer that has been replaced.
        importers[0].reconciler.audit();
        importers[0].reconciler.settle(Deletions.ALLOWED);
        Map<InstanceId, Entry> expected = new HashMap<>();
        source.forEach((id, entry) -> expected.put(id, entry.with(ImportMetadata.SOURCE, ORIGIN.name())));
        direct.forEach((id, registration) -> expected.put(id, registration.entry()));
        assertThat(store.live.values().stream().map(CopyStore.Stored::entry))
                .as("seed %d", seed)
                .containsExactlyInAnyOrderElementsOf(expected.values());
        assertThat(importers[1].reconciler.confirmed(Set.of()))
                .as("seed %d", seed)
                .containsExactlyInAnyOrderElementsOf(importers[0].reconciler.confirmed(Set.of()));
    }

    @Test
    void workFollowsTheChanges() {
        InMemoryCopies store = new InMemoryCopies();
        Reconciler reconciler = new Importer(store).reconciler;
        IntStream.range(0, 1_000).forEach(number -> reconciler.put(entry(number, 1)));
        reconciler.settle(Deletions.ALLOWED);

        reconciler.put(entry(1, 2));
        reconciler.remove(entry(2, 1).id());
        reconciler.settle(Deletions.ALLOWED);
        reconciler.put(entry(2, 1));
        reconciler.settle(Deletions.ALLOWED);

        assertThat(store.writes).isEqualTo(1_003);
        assertThat(store.reads).isZero();
    }
}
