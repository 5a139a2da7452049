// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.testsupport.IssuedCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes and routers keep to the JVM's restrictions on TLS, as OpenSSL sees them. */
@Tag("slow")
final class TlsPolicyIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "TLSv1.2, -tls1_2, BoringSSL",
        "TLS_AES_128_GCM_SHA256, -tls1_3 -ciphersuites TLS_AES_128_GCM_SHA256, the JDK",
        "x25519, -tls1_3 -groups X25519, the JDK"
    })
    void nodeRefusesWhatIsDisabled(String disabled, String offer, String implementation) throws Exception {
        Path file = IssuedCertificate.authority("node").write(folder.resolve("node.pem"));
        Path policy = Files.writeString(
                folder.resolve("java.security"), "jdk.tls.disabledAlgorithms=SSLv3, RC4, " + disabled);
        try (TestingProcess node = TestingProcess.startJvm(
                folder,
                List.of("-Djava.security.properties=" + policy),
                "serve",
                "--listen=127.0.0.1:0",
                "--set=tls.cert=" + file,
                "--set=tls.key=" + file)) {
            String address = address(node);

            assertThat(connects(address, "-tls1_3")).isTrue();
            assertThat(connects(address, offer)).isFalse();
            assertThat(node.err()).contains("TLS uses " + implementation);
        }
    }

    @Test
    void routerWithOnlyAListenerCertificateRenewsItAndKeepsItsGroups() throws Exception {
        Path file = IssuedCertificate.authority("first").write(folder.resolve("router.pem"));
        try (TestingNode node = TestingNode.start(folder.resolve("node"));
                TestingProcess router = TestingProcess.startJvm(
                        folder,
                        List.of("-Djdk.tls.namedGroups=secp256r1"),
                        "route",
                        "--registry=" + node.address(),
                        "--listen=127.0.0.1:0",
                        "--listen-cert=" + file,
                        "--listen-key=" + file)) {
            String address = address(router);
            IssuedCertificate.authority("second").write(file);
            await().until(() ->
                    router.err().contains("root CA has changed") || router.err().contains("Exception"));

            assertThat(router.err()).contains("reloaded the TLS files").doesNotContain("Exception");
            assertThat(connects(address, "-tls1_3 -groups P-256")).isTrue();
            assertThat(connects(address, "-tls1_3 -groups X25519")).isFalse();
        }
    }

    private static String address(TestingProcess process) {
        return process.awaitLine("ready ").replaceFirst(".*?(127\\.0\\.0\\.1:\\d+).*", "$1");
    }

    private static boolean connects(String address, String offer) throws Exception {
        Process client = new ProcessBuilder(("openssl s_client -connect " + address + " " + offer).split(" "))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        client.getOutputStream().close();
        return client.waitFor() == 0;
    }
}
