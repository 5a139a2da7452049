// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.NodeAffinity;
import io.tagbahn.client.internal.transport.WatchDelta;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Rank;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The result that a client assembles from deltas equals the whole result, while instances, the ontology and a fallback list
 * change, responses are lost and readers move between nodes. The properties {@code delta.seed} and {@code delta.steps} select
 * another run.
 */
@org.junit.jupiter.api.Tag("extended")
class WatchDeltaTest {

    private static final String ROOT = InferenceAgreementTest.NS + "c0";
    private static final int NODES = 2;
    private static final List<String> FALLBACKS = List.of("staging", "default");

    private final long seed = Long.getLong("delta.seed", 1);
    private final Random random = new Random(seed);
    private final Map<String, List<Instance>> registered = new HashMap<>();
    private int ports;

    @Test
    void assembledResultsEqualWholeOnes(@TempDir Path folder) throws IOException {
        check(folder, 14);
    }

    @Test
    @org.junit.jupiter.api.Tag("slow")
    void assembledResultsEqualWholeOnesInALongRun(@TempDir Path folder) throws IOException {
        check(folder, Integer.getInteger("delta.steps", 150));
    }

    @Test
    void deltasForALimitedTokenHaveOnlyVisibleInstances(@TempDir Path folder) throws IOException {
        Token.Created root = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(root.token());
        String unlimited = root.toNewToken(List.of()).token();
        try (Node node = TestNodes.start(folder, Map.of("access.mode", "tokens", "cluster.plain", "true"));
                RegistryClient operator =
                        RegistryClient.connect(TestClients.patient(node).withToken(unlimited))) {
            OntologyFile ontology = InferenceAgreementTest.ontology(random);
            await().ignoreExceptions().untilAsserted(() -> operator.ontologies().put(ontology));
            TokenRule rule = TokenRule.parse("read name=visible tag-prefix=" + ROOT);
            String limited = operator.tokens()
                    .create(TokenRequest.of(rule, Optional.empty(), Optional.empty()))
                    .token();
            try (ClientRuntime all =
                            ClientRuntime.start(TestClients.patient(node).withToken(unlimited), Optional.empty());
                    ClientRuntime some =
                            ClientRuntime.start(TestClients.patient(node).withToken(limited), Optional.empty())) {
                LookupQuery<?> target = new LookupQuery.Semantic(MatchQuery.parse(ROOT), Optional.empty());
                Reader ofAll = new Reader(target, List.of(all));
                Reader ofSome = new Reader(target, List.of(some));
                for (int port = 1; port <= 8; port++) {
                    operator.register("hidden", "10.0.0.1:" + port, concept(1));
                    operator.register("visible", "10.0.0.2:" + port, ROOT);
                    ofAll.poll().join();
                    ofSome.poll().join();
                }
                assertThat(ofSome.deltas).isPositive();
                assertThat(ofSome.services()).containsOnly(new ServiceName("visible"));
                assertThat(ofAll.services()).contains(new ServiceName("hidden"));
            }
        }
    }

    @Test
    void assembledResultIsDegradedOnlyIfTheLatestResponseIs() {
        LookupQuery<?> target = new LookupQuery.Tagged(List.of("shop"));
        WatchDelta delta = new WatchDelta("token", 0, List.of());
        for (DegradedReason before : DegradedReason.values()) {
            for (DegradedReason after : DegradedReason.values()) {
                assertThat(delta.apply(target, emptyResults(before), emptyResults(after)))
                        .hasValue(emptyResults(after));
            }
        }
    }

    private static WatchUpdate emptyResults(DegradedReason reason) {
        return new WatchUpdate(
                "token",
                Optional.of(new TagPeers(Map.of(), reason, Freshness.NOW)),
                Optional.of(new SemanticAnswer(List.of(), "version", reason, List.of(), Freshness.NOW)),
                Optional.of(new QueryResult(List.of(), 0, "version", List.of(), reason, Freshness.NOW)),
                Optional.empty());
    }

