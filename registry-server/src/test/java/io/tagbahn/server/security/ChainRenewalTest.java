// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.security;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.net.Addresses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.Pem;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.testsupport.IssuedCertificate;
import io.tagbahn.testsupport.IssuedCertificate.Usage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replaces a node's certificate file, and lets clients of the JDK and of OpenSSL judge what it then presents with either TLS
 * implementation.
 *
 * <p>In the table, {@code a/b} is a certificate for {@code a} that {@code b} has signed. The roots are {@code root}, {@code next},
 * {@code former}, and {@code twin}, which has the name of {@code root}. Likewise, {@code rekeyed} has the name of {@code ca}.
 */
@Tag("slow") // needs OpenSSL
final class ChainRenewalTest {

    private static final Map<String, List<IssuedCertificate>> certificates = new HashMap<>();

    enum Outcome {
        RENEWED,
        ROTATED,
        KEPT
    }

    @TempDir
    private Path folder;

    @BeforeAll
    static void issueCertificates() throws Exception {
        IssuedCertificate root = add("root", IssuedCertificate.authority("root"));
        IssuedCertificate next = add("next", IssuedCertificate.authority("next"));
        IssuedCertificate former = add("former", IssuedCertificate.authority("former"));
        add("twin", IssuedCertificate.authority("root"));
        IssuedCertificate ca = add("ca", root.issue("ca", Usage.AUTHORITY));
        add("ca2", root.issue("ca2", Usage.AUTHORITY));
        add("rekeyed", root.issue("ca", Usage.AUTHORITY));
        add("sub", ca.issue("sub", Usage.AUTHORITY));
        add("no-ca", root.issue("no-ca", Usage.ANY));
        IssuedCertificate nextCa = add("next-ca", next.issue("next-ca", Usage.AUTHORITY));
        add("next-ca:expired", next.crossSign(nextCa, day(-9), day(-2)));
        add("ca:expired", root.crossSign(ca, day(-9), day(-2)));
        add("ca:future", root.crossSign(ca, day(2), day(99)));
        add("ca/next", next.crossSign(ca, day(-1), day(99)));
        add("next/root", root.crossSign(next, day(-1), day(99)));
        add("next/root:expired", root.crossSign(next, day(-9), day(-2)));
        add("root:expired", root.crossSign(root, day(-9), day(-2)));
        add("root/next", next.crossSign(root, day(-1), day(99)));
        add("root/next:future", next.crossSign(root, day(2), day(99)));
        add("root/former", former.crossSign(root, day(-1), day(99)));
        add("root/former:expired", former.crossSign(root, day(-9), day(-2)));
        for (int i = 0; i < 40; i++) {
            IssuedCertificate other = add("forty-roots", IssuedCertificate.authority("other-" + i));
            if (i < 10) {
                add("ten-roots", other);
                add("ca/ten-roots", other.crossSign(ca, day(-1), day(99)));
            }
        }
    }

