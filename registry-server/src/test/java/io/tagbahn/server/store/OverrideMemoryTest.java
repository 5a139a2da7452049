// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.HeapShare;
import io.tagbahn.server.protocol.OverrideChange;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.WeightChange;
import io.tagbahn.server.protocol.WriteRequest.StatusChange;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The limit on the memory of overrides, which namespaces share. */
class OverrideMemoryTest {

    private static final Now NOW = new Now(0, 1_700_000_000_000L);
    private static final String REASON = "r".repeat(1_024);
    private static final int BEYOND_LIMIT = (int) (HeapShare.OVERRIDES.bytesMax() / REASON.length() / 2);

    private final OperatorOverrides overrides = new OperatorOverrides(Integer.MAX_VALUE, id -> false, id -> {});
    private long version;

    private static InstanceId id(String namespace, int number) {
        return StoreKeys.key(new Namespace(namespace), new InstanceId("cards-" + (1_000_000 + number)));
    }

    private static StatusChange drain(String namespace, int number) {
        return new StatusChange(id(namespace, number), InstanceStatus.DRAINING, REASON, "");
    }

    private void replicate(OverrideChange change) {
        overrides.merge(new OverrideCopy(change.id(), change.at(++version), 0), NOW);
    }

    /** Returns false if the write is refused at the limit. */
    private boolean write(OverrideChange change) {
        Throwable refusal = catchThrowable(() -> overrides.checkLimit(change));
        if (refusal != null) {
            assertThat(refusal).matches(OperatorOverrides::isLimitReached).hasMessageContaining("-Xmx");
            return false;
        }
        replicate(change);
        return true;
    }

    @Test
    void fullNamespaceRefusesOnlyGrowthAndLeavesRoomForAnother() {
        int count = 0;
        while (count < BEYOND_LIMIT && write(drain("preview", count))) {
            count++;
        }

        assertThat(count).isLessThan(BEYOND_LIMIT);
        assertThat(write(new WeightChange(id("preview", 0), OptionalInt.of(1), REASON, REASON)))
                .isFalse();
        assertThat(write(new StatusChange(id("preview", 0), InstanceStatus.OUT_OF_SERVICE, REASON, "")))
                .isTrue();
        assertThat(write(new StatusChange(id("preview", 0), InstanceStatus.UP, "", "")))
                .isTrue();
        assertThat(write(drain("preview", count))).isTrue();
        assertThat(write(drain("prod", 0))).isTrue();
    }

    @Test
    void copiesAreKeptBeyondTheLimitAndOneEvictionMakesRoomForOneWrite() {
        for (int i = 0; i < BEYOND_LIMIT; i++) {
            replicate(drain("preview", i));
        }
        assertThat(overrides.snapshot(NOW)).hasSize(BEYOND_LIMIT);
        assertThat(write(drain("preview", BEYOND_LIMIT))).isFalse();

        overrides.evict(id("preview", 0), NOW);

        assertThat(overrides.active(id("preview", 0))).isEmpty();
        assertThat(write(drain("preview", BEYOND_LIMIT))).isTrue();
        assertThat(write(drain("preview", BEYOND_LIMIT + 1))).isFalse();
    }
}
