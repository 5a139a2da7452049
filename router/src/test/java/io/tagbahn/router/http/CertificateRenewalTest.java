// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.net.Pem;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.testsupport.IssuedCertificate;
import io.tagbahn.testsupport.IssuedCertificate.Usage;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class CertificateRenewalTest {

    @Test
    void certificateIsServedOnceItIsValidAndExpiresWithItsIssuer(@TempDir Path folder) throws Exception {
        IssuedCertificate root = IssuedCertificate.authority("root");
        Path authority = root.write(folder.resolve("ca.pem"));
        Path file = root.issue("first", Usage.SERVER).write(folder.resolve("router.pem"));
        ProxyTls tls = new ProxyTls(Optional.of(new ProxyTls.Identity(file, file)), Optional.empty(), Optional.empty());
        try (ProxyFixture fixture = new ProxyFixture(folder)) {
            Router router =
                    fixture.router(RouterConfig.defaults(), ProxyFixture.plain().withTls(tls));
            Instant now = Instant.now();
            Instant issuerExpiry = now.plus(Duration.ofDays(3));

            root.issue("intermediate", Usage.AUTHORITY, now, issuerExpiry)
                    .issue("second", Usage.SERVER, now.plusSeconds(3), now.plus(Duration.ofDays(60)))
                    .write(file);

            // A handshake that fails meanwhile fails the test.
            await().pollInterval(Duration.ofMillis(300))
                    .until(() -> subject(router.address("http"), authority).equals("CN=second"));
            String metric = "tagbahn_router_certificate_expiry_timestamp_seconds{listener=\"http\",peer=";
            assertThat(fixture.metrics(router))
                    .contains(metric + "\"clients\"} " + (double) issuerExpiry.getEpochSecond())
                    .contains(metric + "\"instances\"} +Inf");
        }
    }

    @Test
    void clientsOfEitherRootAcceptACrossSignedChain(@TempDir Path folder) throws Exception {
        IssuedCertificate former = IssuedCertificate.authority("former");
        IssuedCertificate next = IssuedCertificate.authority("next");
        IssuedCertificate issuer = former.issue("intermediate", Usage.AUTHORITY);
        Instant now = Instant.now();
        Instant until = now.plus(Duration.ofDays(30));
        IssuedCertificate leaf = issuer.issue("router", Usage.SERVER, now, until);
        Path file = leaf.write(folder.resolve("router.pem"), List.of(issuer, next.crossSign(issuer, now, until), leaf));
        ProxyTls tls = new ProxyTls(Optional.of(new ProxyTls.Identity(file, file)), Optional.empty(), Optional.empty());
        try (ProxyFixture fixture = new ProxyFixture(folder)) {
            Router router =
                    fixture.router(RouterConfig.defaults(), ProxyFixture.plain().withTls(tls));

            for (IssuedCertificate root : List.of(former, next)) {
                assertThat(subject(router.address("http"), root.write(folder.resolve("ca.pem"))))
                        .isEqualTo("CN=router");
            }
            assertThat(fixture.metrics(router))
                    .contains(
                            "tagbahn_router_certificate_lifetime_seconds{listener=\"http\",peer=\"clients\"} 2592000.0");
        }
    }

    private static String subject(InetSocketAddress address, Path authority) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, Pem.trustManagers(Pem.certificates(authority, "")), null);
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(address.getAddress(), address.getPort())) {
            socket.startHandshake();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }
}
