// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingWeb.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.tagbahn.server.node.TestingWeb.Answer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Validates a response of every HTTP operation against the OpenAPI document. */
final class OpenApiResponsesTest extends HttpApiFixture {

    @Test
    void responsesMatchTheOpenApiDocument() throws Exception {
        Set<String> seen = new HashSet<>();
        JsonNode document = web.get("/v1/openapi.json").json();
        SchemaRegistry schemas = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
        put("/v1/ontologies/" + encoded(ONTOLOGY));
        Answer granted = register(
                "a",
                "s",
                ",'namedPorts':{'m':1},'locality':{'node':'n','zone':'z','region':'r'},'metadata':{'k':'v'},'tags':['HTTP://x.org/','"
                        + NS + "Livro']");
        check(schemas, document, seen, "put", "/v1/instances/{id}", granted);
        long generation = granted.json().get("generation").asLong();
        String weight = "/v1/instances/{id}/weight";
        check(schemas, document, seen, "delete", weight, web.delete("/v1/instances/a/weight"));
        check(schemas, document, seen, "put", weight, web.put("/v1/instances/a/weight", "{'weight':5}"));
        check(
                schemas,
                document,
                seen,
                "put",
                "/v1/instances/{id}/status",
                web.put("/v1/instances/a/status", "{'status':'up'}"));
        check(
                schemas,
                document,
                seen,
                "put",
                "/v1/instances/{id}/lease",
                web.put("/v1/instances/a/lease?generation=" + generation, ""));
        for (String path : List.of(
                "/health/live",
                "/health/ready",
                "/v1/status",
                "/v1/members",
                "/v1/entries?limit=1",
                "/v1/services?limit=1",
                "/v1/summary?limit=1",
                "/v1/overrides",
                "/v1/instances?limit=1",
                "/v1/concepts",
                "/v1/ontologies",
                "/v1/catalog",
                "/v1/openapi.json",
                "/v1/watch?tag=s",
                "/v1/sd",
                "/v1/query?explain&all=Obra",
                "/v1/owners?tag=s",
                "/v1/lookups?tag=s",
                "/v1/tokens",
                "/v1/namespaces?counts=true",
                "/v1/vocabulary",
                "/metrics",
                "/metrics/services",
                "/v1/summary?concepts=true",
                "/v1/callers",
                "/v1/sparql?query=" + encoded("SELECT * { ?s ?p ?o } LIMIT 1"),
                "/v1/matches?explain=true&concept=" + encoded(NS + "Obra"))) {
            check(schemas, document, seen, "get", path.replaceAll("\\?.*", ""), web.get(path));
        }
        check(schemas, document, seen, "get", "/v1/watch", web.get("/v1/watch?concept=" + encoded(NS + "Obra")));
        check(schemas, document, seen, "get", "/v1/instances/{id}", web.get("/v1/instances/a"));
        String topology = "{'entry':'a','services':{'a':{'image':'a','port':1}},'nodes':[{'hostname':'n'}]}";
        check(schemas, document, seen, "post", "/v1/tags", web.post("/v1/tags", "<> a <urn:payment> ."));
        check(schemas, document, seen, "post", "/v1/plan", web.post("/v1/plan", topology));
        check(schemas, document, seen, "get", "/v1/services/{name}/instances", web.get("/v1/services/s/instances"));
        Answer asked = web.send(web.request("/v1/sparql")
                .header("content-type", "application/sparql-query")
                .POST(TestingWeb.body("ASK {}")));
        check(schemas, document, seen, "post", "/v1/sparql", asked);
        check(schemas, document, seen, "post", "/v1/query", web.post("/v1/query", "{'all':['s']}"));
        String selector = "{'query':'SELECT ?provider { VALUES ?provider { <" + NS + "Livro> } }','why':'s'}";
        check(schemas, document, seen, "post", "/v1/select", web.post("/v1/select", selector));
        String explained = "{'query':'SELECT ?provider { ?provider a <" + NS + "Nada> }','explain':true}";
        check(schemas, document, seen, "post", "/v1/select", web.post("/v1/select", explained));
        check(schemas, document, seen, "post", "/v1/watch", web.post("/v1/watch", "{'all':['s']}"));
        check(schemas, document, seen, "post", "/v1/lookups", web.post("/v1/lookups", "{'tags':['s']}"));
        check(
                schemas,
                document,
                seen,
                "post",
                "/v1/instances",
                web.post("/v1/instances", "{'service':'s','host':'h','port':1}"));
        check(
                schemas,
                document,
                seen,
                "post",
                "/v1/heartbeats",
                web.post("/v1/heartbeats", "{'leases':[{'instanceId':'x','generation':1}]}"));
        Answer made =
                web.post("/v1/tokens", "{'scopes':['read'],'limits':{'names':['s']},'note':'n','ttlMillis':60000}");
        check(schemas, document, seen, "post", "/v1/tokens", made);
        String namespace = "/v1/namespaces/{name}";
        check(schemas, document, seen, "put", namespace, web.put("/v1/namespaces/pr-1", "{'fallback':['default']}"));
        check(schemas, document, seen, "delete", namespace, web.delete("/v1/namespaces/pr-1"));
        check(
                schemas,
                document,
                seen,
                "delete",
                "/v1/tokens/{id}",
                web.delete("/v1/tokens/" + made.json().at("/info/id").asString()));
        check(schemas, document, seen, "put", "/v1/ontologies/{iri}", put("/v1/ontologies/" + encoded(ONTOLOGY)));
        check(schemas, document, seen, "get", "/v1/ontologies/{iri}", web.get("/v1/ontologies/" + encoded(ONTOLOGY)));
        check(
                schemas,
                document,
                seen,
                "delete",
                "/v1/ontologies/{iri}",
                web.delete("/v1/ontologies/" + encoded(ONTOLOGY)));
        check(schemas, document, seen, "delete", "/v1/instances/{id}", web.delete("/v1/instances/a"));
        Answer problem = web.get("/v1/instances/a");
        check(schemas, document, seen, "get", "/v1/instances/{id}", problem);
        assertThat(problem.header("content-type")).isEqualTo("application/problem+json");

        Set<String> all = new HashSet<>();
        document.get("paths")
                .properties()
                .forEach(path ->
                        path.getValue().propertyNames().forEach(method -> all.add(method + " " + path.getKey())));
        assertThat(seen).as("every operation has been tried").isEqualTo(all);
    }

