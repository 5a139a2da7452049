// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.RegistryOptions;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code register} where it would destroy something that it does not own. */
@Tag("extended")
final class UnintendedReplacementTest {

    private static final String CARDS = "register --id host-1 --name cards --address 10.0.0.5:80 ";

    private final TestingNode node;

    UnintendedReplacementTest(@TempDir Path folder) {
        this.node = TestingNode.start(folder.resolve("data"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--once", "--persistent", "-- true", "--ttl 1h"})
    void registerRefusesTheIdOfAnotherService(String mode) {
        succeed(CARDS + "--once --ttl 1h");

        TestingRun run = new TestingRun().with(RegistryOptions.VARIABLE, node.address());
        String[] args = ("register --id host-1 --name refunds --address 10.0.0.5:81 " + mode).split(" ", -1);
        CompletableFuture<Outcome> ended = CompletableFuture.supplyAsync(() -> run.run(args));
        await().atMost(PATIENCE).until(() -> ended.isDone() || run.out().contains("registered"));
        run.stop().raise();
        Outcome outcome = ended.join();

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains("cards at 10.0.0.5:80", "another --id", "tagbahn deregister");
        assertThat(succeed("discover cards").out()).contains("host-1");
    }

    @Test
    void serviceRestartsAtAnotherAddressOrUnderAnotherName() {
        registerCardsYesterday(Map.of());
        succeed("register --id host-1 --name cards --address 10.0.0.6:80 --hidden-until-pass --check tcp -- true");

        succeed(CARDS + "--once --ttl 1h");
        succeed("register --id host-1 --name cards --address 10.0.0.7:80 --once --tag eu");
        succeed("register --id host-1 --name credit-cards --address 10.0.0.7:80 --persistent");
    }

    @Test
    void directRegistrationReplacesAnImportedInstance() {
        registerCardsYesterday(Map.of("tagbahn.import", "eu"));

        succeed("register --id host-1 --name refunds --address 10.0.0.5:81 --persistent");
    }

    /** A registration that is older than its lease looks like that of a service that sends heartbeats. */
    private void registerCardsYesterday(Map<String, String> metadata) {
        Instance cards = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.5:80"))
                .withId(new InstanceId("host-1"))
                .withMetadata(metadata);
        OptionalLong yesterday =
                OptionalLong.of(Instant.now().minus(Duration.ofDays(1)).toEpochMilli());
        try (RegistryClient client = RegistryClient.connect(node.address())) {
            client.advertise(new RegisterRequest(
                    cards, List.of(), Optional.of(Duration.ofHours(1)), RegisterMode.REPLACE, yesterday));
        }
    }

    private Outcome run(String command) {
        return TestingRun.at(node, command.split(" ", -1));
    }

    private Outcome succeed(String command) {
        Outcome outcome = run(command);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome;
    }
}
