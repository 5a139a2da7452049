// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.InstanceDigest;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares incrementally maintained digests with digests computed from the whole store. */
@Tag("extended")
class DigestsTest {

    private static final List<String> NODES = List.of("self", "b", "c", "d");

    private final RegistrationStore store = new RegistrationStore(
            NodeConfig.defaults().limits().store(), NodeConfig.defaults().lease());
    private int entriesRead;
    private final ExpectedCopies shares = new ExpectedCopies(new Owners() {
        @Override
        public Collection<String> homes(InstanceId id) {
            return some(id.value(), 3);
        }

        @Override
        public Collection<String> owners(String entry) {
            entriesRead++;
            return some(entry, 2);
        }
    });
    private final Digests digests = new Digests("self", shares);

    private static List<String> some(String key, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> NODES.get(Math.floorMod(key.hashCode() + i, NODES.size())))
                .toList();
    }

    private static Instance instance(int number) {
        return Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:80")).withId(new InstanceId("i" + number));
    }

    private static Now at(long millis) {
        return new Now(millis * 1_000_000, 1_700_000_000_000L + millis);
    }

    @Seeds(count = 4)
    void digestsStayCurrentAfterEveryWrite(long seed) {
        Random random = new Random(seed);
        Instance instance = instance((int) seed).withCheck(HealthCheck.of(new HealthProbe.Tcp()));
        int bucket = Buckets.of(instance.id());
        long millis = 0;
        for (int step = 0; step < 5_000; step++) {
            millis += random.nextInt(20) == 0 ? 3_600_000 : 100;
            Now now = at(millis);
            Throwable refusal =
                    catchThrowable(writeOf(instance.withWeight(random.nextInt(2)), step / 4 + 1, random, now));
            assertThat(refusal == null || refusal instanceof RegistryException)
                    .as("%s", refusal)
                    .isTrue();

            digests.refresh(store, bucket, now);

            Optional<InstanceSnapshot> held = store.snapshot(instance.id(), now);
            for (int rank = 0; rank < 3; rank++) {
                for (String node : NODES) {
                    Optional<InstanceDigest> actual = shares.isHome(node, rank, instance.id())
                            ? held.flatMap(is -> shares.actual("self", is))
                            : Optional.empty();
                    Optional<InstanceDigest> expected = shares.isHome("self", rank, instance.id())
                            ? held.filter(InstanceSnapshot::home)
                                    .map(is -> shares.expected(is).get(node))
                            : Optional.empty();
                    assertThat(digests.actualInstances(node, rank, bucket))
                            .isEqualTo(actual.stream().toList());
                    assertThat(digests.expectedInstances(node, rank, bucket))
                            .isEqualTo(expected.stream().toList());
                    assertThat(digests.actual(node, rank, bucket))
                            .as("step %d", step)
                            .isEqualTo(hash(actual));
                    assertThat(digests.expected(node, rank, bucket))
                            .as("step %d", step)
                            .isEqualTo(hash(expected));
                }
            }
            assertThat(digests.hasMisplaced(bucket))
                    .isEqualTo(held.isPresent() && !shares.isInPlace("self", held.get()));
        }
    }

    private static long hash(Optional<InstanceDigest> holding) {
        return holding.map(ExpectedCopies::inBucket).orElse(0L);
    }

    private ThrowingCallable writeOf(Instance instance, long generation, Random random, Now now) {
        InstanceId id = instance.id();
        List<String> entries = List.of("s", "t" + random.nextInt(4));
        Optional<Duration> lease = Optional.of(Duration.ofSeconds(30L + random.nextInt(2)));
        RegisterMode mode = List.of(RegisterMode.values()).get(random.nextInt(3));
        boolean coin = random.nextBoolean();
        List<ThrowingCallable> writes = List.of(
                () -> store.register(
                        new RegisterCommand(instance, entries, lease, mode, OptionalLong.of(generation)), now),
                () -> store.apply(
                        new Change.RecordCopy(instance, entries, generation, 9_000, 9_000, OperatorOverride.NONE, 0),
                        now),
                () -> store.apply(
                        new Change.PostedCopy(
                                instance,
                                entries,
                                generation,
                                OperatorOverride.NONE,
                                0,
                                HealthVerdict.NONE,
                                RecordFingerprint.UNKNOWN),
                        now),
                () -> store.apply(new Change.Removal(id, generation, coin), now),
                () -> store.setStatus(id, coin ? InstanceStatus.UP : InstanceStatus.DRAINING, "", now),
                () -> store.setVerdict(instance, coin, "", now),
                () -> store.own(entry -> coin || some(entry, 2).contains("self"), coin),
                () -> store.releaseHome(new LeaseRef(id, generation), now),
                () -> store.releasePosted(id, now),
                () -> store.tick(now));
        return writes.get(random.nextInt(writes.size()));
    }

    @Test
    void writesDoNotRereadNeighbouringEntries() {
        int bucket = Buckets.of(instance(1).id());
        List<Instance> neighbours = IntStream.iterate(1, i -> i + 1)
                .mapToObj(DigestsTest::instance)
                .filter(each -> Buckets.of(each.id()) == bucket)
                .limit(20)
                .toList();
        List<String> many = IntStream.range(1_000, 2_000).mapToObj(i -> "t" + i).toList();
        neighbours.forEach(each ->
                store.apply(new Change.RecordCopy(each, many, 1, 9_000, 9_000, OperatorOverride.NONE, 0), at(0)));
        digests.refresh(store, bucket, at(0));
        entriesRead = 0;

        store.apply(
                new Change.RecordCopy(neighbours.get(0), List.of("s"), 2, 9_000, 9_000, OperatorOverride.NONE, 0),
                at(1));
        store.apply(new Change.Removal(neighbours.get(1).id(), 1, false), at(1));
        digests.refresh(store, bucket, at(1));

        assertThat(entriesRead).isLessThan(10);
        Digests anew = new Digests("self", shares);
        anew.refresh(store, bucket, at(1));
        for (int rank = 0; rank < 3; rank++) {
            for (String node : NODES) {
                assertThat(digests.actual(node, rank, bucket)).isEqualTo(anew.actual(node, rank, bucket));
                assertThat(digests.expected(node, rank, bucket)).isEqualTo(anew.expected(node, rank, bucket));
            }
        }
    }

    @Test
    void heartbeatsRereadNoEntries() {
        Instance instance = instance(1);
        store.apply(new Change.RecordCopy(instance, List.of("s"), 1, 9_000, 9_000, OperatorOverride.NONE, 0), at(0));
        digests.refresh(store, Buckets.of(instance.id()), at(0));
        int before = entriesRead;

        store.heartbeat(List.of(new LeaseRef(instance.id(), 1)), at(1_000));
        store.tick(at(1_000));
        digests.refresh(store, Buckets.of(instance.id()), at(1_000));

        assertThat(entriesRead).isPositive().isEqualTo(before);
    }
}
