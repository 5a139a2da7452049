// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.replica.BroadcastResult;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.text.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Five nodes with tokens and a fallback list, of which some cannot compile an upload in time. */
@Tag("extended")
final class LateOntologyTest {

    private static final Duration BUSY = Duration.ofSeconds(90);
    private static final String LATE = "n1";

    private final SimulatedShop shop = new SimulatedShop(1, 5);
    private final SimulatedCluster cluster = shop.cluster;
    private final CallContext reader = shop.operator.withNamespace(SimulatedShop.PREVIEW);

    LateOntologyTest() {
        shop.await(upload(1, ":payment"));
    }

    private CompletionStage<BroadcastResult> upload(long version, String parents) {
        byte[] document = ("@prefix : <https://shop.example/ns#> . <" + ReadPath.TAG
                        + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> " + parents + " .")
                .getBytes(StandardCharsets.UTF_8);
        OntologyHead head = new OntologyHead(
                "https://shop.example/ns", version, Sha256.of(document), "text/turtle", document.length);
        return cluster.node("n0").ontologies.replicate(head, document, Optional.empty(), () -> {}, cluster.deadline());
    }

    private void keepBusy(String node) {
        cluster.node(node).threads.stall(SimulatedThreads.Job.ONTOLOGIES, BUSY);
    }

    private void uploadThatTwoNodesMiss() {
        keepBusy(LATE);
        keepBusy("n2");
        assertThat(shop.await(upload(2, ":payment, :refund")).missing()).containsExactlyInAnyOrder(LATE, "n2");
        cluster.run(Duration.ofSeconds(1));
    }

    private CompletionStage<QueryResult> query(String node, InstanceQuery.Builder query) {
        return shop.at(node).services().queries().query(query.build(), reader);
    }

    private CallContext limitedTo(String limits) {
        NewToken token = shop.token("read namespace=blue " + limits, Optional.empty());
        return CallContext.NONE.withToken(Optional.of(token.token())).withNamespace(SimulatedShop.BLUE);
    }

    private void assertRefused(CompletionStage<?> read) {
        assertThatThrownBy(() -> shop.await(read)).hasCauseInstanceOf(NotReady.class);
    }

    @Test
    void lateNodeStaysReadyAndAnswersByNameUnlessTheTokenNamesConcepts() {
        CallContext byName = limitedTo("name=cards");
        CallContext byConcept = limitedTo("name=cards concept=https://shop.example/ns#payment");
        uploadThatTwoNodesMiss();

        assertThat(shop.at(LATE).services().registry().status().ready()).isTrue();
        for (ReadPath path : List.of(
                ReadPath.LOOKUP,
                ReadPath.LISTING,
                ReadPath.CONSUL,
                ReadPath.CONSUL_CONSISTENT,
                ReadPath.CONSUL_BLOCKING,
                ReadPath.EUREKA_APPLICATION,
                ReadPath.EUREKA_LISTING)) {
            assertThat(shop.await(path.read(shop.at(LATE), byName, Optional.empty()))
                            .hosts())
                    .as(path.name())
                    .contains(Set.of("blue-0"));
            assertRefused(path.read(shop.at(LATE), byConcept, Optional.empty()));
        }
    }

    @Tag("slow")
    @Test
    void lateNodeMarksItsPreviousVersionAndRefusesWhatItCannotKnow() {
        uploadThatTwoNodesMiss();

        for (String term : List.of("payment", "cards")) {
            QueryResult found = shop.await(query(LATE, InstanceQuery.builder().all(term)));
            assertThat(found.instances()).hasSize(1);
            assertThat(found.degradedReason()).isEqualTo(DegradedReason.INCOMPLETE);
        }
        assertThat(shop.await(shop.read(LATE, ReadPath.CONCEPT_WATCH, Optional.empty(), Optional.empty()))
                        .hosts())
                .as("is marked")
                .isEmpty();
        assertThat(shop.await(shop.at(LATE).get("/v1/health/service/payment", reader))
                        .status())
                .isEqualTo(200);
        assertRefused(query(LATE, InstanceQuery.builder().all("cards").not("refund")));
        assertRefused(query(LATE, InstanceQuery.builder().all("refund")));
        assertRefused(shop.at(LATE)
                .services()
                .queries()
                .matches(MatchQuery.parse("refund"), Selector.NONE, Optional.empty(), reader));
        assertRefused(shop.at(LATE).services().queries().matchesOfLabel("refund", reader));
        assertRefused(shop.at(LATE).get("/v1/health/service/refund", reader));
        assertRefused(shop.at(LATE).get("/eureka/vips/refund", reader));

        cluster.run(BUSY);
        assertAnswersFromTheNewVersion(LATE);
    }

    private void assertAnswersFromTheNewVersion(String node) {
        QueryResult found = shop.await(query(node, InstanceQuery.builder().all("refund")));
        assertThat(found.instances()).hasSize(1);
        assertThat(found.degradedReason()).isEqualTo(DegradedReason.NONE);
    }

    @Test
    void otherOwnersStandInForLateNodes() {
        uploadThatTwoNodesMiss();

        List.of("n0", "n3", "n4").forEach(this::assertAnswersFromTheNewVersion);
    }

    @Test
    void documentIsSentWhileTheNextUploadCompiles() {
        CompletionStage<BroadcastResult> first = upload(2, ":refund");
        keepBusy("n0");

        assertThat(shop.await(first).missing()).isEmpty();
    }
}
