// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.tagbahn.router.Router;
import io.tagbahn.semantics.Description;
import io.tagbahn.testsupport.FreePorts;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Routes with values and rows, as caches and browsers use them. The tests of caching need nginx. */
@Tag("extended")
final class WebClientsTest {

    private static final String SHOP = "https://shop.example";
    private static final String ROUTES = """
            routes:
              - {match: {prefix: /quote}, to: {sparql: best.rq, bind: {kind: ":carrier"}, from-request: {zone: ":", kg: number}}, rows: header}
              - {match: {prefix: /echo}, to: {sparql: echo.rq, from-request: {first: string, second: string}}, rows: header}
              - {match: {prefix: /list}, to: {sparql: list.rq, from-request: {note: string}}, rows: body}
            """;

    @TempDir
    private Path folder;

    private ProxyFixture fixture;
    private Router router;
    private @Nullable Process nginx;

    @BeforeEach
    void start() throws IOException {
        fixture = new ProxyFixture(folder);
        query("best.rq", "?provider { ?provider a ?kind ; :zone ?zone ; :upTo ?max FILTER (?kg <= ?max) } LIMIT 1");
        query("echo.rq", "?provider ?first ?second { ?provider :zone :eu FILTER (?first != ?second) }");
        query("list.rq", "?provider ?note { ?provider :upTo [] FILTER (?note != '') }");
        provide("acme", "a :carrier ; :zone :eu ; :upTo 30", request -> serve("acme", request));
        provide("globex", "a :carrier ; :zone :us ; :upTo 30", request -> serve("globex", request));
        provide("depot", "a :warehouse ; :zone :asia ; :upTo 30", ProxyFixture.saying("depot"));
        router = fixture.router(ROUTES);
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (nginx != null) {
            nginx.destroyForcibly().waitFor();
        }
        fixture.close();
    }

    private void query(String file, String selection) throws IOException {
        Files.writeString(folder.resolve(file), "PREFIX : <urn:shop:> SELECT " + selection);
    }

    private void provide(String name, String facts, Handler<HttpServerRequest> handler) {
        String turtle = "PREFIX : <urn:shop:> :%s %s .".formatted(name, facts);
        fixture.registry.register(
                ProxyFixture.instance(name, fixture.serve(handler)),
                Description.read("facts.ttl", turtle.getBytes(UTF_8)).tags());
    }

    /** Lets caches store its responses, and lets only the shop's pages send it JSON. */
    private static void serve(String name, HttpServerRequest request) {
        if (request.method().equals(HttpMethod.OPTIONS)
                && !"content-type".equals(request.getHeader("Access-Control-Request-Headers"))) {
            request.response().setStatusCode(403).end();
            return;
        }
        if (SHOP.equals(request.getHeader("Origin"))) {
            request.response()
                    .putHeader("Access-Control-Allow-Origin", SHOP)
                    .putHeader("Access-Control-Allow-Headers", "Content-Type");
        }
        request.params()
                .getAll("vary")
                .forEach(field -> request.response().headers().add("Vary", field));
        request.response()
                .putHeader("Cache-Control", "max-age=600")
                .end(name + " for " + Objects.requireNonNullElse(request.getHeader("Customer"), "anyone"));
    }

