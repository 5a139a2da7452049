// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs HAProxy with the manual's configuration. {@code -Dhaproxy.seconds} sets how long its servers must stay. */
@Tag("slow")
final class HaproxyRecipeTest {

    private static final String PAYMENT = "https://shop.example/ns#payment";
    private static final Duration STABLE = Duration.ofSeconds(Long.getLong("haproxy.seconds", 5));

    /** The columns of {@code show servers state}. */
    private static final int ADDRESS = 4;

    private static final int STATE = 5;

    private static final String RUNNING = "2";

    @RegisterExtension
    private final TestingDnsNode at =
            new TestingDnsNode(Map.of("dns.concepts", "payment=" + PAYMENT, "lease.default", "1h"));

    @Test
    void keepsMoreInstancesThanAUdpResponseHolds(@TempDir Path folder) throws IOException, InterruptedException {
        List<String> hosts =
                IntStream.rangeClosed(1, 180).mapToObj(i -> "127.0.1." + i).toList();
        hosts.forEach(host -> at.caller().register(instance("cards-" + host, "cards", host, 9001), PAYMENT));
        Path admin = folder.resolve("admin");
        String recipe = Files.readString(Path.of("../examples/shop/haproxy.cfg"))
                .replace(":8600", ":" + at.node().dnsAddress().orElseThrow().getPort())
                .replace("127.0.0.1:8080", folder.resolve("shop").toString());
        Path config =
                Files.writeString(folder.resolve("haproxy.cfg"), "global\n stats socket " + admin + "\n" + recipe);
        String program = Files.exists(Path.of("/usr/sbin/haproxy")) ? "/usr/sbin/haproxy" : "haproxy";
        Process haproxy = new ProcessBuilder(program, "-db", "-f", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        try {
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(servers(admin)).containsExactlyInAnyOrderElementsOf(hosts));
            await().pollInterval(Duration.ofMillis(500))
                    .during(STABLE)
                    .atMost(STABLE.multipliedBy(3).plusMinutes(1))
                    .failFast(() -> assertThat(servers(admin)).containsExactlyInAnyOrderElementsOf(hosts))
                    .until(haproxy::isAlive);
        } finally {
            haproxy.destroyForcibly().waitFor();
        }
    }

    /** Returns the addresses of the servers that get traffic. */
    private static List<String> servers(Path admin) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(admin))) {
            socket.write(ByteBuffer.wrap("show servers state payment\n".getBytes(StandardCharsets.UTF_8)));
            return new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .filter(row -> row.length > STATE && row[STATE].equals(RUNNING))
                    .map(row -> row[ADDRESS])
                    .toList();
        }
    }
}
