// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.census;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Concepts;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.server.cluster.read.RecordList;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.protocol.StatusOverride;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Counting and caching, over pages that the test supplies and on virtual time. */
final class ConceptCensusTest {

    private static final Iri PAYMENT = new Iri("urn:shop#payment");

    private final Concepts concepts = concepts();
    private final List<Change.RecordCopy> records = new ArrayList<>();
    private final ConceptCensus census =
            new ConceptCensus(new RegistrationReader((from, limit, deadlineNanos) -> page(from)), () -> this.nowNanos);
    private long nowNanos;
    private int scans;
    private Duration scanTime = Duration.ZERO;

    private static Concepts concepts() {
        byte[] yaml = "ontology: urn:shop\nconcepts: {payment: {services: cards}}".getBytes(StandardCharsets.UTF_8);
        return Closure.of(List.of(new OntologyReader().read(yaml).ontology())).concepts();
    }

    /** Returns the first record alone, and the others on a second page. */
    private CompletionStage<RecordList> page(ScanCursor from) {
        boolean isFirst = from.equals(ScanCursor.START);
        scans += isFirst ? 1 : 0;
        nowNanos += isFirst ? scanTime.toNanos() : 0;
        return CompletableFuture.completedFuture(new RecordList(
                isFirst ? records.subList(0, 1) : records.subList(1, records.size()),
                isFirst ? Optional.of(new ScanCursor(1, Optional.empty())) : Optional.empty(),
                DegradedReason.NONE));
    }

    private void register(int count, InstanceStatus status) {
        for (int i = 0; i < count; i++) {
            Instance instance = Instance.of(
                            new ServiceName("cards"), HostPort.parse("10.0.0.1:" + (records.size() + 1)))
                    .withStatus(status);
            records.add(new Change.RecordCopy(
                    instance, List.of("cards", PAYMENT.value()), 1, 9_000, 9_000, StatusOverride.NONE, 0));
        }
    }

    private int count(Concepts of) {
        return census.counts(of, Runnable::run)
                .toCompletableFuture()
                .join()
                .byConcept()
                .getOrDefault(PAYMENT, 0);
    }

    @Test
    void smallRegistryIsCountedForEachRequest() {
        register(2, InstanceStatus.UP);
        register(1, InstanceStatus.DRAINING);
        assertThat(count(concepts)).isEqualTo(2);

        register(1, InstanceStatus.UP);
        assertThat(count(concepts)).isEqualTo(3);
    }

    @Test
    void countsThatTakeASecondAreAtMostTenSecondsOld() {
        scanTime = Duration.ofSeconds(1);
        int many = ConceptCensus.UNCACHED_INSTANCES_MAX + 1;
        register(many, InstanceStatus.UP);
        assertThat(count(concepts)).isEqualTo(many);
        register(1, InstanceStatus.UP);
        nowNanos = Duration.ofSeconds(10).toNanos();
        assertThat(count(concepts)).isEqualTo(many + 1);
    }

    @Test
    void largeRegistryIsServedFromTheCacheWhileItIsCountedAgain() {
        int many = ConceptCensus.UNCACHED_INSTANCES_MAX + 1;
        register(many, InstanceStatus.UP);
        assertThat(count(concepts)).isEqualTo(many);

        register(1, InstanceStatus.UP);
        assertThat(count(concepts)).isEqualTo(many);
        assertThat(scans).isEqualTo(1);

        nowNanos += Duration.ofSeconds(3).toNanos();
        assertThat(count(concepts)).isEqualTo(many);
        assertThat(count(concepts)).isEqualTo(many + 1);

        register(1, InstanceStatus.UP);
        nowNanos += Duration.ofSeconds(10).toNanos();
        assertThat(count(concepts)).as("after a pause").isEqualTo(many + 2);

        register(1, InstanceStatus.UP);
        assertThat(count(concepts())).as("under other ontologies").isEqualTo(many + 3);
        assertThat(scans).isEqualTo(4);
    }
}
