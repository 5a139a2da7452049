// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every way to follow a service or a concept shows the same instances and marks through an outage and a restart. */
@Tag("extended")
class OutageAgreementTest {

    private static final String PAYMENT = "urn:payment";
    private static final List<String> CARDS = List.of("cards");
    private static final InstanceQuery QUERY =
            InstanceQuery.builder().all(PAYMENT).build();

    private enum Marks {
        NONE,
        STALE_AND_INCOMPLETE,
        OTHER;

        static Marks of(boolean stale, boolean incomplete) {
            if (stale != incomplete) {
                return OTHER;
            }
            return stale ? STALE_AND_INCOMPLETE : NONE;
        }
    }

    /** @param marks empty for a {@link Caller}, which hands out no results */
    private record Seen(List<Instance> instances, Optional<Marks> marks) {}

    @TempDir
    private Path folder;

    private final Map<String, Supplier<Seen>> ways = new LinkedHashMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private int starts;
    private Node node;
    private final int port = FreePorts.next();
    private TcpProxy link;
    private RegistryClient operator;

    /** The clients reach the node through a link, so that they return only when a restarted node has its ontology again. */
    @BeforeEach
    void start() throws IOException {
        startEmptyNode();
        link = open(new TcpProxy(node.address()));
        register(1, 2, 3, 4);
    }

    private void startEmptyNode() {
        node = TestNodes.start(folder.resolve("start-" + starts++), port, Map.of("node.drain", "0s"));

        operator = RegistryClient.connect(TestClients.patient(node));
        putOntology();
    }

    private void putOntology() {
        byte[] turtle = "<urn:card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:payment> ."
                .getBytes(StandardCharsets.UTF_8);
        operator.ontologies().put(new OntologyFile(new Iri("urn:shop"), RdfFormat.TURTLE, turtle));
    }

    private void restartEmptyNode() {
        operator.close();
        node.close();
        startEmptyNode();
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
        operator.close();
        node.close();
    }

    @Tag("slow")
    @Test
    void allWaysAgreeThroughAnOutageAndARestart() {
        follow(Duration.ofHours(1));
        awaitAll(Marks.NONE, 1, 2, 3, 4);

        link.cut();
        awaitAll(Marks.STALE_AND_INCOMPLETE, 1, 2, 3, 4);
        link.restore();
        awaitAll(Marks.NONE, 1, 2, 3, 4);

        link.cut();
        awaitAll(Marks.STALE_AND_INCOMPLETE, 1, 2, 3, 4);
        restartEmptyNode();
        register(5);
        link.restore();
        awaitAll(Marks.STALE_AND_INCOMPLETE, 1, 2, 3, 4, 5);

        // An instance that has left is not merely missing.
        operator.deregister(new LeaseRef(id(3), System.currentTimeMillis() + 1_000));
        register(4);
        operator.setStatus(id(4), InstanceStatus.DRAINING);
        awaitAll(Marks.STALE_AND_INCOMPLETE, 1, 2, 5);

        register(1, 2);
        awaitAll(Marks.NONE, 1, 2, 5);
    }

    @Tag("slow")
    @Test
    void allWaysDropWhatHasNotReturnedWithinTheRefillTime() {
        follow(Duration.ofSeconds(1));
        awaitAll(Marks.NONE, 1, 2, 3, 4);
        link.cut();
        awaitAll(Marks.STALE_AND_INCOMPLETE, 1, 2, 3, 4);
        restartEmptyNode();
        register(2);
        link.restore();
        awaitAll(Marks.NONE, 2);
    }

    @Test
    void copyKeepsAnOntologyThatARestartHasLostButNotOneThatIsRemovedLater() {
        RegistryClient client = connect(KeptConfig.defaults().withRefillTime(Duration.ofHours(1)));
        SemanticCopy copy = open(SemanticCopy.of(client));
        SemanticIndex index = SemanticIndex.over(client);
        assertThat(List.of(copy.discover(PAYMENT), index.discover(PAYMENT)))
                .allMatch(answer -> answer.instances().size() == 4);
        String version = copy.ontologyVersion();

        link.cut();
        restartEmptyNode();
        operator.ontologies().withForce().remove(new Iri("urn:shop"));
        register(1, 2, 3, 4, 5);
        link.restore();
        await().ignoreExceptionsInstanceOf(RegistryException.class)
                .until(() -> index.discover(PAYMENT).instances().size() == 5
                        && copy.discover(PAYMENT).instances().size() == 5);
        assertThat(copy.ontologyVersion()).isEqualTo(version);

        putOntology();
        assertThat(index.discover(PAYMENT).instances()).hasSize(5);
        operator.ontologies().withForce().remove(new Iri("urn:shop"));
        await().until(() -> !index.discover(PAYMENT).ontologyVersion().equals(version));
    }

    @Test
    void watchThatStartsInAnOutageGetsTheCachedResult() {
        RegistryClient client = connect(KeptConfig.defaults());
        client.tagDiscover(CARDS);
        link.cut();
        ways.put("watch", watched(listener -> client.watch(CARDS, listener), OutageAgreementTest::ofTags));
        followInstances(
                "InstanceWatch", InstanceWatch.of(client, CallTarget.named("cards"), InstanceWatch.Listener.NONE));
        awaitAll(Marks.STALE_AND_INCOMPLETE, 1, 2, 3, 4);
    }

