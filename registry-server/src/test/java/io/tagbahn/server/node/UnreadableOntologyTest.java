// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static io.tagbahn.server.node.TestingCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.text.Sha256;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that cannot load a stored ontology does not answer as if its concepts were empty. */
@Tag("extended")
final class UnreadableOntologyTest {

    private static final String SHOP = "https://shop.example/ns";
    private static final String TAXONOMY =
            "@prefix : <" + SHOP + "#> . @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .\n"
                    + ":card rdfs:subClassOf :payment . :wallet rdfs:subClassOf :payment .\n";
    private static final String EXCLUDING = "/v1/query?all=cards&not=payment";

    @TempDir
    private Path folder;

    private TestingCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestingCluster(folder, 3, Map.of());
        cluster.start("n1");
        cluster.at("n1").putOntology(SHOP, TAXONOMY);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void damagedDocumentIsRefusedThroughRestartsUntilItIsUploadedAgain() throws IOException {
        cluster.leave("n1");
        Files.writeString(file(), Files.readString(file()).replace(":wallet", ":mallet"));
        cluster.start("n1");
        assertRefused(SHOP);
        cluster.leave("n1");
        cluster.start("n1");
        assertRefused(SHOP);

        cluster.at("n1").putOntology(SHOP, TAXONOMY);

        assertThat(ids("/v1/query?all=payment")).containsExactly("i1");
        cluster.leave("n1");
        cluster.start("n1");
        assertThat(ids(EXCLUDING)).isEmpty();
    }

    @Test
    void documentWithoutAHeaderCanBeRemoved() throws IOException {
        cluster.leave("n1");
        Files.writeString(file(), "");
        cluster.start("n1");
        assertRefused(file().getFileName() + ".damaged");

        remove();

        assertThat(ids(EXCLUDING)).containsExactly("i1");
    }

    @Test
    void documentThatTheNodeNoLongerAcceptsCanBeRemoved() {
        cluster.leave("n1");
        cluster.begin("n1", Map.of("ontology.document-triples", "1"));
        cluster.awaitReady();
        assertRefused(SHOP);

        remove();

        assertThat(ids(EXCLUDING)).containsExactly("i1");
    }

    @Test
    void damagedDocumentIsCopiedFromAnotherNode() throws IOException {
        cluster.start("n2");
        cluster.leave("n1");
        Files.writeString(file(), "");

        cluster.start("n1");

        eventually(() -> web().get("/v1/matches?concept=payment").status() == 200);
    }

    private void assertRefused(String name) {
        cluster.at("n1").register(instance("i1", "cards", "10.0.0.1", 80), SHOP + "#card");
        for (String path :
                List.of(EXCLUDING, "/v1/matches?concept=payment", "/v1/watch?all=payment", "/v1/ontologies")) {
            TestingWeb.Answer answer = web().get(path);
            assertThat(answer.status()).as(path).isEqualTo(503);
            assertThat(answer.response().body()).contains(name, "upload it again, or remove it");
        }
        assertThat(web().get("/health/ready").status()).isEqualTo(200);
        assertThat(ids("/v1/services/cards/instances")).containsExactly("i1");
    }

    private void remove() {
        TestingWeb web = web();
        TestingWeb.Answer answer =
                web.send(web.request("/v1/ontologies/" + URLEncoder.encode(SHOP, StandardCharsets.UTF_8))
                        .DELETE());
        assertThat(answer.status()).as(answer.response().body()).isBetween(200, 204);
    }

    private List<String> ids(String path) {
        TestingWeb.Answer answer = web().get(path);
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json().findValuesAsString("id");
    }

    private TestingWeb web() {
        return new TestingWeb(cluster.node("n1").httpAddress().orElseThrow());
    }

    private Path file() {
        return folder.resolve("n1/ontologies/" + Sha256.of(SHOP) + ".ontology");
    }
}