    private void check(Path folder, int steps) throws IOException {
        try (TestCluster cluster = new TestCluster(folder, NODES, Map.of());
                RegistryClient operator = RegistryClient.connect(cluster.direct());
                ClientRuntime first = ClientRuntime.start(TestClients.patient(cluster.node(0)), Optional.empty());
                ClientRuntime second = ClientRuntime.start(TestClients.patient(cluster.node(1)), Optional.empty())) {
            InferenceAgreementTest.define(operator, "staging", List.of());
            InferenceAgreementTest.define(operator, "preview", FALLBACKS);
            operator.ontologies().put(InferenceAgreementTest.ontology(random));
            FALLBACKS.forEach(namespace -> IntStream.range(0, 20).forEach(i -> add(operator, namespace)));
            List<Reader> readers = Stream.of("default", "preview")
                    .flatMap(namespace -> targets()
                            .map(target -> new Reader(
                                    target,
                                    List.of(
                                            first.inNamespace(new Namespace(namespace)),
                                            second.inNamespace(new Namespace(namespace))))))
                    .toList();
            for (int step = 0; step < steps; step++) {
                List<CompletableFuture<Void>> polls =
                        readers.stream().map(Reader::poll).toList();
                polls.forEach(CompletableFuture::join);
                change(operator, step);
            }
            assertThat(readers)
                    .allSatisfy(reader -> assertThat(reader.deltas)
                            .as("seed %d: deltas of %s", seed, reader.target)
                            .isPositive());
        }
    }

    private static Stream<LookupQuery<?>> targets() {
        InstanceQuery.Builder query = InstanceQuery.builder().all(ROOT).prefer(concept(1), concept(2));
        return Stream.of(
                new LookupQuery.Tagged(List.of("shop")),
                new LookupQuery.Tagged(
                        List.of(concept(2), "shop", "<" + concept(2) + ">", "absent", concept(1), "shop")),
                new LookupQuery.Semantic(MatchQuery.parse(ROOT).explained(), Optional.empty()),
                new LookupQuery.Semantic(MatchQuery.parse(ROOT), Optional.of(zone(0))),
                new LookupQuery.Semantic(MatchQuery.parse(ROOT), Optional.of(zone(1))),
                new LookupQuery.Ranked(query.near(zone(2)).limit(12).build()),
                new LookupQuery.Ranked(
                        query.rank(Rank.RELEVANCE).limit(100).explain(true).build()));
    }

    private static String concept(int number) {
        return InferenceAgreementTest.NS + "c" + number;
    }

    private static Locality zone(int number) {
        return new Locality(Optional.empty(), Optional.of("zone-" + number), Optional.empty());
    }

    /** The namespace {@code preview} is mostly empty, so that its readers fall back. */
    private void change(RegistryClient operator, int step) {
        switch (step % 12) {
            case 3, 9 -> operator.ontologies().put(InferenceAgreementTest.ontology(random));
            case 5 -> add(operator, "preview");
            case 7 -> remove(operator, "preview");
            case 11 ->
                InferenceAgreementTest.define(operator, "preview", FALLBACKS.subList(step / 12 % 2 == 0 ? 1 : 0, 2));
            default -> {}
        }
        for (String namespace : FALLBACKS) {
            List<Instance> instances = instances(namespace);
            put(
                    operator,
                    namespace,
                    instances.get(random.nextInt(instances.size())).withWeight(1 + random.nextInt(3)));
            // A replacement changes all relevance scores, and with them every row, so some steps have none.
            for (int left = step % 3 == 1 ? 0 : random.nextInt(3); left > 0; left--) {
                add(operator, namespace);
                remove(operator, namespace);
            }
        }
    }

    private List<Instance> instances(String namespace) {
        return registered.computeIfAbsent(namespace, first -> new ArrayList<>());
    }

    private void add(RegistryClient operator, String namespace) {
        Instance instance = Instance.of(new ServiceName("shop"), HostPort.parse("10.0.0.1:" + ++ports));
        instances(namespace).add(instance);
        put(operator, namespace, instance);
    }

