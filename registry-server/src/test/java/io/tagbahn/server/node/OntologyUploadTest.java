// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads of ontology files that were not prepared for Tagbahn. */
final class OntologyUploadTest {

    private static final String PATH = "/v1/ontologies/" + TestingWeb.encoded("https://pay.example/ns");
    private static final String TURTLE = "text/turtle";
    private static final String AXIOM = "<#Card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <#Payment> .\n";

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingWeb web;

    @BeforeAll
    static void start() {
        node = TestNodes.start(folder);
        web = new TestingWeb(node.httpAddress().orElseThrow());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static TestingWeb.Answer put(String type, byte[] file) {
        HttpRequest.Builder request = web.request(PATH).PUT(HttpRequest.BodyPublishers.ofByteArray(file));
        return web.send(type.isEmpty() ? request : request.header("content-type", type));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "application/trig",
                "application/rdf+xml",
                "application/gzip",
                "application/x-www-form-urlencoded"
            })
    void compressedTrigIsStoredAsTurtleWhateverItsMediaType(String type) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(file)) {
            out.write(("<> { " + AXIOM + "}").getBytes(UTF_8));
        }
        TestingWeb.Answer put = put(type, file.toByteArray());
        assertThat(put.status()).as(put.response().body()).isEqualTo(200);
        assertThat(put.json().get("warnings")).isEmpty();
        assertThat(put.json().findValue("concepts").asInt()).isEqualTo(2);
        TestingWeb.Answer stored = web.get(PATH);
        assertThat(stored.header("content-type")).startsWith(TURTLE);
        assertThat(stored.response().body()).contains("<https://pay.example/ns#Card>");
        assertThat(web.delete(PATH).status()).isEqualTo(204);
    }

    @Test
    void conceptIsFoundByItsLabelsInEveryLanguage() {
        String scheme = """
                @prefix skos: <http://www.w3.org/2004/02/skos/core#> .
                <#c17> a skos:Concept ; skos:prefLabel "Invoice"@en, "Rechnung"@de, "Facture"@fr, "請求書"@ja ;
                    <http://www.w3.org/2000/01/rdf-schema#label> "Fatura"@pt ; skos:hiddenLabel "Invoyce" .
                <#c18> a skos:Concept ; skos:prefLabel "Refund"@en .
                """;
        assertThat(put(TURTLE, scheme.getBytes(UTF_8)).status()).isEqualTo(200);
        for (String word : new String[] {"invoice", "rechn", "FACTURE", "請求", "fatura", "invoyce"}) {
            TestingWeb.Answer found = web.get("/v1/concepts?search=" + TestingWeb.encoded(word));
            assertThat(found.json().findValuesAsString("label")).as(word).containsExactly("Invoice");
        }
        assertThat(web.delete(PATH).status()).isEqualTo(204);
    }

    @Test
    void incompleteUploadNeverReplacesAnOntologyInSilence() {
        String whole = IntStream.range(0, 30)
                .mapToObj(number -> AXIOM.replace("Card", "Card" + number))
                .collect(Collectors.joining());
        assertThat(put(TURTLE, whole.getBytes(UTF_8)).status()).isEqualTo(200);
        for (String broken : new String[] {"", "# nothing\n", AXIOM.replace(" .\n", ""), "{\"name\": \"pay\"}"}) {
            assertThat(put(TURTLE, broken.getBytes(UTF_8)).status()).as(broken).isEqualTo(400);
            assertThat(web.get(PATH).response().body()).isEqualTo(whole);
        }
        assertThat(put(TURTLE, AXIOM.getBytes(UTF_8)).json().get("warnings").toString())
                .contains("has 1 triple, and the version that it replaces has 30");
        assertThat(web.delete(PATH).status()).isEqualTo(204);
    }
}
