// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For seeded ontologies, tags and namespaces, the registry, {@link SemanticIndex} and {@link SemanticCopy} agree. */
@org.junit.jupiter.api.Tag("extended")
class InferenceAgreementTest {

    static final String NS = "https://shop.example/ns#";
    private static final int CONCEPTS = 14;
    private static final int INSTANCES = 18;
    private static final int QUERIES = 24;
    private static final List<MatchMode> MODES = List.of(MatchMode.values());
    private static final List<String> NAMESPACES = List.of("default", "staging", "preview");

    @Test
    void allWaysToAskAgree(@TempDir Path folder) throws IOException {
        check(1, folder, false);
    }

    @org.junit.jupiter.api.Tag("slow")
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void allWaysToAskAgreeThroughAnOutage(long seed, @TempDir Path folder) throws IOException {
        check(seed, folder, true);
    }

    private static void check(long seed, Path folder, boolean withOutage) throws IOException {
        Random random = new Random(seed);
        try (Node node = TestNodes.start(folder);
                RegistryClient operator = RegistryClient.connect(TestClients.patient(node));
                TcpProxy link = new TcpProxy(node.address());
                RegistryClient client = RegistryClient.connect(TestClients.patient(link.address())
                        .withCall(
                                CallConfig.defaults().withReadTimeout(PATIENCE).withAttemptsMax(1))
                        .withKept(KeptConfig.defaults().withRefillTime(Duration.ZERO)))) {
            define(operator, "staging", List.of("default"));
            define(operator, "preview", List.of("staging", "default"));
            operator.ontologies().put(ontology(random));
            List<Registration> registered = new ArrayList<>();
            IntStream.range(0, INSTANCES).forEach(i -> registered.add(register(operator, i, random)));
            List<MatchQuery> queries =
                    Stream.generate(() -> query(random)).limit(QUERIES).toList();
            List<Ways> all = Stream.concat(
                            NAMESPACES.stream().map(client::inNamespace),
                            Stream.of(client.inNamespace("preview").withoutFallback()))
                    .map(view -> new Ways(view, queries))
                    .toList();

            eventually(seed, () -> all.forEach(Ways::checkFresh));
            assertThat(all.get(2).last.values().stream().flatMap(answer -> answer.instances().stream()))
                    .as("seed " + seed + " finds instances in fallbacks")
                    .anyMatch(instance -> !instance.namespace().name().equals("preview"));

            if (!withOutage) {
                return;
            }

            link.cut();
            eventually(seed, () -> all.forEach(Ways::checkStale));
            all.forEach(Ways::checkNewQueryFails);

            // The registry changes while the client cannot see it, and again afterwards.
            Collections.shuffle(registered, random);
            registered.subList(0, 4).forEach(Registration::deregister);
            operator.ontologies().withForce().put(ontology(random));
            link.restore();
            define(operator, "preview", List.of("default", "staging"));
            IntStream.range(INSTANCES, INSTANCES + 4).forEach(i -> register(operator, i, random));
            eventually(seed, () -> all.forEach(Ways::checkFresh));
        }
    }

    /** The ways to ask in one namespace. */
    private static final class Ways {
        private final RegistryClient registry;
        private final List<MatchQuery> queries;
        private final Map<String, Function<MatchQuery, SemanticAnswer>> inClient;
        private final Map<MatchQuery, SemanticAnswer> last = new HashMap<>();

        Ways(RegistryClient registry, List<MatchQuery> queries) {
            this.registry = registry;
            this.queries = queries;
            // Rules that derive nothing, so that the index lists each fallback itself instead of asking the registry.
            Reasoning idle = Reasoning.rules(
                    "idle.rules", "[(?a <urn:p> ?b) -> (?b <urn:p> ?a)]".getBytes(StandardCharsets.UTF_8));
            this.inClient = Map.of(
                    "index", SemanticIndex.over(registry)::discover,
                    "index with a reasoner", SemanticIndex.over(registry, idle)::discover,
                    "copy", SemanticCopy.of(registry)::discover);
        }

