// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.spring.TravelAgency.TRAVEL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.NestedRuntimeException;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** The request factory and the connector, compared with a plain {@link HttpCaller}. Runs on both Spring Boot 3 and 4. */
class ValuesAndRowsTest {

    private static final int VALUE_SETS = Integer.getInteger("values.sets", 100);
    private static final long SEED = Long.getLong("values.seed", 1);
    private static final Duration PATIENT = Duration.ofSeconds(30);
    private static final CallerConfig CONFIG = CallerConfig.defaults().withTimeout(Duration.ofMinutes(2));
    private static final URI QUOTE = URI.create("http://suppliers/quote");
    private static final String ODD_NAME = "Zoë \"&\" <Sons>\r\nfee=0+1%";

    private static final List<TravelSupplier> suppliers = new ArrayList<>();
    private static RegistryCluster cluster;
    private static RegistryClient registry;
    private static SemanticCopy copy;
    private static SparqlSelector best;
    /** The cheapest supplier in the Alps, which the tests break. */
    private static TravelSupplier acme;

    private static TravelSupplier zoe;

    private final List<HttpCaller> callers = new ArrayList<>();

    private record Answer(int status, String body, Map<String, String> row) {
        static Answer of(ResponseEntity<byte[]> response) {
            return new Answer(
                    response.getStatusCode().value(),
                    new String(Objects.requireNonNull(response.getBody()), UTF_8),
                    TagbahnCalls.rowOf(response.getHeaders()));
        }
    }

    private interface Sender {
        Answer post(SparqlSelector selector, String body);
    }

    enum Client {
        JAVA,
        REST_CLIENT,
        WEB_CLIENT
    }

