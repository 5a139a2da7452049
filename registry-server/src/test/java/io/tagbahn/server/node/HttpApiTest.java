// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingWeb.encoded;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.thrift.LeaseRef;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The HTTP API of a real node. */
final class HttpApiTest extends HttpApiFixture {

    @Test
    void httpRegistrationAndRemovalAreVisibleOverHttpAndThrift() {
        Answer granted = register("i/1", "livros", ",'tags':['" + NS + "Livro'],'metadata':{'v':'1'}");
        assertThat(granted.status()).isEqualTo(200);
        long generation = granted.json().get("generation").asLong();

        assertThat(caller.discover("livros").get(0).getInstance().getId()).isEqualTo("i/1");
        assertThat(ids(web.get("/v1/services/livros/instances").json().get("instances")))
                .containsExactly("i/1");
        JsonNode whole = web.get("/v1/instances/i%2F1").json();
        assertThat(whole.get("tags").get(0).asString()).isEqualTo(NS + "Livro");
        assertThat(whole.get("metadata").get("v").asString()).isEqualTo("1");
        assertThat(whole.get("leaseLeftMillis").asLong()).isBetween(1L, 30_000L);
        assertThat(caller.heartbeat(new LeaseRef("i/1", generation)).getUnknown())
                .isEmpty();

        assertThat(web.delete("/v1/instances/i%2F1?generation=" + generation).status())
                .isEqualTo(204);
        assertThat(web.get("/v1/instances/i%2F1").status()).isEqualTo(404);
        assertThat(web.get("/v1/services/livros/instances").problem()).isEqualTo("no-peers-available");
        assertThat(caller.allNames(10)).isEmpty();
    }

    @Tag("slow")
    @Test
    void everyIdCanBeReadAndRemovedOrIsRefusedWhenItIsRegistered() {
        long seed = 16;
        SplittableRandom random = new SplittableRandom(seed);
        String[] pieces = {
            "/",
            "//",
            "#",
            "?",
            "%",
            "%2F",
            " ",
            "\u2028",
            "\u00e9",
            "\u4e2d",
            "\ud83d\ude00",
            "a",
            "+",
            "&",
            "=",
            ";",
            "..",
            ".",
            "\\",
            "\"",
            "<",
            "'",
            ":",
            "@",
            "\t",
            "\u0000",
            "~"
        };
        int refused = 0;
        for (int i = 0; i < 200; i++) {
            StringBuilder id = new StringBuilder(i % 3 == 0 ? "" : "x");
            for (int k = 1 + random.nextInt(6); k > 0; k--) {
                id.append(pieces[random.nextInt(pieces.length)]);
            }
            String text = id.toString();
            String path = "/v1/instances/" + encoded(text);
            Answer granted = register(text, "s" + i, "");
            if (granted.status() != 200) {
                refused++;
                assertThat(granted.status()).as("seed %d: '%s'", seed, text).isEqualTo(400);
                assertThat(granted.json().get("field").asString()).isEqualTo("id");
                assertThat(granted.json().get("detail").asString()).isNotEmpty();
                continue;
            }
            assertThat(granted.json().get("instanceId").asString()).isEqualTo(text);
            assertThat(web.get(path).json().get("id").asString()).isEqualTo(text);
            assertThat(caller.discover("s" + i).get(0).getInstance().getId()).isEqualTo(text);
            assertThat(web.put(
                                    path + "/lease?generation="
                                            + granted.json().get("generation").asLong(),
                                    "")
                            .status())
                    .isEqualTo(204);
            if (i % 2 == 0) {
                assertThat(web.delete(path).status()).isEqualTo(204);
            } else {
                caller.deregister(text, 0);
            }
            assertThat(web.delete(path).problem()).isEqualTo("not-found");
        }
        assertThat(refused).isBetween(20, 150);
        assertThat(web.get("/v1/entries").json().get("entries")).isEmpty();
        assertThat(web.get("/v1/instances").json().get("instances")).isEmpty();
    }

    @Test
    void unencodedSlashesMatchNothingAndDoNotRedirect() {
        for (String path :
                List.of("/v1/instances/a/b", "/v1/instances//a", "//v1/status", "/v1/status/", "/v1/instances/")) {
            Answer answer = web.put(path, "{'service':'s','host':'h','port':1}");
            assertThat(answer.status()).as(path).isEqualTo(404);
            assertThat(answer.problem()).isEqualTo("no-such-path");
        }
        assertThat(web.get("/v1/entries").json().get("entries")).isEmpty();
    }

