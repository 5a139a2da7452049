// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.health.probe.TestingGrpc;
import io.tagbahn.thrift.CheckKind;
import io.tagbahn.thrift.HealthCheck;
import io.tagbahn.thrift.Instance;
import io.tagbahn.thrift.InstanceStatus;
import io.tagbahn.thrift.ServicePeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Health checks of real servers, observed through lookups. */
@Tag("slow")
class ClusterHealthCheckTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir
    Path folder;

    private TestingCluster cluster;
    private HttpServer web;
    private final AtomicInteger webStatus = new AtomicInteger(200);
    private final AtomicInteger asked = new AtomicInteger();
    private TestingGrpc grpc;
    private ServerSocket tcp;

    @BeforeEach
    void startServers() throws IOException {
        web = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 50);
        web.createContext("/ready", exchange -> {
            asked.incrementAndGet();
            exchange.sendResponseHeaders(webStatus.get(), -1);
            exchange.close();
        });
        web.start();
        grpc = new TestingGrpc();
        tcp = new ServerSocket(0, 50, LOOPBACK);
        // The instances send no heartbeats, so their leases must outlast a test on a busy machine.
        cluster = new TestingCluster(folder, 2, Map.of("cluster.peer-timeout", "1s", "lease.default", "10m"));
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
        web.stop(0);
        grpc.close();
        tcp.close();
    }

    private static HealthCheck every500(CheckKind kind) {
        return new HealthCheck().setKind(kind).setIntervalMillis(500).setUp(1).setDown(2);
    }

    private static Instance checked(String id, int port, HealthCheck check) {
        return TestingCaller.instance(id, "s", "127.0.0.1", port).setCheck(check);
    }

    private Instance webInstance() {
        return checked(
                "web", web.getAddress().getPort(), every500(CheckKind.HTTP).setPath("/ready"));
    }

    private boolean allHandOut(String... ids) {
        return cluster.ids().stream().allMatch(node -> idsAt(node).equals(Set.of(ids)));
    }

    private Set<String> idsAt(String node) {
        try {
            List<ServicePeer> peers = cluster.at(node).discover("s");
            return peers.stream()
                    .map(peer -> peer.getInstance().getId())
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (io.tagbahn.model.NoPeersAvailable e) {
            return new TreeSet<>();
        }
    }

    private JsonNode listed(String node, String id) {
        TestingWeb http = new TestingWeb(cluster.node(node).httpAddress().orElseThrow());
        return http.get("/v1/instances/" + id).json();
    }

    @Test
    void failingInstanceIsHiddenAndListedWithAReasonUntilItRecovers() throws IOException {
        cluster.start("a", "b", "c");
        TestingCaller caller = cluster.at("a");
        caller.register(webInstance());
        caller.register(checked("grpc", grpc.port(), every500(CheckKind.GRPC)));
        caller.register(checked("tcp", tcp.getLocalPort(), every500(CheckKind.TCP)));
        caller.register(TestingCaller.instance("plain", "s", "127.0.0.1", 1));
        TestingCluster.eventually(() -> asked.get() > 2);
        assertThat(allHandOut("web", "grpc", "tcp", "plain")).isTrue();
        assertThat(listed("b", "web").path("health").asString()).isEqualTo("PASSING");
        assertThat(listed("b", "plain").has("health")).isFalse();

        webStatus.set(503);
        grpc.set("", 2);
        tcp.close();
        TestingCluster.eventually(() -> allHandOut("plain"));
        for (String node : cluster.ids()) {
            JsonNode web = listed(node, "web");
            assertThat(web.path("health").asString()).isEqualTo("FAILING");
            assertThat(web.path("healthReason").asString()).isEqualTo("HTTP 503");
            assertThat(web.path("status").asString()).isEqualTo("OUT_OF_SERVICE");
            assertThat(web.path("ownStatus").asString()).isEqualTo("UP");
            assertThat(listed(node, "grpc").path("healthReason").asString()).isEqualTo("not serving (2)");
            assertThat(listed(node, "tcp").path("healthReason").asString()).isEqualTo("connection refused");
        }

        webStatus.set(204);
        caller.setStatus("grpc", InstanceStatus.DRAINING, "kernel");
        grpc.set("", 1);
        TestingCluster.eventually(() -> allHandOut("web", "plain"));
        TestingCluster.eventually(
                () -> listed("a", "grpc").path("health").asString().equals("PASSING"));
        assertThat(idsAt("a")).as("the operator's word is another").doesNotContain("grpc");
        caller.setStatus("grpc", InstanceStatus.UP, null);
        TestingCluster.eventually(() -> allHandOut("web", "grpc", "plain"));
    }

    @Test
    void anotherNodeTakesOverFromOneThatIsKilled() {
        cluster.start("a", "b", "c");
        cluster.at("a").register(webInstance());
        TestingCluster.eventually(() -> checking().size() == 1 && asked.get() > 1);
        String first = checking().get(0);
        cluster.kill(first);
        int before = asked.get();
        TestingCluster.eventually(() -> checking().size() == 1 && asked.get() > before + 1);
        assertThat(checking()).doesNotContain(first);
        webStatus.set(500);
        TestingCluster.eventually(() -> allHandOut());
        webStatus.set(200);
        TestingCluster.eventually(() -> allHandOut("web"));
    }

    private List<String> checking() {
        return cluster.ids().stream()
                .filter(node -> cluster.node(node).healthStats().watched() == 1)
                .toList();
    }

    @Test
    void singleNodeRunsChecksAndANewCheckResetsTheState() {
        cluster.start("a");
        webStatus.set(500);
        cluster.at("a").register(webInstance());
        TestingCluster.eventually(() -> allHandOut());
        cluster.at("a").register(webInstance().setWeight(3));
        assertThat(allHandOut()).as("the same check").isTrue();
        HealthCheck slow = every500(CheckKind.HTTP).setPath("/ready").setIntervalMillis(3_600_000);
        cluster.at("a").register(webInstance().setCheck(slow));
        assertThat(allHandOut("web")).as("another check").isTrue();
        cluster.at("a")
                .register(TestingCaller.instance(
                        "web", "s", "127.0.0.1", web.getAddress().getPort()));
        assertThat(listed("a", "web").has("check")).isFalse();
    }

    @Test
    void checkRegisteredOverHttpWorksAndIsValidated() throws IOException {
        cluster.start("a");
        TestingWeb http = new TestingWeb(cluster.node("a").httpAddress().orElseThrow());
        String body = "{\"service\":\"s\",\"host\":\"127.0.0.1\",\"port\":"
                + web.getAddress().getPort()
                + ",\"check\":{\"kind\":\"http\",\"path\":\"/ready\",\"intervalMillis\":500,\"down\":1}}";
        HttpRequest.Builder put = http.request("/v1/instances/web").header("Content-Type", "application/json");
        assertThat(http.send(put.copy().PUT(HttpRequest.BodyPublishers.ofString(body)))
                        .status())
                .isBetween(200, 201);
        JsonNode check = listed("a", "web").path("check");
        assertThat(check.path("kind").asString()).isEqualTo("HTTP");
        assertThat(check.path("timeoutMillis").asInt()).isEqualTo(500);
        assertThat(check.path("tls").asBoolean(true)).isFalse();
        TestingCluster.eventually(() -> asked.get() > 0);
        assertThat(http.send(put.copy()
                                .PUT(HttpRequest.BodyPublishers.ofString(
                                        body.replace("\"down\":1", "\"down\":1,\"tls\":true"))))
                        .status())
                .isBetween(200, 201);
        assertThat(listed("a", "web").path("check").path("tls").asBoolean()).isTrue();
        TestingCluster.eventually(
                () -> listed("a", "web").path("health").asString().equals("FAILING"));
        String failing = "SELECT ?i { ?i <https://tagbahn.io/ns#healthReason> ?why }";
        assertThat(http.get("/v1/sparql?query=" + TestingWeb.encoded(failing))
                        .response()
                        .body())
                .contains("urn:tagbahn:instance:web");
        for (String wrong : List.of(
                "\"kind\":\"udp\"",
                "\"kind\":\"http\",\"path\":\"x\"",
                "\"kind\":\"tcp\",\"up\":0",
                "\"kind\":\"tcp\",\"tls\":\"yes\"",
                "\"kind\":\"tcp\",\"portName\":\"admin\"",
                "\"kind\":\"tcp\",\"host\":\"10.0.0.1\"")) {
            String bad = "{\"service\":\"s\",\"host\":\"127.0.0.1\",\"port\":1,\"check\":{" + wrong + "}}";
            TestingWeb.Answer answer = http.send(put.copy().PUT(HttpRequest.BodyPublishers.ofString(bad)));
            assertThat(answer.status()).as(wrong).isEqualTo(400);
            assertThat(answer.response().body()).as(wrong).contains("check");
        }
        HealthCheck none = new HealthCheck().setIntervalMillis(1);
        Assertions.assertThatThrownBy(() -> cluster.at("a").register(checked("x", 1, none)))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining("instance.check");
    }

    @Test
    void deniedAddressReliesOnHeartbeatsOnly() {
        cluster = new TestingCluster(folder, 2, Map.of("health.deny", "127.0.0.0/8", "lease.default", "10m"));
        cluster.start("a");
        cluster.at("a").register(webInstance());
        TestingCluster.eventually(
                () -> listed("a", "web").path("healthReason").asString().contains("blocked by health.deny"));
        assertThat(listed("a", "web").has("health")).isFalse();
        assertThat(allHandOut("web")).isTrue();
        assertThat(asked).hasValue(0);
    }

    @Test
    void replicasThatAllRespondWithErrorsAreRemovedAndNoneShowsPassingBeforeItsCheck() {
        cluster.start("a");
        webStatus.set(503);
        TestingWeb http = new TestingWeb(cluster.node("a").httpAddress().orElseThrow());
        http.put(
                "/v1/instances/hidden",
                "{'service':'s','host':'127.0.0.1','port':" + web.getAddress().getPort()
                        + ",'check':{'kind':'http','path':'/ready','intervalMillis':500,'up':100,'hiddenUntilPass':true}}");
        assertThat(idsAt("a")).isEmpty();
        assertThat(listed("a", "hidden").path("check").path("hiddenUntilPass").asBoolean())
                .isTrue();
        for (int i = 0; i < 6; i++) {
            cluster.at("a").register(webInstance().setId("web" + i));
            assertThat(http.get("/v1/instances/web" + i).json().path("health").asString())
                    .isNotEqualTo("PASSING");
        }
        TestingCluster.eventually(() -> allHandOut());

        webStatus.set(200);
        TestingCluster.eventually(() -> idsAt("a").size() == 7);
        assertThat(listed("a", "hidden").path("health").asString()).isEqualTo("PASSING");
    }
}
