// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.spring.TravelAgency.TRAVEL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.ResponseCookie;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;

/**
 * What applications add to Spring's clients, and expect of them. The caller's own values select acme and those of the requests select zoe, so
 * a request that loses its selector reaches the wrong supplier. Runs on both Spring Boot 3 and 4.
 */
class ClientFeaturesTest {

    private static final Duration PATIENT = Duration.ofSeconds(30);
    private static final String QUOTE = "http://suppliers/quote";

    private static RegistryCluster cluster;
    private static RegistryClient registry;
    private static SemanticCopy copy;
    private static TravelSupplier acme;
    private static TravelSupplier zoe;
    private static SparqlSelector couple;
    private static SparqlSelector crowd;

    private HttpCaller caller;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = RegistryCluster.start(folder, 1, Map.of("lease.min", "10m", "lease.default", "10m"));
        registry = TestClients.connect(cluster.addresses());
        acme = new TravelSupplier(registry, "acme", ":name 'A' ; :partyMax 5 ; :offers [ :region :alps ; :fee 4 ]");
        zoe = new TravelSupplier(registry, "zoe", ":name 'Z' ; :partyMax 50 ; :offers [ :region :alps ; :fee 6 ]");
        copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
        SparqlSelector alps = TravelAgency.query("best.rq").with("region", new Iri(TRAVEL + "alps"));
        couple = alps.with("party", 2);
        crowd = alps.with("party", 20);
    }

    @AfterAll
    static void stop() {
        acme.kill();
        zoe.kill();
        copy.close();
        registry.close();
        cluster.close();
    }

    @BeforeEach
    void createCaller() throws InterruptedException {
        caller = HttpCaller.of(Caller.of(copy, couple, CallerConfig.defaults().withTimeout(PATIENT)));
        assertThat(caller.awaitReady(PATIENT)).isTrue();
    }

    @AfterEach
    void reset() throws IOException {
        caller.close();
        acme.recover();
        zoe.recover();
    }

    private RestClient.Builder restClient() {
        return RestClient.builder().requestFactory(TagbahnRequestFactory.of(caller));
    }

    private WebClient.Builder webClient() {
        return WebClient.builder().clientConnector(TagbahnConnector.of(caller));
    }

    private static ResponseEntity<String> get(RestClient.Builder client, String uri) {
        return client.build()
                .get()
                .uri(uri)
                .attribute(TagbahnCalls.SELECTOR, crowd)
                .retrieve()
                .toEntity(String.class);
    }

    private static ResponseEntity<String> get(WebClient.Builder client, String uri) {
        return request(client, uri)
                .retrieve()
                .toEntity(String.class)
                .blockOptional(PATIENT)
                .orElseThrow();
    }

    private static WebClient.RequestHeadersSpec<?> request(WebClient.Builder client, String uri) {
        return client.codecs(all -> all.defaultCodecs().maxInMemorySize(-1))
                .build()
                .get()
                .uri(uri)
                .attribute(TagbahnCalls.SELECTOR, crowd);
    }

    private List<Function<String, ResponseEntity<String>>> bothClients() {
        return List.of(uri -> get(restClient(), uri), uri -> get(webClient(), uri));
    }

    private static void echo(Function<HttpExchange, Object> part) {
        zoe.handleWith(exchange -> TravelSupplier.respond(
                exchange, 200, String.valueOf(part.apply(exchange)).getBytes(UTF_8)));
    }

    @Test
    void interceptorsAndFiltersThatAreAddedLaterRun() {
        echo(exchange -> exchange.getRequestHeaders().get("Idempotency-Key"));
        RestClient.Builder blocking = restClient().build().mutate().requestInterceptor((request, body, next) -> {
            request.getHeaders().add("Idempotency-Key", "7");
            return next.execute(request, body);
        });
        WebClient.Builder reactive = webClient()
                .build()
                .mutate()
                .filter((request, next) -> next.exchange(ClientRequest.from(request)
                        .header("Idempotency-Key", "8")
                        .build()));

        assertThat(List.of(get(blocking, QUOTE), get(reactive, QUOTE)))
                .map(ResponseEntity::getBody)
                .containsExactly("[7]", "[8]");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 1_500_000})
    void interceptorReadsTheBodyOfABufferingFactoryAndLeavesItToTheApplication(int length) {
        String text = "x".repeat(length);
        echo(_ -> text);
        List<Integer> logged = new CopyOnWriteArrayList<>();
        RestClient.Builder client = restClient()
                .requestFactory(TagbahnRequestFactory.of(caller).buffering())
                .requestInterceptors(all -> all.addFirst((request, body, next) -> {
                    ClientHttpResponse response = next.execute(request, body);
                    logged.add(response.getBody().readAllBytes().length);
                    return response;
                }));

        assertThat(text.equals(get(client, QUOTE).getBody())).isTrue();
        assertThat(logged).containsExactly(length);
    }

    @ParameterizedTest(name = "with an interceptor: {0}")
    @ValueSource(booleans = {false, true})
    void factoryThatDropsTheSelectorIsRefusedAndReachesNoSupplier(boolean isIntercepted) {
        RestClient.Builder client =
                restClient().requestFactory(new BufferingClientHttpRequestFactory(TagbahnRequestFactory.of(caller)));
        if (isIntercepted) {
            client.requestInterceptor((request, body, next) -> next.execute(request, body));
        }

        assertThatThrownBy(() -> get(client, QUOTE)).hasMessageContaining("TagbahnRequestFactory.buffering()");
        assertThat(acme.received).isEmpty();
        assertThat(zoe.received).isEmpty();
    }

    @Test
    void templateWithoutAttributesIsNotRefused() {
        RestTemplate template = new RestTemplate(TagbahnRequestFactory.of(caller));
        assertThat(template.getForObject(QUOTE, String.class)).isEqualTo("acme");

        template.setInterceptors(List.of((request, body, next) -> next.execute(request, body)));
        assertThat(template.getForObject(QUOTE, String.class)).isEqualTo("acme");
    }

    @Test
    void observationsSeeTheStatusAndTheirHeadersAreSent() {
        echo(exchange -> exchange.getRequestHeaders().get("Trace"));
        List<String> outcomes = new CopyOnWriteArrayList<>();
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStart(Observation.Context context) {
                propagate((SenderContext<?>) context);
            }

            @Override
            public void onStop(Observation.Context context) {
                outcomes.add(Objects.requireNonNull(context.getLowCardinalityKeyValue("outcome"))
                        .getValue());
            }
        });

        assertThat(List.of(
                        get(restClient().observationRegistry(observations), QUOTE),
                        get(webClient().observationRegistry(observations), QUOTE)))
                .map(ResponseEntity::getBody)
                .containsOnly("[1]");
        await().until(() -> outcomes.size() == 2);
        assertThat(outcomes).containsOnly("SUCCESS");
    }

    private static <C> void propagate(SenderContext<C> context) {
        context.getSetter().set(context.getCarrier(), "Trace", "1");
    }

    @Test
    void requestThatAnInterceptorRepeatsWithANewTokenIsSelectedAgain() {
        zoe.handleWith(
                exchange -> zoe.respond(exchange, exchange.getRequestHeaders().containsKey("Token") ? 200 : 401));
        ClientHttpRequestInterceptor renewal = (request, body, next) -> {
            next.execute(request, body).close();
            request.getHeaders().set("Token", "new");
            return next.execute(request, body);
        };
        RestClient.Builder client = restClient().requestInterceptors(all -> all.addFirst(renewal));

        assertThat(get(client, "http://" + acme.instance().address() + "/quote").getBody())
                .isEqualTo("zoe");
        assertThat(acme.received).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"lb://suppliers/quote", "http://hotel_suppliers/quote", "//suppliers/quote", "/quote", "quote"})
    void uriNeedsNoUsableHost(String uri) {
        echo(HttpExchange::getRequestURI);

        assertThat(bothClients())
                .map(client -> client.apply(uri + "?to=a&n=1").getBody())
                .containsOnly("/quote?to=a&n=1");
    }

    @Test
    void mistypedSchemeIsNotSentInPlainText() {
        assertThat(bothClients())
                .allSatisfy(client -> assertThatThrownBy(() -> client.apply("htps://suppliers/quote"))
                        .hasMessageContaining("https:// or lb://, not htps:"));
        assertThat(zoe.received).isEmpty();
    }

    private static OutputStream startCompressed(HttpExchange exchange, String coding) throws IOException {
        exchange.getResponseHeaders().set("Content-Encoding", coding);
        exchange.sendResponseHeaders(200, 0);
        return coding.equals("deflate")
                ? new DeflaterOutputStream(exchange.getResponseBody(), /* syncFlush= */ true)
                : new GZIPOutputStream(exchange.getResponseBody(), /* syncFlush= */ true);
    }

    /** The longest body is streamed. */
    @ParameterizedTest
    @CsvSource({"gzip, 10", "deflate, 10", "GZIP, 2000000"})
    void compressedBodyIsDecompressed(String coding, int length) {
        StringBuilder text = new StringBuilder();
        new Random(1).ints(length, '!', '~').forEach(text::appendCodePoint);
        zoe.handleWith(exchange -> {
            try (OutputStream body = startCompressed(exchange, coding)) {
                body.write(text.toString().getBytes(UTF_8));
            }
        });

        assertThat(bothClients()).map(client -> client.apply(QUOTE)).allSatisfy(response -> {
            assertThat(text.toString().equals(response.getBody())).isTrue();
            assertThat(response.getHeaders().getFirst("Content-Encoding")).isNull();
        });
    }

    @Test
    void codingWithoutABodyIsNoError() {
        zoe.handleWith(exchange -> {
            exchange.getResponseHeaders().set("Content-Encoding", "gzip");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });

        assertThat(bothClients()).map(client -> client.apply(QUOTE).getBody()).containsOnlyNulls();
    }

    @Test
    void compressedEventsArriveAtOnceAndLeavingDropsNoError() {
        CompletableFuture<OutputStream> stream = new CompletableFuture<>();
        zoe.handleWith(exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
            stream.complete(startCompressed(exchange, "gzip"));
            sendEvent(stream.join());
        });
        List<Throwable> dropped = new CopyOnWriteArrayList<>();
        Hooks.onErrorDropped(dropped::add);
        try {
            assertThat(request(webClient(), QUOTE)
                            .retrieve()
                            .bodyToFlux(String.class)
                            .blockFirst(PATIENT))
                    .isEqualTo("price");
            await().untilAsserted(() ->
                    assertThatThrownBy(() -> sendEvent(stream.join())).isInstanceOf(IOException.class));
        } finally {
            Hooks.resetOnErrorDropped();
        }
        assertThat(dropped).isEmpty();
    }

    private static void sendEvent(OutputStream stream) throws IOException {
        stream.write("data:price\n\n".getBytes(UTF_8));
        stream.flush();
    }

    @Test
    void cookieKeepsAllItsAttributes() {
        zoe.handleWith(exchange -> {
            exchange.getResponseHeaders().set("Set-Cookie", "id=7; Secure; samesite=Strict; Partitioned; Path=/");
            zoe.respond(exchange, 200);
        });

        ResponseCookie cookie = request(webClient(), QUOTE)
                .exchangeToMono(response -> Mono.justOrEmpty(response.cookies().getFirst("id")))
                .block(PATIENT);

        assertThat(cookie).hasToString("id=7; Path=/; Secure; Partitioned; SameSite=Strict");
    }

    @Test
    void webClientFailsOverWhileTheCommonPoolIsBlocked() throws InterruptedException {
        AtomicInteger requests = new AtomicInteger();
        HttpHandler dropsTheFirst = exchange -> {
            if (requests.incrementAndGet() == 1) {
                exchange.close();
            } else {
                TravelSupplier.respond(exchange, 200, "stored".getBytes(UTF_8));
            }
        };
        acme.handleWith(dropsTheFirst);
        zoe.handleWith(dropsTheFirst);
        SparqlSelector anyone = SparqlSelector.parse("SELECT ?provider { ?provider <" + TRAVEL + "name> [] }");
        Mono<String> call = webClient()
                .build()
                .put()
                .uri(QUOTE)
                .attribute(TagbahnCalls.SELECTOR, anyone)
                .retrieve()
                .bodyToMono(String.class);
        int workers = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch blocked = new CountDownLatch(workers);
        Semaphore released = new Semaphore(0);
        try {
            for (int i = 0; i < workers; i++) {
                ForkJoinPool.commonPool().execute(() -> {
                    blocked.countDown();
                    released.acquireUninterruptibly();
                });
            }
            blocked.await();

            assertThat(call.block(PATIENT)).isEqualTo("stored");
        } finally {
            released.release(workers);
        }
    }
}
