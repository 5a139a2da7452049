// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.PAYMENT;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller whose hosts a copy selects. */
class CopyCallerTest {

    private Node node;
    private RegistryClient client;

    @BeforeEach
    void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        client = RegistryClient.connect(TestClients.patient(node));
    }

    @AfterEach
    void stop() {
        client.close();
        node.kill();
    }

    @Test
    void queryOfACallerIsNotEvictedByOtherQueries() {
        try (SemanticCopy copy = SemanticCopy.of(client, List.of());
                Caller payments = Caller.of(copy, PAYMENT)) {
            client.register("cards", "10.0.0.1:1", NS + "payment");
            await().until(() -> payments.hosts().size() == 1);

            CompletableFuture.allOf(IntStream.range(0, SemanticCopy.LIVE_QUERIES_MAX)
                            .mapToObj(i -> copy.discoverAsync(MatchQuery.parse(NS + "other" + i))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            client.register("cards", "10.0.0.1:2", NS + "payment");

            await().until(() -> payments.hosts().size() == 2);
        }
    }
}
