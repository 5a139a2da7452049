// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.inference.PatternLookupResult;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Queries in namespaces that use the same ids, names and tags, on three nodes that each own a third of the entries. */
class NamespaceQueriesTest {

    private static final Namespace STAGING = new Namespace("staging");
    private static final Namespace EMPTY = new Namespace("empty");
    private static final byte[] DOCUMENT = """
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            <urn:x:card> rdfs:subClassOf <urn:x:payment> .
            <urn:x:wallet> rdfs:subClassOf <urn:x:payment> .
            <urn:tagbahn:service:stripe> rdfs:subClassOf <urn:x:card> .
            """.getBytes(StandardCharsets.UTF_8);

    private static final SimulatedCluster cluster = new SimulatedCluster(1, 1);

    private record Unlimited(Namespace namespace) implements Visibility {
        @Override
        public List<InstanceView> visible(String entry, List<InstanceView> peers) {
            return peers.stream().map(InstanceView::plain).toList();
        }
    }

    @BeforeAll
    static void start() {
        cluster.startAll(3);
        register(Namespace.DEFAULT, "a", "pay", "urn:x:wallet", "eu");
        register(Namespace.DEFAULT, "b", "pay", "urn:x:payment");
        register(STAGING, "a", "pay", "urn:x:card");
        OntologyHead head = new OntologyHead("urn:x", 1, Sha256.of(DOCUMENT), "text/turtle", DOCUMENT.length);
        await(node().ontologies.replicate(head, DOCUMENT, Optional.empty(), () -> {}, cluster.deadline()));
        register(STAGING, "b", "stripe", "eu");
    }

    private static SimulatedNode node() {
        return cluster.running().get(0);
    }

    private static <T> T await(CompletionStage<T> stage) {
        assertThat(cluster.runUntil(stage.toCompletableFuture()::isDone, Duration.ofSeconds(5)))
                .isTrue();
        return stage.toCompletableFuture().join();
    }

    private static void register(Namespace namespace, String id, String service, String... tags) {
        RegisterRequest request = new RegisterRequest(
                Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80"))
                        .withId(new InstanceId(id)),
                Tag.parseAll("tags", List.of(tags)),
                Optional.empty(),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        await(node().cluster.coordinator().register(RegisterCommand.of(namespace, request), cluster.deadline()));
    }

    private static PatternLookupResult match(Namespace namespace, String concept, String... tags) {
        Selector selector = new Selector(Where.NONE, Tag.parseAll("tag", List.of(tags)));
        return await(node().inference
                .match(MatchQuery.parse(concept), selector, new Unlimited(namespace), cluster.deadline()));
    }

    private static List<String> matches(Namespace namespace, String concept, String... tags) {
        return match(namespace, concept, tags).found().stream()
                .flatMap(found -> found.peers().stream()
                        .map(peer -> describe(peer.instance(), found.match().tag())))
                .toList();
    }

    private static List<String> query(Namespace namespace, InstanceQuery.Builder query) {
        return await(node().inference.query(query.build(), new Unlimited(namespace), cluster.deadline()))
                .result()
                .instances()
                .stream()
                .map(ranked ->
                        describe(ranked.instance(), ranked.matches().get(0).tag()))
                .toList();
    }

    private static String describe(Instance instance, String tag) {
        return instance.namespace() + "/" + instance.id().value() + " " + tag;
    }

    @Test
    void semanticQueryFindsOnlyItsNamespace() {
        assertThat(matches(STAGING, "urn:x:payment")).containsExactly("staging/a urn:x:card", "staging/b stripe");
        assertThat(matches(STAGING, "urn:x:payment", "eu")).containsExactly("staging/b stripe");
        assertThat(matches(Namespace.DEFAULT, "urn:x:payment"))
                .containsExactly("default/b urn:x:payment", "default/a urn:x:wallet");
        assertThat(matches(EMPTY, "urn:x:payment")).isEmpty();
    }

    @Test
    void everyTermOfAQueryIsReadInItsNamespace() {
        assertThat(query(STAGING, InstanceQuery.builder().all("urn:x:payment").not("eu")))
                .containsExactly("staging/a urn:x:card");
        assertThat(query(
                        STAGING,
                        InstanceQuery.builder()
                                .all("urn:x:wallet")
                                .where("tag", "eu")
                                .substitutes(true)))
                .containsExactly("staging/b stripe");
        assertThat(query(EMPTY, InstanceQuery.builder().any("pay", "urn:x:card").substitutes(true)))
                .isEmpty();
    }

    @Test
    void nearMissesNameOnlyTagsOfTheNamespace() {
        assertThat(match(Namespace.DEFAULT, "urn:x:card").diagnostics())
                .anyMatch(hint -> hint.contains("urn:x:payment"));
        assertThat(match(STAGING, "urn:x:wallet").diagnostics()).isEmpty();
        assertThat(match(STAGING, "urn:x:unknown").diagnostics()).isNotEmpty();
    }
}
