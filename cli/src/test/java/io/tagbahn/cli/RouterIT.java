// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The router as a process, with the launcher's JVM options. */
@Tag("slow")
final class RouterIT {

    private static final long BODY_BYTES = 1L << 30;

    @Test
    void gigabyteStreamsBothWaysThroughASmallHeapAndSigtermDrains(@TempDir Path folder) throws IOException {
        HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        backend.createContext("/", exchange -> {
            long received = exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            exchange.sendResponseHeaders(200, received);
            writeZeros(exchange.getResponseBody(), received);
        });
        backend.start();
        try (TestingNode node = TestingNode.start(folder.resolve("node"));
                RegistryClient registry = TestClients.connect(node.address());
                TestingProcess router = TestingProcess.start(
                        folder,
                        TestingProcess.script(),
                        Map.of("TAGBAHN_JVM_OPTS", "-Xmx128m"),
                        "route",
                        "--registry=" + node.address(),
                        "--listen=127.0.0.1:0",
                        "--drain-timeout=2m",
                        "--to=mirror")) {
            registry.register("mirror", "127.0.0.1:" + backend.getAddress().getPort());
            var url = URI.create("http://" + router.awaitLine("ready http=")).toURL();
            await().ignoreExceptions().until(() -> ((HttpURLConnection) url.openConnection()).getResponseCode() == 200);

            HttpURLConnection upload = (HttpURLConnection) url.openConnection();
            upload.setDoOutput(true);
            upload.setReadTimeout(60_000);
            upload.setFixedLengthStreamingMode(BODY_BYTES);
            writeZeros(upload.getOutputStream(), BODY_BYTES);
            try (InputStream download = upload.getInputStream()) {
                router.terminate();
                assertThat(download.transferTo(OutputStream.nullOutputStream())).isEqualTo(BODY_BYTES);
            }
            assertThat(router.exitCode()).as(router.err()).isZero();
        } finally {
            backend.stop(0);
        }
    }

    private static void writeZeros(OutputStream out, long count) throws IOException {
        byte[] block = new byte[1 << 16];
        try (out) {
            for (long left = count; left > 0; left -= block.length) {
                out.write(block, 0, (int) Math.min(block.length, left));
            }
        }
    }
}
