// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Compose gives the replicas of a service one host name. Here, a hosts file and two loopback addresses stand in for it. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class ReplicasIT {

    @TempDir
    private Path folder;

    private static HttpServer replica(String address, int port) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(address, port), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, address.length());
            exchange.getResponseBody().write(address.getBytes(UTF_8));
            exchange.close();
        });
        server.start();
        return server;
    }

    private static String get(String router) throws IOException {
        try (InputStream in = URI.create("http://" + router + "/").toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void theRouterUsesEveryAddressOfAHostName() throws IOException {
        HttpServer first = replica("127.0.0.1", 0);
        int port = first.getAddress().getPort();
        HttpServer second = replica("127.0.0.2", port);
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 replicas\n127.0.0.2 replicas\n");
        try (TestingNode node = TestingNode.start(folder.resolve("node"));
                TestingProcess router = TestingProcess.startJvm(
                        folder,
                        List.of("-Dvertx.disableDnsResolver=true", "-Djdk.net.hosts.file=" + hosts),
                        "route",
                        "--registry=" + node.address(),
                        "--listen=127.0.0.1:0",
                        "--to=web")) {
            TestingRun.at(node, "register", "--persistent", "--name=web", "--address=replicas:" + port);
            String address = router.awaitLine("ready http=").split(" ", 2)[0];
            Set<String> reached = new HashSet<>();

            await().ignoreExceptions().until(() -> {
                reached.add(get(address));
                return reached.size() == 2;
            });
            first.stop(0);

            for (int i = 0; i < 10; i++) {
                assertThat(get(address)).isEqualTo("127.0.0.2");
            }
        } finally {
            first.stop(0);
            second.stop(0);
        }
    }
}
