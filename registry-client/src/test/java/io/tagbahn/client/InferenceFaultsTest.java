// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.internal.inference.copy.QueryCache;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Inference in the client while the registry restarts, changes or holds more than a query's limit. */
@Tag("extended")
class InferenceFaultsTest {

    private static final String NS = "https://shop.example/ns#";
    private static final Iri SHOP = new Iri("https://shop.example/ns");
    private static final MatchQuery PAYMENT = MatchQuery.parse(NS + "payment");

    @TempDir
    private Path folder;

    private Node node;
    private RegistryClient client;

    @BeforeEach
    void start() {
        node = TestNodes.start(folder.resolve("node"), TestCluster.FORGETFUL);
        client = RegistryClient.connect(TestClients.patient(node));
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    /** An ontology in which the concepts p0, p1 and so on are payments. */
    private static byte[] payments(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "<" + NS + "p" + i + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + NS
                        + "payment> .\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    private void putPayments(int count) {
        client.ontologies().put(new OntologyFile(SHOP, RdfFormat.TURTLE, payments(count)));
    }

    private static List<Ontology> ownPayments(int count) {
        return List.of(new OntologyParser().parse(SHOP, RdfFormat.TURTLE, payments(count)));
    }

    /** Registers an instance that does not register again after a restart. */
    private void advertise(int number) {
        client.advertise(new RegisterRequest(
                SimulatedClient.instance("payments", 1000 + number),
                SimulatedClient.tags(NS + "p" + number),
                Optional.of(Duration.ofMinutes(2)),
                RegisterMode.REPLACE,
                OptionalLong.empty()));
    }

    private static List<Integer> ports(SemanticAnswer answer) {
        return answer.instances().stream().map(Instance::port).sorted().toList();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(5)).untilAsserted(assertion);
    }

    @Test
    void instancesAreRetainedAfterTheRegistryRestartsEmpty() {
        putPayments(2);
        advertise(0);
        Function<MatchQuery, SemanticAnswer> copy = SemanticCopy.of(client)::discover;
        List<Function<MatchQuery, SemanticAnswer>> ways =
                List.of(client::semanticDiscover, SemanticIndex.over(client)::discover, copy);
        ways.forEach(ask -> assertThat(ports(ask.apply(PAYMENT))).containsExactly(1000));

        int port = node.address().getPort();
        node.kill();
        node = TestNodes.start(folder.resolve("node"), port, TestCluster.FORGETFUL);
        await().ignoreExceptions().untilAsserted(() -> advertise(1));

        for (Function<MatchQuery, SemanticAnswer> ask : ways) {
            await().until(() -> {
                SemanticAnswer answer = ask.apply(PAYMENT);
                assertThat(ports(answer)).contains(1000);
                // A copy's watch of the new tag may respond before its watch of the lost tag has reconnected.
                return ports(answer).contains(1001)
                        && (!ask.equals(copy) || answer.freshness().stale());
            });
            assertThat(ask.apply(PAYMENT).freshness().stale()).isTrue();
        }
        advertise(0);
        ways.forEach(ask ->
                eventually(() -> assertThat(ask.apply(PAYMENT).degraded()).isFalse()));
    }

    @Test
    void copyFollowsChangesDuringTheRecoveryOfTheOnlyNode() throws IOException {
        Map<String, String> settings = Map.of("lease.checkpoint", "true", "lease.default", "5m");
        try (TestCluster single = new TestCluster(folder.resolve("recovering"), 1, settings);
                RegistryClient reader = RegistryClient.connect(single.direct())) {
            Registration first = reader.register("cards", "10.0.0.1:1", NS + "p0");
            SemanticCopy copy = SemanticCopy.of(reader, ownPayments(3));
            assertThat(ports(copy.discover(PAYMENT))).containsExactly(1);

            single.restart(List.of(0));
            await().ignoreExceptions().untilAsserted(() -> first.updateTags(NS + "p0"));
            reader.register(
                    SimulatedClient.instance("cards", 3).withStatus(InstanceStatus.DRAINING),
                    SimulatedClient.tags(NS + "p2"));
            eventually(() -> assertThat(copy.size()).isEqualTo(2));
            reader.register("cards", "10.0.0.1:2", NS + "p1");
            first.deregister();

            eventually(() -> assertThat(ports(copy.discover(PAYMENT))).containsExactly(2));
            assertThat(reader.discover("cards").mayBeIncomplete())
                    .as("the recovery lasts")
                    .isTrue();
            assertThat(copy.discover(PAYMENT).mayBeIncomplete()).isTrue();
            assertThat(SemanticIndex.over(reader, List.of()).discover(NS + "p0").mayBeIncomplete())
                    .isTrue();
        }
    }

    @Test
    void indexStopsCallingASilentRegistry() throws IOException {
        putPayments(1);
        advertise(0);
        try (TcpProxy link = new TcpProxy(node.address());
                RegistryClient reader = RegistryClient.connect(TestClients.patient(link.address()))) {
            SemanticIndex index = SemanticIndex.over(reader);
            index.discover(PAYMENT);
            link.cut();
            assertThat(index.discover(PAYMENT).freshness().stale()).isTrue();

            long before = reader.counters().calls();
            IntStream.range(0, 100)
                    .forEach(i -> assertThat(ports(index.discover(PAYMENT))).containsExactly(1000));
            assertThat(reader.counters().calls() - before).isLessThan(100);

            link.restore();
            eventually(() -> assertThat(index.discover(PAYMENT).degraded()).isFalse());
        }
    }

