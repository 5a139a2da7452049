// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TestProviders;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Each of Spring's clients and gateways, against each fault of a provider that stays registered. Also compiled for Spring Boot 4. */
@Tag("extended")
@SuppressWarnings("EnumOrdinal") // any distinct numbers will do
class ClientFaultsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final String LOST = "lost";

    /** Each fault has a provider, whose fee is the fault's ordinal. */
    enum Fault {
        SLOW,
        CRASH,
        UNAVAILABLE,
        HANG
    }

    enum Client {
        REST_CLIENT,
        REST_TEMPLATE,
        WEB_CLIENT,
        WEB_CLIENT_WITH_FILTER,
        MVC_GATEWAY,
        WEBFLUX_GATEWAY
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Clients {
        /** The MVC gateway uses it too. */
        @Bean
        ClientHttpRequestFactory requests() {
            JdkClientHttpRequestFactory factory = new JdkClientHttpRequestFactory(http);
            factory.setReadTimeout(TIMEOUT);
            return factory;
        }

        @Bean
        @LoadBalanced
        RestTemplate template(ClientHttpRequestFactory requests) {
            return new RestTemplate(requests);
        }

        @Bean
        @LoadBalanced
        WebClient.Builder reactive() {
            return WebClient.builder();
        }
    }

    private static final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ExecutorService threads = Executors.newCachedThreadPool();
    private static final List<HttpServer> servers = new ArrayList<>();
    private static RegistryCluster cluster;
    private static RegistryClient registry;
    private static ConfigurableApplicationContext mvc;
    private static ConfigurableApplicationContext webFlux;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = RegistryCluster.start(folder, 1);
        registry = TestClients.connect(cluster.addresses());
        TestProviders.register(registry, "backup", "100", serve(200, "backup", Duration.ZERO));
        Path query = Files.writeString(
                folder.resolve("q.rq"),
                "SELECT ?provider { ?provider <urn:shop:fee> ?fee FILTER (?fee IN (?best, 100)) } ORDER BY ?fee LIMIT 1");
        List<String> settings = new ArrayList<>(List.of(
                "--tagbahn.registration.enabled=false",
                "--tagbahn.read-timeout=1m",
                "--tagbahn.locality.zone=near",
                "--spring.cloud.loadbalancer.clients.zoned.configurations=zone-preference"));
        for (Fault fault : Fault.values()) {
            int port = switch (fault) {
                case SLOW -> serve(200, "best", Duration.ofMillis(1_200));
                case CRASH -> FreePorts.next();
                case UNAVAILABLE -> serve(503, LOST, Duration.ZERO);
                case HANG -> serve(200, LOST, Duration.ofHours(1));
            };
            TestProviders.register(registry, "best" + fault.ordinal(), String.valueOf(fault.ordinal()), port);
            for (Client client : Client.values()) {
                String selection = "--tagbahn.discovery.selections." + idOf(client, fault);
                settings.addAll(List.of(selection + ".sparql=" + query, selection + ".bind.best=" + fault.ordinal()));
            }
            settings.addAll(route("webmvc", fault.ordinal(), idOf(Client.MVC_GATEWAY, fault)));
            settings.addAll(route("webflux", fault.ordinal(), idOf(Client.WEBFLUX_GATEWAY, fault)));
        }
        settings.addAll(route("webmvc", Fault.values().length, "backup"));
        settings.addAll(route("webflux", Fault.values().length, "backup"));
        // Spring Boot would prefer Tomcat, which does not notice that a client has left.
        Stream<String> netty = Stream.of("web.embedded.netty", "reactor.netty")
                .map(place -> "org.springframework.boot." + place + ".NettyReactiveWebServerFactory")
                .filter(name -> ClassUtils.isPresent(name, null))
                .map(name -> "--spring.main.sources=" + name);
        webFlux = Shop.gateway(
                cluster.addresses(), Stream.concat(settings.stream(), netty).toArray(String[]::new));
        settings.addAll(List.of(Shop.MVC_GATEWAY, "--spring.cloud.gateway.mvc.enabled=true"));
        mvc = Shop.run(
                Clients.class,
                WebApplicationType.SERVLET,
                cluster.addresses(),
                "none",
                settings.toArray(String[]::new));
        // Loading classes and creating the load balancers must not use up the timeouts.
        for (Client client : Client.values()) {
            await().until(() -> answer(client, "backup").equals("backup"));
            for (Fault fault : Fault.values()) {
                applicationOf(client).getBean(LoadBalancerClientFactory.class).getInstance(idOf(client, fault));
            }
        }
    }

    @AfterAll
    static void stop() {
        servers.forEach(server -> server.stop(0));
        mvc.close();
        webFlux.close();
        threads.shutdownNow();
        registry.close();
        cluster.close();
    }

    private static String idOf(Client client, Fault fault) {
        return "client" + client.ordinal() + "-fault" + fault.ordinal();
    }

    private static List<String> route(String gateway, int index, String id) {
        String route = "--spring.cloud.gateway.server." + gateway + ".routes[" + index + "]";
        return List.of(route + ".id=" + id, route + ".uri=lb://" + id, route + ".predicates[0]=Path=/" + id);
    }

    private static int serve(int status, String body, Duration delay) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, threads)
                        .execute(() -> {
                            try (exchange) {
                                exchange.sendResponseHeaders(status, body.length());
                                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        }));
        server.start();
        servers.add(server);
        return server.getAddress().getPort();
    }

    private static ConfigurableApplicationContext applicationOf(Client client) {
        return client == Client.REST_CLIENT || client == Client.WEBFLUX_GATEWAY ? webFlux : mvc;
    }

    private static String answer(Client client, String id) {
        String url = "http://" + id + "/charge";
        try {
            return String.valueOf(
                    switch (client) {
                        case REST_CLIENT ->
                            webFlux.getBean(RestClient.Builder.class)
                                    .clone()
                                    .requestFactory(mvc.getBean(ClientHttpRequestFactory.class))
                                    .build()
                                    .post()
                                    .uri(url)
                                    .retrieve()
                                    .body(String.class);
                        case REST_TEMPLATE -> mvc.getBean(RestTemplate.class).postForObject(url, null, String.class);
                        case WEB_CLIENT -> post(mvc.getBean(WebClient.Builder.class), url);
                        case WEB_CLIENT_WITH_FILTER ->
                            post(
                                    WebClient.builder()
                                            .filter(mvc.getBean(ReactorLoadBalancerExchangeFilterFunction.class)),
                                    url);
                        case MVC_GATEWAY -> postToGateway(mvc, id, PATIENCE);
                        case WEBFLUX_GATEWAY -> postToGateway(webFlux, id, TIMEOUT);
                    });
        } catch (RuntimeException e) {
            return LOST;
        }
    }

    private static String post(WebClient.Builder client, String url) {
        return client.build()
                .post()
                .uri(url)
                .retrieve()
                .bodyToMono(String.class)
                .timeout(TIMEOUT)
                .blockOptional()
                .orElseThrow();
    }

    private static String postToGateway(ConfigurableApplicationContext gateway, String id, Duration patience) {
        URI uri = URI.create(
                "http://127.0.0.1:" + gateway.getEnvironment().getRequiredProperty("local.server.port") + "/" + id);
        HttpResponse<String> response = http.sendAsync(
                        HttpRequest.newBuilder(uri)
                                .timeout(patience)
                                .POST(BodyPublishers.noBody())
                                .build(),
                        BodyHandlers.ofString())
                .join();
        return response.statusCode() == 200 ? response.body() : LOST;
    }

    private static <T> List<T> inParallel(int count, IntFunction<T> work) {
        return IntStream.range(0, count)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> work.apply(i), threads))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    /** Sends five requests at once, which open a breaker. Returns how many of the next ones miss the right provider, up to three. */
    private static long missesAfterFiveRequests(Client client, Fault fault) {
        String id = idOf(client, fault);
        inParallel(5, i -> answer(client, id));
        return Stream.generate(() -> answer(client, id))
                .limit(fault == Fault.SLOW ? 1 : 15)
                .filter(answer -> !answer.equals(fault == Fault.SLOW ? "best" : "backup"))
                .limit(3)
                .count();
    }

    /** One request may be a probe, and one may overtake the news that the others were abandoned. */
    @ParameterizedTest
    @CsvSource({"CRASH, 0", "UNAVAILABLE, 1", "HANG, 2", "SLOW, 0"})
    void requestsReachTheBestProviderThatWorks(Fault fault, int missesMax) {
        List<Client> clients = List.of(Client.values());

        assertThat(inParallel(clients.size(), i -> missesAfterFiveRequests(clients.get(i), fault)))
                .as("misses of %s", clients)
                .allMatch(misses -> misses <= missesMax);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "zoned"})
    void anyServiceLosesOneRequestForEachUnreachableHost(String service) throws IOException {
        int closedPort = FreePorts.next();
        Map.of(closedPort, "near", FreePorts.next(), "near", serve(200, "far", Duration.ZERO), "far")
                .forEach((port, zone) -> registry.register(
                        Instance.of(new ServiceName(service), HostPort.parse("127.0.0.1:" + port))
                                .withLocality(new Locality(Optional.empty(), Optional.of(zone), Optional.empty())),
                        List.of()));

        assertThat(Stream.generate(() -> answer(Client.REST_CLIENT, service))
                        .limit(20)
                        .filter(LOST::equals))
                .hasSize(2);
    }
}
