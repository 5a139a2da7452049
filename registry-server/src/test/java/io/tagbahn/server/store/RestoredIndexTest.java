// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.edge.peer.WirePeer;
import io.tagbahn.server.protocol.RecoveryStatus;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.RestoredLeases;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RestoredIndexTest {

    private static final Namespace LARGE = new Namespace("large");
    private static final Namespace SMALL = new Namespace("small");

    private final RestoredIndex index = new RestoredIndex();

    private static InstanceId id(Namespace namespace, int number) {
        return StoreKeys.key(namespace, new InstanceId("cards" + number));
    }

    @Test
    void namespaceBeyondTheLimitCountsAsAWhole() {
        IntStream.rangeClosed(1, RestoredLeases.IDS_MAX).forEach(i -> index.set(id(LARGE, i), true));
        index.set(id(SMALL, 1), true);
        assertThat(index.all().includes(id(SMALL, 1))).as("before any tick").isTrue();
        index.tick();
        assertThat(index.all().includes(id(LARGE, 0))).isTrue();
        assertThat(index.all().includes(id(SMALL, 0))).isFalse();

        index.set(id(LARGE, 1), false);
        index.tick();

        assertThat(index.all().includes(id(LARGE, 1))).isFalse();
        assertThat(index.all().includes(id(LARGE, 2))).isTrue();
    }

    @Test
    void otherNodesReceiveTheIds() {
        index.set(id(SMALL, 1), true);
        index.tick();
        ReplicaStatus sent = new ReplicaStatus(1, true, true, List.of(), OptionalLong.empty(), RecoveryStatus.NONE)
                .withRecovery(new RecoveryStatus(0, index.own(), false));

        assertThat(WirePeer.fromWire(WirePeer.toWire(sent))
                        .recovery()
                        .restored()
                        .ids())
                .containsExactly(id(SMALL, 1));
    }

    @Test
    void namespaceThatAnEarlierReleaseReportsWithoutIdsCountsAsAWhole() {
        index.set(id(SMALL, 1), true);
        index.tick();

        index.elsewhere(RestoredLeases.of(Set.of(SMALL), Set.of()));

        assertThat(index.all().includes(id(SMALL, 2))).isTrue();
        assertThat(index.own().includes(id(SMALL, 2))).isFalse();
    }
}
