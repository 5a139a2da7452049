// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.Registration;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.testsupport.LoggedWarnings;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes by the values of each request, and shows the rows. */
@org.junit.jupiter.api.Tag("extended")
final class RequestValuesTest {

    private static final int VALUE_SETS = Integer.getInteger("values.sets", 300);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ChangeOptions DRY_RUN_IF_SAFE =
            new ChangeOptions(true, true, Optional.empty(), Set.of(), false);
    private static final String TRIP = "urn:trip:";
    private static final String ALL = """
            PREFIX : <urn:trip:>
            SELECT ?provider ?fee {
              ?provider a :supplier ; :region ?region ; :fee ?fee ; :seats ?seats FILTER (?party <= ?seats)
            } ORDER BY ?fee
            """;
    private static final String BEST = ALL + "LIMIT 1";
    private static final String ROUTES = """
            routes:
              - {match: {prefix: /quote}, to: {sparql: best.rq, from-request: {region: ":", party: number}}, rows: header}
              - {match: {prefix: /hurried}, to: {sparql: best.rq, from-request: {region: ":", party: number}}, rows: header, timeout: 500ms}
              - {match: {prefix: /quiet}, to: {sparql: best.rq, from-request: {region: ":", party: number}}}
              - {match: {prefix: /all}, to: {sparql: all.rq, from-request: {region: ":", party: number}}, rows: body}
              - {match: {prefix: /fixed}, to: {sparql: anywhere.rq, bind: {party: 1}}, rows: body}
              - {match: {prefix: /book}, to: {sparql: anywhere.rq, bind: {party: 1}, from-request: {provider: iri}}, rows: header}
              - {match: {prefix: /other}, to: {sparql: other.rq, from-request: {text: string}}, rows: header, timeout: 1m}
            """;

    @TempDir
    private Path folder;

    private final Map<String, HttpServer> servers = new HashMap<>();
    private final Set<String> hung = ConcurrentHashMap.newKeySet();
    private final List<String> executed = new CopyOnWriteArrayList<>();
    private ProxyFixture fixture;

    @SuppressWarnings("NullAway.Init") // each test starts it once its suppliers have registered
    private Router router;

