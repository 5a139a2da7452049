// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Unreachable;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new JVM loads most of a lookup's code before the first deadline runs. Classes are counted, because time depends on the machine. */
@Tag("slow")
final class FirstLookupIT {

    /** Without the warm-up, the first lookup over TLS loads over 1,000 classes. */
    private static final int CLASSES_MAX = 400;

    private static final int ATTEMPTS_MAX = 20;

    public static void main(String[] arguments) {
        ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
        try (RegistryClient client = RegistryClient.connect(RegistryClientConfig.defaults()
                .withRegistries(arguments[0])
                .withTls(TlsConfig.trusting(Path.of(arguments[1]))))) {
            long before = classes.getTotalLoadedClassCount();
            for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
                try {
                    client.discover("cards");
                    System.out.println(classes.getTotalLoadedClassCount() - before);
                    return;
                } catch (OutcomeUnknown | Unreachable e) {
                    System.err.println(e.getMessage());
                }
            }
        }
    }

    @Test
    void nodeHasLoadedTheHandshakeWhenItIsReady(@TempDir Path folder) throws Exception {
        TestingCertificates tls = new TestingCertificates(folder.resolve("tls"));
        tls.issue("node", "ip:127.0.0.1");
        try (TestingProcess node = TestingProcess.startJvm(
                folder,
                List.of("-Xlog:class+load:file=classes.log"),
                "serve",
                "--listen=127.0.0.1:0",
                "--set=tls.cert=" + tls.certificate(),
                "--set=tls.key=" + tls.key())) {
            node.awaitLine("ready ");

            assertThat(Files.readString(folder.resolve("classes.log")).contains("SslHandshakeCompletionEvent"))
                    .as("a handshake has completed")
                    .isTrue();
        }
    }

    @Test
    void firstLookupOverTlsLoadsFewClasses(@TempDir Path folder) throws Exception {
        TestingCertificates tls = new TestingCertificates(folder.resolve("tls"));
        tls.issue("node", "ip:127.0.0.1");
        String authority = tls.authority().toString();
        Map<String, String> settings = Map.of(
                "tls.cert", tls.certificate().toString(), "tls.key", tls.key().toString());
        try (TestingNode node = TestingNode.start(folder.resolve("data"), settings)) {
            TestingRun.Outcome registered = TestingRun.at(
                    node,
                    "register",
                    "--persistent",
                    "--name=cards",
                    "--address=127.0.0.1:9001",
                    "--tls-ca",
                    authority);
            assertThat(registered.exitCode()).as(registered.err()).isZero();

            try (TestingProcess client = TestingProcess.start(
                    folder,
                    Path.of(System.getProperty("java.home"), "bin", "java"),
                    Map.of("CLASSPATH", System.getProperty("java.class.path")),
                    "-XX:TieredStopAtLevel=1",
                    FirstLookupIT.class.getName(),
                    node.address(),
                    authority)) {
                assertThat(client.exitCode()).as(client.err()).isZero();
                assertThat(client.out().strip()).as(client.err()).asInt().isLessThan(CLASSES_MAX);
            }
        }
    }
}
