// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.net.EventLoops;
import io.tagbahn.net.ThrowawayTls;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.thrift.Discovery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients start their TLS handshakes at once, as they do when another node stops. */
@ExtendWith(NoLeaks.class)
@Tag("extended")
final class HandshakeBurstTest {

    private static final int CLIENTS = 40;

    private final EventLoops loops = EventLoops.start("rpc-test", 1, System::nanoTime);
    private final List<Socket> sockets = new ArrayList<>();

    /** The numbers of the clients whose ClientHello the server has processed, in that order. */
    private final Set<Integer> started = new CopyOnWriteArraySet<>();

    private SSLContext context;

    @BeforeEach
    void createKeys() throws Exception {
        context = ThrowawayTls.newContext();
    }

    @AfterEach
    void stop() throws IOException {
        closeSockets();
        loops.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callOnAnOpenConnectionDoesNotWaitForTheBurst(boolean isMemberPort) throws Exception {
        try (RpcServer server = startServer(isMemberPort);
                RpcClient client = RpcClient.create(
                        loops,
                        server.address(),
                        RpcClientConfig.builder().connectTimeout(PATIENCE).build(),
                        Optional.of(new Tls(true)),
                        new SplittableRandom(1))) {
            assertThat(countHandshakesAtResponse(client)).succeedsWithin(PATIENCE);

            int handshakes =
                    sendBurst(server, () -> countHandshakesAtResponse(client)).get();

            assertThat(handshakes).isLessThan(CLIENTS / 4);
            await().until(() -> started.size() == CLIENTS);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void handshakesOfClientsThatHaveGivenUpAreSkipped(boolean isMemberPort) throws Exception {
        try (RpcServer server = startServer(isMemberPort)) {
            sendBurst(server, () -> {
                closeSockets();
                return null;
            });

            await().until(() -> server.stats().connectionsOpen() == 0);
            assertThat(started.size()).isLessThan(CLIENTS / 4);
        }
    }

    @Test
    void newestConnectionGoesFirst() throws Exception {
        try (RpcServer server = startServer(true)) {
            sendBurst(server, () -> null);

            await().until(() -> started.size() == CLIENTS);
            assertThat(started).containsSubsequence(CLIENTS - 1, 0);
        }
    }

    @Test
    void otherNodeGoesBeforeNewerClients() throws Exception {
        try (RpcServer clientPort = startServer(false);
                RpcServer memberPort = startServer(true);
                Socket member = new Socket(
                        memberPort.address().getAddress(), memberPort.address().getPort())) {
            await().until(() -> memberPort.stats().connectionsOpen() == 1);

            sendBurst(clientPort, () -> {
                member.getOutputStream().write(createClientHello(CLIENTS));
                return null;
            });

            await().until(() -> started.size() == CLIENTS + 1);
            assertThat(List.copyOf(started).indexOf(CLIENTS)).isLessThan(CLIENTS / 4);
        }
    }

    private RpcServer startServer(boolean isMemberPort) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        RpcService service = new TestService().service();
        RpcLimits limits =
                RpcLimits.defaults().toBuilder().firstFrameTimeout(PATIENCE).build();
        return isMemberPort
                ? RpcServer.start(loops, address, service, limits, new Tls(false))
                : RpcServer.start(loops, address, service, limits, AdmissionHook.open(), Optional.of(new Tls(false)));
    }

    /** Sends the burst and runs the task on the server's event loop, so that the server reads nothing in between. */
    private <T> T sendBurst(RpcServer server, Callable<T> task) throws Exception {
        int expected = server.stats().connectionsOpen() + CLIENTS;
        for (int i = 0; i < CLIENTS; i++) {
            sockets.add(
                    new Socket(server.address().getAddress(), server.address().getPort()));
        }
        await().until(() -> server.stats().connectionsOpen() == expected);
        return loops.group()
                .submit(() -> {
                    for (int i = 0; i < CLIENTS; i++) {
                        sockets.get(i).getOutputStream().write(createClientHello(i));
                    }
                    return task.call();
                })
                .get();
    }

    /** The message offers the client's number as its application protocol, so that the server's engine reports when it processes it. */
    private byte[] createClientHello(int client) throws IOException {
        SSLEngine engine = new Tls(true).newEngine();
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {Integer.toString(client)});
        engine.setSSLParameters(parameters);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    private CompletableFuture<Integer> countHandshakesAtResponse(RpcClient client) {
        return client.call("owners", new Discovery.owners_args("x", null), Discovery.owners_result::new, PATIENCE)
                .thenApply(result -> started.size())
                .toCompletableFuture();
    }

    private void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private final class Tls implements TlsProvider {
        private final boolean isClient;

        Tls(boolean isClient) {
            this.isClient = isClient;
        }

        @Override
        public SSLEngine newEngine() {
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(isClient);
            engine.setHandshakeApplicationProtocolSelector((same, offered) -> {
                started.add(Integer.valueOf(offered.get(0)));
                return "";
            });
            return engine;
        }

        @Override
        public String admit(SSLSession session) {
            return "";
        }
    }
}
