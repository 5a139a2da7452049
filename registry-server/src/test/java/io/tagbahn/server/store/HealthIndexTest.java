// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.GroupCount;
import io.tagbahn.server.protocol.InstanceGroup;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** The index agrees with a scan of all records. */
final class HealthIndexTest {

    private static final List<Namespace> NAMESPACES = List.of(Namespace.DEFAULT, new Namespace("staging"));
    private static final List<InstanceStatus> STATUSES = List.of(InstanceStatus.values());
    private static final Share ALL = new Share(1);
    private static final Share HALF = new Share(2);

    private record Share(int oneIn) implements Predicate<InstanceId> {
        @Override
        public boolean test(InstanceId id) {
            return id.value().hashCode() % oneIn == 0;
        }
    }

    private final RegistrationStore store = new RegistrationStore(
            NodeConfig.defaults().limits().store(), NodeConfig.defaults().lease());
    private Now now = new Now(0, 1_700_000_000_000L);

    private void register(Namespace namespace, Instance instance) {
        var request = new RegisterRequest(
                instance, List.of(), Optional.of(Duration.ofSeconds(10)), RegisterMode.REPLACE, OptionalLong.empty());
        store.register(RegisterCommand.of(namespace, request), now);
    }

    private static Instance instance(int service, int number) {
        return Instance.of(new ServiceName("s" + service), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId("i" + number));
    }

    private List<InstanceSnapshot> records(BucketScan scan) {
        List<InstanceSnapshot> records = new ArrayList<>();
        for (int bucket = 0; bucket < Buckets.COUNT; bucket = scan.bucketAfter(bucket)) {
            scan.visitRecords(bucket, Optional.empty(), (instance, entries, hashes) -> true, now, records::add);
        }
        return records;
    }

    private void change(SplittableRandom random, Namespace namespace) {
        Instance instance = instance(random.nextInt(5), random.nextInt(20));
        InstanceId id = StoreKeys.key(namespace, instance.id());
        InstanceStatus status =
                random.nextBoolean() ? InstanceStatus.UP : STATUSES.get(random.nextInt(STATUSES.size()));
        Optional<InstanceSnapshot> known = store.snapshot(id, now).filter(InstanceSnapshot::home);
        int choice = random.nextInt(6);
        if (known.isEmpty() || choice < 2) {
            register(namespace, instance.withStatus(status).withWeight(random.nextInt(3)));
        } else if (choice == 2) {
            store.setStatus(id, status, "", now);
        } else if (choice == 3) {
            store.setVerdict(known.get().instance(), random.nextBoolean(), "refused", now);
        } else if (choice == 4) {
            store.deregister(new LeaseRef(id, known.get().generation()), now);
        } else {
            store.releaseHome(new LeaseRef(id, known.get().generation()), now);
        }
    }

    @Seeds(count = 4)
    void indexFollowsRandomChanges(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 0; step < 1_500; step++) {
            now = new Now(now.nanos() + 100_000_000, now.epochMillis() + 100);
            Namespace namespace = NAMESPACES.get(random.nextInt(NAMESPACES.size()));
            Predicate<InstanceId> share = step / 100 % 2 == 0 ? ALL : HALF;
            change(random, namespace);
            store.tick(now);
            if (step % 10 == 9) {
                store.health().recount();
            }

            List<InstanceSnapshot> all = records(store.scan(Optional.of(namespace)));
            Map<InstanceGroup, GroupCount> expected = new HashMap<>();
            all.stream()
                    .filter(stored -> share.test(stored.id()))
                    .forEach(stored -> expected.merge(
                            InstanceGroup.of(stored.instance().serviceName().value()),
                            new GroupCount(InstanceHealth.of(stored).asCounts(), 0),
                            GroupCount::plus));
            all.removeIf(stored -> InstanceHealth.of(stored).status() == InstanceStatus.UP);
            assertThat(store.health().counts(namespace, share))
                    .as("seed %d, step %d", seed, step)
                    .isEqualTo(step % 100 < 9 ? Optional.empty() : Optional.of(expected));
            assertThat(records(store.health().scanNotUp(Optional.of(namespace))))
                    .as("seed %d, step %d", seed, step)
                    .isEqualTo(all);
        }
    }

    @Test
    void recountTakesSeveralTicksAndIncludesTheWritesBetweenThem() {
        for (int i = 0; i < 3_000; i++) {
            register(Namespace.DEFAULT, instance(0, i));
        }
        int moved = 0;
        while (store.health().counts(Namespace.DEFAULT, ALL).isEmpty()) {
            for (int i = 0; i < 100; i++) {
                register(Namespace.DEFAULT, instance(1, moved++));
            }
            store.health().recount();
        }

        assertThat(moved).isGreaterThan(100);
        assertThat(store.health().counts(Namespace.DEFAULT, ALL))
                .contains(Map.of(
                        InstanceGroup.of("s0"), new GroupCount(new InstanceCounts(3_000 - moved, 0, 0, 0), 0),
                        InstanceGroup.of("s1"), new GroupCount(new InstanceCounts(moved, 0, 0, 0), 0)));
    }

    @Test
    void countsTakeMemoryOnlyWhileTheirServiceIsCounted() {
        register(Namespace.DEFAULT, instance(0, 0));
        long bytes = store.memory().usedBytes();

        store.health().counts(Namespace.DEFAULT, ALL);
        store.health().recount();
        assertThat(store.memory().usedBytes()).isGreaterThan(bytes);

        store.health().counts(Namespace.DEFAULT, id -> false);
        store.health().recount();
        assertThat(store.memory().usedBytes()).isEqualTo(bytes);
    }
}
