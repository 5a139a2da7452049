// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContextBuilder;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.health.ProbeResult;
import io.tagbahn.server.protocol.CheckResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIMatcher;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Probes real servers that respond correctly, incorrectly or not at all. */
@Tag("extended")
class NettyProberTest {

    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    private static final ProbeTargets HERE = new ProbeTargets(List.of(), List.of(), true);

    private final NettyProber prober = new NettyProber(HERE, 8);
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        prober.close();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private static Instance instance(HealthProbe probe, String host, int port) {
        return Instance.of(new ServiceName("s"), HostPort.parse(host + ":" + port))
                .withCheck(HealthCheck.of(probe).withTimeout(Duration.ofMillis(700)));
    }

    private static ProbeResult found(NettyProber by, Instance instance) throws Exception {
        return by.probe(instance).toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private ProbeResult found(HealthProbe probe, int port) throws Exception {
        return found(prober, instance(probe, "127.0.0.1", port));
    }

    /** The first handshake in a JVM loads its code for TLS, which takes seconds on a busy machine. */
    private ProbeResult foundByTls(HealthProbe probe, int port) throws Exception {
        return foundByTls(probe, port, Duration.ofSeconds(8));
    }

    private ProbeResult foundByTls(HealthProbe probe, int port, Duration timeout) throws Exception {
        Instance instance = instance(probe, "127.0.0.1", port);
        return found(
                prober,
                instance.withCheck(instance.check().orElseThrow().withTls().withTimeout(timeout)));
    }

    /** Starts a server that sends this text on every connection and keeps the connection open. */
    private int says(String answer) throws IOException {
        return says(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), answer);
    }

    private int says(ServerSocket server, String answer) {
        opened.add(server);
        Thread thread = new Thread(() -> serve(server, answer), "says");
        thread.setDaemon(true);
        thread.start();
        return server.getLocalPort();
    }

    private void serve(ServerSocket server, String answer) {
        try {
            while (true) {
                Socket socket = server.accept();
                opened.add(socket);
                OutputStream out = socket.getOutputStream();
                out.write(answer.getBytes(StandardCharsets.ISO_8859_1));
                out.flush();
            }
        } catch (IOException e) {
            assertThat(server.isBound()).isTrue(); // closed by the test, or by the prober once it has read enough
        }
    }

