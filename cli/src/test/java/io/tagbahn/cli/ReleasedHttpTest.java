// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every released HTTP route, JSON field, problem type and metric still exists. */
@SuppressWarnings("NullAway.Init") // start() sets the fields
@Tag("extended")
final class ReleasedHttpTest {

    private static final Pattern ROUTE = Pattern.compile("([A-Z]+) (/\\S*)");
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? \\S+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");
    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)content-length: (\\d+)");
    private static final String JSON = "Content-Type: application/json\r\n";

    private static TestingNode node;
    private static String operator;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        Path data = folder.resolve("data");
        Path token = folder.resolve("token");
        TestingRun.of("token", "bootstrap", "--data-dir", data.toString(), "--out", token.toString());
        operator = bearer(Files.readString(token).strip());
        node = TestingNode.start(
                data,
                Map.of(
                        "http.listen",
                        "127.0.0.1:0",
                        "dns.listen",
                        "127.0.0.1:0",
                        "access.mode",
                        "tokens",
                        "access.anonymous",
                        "read",
                        "cluster.plain",
                        "true"));
        Awaitility.await().until(() -> request("GET /v1/tokens", operator, "").status() == 200);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void openApiDocumentStillHasEveryRouteParameterAndField() throws IOException {
        JsonObject api = request("GET /v1/openapi.json", operator, "").json();
        SortedSet<String> lines = new TreeSet<>();
        for (var path : api.getAsJsonObject("paths").entrySet()) {
            for (var operation : path.getValue().getAsJsonObject().entrySet()) {
                String route = operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                describeOperation(api, route, operation.getValue().getAsJsonObject(), lines);
            }
        }
        for (var schema :
                api.getAsJsonObject("components").getAsJsonObject("schemas").entrySet()) {
            describeSchema("schema " + schema.getKey(), schema.getValue().getAsJsonObject(), lines);
        }
        Released.assertNothingRemoved("http.txt", lines);
    }

    @Test
    void everyRouteStillAnswers() throws IOException {
        List<Matcher> routes = Released.lines("http.txt").stream()
                .map(ROUTE::matcher)
                .filter(Matcher::matches)
                .toList();
        assertThat(routes).hasSizeGreaterThan(30);
        for (Matcher route : routes) {
            Response response = request(route.group().replaceAll("\\{\\w+}", "x"), operator, "");
            assertThat(response.status()).as(route.group()).isNotEqualTo(405).isLessThan(500);
            if (response.status() == 404) {
                assertThat(response.problem()).as(route.group()).isNotEqualTo("404 no-such-path");
            }
        }
        assertThat(request("GET /", "", "").status()).as("the console").isLessThan(400);
    }

    /** ProblemsTest in the server holds the types that only a failing or overloaded node produces. */
    @Test
    void everyProblemTypeKeepsItsNameAndStatus(@TempDir Path data) throws IOException {
        String reader = bearer(request("POST /v1/tokens", operator + JSON, "{\"scopes\":[\"read\"]}")
                .json()
                .get("token")
                .getAsString());
        String books = "{\"service\":\"books\",\"host\":\"192.0.2.1\",\"port\":80}";
        assertThat(request("PUT /v1/instances/b", operator + JSON, books).status())
                .isEqualTo(200);
        List<Response> responses = new ArrayList<>(List.of(
                request("GET /v1/tokens", "", ""),
                request("GET /v1/services", bearer("tgb_unknown"), ""),
                request("GET /v1/tokens", reader, ""),
                request("GET /v1/services?limit=many", operator, ""),
                request("PUT /v1/instances/c", operator + JSON, books.replace("books", "")),
                request("GET /v1/services/unknown/instances", operator, ""),
                request("GET /v1/instances/unknown", operator, ""),
                request("GET /v1/unknown", operator, ""),
                request("DELETE /v1/members", operator, ""),
                request("PUT /v1/instances/b/lease?generation=1", operator, ""),
                request("PUT /v1/instances/c", operator + "Content-Type: image/png\r\n", books),
                send(node, "GET /v1/status HTTP/1.1\r\nHost: localhost\r\nExpect: something\r\n\r\n"),
                send(node, "GET /v1/status HTTP/1.1\r\n\r\n"),
                send(node, "GET /v1/status HTTP/3.0\r\nHost: localhost\r\n\r\n"),
                send(node, "GET /v1/status HTTP/1.1\r\nHost: other.example\r\n\r\n")));
        Map<String, String> limits = Map.of(
                "http.listen", "127.0.0.1:0",
                "http.head-bytes", "1024",
                "http.body-bytes", "1024",
                "http.head-timeout", "2s");
        try (TestingNode small = TestingNode.start(data, limits)) {
            String head = "POST /v1/instances HTTP/1.1\r\nHost: localhost\r\n" + JSON;
            responses.add(send(small, head));
            responses.add(send(small, head + "Content-Length: 2000\r\n\r\n" + " ".repeat(2000)));
            responses.add(send(small, head + "X-Long: " + "x".repeat(1100) + "\r\n\r\n"));
            responses.add(send(small, "GET /" + "x".repeat(1100) + " HTTP/1.1\r\n\r\n"));
        }
        Released.assertNothingRemoved(
                "problem-types.txt",
                new TreeSet<>(responses.stream().map(Response::problem).toList()));
    }

    @Test
    void everyMetricKeepsItsTypeAndLabels() throws IOException {
        SortedSet<String> lines = new TreeSet<>();
        for (String line : request("GET /metrics", operator, "").body().lines().toList()) {
            Matcher sample = SAMPLE.matcher(line);
            if (line.startsWith("# TYPE tagbahn_")) {
                lines.add(line.substring("# TYPE ".length()).replace(" ", " is a "));
            } else if (sample.matches() && !dependsOnTheJvm(sample.group(1))) {
                describeSample(sample.group(1), sample.group(2) == null ? "" : sample.group(2), lines);
            }
        }
        Released.assertNothingRemoved("metrics.txt", lines);
    }

    /** These appear only after a collection, or only with some collectors and operating systems. */
    private static boolean dependsOnTheJvm(String metric) {
        return metric.startsWith("jvm_gc_") || metric.startsWith("system_load_");
    }

    private static void describeSample(String metric, String labels, SortedSet<String> lines) {
        List<String> names = new ArrayList<>();
        for (Matcher label = LABEL.matcher(labels); label.find(); ) {
            names.add(label.group(1));
            // Another test creates the namespace x, and may or may not have run.
            if (metric.startsWith("tagbahn_")
                    && !metric.endsWith("_info")
                    && !label.group().equals("namespace=\"x\"")) {
                lines.add(metric + " " + label.group(1) + "=" + label.group(2));
            }
        }
        lines.add(metric + "{" + String.join(",", new TreeSet<>(names)) + "}");
    }

    private static void describeOperation(JsonObject api, String route, JsonObject operation, SortedSet<String> lines) {
        lines.add(route);
        operation.getAsJsonObject("responses").keySet().forEach(status -> lines.add(route + " returns " + status));
        if (operation.has("parameters")) {
            for (JsonElement each : operation.getAsJsonArray("parameters")) {
                JsonObject parameter = resolve(api, each.getAsJsonObject());
                lines.add(route + " " + parameter.get("in").getAsString() + " "
                        + parameter.get("name").getAsString());
            }
        }
    }

    private static JsonObject resolve(JsonObject api, JsonObject parameter) {
        if (!parameter.has("$ref")) {
            return parameter;
        }
        String reference = parameter.get("$ref").getAsString();
        return api.getAsJsonObject("components")
                .getAsJsonObject("parameters")
                .getAsJsonObject(reference.substring(reference.lastIndexOf('/') + 1));
    }

    private static void describeSchema(String name, JsonObject schema, SortedSet<String> lines) {
        lines.add(name + (schema.has("type") ? " is " + schema.get("type") : ""));
        if (schema.has("enum")) {
            schema.getAsJsonArray("enum").forEach(value -> lines.add(name + " may be " + value));
        }
        if (schema.has("items")) {
            describeSchema(name + "[]", schema.getAsJsonObject("items"), lines);
        }
        if (schema.has("properties")) {
            for (var field : schema.getAsJsonObject("properties").entrySet()) {
                describeSchema(name + "." + field.getKey(), field.getValue().getAsJsonObject(), lines);
            }
        }
    }

    private static String bearer(String token) {
        return "Authorization: Bearer " + token + "\r\n";
    }

    /** Uses HTTP/1.0, so that the response is not chunked. */
    private static Response request(String methodAndTarget, String headers, String body) throws IOException {
        return send(
                node,
                methodAndTarget + " HTTP/1.0\r\nHost: localhost\r\n" + headers + "Content-Length: " + body.length()
                        + "\r\n\r\n" + body);
    }

    private static Response send(TestingNode to, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), to.httpPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            InputStream in = new BufferedInputStream(socket.getInputStream());
            String head = readHead(in);
            Matcher length = CONTENT_LENGTH.matcher(head);
            byte[] body = length.find() ? in.readNBytes(Integer.parseInt(length.group(1))) : in.readAllBytes();
            return new Response(Integer.parseInt(head.split(" ", 3)[1]), new String(body, UTF_8));
        }
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            assertThat(next).as("the byte after '%s'", head).isNotNegative();
            head.append((char) next);
        }
        return head.toString();
    }

    private record Response(int status, String body) {

        JsonObject json() {
            return JsonParser.parseString(body).getAsJsonObject();
        }

        String problem() {
            assertThat(body).contains("urn:tagbahn:problem:");
            return status + " " + json().get("type").getAsString().substring("urn:tagbahn:problem:".length());
        }
    }
}