    private void put(RegistryClient operator, String namespace, Instance instance) {
        List<Tag> tags = new Random(seed + instance.port())
                .ints(2, 0, 6)
                .distinct()
                .mapToObj(number -> Tag.parse(concept(number)))
                .toList();
        operator.inNamespace(namespace)
                .advertise(new RegisterRequest(
                        instance.withLocality(zone(random.nextInt(3))),
                        tags,
                        Optional.of(Duration.ofHours(1)),
                        RegisterMode.REPLACE,
                        OptionalLong.empty()));
    }

    private void remove(RegistryClient operator, String namespace) {
        List<Instance> instances = instances(namespace);
        operator.inNamespace(namespace)
                .deregister(instances.remove(random.nextInt(instances.size())).id());
    }

    /** Returns what an "unchanged" response covers: not the ontology version, the total or the order within a tag. */
    private static List<Object> rows(WatchUpdate update) {
        List<Object> rows = new ArrayList<>();
        update.tags()
                .ifPresent(peers -> new TreeMap<>(peers.instances())
                        .forEach((tag, instances) -> rows.add(List.of(tag, Set.copyOf(instances)))));
        for (var match : update.semantic().map(SemanticAnswer::matches).orElse(List.of())) {
            rows.add(List.of(match.tag(), match.degree(), match.distance(), match.explanation()));
            rows.add(Set.copyOf(match.instances()));
        }
        update.query().ifPresent(ranked -> rows.addAll(ranked.instances()));
        return rows;
    }

    /** Follows one target, one poll at a time. */
    private final class Reader {
        private final LookupQuery<?> target;
        private final List<ClientRuntime> nodes;
        private int node;
        private Optional<WatchUpdate> result = Optional.empty();
        private int deltas;

        Reader(LookupQuery<?> target, List<ClientRuntime> nodes) {
            this.target = target;
            this.nodes = nodes;
        }

        CompletableFuture<Void> poll() {
            node = random.nextInt(5) == 0 ? random.nextInt(nodes.size()) : node;
            boolean isLost = random.nextInt(5) == 0;
            return ask(Optional.empty())
                    .thenCompose(whole -> ask(result.map(WatchUpdate::token))
                            .thenCompose(response ->
                                    isLost ? CompletableFuture.completedFuture(null) : compare(whole, response)));
        }

        Stream<ServiceName> services() {
            return result.flatMap(WatchUpdate::semantic).orElseThrow().instances().stream()
                    .map(Instance::serviceName);
        }

        private WatchUpdate apply(WatchUpdate response) {
            WatchUpdate assembled = response;
            if (response.delta().isPresent()) {
                deltas++;
                assembled = response.delta()
                        .get()
                        .apply(target, result.orElseThrow(), response)
                        .orElseThrow(
                                () -> new AssertionError("seed " + seed + ": " + response + " does not fit " + result));
            }
            result = Optional.of(assembled);
            return assembled;
        }

        /** A change may reach the node between two polls, which a second whole result reveals. */
        private CompletableFuture<Void> compare(WatchUpdate whole, WatchUpdate response) {
            WatchUpdate assembled = response.changed() ? apply(response) : result.orElseThrow();
            boolean isEqual = response.changed()
                    ? assembled.equals(whole)
                    : rows(assembled).equals(rows(whole));
            return isEqual
                    ? CompletableFuture.completedFuture(null)
                    : ask(Optional.empty())
                            .thenAccept(later -> assertThat(later)
                                    .as("seed %d: %s assembled %s", seed, target, assembled)
                                    .isNotEqualTo(whole));
        }

        private CompletableFuture<WatchUpdate> ask(Optional<String> token) {
            return nodes.get(node)
                    .calls()
                    .longPoll(
                            PATIENCE,
                            new NodeAffinity(),
                            (each, context) -> each.semantics().watch(target, token, true, Duration.ZERO, context));
        }
    }
}
