// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.ontology;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.rules;
import static io.tagbahn.client.TestShop.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.Reasoning;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.rdf.model.InfModel;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.rdf.model.Resource;
import org.apache.jena.reasoner.Reasoner;
import org.apache.jena.reasoner.ReasonerRegistry;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hosts register, change their tags and deregister on five nodes, with crashes and uploads. An index and a copy then select what a
 * bare Jena program selects. Run another seed with {@code -Djena.seed=N}.
 */
@Tag("extended")
class JenaAgreementTest {

    private static final long SEED = Long.getLong("jena.seed", 1);
    private static final int ROUNDS = 4;
    private static final int STEPS = 25;
    private static final int HOSTS = 16;
    private static final int CLASSES = 5;

    /** This host keeps swapping its tags, and always matches. */
    private static final int SWAPPING_PORT = 999;

    private record Way(String name, Reasoner bare, String concept, Function<String, SemanticAnswer> ask) {}

    private final Random random = new Random(SEED);
    private final Map<Integer, List<String>> tagsByPort = new HashMap<>();
    private final List<Way> ways = new ArrayList<>();
    private OntologyFile uploaded = ontology("");
    private long generation;

    @Test
    void indexAndCopySelectWhatBareJenaSelects(@TempDir Path folder) throws IOException {
        try (TestCluster cluster = new TestCluster(folder, 5, Map.of());
                RegistryClient writer = RegistryClient.connect(cluster.direct());
                // Without a grace period, nothing but the check of its record can keep a swapping host in an answer.
                RegistryClient reader = RegistryClient.connect(
                        cluster.direct().withKept(KeptConfig.defaults().withRefillTime(Duration.ZERO)))) {
            upload(writer);
            swap(writer);
            Reasoner fast = new GenericRuleReasoner(Rule.parseRules(TestShop.fact(TestShop.FAST_RULE)));
            follow(reader, "rdfs", Reasoning.rdfs(), ReasonerRegistry.getRDFSReasoner(), "payment");
            follow(reader, "owl", Reasoning.owl(), ReasonerRegistry.getOWLMicroReasoner(), "euro-payment");
            follow(reader, "rules", rules(""), fast, "fast-payment");
            awaitAgreement();

            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Void> reading = CompletableFuture.runAsync(
                    () -> await().forever().until(() -> {
                        ways.forEach(JenaAgreementTest::checkSwappingHost);
                        return isOver.get();
                    }),
                    task -> new Thread(task).start());
            try {
                for (int round = 0; round < ROUNDS; round++) {
                    runRound(round, cluster, writer);
                    awaitAgreement();
                }
            } finally {
                isOver.set(true);
            }
            reading.join();
        }
    }

    private void follow(RegistryClient reader, String name, Reasoning reasoning, Reasoner bare, String concept) {
        SemanticIndex index = await().ignoreExceptionsInstanceOf(RegistryException.class)
                .until(() -> SemanticIndex.over(reader, reasoning.withTags()), Objects::nonNull);
        ways.add(new Way("seed " + SEED + ", index with " + name, bare, NS + concept, index::discover));
        ways.add(new Way(
                "seed " + SEED + ", copy with " + name,
                bare,
                NS + concept,
                SemanticCopy.of(reader, reasoning.withTags())::discover));
    }

    private static void checkSwappingHost(Way way) {
        SemanticAnswer answer = way.ask().apply(way.concept());
        if (!answer.mayBeIncomplete()) {
            assertThat(ports(answer)).as(way.name()).contains(SWAPPING_PORT);
        }
    }

    private void runRound(int round, TestCluster cluster, RegistryClient writer) {
        int eventAt = random.nextInt(STEPS);
        for (int step = 0; step < STEPS; step++) {
            if (step == eventAt && round % 2 == 0) {
                upload(writer);
            } else if (step == eventAt) {
                cluster.restart(List.of(random.nextInt(5)));
            }
            int port = 1 + random.nextInt(HOSTS);
            if (random.nextInt(4) > 0) {
                register(writer, port, randomTags());
            } else if (tagsByPort.remove(port) != null) {
                retry(() -> writer.deregister(
                        new LeaseRef(SimulatedClient.instance("pay", port).id(), generation)));
            }
            swap(writer);
        }
    }

