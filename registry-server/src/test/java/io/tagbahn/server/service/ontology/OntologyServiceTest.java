// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.Iri;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.service.SingleNodeCluster;
import io.tagbahn.server.service.gateway.Phase;
import io.tagbahn.server.service.gateway.RequestGuard;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Ontology changes while the ontology thread is blocked, with a test-controlled clock. */
class OntologyServiceTest {

    private static final Iri IRI = new Iri("http://example.org/o");
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private final AtomicLong nanos = new AtomicLong(1);
    private final InstantSource clock = () -> Instant.ofEpochMilli(1_700_000_000_000L + nanos.get() / 1_000_000);
    private final LocalStore replica = new LocalStore(
            NodeConfig.defaults().limits().store(),
            NodeConfig.defaults().lease(),
            100,
            nanos::get,
            clock,
            List.of(),
            words -> CompletableFuture.completedFuture(null));
    private final InferenceEngine meaning = SingleNodeCluster.meaning(nanos::get);
    private final Queue<Runnable> timers = new ConcurrentLinkedQueue<>();
    private final Cluster cluster = SingleNodeCluster.of(replica, nanos::get, clock, (delay, task) -> {
        timers.add(task);
        return () -> timers.remove(task);
    });
    private final ServiceLimits limits = new ServiceLimits(10, 10, 10, ServiceLimits.RESPONSE_BYTES_MIN);
    private final RequestGuard guard =
            new RequestGuard(Access.open(), SingleNodeCluster.data(cluster, meaning), "n", nanos::get, Duration.ZERO);

    private final OntologyService service = new OntologyService(guard, limits);
    private final CompletableFuture<Void> held = new CompletableFuture<>();

    @BeforeEach
    void start() {
        replica.onEntries(meaning.indexer());
        meaning.start();
        replica.start();
        cluster.start(List.of(), () -> true);
        guard.phase(Phase.READY);
        Awaitility.await().until(() -> meaning.repository().isLoaded());
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        meaning.repository().submit(() -> {
            busy.complete(true);
            return held.join();
        });
        busy.join();
    }

    @AfterEach
    void stop() {
        held.complete(null);
        cluster.close();
        meaning.close();
        replica.close();
    }

    private CompletionStage<OntologyReceipt> put(Iri iri, String name) {
        return put(iri, name, OntologyService.Condition.NONE);
    }

    private CompletionStage<OntologyReceipt> put(Iri iri, String name, OntologyService.Condition condition) {
        String document = "<urn:x:" + name + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:x:b> .";
        return service.put(
                        new OntologyPut(
                                iri,
                                ByteBuffer.wrap(document.getBytes(StandardCharsets.UTF_8)),
                                "text/turtle",
                                Optional.empty(),
                                ChangeOptions.APPLY,
                                false),
                        condition,
                        CallContext.NONE.withDeadline(DEADLINE))
                .thenApply(ChangeResult::receipt);
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    /** A change that finds the lock taken waits on a timer before it asks again. */
    private void awaitTurn(CompletionStage<?> change) {
        Awaitility.await().until(() -> {
            List.copyOf(timers).stream().filter(timers::remove).forEach(Runnable::run);
            return change.toCompletableFuture().isDone();
        });
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static Throwable failure(CompletionStage<?> stage) throws Exception {
        return stage.<Throwable>handle((value, error) -> error == null ? new AssertionError("succeeded") : error)
                .thenApply(error -> error.getCause() == null ? error : error.getCause())
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void ofTwoChangesWhoseConditionHeldOnArrivalOnlyOneIsApplied() throws Exception {
        CompletionStage<OntologyReceipt> first = put(IRI, "a", Optional::isEmpty);
        CompletionStage<OntologyReceipt> second = put(IRI, "c", Optional::isEmpty);

        held.complete(null);
        awaitTurn(second);

        assertThat(failure(second)).isInstanceOf(StaleGeneration.class);
        assertThat(get(service.list(CallContext.NONE)))
                .containsExactly(get(first).info());
    }

    @Test
    void changeDequeuedAfterItsDeadlineHasNoEffect() throws Exception {
        CompletionStage<OntologyReceipt> late = put(IRI, "a");
        pass(DEADLINE);
        held.complete(null);
        assertThat(failure(late)).isInstanceOf(Overloaded.class);
        assertThat(meaning.repository().active().head(IRI.value())).isEmpty();
        String kept = get(put(IRI, "b")).info().contentHash();
        assertThat(meaning.repository().active().head(IRI.value()).orElseThrow().contentHash())
                .isEqualTo(kept);
    }

    @Test
    void versionIsTheAdmissionTime() throws Exception {
        long admitted = clock.millis();
        CompletionStage<OntologyReceipt> put = put(IRI, "a");
        pass(DEADLINE.dividedBy(2));
        held.complete(null);
        assertThat(get(put).info().version()).isEqualTo(admitted);
    }

    @Test
    void laterOfTwoSimultaneousChangesWins() throws Exception {
        CompletionStage<OntologyReceipt> one = put(IRI, "a");
        CompletionStage<OntologyReceipt> other = put(IRI, "b");
        held.complete(null);
        long before = get(one).info().version();
        awaitTurn(other);
        OntologyReceipt last = get(other);
        assertThat(last.info().version()).isEqualTo(before + 1);
        assertThat(meaning.repository().active().head(IRI.value()).orElseThrow().contentHash())
                .isEqualTo(last.info().contentHash());
    }

    @Test
    void documentsInProgressAreBounded() throws Exception {
        CompletionStage<OntologyReceipt> one = put(IRI, "a");
        CompletionStage<OntologyReceipt> two = put(new Iri("http://example.org/p"), "a");
        assertThat(failure(put(new Iri("http://example.org/q"), "a")))
                .isInstanceOfSatisfying(Overloaded.class, refused -> {
                    assertThat(refused.signal()).isEqualTo(Signal.RETRY_AFTER);
                    assertThat(refused.retryAfter()).isPresent();
                });
        held.complete(null);
        get(one);
        awaitTurn(two);
        get(two);
        assertThat(get(put(new Iri("http://example.org/q"), "a")).info().triples())
                .isEqualTo(1);
    }
}
