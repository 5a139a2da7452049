// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.ontology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.CallContext;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.service.SingleNodeCluster;
import io.tagbahn.server.service.gateway.Phase;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.ontology.DescriptionService.Converted;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The limits of conversions. A conversion waits until the test tells it the time. */
class DescriptionServiceTest {

    private static final String DOCUMENT = "<> a <urn:payment> .";

    private final CompletableFuture<Duration> elapsed = new CompletableFuture<>();
    private final InstantSource clock = InstantSource.fixed(Instant.ofEpochSecond(1_700_000_000));
    private final LocalStore replica = new LocalStore(
            NodeConfig.defaults().limits().store(),
            NodeConfig.defaults().lease(),
            100,
            this::nanos,
            clock,
            List.of(),
            words -> CompletableFuture.completedFuture(null));
    private final InferenceEngine inference = SingleNodeCluster.meaning(this::nanos);
    private final Cluster cluster = SingleNodeCluster.of(replica, this::nanos, clock, (delay, task) -> () -> {});
    private final RequestGuard guard = new RequestGuard(
            Access.open(), SingleNodeCluster.data(cluster, inference), "n", this::nanos, Duration.ZERO);
    private final DescriptionService service =
            new DescriptionService(guard, new ServiceLimits(10, 10, 10, ServiceLimits.RESPONSE_BYTES_MIN));

    private long nanos() {
        return Thread.currentThread().getName().equals("descriptions")
                ? elapsed.join().toNanos()
                : 0;
    }

    @BeforeEach
    void start() {
        replica.start();
        cluster.start(List.of(), () -> true);
        guard.phase(Phase.READY);
    }

    @AfterEach
    void stop() {
        elapsed.complete(Duration.ZERO);
        service.close();
        cluster.close();
        inference.close();
        replica.close();
    }

    private CompletableFuture<Converted> convert(String document) {
        return convert(document.getBytes(StandardCharsets.UTF_8));
    }

    private CompletableFuture<Converted> convert(byte[] document) {
        CallContext context = CallContext.NONE.withDeadline(Duration.ofHours(1));
        return service.toTags(ByteBuffer.wrap(document), Optional.empty(), Optional.empty(), context)
                .toCompletableFuture();
    }

    @Test
    void fullQueueRefusesOnlyTheNextDocument() {
        List<CompletableFuture<Converted>> admitted = Stream.generate(() -> convert(DOCUMENT))
                .limit(DescriptionService.RUNNING_MAX + DescriptionService.WAITING_MAX)
                .toList();
        CompletableFuture<Converted> refused = convert(DOCUMENT);
        elapsed.complete(Duration.ZERO);
        assertThatThrownBy(refused::join).hasMessageContainingAll("Overloaded", "another node");
        assertThat(admitted).allSatisfy(each -> assertThat(each.join().tags()).hasSize(1));
    }

    @Test
    void longDeadlineDoesNotLiftTheTimeLimit() {
        elapsed.complete(DescriptionService.TIMEOUT_MAX);
        assertThatThrownBy(convert(DOCUMENT)::join).hasMessageContainingAll("Overloaded", "deadline exceeded");
    }

    @Test
    void documentIsLimitedAlsoAfterDecompression() {
        elapsed.complete(Duration.ZERO);
        String largest = DOCUMENT + " ".repeat(DescriptionService.DOCUMENT_BYTES_MAX - DOCUMENT.length());
        assertThat(convert(largest).join().tags()).hasSize(1);
        byte[] larger = (largest + " ").getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(convert(larger)::join).hasMessageContainingAll("document", "2097152", "to-tags");
        assertThatThrownBy(convert(Compression.compress(larger))::join).hasMessageContainingAll("document", "2097152");
    }

    @Test
    void tagsMustFitInAResponse() {
        elapsed.complete(Duration.ZERO);
        String parts = "; <urn:has> []".repeat(ServiceLimits.RESPONSE_BYTES_MIN / 4_000);
        assertThatThrownBy(convert("<urn:" + "x".repeat(3_000) + "> a <urn:payment>" + parts + " .")::join)
                .hasMessageContainingAll("InvalidArgument", "response limit");
    }
}
