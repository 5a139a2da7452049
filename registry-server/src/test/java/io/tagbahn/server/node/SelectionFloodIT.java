// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.Carriers.PREFIXES;
import static io.tagbahn.server.node.SmallHeapNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.thrift.CallContext;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.SelectQuery;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Floods a node of 128 MiB with the costliest selections. The full test is {@code -Dselections.factor=20}. */
@Tag("slow")
class SelectionFloodIT {

    private static final int FACTOR = Integer.getInteger("selections.factor", 1);
    private static final int PROVIDERS = 200;
    private static final int CALLERS = 24;
    private static final int LEASE_MILLIS = 5_000;

    /** Every value contains this. */
    private static final String SECRET = "7391468205";

    private static final String ANSWERED = "answered";
    private static final String TOO_LARGE = "a quarter of the node's heap|the memory limit for SPARQL queries";
    private static final String PRICES = "?provider a :Carrier ; :price ?price . ";
    private static final String CROSSED = PRICES + "[] :price ?b . [] :price ?c . ";
    private static final String DIFFERS = "STR(?price) != STR($value)";

    /**
     * @param request the request with a given number; a query without values goes to the SPARQL endpoint
     * @param outcome a regular expression for {@link #ANSWERED}, or for a part of the error
     */
    private record Flood(String name, int count, IntFunction<SelectQuery> request, String outcome) {}

    private static SelectQuery select(String columns, String pattern, String ending, String value) {
        return new SelectQuery(PREFIXES + "SELECT ?provider " + columns + " { " + pattern + " } " + ending)
                .setValues(Map.of("value", value));
    }

    private static SelectQuery cheapest(String condition, String value) {
        return select("?price", PRICES + "FILTER (" + condition + ")", "ORDER BY ?price", value);
    }

    /** Returns nearly the longest value, with characters that take two bytes in the heap. */
    private static String text(int number) {
        return "'" + SECRET + "-" + number + "\u20ac" + "a".repeat(8_000) + "'";
    }

