// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.store.InstanceSnapshot;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DeferredPostingsTest {

    private static final Instance CARDS = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"));

    /** The store's clock stands still, so this deadline never passes. */
    private static final long DEADLINE_NANOS = 60_000_000_000L;

    private final LocalStore local = new LocalStore(
            NodeConfig.defaults().limits().store(),
            NodeConfig.defaults().lease(),
            100,
            () -> 0,
            InstantSource.system(),
            List.of(),
            overrides -> CompletableFuture.completedFuture(null));
    private final DeferredPostings deferred = new DeferredPostings(local);

    @BeforeEach
    void start() {
        local.start();
    }

    @AfterEach
    void stop() {
        local.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    /** Merges one source's part of a version, as a state transfer does. */
    private void receive(long generation, String... entries) {
        receive(new Change.PostedCopy(
                CARDS,
                List.of(entries),
                generation,
                OperatorOverride.NONE,
                0,
                HealthVerdict.NONE,
                RecordFingerprint.UNKNOWN));
    }

    private void receive(Change part) {
        join(local.merge(join(deferred.takeFrom(List.of(part), DEADLINE_NANOS)), DEADLINE_NANOS));
    }

    private List<String> posted() {
        return Stream.of("beta", "cards", "wallet").filter(local::hasEntry).toList();
    }

    @Test
    void instanceStaysUnderItsNameWhileThePartsOfANewVersionArrive() {
        receive(1, "cards", "wallet");

        receive(2, "beta");
        assertThat(posted()).containsExactly("cards", "wallet");
        receive(2, "cards");
        join(deferred.merge(DEADLINE_NANOS));

        assertThat(posted()).containsExactly("beta", "cards");
    }

    @Test
    void partsOfOneGenerationAreOrderedAsInTheStore() {
        HealthVerdict failing = new HealthVerdict(true, "refused", 5);
        receive(1, "cards");

        receive(new Change.PostedCopy(
                CARDS, List.of("beta"), 2, OperatorOverride.NONE, 9, HealthVerdict.NONE, RecordFingerprint.UNKNOWN));
        receive(new Change.PostedCopy(
                CARDS, List.of("cards"), 2, OperatorOverride.NONE, 9, failing, RecordFingerprint.UNKNOWN));
        receive(new Change.PostedCopy(
                CARDS, List.of("wallet"), 2, OperatorOverride.NONE, 8, HealthVerdict.NONE, RecordFingerprint.UNKNOWN));
        join(deferred.merge(DEADLINE_NANOS));

        assertThat(posted()).containsExactly("beta", "cards");
        Optional<InstanceSnapshot> stored =
                join(local.write(DEADLINE_NANOS, (store, now) -> store.snapshot(CARDS.id(), now)));
        assertThat(stored).map(InstanceSnapshot::verdict).contains(failing);
    }

    @Test
    void partsOfDifferentVersionsAreNotUnited() {
        receive(1, "cards");

        receive(3, "beta", "cards");
        receive(2, "wallet");
        join(deferred.merge(DEADLINE_NANOS));

        assertThat(posted()).containsExactly("beta", "cards");
    }
}
