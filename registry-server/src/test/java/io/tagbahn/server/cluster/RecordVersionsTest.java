// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Queries over several terms, while the postings of an instance have reached only some of their owners. */
@org.junit.jupiter.api.Tag("extended")
class RecordVersionsTest {

    private static final String PAYMENT = "urn:x:payment";
    private static final String CARD = "urn:x:card";
    private static final String WALLET = "urn:x:wallet";
    private static final String PREVIEW = "urn:x:preview";
    private static final String CANARY = "urn:x:canary";
    private static final byte[] DOCUMENT = """
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            <urn:x:card> rdfs:subClassOf <urn:x:payment> .
            <urn:x:wallet> rdfs:subClassOf <urn:x:payment> .
            <urn:x:voucher> rdfs:subClassOf <urn:x:payment> .
            <urn:x:canary> rdfs:subClassOf <urn:x:preview> .
            """.getBytes(StandardCharsets.UTF_8);

    private SimulatedCluster cluster = new SimulatedCluster(1, 1);
    private final List<String> wrong = new ArrayList<>();
    private int answers;

    private void start(long seed, int replicas) {
        cluster = new SimulatedCluster(seed, replicas);
        cluster.startAll(5);
        OntologyHead head = new OntologyHead("urn:x", 1, Sha256.of(DOCUMENT), "text/turtle", DOCUMENT.length);
        cluster.node("n0").ontologies.replicate(head, DOCUMENT, Optional.empty(), () -> {}, cluster.deadline());
        cluster.run(Duration.ofSeconds(1));
    }

    @org.junit.jupiter.api.Tag("slow")
    @Seeds(count = 4)
    void excludedInstanceNeverAppearsWhileItRegistersOrDeregisters(long seed) {
        start(seed, seed % 2 == 0 ? 3 : 1);
        write("stable", RegisterMode.REPLACE, OptionalLong.empty(), CARD);
        cluster.run(Duration.ofSeconds(1));
        Runnable reads = () -> {
            expect(InstanceQuery.builder().all(PAYMENT).not(PREVIEW), "stable");
            expect(InstanceQuery.builder().all("pay").not("beta"), "stable");
            expect(InstanceQuery.builder().all("urn:x:voucher").not(CANARY).substitutes(true), "stable");
        };

        for (int i = 0; i < 10; i++) {
            write("canary-" + i, RegisterMode.REPLACE, OptionalLong.empty(), CARD, CANARY, "beta");
            duringWrite(reads);
            deregister("canary-" + i);
            duringWrite(reads);
        }

        assertAllRight();
    }

    @org.junit.jupiter.api.Tag("slow")
    @Seeds(count = 4)
    void tagAddedWithinAGenerationExcludesUntilTheInstanceIsGone(long seed) {
        start(seed, 1);
        Runnable reads = () -> expect(InstanceQuery.builder().all(CARD).not(CANARY));

        for (int i = 0; i < 10; i++) {
            String id = "canary-" + i;
            write(id, RegisterMode.REPLACE, OptionalLong.of(1), CARD);
            cluster.run(Duration.ofMillis(200));
            duringWrite(() -> expect(InstanceQuery.builder().all(CARD).not(CANARY), id));
            write(id, RegisterMode.ADD, OptionalLong.of(1), CANARY);
            cluster.run(Duration.ofMillis(200));
            deregister(id);
            duringWrite(reads);
            assertAllRight();
        }
    }

    @org.junit.jupiter.api.Tag("slow")
    @Seeds(count = 4)
    void termsThatDifferentVersionsMeetDoNotMatchTogether(long seed) {
        start(seed, 1);
        Selector inEurope = new Selector(Where.NONE, Tag.parseAll("tag", List.of("eu")));
        Runnable reads = () -> {
            expect(InstanceQuery.builder().all(PAYMENT, "eu"));
            expect(InstanceQuery.builder().any(CARD, WALLET).where("tag", "eu"));
            anyInference()
                    .match(MatchQuery.parse(PAYMENT), inEurope, Visibility.ALL, cluster.deadline())
                    .thenAccept(
                            found -> check("a pattern with a tag", found.found().isEmpty()));
            anyInference()
                    .findTogether(List.of(CARD, "eu"), Visibility.ALL, cluster.deadline())
                    .thenAccept(found -> check("two tags", !found.hasCommonInstance()));
        };

        for (int i = 0; i < 20; i++) {
            write("moving", RegisterMode.REPLACE, OptionalLong.empty(), i % 2 == 0 ? CARD : "eu");
            duringWrite(reads);
        }

        assertAllRight();
    }