    @ParameterizedTest(name = "{0} -> {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # Current file         | New file                               | Outcome | Clients trust
            leaf/root              | leaf/root                              | RENEWED | root
            leaf/root              | leaf/ca ca root                        | RENEWED | root
            leaf/root              | leaf/root ten-roots                    | RENEWED | root
            leaf/root              | leaf/root root:expired                 | RENEWED | root
            leaf/ca ca             | root ca leaf/ca ca                     | RENEWED | root
            leaf/ca ca             | leaf/root ca                           | RENEWED | root
            leaf/ca ca             | leaf/ca2 ca ca2                        | RENEWED | root
            leaf/ca ca             | leaf/rekeyed ca rekeyed                | RENEWED | root
            leaf/ca ca             | leaf/ca forty-roots ca                 | RENEWED | root
            leaf/ca ca             | leaf/ca ca/ten-roots ca                | RENEWED | root
            leaf/ca ca             | leaf/ca ca:expired ca:future ca        | RENEWED | root
            leaf/ca ca             | leaf/ca ca/next ca                     | RENEWED | root
            leaf/ca ca ca/next     | leaf/ca ca/next ca                     | RENEWED | root
            leaf/ca ca             | leaf/ca ca root/former:expired         | RENEWED | root
            leaf/ca ca             | leaf/ca ca root/former:expired former  | RENEWED | root
            leaf/ca ca             | leaf/ca ca root/next:future            | RENEWED | root
            leaf/ca ca             | leaf/ca ca root/next next/root         | RENEWED | root next
            leaf/ca ca             | leaf/next-ca next-ca next next/root    | RENEWED | root next
            leaf/ca ca:expired     | leaf/ca ca                             | RENEWED | root
            leaf/ca ca             | leaf/next-ca next-ca                   | ROTATED | next
            leaf/ca ca             | leaf/next                              | ROTATED | next
            leaf/root root         | leaf/twin                              | ROTATED | twin
            leaf/ca ca ca/next     | leaf/ca ca/next                        | ROTATED | next
            leaf/ca ca root/former | leaf/ca ca                             | ROTATED | root
            leaf/ca ca             | leaf/ca2 ca                            | KEPT    | root
            leaf/ca ca             | leaf/rekeyed ca root                   | KEPT    | root
            leaf/ca ca             | leaf/ca ten-roots                      | KEPT    | root
            leaf/ca ca             | leaf/ca                                | KEPT    | root
            leaf/ca ca             | leaf/ca ca:expired                     | KEPT    | root
            leaf/ca ca             | leaf/ca ca:future                      | KEPT    | root
            leaf/ca ca             | leaf/ca ca:expired ca/next             | KEPT    | root
            leaf/ca ca             | leaf/sub sub ca:expired                | KEPT    | root
            leaf/ca ca root/former | leaf/sub sub ca:expired                | KEPT    | root former
            leaf/ca ca             | leaf/no-ca no-ca                       | KEPT    | root
            leaf/ca ca             | leaf/next-ca next-ca next/root:expired | KEPT    | root
            leaf/ca ca             | leaf/next-ca next-ca:expired           | KEPT    | root
            leaf/ca ten-roots ca   | leaf/ca2 ca                            | KEPT    | root
            """)
    void clientsAcceptWhatTheNodePresents(String current, String renewed, Outcome outcome, String roots)
            throws Exception {
        Path file = install("current", current);
        ReloadingTls tls =
                ReloadingTls.open(new TlsFiles(file, file, Optional.empty()), Optional.empty(), InstantSource.system());
        RpcLimits limits = RpcLimits.builder().firstFrameTimeout(PATIENCE).build();
        try (EventLoops loops = EventLoops.start("tls-test", 1, System::nanoTime);
                RpcServer server = RpcServer.start(
                        loops,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        RpcService.builder().build(),
                        limits,
                        tls)) {
            install("renewed", renewed);
            tls.reload();

            for (boolean usesBoringSsl : List.of(true, false)) {
                assertThat(BoringSslTest.usesBoringSsl(tls)).isEqualTo(usesBoringSsl);
                for (String root : roots.split(" ", -1)) {
                    Path authority = named(root).get(0).write(folder.resolve("ca.pem"));
                    assertThat(subjectAcceptedByJava(server.address(), authority))
                            .isEqualTo(outcome == Outcome.KEPT ? "CN=current" : "CN=renewed");
                    assertOpenSslAccepts(server.address(), authority);
                }
                tls.close(); // This releases BoringSSL, so the JDK takes over.
            }
        }
        assertThat(tls.identity().rotation().isPresent()).isEqualTo(outcome == Outcome.ROTATED);
        assertThat(tls.expiresAt()).isInTheFuture();
    }

    private Path install(String subject, String names) throws Exception {
        IssuedCertificate leaf =
                named(names.replaceFirst(".*leaf/(\\S+).*", "$1")).get(0).issue(subject, Usage.SERVER);
        List<IssuedCertificate> content = new ArrayList<>();
        for (String name : names.split(" ", -1)) {
            content.addAll(name.startsWith("leaf/") ? List.of(leaf) : named(name));
        }
        return leaf.write(folder.resolve("node.pem"), content);
    }

    private static String subjectAcceptedByJava(InetSocketAddress address, Path authority) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, Pem.trustManagers(Pem.certificates(authority, "")), null);
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(address.getAddress(), address.getPort())) {
            socket.startHandshake();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    private static void assertOpenSslAccepts(InetSocketAddress address, Path authority) throws Exception {
        Process openssl = new ProcessBuilder(
                        "openssl",
                        "s_client",
                        "-brief",
                        "-verify_return_error",
                        "-CAfile",
                        authority.toString(),
                        "-connect",
                        Addresses.format(address))
                .redirectErrorStream(true)
                .start();
        openssl.getOutputStream().close();
        assertThat(new String(openssl.getInputStream().readAllBytes(), UTF_8)).contains("Verification: OK");
    }

    private static IssuedCertificate add(String name, IssuedCertificate certificate) {
        certificates.computeIfAbsent(name, same -> new ArrayList<>()).add(certificate);
        return certificate;
    }

    private static List<IssuedCertificate> named(String name) {
        return Objects.requireNonNull(certificates.get(name), name);
    }

    private static Instant day(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }
}