    /** The document itself leaves responses open, so that generated clients accept fields added later. */
    private static void forbidUndocumentedFields(JsonNode node) {
        node.forEach(OpenApiResponsesTest::forbidUndocumentedFields);
        if (node.path("type").asString("").equals("object") && node.has("properties")) {
            ((ObjectNode) node).put("additionalProperties", false);
        }
    }

    private static void check(
            SchemaRegistry schemas, JsonNode document, Set<String> seen, String method, String path, Answer answer) {
        seen.add(method + " " + path);
        String status = String.valueOf(answer.status());
        JsonNode response =
                document.get("paths").get(path).get(method).get("responses").path(status);
        assertThat(response.isMissingNode())
                .as(
                        "%s %s answered %s: %s",
                        method, path, status, answer.response().body())
                .isFalse();
        if (response.has("$ref")) {
            response = document.at(response.get("$ref").asString().substring(1));
        }
        String type = answer.header("content-type").replaceAll(";.*", "");
        if (!response.has("content")) {
            assertThat(answer.response().body()).isEmpty();
            return;
        }
        JsonNode content = response.get("content").path(type);
        assertThat(content.isMissingNode())
                .as("%s %s answered %s", method, path, type)
                .isFalse();
        if (!type.endsWith("json") || (path.endsWith("{iri}") && method.equals("get"))) {
            return;
        }
        ObjectNode schema = ((ObjectNode) content.get("schema")).deepCopy();
        schema.set("components", document.get("components").deepCopy());
        forbidUndocumentedFields(schema);
        var wrong =
                schemas.getSchema(schema.toString()).validate(answer.response().body(), InputFormat.JSON);
        assertThat(wrong)
                .as("%s %s: %s", method, path, answer.response().body())
                .isEmpty();
    }
}