    @Test
    void portThatTakesConnectionsPassesAndOneThatDoesNotFails() throws Exception {
        int port;
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            port = server.getLocalPort();
            assertThat(found(new HealthProbe.Tcp(), port)).isEqualTo(ProbeResult.PASSED);
        }
        assertThat(found(new HealthProbe.Tcp(), port)).isEqualTo(ProbeResult.failed("connection refused"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"200 OK", "204 No Content", "299 Fine"})
    void httpPassesWithSuccess(String status) throws Exception {
        assertThat(found(
                        new HealthProbe.Http("/ready?full=1", ""),
                        says("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n")))
                .isEqualTo(ProbeResult.PASSED);
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.0 200 OK|Content-Length: 2||ok, PASSED",
        "HTTP/1.1 103 Early Hints||HTTP/1.1 204 No Content||, PASSED",
        "HTTP/1.1 503 Busy||, FAILED"
    })
    void bareLineFeedsGiveTheSameResult(String lines, ProbeResult.Kind kind) throws Exception {
        HealthProbe probe = new HealthProbe.Http("/", "");
        ProbeResult result = found(probe, says(lines.replace("|", "\n")));

        assertThat(result).isEqualTo(found(probe, says(lines.replace("|", "\r\n"))));
        assertThat(result.kind()).isEqualTo(kind);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 99999\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\nfffff\r\n", "\r\n"})
    void bodyThatHangsFailsUnlessItIsLong(String framing) throws Exception {
        HealthProbe probe = new HealthProbe.Http("/", "");
        String start = "HTTP/1.1 200 OK\r\n" + framing;

        assertThat(found(probe, says(start + "{")))
                .isEqualTo(ProbeResult.failed("the response did not end within 700 ms"));
        assertThat(found(probe, says(start + "x".repeat(10 << 10)))).isEqualTo(ProbeResult.PASSED);
    }

    @ParameterizedTest
    @CsvSource({"Server: plain, PASSED", "Content-Length: 2, PASSED", "Content-Length: 3, FAILED"})
    void closingTheConnectionEndsOnlyABodyWithoutALength(String header, CheckResponse.Outcome outcome)
            throws Exception {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletionStage<ProbeResult> result =
                    prober.probe(instance(new HealthProbe.Http("/", ""), "127.0.0.1", server.getLocalPort()));
            try (Socket socket = server.accept()) {
                socket.setSoLinger(true, 0); // a server that leaves the request unread resets the connection
                assertThat(socket.getInputStream().read()).isEqualTo('G');
                socket.getOutputStream()
                        .write(("HTTP/1.0 200 OK\r\n" + header + "\r\n\r\nok").getBytes(StandardCharsets.US_ASCII));
            }

            assertThat(result.toCompletableFuture().join().outcome()).isEqualTo(outcome);
        }
    }

    @Test
    void interimResponsesAreSkipped() throws Exception {
        HealthProbe probe = new HealthProbe.Http("/", "");
        String early = "HTTP/1.1 103 Early Hints\r\n\r\n";
        assertThat(found(probe, says(early + OK))).isEqualTo(ProbeResult.PASSED);
        assertThat(found(probe, says(early.repeat(100))).outcome()).isEqualTo(CheckResponse.Outcome.FAILED);
    }

    @Test
    void httpFailsWithAnythingElse() throws Exception {
        HealthProbe probe = new HealthProbe.Http("/", "");
        Map<String, String> reasons = Map.of(
                "HTTP/1.1 503 Busy\r\n\r\n",
                "HTTP 503",
                "HTTP/1.1 404 Gone\r\n\r\n",
                "HTTP 404",
                "HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1/\r\n\r\n",
                "HTTP 302 (redirects are not followed)",
                "SSH-2.0-OpenSSH_9.2\r\n\r\n",
                "not an HTTP response",
                "HTTP/1.1 200 " + "x".repeat(100_000) + "\r\n\r\n",
                "not an HTTP response",
                "HTTP/1.1 200 OK\r\nA: " + "x".repeat(100_000) + "\r\n\r\n",
                "not an HTTP response",
                "",
                "no response within 700 ms",
                "HTTP/1.1 200 OK\r\nHalf-a-head: ",
                "no response within 700 ms");
        for (Map.Entry<String, String> each : reasons.entrySet()) {
            assertThat(found(probe, says(each.getKey())))
                    .as(each.getKey().substring(0, Math.min(40, each.getKey().length())))
                    .isEqualTo(ProbeResult.failed(each.getValue()));
        }
    }

    @Test
    void grpcIsServingOrNot() throws Exception {
        TestingGrpc server = new TestingGrpc();
        opened.add(server);
        server.set("obras.v1", 2);
        String longName = "a".repeat(100);
        server.set(longName, 1);
        assertThat(found(new HealthProbe.Grpc(""), server.port())).isEqualTo(ProbeResult.PASSED);
        assertThat(found(new HealthProbe.Grpc(longName), server.port())).isEqualTo(ProbeResult.PASSED);
        assertThat(found(new HealthProbe.Grpc("obras.v1"), server.port()))
                .isEqualTo(ProbeResult.failed("not serving (2)"));
        assertThat(found(new HealthProbe.Grpc("unheard.of"), server.port()))
                .isEqualTo(ProbeResult.failed("gRPC status 5"));
    }

    @Test
    void earlyServerBytesAreNotLost() throws Exception {
        TestingGrpc server = new TestingGrpc();
        opened.add(server);
        Set<ProbeResult> found = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            List<CompletionStage<ProbeResult>> under = new ArrayList<>();
            for (int at = 0; at < 6; at++) {
                under.add(prober.probe(instance(new HealthProbe.Grpc(""), "127.0.0.1", server.port())));
            }
            for (CompletionStage<ProbeResult> each : under) {
                found.add(each.toCompletableFuture().get(10, TimeUnit.SECONDS));
            }
        }
        assertThat(found).containsExactly(ProbeResult.PASSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", OK, "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0", "\u00ff\u00ff\u00ff\u0004\0\0\0\0\0"})
    void nonHttp2ServerFailsTheGrpcProbe(String answer) throws Exception {
        assertThat(found(new HealthProbe.Grpc(""), says(answer)).outcome()).isEqualTo(CheckResponse.Outcome.FAILED);
    }

    @Test
    void tlsProbesAcceptAnyCertificateAndSendTheServerName(@TempDir Path folder) throws Exception {
        KeyManagerFactory keys = TestingCertificate.make(folder);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        ServerSocketFactory servers = context.getServerSocketFactory();
        InetAddress here = InetAddress.getLoopbackAddress();
        HealthProbe http = new HealthProbe.Http("/", "");
        int works = says(servers.createServerSocket(0, 50, here), OK);
        int fails = says(servers.createServerSocket(0, 50, here), "HTTP/1.1 503 Busy\r\n\r\n");
        assertThat(foundByTls(http, works)).isEqualTo(ProbeResult.PASSED);
        assertThat(foundByTls(http, fails)).isEqualTo(ProbeResult.failed("HTTP 503"));
        assertThat(foundByTls(new HealthProbe.Tcp(), works)).isEqualTo(ProbeResult.PASSED);
        assertServerNameIsSent(servers);
        TestingGrpc grpc = new TestingGrpc(SslContextBuilder.forServer(keys)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2))
                .build());
        opened.add(grpc);
        grpc.set("obras.v1", 2);
        assertThat(foundByTls(new HealthProbe.Grpc(""), grpc.port())).isEqualTo(ProbeResult.PASSED);
        assertThat(foundByTls(new HealthProbe.Grpc("obras.v1"), grpc.port()))
                .isEqualTo(ProbeResult.failed("not serving (2)"));
    }

    private void assertServerNameIsSent(ServerSocketFactory servers) throws Exception {
        List<String> names = new CopyOnWriteArrayList<>();
        SNIMatcher onlyShop = new SNIMatcher(StandardConstants.SNI_HOST_NAME) {
            @Override
            public boolean matches(SNIServerName name) {
                names.add(((SNIHostName) name).getAsciiName());
                return ((SNIHostName) name).getAsciiName().startsWith("shop");
            }
        };
        for (String host : List.of("shop.example:8443", "shop.example.", "shop", "", "127.0.0.1:80", "[::1]", "blog")) {
            var server = (SSLServerSocket) servers.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
            SSLParameters parameters = server.getSSLParameters();
            parameters.setSNIMatchers(List.of(onlyShop));
            server.setSSLParameters(parameters);
            assertThat(foundByTls(new HealthProbe.Http("/", host), says(server, OK)))
                    .as(host)
                    .isEqualTo(
                            host.equals("blog")
                                    ? ProbeResult.failed("TLS error: the server does not know the host name; "
                                            + "set hostHeader (unrecognized_name)")
                                    : ProbeResult.PASSED);
        }
        assertThat(names).containsExactly("shop.example", "shop.example", "shop", "blog");
    }

    @Test
    void resetOrClosedConnectionFailsEveryKindOfProbe() throws Exception {
        for (boolean reset : List.of(true, false)) {
            for (HealthProbe probe : List.of(new HealthProbe.Http("/", ""), new HealthProbe.Grpc(""))) {
                for (boolean tls : List.of(true, false)) {
                    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                        HealthCheck check = HealthCheck.of(probe).withTimeout(Duration.ofSeconds(10));
                        var result = prober.probe(instance(probe, "127.0.0.1", server.getLocalPort())
                                .withCheck(tls ? check.withTls() : check));
                        try (Socket socket = server.accept()) {
                            socket.setSoLinger(reset, 0);
                        }
                        ProbeResult found = result.toCompletableFuture().get(10, TimeUnit.SECONDS);
                        assertThat(found.kind()).as(found.reason()).isEqualTo(ProbeResult.Kind.FAILED);
                    }
                }
            }
        }
    }

    @Test
    void nameThatDoesNotResolveFailsAndOnlyAnAnswerProvesTheNetwork() throws Exception {
        String noSuchName =
                catchThrowable(() -> InetAddress.getAllByName("gone..invalid")).getMessage();
        NettyProber.Resolver resolver = name -> {
            throw new UnknownHostException(
                    name + ": " + (name.equals("gone") ? noSuchName : "Temporary failure in name resolution"));
        };
        try (NettyProber unresolved = new NettyProber(HERE, 8, resolver)) {
            assertThat(found(unresolved, instance(new HealthProbe.Tcp(), "gone", 80)))
                    .isEqualTo(ProbeResult.failed("host name does not resolve"));
            assertThat(found(unresolved, instance(new HealthProbe.Tcp(), "other", 80)))
                    .isEqualTo(ProbeResult.unreachable("host name does not resolve"));
        }
    }

    @Test
    void plaintextServerFailsTheTlsProbe() throws Exception {
        for (HealthProbe probe :
                List.of(new HealthProbe.Tcp(), new HealthProbe.Http("/", ""), new HealthProbe.Grpc(""))) {
            assertThat(foundByTls(probe, says(OK)))
                    .isEqualTo(ProbeResult.failed("TLS error: the port does not use TLS"));
            assertThat(foundByTls(probe, says(""), Duration.ofMillis(700)))
                    .isEqualTo(ProbeResult.failed("no response within 700 ms"));
        }
    }

    @Test
    void deniedAddressIsNotProbed() throws Exception {
        try (NettyProber careful = new NettyProber(new ProbeTargets(List.of(), List.of(), false), 8)) {
            int port = says(OK);
            for (String host : List.of("127.0.0.1", "localhost", "0.0.0.0", "[::ffff:127.0.0.1]", "[::1]", "[::]")) {
                ProbeResult finding = found(careful, instance(new HealthProbe.Tcp(), host, port));
                assertThat(finding.outcome()).as(host).isEqualTo(CheckResponse.Outcome.UNKNOWN);
                assertThat(finding.kind()).as(host).isEqualTo(ProbeResult.Kind.NOT_ALLOWED);
            }
        }
    }

    @Test
    void probesAboveTheConcurrencyLimitAreSkipped() throws Exception {
        int port = says("");
        List<java.util.concurrent.CompletableFuture<ProbeResult>> under = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            under.add(prober.probe(instance(new HealthProbe.Http("/", ""), "127.0.0.1", port))
                    .toCompletableFuture());
        }
        int unknown = 0;
        for (var each : under) {
            unknown += each.get(10, TimeUnit.SECONDS).outcome() == CheckResponse.Outcome.UNKNOWN ? 1 : 0;
        }
        assertThat(unknown).isEqualTo(4);
        assertThat(found(new HealthProbe.Tcp(), port)).as("room again").isEqualTo(ProbeResult.PASSED);
    }

    @Test
    void slowResolverIsInconclusiveAndSkipsFinishedChecks() throws Exception {
        Semaphore answers = new Semaphore(0);
        Set<String> asked = ConcurrentHashMap.newKeySet();
        NettyProber.Resolver resolver = name -> {
            asked.add(name);
            if (name.startsWith("slow")) {
                answers.acquireUninterruptibly();
            }
            return List.of(InetAddress.getLoopbackAddress());
        };
        int port = says("");
        HealthProbe tcp = new HealthProbe.Tcp();
        HealthCheck brief = HealthCheck.of(tcp).withTimeout(Duration.ofMillis(20));
        try (NettyProber slow = new NettyProber(HERE, 8, resolver)) {
            for (int i = 0; i < 5; i++) {
                assertThat(found(slow, instance(tcp, "slow" + i, port).withCheck(brief)))
                        .isEqualTo(ProbeResult.unknown("host name resolution timed out"));
            }
            answers.release(5);
            assertThat(found(slow, instance(tcp, "quick", port))).isEqualTo(ProbeResult.PASSED);
            assertThat(asked).as("one for each thread, and the last").hasSizeLessThanOrEqualTo(3);
        }
    }
}
