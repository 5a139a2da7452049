// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever is pending when a client is closed, or comes later, fails. */
class ClosedClientTest {

    private static final MatchQuery CARD = MatchQuery.parse("urn:card");

    private static Node node;
    private static RegistryClient service;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        service = RegistryClient.connect(TestClients.patient(node));
        service.register("cards", "10.0.0.5:8080", "urn:card");
    }

    @AfterAll
    static void stop() {
        service.close();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_600})
    void laterLookupsAndWatchesFailWhateverIsCached(int refreshSeconds) {
        RegistryClient client = RegistryClient.connect(TestClients.patient(node)
                .withKept(KeptConfig.defaults().withRefreshEvery(Duration.ofSeconds(refreshSeconds))));
        List<Runnable> lookups = List.of(
                () -> client.discover("cards"),
                () -> client.tagDiscover("urn:card"),
                () -> client.semanticDiscover(CARD),
                () -> client.query(InstanceQuery.builder().all("cards").build()));
        lookups.forEach(Runnable::run);
        client.close();

        lookups.forEach(lookup -> assertThatThrownBy(lookup::run).isInstanceOf(Unreachable.class));
        assertFailsAsClosed(failureOfAWatch(client));
        assertFailsAsClosed(firstList(client));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pendingLookupsAndWatchesFailWhateverIsCached(boolean isView) throws IOException {
        try (TcpProxy link = new TcpProxy(node.address());
                RegistryClient root = RegistryClient.connect(TestClients.patient(link.address()))) {
            RegistryClient client = isView ? root.withoutFallback() : root;
            SemanticIndex index = SemanticIndex.over(client, List.of());
            client.discover("cards");
            index.discover(CARD);
            link.freeze();
            SemanticCopy copy = SemanticCopy.of(client, List.of());
            List<CompletionStage<?>> pending = List.of(
                    client.discoverAsync("cards"),
                    index.discoverAsync(CARD),
                    copy.discoverAsync(CARD),
                    failureOfAWatch(client),
                    firstList(client));
            client.close();

            pending.forEach(ClosedClientTest::assertFailsAsClosed);
            assertThatThrownBy(() -> copy.awaitReady(PATIENCE)).isInstanceOf(Unreachable.class);
        }
    }

    private static CompletionStage<?> firstList(RegistryClient client) {
        return InstanceWatch.of(client, CallTarget.named("cards"), InstanceWatch.Listener.NONE)
                .first();
    }

    private static CompletionStage<?> failureOfAWatch(RegistryClient client) {
        CompletableFuture<TagPeers> outcome = new CompletableFuture<>();
        client.watch(List.of("cards"), new WatchListener<>() {
            @Override
            public void changed(TagPeers peers) {
                outcome.complete(peers);
            }

            @Override
            public void failed(RegistryException error) {
                outcome.completeExceptionally(error);
            }
        });
        return outcome;
    }

    private static void assertFailsAsClosed(CompletionStage<?> stage) {
        assertThat(stage.toCompletableFuture())
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(Unreachable.class)
                .withMessageEndingWith("is closed");
    }
}
