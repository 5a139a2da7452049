// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.client.RegistryClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Measures a node's time from launch to ready, a new client's time to its first response in a warm JVM, and the node's
 * first HTTP lookup.
 *
 * <pre>bench/run StartBench cli/target/tagbahn/bin/tagbahn</pre>
 */
public final class StartBench {

    private static final int STARTS = 15;
    private static final int HTTP_PORT = 8500;
    private static final String READY = "ready ";

    private StartBench() {}

    /** @param args the launcher of a distribution */
    public static void main(String[] args) throws IOException {
        if (args.length != 1 || !Files.isExecutable(Path.of(args[0]))) {
            System.err.println("usage: bench/run StartBench LAUNCHER   such as cli/target/tagbahn/bin/tagbahn");
            System.exit(2);
        }
        Path folder = Files.createTempDirectory("tagbahn-start");
        Histogram ready = new Histogram(3);
        Histogram answered = new Histogram(3);
        Histogram lookedUp = new Histogram(3);
        start(args[0], folder.resolve("warming"), new Histogram(3), new Histogram(3), new Histogram(3));
        for (int i = 0; i < STARTS; i++) {
            start(args[0], folder.resolve("node-" + i), ready, answered, lookedUp);
        }
        show("start to ready", ready);
        show("connect to first response", answered);
        show("first HTTP lookup", lookedUp);
    }

    private static void start(String launcher, Path folder, Histogram ready, Histogram answered, Histogram lookedUp)
            throws IOException {
        long startNanos = System.nanoTime();
        Process node = new ProcessBuilder(launcher, "serve", "--data-dir", folder.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader lines = node.inputReader(StandardCharsets.UTF_8)) {
            String line = lines.readLine();
            if (line == null || !line.startsWith(READY)) {
                throw new IOException("the node did not start; check that the default ports are free");
            }
            long readyNanos = System.nanoTime();
            ready.recordValue(readyNanos - startNanos);
            try (RegistryClient client = RegistryClient.connect(line.substring(READY.length()))) {
                client.register("books", "10.0.0.5:8080", "http://example.org/Book");
                answered.recordValue(System.nanoTime() - readyNanos);
                long askedNanos = System.nanoTime();
                HttpConnection.call(HTTP_PORT, HttpConnection.Request.get("/v1/services/books/instances"))
                        .require(List.of("10.0.0.5"));
                lookedUp.recordValue(System.nanoTime() - askedNanos);
            }
        } finally {
            node.destroyForcibly().onExit().join();
        }
    }

    private static void show(String what, Histogram nanos) {
        System.out.printf(
                "%s, %d times: median %.0f ms, longest %.0f ms%n",
                what, nanos.getTotalCount(), nanos.getValueAtPercentile(50) / 1e6, nanos.getMaxValue() / 1e6);
    }
}