    private InetSocketAddress startCache() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        Path home = Files.createDirectory(folder.resolve("nginx"));
        Files.writeString(home.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; events {}
                http {
                  access_log off; client_body_temp_path temp; proxy_temp_path temp;
                  fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
                  proxy_cache_path cache keys_zone=shop:1m;
                  server {
                    listen 127.0.0.1:%d;
                    location / {
                      proxy_pass http://127.0.0.1:%d; proxy_cache shop; proxy_cache_valid any 10m;
                      add_header Cache $upstream_cache_status;
                    }
                  }
                }
                """.formatted(
                        address.getPort(), router.address("http").getPort()));
        String program = Files.isExecutable(Path.of("/usr/sbin/nginx")) ? "/usr/sbin/nginx" : "nginx";
        nginx = new ProcessBuilder(program, "-e", "stderr", "-p", home.toString(), "-c", "nginx.conf")
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile())
                .start();
        await().ignoreExceptions().until(() -> get(address, "/ready").statusCode() == 404);
        return address;
    }

    private HttpResponse<String> get(InetSocketAddress address, String target, String... headers) {
        HttpRequest.Builder request = ProxyFixture.request(address, target);
        return fixture.sendAsync(headers.length == 0 ? request : request.headers(headers))
                .join();
    }

    private HttpResponse<String> get(String target, String... headers) {
        return get(router.address("http"), target, headers);
    }

    private static String header(HttpResponse<String> response, String name) {
        return String.join(" and ", response.headers().allValues(name));
    }

    @Test
    void cacheKeepsCustomersAndValuesApart() throws IOException {
        InetSocketAddress cache = startCache();
        for (String vary : List.of("vary=Customer", "vary=Customer&vary=Accept", "vary=*")) {
            for (String status : List.of("MISS", vary.endsWith("*") ? "MISS" : "HIT")) {
                for (String customer : List.of("ann", "bob")) {
                    for (String zone : List.of("eu", "us")) {
                        HttpResponse<String> response = get(
                                cache, "/quote?kg=1&" + vary, "Customer", customer, "Tagbahn-Values", "zone=" + zone);

                        assertThat(response.body())
                                .isEqualTo((zone.equals("eu") ? "acme" : "globex") + " for " + customer);
                        assertThat(header(response, "Cache")).as(vary).isEqualTo(status);
                    }
                }
            }
        }
    }

    @Test
    void cacheDoesNotServeARefusalForOtherValues() throws IOException {
        InetSocketAddress cache = startCache();

        assertThat(get(cache, "/quote?kg=1").statusCode()).isEqualTo(400);
        assertThat(get(cache, "/quote?kg=1", "Tagbahn-Values", "zone=mars").statusCode())
                .isEqualTo(503);
        assertThat(get(cache, "/quote?kg=1", "Tagbahn-Values", "zone=eu").body())
                .isEqualTo("acme for anyone");
    }

    @Test
    void cacheKeepsTheTargetsThatHeadersNameApart() throws IOException {
        InetSocketAddress cache = startCache();

        for (String service : List.of("acme", "globex", "acme")) {
            assertThat(get(cache, "/terms", "Tagbahn-Service", service).body()).isEqualTo(service + " for anyone");
        }
        assertThat(get(cache, "/ready", "Tagbahn-Service", "acme").statusCode()).isEqualTo(200);
    }

    @Test
    void linesOfValuesMayBeJoinedWithCommas() {
        for (String values : List.of("first=a, second=b", "first=a,second=b", "first=a, unused=1, second=b")) {
            assertThat(header(get("/echo", "Tagbahn-Values", values), "Tagbahn-Row"))
                    .as(values)
                    .endsWith("&first=a&second=b");
        }
        assertThat(header(get("/echo", "Tagbahn-Values", "first=a, b&second=c,d=e"), "Tagbahn-Row"))
                .endsWith("&first=a%2C%20b&second=c%2Cd%3De");
        assertThat(header(get("/echo?first=a,second=b&second=c"), "Tagbahn-Row"))
                .endsWith("&first=a%2Csecond%3Db&second=c");
        assertThat(get("/echo?second=b", "Tagbahn-Values", "first=a, first=c").body())
                .contains("different values for 'first'");
    }

    private HttpResponse<String> preflight(String target, String origin) {
        return fixture.sendAsync(ProxyFixture.request(router.address("http"), target)
                        .method("OPTIONS", BodyPublishers.noBody())
                        .header("Origin", origin)
                        .header("Access-Control-Request-Method", "POST")
                        .header("Access-Control-Request-Headers", "content-type,tagbahn-values"))
                .join();
    }

    @Test
    void providerOfTheRouteAnswersAPreflightThatLacksTheValues() {
        for (int i = 0; i < 10; i++) {
            HttpResponse<String> granted = preflight(i % 2 == 0 ? "/quote" : "/quote?kg=1", SHOP);

            assertThat(granted.statusCode()).as(granted.body()).isEqualTo(200);
            assertThat(header(granted, "Access-Control-Allow-Origin")).isEqualTo(SHOP);
            assertThat(header(granted, "Access-Control-Allow-Headers")).isEqualTo("Content-Type, Tagbahn-Values");
            assertThat(header(granted, "Tagbahn-Row")).isEmpty();
        }
        assertThat(preflight("/quote?kg=1&zone=us", SHOP).body()).startsWith("globex");
        assertThat(header(get("/quote?kg=1&zone=us", "Origin", SHOP), "Access-Control-Expose-Headers"))
                .isEqualTo("Tagbahn-Row");
    }

    @Test
    void routerGrantsNoOriginItself() {
        HttpResponse<String> foreign = preflight("/quote", "https://other.example");
        HttpResponse<String> listing = preflight("/list", SHOP);

        assertThat(List.of(foreign.statusCode(), listing.statusCode())).containsExactly(200, 204);
        assertThat(List.of(foreign, listing))
                .allMatch(response ->
                        header(response, "Access-Control-Allow-Origin").isEmpty());
    }

    @Test
    void rowKeepsTheValueThatFitsOnceEncoded() {
        String letters = "a".repeat(400);

        HttpResponse<String> response =
                get("/echo?first=" + letters + "&second=" + URLEncoder.encode("東".repeat(350), UTF_8));

        assertThat(header(response, "Tagbahn-Row")).isEqualTo("provider=urn%3Ashop%3Aacme&first=" + letters);
    }

    /** Allocation shows which thread writes the JSON, however fast the machine is. */
    @Test
    void eventLoopsDoNotWriteLongLists() {
        for (int i = 0; i < 97; i++) {
            provide("locker" + i, "a :locker ; :upTo 5", ProxyFixture.saying("locker"));
        }
        String target = "/list?note=" + "n".repeat(3_000);
        await().until(() ->
                new JsonObject(get(target).body()).getJsonArray("rows").size() == 100);
        String list = get(target).body();
        int clients = 40;

        long before = bytesAllocatedByEventLoops();
        List<CompletableFuture<HttpResponse<String>>> responses = IntStream.range(0, clients)
                .mapToObj(_ -> fixture.sendAsync(ProxyFixture.request(router.address("http"), target)))
                .toList();

        assertThat(responses).allMatch(response -> response.join().body().equals(list));
        assertThat((bytesAllocatedByEventLoops() - before) / clients)
                .isPositive()
                .isLessThan(list.length());
    }

    private static long bytesAllocatedByEventLoops() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("vert.x-eventloop-"))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
                .sum();
    }
}
