// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.testsupport.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.client.RestClient;

/** Instances whose names have underscores. The consumer runs in a JVM that has its own hosts file. */
@Tag("extended")
class HostNamesTest {

    /** @param arguments the registry's address */
    public static void main(String[] arguments) {
        RestClient client = Shop.consumer(arguments[0], "--tagbahn.read-timeout=1m", "--tagbahn.discovery.timeout=1m")
                .getBean(RestClient.Builder.class)
                .build();
        for (int i = 0; i < 4; i++) {
            System.out.println("answer: "
                    + client.post().uri("http://acme/charge").retrieve().body(String.class));
        }
        System.exit(0);
    }

    @Test
    void knownNameGetsTheRequestsAndAnUnknownOneIsLogged(@TempDir Path folder) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 4);
                exchange.getResponseBody().write("paid".getBytes(UTF_8));
            }
        });
        server.start();
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost shop_acme_1\n");
        Path output = folder.resolve("output");
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                RegistryClient registry = TestClients.connect(cluster.addresses())) {
            for (String name : List.of("shop_acme_1", "shop_acme_2")) {
                registry.register("acme", name + ":" + server.getAddress().getPort());
            }
            Process consumer = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Djdk.net.hosts.file=" + hosts,
                            "-cp",
                            System.getProperty("java.class.path"),
                            HostNamesTest.class.getName(),
                            cluster.addresses())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(consumer.onExit()).succeedsWithin(Timeouts.PATIENCE.multipliedBy(2));
            } finally {
                consumer.destroyForcibly();
            }
        } finally {
            server.stop(0);
        }

        assertThat(Files.readAllLines(output))
                .filteredOn("answer: paid"::equals)
                .as(Files.readString(output))
                .hasSize(4);
        assertThat(output).content().contains("cannot call acme/shop_acme_2");
    }
}
