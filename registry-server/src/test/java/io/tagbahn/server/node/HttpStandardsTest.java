// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingWeb.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.TestingWeb.Answer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What proxies, caches and stock clients rely on: RFC 9110 and RFC 9112. */
@Tag("extended")
final class HttpStandardsTest {

    private static final String HOST = "Host: localhost\r\n";
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d{3}) ");

    @TempDir
    private static Path folder;

    private static Node node;
    private static TestingWeb web;

    @BeforeAll
    static void start() {
        node = TestNodes.start(folder, Map.of("http.allowed-hosts", "Registry.shop.example"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** Sends the text, closes the sending side, and reads until the node closes. */
    private static String halfClosing(String requests) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                node.httpAddress().orElseThrow().getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.ISO_8859_1));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @Test
    void largeResponseIsCompressedForAClientThatAcceptsGzip() throws IOException {
        String get = "GET /v1/openapi.json HTTP/1.1\r\n" + HOST;
        String[] plain =
                halfClosing(get + "Accept-Encoding: br, gzip;q=0\r\n\r\n").split("\r\n\r\n", 2);
        String[] gzip = halfClosing(get + "Accept-Encoding: br, GZIP\r\n\r\n").split("\r\n\r\n", 2);

        assertThat(plain[0]).contains("vary: accept-encoding").doesNotContain("content-encoding");
        assertThat(gzip[0])
                .contains("vary: accept-encoding", "content-encoding: gzip", "content-length: " + gzip[1].length());
        assertThat(gzip[1].length()).isLessThan(plain[1].length() / 3);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(gzip[1].getBytes(StandardCharsets.ISO_8859_1)))
                        .readAllBytes())
                .isEqualTo(plain[1].getBytes(StandardCharsets.ISO_8859_1));
        String tag = gzip[0].lines()
                .filter(line -> line.startsWith("etag: W/"))
                .findFirst()
                .orElseThrow();
        assertThat(statuses(halfClosing(get + tag.replace("etag", "If-None-Match") + "\r\n\r\n")))
                .containsExactly(304);
    }

    private static List<Integer> statuses(String responses) {
        return STATUS.matcher(responses)
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }

    private static String request(String methodAndPath, String headers) {
        return methodAndPath + " HTTP/1.1\r\n" + HOST + headers + "\r\n";
    }

    @Test
    void everyCompleteRequestIsAnsweredAfterAHalfClose() throws IOException {
        String token = web.get("/v1/watch?tag=none").json().get("token").asString();
        String requests = request("GET /metrics", "")
                + request("GET /health/live", "")
                + request("GET /v1/watch?tag=none&waitMillis=50&token=" + encoded(token), "")
                + request("GET /v1/instances/none", "");

        assertThat(statuses(halfClosing(requests))).containsExactly(200, 200, 200, 404);
        assertThat(statuses(halfClosing(requests + "GET /v1/sta"))).containsExactly(200, 200, 200, 404);
        assertThat(halfClosing("GET /metrics HTTP/1.0\r\n\r\n")).contains("# TYPE tagbahn_");
        assertThat(halfClosing(request("POST /v1/heartbeats", "Content-Length: 9\r\n") + "{"))
                .isEmpty();
        assertThat(halfClosing("")).isEmpty();
    }

    @Test
    void streamEndsCleanlyAfterAHalfClose() throws IOException {
        assertThat(halfClosing(request("GET /v1/watch?tag=none", "Accept: text/event-stream\r\n")))
                .contains("event: change")
                .endsWith("\r\n0\r\n\r\n");
    }

    @ParameterizedTest
    @CsvSource({"/metrics,200", "/,200", "/v1/status,200", "/v1/vocabulary,200", "/v1/none,404", "/v1/watch?tag=a,200"})
    void responseToHeadEndsWithItsHeaders(String path, int status) throws IOException {
        String response = halfClosing(request("HEAD " + path, "Accept: text/event-stream\r\n"));

        assertThat(statuses(response)).containsExactly(status);
        assertThat(response.indexOf("\r\n\r\n")).isEqualTo(response.length() - 4);
    }

    @Test
    void continueIsSentToHttp11ClientsOnly() throws IOException {
        String rest = "\r\n" + HOST + "Content-Type: application/json\r\nContent-Length: 13\r\n"
                + "Expect: 100-Continue\r\n\r\n{\"leases\":[]}";

        assertThat(statuses(halfClosing("POST /v1/heartbeats HTTP/1.1" + rest))).containsExactly(100, 200);
        assertThat(statuses(halfClosing("POST /v1/heartbeats HTTP/1.0" + rest))).containsExactly(200);
        assertThat(statuses(halfClosing("POST /v1/none HTTP/1.1" + rest))).containsExactly(404);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET /v1/instances/a b HTTP/1.1~Host: localhost~~|encode spaces",
                "GET / HTTP/1.1~Host: localhost~Bad Name: x~~|each header must be",
                "POST /v1/heartbeats HTTP/1.1~Host: localhost~Content-Length: many~~|one Content-Length",
                "POST /v1/heartbeats HTTP/1.1~Host: localhost~Transfer-Encoding: chunked~~zz~|chunked body"
            })
    void malformedRequestIsToldWhichPartIsWrong(String request, String advice) throws IOException {
        assertThat(halfClosing(request.replace("~", "\r\n")))
                .startsWith("HTTP/1.1 400")
                .contains(advice);
    }

    @Test
    void clientThatListsJsonBeforeEventsGetsJson() {
        Answer answer = web.send(web.request("/v1/catalog").header("accept", "application/json, text/event-stream"));

        assertThat(answer.json().get("reset").asBoolean()).isTrue();
    }

    // ------------------------------------------------------------ proxies

    @Test
    void onlyConfiguredNamesMayReachALoopbackPort() throws IOException {
        assertThat(statuses(halfClosing("GET /v1/status HTTP/1.1\r\nHost: registry.shop.example:443\r\n\r\n")))
                .containsExactly(200);
        assertThat(halfClosing("GET /v1/status HTTP/1.1\r\nHost: other.shop.example\r\n\r\n"))
                .startsWith("HTTP/1.1 421")
                .contains("http.allowed-hosts");
    }

    @Test
    void locationBehindAProxyKeepsThePrefixAndHasNoEncodedSlash() {
        String body = "{'service':'located','host':'h','port':1}";
        assertThat(web.post("/v1/instances", body).header("location")).isEqualTo("/v1/instances/located%2Fh%3A1");

        Answer proxied = web.send(web.request("/v1/instances")
                .header("content-type", "application/json")
                .header("authorization", "Basic YTpi")
                .POST(TestingWeb.body(body)));

        assertThat(URI.create("/registry/v1/instances").resolve(proxied.header("location")))
                .hasToString("/registry/v1/instances/-?id=located%2Fh%3A1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a//b", "..", "-"})
    void pathVariableCanBeSentInTheQuery(String id) {
        String query = "?id=" + encoded(id);

        web.put("/v1/instances/-" + query, "{'service':'queried','host':'h','port':1}");
        web.put("/v1/instances/-/status" + query, "{'status':'draining'}");

        JsonNode registered = web.get("/v1/instances/" + encoded(id)).json();
        assertThat(registered.get("status").asString()).isEqualTo("DRAINING");
        assertThat(web.get("/v1/instances/other" + query).status()).isEqualTo(400);
        assertThat(web.get("/v1/instances/-" + query + "&id=other").status()).isEqualTo(400);
    }

    // ------------------------------------------------------------ conditional requests

    private static Answer put(String path, String concept, String header, String value) {
        return web.send(web.request(path)
                .header("content-type", "text/turtle")
                .header(header, value)
                .PUT(HttpRequest.BodyPublishers.ofString("<urn:x:" + concept
                        + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:x:Payment> .")));
    }

    private static int status(String method, String path, String header, String value) {
        return web.send(web.request(path).header(header, value).method(method, HttpRequest.BodyPublishers.noBody()))
                .status();
    }

    @Test
    void ontologyChangesOnlyIfTheConditionHolds() {
        String path = "/v1/ontologies/urn:x:shop";
        assertThat(put(path, "Card", "if-match", "*").problem()).isEqualTo("precondition-failed");
        assertThat(put(path, "Card", "if-none-match", "*").status()).isEqualTo(200);
        String first = web.get(path).header("etag");
        String compressed =
                web.send(web.request(path).header("accept-encoding", "gzip")).header("etag");

        assertThat(put(path, "Cash", "if-none-match", "*").status()).isEqualTo(412);
        assertThat(put(path, "Cash", "if-none-match", first).status()).isEqualTo(412);
        assertThat(put(path, "Cash", "if-match", "W/" + first).status()).isEqualTo(412);
        assertThat(put(path + "?dryRun", "Cash", "if-match", "\"other\"").status())
                .isEqualTo(412);
        assertThat(put(path, "Cash", "if-match", first.replace("\"", "")).status())
                .isEqualTo(400);
        assertThat(web.get(path).header("etag")).isEqualTo(first);

        assertThat(put(path, "Cash", "if-match", "\"a,b\", " + compressed).status())
                .isEqualTo(200);
        assertThat(put(path, "Gift", "if-match", first).status()).isEqualTo(412);
        assertThat(status("DELETE", path, "if-match", first)).isEqualTo(412);
        assertThat(web.get(path).response().body()).contains("Cash");
        assertThat(status("DELETE", path, "if-match", web.get(path).header("etag")))
                .isEqualTo(204);
        assertThat(status("DELETE", path, "if-match", "*")).isEqualTo(404);
        assertThat(put(path, "Card", "if-none-match", "*").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/ui/main.js", "/v1/openapi.json", "/v1/ontologies/urn:x:read"})
    void readsAreConditionalWhereverThereIsAnEntityTag(String path) {
        put("/v1/ontologies/urn:x:read", "Card", "accept", "*/*");
        String tag = web.get(path).header("etag");

        for (String known : List.of(tag, "W/" + tag, "\"other\" ,, " + tag, "*")) {
            assertThat(status("GET", path, "if-none-match", known)).as(known).isEqualTo(304);
        }
        assertThat(status("GET", path, "if-none-match", "\"other\"")).isEqualTo(200);
        assertThat(status("GET", path, "if-none-match", "unquoted")).isEqualTo(200);
        assertThat(status("HEAD", path, "if-match", tag)).isEqualTo(200);
        assertThat(status("GET", path, "if-match", "\"other\"")).isEqualTo(412);
    }

    @ParameterizedTest
    @CsvSource({"/v1/openapi.json,gzip,true", "/v1/openapi.json,identity,false", "/,gzip,false"})
    void notModifiedHasTheEntityTagAndVaryOfTheFullResponse(String path, String encoding, boolean isWeak) {
        HttpRequest.Builder request = web.request(path).header("accept-encoding", encoding);
        Answer full = web.send(request);

        Answer notModified = web.send(request.header("if-none-match", full.header("etag")));

        assertThat(notModified.status()).isEqualTo(304);
        assertThat(notModified.header("etag")).isEqualTo(full.header("etag")).startsWith(isWeak ? "W/" : "\"");
        assertThat(notModified.response().headers().allValues("vary"))
                .isEqualTo(full.response().headers().allValues("vary"));
        assertThat(notModified.response().headers().map()).doesNotContainKey("content-encoding");
    }

    @Test
    void fuzzedHeadersAndPathsNeverFailTheNode() throws IOException {
        long seed = 9110;
        SplittableRandom random = new SplittableRandom(seed);
        List<String> pieces =
                List.of("\"", "W/", ",", "*", ";q=", ".", "1", "/", "-", "v1", "instances", "ui", "text/event-stream");
        StringBuilder requests = new StringBuilder();
        int count = 300;
        for (int i = 0; i < count; i++) {
            StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(8), 0, pieces.size()).forEach(k -> text.append(pieces.get(k)));
            String header =
                    List.of("If-Match", "If-None-Match", "Accept-Encoding").get(i % 3);
            requests.append(request(
                    "HEAD /" + (i % 2 == 0 ? "v1/ontologies/urn:x:read" : text), header + ": " + text + "\r\n"));
        }

        assertThat(statuses(halfClosing(requests.toString())))
                .as("seed %d", seed)
                .hasSize(count)
                .doesNotContain(500);
    }
}
