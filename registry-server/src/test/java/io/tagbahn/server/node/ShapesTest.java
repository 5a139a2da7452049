// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.Carriers.SHAPES;
import static io.tagbahn.server.node.Carriers.TWO_PRICES;
import static io.tagbahn.server.node.Carriers.VALID;
import static io.tagbahn.server.node.Carriers.VOCABULARY;
import static io.tagbahn.server.node.Carriers.query;
import static io.tagbahn.server.node.Carriers.register;
import static io.tagbahn.server.node.Carriers.tags;
import static io.tagbahn.server.node.Carriers.upload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Registrant;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.InstanceStatus;
import io.tagbahn.thrift.RegisterMode;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.TagWarning;
import io.tagbahn.wire.WireLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** A node refuses the new descriptions that violate a shape, and never removes one that is running. */
final class ShapesTest {

    private static TestingWeb web;
    private static TestingCaller thrift;

    @BeforeAll
    static void start() {
        Node node = TestNodes.start(Map.of("http.listen", "127.0.0.1:0"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
        thrift = new TestingCaller(node.address());
        thrift.putOntology("urn:ship", VOCABULARY);
        assertThat(thrift.putOntology("urn:shapes", SHAPES).getWarnings()).isEmpty();
    }

    @AfterAll
    static void stop() {
        thrift.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            :maxKg        | :maxkg             | :acme has :maxkg 30 (sh:closed true)
            :Courier      | :Corier            | the rdf:type :Corier of :acme does not conform: Use a class of the vocabulary.
            :Courier      | <urn:shop:Courier> | the rdf:type <urn:shop:Courier> of :acme does not conform
            ^^xsd:date    | ``                 | :acme has :until "2030-01-01" (sh:datatype xsd:date)
            Kg 30         | Kg '30 kg'         | :acme has :maxKg "30 kg" (sh:datatype xsd:integer)
            5.95          | '5.95'             | :acme has :price "5.95": Give one price in euros. (sh:datatype xsd:decimal)
            :eu           | :europe            | :acme has :zone :europe (sh:class :Zone)
            :eu           | :ru                | :acme has :zone/:open false (sh:in ( true ))
            :price 5.95 ; | ``                 | :acme has no :price: Give one price in euros. (sh:minCount 1)
            5.95          | 595.0              | :acme has :price 595.0: Give one price in euros. (sh:maxInclusive 99)
            Kg 30         | Kg 30000           | :acme has :maxKg 30000 (sh:maxInclusive 2000)
            5.95          | 5,95               | :acme has :price 5, 95: Give one price in euros. (sh:maxCount 1)
            """)
    void everydayMistakeIsRefusedOverThriftAndHttp(String right, String wrong, String message) {
        String description = VALID.replace(right, wrong);

        assertThatThrownBy(() -> thrift.advertise(query("wrong", description)))
                .isInstanceOfSatisfying(
                        InvalidArgument.class,
                        error -> assertThat(error.field()).isEqualTo("description"))
                .hasMessageContaining(message);
        Answer answer = register(web, "wrong", description);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().get("detail").asString()).contains(message);
        assertThat(web.get("/v1/instances/wrong").status()).isEqualTo(404);
    }

    @Test
    void refusedUpdateLeavesTheFormerDescription() {
        assertThat(thrift.advertise(query("updated", VALID)).getWarnings()).isNullOrEmpty();
        JsonNode before = web.get("/v1/instances/updated").json().get("tags");
        String price = tags(VALID).stream()
                .filter(tag -> tag.contains(":price"))
                .findFirst()
                .orElseThrow();

        for (RegisterQuery update : List.of(
                query("updated", TWO_PRICES).setNewProcess(false),
                query("updated", VALID)
                        .setMode(RegisterMode.ADD)
                        .setServiceTags(List.of(price.replace("5.95", "6.5"))))) {
            assertThatThrownBy(() -> thrift.advertise(update)).hasMessageContaining("sh:maxCount 1");
        }

        assertThat(web.get("/v1/instances/updated").json().get("tags")).isEqualTo(before);
    }

    @Test
    void validReplicaDoesNotExcuseEditedStatements() {
        String description = VALID.replace(":acme", ":edited");
        thrift.advertise(query("original", description));
        RegisterQuery edited = query("edited", description);
        edited.setServiceTags(new ArrayList<>(edited.getServiceTags()))
                .addToServiceTags("<urn:ship:eu> <urn:ship:open> \"no\"");

        assertThatThrownBy(() -> thrift.advertise(edited)).hasMessageContaining("sh:in");
    }

    @Test
    void dryRunGivesTheVerdictAndStoresNothing() {
        String undated = ":acme a :Courier ; :price 5.95 .";
        RegisterQuery dryRun = WireLease.withRegistrant(query("tried", undated), Registrant.DRY_RUN);

        assertThat(thrift.advertise(dryRun).getWarnings())
                .containsExactly(new TagWarning("description", ":acme has no :until (sh:minCount 1)"));
        assertThat(register(web, "tried?dryRun=true", undated).status()).isEqualTo(200);
        assertThat(register(web, "tried?dryRun=true", TWO_PRICES).status()).isEqualTo(400);
        // This is what a node reads that does not know the field.
        assertThatThrownBy(() -> thrift.advertise(dryRun.setDryRun(false))).hasMessageContaining("generation");
        assertThat(web.get("/v1/instances/tried").status()).isEqualTo(404);
    }

    @Test
    void restoresImportsAndRecoveriesAreAccepted() {
        RegisterQuery imported = query("imported", ":imported a :Courier .");
        imported.getInstance().setMetadata(Map.of(ImportMetadata.SOURCE, "west"));

        thrift.advertise(imported);
        thrift.advertise(query("restored", ":restored a :Courier .").setRestored(true));
        assertThat(thrift.advertise(query("lapsed", ":lapsed a :Courier .").setNewProcess(false))
                        .getWarnings())
                .anyMatch(warning -> warning.getMessage().startsWith("accepted only because it was already running"));
        assertThatThrownBy(
                        () -> thrift.advertise(query("new", ":new a :Courier .").setNewProcess(true)))
                .isInstanceOf(InvalidArgument.class);
    }

    @Test
    void runningDescriptionMayReturnInSeveralCalls() {
        String description = TWO_PRICES.replace(":acme", ":split");
        List<String> tags = tags(description);
        RegisterQuery first = query("split", description).setServiceTags(tags.subList(0, 2));
        RegisterQuery rest = query("split", description)
                .setServiceTags(tags.subList(2, tags.size()))
                .setMode(RegisterMode.ADD);
        rest.setGeneration(thrift.advertise(first.setNewProcess(false)).getGeneration());

        assertThatThrownBy(() -> thrift.advertise(rest)).hasMessageContaining("sh:maxCount 1");
        thrift.advertise(rest.setNewProcess(false));

        assertThat(web.get("/v1/instances/split").json().get("tags")).hasSameSizeAs(tags);
    }

    @Test
    void onlyAFurtherViolationIsHarm() {
        thrift.advertise(
                query("dear", ":dear a :Courier ; :price 595.0 ; :maxKg 1500 .").setRestored(true));

        assertThat(isBreaking(SHAPES.replace("in euros", "in EUR"))).isFalse();
        assertThat(isBreaking(SHAPES.replace("maxInclusive 99", "maxInclusive 199")))
                .isFalse();
        assertThat(isBreaking(SHAPES.replace("2000", "1000"))).isTrue();
    }

    private static boolean isBreaking(String shapes) {
        return upload(web, "urn:shapes?dryRun", shapes)
                .json()
                .get("impact")
                .get("breaking")
                .asBoolean();
    }

    @Test
    @Tag("extended")
    void runningDescriptionOutlivesAForcedUploadAndARestartOfAllNodes(@TempDir Path folder) {
        String shapes = SHAPES + ":Offer sh:sparql [ sh:select 'SELECT $this {}' ] .";
        try (RegistryCluster cluster = RegistryCluster.start(folder, 3, Map.of("http.listen", "127.0.0.1:0"))) {
            TestingWeb first = new TestingWeb(cluster.node(0).httpAddress().orElseThrow());
            upload(first, "urn:ship", VOCABULARY);
            assertThat(register(first, "old", TWO_PRICES).json().get("warnings").toString())
                    .contains("is a second value");
            register(first, "good", VALID);

            Answer refused = upload(first, "urn:shapes", shapes);
            assertThat(refused.status()).isEqualTo(409);
            assertThat(refused.json().toString()).contains("would violate the shapes: :acme has :price 5, 95");
            JsonNode receipt = upload(first, "urn:shapes?force", shapes).json();
            assertThat(receipt.get("impact").get("changes").findValuesAsString("kind"))
                    .containsExactly("shape-violated");
            assertThat(receipt.get("warnings").toString()).contains("sh:sparql that never runs");
            assertThat(upload(first, "urn:ship", VOCABULARY + ":ch a :Zone .").status())
                    .as("a later upload")
                    .isEqualTo(200);

            try (TestingCaller second = new TestingCaller(cluster.node(1).address())) {
                second.setStatus("old", InstanceStatus.DRAINING, null);
                second.advertise(query("replica", TWO_PRICES).setNewProcess(true));
            }
            cluster.crashAndRestart(List.of(0, 1, 2));

            try (TestingCaller third = new TestingCaller(cluster.node(2).address()).retrying()) {
                third.advertise(query("replica", TWO_PRICES).setNewProcess(false));
                third.advertise(query("old", TWO_PRICES));
                assertThatThrownBy(() -> third.advertise(
                                query("next", TWO_PRICES.replace("30", "31")).setNewProcess(true)))
                        .hasMessageContaining("sh:maxCount 1");
                assertThatThrownBy(() -> third.advertise(
                                query("next", VALID.replace(":eu", ":ru")).setNewProcess(true)))
                        .hasMessageContaining("sh:in");
            }
        }
    }

    @Test
    @Tag("extended")
    void tokenLearnsNothingOfDescriptionsThatItMayNotRead(@TempDir Path folder) throws IOException {
        try (AccessShop shop = new AccessShop(folder, "none")) {
            AccessShop.Client full = shop.full();
            full.http("PUT", "namespaces/secret", "{}");
            upload(full.web(), "urn:ship", VOCABULARY, full.token());
            CallContext secret = new CallContext().setToken(full.token()).setNs("secret");
            full.thrift().advertise(query("a", TWO_PRICES).setContext(secret));
            full.thrift().advertise(query("b", TWO_PRICES.replace("30", "31")).setContext(secret));

            JsonNode ofReader = upload(full.web(), "urn:shapes?dryRun", SHAPES, shop.createToken("{'scopes':['read']}"))
                    .json();
            assertThat(ofReader.get("impact").get("breaking").asBoolean()).isFalse();
            assertThat(ofReader.toString()).doesNotContain("acme", "harm");

            Answer ofOwner = upload(full.web(), "urn:shapes", SHAPES, shop.createToken("{'scopes':['ontology']}"));
            assertThat(ofOwner.status()).isEqualTo(409);
            assertThat(ofOwner.json().get("impact").get("hidden").asInt()).isOne();
            assertThat(ofOwner.json().toString()).doesNotContain("acme", "carrier", "secret");

            // A description that runs in another namespace is new here.
            upload(full.web(), "urn:shapes?force", SHAPES, full.token());
            full.thrift().advertise(query("replica", TWO_PRICES).setContext(secret));
            assertThatThrownBy(() -> full.thrift()
                            .advertise(query("c", TWO_PRICES).setContext(new CallContext().setToken(full.token()))))
                    .hasMessageContaining("sh:maxCount 1");
        }
    }
}