    @ImportAutoConfiguration(TagbahnAutoConfiguration.class)
    @Import({TravelAgency.Beans.class, TravelAgency.class})
    static class Application {}

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = RegistryCluster.start(folder, 1, Map.of("lease.min", "10m", "lease.default", "10m"));
        registry = TestClients.connect(cluster.addresses());
        acme = supply("acme", ":name 'Acme' ; :partyMax 500 ; :offers [ :region :alps ; :fee 4.5 ]");
        zoe = supply(
                "zoe", ":name 'Zoë \"&\" <Sons>\\r\\nfee=0+1%' ; :partyMax 500 ; :offers [ :region :alps ; :fee 6 ]");
        Random random = new Random(SEED);
        for (int i = 1; i <= 8; i++) {
            StringBuilder facts = new StringBuilder(":name 'S%d' ; :partyMax %d".formatted(i, i * 1_000));
            for (int region = 0; region < 8; region++) {
                facts.append(" ; :offers [ :region :r%d ; :fee %d ]".formatted(region, random.nextInt(20)));
            }
            supply("s" + i, facts.toString());
        }
        copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
        best = TravelAgency.query("best.rq");
    }

    private static TravelSupplier supply(String id, String facts) throws IOException {
        suppliers.add(new TravelSupplier(registry, id, facts));
        return suppliers.getLast();
    }

    @AfterAll
    static void stop() {
        suppliers.forEach(TravelSupplier::kill);
        copy.close();
        registry.close();
        cluster.close();
    }

    @AfterEach
    void reset() throws IOException {
        callers.forEach(HttpCaller::close);
        acme.recover();
        zoe.recover();
    }

    private HttpCaller caller(CallerConfig config) throws InterruptedException {
        callers.add(HttpCaller.of(Caller.of(copy, best, config)));
        assertThat(callers.getLast().awaitReady(PATIENT)).isTrue();
        return callers.getLast();
    }

    private static RestClient restClient(HttpCaller caller) {
        return RestClient.builder()
                .requestFactory(TagbahnRequestFactory.of(caller))
                .defaultStatusHandler(_ -> true, (_, _) -> {})
                .build();
    }

    private static WebClient webClient(HttpCaller caller) {
        return WebClient.builder()
                .clientConnector(TagbahnConnector.of(caller))
                .codecs(all -> all.defaultCodecs().maxInMemorySize(-1))
                .build();
    }

    /** Returns a client that has a caller of its own. */
    private Sender sender(Client client, CallerConfig config) throws InterruptedException {
        HttpCaller caller = caller(config);
        RestClient blocking = restClient(caller);
        WebClient reactive = webClient(caller);
        return (selector, body) -> switch (client) {
            case JAVA -> {
                var request = HttpRequest.newBuilder(QUOTE).POST(BodyPublishers.ofString(body));
                HttpResponse<String> response = caller.send(selector, request.build(), BodyHandlers.ofString());
                yield new Answer(
                        response.statusCode(),
                        response.body(),
                        HttpCaller.rowOf(response).texts());
            }
            case REST_CLIENT ->
                Answer.of(blocking.post()
                        .uri(QUOTE)
                        .attribute(TagbahnCalls.SELECTOR, selector)
                        .body(body.getBytes(UTF_8))
                        .retrieve()
                        .toEntity(byte[].class));
            case WEB_CLIENT ->
                Answer.of(reactive.post()
                        .uri(QUOTE)
                        .attribute(TagbahnCalls.SELECTOR, selector)
                        .bodyValue(body)
                        .exchangeToMono(response -> response.toEntity(byte[].class))
                        .blockOptional(PATIENT)
                        .orElseThrow());
        };
    }

    private static SparqlSelector values(String region, int party) {
        return best.with("region", new Iri(TRAVEL + region)).with("party", party);
    }

    private static SparqlSelector alps(int party) {
        return values("alps", party);
    }

    private static void assertFailsWith(Class<? extends Throwable> cause, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfAny(ResourceAccessException.class, WebClientRequestException.class)
                .matches(error -> ((NestedRuntimeException) error).contains(cause), "is caused by " + cause);
    }

    @Test
    void springPicksWhatJavaPicksAlsoForNewValuesDuringAnOutage() throws InterruptedException {
        Sender java = sender(Client.JAVA, CONFIG);
        List<Sender> spring = List.of(sender(Client.REST_CLIENT, CONFIG), sender(Client.WEB_CLIENT, CONFIG));
        Random random = new Random(SEED);
        Set<String> winners = new HashSet<>();
        // Regions r4 to r7 are first used during the outage.
        Consumer<Integer> compare = regions -> {
            for (int i = 0; i < VALUE_SETS / 2; i++) {
                SparqlSelector selector = values("r" + random.nextInt(regions), 1 + random.nextInt(8_000));
                List<Answer> answers =
                        spring.stream().map(sender -> sender.post(selector, "")).toList();
                Answer expected = java.post(selector, "");
                assertThat(expected.row()).containsEntry("provider", TRAVEL + expected.body());
                assertThat(answers).as("seed %d, %s", SEED, selector.values()).containsOnly(expected);
                winners.add(expected.body());
            }
        };
        compare.accept(4);
        cluster.kill(0);
        try {
            compare.accept(8);
        } finally {
            cluster.start(0);
        }
        assertThat(winners).hasSizeGreaterThan(3);
    }

    @ParameterizedTest
    @EnumSource
    void killedSupplierCostsNoCallAndTheRowIsThatOfTheBackup(Client client) throws InterruptedException {
        Sender sender = sender(client, CONFIG);
        assertThat(sender.post(alps(1), "first"))
                .isEqualTo(new Answer(200, "acme", Map.of("provider", TRAVEL + "acme", "name", "Acme", "fee", "4.5")));

        acme.kill();
        for (int party = 1; party <= 20; party++) {
            assertThat(sender.post(alps(party), "booking " + party))
                    .isEqualTo(
                            new Answer(200, "zoe", Map.of("provider", TRAVEL + "zoe", "name", ODD_NAME, "fee", "6")));
        }
        assertThat(zoe.received).hasSize(20).doesNotHaveDuplicates();
    }

    @ParameterizedTest(name = "after its headers: {0}")
    @ValueSource(booleans = {false, true})
    void hungSupplierCostsNoMoreCallsThanInJavaAndNoPostIsRepeated(boolean sendsHeaders) throws InterruptedException {
        acme.handleWith(exchange -> {
            if (sendsHeaders) {
                startStream(exchange, "text/plain");
            }
        });
        // A pause of the JVM would excuse a shorter timeout. No probe falls within the test.
        CallerConfig config = CallerConfig.defaults()
                .withTimeout(Duration.ofSeconds(1))
                .withBreaker(BreakerConfig.defaults().withFailuresInRow(2).withOpenFor(Duration.ofHours(1)));
        List<CompletableFuture<Long>> losses = new ArrayList<>();
        for (Client client : Client.values()) {
            Sender sender = sender(client, config);
            losses.add(CompletableFuture.supplyAsync(() -> countLosses(client, sender), Thread::startVirtualThread));
        }

        assertThat(losses).map(CompletableFuture::join).containsExactly(2L, 2L, 2L);
        assertThat(Stream.concat(acme.received.stream(), zoe.received.stream())).doesNotHaveDuplicates();
    }

    /** Makes calls that each have new values, and returns how many the hung supplier has received. */
    private static long countLosses(Client client, Sender sender) {
        for (int party = 1; party <= 20; party++) {
            String body = client + " " + party;
            try {
                assertThat(sender.post(alps(party), body).body()).isEqualTo("zoe");
            } catch (CallFailure | ResourceAccessException | WebClientRequestException e) {
                assertThat(acme.received).as("the failure %s", e).contains(body);
            }
        }
        return acme.received.stream()
                .filter(body -> body.startsWith(client.name()))
                .count();
    }

    @ParameterizedTest
    @EnumSource(names = {"REST_CLIENT", "WEB_CLIENT"})
    void postMovesOnlyIfTheSupplierHasNotExecutedIt(Client client) throws InterruptedException {
        Sender sender = sender(client, CONFIG);
        acme.handleWith(HttpExchange::close);
        assertFailsWith(CallOutcomeUnknown.class, () -> sender.post(alps(1), "dropped"));

        acme.handleWith(exchange -> acme.respond(exchange, 503));
        Answer unavailable = sender.post(alps(2), "unavailable");
        assertThat(unavailable.status()).isEqualTo(503);
        assertThat(unavailable.row()).containsEntry("name", "Acme");

        acme.handleWith(exchange -> {
            exchange.getResponseHeaders().set("Location", "/elsewhere");
            acme.respond(exchange, 307);
        });
        assertThat(sender.post(alps(3), "redirected").status()).isEqualTo(307);

        acme.handleWith(exchange -> acme.respond(exchange, 429));
        assertThat(sender.post(alps(4), "rejected").row()).containsEntry("provider", TRAVEL + "zoe");

        assertThat(acme.received).containsExactly("dropped", "unavailable", "redirected", "rejected");
        assertThat(zoe.received).containsExactly("rejected");
    }

    @ParameterizedTest
    @EnumSource(names = {"REST_CLIENT", "WEB_CLIENT"})
    void largeBodiesArriveWhole(Client client) throws InterruptedException {
        String large = String.join(
                ",", IntStream.range(0, 400_000).mapToObj(Integer::toString).toList());
        acme.handleWith(exchange ->
                TravelSupplier.respond(exchange, 200, acme.received.getLast().getBytes(UTF_8)));

        assertThat(sender(client, CONFIG).post(alps(1), large).body().equals(large))
                .isTrue();
    }

    @Test
    void requestWithoutASelectorGoesToTheCallersTargetAndHasNoRow() {
        callers.add(HttpCaller.of(Caller.of(List.of(acme.instance()), CallTarget.named("acme"), CONFIG)));
        List<ResponseEntity<String>> responses = List.of(
                restClient(callers.getLast()).get().uri(QUOTE).retrieve().toEntity(String.class),
                webClient(callers.getLast())
                        .get()
                        .uri(QUOTE)
                        .retrieve()
                        .toEntity(String.class)
                        .blockOptional()
                        .orElseThrow());

        assertThat(responses).allSatisfy(response -> {
            assertThat(response.getBody()).isEqualTo("acme");
            assertThat(response.getHeaders().getFirst(ProviderRow.HEADER)).isNull();
            assertThat(TagbahnCalls.rowOf(response.getHeaders())).isEmpty();
        });
    }

    @Test
    void badSelectorsAreRefusedAndReachNoSupplier() throws InterruptedException {
        HttpCaller caller = caller(CONFIG);
        Consumer<Object> blocking = selector -> restClient(caller)
                .get()
                .uri(QUOTE)
                .attribute(TagbahnCalls.SELECTOR, selector)
                .retrieve()
                .toBodilessEntity();
        Consumer<Object> reactive = selector -> webClient(caller)
                .get()
                .uri(QUOTE)
                .attribute(TagbahnCalls.SELECTOR, selector)
                .retrieve()
                .toBodilessEntity()
                .block();

        assertThatThrownBy(() -> blocking.accept(best))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining("party");
        assertFailsWith(InvalidArgument.class, () -> reactive.accept(best));
        for (Consumer<Object> client : List.of(blocking, reactive)) {
            assertThatThrownBy(() -> client.accept("best.rq")).hasMessageContaining("must be a SparqlSelector");
            assertFailsWith(NoHosts.class, () -> client.accept(alps(501)));
        }
        assertThat(acme.received).isEmpty();
    }

    @Test
    void restTemplateCanBeWrappedToTakeAttributes() throws InterruptedException {
        RestTemplate template = new RestTemplate(TagbahnRequestFactory.of(caller(CONFIG)));

        assertThat(RestClient.create(template)
                        .get()
                        .uri(QUOTE)
                        .attribute(TagbahnCalls.SELECTOR, alps(1))
                        .retrieve()
                        .body(String.class))
                .isEqualTo("acme");
    }

    @Test
    void headersCookiesAndTheQueryPassThrough() throws InterruptedException {
        CompletableFuture<Headers> headers = new CompletableFuture<>();
        acme.handleWith(exchange -> {
            headers.complete(exchange.getRequestHeaders());
            exchange.getResponseHeaders().put("Set-Cookie", List.of("malformed", "session=7; Path=/"));
            TravelSupplier.respond(
                    exchange, 200, exchange.getRequestURI().toString().getBytes(UTF_8));
        });

        String echo = webClient(caller(CONFIG))
                .get()
                .uri("http://suppliers/quote?note={note}", "a&b")
                .attribute(TagbahnCalls.SELECTOR, alps(1))
                .header("Authorization", "Bearer 1")
                .header("Connection", "keep-alive")
                .cookie("basket", "2")
                .exchangeToMono(response -> response.bodyToMono(String.class)
                        .map(uri -> uri + " " + response.cookies().get("session")))
                .block(PATIENT);

        assertThat(echo).isEqualTo("/quote?note=a%26b [session=7; Path=/]");
        assertThat(headers.join().get("Authorization")).containsExactly("Bearer 1");
        assertThat(headers.join().get("Cookie")).containsExactly("basket=2");
    }

    private static void startStream(HttpExchange exchange, String type) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(200, 0);
        sendEvent(exchange);
    }

    private static void sendEvent(HttpExchange exchange) throws IOException {
        exchange.getResponseBody().write("data:price\n\n".getBytes(UTF_8));
        exchange.getResponseBody().flush();
    }

    @Test
    void eventsArriveBeforeTheirStreamEndsAndLeavingClosesTheConnection() throws InterruptedException {
        List<HttpExchange> streams = new CopyOnWriteArrayList<>();
        acme.handleWith(exchange -> {
            streams.add(exchange);
            startStream(exchange, "text/event-stream");
        });
        HttpCaller caller = caller(CONFIG);

        Flux<String> events = webClient(caller)
                .get()
                .uri(QUOTE)
                .attribute(TagbahnCalls.SELECTOR, alps(1))
                .retrieve()
                .bodyToFlux(String.class);
        assertThat(events.blockFirst(PATIENT)).isEqualTo("price");
        byte[] start = restClient(caller)
                .get()
                .uri(QUOTE)
                .attribute(TagbahnCalls.SELECTOR, alps(1))
                .exchange((_, response) -> response.getBody().readNBytes(10));
        assertThat(start).asString(UTF_8).isEqualTo("data:price");

        assertThat(streams).hasSize(2).allSatisfy(ValuesAndRowsTest::awaitClosed);
    }

    private static void awaitClosed(HttpExchange exchange) {
        await().untilAsserted(
                        () -> assertThatThrownBy(() -> sendEvent(exchange)).isInstanceOf(IOException.class));
    }

    @Test
    void cancellationAbandonsTheCall() throws InterruptedException {
        CompletableFuture<HttpExchange> held = new CompletableFuture<>();
        acme.handleWith(exchange -> {
            startStream(exchange, "text/plain");
            held.complete(exchange);
        });
        Disposable call = webClient(caller(CONFIG))
                .get()
                .uri(QUOTE)
                .attribute(TagbahnCalls.SELECTOR, alps(1))
                .retrieve()
                .toBodilessEntity()
                .subscribe();
        await().until(held::isDone);

        call.dispose();

        awaitClosed(held.join());
    }

    @Test
    void applicationOfTheGuideQuotesListsAndBooks() {
        try (ConfigurableApplicationContext application = Shop.run(
                Application.class, WebApplicationType.NONE, cluster.addresses(), "none", "--tagbahn.read-timeout=1m")) {
            TravelAgency agency = application.getBean(TravelAgency.class);
            assertThat(agency.quote("alps", 2)).isEqualTo("acme from Acme, fee 4.5");
            assertThat(agency.rowWithWebClient(alps(2)).block(PATIENT)).containsEntry("fee", "4.5");
            assertThat(TagbahnCalls.rowOf(agency.quoteWithRestTemplate(alps(2)).getHeaders()))
                    .containsEntry("fee", "4.5");
            assertThat(TagbahnCalls.rowOf(agency.quoteWithInterface(alps(2)).getHeaders()))
                    .containsEntry("fee", "4.5");

            assertThat(agency.offers("alps", 2))
                    .containsExactly(
                            Map.of("provider", TRAVEL + "acme", "name", "Acme", "fee", "4.5"),
                            Map.of("provider", TRAVEL + "zoe", "name", ODD_NAME, "fee", "6"));

            assertThat(agency.book("alps", 2, TRAVEL + "zoe", "two beds").getBody())
                    .isEqualTo("zoe");
            zoe.kill();
            assertFailsWith(NotSent.class, () -> agency.book("alps", 2, TRAVEL + "zoe", "three beds"));
            assertThat(acme.received).doesNotContain("two beds", "three beds");
        }
    }

    @Test
    void bookingOfTheGuideReachesOnlyTheVersionThatMadeTheOffer() throws Exception {
        String facts = ":name 'Twin' ; :partyMax 500 ; :offers [ :region :%s ; :fee %d ]";
        TravelSupplier offered = supply("twin", facts.formatted("coast", 4));
        supply("twin", facts.formatted("coast", 6));
        supply("twin", facts.formatted("desert", 1));
        SparqlSelector anywhere =
                SparqlSelector.parse(TravelAgency.query("all.rq").text().replace("?region", "[]"));
        await().until(() -> copy.select(anywhere.with("party", 2)).matches().stream()
                        .filter(match -> match.row().texts().containsValue("Twin"))
                        .count()
                == 3);
        TravelAgency agency = new TravelAgency(copy, caller(CONFIG));

        for (int i = 0; i < 20; i++) {
            agency.book("coast", 2, TRAVEL + "twin", "booking " + i);
        }

        assertThat(offered.received).hasSize(20);
    }

    /** An empty line in a block separates two excerpts. */
    @Test
    void codeOfTheGuideIsFromTheApplication() throws IOException {
        Path root = Path.of("..", "..");
        StringBuilder sources = new StringBuilder();
        for (String file : List.of(
                "java/io/tagbahn/spring/TravelAgency.java",
                "java/io/tagbahn/spring/HttpServicesOnBoot4Test.java",
                "resources/travel/best.rq")) {
            sources.append(Files.readString(
                    root.resolve("clients/spring-cloud/src/test").resolve(file)));
        }
        List<String> excerpts = Pattern.compile("(?s)```(?:java|sparql)\n(.*?)```")
                .matcher(Files.readString(root.resolve("docs/guides/spring-selection.md")))
                .results()
                .flatMap(block -> Stream.of(block.group(1).split("\n\n", -1)))
                .map(excerpt -> excerpt.replaceAll("\\s", ""))
                .toList();

        assertThat(sources.toString().replaceAll("\\s", "")).contains(excerpts);
    }
}