    @org.junit.jupiter.api.Tag("slow")
    @Seeds(count = 4)
    void instanceStaysWhileItsOtherTagsChange(long seed) {
        start(seed, 1);
        write("stable", RegisterMode.REPLACE, OptionalLong.empty(), CARD, "eu");
        cluster.run(Duration.ofSeconds(1));

        for (int i = 0; i < 20; i++) {
            write("stable", RegisterMode.REPLACE, OptionalLong.empty(), CARD, "eu", "build-" + i);
            duringWrite(() -> expect(InstanceQuery.builder().all(PAYMENT, "eu").not(PREVIEW), "stable"));
        }

        assertAllRight();
    }

    @org.junit.jupiter.api.Tag("slow")
    @Seeds(count = 2)
    void postingsFromAnEarlierReleaseLoseTheirFingerprintUntilTheNextRepair(long seed) {
        start(seed, 3);
        write("stable", RegisterMode.REPLACE, OptionalLong.empty(), CARD, WALLET, "eu", "uk", "pci");
        cluster.run(Duration.ofSeconds(1));
        cluster.lateAt.clear();
        InstanceId id = new InstanceId("stable");
        var read = anyNode().cluster.record(id, cluster.deadline()).toCompletableFuture();
        cluster.run(Duration.ofMillis(200));
        Change.RecordCopy record = read.join().orElseThrow();

        anyNode().cluster.view().byWriteOwner(record.entries()).forEach((owner, entries) -> {
            cluster.node(owner)
                    .cluster
                    .context()
                    .local()
                    .merge(List.of(record.posted(entries, RecordFingerprint.UNKNOWN)), cluster.deadline());
        });
        cluster.run(Duration.ofMillis(1));

        assertThat(postings(record)).anyMatch(view -> !view.hasFingerprint());
        expect(InstanceQuery.builder().all(PAYMENT, "eu").not(PREVIEW), "stable");
        expect(InstanceQuery.builder().all(PAYMENT).not("pci"));
        cluster.run(anyNode().cluster.context().config().repairInterval().multipliedBy(3));
        assertThat(postings(record)).allMatch(InstanceView::hasFingerprint);
        assertAllRight();
    }

    private List<InstanceView> postings(Change.RecordCopy record) {
        List<InstanceView> views = new ArrayList<>();
        for (SimulatedNode node : cluster.running()) {
            record.entries().forEach(entry -> node.cluster.context().local().forEachInstance(entry, views::add));
        }
        return views;
    }

    @Seeds(count = 4)
    void instanceStaysWhileItAddsOneMatchingTagAndLaterDropsAnother(long seed) {
        start(seed, 1);
        write("stable", RegisterMode.REPLACE, OptionalLong.empty(), CARD);
        cluster.run(Duration.ofSeconds(1));
        Runnable reads = () -> {
            expect(InstanceQuery.builder().all(PAYMENT), "stable");
            expect(InstanceQuery.builder().any(CARD, WALLET), "stable");
        };

        for (int i = 0; i < 6; i++) {
            write("stable", RegisterMode.REPLACE, OptionalLong.empty(), CARD, WALLET);
            duringWrite(reads);
            write("stable", RegisterMode.REPLACE, OptionalLong.empty(), i % 2 == 0 ? WALLET : CARD);
            duringWrite(reads);
        }

        assertAllRight();
    }

    @Seeds(count = 4)
    void instanceStaysWhileItReplacesOneMatchingTagWithAnother(long seed) {
        start(seed, seed % 2 == 0 ? 3 : 1);
        write("stable", RegisterMode.REPLACE, OptionalLong.empty(), CARD, "blue", "eu");
        cluster.run(Duration.ofSeconds(1));

        for (int i = 0; i < 12; i++) {
            write(
                    "stable",
                    RegisterMode.REPLACE,
                    OptionalLong.empty(),
                    i % 2 == 0 ? WALLET : CARD,
                    i % 2 == 0 ? "green" : "blue",
                    "eu");
            duringWrite(() -> {
                expect(InstanceQuery.builder().all(PAYMENT), "stable");
                expect(InstanceQuery.builder().any("blue", "green"), "stable");
                expect(InstanceQuery.builder().all(PAYMENT, "eu").not(PREVIEW), "stable");
                expectPayment(Selector.NONE, "stable");
                expectPayment(new Selector(Where.NONE, Tag.parseAll("tag", List.of("eu"))), "stable");
            });
        }
        write("stable", RegisterMode.REPLACE, OptionalLong.empty(), "eu");
        cluster.run(Duration.ofMillis(200));
        duringWrite(() -> {
            expect(InstanceQuery.builder().all(PAYMENT));
            expectPayment(Selector.NONE);
        });

        assertAllRight();
        cluster.run(Duration.ofSeconds(11));
        assertThat(cluster.running())
                .allMatch(
                        node -> node.cluster.context().local().formerPostings().isEmpty());
    }