        void checkFresh() {
            for (MatchQuery query : queries) {
                SemanticAnswer expected = registry.semanticDiscover(query);
                assertThat(expected.degraded()).isFalse();
                last.put(query, expected);
                inClient.forEach((way, ask) ->
                        assertThat(ask.apply(query)).as(way + ": " + query).isEqualTo(expected));
            }
        }

        void checkStale() {
            for (MatchQuery query : queries) {
                checkStale("registry", query, registry::semanticDiscover);
                inClient.forEach((way, ask) -> checkStale(way, query, ask));
            }
        }

        private void checkStale(String way, MatchQuery query, Function<MatchQuery, SemanticAnswer> ask) {
            SemanticAnswer answer = ask.apply(query);
            assertThat(answer.freshness().stale()).as(way + ": " + query).isTrue();
            assertThat(answer.mayBeIncomplete()).isTrue();
            assertThat(last)
                    .extractingByKey(query)
                    .extracting(SemanticAnswer::matches)
                    .isEqualTo(answer.matches());
        }

        void checkNewQueryFails() {
            MatchQuery query = MatchQuery.parse(NS + "c0").limitedTo(77);
            Stream.concat(inClient.values().stream(), Stream.of(registry::semanticDiscover))
                    .forEach(ask -> assertThatThrownBy(() -> ask.apply(query))
                            .isInstanceOf(RegistryException.class)
                            .isNotInstanceOf(InvalidArgument.class)
                            .hasMessageNotContainingAny("no response within", "no result within"));
        }
    }

    private static void eventually(long seed, ThrowingRunnable assertion) {
        await("seed " + seed)
                .ignoreExceptionsInstanceOf(RegistryException.class)
                .untilAsserted(assertion);
    }

    static void define(RegistryClient operator, String name, List<String> fallback) {
        operator.namespaces()
                .put(new NamespaceInfo(
                        new Namespace(name),
                        fallback.stream().map(Namespace::new).toList()));
    }

    /** A random hierarchy, with equivalent concepts and with services that offer a concept by their name. */
    static OntologyFile ontology(Random random) {
        StringBuilder text = new StringBuilder("@prefix : <" + NS + "> .\n")
                .append("@prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .\n")
                .append("@prefix owl: <http://www.w3.org/2002/07/owl#> .\n");
        for (int i = 1; i < CONCEPTS; i++) {
            String relation = random.nextInt(6) == 0 ? "owl:equivalentClass" : "rdfs:subClassOf";
            text.append(":c" + i + " " + relation + " :c" + random.nextInt(i) + " .\n");
        }
        for (int i = 0; i < 2; i++) {
            text.append("<urn:tagbahn:service:s" + i + "> rdfs:subClassOf :c" + random.nextInt(CONCEPTS) + " .\n");
        }
        return new OntologyFile(
                new Iri("https://shop.example/ns"),
                RdfFormat.TURTLE,
                text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static Registration register(RegistryClient operator, int number, Random random) {
        RegistryClient view = operator.inNamespace(NAMESPACES.get(random.nextInt(NAMESPACES.size())));
        String tag = switch (random.nextInt(5)) {
            case 0 -> "s" + random.nextInt(2);
            case 1 -> statement(random);
            default -> concept(random);
        };
        Registration registration = view.register(
                Instance.of(new ServiceName("s" + random.nextInt(8)), HostPort.parse("10.0.0.1:" + (1000 + number))),
                List.of(Tag.parse(tag)));
        if (random.nextInt(5) == 0) {
            view.setStatus(registration.id(), InstanceStatus.OUT_OF_SERVICE);
        }
        return registration;
    }

    private static MatchQuery query(Random random) {
        String pattern = switch (random.nextInt(5)) {
            case 0 -> "c" + random.nextInt(CONCEPTS);
            case 1 -> "<" + concept(random) + "> <" + NS + "accepts> *";
            default -> concept(random);
        };
        MatchQuery query = MatchQuery.parse(pattern).inMode(MODES.get(random.nextInt(MODES.size())));
        return random.nextBoolean() ? query.limitedTo(1 + random.nextInt(2)) : query;
    }

    private static String concept(Random random) {
        return NS + "c" + random.nextInt(CONCEPTS);
    }

    private static String statement(Random random) {
        return "<" + concept(random) + "> <" + NS + "accepts> <" + concept(random) + ">";
    }
}
