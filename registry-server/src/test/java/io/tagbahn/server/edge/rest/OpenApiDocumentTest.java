// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.SelectionService;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

final class OpenApiDocumentTest {

    /** Resources from other parts of a node. Whole-node tests check these against the document. */
    private static final Set<String> OF_OTHER_PARTS =
            Set.of("/v1/sparql", "/v1/vocabulary", "/metrics", "/metrics/services");

    private final JsonNode document = document();

    private static JsonNode document() {
        return new ObjectMapper()
                .readTree(StandardCharsets.UTF_8.decode(RestApi.document()).toString());
    }

    @SuppressWarnings({"NullAway", "DataFlowIssue"}) // routes are only inspected, never called
    private static List<Route> routes() {
        return RestApi.routes(
                new Services(null, null, null, null, null, null, null, null, null, null, null, null),
                SelectionService.DISABLED,
                () -> true);
    }

    @Test
    void routesAndParametersMatchTheDocument() {
        Map<String, Set<String>> served = new TreeMap<>();
        for (Route route : routes()) {
            if (route.template().startsWith("/v1/") || route.template().startsWith("/health/")) {
                served.put(route.method() + " " + route.template(), new TreeSet<>(route.parameters()));
            }
        }
        Map<String, Set<String>> documented = new TreeMap<>();
        document.get("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .properties()
                        .forEach(operation -> documented.put(
                                operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
                                queryParameters(operation.getValue()))));

        documented
                .keySet()
                .removeIf(operation -> OF_OTHER_PARTS.contains(operation.split(" ", 2)[1]));

        assertThat(documented).isEqualTo(served);
    }

    private Set<String> queryParameters(JsonNode operation) {
        Set<String> names = new TreeSet<>();
        for (JsonNode each : operation.path("parameters")) {
            JsonNode parameter =
                    each.has("$ref") ? document.at(each.get("$ref").asString().substring(1)) : each;
            if (parameter.get("in").asString().equals("query")) {
                names.add(parameter.get("name").asString());
            }
        }
        return names;
    }

    @Test
    void pathParametersAreDescribed() {
        document.get("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(operation -> {
                    List<String> described = new ArrayList<>();
                    for (JsonNode parameter : operation.getValue().path("parameters")) {
                        if (parameter.path("in").asString().equals("path")) {
                            described.add("{" + parameter.get("name").asString() + "}");
                        }
                    }
                    List<String> inPath = new ArrayList<>();
                    for (String segment : path.getKey().split("/", -1)) {
                        if (segment.startsWith("{")) {
                            inPath.add(segment);
                        }
                    }
                    assertThat(described).as(path.getKey()).isEqualTo(inPath);
                }));
    }

    @Test
    void everyReferenceResolvesAndEveryComponentIsUsed() {
        Set<String> used = new TreeSet<>();
        collect(document, used);
        for (String reference : used) {
            assertThat(document.at(reference.substring(1)).isMissingNode())
                    .as(reference)
                    .isFalse();
        }
        document.get("components").properties().forEach(kind -> {
            if (!kind.getKey().equals("securitySchemes")) {
                kind.getValue()
                        .propertyNames()
                        .forEach(name -> assertThat(used).contains("#/components/" + kind.getKey() + "/" + name));
            }
        });
    }

    /** Generated clients use 32 bits for an integer without a format. */
    @Test
    void everyIntegerHasAFormatAndTimesAndGenerationsHave64Bits() {
        assertFormats("", document);
    }

    private static void assertFormats(String name, JsonNode node) {
        if (node.path("type").asString("").equals("integer")) {
            boolean wide = name.endsWith("Millis")
                    || Set.of("generation", "current", "version").contains(name);
            assertThat(node.path("format").asString()).as(name).isIn(wide ? Set.of("int64") : Set.of("int32", "int64"));
        }
        if (node.isArray()) {
            node.forEach(element -> assertFormats(name, element));
        }
        node.properties()
                .forEach(field -> assertFormats(
                        node.has("in") ? node.path("name").asString() : field.getKey(), field.getValue()));
    }

    private static void collect(JsonNode node, Set<String> references) {
        if (node.has("$ref")) {
            references.add(node.get("$ref").asString());
        }
        node.forEach(child -> collect(child, references));
    }
}
