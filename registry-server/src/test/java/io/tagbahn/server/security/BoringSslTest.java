// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.ReferenceCounted;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.Pem;
import io.tagbahn.net.TlsIdentity;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.testsupport.IssuedCertificate;
import io.tagbahn.thrift.peer.Gossip;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node uses BoringSSL where it can, and accepts and refuses the same keys as with the JDK. */
@Tag("slow") // needs OpenSSL
final class BoringSslTest {

    private static final String FILES = """
            set -e
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca -keyout ca.key -out ca.pem
            openssl rand -base64 32 >gossip.keys
            for name in P-256 P-384 P-521 rsa ed25519 ed448; do
              case $name in P-*) type="ec -pkeyopt ec_paramgen_curve:$name" ;; *) type=$name ;; esac
              mkdir $name
              cp ca.pem gossip.keys $name
              openssl req -x509 -newkey $type -nodes -subj /CN=node -CA ca.pem -CAkey ca.key \
                -addext subjectAltName=URI:tagbahn:books/a -keyout $name/node.key -out $name/node.pem
            done
            cp -r P-256 rotating
            """;

    @TempDir
    private static Path folder;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final EventLoops loops = closeLater(EventLoops.start("tls-test", 1, System::nanoTime));

    @BeforeAll
    static void writeFiles() throws Exception {
        Process openssl = new ProcessBuilder("sh", "-c", FILES)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        assertThat(openssl.waitFor()).as(output).isZero();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable part : opened) {
            part.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"P-256, true", "P-384, true", "rsa, true", "P-521, false", "ed25519, false", "ed448, false"})
    void everyTypeOfKeyWorksForNodesAndClients(String key, boolean isSupported) throws Exception {
        ReloadingTls own = clientPort(key, Optional.empty());
        assertThat(usesBoringSsl(own)).isEqualTo(isSupported);
        for (TlsProvider port : List.of(own, clientPort("P-256", Optional.of(folder.resolve("ca.pem"))))) {
            RpcServer server = serve(port);
            assertThat(failureOfCall(server, client(key, "TLSv1.3"))).isEmpty();
            assertThat(failureOfCall(server, client(key, "TLSv1.2"))).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"P-256, P-256", "rsa, P-384"})
    void nodesWithCommonKeysStayWithBoringSsl(String serverKey, String clientKey) throws Exception {
        TlsProvider accepting = keys(serverKey).accepting();
        TlsProvider connecting = keys(clientKey).connecting(Optional.of("a"));

        assertThat(failureOfCall(serve(accepting), connecting)).isEmpty();
        assertThat(List.of(accepting, connecting)).allMatch(BoringSslTest::usesBoringSsl);
    }

    @ParameterizedTest
    @CsvSource({"P-256, P-521", "P-521, P-256", "P-256, ed25519", "ed25519, P-256"})
    void nodeConnectsWithAKeyThatBoringSslCannotVerifyAtTheSecondAttempt(String serverKey, String clientKey)
            throws Exception {
        TlsProvider accepting = keys(serverKey).accepting();
        TlsProvider connecting = keys(clientKey).connecting(Optional.of("a"));
        RpcServer server = serve(accepting);

        assertThat(failureOfCall(server, connecting)).isPresent();
        await().until(() -> !usesBoringSsl(accepting) && !usesBoringSsl(connecting));

        assertThat(failureOfCall(server, connecting)).isEmpty();
    }

    @Test
    void nodeOfARemovedAuthorityLearnsThatItIsRefused() throws Exception {
        ClusterKeys keys = keys("rotating");
        RpcServer server = serve(keys.accepting());
        TlsProvider connecting = keys("P-256").connecting(Optional.of("a"));
        assertThat(failureOfCall(server, connecting)).isEmpty();

        IssuedCertificate.authority("ca").write(folder.resolve("rotating/ca.pem"));
        keys.reload();

        assertThat(failureOfCall(server, connecting)).get().matches(RpcClient::isTlsRejection);
        assertThat(List.of(keys.accepting(), connecting)).allMatch(BoringSslTest::usesBoringSsl);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void clientOfARemovedAuthorityCannotResumeItsSession(String protocol) throws Exception {
        Path authorities = Files.copy(folder.resolve("ca.pem"), folder.resolve(protocol + ".pem"));
        ReloadingTls tls = clientPort("P-256", Optional.of(authorities));
        RpcServer server = serve(tls);
        TlsProvider client = client("P-256", protocol);
        assertThat(failureOfCall(server, client)).isEmpty();

        IssuedCertificate.authority("other").write(authorities);
        tls.reload();

        assertThat(failureOfCall(server, client)).isPresent();
    }

    @Test
    void reloadFreesTheOldContextWithItsLastConnection() throws Exception {
        ReloadingTls tls = clientPort("P-256", Optional.empty());
        ClusterKeys keys = keys("P-256");
        List<SSLEngine> engines = List.of(
                tls.newEngine(),
                keys.accepting().newEngine(),
                keys.connecting(Optional.empty()).newEngine());

        tls.reload();
        keys.reload();

        for (SSLEngine engine : engines) {
            var context = assertThat(engine).extracting("parentContext", type(ReferenceCounted.class));
            context.returns(1, ReferenceCounted::refCnt);
            ReferenceCountUtil.release(engine);
            context.returns(0, ReferenceCounted::refCnt);
        }
    }

    private <T extends AutoCloseable> T closeLater(T part) {
        opened.push(part);
        return part;
    }

    static boolean usesBoringSsl(TlsProvider tls) {
        SSLEngine engine = tls.newEngine();
        ReferenceCountUtil.release(engine);
        return engine instanceof ReferenceCountedOpenSslEngine;
    }

    private ClusterKeys keys(String key) throws BadKeys {
        return closeLater(ClusterKeys.open(folder.resolve(key), "books", "a", InstantSource.system()));
    }

    private ReloadingTls clientPort(String key, Optional<Path> authorities) throws BadKeys {
        TlsFiles files =
                new TlsFiles(folder.resolve(key + "/node.pem"), folder.resolve(key + "/node.key"), authorities);
        return closeLater(ReloadingTls.open(files, Optional.empty(), InstantSource.system()));
    }

    /** Returns a client of the JDK that resumes its sessions. */
    private static TlsProvider client(String key, String protocol) throws Exception {
        TlsIdentity identity = TlsIdentity.readValid(
                folder.resolve(key + "/node.pem"), folder.resolve(key + "/node.key"), Instant.now(), "");
        SSLContext context = SSLContext.getInstance(protocol);
        context.init(identity.keyManagers(), Pem.trustManagers(Pem.certificates(folder.resolve("ca.pem"), "")), null);
        return new TlsProvider() {
            @Override
            public SSLEngine newEngine() {
                SSLEngine engine = context.createSSLEngine("node", 1);
                engine.setUseClientMode(true);
                return engine;
            }

            @Override
            public String admit(SSLSession session) {
                return "";
            }
        };
    }

    private RpcServer serve(TlsProvider tls) {
        RpcService service = RpcService.builder()
                .method(
                        "exchange",
                        Gossip.exchange_args::new,
                        (arguments, call) ->
                                CompletableFuture.completedFuture(new Gossip.exchange_result().setSuccess(new byte[0])))
                .build();
        RpcLimits limits = RpcLimits.builder().firstFrameTimeout(PATIENCE).build();
        return closeLater(RpcServer.start(
                loops, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), service, limits, tls));
    }

    private Optional<Throwable> failureOfCall(RpcServer server, TlsProvider tls) {
        RpcClientConfig config = RpcClientConfig.builder()
                .connectTimeout(PATIENCE)
                .whileDisconnected(RpcClientConfig.WhileDisconnected.FAIL)
                .build();
        try (RpcClient client =
                RpcClient.create(loops, server.address(), config, Optional.of(tls), new SplittableRandom(1))) {
            var arguments = new Gossip.exchange_args().setSender("a").setMessage(new byte[0]);
            return client.call("exchange", arguments, Gossip.exchange_result::new, PATIENCE)
                    .handle((result, failure) -> Optional.ofNullable(failure))
                    .toCompletableFuture()
                    .join();
        }
    }
}
