// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command and the Java client while the registry is in self-preservation. */
@Tag("extended")
class DegradedResultsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final Map<String, String> SETTINGS = Map.of(
            "lease.self-preservation-min", "1",
            "lease.self-preservation-percent", "0",
            "lease.self-preservation-hold", "10");

    @Test
    void reasonIsReportedAndRemovalsTakeEffect(@TempDir Path folder) {
        try (TestingNode node = TestingNode.start(folder, SETTINGS);
                RegistryClient client = TestClients.connect(node.address());
                Caller cards = Caller.of(client, CallTarget.named("cards"))) {
            client.register("cards", "10.0.0.1:80");
            Registration leaving = client.register("cards", "10.0.0.2:80");
            await().atMost(PATIENCE).until(() -> cards.hosts().size() == 2);
            client.advertise(new RegisterRequest(
                    Instance.of(new ServiceName("books"), HostPort.parse("10.0.0.3:80")),
                    List.of(),
                    Optional.of(Duration.ofSeconds(2)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty()));
            await().atMost(PATIENCE).until(() -> client.discover("cards").degraded());

            leaving.close();
            assertThat(client.discover("cards").instances()).hasSize(1);
            assertThat(client.tagDiscover("cards").degradedReason()).isEqualTo(DegradedReason.EXPIRY_PAUSED);
            await().atMost(PATIENCE).until(() -> cards.hosts().size() == 1);

            assertThat(TestingRun.at(node, "discover", "--name", "books").err())
                    .contains("may include dead instances", "tagbahn_degraded");
            assertThat(TestingRun.at(node, "names").err()).contains("may include dead instances");
            assertThat(TestingRun.at(node, "discover", "--name", "books", "--json")
                            .json()
                            .getAsJsonObject()
                            .get("degradedReason")
                            .getAsString())
                    .isEqualTo("EXPIRY_PAUSED");
            assertThat(TestingRun.at(node, "discover", "--name", "nobody").exitCode())
                    .isEqualTo(ExitCode.NOTHING_FOUND);
        }
    }
}