    @BeforeEach
    void start() throws IOException {
        fixture = new ProxyFixture(folder);
        Files.writeString(folder.resolve("best.rq"), BEST);
        Files.writeString(folder.resolve("all.rq"), ALL);
        Files.writeString(folder.resolve("anywhere.rq"), ALL.replace("?region", "[]"));
        Files.writeString(
                folder.resolve("other.rq"),
                "SELECT ?provider ?text { ?provider <urn:trip:fee> [] FILTER (?text != 'no') } LIMIT 1");
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private static List<Tag> facts(String name, String facts) {
        String turtle = "PREFIX : <urn:trip:> :%s a :supplier ; %s .".formatted(name, facts);
        return Description.read("facts.ttl", turtle.getBytes(UTF_8)).tags();
    }

    private Registration supplier(String name, String facts) {
        HttpServer server = ProxyFixture.join(fixture.vertx
                .createHttpServer()
                .requestHandler(request -> serve(name, request))
                .listen(0, "127.0.0.1"));
        servers.put(name, server);
        return fixture.registry.register(ProxyFixture.instance(name, server.actualPort()), facts(name, facts));
    }

    /** Every supplier tries to forge its row, and reports the router's headers if it gets them. */
    private void serve(String name, HttpServerRequest request) {
        if (request.getParam("id") != null) {
            executed.add(request.getParam("id"));
        }
        if (!hung.contains(name)) {
            boolean hasLeak = request.headers().contains("tagbahn-row")
                    || request.headers().contains("tagbahn_row")
                    || request.headers().contains("tagbahn-values");
            request.response()
                    .setChunked(true)
                    .putHeader("Tagbahn-Row", "fee=0")
                    .putTrailer("Tagbahn-Row", "fee=0")
                    .putTrailer("grpc-status", "0")
                    .end(hasLeak ? "leak" : name);
        }
    }

    private Registration startWithThreeSuppliers() throws IOException {
        Registration alpha = supplier("alpha", ":region :eu ; :fee 1.50 ; :seats 4");
        supplier("beta", ":region :eu, :us ; :fee 2.0 ; :seats 1000000");
        supplier("gamma", ":region :us ; :fee 3.0 ; :seats 1000000");
        router = fixture.router(ROUTES);
        await().until(() -> get("/fixed").body().split("fee", -1).length == 4);
        return alpha;
    }

    private HttpResponse<String> get(String target, String... headers) {
        var request = ProxyFixture.request(router.address("http"), target);
        return fixture.sendAsync(headers.length == 0 ? request : request.headers(headers))
                .join();
    }

    private CompletableFuture<HttpResponse<String>> post(String target) {
        return fixture.sendAsync(
                ProxyFixture.request(router.address("http"), target).POST(BodyPublishers.ofString("booking")));
    }

    private static String rowOf(HttpResponse<String> response) {
        return String.join(" and ", response.headers().allValues("Tagbahn-Row"));
    }

    @Test
    void accessLogHasTheProvidersVersionAndWhetherItWasABackup() throws IOException {
        supplier("alpha", ":region :eu ; :fee 1 ; :seats 4");
        supplier("beta", ":region :eu ; :fee 2 ; :seats 4");
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        router = fixture.router(
                RouterConfig.defaults().withAccessLog(log), ProxyFixture.plain().withRoutes(fixture.routes(ROUTES)));
        await().until(() -> get("/fixed").body().split("fee", -1).length == 3);

        assertThat(get("/quiet?region=eu&party=1").body()).isEqualTo("alpha");
        ProxyFixture.join(Objects.requireNonNull(servers.get("alpha")).close());
        await().until(() -> get("/quiet?region=eu&party=1").body().equals("beta"));
        router.close();

        assertThat(log.toString(UTF_8))
                .containsPattern("\"providerVersion\":\"urn:trip:alpha~d[-\\w]+\",\"backup\":false")
                .containsPattern("\"providerVersion\":\"urn:trip:beta~d[-\\w]+\",\"backup\":true");
    }

    @Test
    void routerPicksWhatACallerPicksOverEveryProtocolAndDuringAnOutage() throws Exception {
        Random random = new Random(134);
        for (int i = 0; i < 20; i++) {
            supplier(
                    "s" + i,
                    ":region :r%d ; :fee %d.5 ; :seats %d".formatted(i % 4, random.nextInt(6), 1 + random.nextInt(40)));
        }
        router = fixture.router(ROUTES);
        await().until(() -> get("/fixed").body().split("fee", -1).length == 21);
        HttpClientAgent http2 = http2Client();
        SparqlSelector best = SparqlSelector.parse(BEST);
        Set<String> outcomes = new HashSet<>();
        try (Caller caller = Caller.of(fixture.registry, best)) {
            assertThat(caller.awaitReady(PATIENCE)).isTrue();
            for (int i = 0; i < VALUE_SETS; i++) {
                if (i == VALUE_SETS / 2) {
                    fixture.node.close();
                }
                String region = "r" + random.nextInt(5);
                BigDecimal party = BigDecimal.valueOf(random.nextInt(4_500), 2);
                String expected = choiceOf(
                        caller, best.with("region", new Iri(TRIP + region)).with("party", party));
                String values = "region=" + region + "&party=" + party;

                HttpResponse<String> response = get("/quote?" + values);
                assertThat(response.statusCode() == 503 ? "none" : response.body() + " " + rowOf(response))
                        .as(values)
                        .isEqualTo(expected);
                assertThat(overHttp2(http2, "/quote?" + values, Map.of()))
                        .as(values)
                        .isEqualTo(expected);
                assertThat(overHttp2(
                                http2,
                                "/quote/Get",
                                Map.of("content-type", "application/grpc", "te", "trailers", "tagbahn-values", values)))
                        .as(values)
                        .isEqualTo(expected);
                outcomes.add(expected);
            }
        }
        assertThat(outcomes).contains("none").hasSizeGreaterThan(5);
    }

    private HttpClientAgent http2Client() {
        return fixture.vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
    }

    private static String choiceOf(Caller caller, SparqlSelector values) {
        try {
            return caller.call(
                    values,
                    PATIENCE,
                    Idempotency.IDEMPOTENT,
                    host -> host.instance().serviceName() + " " + host.row().toQueryString());
        } catch (NoHosts e) {
            return "none";
        }
    }

    private String overHttp2(HttpClientAgent client, String target, Map<String, String> headers) {
        return ProxyFixture.join(client.request(
                        HttpMethod.POST, router.address("http").getPort(), "127.0.0.1", target)
                .compose(request -> {
                    request.headers().addAll(headers);
                    return request.send("message")
                            .compose(response -> response.body().map(body -> {
                                assertThat(response.getTrailer("tagbahn-row")).isNull();
                                boolean isUnavailable =
                                        response.statusCode() == 503 || "14".equals(response.getHeader("grpc-status"));
                                return isUnavailable
                                        ? "none"
                                        : body + " "
                                                + String.join(
                                                        " and ",
                                                        response.headers().getAll("tagbahn-row"));
                            }));
                }));
    }

    @Test
    void rowIsThatOfTheProviderThatAnswered() throws IOException {
        Registration alpha = startWithThreeSuppliers();
        assertThat(rowOf(get("/quote?region=eu&party=2"))).isEqualTo("provider=urn%3Atrip%3Aalpha&fee=1.5");
        assertThat(get("/all?region=eu&party=2").body()).isEqualTo("""
                {"rows":[{"provider":"urn:trip:alpha","fee":"1.5"},{"provider":"urn:trip:beta","fee":"2"}]}
                """);
        assertThat(post("/all?region=eu&party=2").join().statusCode()).isEqualTo(405);
        assertThat(get("/all?region=mars&party=2").body()).isEqualTo("{\"rows\":[]}\n");
        assertThat(rowOf(get("/book?provider=urn:trip:gamma"))).isEqualTo("provider=urn%3Atrip%3Agamma&fee=3");

        alpha.updateTags(facts("alpha", ":region :eu ; :fee 1.75 ; :seats 4"));
        await().until(() -> rowOf(get("/quote?region=eu&party=2")).endsWith("alpha&fee=1.75"));
        await().until(() -> rowOf(get("/book?provider=urn:trip:alpha")).endsWith("alpha&fee=1.75"));

        ProxyFixture.join(Objects.requireNonNull(servers.get("alpha")).close());
        get("/quote?region=eu&party=2"); // it may still take the pooled connection
        for (int i = 0; i < 50; i++) {
            HttpResponse<String> response =
                    post("/quote?region=eu&party=1." + i).join();
            assertThat(response.body() + " " + rowOf(response)).isEqualTo("beta provider=urn%3Atrip%3Abeta&fee=2");
        }
        assertThat(get("/book?provider=urn:trip:alpha").statusCode()).isIn(502, 503);
    }

    @Test
    void allValuesShareTheBreakerOfAHungProviderAndNoRequestIsExecutedTwice() throws IOException {
        startWithThreeSuppliers();
        hung.add("alpha");
        List<Integer> statuses = new ArrayList<>();
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            int id = statuses.size();
            statuses.add(post("/hurried?region=eu&party=1." + id + "1&id=" + id)
                    .join()
                    .statusCode());
            return statuses.getLast() == 200;
        });
        assertThat(statuses).startsWith(504).hasSizeLessThanOrEqualTo(20);
        assertThat(executed).doesNotHaveDuplicates();
        assertThat(fixture.metrics(router)).contains("selection best.rq").doesNotContain("party=1", ":eu");
    }

    @Test
    void valuesAndRowsStayText() throws IOException {
        startWithThreeSuppliers();
        for (String text : List.of(
                "\" } UNION { ?provider ?p ?o } #",
                "a>b&fee=0",
                "x\r\nSet-Cookie: y",
                "1 + 1;%41",
                "Zürich 東京 😀",
                "")) {
            String values = "text=" + URLEncoder.encode(text, UTF_8);
            for (HttpResponse<String> response : List.of(
                    get("/other?" + values),
                    get("/other", "Tagbahn-Values", values, "Tagbahn-Row", "fee=0", "Tagbahn_Row", "fee=0"))) {
                assertThat(response.body()).isEqualTo("alpha");
                assertThat(new QueryStringDecoder(rowOf(response), false).parameters())
                        .isEqualTo(Map.of("provider", List.of(TRIP + "alpha"), "text", List.of(text)));
                assertThat(response.headers().allValues("Vary")).containsExactly("Tagbahn-Values");
            }
        }
        assertThat(rowOf(get("/other?text=" + "%C3%BC".repeat(600)))).isEqualTo("provider=urn%3Atrip%3Aalpha");
        assertThat(rowOf(get("/quiet?region=eu&party=1"))).isEmpty();
    }

    @Test
    void badValuesAreRefusedWithoutBeingShown() throws IOException {
        startWithThreeSuppliers();
        Map.of(
                        "region=eu", "'party' is missing",
                        "region=eu&party=secret", "'party' must be a number",
                        "region=eu&party=1e999", "'party' must be a number",
                        "region=eu&party", "'party' must be a number",
                        "region=&party=1", "'region' must be a name",
                        "region=secret%3E&party=1", "'region' must be a name",
                        "region=secret%FF&party=1", "'region' must be percent-encoded UTF-8",
                        "region=eu&party=1&p%61rty=2", "different values for 'party'")
                .forEach((values, error) -> {
                    HttpResponse<String> response = get("/quote?" + values);
                    assertThat(response.statusCode()).as(values).isEqualTo(400);
                    assertThat(new JsonObject(response.body()).getString("detail"))
                            .contains(error)
                            .doesNotContain("secret");
                });
        assertThat(get("/quote?region=eu&party=1", "Tagbahn-Values", "party=2").statusCode())
                .isEqualTo(400);
        assertThat(get("/quote?region=eu&other=%FF", "Tagbahn-Values", "region=eu&party=1")
                        .body())
                .isEqualTo("alpha");
    }

    @Test
    void noTextBreaksTheRouter() throws IOException {
        startWithThreeSuppliers();
        List<String> pieces = List.of(
                "region=",
                "party=",
                "region=eu",
                "party=1",
                "&",
                "&",
                "=",
                "%",
                "%2",
                "%00",
                "%C3",
                "%ED%A0%80",
                "+",
                "-",
                ".",
                "e",
                "9",
                "eu",
                ";",
                "\"",
                "<",
                "\\");
        Random random = new Random(134);
        for (int i = 0; i < 500; i++) {
            StringBuilder values = new StringBuilder(i % 2 == 0 ? "region=eu&party=" : "party=1&region=");
            random.ints(random.nextInt(6), 0, pieces.size()).forEach(piece -> values.append(pieces.get(piece)));
            assertThat(get("/all", "Tagbahn-Values", values.toString()).statusCode())
                    .as("%s", values)
                    .isIn(200, 400);
        }
    }

    @Test
    void reloadRefusesOnlyAnUnknownTermThatEveryRowNeeds() throws IOException {
        startWithThreeSuppliers();
        Files.writeString(
                folder.resolve("best.rq"), BEST.replace(":seats ?seats", ":seats ?seats ; :region [ :misspelt [] ]"));
        await().until(() -> fixture.metrics(router).matches("(?s).*reload_failures_total\\S* [1-9].*"));
        assertThat(get("/quote?region=eu&party=1").body()).isEqualTo("alpha");

        Files.writeString(
                folder.resolve("best.rq"),
                BEST.replace("FILTER", "FILTER NOT EXISTS { ?provider a :banned } FILTER")
                        .replace("BY ?fee", "BY DESC(?fee)"));
        await().until(() -> get("/quote?region=eu&party=1").body().equals("beta"));
    }

    @Test
    void startWarnsOfAnUnknownTermBeforeAnyRequest() throws IOException {
        Files.writeString(folder.resolve("best.rq"), BEST.replace(":seats ?seats", ":seatz ?seats"));
        supplier("alpha", ":region :eu ; :fee 1.50 ; :seats 4");
        try (LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.client")) {
            router = fixture.router(ROUTES);

            await().until(() ->
                    !warnings.containing("did you mean urn:trip:seats?").isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"header", "body"})
    void routeThatDeclaresAWrongKindGetsOneWarningWithoutTheValue(String rows) throws IOException {
        supplier("alpha", ":region :eu ; :fee 1.50 ; :seats 4");
        try (LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.client")) {
            router = fixture.router("""
                    routes:
                      - {match: {prefix: /pattern}, to: {sparql: all.rq, from-request: {region: string, party: number}}, rows: %1$s}
                      - {match: {prefix: /filter}, to: {sparql: all.rq, from-request: {region: ":", party: string}}, rows: %1$s}
                    """.formatted(rows));

            for (int i = 0; i < 5; i++) {
                get("/pattern?party=1&region=secret" + i);
                get("/filter?region=eu&party=secret" + i);
            }

            assertThat(warnings.containing("the value of ?region is a string")).hasSize(1);
            assertThat(warnings.containing("compares a string with a number")).hasSize(1);
            assertThat(warnings.containing("secret")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/quote", "/all"})
    void conditionalChangesProtectTheProvidersAndTermsThatRequestsHaveUsed(String path) throws IOException {
        String axioms = ":north owl:sameAs :eu . :hotel rdfs:subClassOf :supplier .";
        fixture.registry.ontologies().put(ontology(axioms));
        Registration small = supplier("small", ":region :eu ; :fee 1.0 ; :seats 4");
        Registration large = supplier("large", ":region :eu ; :fee 2.0 ; :seats 100");
        router = fixture.router(ROUTES.replaceAll(".*/fixed.*\n", ""));

        await().until(() -> get(path + "?region=north&party=2").body().contains("small"));
        assertThat(get(path + "?region=north&party=50").body()).contains("large");

        await().until(() -> !isSafeToDrain(large) && isSafeToDrain(small));
        assertThat(isSafe(axioms.replace("owl:sameAs", "rdfs:seeAlso"))).isFalse();
        assertThat(isSafe(axioms + " :ferry rdfs:subClassOf :supplier .")).isTrue();
    }

    private static OntologyFile ontology(String axioms) {
        String prefixes =
                "PREFIX : <urn:trip:> PREFIX owl: <http://www.w3.org/2002/07/owl#> PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#> ";
        return new OntologyFile(new Iri(TRIP), RdfFormat.TURTLE, (prefixes + axioms).getBytes(UTF_8));
    }

    private boolean isSafe(String axioms) {
        return !fixture.registry
                .ontologies()
                .put(ontology(axioms), DRY_RUN_IF_SAFE)
                .refused();
    }

    private boolean isSafeToDrain(Registration host) {
        var drain = new InstanceChange.SetStatus(InstanceStatus.DRAINING, Optional.empty());
        return fixture.registry
                .inventory()
                .change(new InstanceChange(List.of(host.id()), drain, DRY_RUN_IF_SAFE), PATIENCE)
                .isSafe();
    }

    @Test
    void floodOfNewValuesIsRefusedAndRepeatedValuesAreServed() throws IOException {
        // The regular expression takes far longer for the flood's text than for the repeated one.
        Files.writeString(
                folder.resolve("other.rq"),
                "SELECT ?provider { ?provider <urn:trip:fee> [] FILTER (!REGEX(?text, 'a*a*b')) } LIMIT 1");
        startWithThreeSuppliers();
        assertThat(get("/other?text=usual").statusCode()).isEqualTo(200);

        HttpClientAgent http2 = http2Client();
        List<Future<Integer>> flood = new ArrayList<>();
        await().until(() -> {
            for (int i = 0; i < 100; i++) {
                String target = "/other?text=" + "a".repeat(120) + flood.size();
                flood.add(http2.request(HttpMethod.GET, router.address("http").getPort(), "127.0.0.1", target)
                        .compose(request -> request.send().map(HttpClientResponse::statusCode)));
            }
            return flood.stream().anyMatch(status -> status.succeeded() && status.result() == 429);
        });

        assertThat(get("/other?text=usual").statusCode()).isEqualTo(200);
        assertThat(get("/quote?region=eu&party=1").statusCode()).isEqualTo(200);
        assertThat(flood.stream().map(ProxyFixture::join)).containsOnly(200, 429);
    }
}
