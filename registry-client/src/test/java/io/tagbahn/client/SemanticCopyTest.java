// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.WatchUpdate;
import io.tagbahn.client.internal.watches.LatestResponse;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link SemanticCopy} and watches against a real node. */
class SemanticCopyTest {

    private static final String NS = "http://example.org/works#";
    private static final Iri IRI = new Iri("http://example.org/works");
    private static final String PREFIX = "@prefix : <" + NS
            + "> . @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> . :Book rdfs:subClassOf :Work .";

    @TempDir
    private Path folder;

    private @Nullable Node started;
    private @Nullable RegistryClient connected;

    @BeforeEach
    void start() {
        started = TestNodes.start(folder);
        connected = RegistryClient.connect(TestClients.patient(started));
    }

    @AfterEach
    void stop() {
        client().close();
        if (started != null) {
            started.close();
        }
    }

    private RegistryClient client() {
        return Objects.requireNonNull(connected);
    }

    private static OntologyFile ontology(String more) {
        return new OntologyFile(IRI, RdfFormat.TURTLE, (PREFIX + more).getBytes(StandardCharsets.UTF_8));
    }

    private static void eventually(Supplier<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).until(condition::get);
    }

    private static List<String> tags(SemanticAnswer answer) {
        return answer.matches().stream().map(SemanticMatch::tag).toList();
    }

    @Test
    void resultsMatchAndFollowTheRegistry() {
        client().ontologies().put(ontology(""));
        client().register("books", "10.0.0.1:80", NS + "Book");
        try (SemanticCopy copy = SemanticCopy.of(client())) {
            assertThat(tags(copy.discover(NS + "Work"))).containsExactly(NS + "Book");
            assertThat(copy.discover(NS + "Work")).isEqualTo(client().semanticDiscover(NS + "Work"));
            Registration film = client().register("films", "10.0.0.2:80", NS + "Film");
            client().register("books", "10.0.0.3:80", NS + "Book");
            eventually(() ->
                    copy.discover(NS + "Work").matches().get(0).instances().size() == 2);
            assertThat(tags(copy.discover(NS + "Work"))).containsExactly(NS + "Book");
            client().ontologies().put(ontology(" :Film rdfs:subClassOf :Work ."));
            eventually(() -> copy.discover(NS + "Work").matches().size() == 2);
            assertThat(copy.ontologyVersion())
                    .isEqualTo(client().semanticDiscover(NS + "Work").ontologyVersion());
            film.close();
            eventually(() -> copy.discover(NS + "Work").matches().size() == 1);
        }
    }

    @Test
    void theRecordOfCallersHasTheQueriesAndNotTheReadsBehindThem() {
        client().ontologies().put(ontology(""));
        client().register("books", "10.0.0.1:80", NS + "Book");
        try (SemanticCopy copy = SemanticCopy.of(client())) {
            copy.discover("Work");
            SemanticIndex.over(client()).discover("Book");
            await().untilAsserted(() ->
                    assertThat(callers()).extracting(CallerRow::query).containsExactly("Book", "Work"));

            List<CallerRow> before = callers();
            for (int i = 0; i < 1_000; i++) {
                copy.discover("Work");
            }
            assertThat(callers()).isEqualTo(before);
        }
    }

    @Tag("extended")
    @Test
    void aReasonerThatAgreesWithTheRegistryReportsOnlyItsQuery() {
        client().ontologies().put(ontology(""));
        client().register("books", "10.0.0.1:80", NS + "Book");

        SemanticIndex.over(client(), Reasoning.rdfs()).discover("Work");

        await().untilAsserted(
                        () -> assertThat(callers()).extracting(CallerRow::query).containsExactly("Work"));
    }

    @Test
    void whatOnlyAReasonerMatchesIsProtectedAndCanReplaceTheRest() {
        client().ontologies().put(ontology(" :Film :isLike :Book ."));
        InstanceId books = client().register("books", "10.0.0.1:80", NS + "Book")
                .instance()
                .id();
        InstanceId films = client().register("films", "10.0.0.2:80", NS + "Film")
                .instance()
                .id();
        String rule = "[(?a <%sisLike> ?b) -> (?a rdfs:subClassOf ?b)]".formatted(NS);
        try (SemanticCopy copy =
                SemanticCopy.of(client(), Reasoning.rules("like.rules", rule.getBytes(StandardCharsets.UTF_8)))) {
            assertThat(tags(copy.discover("Work"))).containsExactly(NS + "Book", NS + "Film");
            eventually(() -> !callers().isEmpty());

            assertThat(drainIfSafe(books)).isTrue();
            assertThat(callers()).noneMatch(CallerRow::unmet);
            assertThat(drainIfSafe(films)).isFalse();
        }
    }

    private boolean drainIfSafe(InstanceId id) {
        ChangeOptions ifSafe = new ChangeOptions(false, true, Optional.empty(), Set.of(), false);
        InstanceChange drain = new InstanceChange(
                List.of(id), new InstanceChange.SetStatus(InstanceStatus.DRAINING, Optional.empty()), ifSafe);
        return client().inventory().change(drain, PATIENCE).isSafe();
    }

    private List<CallerRow> callers() {
        return client().inventory().callers(CallersQuery.ALL).callers();
    }

    @Test
    void repeatedQueryIsAnsweredLocally() throws InterruptedException {
        client().ontologies().put(ontology(""));
        client().register("books", "10.0.0.1:80", NS + "Book");
        try (SemanticCopy copy = SemanticCopy.of(client())) {
            assertThat(copy.awaitReady(PATIENCE)).isTrue();
            assertThat(copy.size()).isEqualTo(1);
            assertThat(copy.discover(NS + "Work").matches()).hasSize(1);
            Objects.requireNonNull(started).close();
            started = null;
            for (int i = 0; i < 1_000; i++) {
                assertThat(copy.discover(NS + "Work").matches()).hasSize(1);
            }
            eventually(() -> copy.discover(NS + "Work").freshness().stale());
            assertThat(copy.discover(NS + "Work").matches()).hasSize(1);
            assertThat(copy.discover(NS + "Work").freshness().age()).isPositive();
        }
    }

    @Test
    void copyOverGivenOntologiesNeedsNoneInTheRegistry() {
        client().register("books", "10.0.0.1:80", NS + "Book");
        try (SemanticCopy copy = SemanticCopy.of(
                client(),
                List.of(new OntologyParser()
                        .parse(IRI, RdfFormat.TURTLE, ontology("").document())))) {
            assertThat(copy.discover(NS + "Work").matches()).hasSize(1);
            assertThatThrownBy(() -> copy.discover("* * *")).isInstanceOf(InvalidArgument.class);
        }
    }

    @Tag("extended")
    @Test
    void responseIsProcessedOnceTheExecutorHasCapacity() {
        client().register("books", "10.0.0.1:80", NS + "Book");
        QueueingExecutor thread = new QueueingExecutor(0);
        AtomicBoolean notified = new AtomicBoolean();
        LatestResponse<TagPeers> held = new LatestResponse<>(
                client().runtime(),
                new LookupQuery.Tagged(List.of(NS + "Book")),
                WatchUpdate::tags,
                thread,
                () -> notified.set(true));
        eventually(() -> held.result().isPresent());
        assertThat(notified).isFalse();
        thread.room = 1;
        eventually(() -> {
            thread.runAll();
            return notified.get();
        });
        assertThat(held.result().orElseThrow().instances()).hasSize(1);
        held.close();
    }

    @Tag("extended")
    @Test
    void copyInfersUnderTheScopeOfTheRegistry(@TempDir Path other) {
        try (Node scoped = TestNodes.start(other, Map.of("ontology.scope", "own-namespace"));
                RegistryClient asking = RegistryClient.connect(TestClients.patient(scoped))) {
            asking.ontologies().put(ontology(" <urn:x:foreign> rdfs:subClassOf :Work ."));
            asking.register("books", "10.0.0.1:80", NS + "Book", "urn:x:foreign");
            SemanticAnswer told = asking.semanticDiscover(NS + "Work");
            assertThat(tags(told)).containsExactly(NS + "Book");
            try (SemanticCopy copy = SemanticCopy.of(asking)) {
                assertThat(tags(copy.discover(NS + "Work"))).containsExactly(NS + "Book");
                assertThat(copy.ontologyVersion()).isEqualTo(told.ontologyVersion());
            }
            assertThat(SemanticIndex.over(asking).ontologyVersion()).isEqualTo(told.ontologyVersion());
        }
    }

    @Test
    void watchDeliversTheCurrentResultAndEachChange() throws InterruptedException {
        client().ontologies().put(ontology(""));
        BlockingQueue<SemanticAnswer> meant = new LinkedBlockingQueue<>();
        BlockingQueue<TagPeers> found = new LinkedBlockingQueue<>();
        try (Watch byMeaning =
                        client().watch(MatchQuery.of(TagPattern.parse(NS + "Work")), Optional.empty(), meant::add);
                Watch byTag = client().watch(List.of("books"), found::add)) {
            assertThat(next(meant).matches()).isEmpty();
            assertThat(next(found).instances()).isEmpty();
            Registration books = client().register("books", "10.0.0.1:80", NS + "Book");
            assertThat(next(meant).matches()).hasSize(1);
            assertThat(next(found).instances()).containsOnlyKeys("books");
            books.close();
            assertThat(next(meant).matches()).isEmpty();
            assertThat(next(found).instances()).isEmpty();
            assertThat(byMeaning).isNotSameAs(byTag);
        }
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return Objects.requireNonNull(next);
    }
}