    @Test
    void copyDropsRetainedInstancesWhenTheGracePeriodEnds() throws IOException {
        Registration gone = client.register("cards", "10.0.0.1:1", NS + "p0");
        try (TcpProxy link = new TcpProxy(node.address());
                RegistryClient reader = RegistryClient.connect(TestClients.patient(link.address())
                        .withKept(KeptConfig.defaults().withRefillTime(Duration.ofMillis(300))))) {
            SemanticCopy copy = SemanticCopy.of(reader.withoutFallback(), ownPayments(1));
            assertThat(copy.discover(PAYMENT).matches()).hasSize(1);
            link.cut();
            eventually(
                    () -> assertThat(copy.discover(PAYMENT).freshness().stale()).isTrue());
            gone.deregister();
            link.restore();

            eventually(() -> assertThat(copy.discover(PAYMENT).matches()).isEmpty());
            assertThat(copy.discover(PAYMENT).degraded()).isFalse();
        }
    }

    @Test
    void callsOfACopyGrowWithTheChangesAndNotWithItsQueries() {
        int changes = 40; // enough for small watches to be merged
        advertise(0);
        try (RegistryClient reader = RegistryClient.connect(TestClients.patient(node))) {
            SemanticCopy copy = SemanticCopy.of(reader, ownPayments(changes + 1));
            List<MatchQuery> queries =
                    IntStream.range(100, 200).mapToObj(PAYMENT::limitedTo).toList();
            queries.forEach(copy::discover);
            long before = reader.counters().calls();

            for (int i = 1; i <= changes; i++) {
                advertise(i);
                int expected = i + 1;
                eventually(() ->
                        assertThat(copy.discover(queries.get(0)).matches()).hasSize(expected));
            }

            eventually(() -> assertThat(queries).allSatisfy(query -> {
                assertThat(copy.discover(query).matches()).hasSize(changes + 1);
                assertThat(copy.discover(query).freshness().stale()).isFalse();
            }));
            assertThat(reader.counters().calls() - before).isLessThan(10L * changes);
        }
    }

    @Test
    void copyKeepsFollowingAQueryThatWasEvictedAndAskedAgain() {
        advertise(0);
        SemanticCopy copy = SemanticCopy.of(client, ownPayments(2));
        IntStream.rangeClosed(10, 10 + QueryCache.LIVE_QUERIES_MAX).forEach(i -> copy.discover(PAYMENT.limitedTo(i)));
        assertThat(ports(copy.discover(PAYMENT.limitedTo(10)))).containsExactly(1000);

        advertise(1);

        eventually(() -> assertThat(ports(copy.discover(PAYMENT.limitedTo(10)))).containsExactly(1000, 1001));
    }

    @Test
    void copyEndsWithItsClient() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        putPayments(1);
        advertise(0);
        SemanticCopy copy = SemanticCopy.of(client.inNamespace("default"));
        assertThat(copy.discover(PAYMENT).matches()).hasSize(1);

        client.close();

        assertThatThrownBy(() -> copy.discover(PAYMENT)).isInstanceOf(Unreachable.class);
        eventually(() -> assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !before.contains(thread))
                .extracting(Thread::getName)
                .noneMatch(name -> name.matches("tagbahn-client-(copy|ontologies).*")));
    }

    @Test
    void indexFollowsTheRegistrysOntologies() {
        putPayments(1);
        advertise(0);
        advertise(1);
        SemanticIndex index = SemanticIndex.over(client);
        assertThat(ports(index.discover(PAYMENT))).containsExactly(1000);

        putPayments(2);

        SemanticAnswer firstUnmarked = await().until(() -> index.discover(PAYMENT), answer -> !answer.degraded());
        assertThat(ports(firstUnmarked)).containsExactly(1000, 1001);
        assertThat(index.ontologyVersion()).isEqualTo(client.status().ontologyVersion());
    }

    @Test
    void resultThatIsCutOffSaysSo() {
        int count = MatchQuery.LIMIT_DEFAULT + 1;
        client.register(
                "cards",
                "10.0.0.1:1",
                IntStream.range(0, count)
                        .mapToObj(i -> "<urn:card> <urn:accepts> <urn:" + i + ">")
                        .toArray(String[]::new));
        MatchQuery query = MatchQuery.parse("<urn:card> <urn:accepts> *");
        List<Function<MatchQuery, SemanticAnswer>> ways = List.of(
                client::semanticDiscover,
                SemanticIndex.over(client, List.of())::discover,
                SemanticCopy.of(client, List.of())::discover);

        for (Function<MatchQuery, SemanticAnswer> ask : ways) {
            assertThat(ask.apply(query).diagnostics()).anyMatch(text -> text.contains("limit of 10000 tags"));
            assertThat(ask.apply(query.limitedTo(count + 1)).diagnostics()).noneMatch(text -> text.contains("limit"));
        }
    }
}
