// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.client.calls.Idempotency.IDEMPOTENT;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A client that starts during an outage finds the ranking in a release's cache file. {@code RecordBackups} has the fees. */
@ParameterizedClass
@MethodSource("releases")
@Tag("extended")
final class ReleasedBackupsTest {

    private final Path fixture;
    private final SparqlSelector cheapest;
    private final SparqlSelector euros;
    private final SparqlSelector dollars;
    private final Socket notListening = new Socket();

    private RegistryClient client;
    private SemanticCopy copy;

    ReleasedBackupsTest(String release) {
        fixture = Released.file(release + "/selections");
        cheapest = SparqlSelector.read(fixture.resolve("cheapest.rq"));
        euros = cheapest.with("days", 2).withTurtle("currency", ":EUR");
        dollars = euros.withTurtle("currency", ":USD");
    }

    static Stream<String> releases() {
        return Released.since("eee2616d");
    }

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        Path cache = Files.copy(fixture.resolve("backups-cache.bin"), folder.resolve("cache"));
        notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        client = RegistryClient.connect(TestClients.config()
                .withRegistries("127.0.0.1:" + notListening.getLocalPort())
                .withKept(KeptConfig.defaults().withFile(cache)));
        copy = SemanticCopy.of(client, Reasoning.rdfs().withTags());
    }

    @AfterEach
    void stop() throws IOException {
        copy.close();
        client.close();
        notListening.close();
    }

    @Test
    void rejectedCallMovesThroughTheBackupsOfItsValuesInOrder() {
        assertThat(attemptsUntil("bank", euros)).containsExactly("acme", "acme", "wire", "giro", "bank");
        assertThat(attemptsUntil("acme", dollars)).containsExactly("bank", "giro", "wire", "acme");
    }

    @Test
    void answerHasTheTiesButNoBackups() {
        assertSelects(euros, "acme", "acme");
        assertSelects(dollars, "bank");
        assertSelects(dollars.withTies(), "bank", "giro");
    }

    @Test
    void callThatMayHaveBeenExecutedStaysWithTheVersionsOfItsProvider() {
        List<String> attempts = new CopyOnWriteArrayList<>();
        try (Caller caller = Caller.of(copy, euros)) {
            assertThatThrownBy(() -> caller.call(PATIENCE, IDEMPOTENT, host -> {
                        attempts.add(host.address().toString());
                        throw new IOException("connection reset");
                    }))
                    .hasRootCauseMessage("connection reset");
        }
        assertThat(attempts).containsOnly("192.0.2.80:8080", "192.0.2.81:8080");
    }

    private void assertSelects(SparqlSelector selector, String... services) {
        SemanticAnswer answer = copy.select(selector);
        assertThat(answer.freshness().stale()).isTrue();
        assertThat(answer.instances())
                .extracting(instance -> instance.serviceName().value())
                .containsExactlyInAnyOrder(services);
    }

    private List<String> attemptsUntil(String acceptingService, SparqlSelector selector) {
        List<String> attempts = new CopyOnWriteArrayList<>();
        try (Caller caller = Caller.of(copy, cheapest)) {
            return caller.call(selector, PATIENCE, IDEMPOTENT, host -> {
                String service = host.instance().serviceName().value();
                attempts.add(service);
                if (!service.equals(acceptingService)) {
                    throw new HostRejected("busy");
                }
                return attempts;
            });
        }
    }
}
