// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.tagbahn.net.Pem;
import io.tagbahn.router.ClientMemory;
import io.tagbahn.testsupport.IssuedCertificate;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many clients start their TLS handshakes at once, as they do when another router stops. */
@Tag("extended")
final class HandshakeBurstTest {

    private static final int CLIENTS = 40;

    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void requestOnAnOpenConnectionDoesNotWaitForTheBurst(@TempDir Path folder) throws Exception {
        Path file = IssuedCertificate.authority("router").write(folder.resolve("router.pem"));
        HttpConfig config = ProxyFixture.plain()
                .withTls(new ProxyTls(
                        Optional.of(new ProxyTls.Identity(file, file)), Optional.empty(), Optional.empty()));
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(null, Pem.trustManagers(Pem.certificates(file, "")), null);
        CompletableFuture<HttpServerRequest> request = new CompletableFuture<>();
        CompletableFuture<Integer> handshakesBeforeBody = new CompletableFuture<>();
        try (TlsReloader tls = new TlsReloader(config.tls());
                HttpRuntime runtime = new HttpRuntime(
                        1,
                        config.limits(),
                        new ClientMemory(Runtime.getRuntime().maxMemory()),
                        /* usesTls= */ true,
                        () -> 0);
                Socket open = client.getSocketFactory().createSocket()) {
            int port = runtime.vertx()
                    .createHttpServer(HttpListener.serverOptions(config, tls))
                    .requestHandler(head ->
                            request.complete(head.endHandler(end -> handshakesBeforeBody.complete(countAnswered()))))
                    .listen()
                    .await()
                    .actualPort();
            open.setTcpNoDelay(true);
            open.connect(new InetSocketAddress(config.address().getAddress(), port));
            open.getOutputStream().write("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n".getBytes(US_ASCII));
            var connection = Pipelines.context(
                    request.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).connection());
            assertThat(connection.pipeline().get(SslHandler.class).engine())
                    .isInstanceOf(ReferenceCountedOpenSslEngine.class);
            for (int i = 0; i < CLIENTS; i++) {
                sockets.add(new Socket(config.address().getAddress(), port));
            }
            await().until(() -> runtime.connections() == CLIENTS + 1);

            // On its own event loop, the server reads nothing in between.
            connection
                    .executor()
                    .submit(() -> {
                        sendClientHellos(client);
                        open.getOutputStream().write('.');
                        return null;
                    })
                    .get();

            assertThat(handshakesBeforeBody.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isLessThan(CLIENTS / 4);
            await().until(() -> countAnswered() == CLIENTS);
        }
    }

    private void sendClientHellos(SSLContext client) throws IOException {
        SSLEngine engine = client.createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        for (Socket socket : sockets) {
            socket.getOutputStream().write(hello.array(), 0, hello.position());
        }
    }

    private int countAnswered() {
        try {
            int answered = 0;
            for (Socket socket : sockets) {
                answered += Integer.signum(socket.getInputStream().available());
            }
            return answered;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
