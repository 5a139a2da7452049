// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.replica.CheckpointStore;
import io.tagbahn.server.cluster.replica.LeaseCheckpoint;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The checkpoint that a store writes when it closes. */
class FinalCheckpointTest {

    private final List<Change> saved = new ArrayList<>();
    private long nanos;

    private Now now() {
        return new Now(nanos, 1_700_000_000_000L);
    }

    @Test
    void leaseLosesTheTimeSinceTheLastTick() {
        RegistrationStore store = new RegistrationStore(
                NodeConfig.defaults().limits().store(), NodeConfig.defaults().lease());
        LocalStore local = new LocalStore(
                store,
                tick -> new InlineWriter(tick, this::now),
                now(),
                List.of(),
                overrides -> CompletableFuture.completedFuture(null));
        local.keepCheckpoint(Optional.empty(), new InMemoryDisk(), Duration.ofMinutes(10));
        RegisterRequest request = new RegisterRequest(
                Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80")),
                List.of(),
                Optional.of(Duration.ofSeconds(30)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        store.register(RegisterCommand.of(request), now());

        nanos += Duration.ofMillis(40).toNanos();
        local.checkpoint().orElseThrow().stopAs(LeaseCheckpoint.Stop.COMPLETE);
        local.close();

        assertThat(saved)
                .map(change -> ((Change.RecordCopy) change).leftMillis())
                .containsExactly(29_960L);
    }

    private final class InMemoryDisk implements CheckpointStore {
        @Override
        public void replace(Pages changes, Map<Namespace, Long> epochs) {
            saved.clear();
            append(changes);
        }

        @Override
        public void append(Pages changes) {
            changes.read(0).thenAccept(page -> saved.addAll(page.changes()));
        }

        @Override
        public void touch() {}

        @Override
        public void markComplete() {}

        @Override
        public boolean isBusy() {
            return false;
        }

        @Override
        public boolean needsReplacing() {
            return false;
        }
    }
}
