// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.Instance;
import io.tagbahn.thrift.InvalidArgument;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.ServiceNamesQuery;
import io.tagbahn.thrift.TagDiscoveryQuery;
import io.tagbahn.thrift.TagWarning;
import io.tagbahn.thrift.ToTagsQuery;
import io.tagbahn.thrift.ToTagsResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TSocket;
import org.apache.thrift.transport.layered.TFramedTransport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A node converts descriptions for a stock Thrift client, and over HTTP. */
class ToTagsTest {

    private static final String ACME = """
            @prefix : <https://shop.example/ns#> .
            :acme a :payment ; :name "Café" ; :offers [ :fee 0.25 ], <#plan> .
            """;
    private static final String TWO_ROOTS =
            ACME + ":giro a :payment . :cash <http://www.w3.org/2000/01/rdf-schema#subClassOf> :payment .";

    private static TestingWeb web;
    private static Discovery.Client client;

    @BeforeAll
    static void start() throws TException {
        Node node = TestNodes.start(Map.of("http.listen", "127.0.0.1:0"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
        TSocket socket = new TSocket("127.0.0.1", node.address().getPort());
        socket.open();
        client = new Discovery.Client(new TBinaryProtocol(new TFramedTransport(socket)));
    }

    @AfterAll
    static void stop() {
        client.getInputProtocol().getTransport().close();
    }

    private static ToTagsQuery query(String document) {
        return new ToTagsQuery(StandardCharsets.UTF_8.encode(document));
    }

    /** Returns what the warnings are about. */
    private static List<String> register(List<String> tags) throws TException {
        Instance instance =
                new Instance().setServiceName("acme").setHost("127.0.0.1").setPort(1);
        List<TagWarning> warnings = client.advertise(
                        new RegisterQuery().setInstance(instance).setServiceTags(tags))
                .getWarnings();
        return warnings == null
                ? List.of()
                : warnings.stream().map(TagWarning::getTag).toList();
    }

    @Test
    void bothApisReturnTheTagsOfTheLibraryAndStoreNothing() throws TException {
        Description expected = Description.read("acme.ttl", TWO_ROOTS.getBytes(StandardCharsets.UTF_8), ":acme");
        List<String> tags = expected.tags().stream().map(Tag::spelling).toList();

        assertThat(client.toTags(query(TWO_ROOTS).setProvider(":acme")))
                .isEqualTo(new ToTagsResult(tags, expected.warnings()));
        JsonNode json = web.send(web.request("/v1/tags?provider=:acme")
                        .header("content-type", "text/turtle")
                        .POST(TestingWeb.body(TWO_ROOTS)))
                .json();
        assertThat(json.get("tags")).map(JsonNode::asString).isEqualTo(tags);
        assertThat(json.get("warnings")).map(JsonNode::asString).isNotEmpty().isEqualTo(expected.warnings());
        assertThat(client.serviceNames(new ServiceNamesQuery()).getServiceNames())
                .doesNotContainAnyElementsOf(tags);

        register(tags);
        assertThat(client.tagDiscover(new TagDiscoveryQuery().setServiceTags(tags))
                        .getPeers())
                .containsOnlyKeys(tags);
    }

    @ParameterizedTest
    @ValueSource(strings = {":acme", "<>", "<#me>", "[]", "<https://acme.example>"})
    void onlyEditedTagsGetAWarning(String provider) throws TException {
        String document = ACME.replace(":acme", provider);
        String literals = "<#plan> <#note> 'Cafe\\u0301\\n'@EN-gb, 1.50, 1e1, 'x'^^<#type> .";
        List<String> tags = client.toTags(query(document + literals)).getTags();
        assertThat(register(tags)).doesNotContain("description");
        assertThat(register(tags.subList(1, tags.size()))).doesNotContain("description");
        assertThat(register(client.toTags(query(document + "<#plan> :of :bank . :bank :in :EU ."))
                        .getTags()))
                .doesNotContain("description");
        assertThat(register(
                        tags.stream().map(tag -> tag.replace("0.25", "0.19")).toList()))
                .contains("description");
    }

    @Test
    void mistakeNamesItsFieldAndLine() {
        assertThatThrownBy(() -> client.toTags(query(ACME + "shop:giro a :payment .")))
                .hasFieldOrPropertyWithValue("field", "document")
                .hasMessageContaining("line 3");
        assertThatThrownBy(() -> client.toTags(query(ACME).setMediaType("image/png")))
                .hasFieldOrPropertyWithValue("field", "mediaType");
        assertThatThrownBy(() -> client.toTags(query(ACME).setProvider("no such\0name")))
                .isInstanceOf(InvalidArgument.class);
    }

    /** The content is a valid JSON-LD context and valid XML text, so whatever read it would show it in the tags. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            400 | {'@context': 'TARGET', '@type': 'payment'}
            400 | {'@context': {'@version': 1.1, '@import': 'TARGET'}, '@type': 'payment'}
            400 | {'@context': {'p': {'@id': 'urn:p', '@context': 'TARGET'}}, '@type': 'urn:payment', 'p': {'fee': 1}}
            400 | <!DOCTYPE s:payment [<!ENTITY e SYSTEM 'TARGET'>]> OPEN<s:name>&e;</s:name>CLOSE
            400 | <!DOCTYPE s:payment [<!ENTITY % e SYSTEM 'TARGET'> %e;]> OPEN CLOSE
            400 | <!DOCTYPE s:payment SYSTEM 'TARGET'> OPEN<s:name>&e;</s:name>CLOSE
            400 | <!DOCTYPE TriX [<!ENTITY e SYSTEM 'TARGET'>]><TriX xmlns='http://www.w3.org/2004/03/trix/trix-1/'>&e;</TriX>
            200 | OPEN<s:name rdf:parseType='Literal'><include xmlns='http://www.w3.org/2001/XInclude' href='TARGET' parse='text'/></s:name>CLOSE
            200 | <> a <urn:payment> ; <http://www.w3.org/2002/07/owl#imports> <TARGET> .
            """)
    void nodeReadsNoFileAndNoUrl(int status, String template, @TempDir Path folder) throws IOException {
        Path file =
                Files.writeString(folder.resolve("context.jsonld"), "{\"@context\": {\"@vocab\": \"urn:secret:\"}}");
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.close();
        });
        server.start();
        try {
            for (String target : List.of(
                    file.toUri().toString(),
                    "http://127.0.0.1:" + server.getAddress().getPort() + "/")) {
                Answer answer = web.post(
                        "/v1/tags",
                        template.replace(
                                        "OPEN",
                                        "<rdf:RDF xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#' xmlns:s='urn:shop:'><s:payment>")
                                .replace("CLOSE", "</s:payment></rdf:RDF>")
                                .replace("TARGET", target));
                assertThat(answer.response().body()).doesNotContain("secret");
                assertThat(answer.status()).as(answer.response().body()).isEqualTo(status);
            }
        } finally {
            server.stop(0);
        }
        assertThat(requests).hasValue(0);
    }
}
