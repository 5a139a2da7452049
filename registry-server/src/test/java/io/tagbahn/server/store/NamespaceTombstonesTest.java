// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The churn of one namespace evicts no tombstone of a quiet one. */
class NamespaceTombstonesTest {

    private static final Now NOW = new Now(0, 1_700_000_000_000L);

    private static InstanceId id(String namespace, int number) {
        return StoreKeys.key(new Namespace(namespace), new InstanceId("cards-" + number));
    }

    @Test
    void removedInstancesOfAQuietNamespaceAreRemembered() {
        Tombstones tombstones = new Tombstones(40, Long.MAX_VALUE / 2);
        IntStream.range(0, 5).forEach(i -> tombstones.put(id("prod", i), 7 + i, 0));
        IntStream.range(0, 1_000).forEach(i -> tombstones.put(id("preview", i), 1, 0));

        IntStream.range(0, 5)
                .forEach(i -> assertThat(tombstones.sorted(Buckets.of(id("prod", i)), 0))
                        .extracting(Tombstone::id)
                        .containsOnlyOnce(id("prod", i)));
        assertThat(IntStream.range(0, 5).mapToLong(i -> tombstones.newest(id("prod", i), 0)))
                .containsExactly(7L, 8L, 9L, 10L, 11L);
        assertThat(tombstones.newest(id("preview", 999), 0)).isOne();
        assertThat(tombstones.count()).isEqualTo(40);
    }

    @Test
    void clearedOverridesOfAQuietNamespaceAreRememberedInAnyOrder() {
        List<OverrideCopy> copies = new ArrayList<>();
        for (int i = 1; i <= 2 * OperatorOverrides.CLEARED_MAX; i++) {
            String namespace = i <= 3 ? "prod" : "preview-" + i % 2;
            copies.add(new OverrideCopy(id(namespace, i), new OperatorOverride(InstanceStatus.UP, "", i), 0));
        }
        OperatorOverrides inOrder = merged(copies);
        Collections.shuffle(copies, new Random(1));

        assertThat(inOrder.newest(id("prod", 1)).version()).isOne();
        assertThat(inOrder.snapshot(NOW)).hasSize(OperatorOverrides.CLEARED_MAX);
        assertThat(merged(copies).digest()).isEqualTo(inOrder.digest());
    }

    private static OperatorOverrides merged(List<OverrideCopy> copies) {
        OperatorOverrides overrides = new OperatorOverrides(10, id -> false, id -> {});
        copies.forEach(copy -> overrides.merge(copy, NOW));
        return overrides;
    }
}