    private static String repeated(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(" "));
    }

    private static List<Flood> floods() {
        String comment = "# \u20ac" + "a".repeat(50_000);
        String numbers = "VALUES ?a { %1$s } VALUES ?b { %1$s } VALUES ?c { %1$s } ".formatted(repeated(100, "%d"));
        String pairs = "VALUES ?t { '%s' } VALUES ?a { %2$s } VALUES ?b { %2$s } "
                .formatted("a".repeat(2_000), repeated(40, "%d"));
        String streamed =
                "VALUES ?c { 1 2 3 4 } ?i <https://tagbahn.io/ns#port> ?a . ?j <https://tagbahn.io/ns#port> ?b . ";
        return List.of(
                new Flood("new IRIs", 120, i -> cheapest(DIFFERS, ":x" + SECRET + i), ANSWERED),
                new Flood(
                        "long queries with large values",
                        50,
                        i -> select("", "?provider :price 0.5 FILTER (?provider != $value)", comment + i, text(i)),
                        ANSWERED),
                new Flood(
                        "long expressions",
                        4,
                        i -> cheapest("?price NOT IN (" + repeated(5_000, "-%d,") + i + ", $value)", SECRET),
                        ANSWERED),
                new Flood(
                        "why",
                        24,
                        i -> cheapest("STR(?price) = $value", text(i)).setWhy("carrier"),
                        ANSWERED),
                new Flood(
                        "large results",
                        6,
                        i -> select(repeated(9, "($value AS ?v%d)"), "?provider a :Carrier", "", text(i)),
                        ANSWERED + "|heap|memory limit"),
                new Flood(
                        "computed values",
                        4,
                        i -> select(
                                "",
                                CROSSED + "BIND (CONCAT($value, STR(?price + ?b + ?c)) AS ?d)",
                                "ORDER BY ?d",
                                text(i)),
                        TOO_LARGE),
                new Flood(
                        "sorted cross products",
                        4,
                        i -> select("?price", CROSSED + "FILTER (?b < $value)", "ORDER BY ?b ?c ?price", SECRET + i),
                        TOO_LARGE),
                new Flood(
                        "wide cross products",
                        4,
                        i -> select(
                                repeated(30, "?v%d"),
                                CROSSED + repeated(30, "BIND (?price + ?b + $value + %1$d AS ?v%1$d)"),
                                "ORDER BY ?c",
                                SECRET + i),
                        TOO_LARGE),
                new Flood(
                        "wide cross products without a selector",
                        2,
                        _ -> new SelectQuery("SELECT * { " + numbers + repeated(30, "BIND (?a + ?b + %1$d.5 AS ?v%1$d)")
                                + " } ORDER BY ?c"),
                        TOO_LARGE),
                new Flood(
                        "large results without a selector",
                        2,
                        _ -> new SelectQuery("SELECT * { " + numbers + "VALUES ?d { '" + "a".repeat(1_000) + "' } }"),
                        "result exceeds|" + TOO_LARGE),
                new Flood(
                        "large values in the best rows",
                        2,
                        _ -> new SelectQuery("SELECT * { " + pairs
                                + repeated(8, "BIND (CONCAT(STR(?a), ?t, ?t) AS ?v%d)") + " } ORDER BY ?a LIMIT 999"),
                        TOO_LARGE),
                new Flood(
                        "values and rows that are not kept",
                        1,
                        _ -> new SelectQuery(
                                "SELECT ?k { " + streamed + "MINUS { VALUES ?a { 1 } } BIND (CONCAT(STR(?a), '"
                                        + "a".repeat(120) + "') AS ?k) } ORDER BY ?k LIMIT 3"),
                        ANSWERED),
                new Flood(
                        "endless queries",
                        4,
                        i -> select(
                                        "",
                                        CROSSED + "[] :price ?d FILTER (?price + ?b + ?c + ?d > $value)",
                                        "",
                                        SECRET + i)
                                .setContext(new CallContext().setDeadlineMillis(500)),
                        "took longer|timed out|deadline"),
                new Flood("bad values", 4, i -> cheapest(DIFFERS, "'" + SECRET + i), "bind .value"),
                new Flood("bad numbers", 4, _ -> cheapest(DIFFERS, "'" + SECRET + "x'^^xsd:integer"), "bind .value"),
                new Flood(
                        "bad patterns",
                        4,
                        _ -> cheapest("REGEX(STR(?price), $value)", "'(" + SECRET + "'"),
                        "REGEX: .value"),
                new Flood("bad queries", 4, i -> cheapest("?price <", SECRET + i), "line 7"));
    }

    @Test
    void nodeKeepsItsLeasesAndRevealsNoValue(@TempDir Path folder) throws IOException {
        try (SmallHeapNode node = new SmallHeapNode(folder, 128, "sparql.time=10m").awaitReady();
                TestingCaller thrift = new TestingCaller(node.address(), PATIENCE);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            thrift.putOntology("urn:ship", Carriers.VOCABULARY);
            for (int i = 0; i < PROVIDERS; i++) {
                thrift.advertise(Carriers.query("c" + i, ":c%1$d a :Courier ; :price %1$d.5 ; :zone :eu .".formatted(i))
                        .setLeaseMillis(3_600_000));
            }
            var host = TestingCaller.instance("beating", "beating", "127.0.0.1", 7000);
            LeaseRef lease = new LeaseRef(
                    "beating",
                    thrift.register(new RegisterQuery(host, List.of()).setLeaseMillis(LEASE_MILLIS))
                            .getGeneration());

            for (Flood flood : floods()) {
                AtomicInteger next = new AtomicInteger();
                Runnable caller = () -> {
                    for (int i = next.getAndIncrement(); i < flood.count() * FACTOR; i = next.getAndIncrement()) {
                        assertThat(outcome(node, thrift, flood.request().apply(i), i % 2 == 0))
                                .as(flood.name())
                                .containsPattern(flood.outcome());
                    }
                };
                CompletableFuture<Void> all =
                        CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(caller, threads))
                                .limit(CALLERS)
                                .toArray(CompletableFuture<?>[]::new));
                await().atMost(PATIENCE).pollInterval(Duration.ofMillis(50)).until(() -> {
                    node.assertAlive(flood.name());
                    assertThat(thrift.heartbeat(lease).getUnknown())
                            .as(flood.name())
                            .isEmpty();
                    assertThat(thrift.discover("beating")).as(flood.name()).hasSize(1);
                    return all.isDone();
                });
                node.assertAlive(flood.name());
                all.join();
            }

            assertThat(node.web().get("/v1/callers").response().body())
                    .contains("--bind value=")
                    .doesNotContain(SECRET);
            assertThat(node.web().get("/metrics").response().body())
                    .contains("select")
                    .doesNotContain(SECRET);
            node.stop();
            assertThat(node.log()).doesNotContain(SECRET, "SPARQL query failed");
        }
    }

    /** Repeats a request for as long as the node has no room for it. */
    private static String outcome(SmallHeapNode node, TestingCaller thrift, SelectQuery query, boolean isHttp) {
        return await().atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(
                        () -> isHttp || !query.isSetValues() ? overHttp(node.web(), query) : overThrift(thrift, query),
                        outcome -> !outcome.contains("too many concurrent"));
    }

    private static String overHttp(TestingWeb web, SelectQuery query) {
        var request = query.isSetValues()
                ? web.request("/v1/select")
                        .header("content-type", "application/json")
                        .POST(BodyPublishers.ofString(jsonOf(query)))
                : web.request("/v1/sparql?query=" + TestingWeb.encoded(query.getQuery()));
        if (query.isSetContext()) {
            request.setHeader("tagbahn-deadline-millis", "" + query.getContext().getDeadlineMillis());
        }
        TestingWeb.Answer answer = web.send(request);
        return answer.status() == 200 ? ANSWERED : answer.response().body();
    }

    private static String jsonOf(SelectQuery query) {
        Map<String, Object> body = new HashMap<>(Map.of("query", query.getQuery(), "values", query.getValues()));
        if (query.isSetWhy()) {
            body.putAll(Map.of("why", query.getWhy(), "explain", true));
        }
        return JsonMapper.shared().writeValueAsString(body);
    }

    private static String overThrift(TestingCaller thrift, SelectQuery query) {
        try {
            return thrift.call("select", new Discovery.select_args(query), Discovery.select_result::new, _ -> ANSWERED);
        } catch (InvalidArgument | Overloaded e) {
            return String.valueOf(e.getMessage());
        }
    }
}
