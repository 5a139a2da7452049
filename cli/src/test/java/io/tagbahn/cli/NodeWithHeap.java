// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.NodeReport;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A node in a process of its own, with the launcher's options and a given heap. It can be restarted on its data directory. */
final class NodeWithHeap implements AutoCloseable {

    static final int PORTS = 3;

    private final Path folder;
    private final int port;
    private final String jvmOptions;
    private final List<String> arguments;
    private TestingProcess process;

    NodeWithHeap(Path folder, int port, int heapMebibytes, String... settings) {
        this(folder, port, System.getProperty("full.jvm", ""), heapMebibytes, settings);
    }

    NodeWithHeap(Path folder, int port, String jvmOptions, int heapMebibytes, String... settings) {
        this.jvmOptions = jvmOptions;
        this.folder = folder;
        this.port = port;
        this.arguments = new ArrayList<>(List.of("serve", "--listen", address(), "--data-dir", "data-" + port));
        arguments.addAll(List.of("--set", "http.listen=127.0.0.1:" + (port + 2), "--set", "lease.default=1h"));
        List.of(settings).forEach(setting -> arguments.addAll(List.of("--set", setting)));
        this.process = start(heapMebibytes);
    }

    TestingProcess start(int heapMebibytes, String... settings) {
        List<String> line = new ArrayList<>(arguments);
        List.of(settings).forEach(setting -> line.addAll(List.of("--set", setting)));
        // The optimizing compiler pays off only in a long run.
        String options =
                jvmOptions + " -Xmx" + heapMebibytes + "m" + (heapMebibytes > 256 ? "" : " -XX:TieredStopAtLevel=1");
        process = TestingProcess.start(
                folder, TestingProcess.script(), Map.of("TAGBAHN_JVM_OPTS", options), line.toArray(String[]::new));
        return process;
    }

    NodeWithHeap awaitReady() {
        process.awaitLine("ready ");
        return this;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    URI uri(String path) {
        return URI.create("http://127.0.0.1:" + (port + 2) + path);
    }

    /** Returns a client of this node alone. */
    RegistryClient connect() {
        return RegistryClient.connect(TestClients.patient(address()));
    }

    NodeReport report() {
        try (RegistryClient client = connect()) {
            return client.engine().report();
        }
    }

    /** Collects the garbage, and returns the bytes that are left. */
    long liveBytes() throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        String.valueOf(process.pid()),
                        "GC.class_histogram")
                .start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    String log() {
        return process.err();
    }

    void assertAlive() {
        assertThat(process.handle().isAlive()).as(log()).isTrue();
        assertThat(log()).doesNotContain("OutOfMemoryError");
    }

    void terminate() {
        assertThat(process.terminate().exitCode()).as(log()).isZero();
    }

    @Override
    public void close() {
        process.close();
        process.exitCode();
    }
}
