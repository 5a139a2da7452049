// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Overloaded;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.ontology.OntologyFiles;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class InferenceEngineTest {

    private static final long NOW_NANOS = 1_000;

    @Test
    void lateQueryIsShedOnlyIfAnotherWaitsBehindIt() {
        try (InferenceEngine engine = new InferenceEngine(
                NodeConfig.defaults().ontologies(), OntologyFiles.inMemory(), 1, 1_000_000, () -> NOW_NANOS)) {
            CompletableFuture<String> gate = new CompletableFuture<>();
            CompletionStage<String> blocking = engine.submit(gate::join);
            CompletionStage<String> first = engine.submit(NOW_NANOS - 1, () -> "first");
            CompletionStage<String> last = engine.submit(NOW_NANOS - 1, () -> "last");

            gate.complete("open");

            assertThat(blocking.toCompletableFuture().join()).isEqualTo("open");
            assertThatThrownBy(first.toCompletableFuture()::join).hasCauseInstanceOf(Overloaded.class);
            assertThat(last.toCompletableFuture().join()).isEqualTo("last");
        }
    }
}
