// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.InstanceId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consul's API behind a load balancer: each request may arrive at another node. */
@Tag("extended")
final class ConsulClusterTest {

    private final Path folder;
    private final TestingCluster cluster;

    ConsulClusterTest(@TempDir Path folder) {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.put("watch.readers", "2000");
        this.folder = folder;
        this.cluster = new TestingCluster(folder, 1, settings);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private TestingConsul at(String id) {
        TestingConsul consul = TestingConsul.of(cluster.node(id));
        TestingCluster.eventually(() -> consul.get("status/leader").status() == 200);
        return consul;
    }

    private long persistedBytes() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().contains("persistent") && Files.isRegularFile(file))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @Tag("slow")
    @Test
    void indexesAndHeartbeatsWorkAtEveryNodeAndAfterTheLossOfOne() throws IOException {
        cluster.startAndSettle("a", "b", "c", "d");
        List<TestingConsul> nodes = cluster.ids().stream().map(this::at).toList();
        String index = nodes.get(0).index("health/service/web?passing");
        nodes.get(0).register("{'Name':'web','Port':1,'Check':{'TTL':'1h'}}");

        for (int i = 0; i < nodes.size(); i++) {
            TestingConsul reader = nodes.get((i + 1) % nodes.size());
            CompletableFuture<TestingWeb.Answer> waiting = reader.later("health/service/web?passing&index=" + index);
            TestingCluster.eventually(() -> reader.waiting() == 1);
            nodes.get(i).put("agent/check/" + (i % 2 == 0 ? "pass" : "fail") + "/service:web", "");
            assertThat(waiting.join().json()).hasSize(i % 2 == 0 ? 1 : 0);
            String next = waiting.join().header("x-consul-index");
            assertThat(Long.parseLong(next)).isGreaterThan(Long.parseLong(index));
            index = next;
        }

        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).register("{'Name':'merged','Check':{'CheckID':'c" + i + "','TTL':'1h'}}");
        }
        assertThat(nodes.get(0).json("health/checks/merged?consistent"))
                .as("the checks from every node")
                .hasSize(nodes.size());

        long bytes = persistedBytes();
        for (int i = 0; i < 20; i++) {
            nodes.get(i % nodes.size()).put("agent/check/fail/service:web?note=beat" + i, "");
        }
        assertThat(persistedBytes()).isPositive().isEqualTo(bytes);

        String home = cluster.node("a")
                .cluster()
                .view()
                .pendingHomes(new InstanceId("web@10-0-0-1"))
                .get(0);
        cluster.silence(home);
        for (String id : cluster.ids()) {
            at(id).put("agent/check/pass/service:web", "");
            assertThat(at(id).ids("web?passing&consistent")).containsExactly("web");
        }
        cluster.forget(home);
        TestingConsul survivor = at(cluster.ids().get(0));
        survivor.put("agent/check/fail/service:web", "");
        assertThat(survivor.ids("web")).containsExactly("web");
        assertThat(survivor.ids("web?passing")).isEmpty();
    }

    @Test
    void aStoppingNodeEndsItsBlockingQueriesWithoutAnError() {
        cluster.start("a");
        TestingConsul consul = at("a");
        consul.register("{'Name':'web','Port':1,'Check':{'TTL':'1h'}}");
        consul.put("agent/check/pass/service:web", "");
        String index = consul.index("health/service/web");
        CompletableFuture<TestingWeb.Answer> waiting = consul.later("health/service/web?index=" + index);
        TestingCluster.eventually(() -> consul.waiting() == 1);

        cluster.leave("a");

        assertThat(waiting.join().header("x-consul-index")).isEqualTo(index);
        cluster.begin("a");
        assertThat(TestingConsul.of(cluster.node("a")).ids("web?passing"))
                .as("the first read after a restart")
                .containsExactly("web");
    }

    @Test
    void wakesOnlyTheBlockingQueriesWhoseResultChanged() throws IOException {
        cluster.start("a");
        Node node = cluster.node("a");
        TestingConsul consul = at("a");
        // Ten queries for each of 100 services, with and without a tag. All results are empty, so one index fits.
        String index = consul.index("health/service/none");
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 2_000; i++) {
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(),
                        node.httpAddress().orElseThrow().getPort());
                sockets.add(socket);
                socket.setSoTimeout(30_000);
                socket.getOutputStream()
                        .write("GET /v1/health/service/s%d?index=%s%s HTTP/1.1\r\nHost: consul\r\n\r\n"
                                .formatted(i / 20, index, i % 20 < 10 ? "" : "&tag=v2")
                                .getBytes(StandardCharsets.US_ASCII));
            }
            await().until(() -> consul.waiting() == 2_000);
            assertThat(consul.get("health/service/s0?index=" + index).status())
                    .as("beyond watch.readers")
                    .isEqualTo(429);
            assertThat(consul.ids("s0")).as("a read that does not wait").isEmpty();

            consul.register("{'Name':'s0','Tags':['v1']}");

            for (Socket woken : sockets.subList(0, 10)) {
                assertThat(new String(woken.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                        .isEqualTo("HTTP/1.1 200");
            }
            assertThat(consul.ids("s0?consistent&tag=v2")).isEmpty();
            for (Socket parked : sockets.subList(10, 2_000)) {
                assertThat(parked.getInputStream().available()).isZero();
            }
            assertThat(consul.waiting()).isEqualTo(1_990);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
