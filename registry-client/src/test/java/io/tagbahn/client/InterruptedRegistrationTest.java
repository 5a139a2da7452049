// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.Instance;
import io.tagbahn.model.OutcomeUnknown;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing stays registered once the application has given up. Leases are too long to expire. */
@Tag("extended")
class InterruptedRegistrationTest {

    private static final Instance CARDS = SimulatedClient.instance("cards", 8001);

    private static TestCluster cluster;

    @BeforeAll
    static void startNode(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, 1, Map.of("lease.min", "10m", "lease.default", "10m"));
    }

    @AfterAll
    static void stopNode() throws IOException {
        cluster.close();
    }

    private static void assertAbandoned(RegistryClient client) {
        cluster.link(0).restore();
        // One call registers the instance, and one deregisters it.
        await().until(() -> client.counters().succeeded() == 2);
        assertThat(cluster.node(0).status().instances()).isZero();
        assertThat(client.register(CARDS, List.of()).state()).isEqualTo(RegistrationState.REGISTERED);
    }

    @Test
    void interruptedRegistrationIsAbandoned() {
        try (RegistryClient client = RegistryClient.connect(cluster.throughLinks())) {
            cluster.link(0).freeze();
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> client.register(CARDS, List.of())).isInstanceOf(OutcomeUnknown.class);
            assertThat(Thread.interrupted()).isTrue();
            assertAbandoned(client);
        }
    }

    @Test
    void cancelledRegistrationIsAbandoned() {
        try (RegistryClient client = RegistryClient.connect(cluster.throughLinks())) {
            cluster.link(0).freeze();
            client.registerAsync(CARDS, List.of(), RegistrationListener.NONE)
                    .toCompletableFuture()
                    .cancel(false);
            assertAbandoned(client);
        }
    }

    @Test
    void interruptedThreadStillDeregistersWhenItClosesTheClient() {
        RegistryClient client = RegistryClient.connect(cluster.direct());
        List<Registration> registrations = IntStream.range(0, 300)
                .mapToObj(i -> client.keepRegistered(
                        SimulatedClient.instance("wallet", 8000 + i), List.of(), RegistrationListener.NONE))
                .toList();
        await().until(() -> cluster.node(0).status().instances() == 300);
        Thread.currentThread().interrupt();
        client.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(registrations).extracting(Registration::state).containsOnly(RegistrationState.CLOSED);
        assertThat(cluster.node(0).status().instances()).isZero();
    }
}