    /** Hosts share a few subjects, so one host's facts also select others. */
    private List<String> randomTags() {
        String subject = ":p" + random.nextInt(HOSTS / 2);
        return Stream.of(
                        subject,
                        subject + " a :c" + random.nextInt(CLASSES),
                        subject + " :accepts " + (random.nextBoolean() ? ":EUR" : ":USD"),
                        subject + " :settlementDays " + random.nextInt(8))
                .filter(tag -> random.nextInt(3) > 0)
                .toList();
    }

    private void swap(RegistryClient writer) {
        String subject = ":swapper" + random.nextInt(2);
        register(
                writer,
                SWAPPING_PORT,
                List.of(
                        subject + (random.nextBoolean() ? " a :card" : " a :payment"),
                        subject + " :accepts :EUR",
                        subject + " :settlementDays " + random.nextInt(3)));
    }

    private void register(RegistryClient writer, int port, List<String> tags) {
        tagsByPort.put(port, tags);
        RegisterRequest request = new RegisterRequest(
                SimulatedClient.instance("pay", port),
                SimulatedClient.tags(tags.stream().map(TestShop::fact).toArray(String[]::new)),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.of(++generation));
        retry(() -> writer.advertise(request));
    }

    private void upload(RegistryClient writer) {
        StringBuilder text = new StringBuilder(
                ":euro-payment owl:equivalentClass [ owl:intersectionOf (:payment [ a owl:Restriction ; owl:onProperty :accepts ; owl:hasValue :EUR ]) ] .\n:c0 rdfs:subClassOf :payment .\n");
        for (int i = 1; i < CLASSES; i++) {
            text.append(":c" + i + " rdfs:subClassOf " + (random.nextBoolean() ? ":c" + random.nextInt(i) : ":shipping")
                    + " .\n");
        }
        uploaded = ontology(text.toString());
        retry(() -> writer.ontologies().put(uploaded));
    }

    private static void retry(ThrowingRunnable write) {
        await().dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(RegistryException.class)
                .untilAsserted(write);
    }

    private void awaitAgreement() {
        for (Way way : ways) {
            List<Integer> expected = selectWithJena(way);
            assertThat(expected).contains(SWAPPING_PORT);
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptionsInstanceOf(RegistryException.class)
                    .untilAsserted(() -> {
                        SemanticAnswer answer = way.ask().apply(way.concept());
                        assertThat(ports(answer)).as(way.name()).isEqualTo(expected);
                        assertThat(answer.mayBeIncomplete()).as(way.name()).isFalse();
                    });
        }
    }

    /** Uses none of Tagbahn's inference. */
    private List<Integer> selectWithJena(Way way) {
        String facts = tagsByPort.values().stream()
                .flatMap(List::stream)
                .filter(tag -> tag.contains(" "))
                .map(tag -> tag + " .\n")
                .collect(Collectors.joining());
        Model data = ModelFactory.createDefaultModel()
                .read(new ByteArrayInputStream(uploaded.document()), NS, "TTL")
                .read(new ByteArrayInputStream(utf8(facts)), NS, "TTL");
        InfModel inferred = ModelFactory.createInfModel(way.bare(), data);
        Resource concept = inferred.createResource(way.concept());
        Predicate<String> selects = tag -> {
            Resource subject = inferred.createResource(NS + tag.split(" ", -1)[0].substring(1));
            return (!tag.contains(" ") || tag.contains(" a "))
                    && (inferred.contains(subject, RDF.type, concept)
                            || inferred.contains(subject, RDFS.subClassOf, concept));
        };
        return tagsByPort.entrySet().stream()
                .filter(host -> host.getValue().stream().anyMatch(selects))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
