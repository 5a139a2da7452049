// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.Iri;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.ontology.OntologyFiles;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** JVM errors such as stack or heap exhaustion fail only the operation in which they occur. */
class JvmErrorsTest {

    private final InferenceEngine meaning = new InferenceEngine(
            NodeConfig.defaults().ontologies(),
            OntologyFiles.inMemory(),
            Runnable::run,
            Runnable::run,
            1_000_000,
            () -> 0);

    private static Throwable failure(CompletionStage<?> stage) {
        CompletableFuture<?> future = stage.toCompletableFuture();
        assertThat(future).isCompletedExceptionally();
        return future.<Throwable>handle((value, error) -> error).join();
    }

    private static byte[] overflow() {
        throw new StackOverflowError("told by a test");
    }

    @Test
    void queryThatOverflowsTheStackFails() {
        assertThat(failure(meaning.submit(JvmErrorsTest::overflow))).isInstanceOf(RegistryFault.class);
    }

    @Test
    void documentThatOverflowsTheStackFails() {
        assertThat(failure(meaning.repository().draft(new Iri("http://example.org/o"), "", memory -> overflow())))
                .isInstanceOf(RegistryFault.class);
    }

    @Test
    void schedulerSurvivesAnError() throws Exception {
        try (ThreadScheduler timer = new ThreadScheduler("errors", ThreadScheduler.OnClose.DISCARD)) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            timer.after(Duration.ZERO, JvmErrorsTest::overflow);
            timer.after(Duration.ofMillis(1), () -> done.complete(true));
            assertThat(done.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
    }
}
