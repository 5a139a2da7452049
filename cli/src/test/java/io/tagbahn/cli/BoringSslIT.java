// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.testsupport.IssuedCertificate;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class BoringSslIT {

    @TempDir
    private Path folder;

    @Test
    void loadsWithoutADirectoryToUnpackItIn() throws Exception {
        assertThat(serveAndReload("-Dio.netty.native.workdir=/proc"))
                .contains("TLS uses BoringSSL")
                .doesNotContain("uses the JDK");
    }

    @Test
    void nodeThatCannotLoadItUsesTheJdkAndWarnsOnce() throws Exception {
        assertThat(serveAndReload("-Dio.netty.native.workdir=/proc -Djava.library.path=none"))
                .containsOnlyOnce("cannot load BoringSSL")
                .contains("the root CA has changed from CN=first to CN=second");
    }

    /** Returns the log of a node that has answered a client with its second certificate. */
    private String serveAndReload(String jvmOptions) throws Exception {
        Path file = IssuedCertificate.authority("first").write(folder.resolve("node.pem"));
        try (TestingProcess node = TestingProcess.start(
                folder,
                TestingProcess.script(),
                Map.of("TAGBAHN_CDS", "off", "TAGBAHN_JVM_OPTS", "-XX:TieredStopAtLevel=1 " + jvmOptions),
                "serve",
                "--listen=127.0.0.1:0",
                "--set=tls.cert=" + file,
                "--set=tls.key=" + file)) {
            String address = node.awaitLine("ready ").replaceFirst(".*?(127\\.0\\.0\\.1:\\d+).*", "$1");
            IssuedCertificate.authority("second").write(file);
            await().until(() -> node.err().contains("reloaded the TLS certificate"));

            TestingRun.Outcome members = TestingRun.of("members", "--registry", address, "--tls-ca", file.toString());
            assertThat(members.exitCode()).as(members.err()).isZero();
            return node.err();
        }
    }
}