    @Test
    void listingsAreFilteredByServicePlaceStatusMetadataAndTag() {
        register("a", "s", ",'locality':{'zone':'z1'},'metadata':{'v':'1'},'tags':['t']");
        register("b", "s", ",'locality':{'zone':'z2'},'metadata':{'v':'2'}");
        register("c", "s", ",'locality':{'zone':'z2'},'metadata':{'v':'1'},'status':'draining'");

        assertThat(ids(list("/v1/services/s/instances"))).containsExactlyInAnyOrder("a", "b");
        assertThat(ids(list("/v1/services/s/instances?zone=z1"))).containsExactly("a");
        assertThat(ids(list("/v1/services/s/instances?metadata.v=2"))).containsExactly("b");
        assertThat(ids(list("/v1/services/s/instances?tag=t"))).containsExactly("a");
        assertThat(ids(list("/v1/services/s/instances?near=zone=z2"))).containsExactly("b", "a");
        assertThat(ids(list("/v1/services/s/instances?tag=of-nobody"))).isEmpty();
        assertThat(ids(list("/v1/instances"))).containsExactlyInAnyOrder("a", "b", "c");
        for (Map.Entry<String, String> first : Map.of("z1", "a", "z2", "b").entrySet()) {
            assertThat(ids(list("/v1/instances?status=up&near=zone=" + first.getKey())))
                    .startsWith(first.getValue());
            assertThat(web.get("/v1/sd?near=zone=" + first.getKey())
                            .json()
                            .at("/0/labels/__meta_tagbahn_id")
                            .asString())
                    .isEqualTo(first.getValue());
        }
        assertThat(ids(list("/v1/instances?status=draining"))).containsExactly("c");
        assertThat(ids(list("/v1/instances?metadata.v=1&zone=z2"))).containsExactly("c");
        assertThat(ids(list("/v1/instances?tag=t"))).containsExactly("a");
        register("d", "s2", ",'locality':{'zone':'z1'}");
        assertThat(ids(list("/v1/instances?service=s"))).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(ids(list("/v1/instances?service=s2"))).containsExactly("d");
        assertThat(ids(list("/v1/instances?service=s&zone=z1"))).containsExactly("a");
        assertThat(ids(list("/v1/instances?service=nobody"))).isEmpty();
    }

    @Test
    void listingIsFilteredByATagInAnySpelling() {
        register("a", "s", ",'tags':['<urn:s> <urn:p> <urn:o>']");

        assertThat(ids(list("/v1/instances?tag=" + encoded("<urn:s>   <urn:p> <urn:o>"))))
                .containsExactly("a");
        assertThat(web.get("/v1/instances?tag=" + encoded("<urn:s> <urn:p")).status())
                .isEqualTo(400);
    }

