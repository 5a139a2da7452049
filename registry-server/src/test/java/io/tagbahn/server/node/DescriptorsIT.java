// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.thrift.MemberState;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node with a low file descriptor limit serves many more clients than that for a minute. The minute and the node's
 * connection timeouts are scaled to a quarter. Clients reconnect when their connection closes.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the limit is set by ulimit")
@Tag("slow")
class DescriptorsIT {

    private static final int FILES_MAX = 256;
    private static final int CLIENTS = 400;
    private static final int LINES_MAX = 1_000;
    /** {@code -Ddescriptors.quarters=4} runs the full minute with the default timeouts. */
    private static final long QUARTERS = Long.getLong("descriptors.quarters", 1);

    private static final Duration HELD = Duration.ofSeconds(15 * QUARTERS);
    private static final List<String> TIMES = List.of(
            "rpc.first-frame-timeout=" + 2_500 * QUARTERS + "ms",
            "rpc.stalled-frame-timeout=" + 7_500 * QUARTERS + "ms");
    /** The number of closed connections reopened every 100 ms. */
    private static final int AGAIN_MAX = 20;

    @TempDir
    Path folder;

    private Process limited(String seed) throws Exception {
        return new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n " + FILES_MAX + "; exec \"$0\" \"$@\"",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        // Otherwise the JVM raises the limit again.
                        "-XX:-MaxFDLimit",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        LimitedNode.class.getName(),
                        "node.id=limited",
                        "node.listen=127.0.0.1:0",
                        "node.data-dir=" + folder.resolve("limited"),
                        "cluster.seeds=" + seed,
                        TIMES.get(0),
                        TIMES.get(1))
                .redirectError(folder.resolve("log").toFile())
                .start();
    }

    private static SocketChannel connect(InetSocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open();
        channel.socket().connect(address, 5_000);
        channel.configureBlocking(false);
        return channel;
    }

    /** Reopens some connections that the node closed and returns how many. */
    private static int connectAgain(List<SocketChannel> clients, InetSocketAddress address) throws IOException {
        int made = 0;
        for (int i = 0; i < clients.size() && made < AGAIN_MAX; i++) {
            if (isClosed(clients.get(i))) {
                clients.get(i).close();
                clients.set(i, connect(address));
                made++;
            }
        }
        return made;
    }

    private static boolean isClosed(SocketChannel channel) {
        try {
            return channel.read(ByteBuffer.allocate(1)) < 0;
        } catch (IOException e) {
            return true; // reset
        }
    }

    private static boolean isAlive(TestingCaller caller) {
        return caller.members(null).stream()
                .anyMatch(member -> member.getId().equals("limited") && member.getState() == MemberState.ALIVE);
    }

    @Test
    void moreClientsThanDescriptorsHarmNobodyElse() throws Exception {
        List<SocketChannel> clients = new ArrayList<>();
        AtomicInteger again = new AtomicInteger();
        Process process = null;
        try (GossipingNodes nodes = new GossipingNodes(folder)) {
            Node other = nodes.start("other");
            process = limited(other.advertised().toString());
            BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
            HostPort ready = HostPort.parse(out.readLine().split(" ", -1)[1]);
            InetSocketAddress address = new InetSocketAddress(ready.host().toString(), ready.port());
            try (TestingCaller outside = new TestingCaller(other.address()).retrying();
                    TestingCaller before = new TestingCaller(address).retrying()) {
                await().atMost(Duration.ofSeconds(40))
                        .until(() -> isAlive(outside) && before.status().isReady());
                for (int i = 0; i < CLIENTS; i++) {
                    clients.add(connect(address));
                }
                Duration cpuBefore = process.info().totalCpuDuration().orElseThrow();
                await().during(HELD).atMost(HELD.multipliedBy(4)).until(() -> {
                    again.addAndGet(connectAgain(clients, address));
                    return isAlive(outside);
                });
                Duration cpu = process.info().totalCpuDuration().orElseThrow().minus(cpuBefore);
                assertThat(cpu).isLessThan(HELD.dividedBy(2));
                assertThat(before.status().isReady()).isTrue();
                assertThat(again).as("connections made again").hasValueGreaterThan(CLIENTS);
                for (SocketChannel socket : clients) {
                    socket.close();
                }
                await().ignoreExceptions().until(() -> {
                    try (TestingCaller after = new TestingCaller(address).retrying()) {
                        return after.status().isReady();
                    }
                });
                assertThat(isAlive(outside)).isTrue();
            }
            assertThat(Files.readAllLines(folder.resolve("log"))).hasSizeLessThan(LINES_MAX);
        } finally {
            for (SocketChannel socket : clients) {
                socket.close();
            }
            if (process != null) {
                process.destroy();
                if (!process.waitFor(20, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                }
            }
        }
    }
}