    @Seeds(count = 4)
    void recordOfAnInstanceThatHasDroppedItsTagIsReadOnlyAtFirst(long seed) {
        start(seed, seed % 2 == 0 ? 3 : 1);
        write("gone", RegisterMode.REPLACE, OptionalLong.empty(), CARD);
        cluster.run(Duration.ofSeconds(1));
        Runnable reads = () -> {
            expect(InstanceQuery.builder().all(PAYMENT));
            expectPayment(Selector.NONE);
        };
        write("gone", RegisterMode.REPLACE, OptionalLong.empty(), "eu");
        cluster.run(Duration.ofMillis(300));
        int before = cluster.recordReads;
        duringWrite(reads);
        duringWrite(reads);
        int atFirst = cluster.recordReads - before;

        duringWrite(reads);

        assertThat(atFirst).isPositive();
        assertThat(cluster.recordReads - before).isEqualTo(atFirst);
        assertAllRight();
    }

    @org.junit.jupiter.api.Tag("slow")
    @Seeds(count = 4)
    void instanceThatHasJustReturnedStaysWhileItReplacesItsTag(long seed) {
        start(seed, 1);
        Runnable reads = () -> {
            expect(InstanceQuery.builder().all(PAYMENT), "moving");
            expectPayment(Selector.NONE, "moving");
        };
        write("moving", RegisterMode.REPLACE, OptionalLong.empty(), CARD);
        cluster.run(Duration.ofSeconds(1));

        for (int i = 0; i < 12; i++) {
            write("moving", RegisterMode.REPLACE, OptionalLong.empty(), "eu");
            cluster.run(Duration.ofMillis(300));
            duringWrite(() -> {
                expect(InstanceQuery.builder().all(PAYMENT));
                expectPayment(Selector.NONE);
            });
            write("moving", RegisterMode.REPLACE, OptionalLong.empty(), i % 2 == 0 ? CARD : WALLET);
            cluster.run(Duration.ofMillis(200));
            write("moving", RegisterMode.REPLACE, OptionalLong.empty(), i % 2 == 0 ? WALLET : CARD);
            duringWrite(reads);
        }

        assertAllRight();
    }

    private void expectPayment(Selector selector, String... ids) {
        anyInference()
                .match(MatchQuery.parse(PAYMENT), selector, Visibility.ALL, cluster.deadline())
                .whenComplete((result, error) -> {
                    if (error != null) {
                        check("the match failed with " + error, false);
                        return;
                    }
                    List<String> actual = result.found().stream()
                            .flatMap(found -> found.peers().stream())
                            .map(peer -> peer.instance().id().value())
                            .distinct()
                            .toList();
                    check(
                            "the match with " + selector + " found " + actual,
                            actual.equals(List.of(ids)) && !result.degraded());
                });
    }

    private void write(String id, RegisterMode mode, OptionalLong generation, String... tags) {
        Instance instance = Instance.of(new ServiceName("pay"), HostPort.parse("10.0.0.1:80"))
                .withId(new InstanceId(id));
        RegisterRequest request = new RegisterRequest(
                instance, Tag.parseAll("tags", List.of(tags)), Optional.of(Duration.ofHours(1)), mode, generation);
        delayOneNode();
        anyNode().cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
    }

    private void deregister(String id) {
        delayOneNode();
        anyNode().cluster.coordinator().deregister(new LeaseRef(new InstanceId(id), 0), cluster.deadline());
    }

    private void delayOneNode() {
        cluster.lateAt.clear();
        cluster.lateAt.put(anyNode().id, Duration.ofMillis(60));
    }

    private void duringWrite(Runnable reads) {
        for (int step = 0; step < 20; step++) {
            reads.run();
            cluster.run(Duration.ofMillis(5));
        }
        cluster.run(Duration.ofMillis(100));
    }

    private SimulatedNode anyNode() {
        return cluster.running().get(cluster.random.nextInt(5));
    }

    private ClusterInference anyInference() {
        return anyNode().inference.in(cluster.random.nextBoolean() ? ReadMode.CONFIRMED : ReadMode.UNCACHED);
    }

    private void expect(InstanceQuery.Builder builder, String... ids) {
        InstanceQuery query = builder.build();
        anyInference().query(query, Visibility.ALL, cluster.deadline()).whenComplete((found, error) -> {
            if (error != null) {
                check(query + " failed with " + error, false);
                return;
            }
            List<String> actual = found.result().instances().stream()
                    .map(ranked -> ranked.instance().id().value())
                    .toList();
            check(
                    query + " found " + actual,
                    actual.equals(List.of(ids)) && !found.result().degraded());
        });
    }

    private void check(String answer, boolean isRight) {
        answers++;
        if (!isRight) {
            wrong.add(answer);
        }
    }

    private void assertAllRight() {
        assertThat(wrong.stream().distinct()).isEmpty();
        assertThat(answers).isPositive();
    }
}
