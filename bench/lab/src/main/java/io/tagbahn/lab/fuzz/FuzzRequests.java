// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.fuzz;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/** Generates HTTP requests by mutating the target, headers or body of valid ones. */
final class FuzzRequests {

    private static final String JSON = "application/json";
    private static final String QUERY =
            "SELECT ?s (COUNT(?o) AS ?n) { ?s ?p ?o FILTER regex(str(?o), 'a+b') } GROUP BY ?s ORDER BY ?n LIMIT 5";

    private record Request(String method, String target, String type, String body) {
        Request(String method, String target) {
            this(method, target, JSON, "");
        }
    }

    private static final List<Request> GOOD = List.of(
            new Request("PUT", "/v1/instances/fuzzed%2F1", JSON, """
                    {"service":"fuzzed","host":"10.0.0.2","port":80,"namedPorts":{"m":81},"weight":5,"leaseMillis":2000,
                     "locality":{"zone":"z"},"metadata":{"k":"v"},"tags":["urn:f:a","<urn:f:a> <urn:f:p> \\"1\\"@en"]}"""),
            new Request("PUT", "/v1/instances/fuzzed%2F1/weight", JSON, "{\"weight\":5,\"reason\":\"canary\"}"),
            new Request("PUT", "/v1/instances/fuzzed%2F1/status", JSON, "{\"status\":\"draining\",\"reason\":\"r\"}"),
            new Request(
                    "POST", "/v1/heartbeats", JSON, "{\"leases\":[{\"instanceId\":\"fuzzed/1\",\"generation\":1}]}"),
            new Request("POST", "/v1/lookups?near=zone=z", JSON, "{\"tags\":[\"urn:f:a\",\"fuzzed\"]}"),
            new Request(
                    "POST",
                    "/v1/tokens",
                    JSON,
                    "{\"scopes\":[\"read\"],\"limits\":{\"names\":[\"n\"]},\"ttlMillis\":60000}"),
            new Request("PUT", "/v1/ontologies/urn%3Af?dryRun=true", "text/turtle", """
                    @prefix r: <http://www.w3.org/2000/01/rdf-schema#> . <urn:f:a> r:subClassOf [ r:subClassOf <urn:f:b> ], (1 2) ."""),
            new Request("POST", "/v1/sparql", "application/sparql-query", QUERY),
            new Request("GET", "/v1/sparql?query=" + URLEncoder.encode(QUERY, StandardCharsets.UTF_8)),
            new Request("GET", "/v1/matches?concept=urn:f:b&mode=any&explain=true&limit=5"),
            new Request("GET", "/v1/instances?limit=2&cursor=1.MTI&metadata.k=v&status=up"),
            new Request("GET", "/v1/watch?tag=fuzzed"),
            new Request("GET", "/v1/catalog?limit=3"),
            new Request("GET", "/v1/sd?service=fuzzed&port=m"),
            new Request("GET", "/ui/main.js"),
            new Request("DELETE", "/v1/instances/fuzzed%2F1?generation=1"));

    private static final List<String> HEADERS = List.of(
            "accept: text/event-stream",
            "last-event-id: 1.2.3",
            "authorization: Bearer tgb_aaaaaaaaaa_b",
            "tagbahn-deadline-millis: 1000",
            "tagbahn-criticality: critical",
            "traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
            "transfer-encoding: chunked",
            "content-length: 1",
            "content-encoding: gzip",
            "expect: 100-continue");

    private static final List<String> PIECES = List.of(
            "[", "{\"a\":", "(", "\"", "\\u0000", "\\ud800", "%", "%00", "%ff", "../", "\r\n", "-", "9", "1e999",
            "null", "<", " ");

    private static final int REPEATS_BITS_MAX = 15;

    private final RandomGenerator random;

    FuzzRequests(RandomGenerator random) {
        this.random = random;
    }

    /** Mutates one part of a request, so that it passes validation of the others, or mutates bytes anywhere. */
    byte[] next() {
        Request good = oneOf(GOOD);
        int part = random.nextInt(5);
        String body = part <= 1 && !good.body().isEmpty() ? mutate(good.body()) : good.body();
        String target = part == 2 || (part <= 1 && body.isEmpty()) ? mutate(good.target()) : good.target();
        String header = part == 3 ? mutate(oneOf(HEADERS)) : random.nextInt(4) == 0 ? oneOf(HEADERS) : "accept: */*";
        String whole = "%s %s HTTP/1.1\r\nhost: localhost\r\ncontent-type: %s\r\ncontent-length: %d\r\n%s\r\n\r\n%s"
                .formatted(good.method(), target, good.type(), body.length(), header, body);
        byte[] bytes = (part == 4 ? mutate(whole) : whole).getBytes(StandardCharsets.ISO_8859_1);
        return random.nextInt(20) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)) : bytes;
    }

    private String mutate(String good) {
        StringBuilder text = new StringBuilder(good);
        for (int left = 1 + random.nextInt(2); left > 0 && !text.isEmpty(); left--) {
            int at = random.nextInt(text.length());
            switch (random.nextInt(4)) {
                case 0 -> text.setCharAt(at, (char) random.nextInt(256));
                case 1 -> text.delete(at, at + 1 + random.nextInt(8));
                case 2 -> text.insert(at, oneOf(PIECES));
                default -> text.insert(at, oneOf(PIECES).repeat(1 << random.nextInt(REPEATS_BITS_MAX)));
            }
        }
        return text.toString();
    }

    private <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
