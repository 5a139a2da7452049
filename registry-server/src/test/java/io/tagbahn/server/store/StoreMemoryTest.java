// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.FullStore;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.RegisterCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A store counts the bytes of its registrations, and refuses only growth beyond its limit. */
class StoreMemoryTest {

    private static final MemoryLimits MEMORY = MemoryLimits.of(1 << 20);
    private static final Namespace TEAM = new Namespace("team");
    private static final Now NOW = new Now(0, 1_700_000_000_000L);

    private final RegistrationStore store = new RegistrationStore(
            new StoreLimits(1_000_000, 1_000_000, 1_000, 1 << 20, 1_000, 10, MEMORY),
            NodeConfig.defaults().lease());

    private static RegisterCommand command(Namespace namespace, int number, RegisterMode mode, List<String> tags) {
        Instance instance =
                Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:80")).withId(new InstanceId("i" + number));
        return new RegisterCommand(
                StoreKeys.stored(namespace, instance),
                StoreKeys.keys(namespace, tags),
                Optional.empty(),
                mode,
                OptionalLong.empty());
    }

    private static RegisterCommand command(int number, String... tags) {
        return command(Namespace.DEFAULT, number, RegisterMode.REPLACE, List.of(tags));
    }

    private static RegisterCommand with(RegisterCommand command, Instance instance) {
        return new RegisterCommand(instance, command.tags(), command.lease(), command.mode(), command.generation());
    }

    private static String tag(int number) {
        return "urn:tag:%05d".formatted(number);
    }

    private static Change.RecordCopy copy(RegisterCommand command) {
        return new Change.RecordCopy(
                command.instance(), command.entries(), 1, 30_000, 30_000, OperatorOverride.NONE, 1, HealthVerdict.NONE);
    }

    private static PersistentCopy persistent(RegisterCommand command, long generation) {
        return PersistentCopy.of(PersistentRegistrations.record(command.instance(), command.entries(), generation));
    }

    private static int countUntil(IntPredicate isRefused) {
        return IntStream.range(0, 100_000).filter(isRefused).findFirst().orElseThrow();
    }

    private int fill() {
        return countUntil(number -> catchThrowable(() -> store.register(command(number, tag(number)), NOW)) != null);
    }

    private long used() {
        return store.memory().usedBytes();
    }

    @Test
    void fullStoreRefusesGrowthUntilSomethingLeaves() {
        int count = fill();
        long used = used();
        RegisterCommand first = command(0, tag(0));

        assertThat(used).isBetween(MEMORY.bytesMax() - 2_000, MEMORY.bytesMax());
        for (RegisterCommand growth : List.of(
                command(count, tag(count)),
                command(0, tag(0), "urn:" + "x".repeat(2_000)),
                command(Namespace.DEFAULT, 0, RegisterMode.ADD, List.of("urn:" + "x".repeat(2_000))),
                with(first, first.instance().withMetadata(Map.of("key", "x".repeat(2_000)))))) {
            assertThatThrownBy(() -> store.register(growth, NOW))
                    .isInstanceOf(Overloaded.class)
                    .hasMessageContainingAll("limits.bytes", "heap of 1 MiB", "-Xmx");
        }
        assertThatThrownBy(() -> store.persistent().checkRegistration(command(count, tag(count)), NOW))
                .matches(FullStore::isRefusal);
        assertThat(used()).isEqualTo(used);
        assertThat(store.instanceCount()).isEqualTo(count);

        store.deregister(new LeaseRef(new InstanceId("i1"), 0), NOW);
        store.deregister(new LeaseRef(new InstanceId("i2"), 0), NOW);
        store.register(command(count, tag(count)), NOW);
        assertThat(store.hasEntry(tag(count))).isTrue();
    }

    @Test
    void writesThatAddNothingSucceedBeyondTheLimit() {
        store.persistent().merge(persistent(command(-1, tag(-1)), 1), NOW);
        countUntil(number ->
                store.apply(copy(command(number, tag(number))), NOW).kind() == ApplyOutcome.Kind.REFUSED);
        RegisterCommand first = command(0, tag(0));
        long used = used();
        assertThat(used).isGreaterThan(MEMORY.bytesMax() * 3 / 2).isLessThanOrEqualTo(MEMORY.copyBytesMax());

        store.register(first, NOW);
        store.register(
                with(first, first.instance().withStatus(InstanceStatus.DRAINING).withWeight(5)), NOW);
        store.register(command(Namespace.DEFAULT, 0, RegisterMode.ADD, List.of(tag(0))), NOW);
        long generation = store.register(command(0, tag(99_999)), NOW).generation();
        store.setStatus(new InstanceId("i3"), InstanceStatus.OUT_OF_SERVICE, "", NOW);
        store.persistent().checkRegistration(command(-1, tag(-1)), NOW);

        assertThat(store.persistent().merge(persistent(command(-1, tag(-1)), 2), NOW))
                .isTrue();
        assertThat(store.heartbeat(List.of(new LeaseRef(new InstanceId("i0"), generation)), NOW)
                        .unknown())
                .isEmpty();
        assertThat(used()).isEqualTo(used);
    }

