// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OperatorOverride;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointedLeasesTest {

    private final RegistrationStore store = new RegistrationStore(
            NodeConfig.defaults().limits().store(), NodeConfig.defaults().lease());

    private static Now at(int seconds) {
        return new Now(Duration.ofSeconds(seconds).toNanos(), 1_700_000_000_000L + 1_000L * seconds);
    }

    @Test
    void ringChangeAndDuplicateCopyLeaveNothingToSave() {
        Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"));
        Change.RecordCopy copy =
                new Change.RecordCopy(instance, List.of("blue", "cards"), 1, 5_000, 5_000, OperatorOverride.NONE, 7);
        store.checkpointed().noteChanges(10);
        store.apply(copy, at(0));
        assertThat(store.checkpointed().takeChanged()).containsExactly(instance.id());

        store.own("cards"::equals, true);
        store.releasePosted(instance.id(), at(1));
        store.apply(copy, at(2));

        assertThat(store.checkpointed().takeChanged()).isEmpty();
        InstanceSnapshot stored = store.snapshot(instance.id(), at(2)).orElseThrow();
        assertThat(stored.posted()).containsExactly("cards");
        assertThat(stored.leftMillis()).isEqualTo(5_000);
    }

    @Test
    void delayedCopyDoesNotExtendARestoredLease() {
        Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"));
        Change.RecordCopy passedOn = new Change.RecordCopy(
                        instance, List.of("cards"), 1, 5_000, 4_000, OperatorOverride.NONE, 7)
                .withRestored(true);
        store.apply(passedOn, at(0));
        store.apply(passedOn, at(3));

        assertThat(store.snapshot(instance.id(), at(3)).orElseThrow().leftMillis())
                .isEqualTo(1_000);
    }

    @Test
    void onlyAConfirmedCopyRevivesARestoredLeaseThatHasExpired() {
        Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"));
        Change.RecordCopy confirmed =
                new Change.RecordCopy(instance, List.of("cards"), 1, 5_000, 5_000, OperatorOverride.NONE, 7);
        Change.RecordCopy restored = confirmed.withRestored(true);
        store.apply(restored, at(0));
        assertThat(store.tick(at(6)).ended()).hasSize(1);

        store.apply(restored, at(7));
        assertThat(store.contains(instance.id())).isFalse();

        store.apply(confirmed, at(7));
        assertThat(store.contains(instance.id())).isTrue();
        assertThat(store.checkpointed().restoredIn()).isEmpty();
    }
}
