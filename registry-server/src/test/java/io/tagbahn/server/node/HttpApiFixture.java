// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingWeb.encoded;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A new node for each test, with an HTTP client and a Thrift client. */
abstract class HttpApiFixture {

    static final String NS = "http://example.org/obras#";
    static final String ONTOLOGY = "http://example.org/obras";
    static final String TURTLE =
            "<" + NS + "Livro> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + NS + "Obra> .";

    @TempDir
    Path folder;

    Node node;
    TestingWeb web;
    TestingCaller caller;

    @BeforeEach
    void start() {
        node = TestNodes.start(folder);
        web = new TestingWeb(node.httpAddress().orElseThrow());
        caller = new TestingCaller(node.address());
    }

    @AfterEach
    void stop() {
        caller.close();
        node.close();
    }

    Answer register(String id, String service, String more) {
        return web.put(
                "/v1/instances/" + encoded(id),
                "{'service':'" + service + "','host':'10.0.0.1','port':80" + more + "}");
    }

    static List<String> ids(JsonNode instances) {
        List<String> ids = new ArrayList<>();
        instances.forEach(each -> ids.add(each.get("id").asString()));
        return ids;
    }

    Answer put(String path) {
        return web.send(web.request(path)
                .header("content-type", "text/turtle")
                .PUT(HttpRequest.BodyPublishers.ofString(TURTLE)));
    }
}
