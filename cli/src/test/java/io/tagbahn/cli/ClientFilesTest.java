// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.testsupport.IssuedCertificate;
import io.tagbahn.testsupport.IssuedCertificate.Usage;
import io.tagbahn.testsupport.LoggedWarnings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client, while its token and certificate are being replaced. */
@Tag("slow")
final class ClientFilesTest {

    @Test
    void unusableFilesAreLoggedOnceAndTheirLastGoodVersionsStayInUse(@TempDir Path folder) throws Exception {
        IssuedCertificate root = IssuedCertificate.authority("root");
        Path authority = root.write(folder.resolve("ca.pem"));
        Path server = root.issue("node", Usage.SERVER).write(folder.resolve("node.pem"));
        Path certificate = root.issue("cards", Usage.CLIENT).write(folder.resolve("cards.pem"));
        Path token = Files.writeString(folder.resolve("cards.token"), "secret");
        Map<String, String> settings = new HashMap<>(Map.of(
                "tls.cert", server.toString(), "tls.key", server.toString(), "tls.client-ca", authority.toString()));
        try (LoggedWarnings warnings = new LoggedWarnings("io.tagbahn.client");
                TestingNode node = TestingNode.start(folder.resolve("data"), settings);
                RegistryClient registry = RegistryClient.connect(TestClients.config()
                        .withRegistries(node.address())
                        .withToken(TokenSource.file(token))
                        .withTls(new TlsConfig(
                                Optional.of(authority), Optional.of(certificate), Optional.of(certificate))))) {
            Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
            Path renewed = root.issue("cards", Usage.CLIENT, tomorrow, tomorrow.plus(Duration.ofDays(1)))
                    .write(folder.resolve("renewed.pem"));
            Files.move(renewed, certificate, StandardCopyOption.ATOMIC_MOVE);
            Files.delete(token);
            await().during(Duration.ofMillis(2_500))
                    .ignoreExceptions()
                    .until(() -> registry.members().size() == 1);

            // Only a new connection reads the certificate.
            settings.put("node.listen", node.address());
            node.kill();
            try (TestingNode restarted = TestingNode.start(folder.resolve("data"), settings)) {
                await().ignoreExceptions()
                        .until(() -> registry.members().get(0).id().equals(restarted.id()));
            }

            assertThat(warnings.containing("cards.token")).hasSize(1);
            assertThat(warnings.containing("not valid before")).hasSize(1);
        }
    }
}