    @Test
    void renewingAnOldGenerationReturnsTheNewest() {
        long earlier = register("a", "s", "").json().get("generation").asLong();
        long newest = register("a", "s", "").json().get("generation").asLong();
        Answer refused = web.put("/v1/instances/a/lease?generation=" + earlier, "");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.problem()).isEqualTo("stale-generation");
        assertThat(refused.json().get("current").asLong()).isEqualTo(newest).isGreaterThan(earlier);
    }

    private JsonNode list(String path) {
        Answer answer = web.get(path);
        assertThat(answer.status()).as(path).isEqualTo(200);
        return answer.json().get("instances");
    }

    @Test
    void pagesCoverEverythingOnce() {
        for (int i = 0; i < 25; i++) {
            register("i" + i, "name-" + i, ",'tags':['" + NS + "T" + i + "']");
        }
        assertThat(paged("/v1/services?limit=4", "services")).hasSize(25).doesNotHaveDuplicates();
        assertThat(paged("/v1/entries?limit=7", "entries")).hasSize(50).doesNotHaveDuplicates();
        assertThat(paged("/v1/entries?limit=7&prefix=" + encoded(NS), "entries"))
                .hasSize(25);
        List<String> instances = paged("/v1/instances?limit=4", "instances");
        assertThat(instances).hasSize(25).doesNotHaveDuplicates();
    }

    private List<String> paged(String path, String name) {
        List<String> all = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = web.get(path + (cursor.isEmpty() ? "" : "&cursor=" + encoded(cursor)))
                    .json();
            page.get(name)
                    .forEach(each -> all.add(
                            each.isString() ? each.asString() : each.get("id").asString()));
            cursor = page.path("nextCursor").asString();
        } while (!cursor.isEmpty());
        return all;
    }

    @Test
    void statusOverrideAppliesAndIsVisibleEverywhere() {
        register("a", "s", "");
        assertThat(web.put("/v1/instances/a/status", "{'status':'draining','reason':'kernel'}")
                        .status())
                .isEqualTo(204);

        JsonNode seen = web.get("/v1/instances/a").json();
        assertThat(seen.get("status").asString()).isEqualTo("DRAINING");
        assertThat(seen.get("ownStatus").asString()).isEqualTo("UP");
        assertThat(seen.get("operatorReason").asString()).isEqualTo("kernel");
        assertThat(web.get("/v1/services/s/instances").status()).isEqualTo(404);
        assertThat(web.get("/v1/sd").json()).isEmpty();
        assertThat(web.put("/v1/instances/b/status", "{'status':'draining'}").problem())
                .isEqualTo("not-found");
    }

    @Test
    void semanticQueryReturnsAnExplanation() {
        String path = "/v1/ontologies/" + encoded(ONTOLOGY);
        assertThat(put(path + "?dryRun=true").json().path("effect").isMissingNode())
                .isFalse();
        assertThat(web.get(path).status()).isEqualTo(404);
        assertThat(put(path).status()).isEqualTo(200);
        register("a", "s", ",'tags':['" + NS + "Livro']");

        JsonNode match = web.get("/v1/matches?explain&concept=" + encoded(NS + "Obra"))
                .json()
                .get("matches")
                .get(0);
        assertThat(match.get("degree").asString()).isEqualTo("SPECIALISES");
        assertThat(match.get("explanation").get(0).asString()).contains("subClassOf");
        assertThat(ids(match.get("instances"))).containsExactly("a");
        Answer document = web.get(path);
        assertThat(document.response().body()).isEqualTo(TURTLE);
        assertThat(document.header("content-type")).isEqualTo("text/turtle");
        assertThat(web.send(web.request(path).header("if-none-match", document.header("etag")))
                        .status())
                .isEqualTo(304);
        assertThat(web.delete(path).problem()).isEqualTo("unsafe-change");
        assertThat(web.delete(path + "?force").status()).isEqualTo(204);
        assertThat(web.delete(path).problem()).isEqualTo("not-found");
        assertThat(web.send(web.request(path)
                                .header("content-type", "text/turtle")
                                .PUT(HttpRequest.BodyPublishers.ofString("not turtle")))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void prometheusFindsTargetsWithTheirMetadataAsLabels() {
        register(
                "a",
                "s",
                ",'namedPorts':{'metrics':9},'metadata':{'git-sha':'x'},'locality':{'zone':'z'},'tags':['t']");
        register("b", "other", "");

        JsonNode all = web.get("/v1/sd").json();
        assertThat(all).hasSize(2);
        JsonNode one = web.get("/v1/sd?tag=t&port=metrics").json().get(0);
        assertThat(one.get("targets").get(0).asString()).isEqualTo("10.0.0.1:9");
        assertThat(one.get("labels").get("__meta_tagbahn_metadata_git_sha").asString())
                .isEqualTo("x");
        assertThat(one.get("labels").get("__meta_tagbahn_service").asString()).isEqualTo("s");
        assertThat(web.get("/v1/sd?service=other&port=metrics").json()).isEmpty();
        assertThat(web.get("/v1/sd?service=nobody").json()).isEmpty();
    }

    @Test
    void aLongPollEndsWithTheChange() throws Exception {
        register("a", "s", "");
        String token = web.get("/v1/watch?tag=s").json().get("token").asString();
        CompletableFuture<Answer> waiting = CompletableFuture.supplyAsync(
                () -> web.get("/v1/watch?tag=s&waitMillis=20000&token=" + encoded(token)));
        register("b", "s", "");

        JsonNode told = waiting.get(20, TimeUnit.SECONDS).json();
        assertThat(told.get("changed").asBoolean()).isTrue();
        assertThat(ids(told.get("tags").get(0).get("instances"))).containsExactlyInAnyOrder("a", "b");
        JsonNode nothing = web.get("/v1/watch?tag=s&waitMillis=0&token="
                        + encoded(told.get("token").asString()))
                .json();
        assertThat(nothing.get("changed").asBoolean()).isFalse();
    }

    @Test
    void catalogueResumesFromItsToken() {
        register("a", "s", "");
        JsonNode first = web.get("/v1/catalog").json();
        assertThat(first.get("reset").asBoolean()).isTrue();
        register("b", "t", "");
        JsonNode next = web.get("/v1/catalog?waitMillis=5000&token="
                        + encoded(first.get("token").asString()))
                .json();
        assertThat(next.get("added").get(0).asString()).isEqualTo("t");
    }

    @Test
    void unknownInputIsRejectedByName() {
        Answer parameter = web.get("/v1/services?perfix=a");
        assertThat(parameter.status()).isEqualTo(400);
        assertThat(parameter.json().get("field").asString()).isEqualTo("perfix");
        assertThat(parameter.json().get("detail").asString()).contains("prefix");
        assertThat(web.get("/v1/services?limit=1&limit=2").json().get("field").asString())
                .isEqualTo("limit");
        assertThat(register("a", "s", ",'tag':['t']").json().get("field").asString())
                .isEqualTo("tag");
        assertThat(web.send(web.request("/v1/heartbeats").POST(TestingWeb.body("{'leases':[]}")))
                        .status())
                .isEqualTo(415);
    }

    @Test
    void requestContextHeadersAreHonoured() {
        register("a", "s", "");
        Answer late = web.send(web.request("/v1/services/s/instances").header("Tagbahn-Deadline-Millis", "0"));
        assertThat(late.status()).isEqualTo(503);
        assertThat(late.json().get("signal").asString()).isEqualTo("STOP");
        for (String header : List.of(
                "Tagbahn-Deadline-Millis: soon",
                "Tagbahn-Criticality: very",
                "Tagbahn-Attempt: -1",
                "Authorization: tgb_without_a_scheme")) {
            String[] parts = header.split(": ", -1);
            Answer refused = web.send(web.request("/v1/services/s/instances").header(parts[0], parts[1]));
            assertThat(refused.status()).as(header).isEqualTo(400);
            assertThat(refused.json().get("field").asString()).isEqualToIgnoringCase(parts[0]);
        }
    }

    @Test
    void exhaustedQuotaDelaysAllButLeaseCalls() throws IOException {
        stop();
        node = TestNodes.start(
                folder,
                Map.of(
                        "http.threads",
                        "1",
                        "admission.mode",
                        "enforce",
                        "quota.calls-per-second",
                        "1",
                        "quota.burst",
                        "2"));
        web = new TestingWeb(node.httpAddress().orElseThrow());
        caller = new TestingCaller(node.address());
        List<Answer> refusals = new ArrayList<>();
        for (int i = 0; i < 1_000 && refusals.isEmpty(); i++) {
            Answer read = web.send(web.request("/v1/owners?tag=t").header("Tagbahn-Caller", "greedy"));
            if (read.status() == 429) {
                refusals.add(read);
            }
            assertThat(register("a", "s", "").status()).isEqualTo(200);
            assertThat(web.get("/health/live").status()).isEqualTo(200);
        }
        assertThat(refusals).hasSize(1);
        Answer refused = refusals.get(0);
        assertThat(refused.header("retry-after")).isEqualTo("1");
        assertThat(refused.json().get("signal").asString()).isEqualTo("RETRY_AFTER");
        assertThat(refused.json().get("retryAfterMillis").asLong()).isPositive();
        assertThat(heartbeatAroundARead("greedy")).contains("HTTP/1.1 200");
        assertEventSourceIsToldToRetry("greedy");
    }

    private void assertEventSourceIsToldToRetry(String name) {
        // The first line of an accepted stream is an event's id.
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1)).untilAsserted(() -> {
            HttpResponse<Stream<String>> response = web.client()
                    .send(
                            web.request("/v1/watch?tag=s")
                                    .header("Tagbahn-Caller", name)
                                    .header("accept", "text/event-stream")
                                    .build(),
                            HttpResponse.BodyHandlers.ofLines());
            try (Stream<String> lines = response.body()) {
                assertThat(response.statusCode()).isEqualTo(200);
                assertThat(response.headers().firstValue("content-type")).contains("text/event-stream; charset=utf-8");
                assertThat(String.join("\n", lines.limit(3).toList()))
                        .matches("retry: \\d{4}\nevent: problem\ndata: \\{.*\"status\":429.*");
            }
        });
    }

    /** Sends a heartbeat's headers, makes a read as the same caller, then sends the body. Returns the response. */
    private String heartbeatAroundARead(String name) throws IOException {
        String body = "{\"leases\":[]}";
        String head = "POST /v1/heartbeats HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n"
                + "content-type: application/json\r\nexpect: 100-continue\r\n"
                + "tagbahn-caller: " + name + "\r\ncontent-length: " + body.length() + "\r\n\r\n";
        int port = node.httpAddress().orElseThrow().getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write(head.getBytes(ISO_8859_1));
            String goOn = "HTTP/1.1 100";
            assertThat(socket.getInputStream().readNBytes(goOn.length())).isEqualTo(goOn.getBytes(ISO_8859_1));
            Answer read = web.send(web.request("/v1/owners?tag=t").header("Tagbahn-Caller", name));
            assertThat(read.status()).isIn(200, 429);
            socket.getOutputStream().write(body.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }
}
