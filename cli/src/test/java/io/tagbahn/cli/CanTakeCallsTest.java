// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.xbill.DNS.Record.newRecord;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.semantics.MatchQuery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Crosses the ways in which an instance cannot take calls with every interface and decision. Each way has a service and a concept of its own. */
@Tag("extended")
final class CanTakeCallsTest {

    enum Way {
        DRAINED("", "set-status draining", "is draining"),
        DISABLED("", "set-status out-of-service", "is out of service"),
        FAILING(" --check tcp --check-interval 500ms", "", "health check"),
        WEIGHTLESS(" --weight 0", "", "has weight 0"),
        REVERTED("", "set-weight 0", "has weight 0");

        private final String options;
        private final String command;
        private final String explanation;

        Way(String options, String command, String explanation) {
            this.options = options;
            this.command = command;
            this.explanation = explanation;
        }

        String service() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a text that has the ports of the instances that a caller gets. */
    private interface Interface {
        Object ask(String service) throws Exception;
    }

    @TempDir
    private static Path folder;

    private static TestingShop shop;
    private static RegistryClient client;
    private static SemanticCopy copy;
    private static String router;
    private static HttpServer healthy;

    /** Reserves a port at which nothing listens. */
    private static Socket dead;

    @BeforeAll
    static void start() throws IOException {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        dead = new Socket();
        dead.bind(anyPort);
        healthy = HttpServer.create(anyPort, 0);
        healthy.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(healthyPort().getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        healthy.start();
        shop = new TestingShop(
                folder,
                Map.of(
                        "access.anonymous",
                        "read",
                        "dns.listen",
                        "127.0.0.1:0",
                        "compat.consul",
                        "true",
                        "compat.eureka",
                        "true",
                        "compat.eureka-warm-up",
                        "0s"));
        shop.succeed("namespace create spare");
        shop.succeed("namespace create unsearched");
        shop.succeed("namespace set default --fallback spare");
        shop.put("shop", forEachService("""
                any-NAME: {services: [NAME-substitute]}
                pay-NAME: {is-a: any-NAME, services: [NAME]}
                narrow-NAME: {is-a: pay-NAME, services: [NAME-neighbour]}
                """));
        String routes = forEachService("""
                - {match: {prefix: /concept/NAME}, to: {concept: pay-NAME}}
                - {match: {prefix: /service/NAME}, to: {service: NAME}}
                """);
        router = shop.route(shop.root(), "routes:\n" + routes).http();
        client = shop.client(shop.root(), PATIENCE);
        copy = SemanticCopy.of(client);
    }

    @AfterAll
    static void stop() throws IOException {
        copy.close();
        shop.close();
        healthy.stop(0);
        dead.close();
    }

    private static String forEachService(String template) {
        return Stream.concat(Stream.of(Way.values()).map(Way::service), Stream.of("audit"))
                .map(service -> template.replace("NAME", service))
                .collect(Collectors.joining());
    }

    private static String healthyPort() {
        return Integer.toString(healthy.getAddress().getPort());
    }

    private static Map<String, Interface> byTag() {
        return Map.of(
                "lookup", service -> get("/v1/lookups?tag=" + service),
                "watch", service -> get("/v1/watch?tag=" + service));
    }

    private static Map<String, Interface> byName() {
        Map<String, Interface> all = new LinkedHashMap<>();
        Stream.of("/v1/services/%s/instances", "/v1/health/service/%s?passing", "/eureka/apps/%s")
                .forEach(path -> all.put(path, service -> get(path.formatted(service))));
        Stream.of("%s.service.tagbahn", "%s.service.consul")
                .forEach(name -> all.put(name, service -> dig(name.formatted(service))));
        all.put("discover", service -> run("discover --name " + service).out());
        all.put("router", service -> shop.get(router + "/service/" + service));
        return all;
    }

    private static Map<String, Interface> byConcept() {
        Map<String, Interface> all = new LinkedHashMap<>();
        Stream.of(
                        "/v1/matches?concept=pay-%s",
                        "/v1/matches?concept=pay-%s&limit=1",
                        "/v1/query?all=pay-%s&limit=1",
                        "/v1/query?all=pay-%1$s&prefer=%1$s&limit=1",
                        "/v1/watch?concept=pay-%s",
                        "/v1/watch?all=pay-%s",
                        "/v1/health/service/pay-%s?passing",
                        "/eureka/vips/pay-%s")
                .forEach(path -> all.put(path, service -> get(path.formatted(service))));
        Stream.of("pay-%s.concept.tagbahn", "pay-%s.service.consul")
                .forEach(name -> all.put(name, service -> dig(name.formatted(service))));
        all.put(
                "Java client",
                service -> client.semanticDiscover(MatchQuery.parse("pay-" + service))
                        .instances());

        all.put(
                "index",
                service ->
                        SemanticIndex.over(client).discover(bestTagOf(service)).instances());
        all.put("copy", service -> copy.discover(bestTagOf(service)).instances());
        all.put("router", service -> shop.get(router + "/concept/" + service));
        return all;
    }

    private static MatchQuery bestTagOf(String service) {
        return MatchQuery.parse("pay-" + service).limitedTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void callersGetAnInstanceThatCanTakeCallsOrEverythingSaysThatThereIsNone(Way way) throws Exception {
        String service = way.service();
        shop.succeed("register --persistent --name %1$s --id %1$s --address 127.0.0.1:%2$d%3$s"
                .formatted(service, dead.getLocalPort(), way.options));
        if (!way.command.isEmpty()) {
            shop.succeed(way.command, "--id", service);
        }

        registerHealthy(service + "-substitute", "default");
        assertAllAnswer(service, Map.of("substitutes", name -> get("/v1/query?substitutes=true&all=pay-" + name)));
        shop.succeed("deregister healthy");

        registerHealthy(service + "-neighbour", "default");
        assertAllAnswer(service, byConcept());
        assertThat(withdrawIfSafe("default")).startsWith("409");

        registerHealthy(service, "spare");
        assertThat(withdrawIfSafe("default")).startsWith("20");
        assertAllAnswer(service, byTag());
        assertAllAnswer(service, byName());
        assertAllAnswer(service, byConcept());
        assertThat(get("/v1/lookups?explain=true&tag=" + service))
                .contains("its fallback 'spare' answered", way.explanation);
        assertThat(get("/metrics/services")).doesNotContain(unmetSeries(service));
        assertThat(withdrawIfSafe("spare")).startsWith("409");

        // Another service has the name as a tag, which must not keep callers from the fallback.
        shop.succeed("register --persistent --name proxy --id proxy --address 127.0.0.1:%d --tag %s"
                .formatted(dead.getLocalPort(), service));
        assertAllAnswer(service, byName());
        assertThat(watchedPorts(service)).contains(healthy.getAddress().getPort());
        shop.succeed("deregister proxy");

        shop.succeed("deregister healthy -n spare");
        registerHealthy(service, "unsearched");
        assertEverythingSaysDown(way);
        shop.succeed("deregister healthy -n unsearched");
    }

    /** Returns the first list of a new watch, which the router, Spring and gRPC also use. */
    private static List<Integer> watchedPorts(String service) throws Exception {
        try (InstanceWatch watch = InstanceWatch.of(client, CallTarget.named(service), InstanceWatch.Listener.NONE)) {
            return watch.first().toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS).stream()
                    .map(Instance::port)
                    .toList();
        }
    }

    private static void assertEverythingSaysDown(Way way) throws Exception {
        String service = way.service();
        assertThat(run("services " + service).out()).containsPattern(service + " +down");
        assertThat(get("/v1/summary?search=" + service)).contains("\"health\":\"DOWN\"");
        assertThat(run("discover --concept pay-" + service).err()).contains(way.explanation);
        assertThat(run("discover --all pay-" + service).err()).contains(way.explanation);
        assertThat(get("/v1/matches?explain=true&concept=pay-" + service)).contains(way.explanation);
        assertThat(get("/v1/query?explain=true&all=pay-" + service))
                .contains(way.explanation, "does not search the namespace 'unsearched'");
        await().untilAsserted(() -> assertThat(get("/metrics/services"))
                .contains(unmetSeries(service))
                .containsPattern("tagbahn_concept_unavailable.*pay-" + service));
    }

    @Test
    void anOpenWatchMovesToTheFallbackAndBackWithTheWeight() {
        shop.succeed("register --persistent --name mailer --id canary --address 127.0.0.1:1");
        shop.succeed("register --persistent --name mailer --id stable --address 127.0.0.1:2 -n spare");
        try (InstanceWatch watch = InstanceWatch.of(client, CallTarget.named("mailer"), InstanceWatch.Listener.NONE)) {
            awaitOnly(watch, "canary");
            shop.succeed("set-weight canary 0");
            awaitOnly(watch, "stable");
            shop.succeed("set-weight canary --clear");
            awaitOnly(watch, "canary");
        }
    }

    private static void awaitOnly(InstanceWatch watch, String id) {
        await().untilAsserted(() -> assertThat(watch.instances().orElse(List.of()))
                .extracting(instance -> instance.id().value())
                .containsExactly(id));
    }

    @Test
    void aSilentImportIsTheLastResortAndNoChangeReliesOnIt() throws Exception {
        registerHealthy("ledger", "default");
        assertThat(get("/v1/lookups?tag=ledger")).contains(healthyPort());
        shop.succeed("register --once --ttl 1h -n spare --name ledger --id copy --address 127.0.0.1:"
                + dead.getLocalPort() + " --meta tagbahn.import=east --meta tagbahn.import.trust-millis=100");
        await().untilAsserted(
                        () -> assertThat(get("/v1/lookups?tag=ledger&ns=spare")).contains(ImportMetadata.UNCONFIRMED));

        assertThat(withdrawIfSafe("default")).startsWith("409");

        shop.succeed("set-weight healthy 0");
        assertThat(get("/v1/lookups?tag=ledger")).contains(ImportMetadata.UNCONFIRMED);
        shop.succeed("set-weight healthy --clear");
        shop.succeed("deregister healthy");
    }

    @Test
    void aSilentImportDoesNotUseUpALimit() throws Exception {
        shop.succeed("register --once --ttl 1h --name audit --id silent --address 127.0.0.1:" + dead.getLocalPort()
                + " --meta tagbahn.import=west --meta tagbahn.import.trust-millis=100");
        await().untilAsserted(() -> assertThat(get("/v1/lookups?tag=audit")).contains(ImportMetadata.UNCONFIRMED));
        registerHealthy("audit-neighbour", "default");

        assertAllAnswer("audit", byConcept());

        shop.succeed("deregister healthy");
        assertThat(get("/v1/matches?concept=pay-audit&limit=1")).contains(ImportMetadata.UNCONFIRMED);
    }

    private static void assertAllAnswer(String service, Map<String, Interface> interfaces) {
        interfaces.forEach((name, each) -> await(name)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(each.ask(service).toString()).containsPattern("\\b" + healthyPort() + "\\b")));
    }

    private static void registerHealthy(String service, String namespace) {
        shop.succeed("register --persistent --id healthy --name %s -n %s --address 127.0.0.1:%s"
                .formatted(service, namespace, healthyPort()));
    }

    private static String withdrawIfSafe(String namespace) throws Exception {
        return shop.delete("/v1/instances/healthy?ifSafe&allowIncomplete&ns=" + namespace, shop.root());
    }

    private static String unmetSeries(String service) {
        return "tagbahn_service_unmet_callers{namespace=\"default\",service=\"" + service + "\"}";
    }

    private static Outcome run(String command, String... more) {
        return TestingShop.run(shop.node(), shop.root(), command, more);
    }

    private static String get(String path) throws Exception {
        return shop.get("http://127.0.0.1:" + shop.node().httpPort() + path);
    }

    private static Object dig(String name) throws IOException {
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), shop.node().dnsPort()));
        return resolver.send(Message.newQuery(newRecord(Name.fromString(name, Name.root), Type.SRV, DClass.IN)))
                .getSection(Section.ANSWER);
    }
}
