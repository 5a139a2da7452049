// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.RegisterCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BucketScanTest {

    private static final Namespace SMALL = new Namespace("small");
    private static final Now START = new Now(0, 1_700_000_000_000L);

    private final RegistrationStore store = new RegistrationStore(
            NodeConfig.defaults().limits().store(), NodeConfig.defaults().lease());
    private int bucketsVisited;

    private InstanceId register(Namespace namespace, int number, Duration lease) {
        InstanceId id = new InstanceId("cards-" + number);
        Instance instance = Instance.of(new ServiceName("cards"), new HostPort(Host.parse("10.0.0.1"), 1 + number))
                .withId(id);
        store.register(
                RegisterCommand.of(
                        namespace,
                        new RegisterRequest(
                                instance, List.of(), Optional.of(lease), RegisterMode.REPLACE, OptionalLong.empty())),
                START);
        return StoreKeys.key(namespace, id);
    }

    private List<InstanceId> scan(Optional<Namespace> namespace) {
        BucketScan scan = store.scan(namespace);
        List<InstanceId> ids = new ArrayList<>();
        bucketsVisited = 0;
        for (int bucket = 0; bucket < Buckets.COUNT; bucket = scan.bucketAfter(bucket)) {
            bucketsVisited++;
            scan.visitSnapshots(
                    bucket,
                    Optional.empty(),
                    id -> true,
                    /* withPostings= */ true,
                    START,
                    stored -> ids.add(stored.id()));
        }
        return ids;
    }

    @Test
    void scanOfANamespaceVisitsOnlyItsOwnInstancesAndBuckets() {
        IntStream.range(0, 3_000).forEach(i -> register(Namespace.DEFAULT, i, Duration.ofMinutes(1)));
        List<InstanceId> own = IntStream.range(0, 5)
                .mapToObj(i -> register(SMALL, i, Duration.ofMinutes(1)))
                .toList();

        List<InstanceId> all = scan(Optional.empty());

        assertThat(all).hasSize(3_005);
        assertThat(scan(Optional.of(SMALL)))
                .isEqualTo(all.stream().filter(own::contains).toList());
        assertThat(bucketsVisited).isLessThanOrEqualTo(1 + own.size());
        assertThat(scan(Optional.of(Namespace.DEFAULT))).hasSize(3_000).doesNotContainAnyElementsOf(own);
    }

    @Test
    void expiredInstanceLeavesTheScan() {
        InstanceId lasting = register(SMALL, 1, Duration.ofMinutes(1));
        register(SMALL, 2, Duration.ofSeconds(5));

        for (long millis = 0; millis < 10_000; millis += 100) {
            store.tick(new Now(millis * 1_000_000, START.epochMillis() + millis));
        }

        assertThat(scan(Optional.of(SMALL))).containsExactly(lasting);
        assertThat(bucketsVisited).isLessThanOrEqualTo(2);
    }
}
