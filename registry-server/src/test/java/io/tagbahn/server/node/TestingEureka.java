// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** A client of Eureka's API that sends its token as a password. Bodies have single quotes. */
record TestingEureka(TestingWeb web, String token, String namespace) {

    TestingEureka(TestingWeb web, String token) {
        this(web, token, "");
    }

    static TestingEureka of(Node node) {
        return new TestingEureka(new TestingWeb(node.httpAddress().orElseThrow()), "");
    }

    TestingEureka with(String other) {
        return new TestingEureka(web, other, namespace);
    }

    /** @param more further fields, each after a comma */
    static String instance(String app, String id, String more) {
        return "{'instance':{'app':'%s','instanceId':'%s','hostName':'h.example','ipAddr':'10.0.0.1',"
                        .formatted(app, id)
                + "'dataCenterInfo':{'name':'MyOwn'}" + more + "}}";
    }

    HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = web.request((namespace.isEmpty() ? "" : "/ns/" + namespace) + "/eureka/" + path);
        String credentials = Base64.getEncoder().encodeToString(("any:" + token).getBytes(StandardCharsets.UTF_8));
        return token.isEmpty() ? request : request.header("authorization", "Basic " + credentials);
    }

    Answer send(String method, String path, String body) {
        return web.send(request(path)
                .header("accept", "application/json")
                .header("content-type", body.startsWith("<") ? "application/xml" : "application/json")
                .method(method, TestingWeb.body(body)));
    }

    int status(String method, String path) {
        return send(method, path, "").status();
    }

    void register(String app, String id, String more) {
        Answer answer = send("POST", "apps/" + app, instance(app, id, more));
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(204);
    }

    JsonNode json(String path) {
        Answer answer = send("GET", path, "");
        assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
        return answer.json();
    }

    /** Returns every value of a field in a response. */
    List<String> values(String path, String field) {
        return json(path).findValuesAsString(field);
    }
}
