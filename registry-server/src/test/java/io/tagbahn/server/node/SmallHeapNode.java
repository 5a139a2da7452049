// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A node in a process of its own, with a small heap and the launcher's collector. It exits if it runs out of memory. */
final class SmallHeapNode implements AutoCloseable {

    /** The deadline of requests. A large one can exceed the node's default deadlines on a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final boolean IS_FULL_SIZE =
            System.getProperty("documents.kilobytes") != null || System.getProperty("reads.wide") != null;

    private final Process process;
    private final Path log;
    private final InetSocketAddress address;
    private final InetSocketAddress dnsAddress;
    private final TestingWeb web;

    /** @param settings as {@code key=value} */
    SmallHeapNode(Path folder, int heapMebibytes, String... settings) throws IOException {
        log = Files.createDirectories(folder).resolve("log");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heapMebibytes + "m",
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+DisplayVMOutputToStderr",
                // The optimizing compiler would double the processor time of a short run.
                "-XX:TieredStopAtLevel=" + (IS_FULL_SIZE ? 4 : 1),
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                LimitedNode.class.getName(),
                "node.listen=127.0.0.1:0",
                "node.data-dir=" + folder.resolve("data"),
                "admission.mode=observe"));
        command.addAll(List.of(settings));
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        String ready = process.inputReader(StandardCharsets.UTF_8).readLine();
        assertThat(ready).as(log()).startsWith("ready ");
        String[] words = ready.split(" ", -1);
        address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), HostPort.parse(words[1]).port());
        dnsAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(words[3]));
        web = new TestingWeb(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(words[2])),
                Optional.of(PATIENCE));
    }

    SmallHeapNode awaitReady() {
        await().atMost(PATIENCE).until(() -> {
            try {
                return web.get("/v1/ontologies").status() == 200;
            } finally {
                assertAlive("the start");
            }
        });
        return this;
    }

    InetSocketAddress address() {
        return address;
    }

    InetSocketAddress dnsAddress() {
        return dnsAddress;
    }

    TestingWeb web() {
        return web;
    }

    Duration processorTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    void assertAlive(String after) throws IOException {
        assertThat(log()).as(after).doesNotContain("OutOfMemoryError", "StackOverflowError");
        assertThat(process.isAlive()).as(after).isTrue();
    }

    /** Shuts the node down gracefully. */
    void stop() throws IOException {
        process.getOutputStream().close();
        assertThat(process.onExit().join().exitValue()).as(log()).isZero();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