    // ------------------------------------------------------------ the ways

    private void follow(Duration refillTime) {
        KeptConfig kept = KeptConfig.defaults().withRefillTime(refillTime);
        RegistryClient client = connect(kept);
        followLookups("", client);
        followLookups(" from memory", connect(kept.withRefreshEvery(Duration.ofMillis(100))));

        ways.put("watch of a name", watched(listener -> client.watch(CARDS, listener), OutageAgreementTest::ofTags));
        ways.put(
                "watch of a concept",
                watched(listener -> client.watch(MatchQuery.parse(PAYMENT), listener), OutageAgreementTest::ofConcept));
        ways.put("watch of a query", watched(listener -> client.watch(QUERY, listener), OutageAgreementTest::ofQuery));

        SemanticIndex index = SemanticIndex.over(client);
        ways.put("SemanticIndex", () -> ofConcept(index.discover(PAYMENT)));
        SemanticCopy copy = open(SemanticCopy.of(client));
        ways.put("SemanticCopy", () -> ofConcept(copy.discover(PAYMENT)));

        CallerConfig config = CallerConfig.defaults();
        config = config.withSpread(config.spread().withKeepWhenEmpty(refillTime));
        for (CallTarget target : List.of(CallTarget.named("cards"), CallTarget.concept(PAYMENT))) {
            followInstances(
                    "InstanceWatch of " + target, InstanceWatch.of(client, target, InstanceWatch.Listener.NONE));
            followInstances(
                    "trusting InstanceWatch of " + target,
                    InstanceWatch.trustingEmptyLists(client, target, InstanceWatch.Listener.NONE));
            Caller caller = open(Caller.of(client, target, config));
            ways.put(
                    "Caller of " + target,
                    () -> new Seen(
                            caller.hosts().stream().map(HostView::instance).toList(), Optional.empty()));
        }
    }

    private void followLookups(String suffix, RegistryClient client) {
        ways.put("discover" + suffix, () -> {
            ServicePeers peers = client.discover("cards");
            return seen(peers.instances(), peers.freshness(), peers);
        });
        ways.put("tagDiscover" + suffix, () -> ofTags(client.tagDiscover(CARDS)));
        ways.put("semanticDiscover" + suffix, () -> ofConcept(client.semanticDiscover(PAYMENT)));
        ways.put("query" + suffix, () -> ofQuery(client.query(QUERY)));
    }

    private void followInstances(String name, InstanceWatch watch) {
        open(watch);
        ways.put(
                name,
                () -> new Seen(
                        watch.instances().orElse(List.of()),
                        Optional.of(Marks.of(watch.isStale(), watch.mayBeIncomplete()))));
    }

    private <A> Supplier<Seen> watched(Function<WatchListener<A>, Watch> start, Function<A, Seen> view) {
        AtomicReference<Seen> last = new AtomicReference<>(new Seen(List.of(), Optional.empty()));
        open(start.apply(result -> last.set(view.apply(result))));
        return last::get;
    }

    private static Seen ofTags(TagPeers peers) {
        return seen(peers.allInstances(), peers.freshness(), peers);
    }

    private static Seen ofConcept(SemanticAnswer answer) {
        return seen(answer.instances(), answer.freshness(), answer);
    }

    private static Seen ofQuery(QueryResult result) {
        return seen(result.instances().stream().map(RankedInstance::instance).toList(), result.freshness(), result);
    }

    private static Seen seen(List<Instance> instances, Freshness freshness, Degradable result) {
        return new Seen(instances, Optional.of(Marks.of(freshness.stale(), result.mayBeIncomplete())));
    }

    // ------------------------------------------------------------ the scenario

    private void awaitAll(Marks marks, Integer... ports) {
        ways.forEach((name, way) -> await().ignoreExceptionsInstanceOf(RegistryException.class)
                .untilAsserted(() -> {
                    Seen seen = way.get();
                    assertThat(seen.instances())
                            .as(name)
                            .extracting(Instance::port)
                            .containsExactlyInAnyOrder(ports);
                    assertThat(seen.marks().orElse(marks)).as(name).isEqualTo(marks);
                }));
    }

    private RegistryClient connect(KeptConfig kept) {
        RegistryClientConfig config = TestClients.patient(link.address()).withKept(kept);
        return open(RegistryClient.connect(config.withConnection(
                config.connection().withReconnectDelay(Duration.ofMillis(10), Duration.ofMillis(100)))));
    }

    /** Registers without heartbeats, so that nothing comes back by itself. */
    private void register(int... ports) {
        for (int each : ports) {
            operator.advertise(new RegisterRequest(
                    SimulatedClient.instance("cards", each),
                    List.of(new Iri("urn:card")),
                    Optional.of(Duration.ofHours(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty()));
        }
    }

    private static InstanceId id(int port) {
        return SimulatedClient.instance("cards", port).id();
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(resource);
        return resource;
    }
}
