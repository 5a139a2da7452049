// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.Registration;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.node.TestNodes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Overloads a router that runs in a process of its own, with the launcher's options. {@code -Drouter.heap=MiB} sets its heap, and
 * {@code -Drouter.hosts} the number of large hosts. Give the node enough {@code -Dtest.heap}.
 */
@Tag("slow")
@Timeout(300)
@SuppressWarnings("NullAway.Init") // start() sets the fields
final class RouterHeapTest {

    private static final int HEAP_MIB = Integer.getInteger("router.heap", 128);
    private static final int HOSTS_PER_SERVICE = 150;
    private static final int SERVICES = Integer.getInteger("router.hosts", 1_500) / HOSTS_PER_SERVICE;

    /** Twice as many as fit. Each takes megabytes of socket buffers, which other tests would lack. */
    private static final int DOWNLOADS = Integer.getInteger("router.downloads", 200);

    private static final Buffer CHUNK = Buffer.buffer(new byte[1 << 16]);
    private static final Duration RECOVERY_MAX = Duration.ofMinutes(1);

    private final List<Socket> downloads = new ArrayList<>();
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicLong sentChunks = new AtomicLong();
    private ProxyFixture fixture;
    private Process router;
    private InetSocketAddress address;
    private Path log;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        fixture = new ProxyFixture(folder, Map.of("node.drain", "0s", "limits.bytes", "2GiB"));
        log = folder.resolve("router.log");
        router = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + HEAP_MIB + "m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:+DisplayVMOutputToStderr",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallRouter.class.getName(),
                        String.valueOf(TestNodes.address(fixture.node)))
                .redirectError(log.toFile())
                .start();
        address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                Integer.parseInt(router.inputReader(US_ASCII).readLine()));
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket download : downloads) {
            download.close();
        }
        router.destroyForcibly().onExit().join();
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "h2c", "websocket"})
    void routerOutlivesSlowDownloads(String protocol) throws IOException {
        downloadSlowly(protocol);
    }

    @Test
    void routerKeepsItsHostsWhileLargeOnesDoNotFit() throws IOException {
        int blue = serve("blue");
        List<String> services =
                IntStream.range(0, SERVICES).mapToObj(i -> "large-" + i).toList();
        List<Registration> former = new ArrayList<>();
        for (String service : services) {
            former.add(fixture.register(ProxyFixture.instance(service, blue)));
            awaitAnswer(service, "blue");
        }

        for (String service : services) {
            former.addAll(register(service, blue, HOSTS_PER_SERVICE, Map.of("notes", "x".repeat(60_000))));
            assertThat(call(service)).isEqualTo("blue");
        }
        awaitWarning();
        Registration old = fixture.register(ProxyFixture.instance("cards", blue));
        awaitAnswer("cards", "blue");
        int green = serve("green");
        register("cards", green, 20, Map.of());
        old.close();
        awaitAnswer("cards", "green");
        downloadSlowly("http");
        for (String service : services) {
            assertThat(call(service)).isEqualTo("blue");
        }

        services.forEach(service -> fixture.register(ProxyFixture.instance(service, green)));
        former.forEach(Registration::close);
        services.forEach(service -> awaitAnswer(service, "green"));
    }

    @Test
    void routerRefusesAResponseThatItCouldNotDecode() throws IOException {
        Map<String, String> manyKeys = IntStream.range(0, 9_000)
                .boxed()
                .collect(Collectors.toUnmodifiableMap(i -> Integer.toString(i, Character.MAX_RADIX), i -> "x"));
        List<Registration> large = register("cards", serve("blue"), 100, manyKeys);

        assertThat(call("cards")).contains("-Xmx");

        large.forEach(Registration::close);
        fixture.register(ProxyFixture.instance("cards", serve("green")));
        awaitAnswer("cards", "green");
    }

    private int serve(String answer) {
        return fixture.serve(request -> request.response().end(answer));
    }

    private List<Registration> register(String service, int port, int count, Map<String, String> metadata) {
        return IntStream.range(0, count)
                .mapToObj(i -> fixture.register(ProxyFixture.instance(service, port)
                        .withId(new InstanceId(service + "-" + i))
                        .withMetadata(metadata)))
                .toList();
    }

    /** Starts downloads that nobody reads, and waits until all of them have stalled or were cut off. */
    private void downloadSlowly(String protocol) throws IOException {
        fixture.backend("small", request -> request.response().end("small"));
        boolean isTunnel = protocol.equals("websocket");
        int port = fixture.serve(request -> {
            begun.incrementAndGet();
            if (isTunnel) {
                request.response().putHeader("Connection", "Upgrade").putHeader("Upgrade", protocol);
                request.toNetSocket().onSuccess(this::sendForever);
            } else {
                sendForever(request.response().putHeader("Content-Length", String.valueOf(1L << 40)));
            }
        });
        register("files", port, 4, Map.of("protocol", isTunnel ? "http" : protocol));
        String head = "GET / HTTP/1.1\r\nHost: localhost\r\nTagbahn-Service: files\r\n"
                + (isTunnel ? "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n" : "\r\n");
        awaitAnswer("small", "small");
        for (int i = 0; i < DOWNLOADS; i++) {
            Socket socket = new Socket();
            downloads.add(socket);
            socket.setReceiveBufferSize(4 << 10);
            requireAlive();
            socket.connect(address);
            socket.getOutputStream().write(head.getBytes(US_ASCII));
        }
        AtomicLong seenChunks = new AtomicLong(-1);
        await().atMost(RECOVERY_MAX).pollInterval(Duration.ofSeconds(1)).until(() -> {
            long sent = sentChunks.get();
            return seenChunks.getAndSet(sent) == sent && sent > 0;
        });
        requireAlive();
        router.getOutputStream().write('?');
        router.getOutputStream().flush();
        int liveMib = Integer.parseInt(router.inputReader(US_ASCII).readLine());
        System.out.printf("%s: %d MiB live%n", protocol, liveMib);
        assertThat(liveMib).as("fits into the old generation").isLessThan(HEAP_MIB * 2 / 3);
        assertThat(call("small")).isEqualTo("small");
        assertThat(begun).hasValueGreaterThan(DOWNLOADS / 2);
    }

    private void sendForever(WriteStream<Buffer> stream) {
        sentChunks.incrementAndGet();
        stream.write(CHUNK).onSuccess(sent -> fixture.vertx.runOnContext(later -> sendForever(stream)));
    }

    private void awaitWarning() {
        await().until(() -> {
            requireAlive();
            return Files.readString(log).contains("the hosts do not fit");
        });
    }

    private void awaitAnswer(String service, String answer) {
        await().atMost(RECOVERY_MAX).until(() -> call(service).equals(answer));
    }

    private String call(String service) throws IOException {
        String answer = fixture.sendAsync(ProxyFixture.request(address, "/").header("Tagbahn-Service", service))
                .handle((response, error) -> error == null ? response.body() : error.toString())
                .join();
        requireAlive();
        return answer;
    }

    private void requireAlive() throws IOException {
        assertThat(Files.readString(log)).doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError");
        assertThat(router.isAlive()).isTrue();
    }
}