    @Test
    void anotherNamespaceGetsHalfOfTheReserve() {
        fill();

        int others = countUntil(number ->
                catchThrowable(() -> store.register(command(TEAM, number, RegisterMode.REPLACE, List.of()), NOW))
                        != null);

        assertThat(others).isPositive();
        assertThat(used()).isBetween(MEMORY.bytesMax() * 104 / 100, MEMORY.bytesMax() * 106 / 100);
    }

    @Test
    void persistentCopiesAreRefusedOnlyForLackOfHeap() {
        List<String> rejections = new ArrayList<>();
        store.persistent().onRejection(() -> rejections.add("full"));

        int count = countUntil(number -> !store.persistent().merge(persistent(command(number, tag(number)), 1), NOW));

        assertThat(used()).isGreaterThan(MEMORY.bytesMax() * 3 / 2).isLessThanOrEqualTo(MEMORY.copyBytesMax());
        assertThat(store.persistent().liveCount()).isEqualTo(count);
        assertThat(rejections).isNotEmpty();
        assertThat(store.persistent().merge(PersistentCopy.tombstone(new InstanceId("i0"), 1, 19_675), NOW))
                .isTrue();
        assertThat(store.hasEntry(tag(0))).isFalse();
    }

    @Test
    void tombstonesOfPersistentInstancesLeaveRoomForOthers() {
        int count = countUntil(number -> {
            Throwable error = catchThrowable(() -> store.persistent().checkRegistration(command(number), NOW));
            if (error == null) {
                store.persistent().merge(PersistentCopy.tombstone(new InstanceId("i" + number), 1, 19_675), NOW);
            }
            return error != null;
        });

        assertThatThrownBy(() -> store.persistent().checkRegistration(command(count), NOW))
                .hasMessageContaining("reuse an id");
        store.persistent().checkRegistration(command(0), NOW);
        assertThat(fill()).isGreaterThan(50);
    }

    @Test
    void sharedTagsCountOnce() {
        String shared = "urn:" + "x".repeat(8_000);
        store.register(command(0, shared), NOW);
        long first = used();

        store.register(command(1, new String(shared.toCharArray())), NOW);
        store.persistent().merge(persistent(command(2, new String(shared.toCharArray())), 1), NOW);

        assertThat(first).isGreaterThan(8_000);
        assertThat(used() - first).isLessThan(3_000);
    }

    @Test
    void onlyTombstonesCountOnceEverythingHasLeft() {
        long seed = Long.getLong("memory.seed", 1);
        Random random = new Random(seed);
        List<Namespace> namespaces = List.of(Namespace.DEFAULT, TEAM);
        for (int step = 1; step <= 3_000; step++) {
            Now now = new Now(step, NOW.epochMillis() + step);
            RegisterMode mode = List.of(RegisterMode.values()).get(random.nextInt(3));
            List<String> tags = random.ints(random.nextInt(6), 0, 30)
                    .sorted()
                    .distinct()
                    .mapToObj(StoreMemoryTest::tag)
                    .toList();
            RegisterCommand command = command(namespaces.get(random.nextInt(2)), random.nextInt(12), mode, tags);
            InstanceId id = command.instance().id();
            switch (random.nextInt(8)) {
                case 0 -> store.deregister(new LeaseRef(id, 0), now);
                case 1 -> store.persistent().merge(persistent(command, now.epochMillis()), now);
                case 2 -> {
                    int owned = random.nextInt(3);
                    store.own(entry -> Math.floorMod(entry.hashCode(), 3) != owned, true);
                    store.releasePosted(id, now);
                }
                case 3 ->
                    store.snapshot(id, now)
                            .ifPresent(stored -> store.releaseHome(new LeaseRef(id, stored.generation()), now));
                default -> {
                    Throwable error = catchThrowable(() -> store.register(command, now));
                    assertThat(error == null
                                    || error instanceof NotFound
                                    || String.valueOf(error.getMessage()).contains("persistent"))
                            .as("seed %d: %s", seed, error)
                            .isTrue();
                }
            }
        }
        Now end = new Now(4_000, NOW.epochMillis() + 4_000);
        for (Namespace namespace : namespaces) {
            IntStream.range(0, 12)
                    .mapToObj(number -> StoreKeys.key(namespace, new InstanceId("i" + number)))
                    .forEach(id -> store.deregister(new LeaseRef(id, end.epochMillis()), end));
        }

        assertThat(store.instanceCount() + store.persistent().liveCount()).isZero();
        assertThat(used())
                .as("seed %d", seed)
                .isEqualTo(store.persistent().all().stream()
                        .mapToLong(StoredBytes::ofPersistent)
                        .sum());
    }
}
