// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Instance;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Thousands of virtual threads use one {@link SemanticIndex}. */
@SuppressWarnings("NullAway.Init") // start() sets the fields
@Tag("extended")
final class LookupBurstTest {

    private static final int THREADS = 10_000;
    private static final SparqlSelector ABOVE = SparqlSelector.parse(
            "SELECT ?provider { ?provider <urn:shop:fee> ?fee FILTER (?fee > ?min) } ORDER BY ?fee LIMIT 1");

    private static TestCluster cluster;
    private static RegistryClient registry;
    private static SemanticIndex index;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        // A busy machine must not make the node shed load.
        cluster = new TestCluster(folder, 1, Map.of("admission.mode", "off"));
        InferenceConfig patient =
                InferenceConfig.defaults().withCallTimeout(PATIENCE).withTimeout(Duration.ofMinutes(2));
        registry = RegistryClient.connect(cluster.throughLinks().withInference(patient));
        TestProviders.register(registry, "acme", "1", 9001);
        TestProviders.register(registry, "giro", "20000", 9002);
        index = SemanticIndex.over(registry, Reasoning.rdfs().withTags());
        index.select(ABOVE.with("min", 0));
    }

    @AfterAll
    static void stop() throws IOException {
        registry.close();
        cluster.close();
    }

    /** Starts all lookups while the node cannot respond, so that they are all pending at once. */
    private static List<Future<SemanticAnswer>> burst(IntFunction<SemanticAnswer> lookup) throws InterruptedException {
        CountDownLatch started = new CountDownLatch(THREADS);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.link(0).freeze();
            List<Future<SemanticAnswer>> answers = IntStream.range(0, THREADS)
                    .mapToObj(i -> threads.submit(() -> {
                        started.countDown();
                        return lookup.apply(i);
                    }))
                    .toList();
            started.await();
            cluster.link(0).restore();
            return answers;
        }
    }

    private static void assertFresh(SemanticAnswer answer, int port) {
        assertThat(answer.freshness().stale()).isFalse();
        assertThat(answer.instances()).map(Instance::port).containsExactly(port);
    }

    @Test
    void differingLookupsAllGetTheirOwnAnswers() throws InterruptedException, ExecutionException {
        List<Future<SemanticAnswer>> answers = burst(i -> index.select(ABOVE.with("min", i % 2 == 0 ? -i : i)));

        for (int i = 0; i < THREADS; i++) {
            assertFresh(answers.get(i).get(), i % 2 == 0 ? 9001 : 9002);
        }
    }

    @Test
    void equalLookupsShareTheirWorkButNotAnInterrupt() throws InterruptedException, ExecutionException {
        long callsBefore = registry.counters().attempts();

        List<Future<SemanticAnswer>> answers = burst(i -> {
            if (i % 10 == 0) {
                Thread.currentThread().interrupt();
            }
            return index.select(ABOVE.with("min", 0));
        });

        for (int i = 0; i < THREADS; i++) {
            if (i % 10 != 0) {
                assertFresh(answers.get(i).get(), 9001);
            }
        }
        assertThatThrownBy(answers.getFirst()::get).hasCauseInstanceOf(OutcomeUnknown.class);
        assertThat(registry.counters().attempts() - callsBefore).isLessThan(THREADS);
    }
}
