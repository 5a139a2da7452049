// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.census;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cluster.read.ServiceCensus;
import io.tagbahn.server.protocol.GroupCount;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.InstanceGroup;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Counting and caching, over instances that the test supplies and on virtual time. */
final class ConceptCensusTest {

    private static final Iri PAYMENT = new Iri("urn:shop#payment");

    private final Concepts concepts = concepts();
    private final List<Instance> instances = new ArrayList<>();
    private final ConceptCensus census =
            new ConceptCensus((grouping, deadlineNanos) -> groups(grouping), () -> this.nowNanos);
    private List<String> entries = List.of("cards", PAYMENT.value());
    private long nowNanos;
    private int scans;
    private Duration scanTime = Duration.ZERO;

    private static Concepts concepts() {
        byte[] yaml = "ontology: urn:shop\nconcepts: {payment: {services: cards}}".getBytes(StandardCharsets.UTF_8);
        return TermClosure.of(List.of(new OntologyReader().read(yaml).ontology()))
                .concepts();
    }

    private CompletionStage<ServiceCensus.Groups> groups(Grouping grouping) {
        scans++;
        nowNanos += scanTime.toNanos();
        Map<InstanceGroup, GroupCount> groups = new HashMap<>();
        for (Instance instance : instances) {
            int up = instance.status() == InstanceStatus.UP ? 1 : 0;
            groups.merge(
                    grouping.groupOf(instance, entries, true),
                    new GroupCount(new InstanceCounts(up, 0, 1 - up, 0), 0),
                    GroupCount::plus);
        }
        return CompletableFuture.completedFuture(new ServiceCensus.Groups(groups, DegradedReason.NONE));
    }

    private void register(int count, InstanceStatus status) {
        for (int i = 0; i < count; i++) {
            instances.add(
                    Instance.of(new ServiceName(entries.get(0)), HostPort.parse("10.0.0.1:" + (instances.size() + 1)))
                            .withStatus(status));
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
    void aTagOrAStatementOffersAConceptWhateverTheService() {
        entries = List.of("acme", PAYMENT.value());
        register(3, InstanceStatus.UP);
        assertThat(count(concepts)).isEqualTo(3);
        entries = List.of("acme", "<urn:acme> " + Statement.RDF_TYPE.ntriples() + " " + PAYMENT.ntriples());
        assertThat(count(concepts)).isEqualTo(3);
        entries = List.of("acme", "<urn:acme> <urn:likes> " + PAYMENT.ntriples());
        assertThat(count(concepts)).isZero();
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
