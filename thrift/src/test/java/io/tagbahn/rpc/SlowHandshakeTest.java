// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.net.EventLoops;
import io.tagbahn.net.ThrowawayTls;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.thrift.Discovery;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A server takes longer for a TLS handshake than its client's calls wait. */
@ExtendWith(NoLeaks.class)
@Tag("extended")
final class SlowHandshakeTest {

    private static final RpcClientConfig IMPATIENT = RpcClientConfig.builder()
            .connectTimeout(Duration.ofMillis(200))
            .whileDisconnected(RpcClientConfig.WhileDisconnected.FAIL)
            .build();

    @Test
    void callsFailOverButTheHandshakeGoesOn() throws Exception {
        RpcWarmUp.loadTls();
        SSLContext context = ThrowawayTls.newContext();
        Tls clientTls = new Tls(context, true, new AtomicInteger());
        try (EventLoops serverLoops = EventLoops.start("slow-server", 1, System::nanoTime);
                EventLoops clientLoops = EventLoops.start("client", 1, System::nanoTime);
                RpcServer server = RpcServer.start(
                        serverLoops,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        new TestService().service(),
                        RpcLimits.defaults(),
                        new Tls(context, false, new AtomicInteger()));
                RpcClient client = RpcClient.create(
                        clientLoops, server.address(), IMPATIENT, Optional.of(clientTls), new SplittableRandom(1))) {
            CompletableFuture<Void> resumed = new CompletableFuture<>();
            serverLoops.group().execute(resumed::join);
            try {
                for (int round = 0; round < 3; round++) {
                    await().untilAsserted(() -> assertThat(call(client))
                            .failsWithin(PATIENCE)
                            .withThrowableThat()
                            .withMessageContainingAll("cannot connect", "handshake timed out after 200ms"));
                }
            } finally {
                resumed.complete(null);
            }

            await().untilAsserted(() -> assertThat(call(client)).succeedsWithin(PATIENCE));
            assertThat(clientTls.engines()).hasValue(1);
        }
    }

    private static CompletionStage<Discovery.owners_result> call(RpcClient client) {
        return client.call("owners", new Discovery.owners_args("x", null), Discovery.owners_result::new, PATIENCE);
    }

    private record Tls(SSLContext context, boolean isClient, AtomicInteger engines) implements TlsProvider {
        @Override
        public SSLEngine newEngine() {
            engines.incrementAndGet();
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(isClient);
            return engine;
        }

        @Override
        public String admit(SSLSession session) {
            return "";
        }
    }
}
