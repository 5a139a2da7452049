// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients with an executor that the application supplies. */
class CallbackExecutorTest {

    private static Node node;

    @BeforeAll
    static void startNode(@TempDir Path folder) {
        node = TestNodes.start(folder);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @Test
    void listenersAndStagesWaitForTheExecutorButCallersDoNot() {
        Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(node), tasks::add);
                Caller cards = Caller.of(client, CallTarget.named("cards"))) {
            client.register("cards", "10.0.0.5:8001");
            CompletableFuture<Thread> listener = new CompletableFuture<>();
            client.inNamespace("default").watch(List.of("cards"), peers -> listener.complete(Thread.currentThread()));
            CompletableFuture<ServicePeers> stage =
                    client.discoverAsync("cards").toCompletableFuture();
            // One task each for the registration, the watch and the lookup.
            await().until(() -> cards.hosts().size() == 1 && tasks.size() == 3);
            assertThat(stage).isNotDone();
            tasks.forEach(Runnable::run);
            assertThat(stage).isCompleted();
            assertThat(listener).isCompletedWithValue(Thread.currentThread());
        }
    }

    @Test
    void listenerOnADirectExecutorMayCallTheClient() {
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(node), Runnable::run)) {
            CompletableFuture<String> id = new CompletableFuture<>();
            client.watch(List.of("cards"), peers -> id.complete(client.status().id()));
            assertThat(id).succeedsWithin(PATIENCE).isEqualTo(node.id());
        }
    }

    @Test
    void stageCompletesIfTheExecutorRejectsIt() {
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(node))) {
            RegistryClient view = client.withCallbackExecutor(task -> {
                throw new RejectedExecutionException("shut down");
            });
            assertThat(view.statusAsync()).succeedsWithin(PATIENCE);
        }
    }
}
