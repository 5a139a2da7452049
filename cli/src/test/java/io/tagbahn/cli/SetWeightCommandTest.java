// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class SetWeightCommandTest {

    @TempDir
    private Path folder;

    private TestingShop shop;

    @BeforeEach
    void start() {
        shop = new TestingShop(folder, Map.of("compat.eureka", "true"));
        register(1);
        register(2);
    }

    @AfterEach
    void stop() {
        shop.close();
    }

    private void register(int version) {
        shop.succeed("register --persistent --name cards --id cards-%1$d --address 10.0.0.%1$d:80 --meta version=%1$d"
                .formatted(version));
    }

    private Outcome run(String command) {
        return TestingShop.run(shop.node(), shop.root(), command);
    }

    private int weightOf(String instance) {
        return shop.succeed("describe --json " + instance)
                .json()
                .getAsJsonObject()
                .get("weight")
                .getAsInt();
    }

    @Test
    void weightSurvivesARegistrationAStatusChangeAndARestartUntilItIsCleared() {
        assertThat(shop.succeed("instances").out()).doesNotContain("WEIGHT");
        shop.succeed("set-weight --service cards --where metadata.version=2 5 --reason canary");
        register(2);
        assertThat(shop.succeed("set-status --service cards --where metadata.version=2 draining")
                        .err())
                .contains("cards-2 is draining")
                .doesNotContain("cards-1");
        shop.succeed("set-status cards-2 up");
        shop.restart();

        assertThat(shop.succeed("instances").out())
                .containsPattern("cards-1 .* up +100")
                .containsPattern("cards-2 .* up +5 +canary");
        assertThat(shop.succeed("discover cards").out()).containsPattern("cards-2 +weight 5");
        assertThat(shop.succeed("describe cards-2").out())
                .containsPattern("Weight: +5 since .*, set by .*token .*: canary\nOwn weight: +100");
        assertThat(shop.succeed("export").out()).doesNotContain("weight");
        assertThat(folder.resolve("node/audit.log")).content().contains("\"setWeight\"", "\"weight\":\"5\"");

        shop.succeed("set-weight cards-2 --clear");
        shop.restart();
        assertThat(weightOf("cards-2")).isEqualTo(100);
    }

    @Test
    void snapshotRestoresWeightsAlsoOfInstancesThatRegisterLater() {
        String leased = "register --once --ttl 1h -n prod --name wallet --id wallet-1 --address 10.0.0.3:80";
        shop.succeed("namespace create prod");
        shop.succeed(leased);
        shop.succeed("set-weight -n prod wallet-1 0");
        shop.succeed("set-weight cards-2 5");
        String file = folder.resolve("backup.zip").toString();
        assertThat(shop.succeed("snapshot save", file).err()).contains("2 weight overrides");
        shop.close();
        shop = new TestingShop(folder.resolve("new"), Map.of());
        register(1);
        shop.succeed("set-weight cards-1 7");

        shop.succeed("snapshot restore --prune", file);
        shop.succeed(leased);

        assertThat(weightOf("-n prod wallet-1")).isZero();
        assertThat(weightOf("cards-2")).isEqualTo(5);
        assertThat(weightOf("cards-1")).isEqualTo(100);
    }

    @Test
    void weightEndsWithItsNamespace() {
        String register = "register --persistent -n preview --name cards --id cards-1 --address 10.0.0.3:80";
        shop.succeed("namespace create preview");
        shop.succeed(register);
        shop.succeed("set-weight -n preview cards-1 0");

        shop.client(shop.root(), PATIENCE).namespaces().deleteWithInstances(new Namespace("preview"));
        await().until(() -> run("namespace create preview").exitCode() == 0);
        shop.succeed(register);

        assertThat(weightOf("-n preview cards-1")).isEqualTo(100);
    }

    @Test
    void limitedTokenCannotLeaveAWeightForAnotherService() throws Exception {
        shop.succeed("register --once --ttl 1h --name cards --id wallet/w1 --address 10.0.0.3:80");
        assertThat(TestingShop.run(shop.node(), shop.token("operate name=cards"), "set-weight wallet/w1 0")
                        .exitCode())
                .isZero();
        shop.succeed("deregister wallet/w1");

        assertThat(shop.post("/eureka/apps/WALLET", shop.root(), """
                {"instance": {"instanceId": "w1", "app": "WALLET", "hostName": "10.0.0.4", "ipAddr": "10.0.0.4",
                 "dataCenterInfo": {"name": "MyOwn"}}}""")).startsWith("204");

        assertThat(weightOf("wallet/w1")).isEqualTo(100);
    }

    @Test
    void mistakesAreExplainedAndChangeNothing() {
        Map.of(
                        "cards-1",
                        "between 0 and 65535",
                        "cards-1 65536",
                        "between 0 and 65535",
                        "cards-1 -1",
                        "between 0 and 65535",
                        "cards-1 5%",
                        "between 0 and 65535",
                        "cards-1 5 6",
                        "'6'",
                        "5",
                        "missing --id or --service",
                        "--service cards",
                        "missing WEIGHT",
                        "cards-1 5 --clear",
                        "--clear cannot",
                        "cards-1 5 --where zone=a",
                        "--where needs --service",
                        "--service cards --where version=2 5",
                        "metadata.")
                .forEach((arguments, message) -> {
                    Outcome outcome = run("set-weight " + arguments);
                    assertThat(outcome.exitCode()).as(arguments).isEqualTo(2);
                    assertThat(outcome.err()).contains(message);
                });
        assertThat(run("set-weight cards-3 5").exitCode()).isEqualTo(1);
        assertThat(run("set-weight --service cards --where metadata.version=3 5")
                        .exitCode())
                .isEqualTo(1);
        assertThat(shop.succeed("instances").out()).doesNotContain("WEIGHT");
    }

    @Test
    void registeringOnceOverARunningServiceWarnsButRepeatingItDoesNot() {
        shop.client(shop.root(), PATIENCE).register("wallet", "10.0.0.3:80");
        String once = "register --once --ttl 1h --name wallet --address 10.0.0.3:80 --weight 5";

        assertThat(shop.succeed(once).err()).contains("superseded the lease of wallet/10.0.0.3:80", "set-weight");
        assertThat(shop.succeed(once).err()).isEmpty();
    }

    @Test
    void registeringOnceWarnsOfAnIdenticalRegistrationThatHasOutlivedItsFirstLease() {
        Duration lease = Duration.ofHours(1);
        OptionalLong yesterday =
                OptionalLong.of(Instant.now().minus(Duration.ofDays(1)).toEpochMilli());
        Instance wallet = Instance.of(new ServiceName("wallet"), HostPort.parse("10.0.0.3:80"));
        shop.client(shop.root(), lease)
                .advertise(new RegisterRequest(wallet, List.of(), Optional.of(lease), RegisterMode.REPLACE, yesterday));

        assertThat(shop.succeed("register --once --ttl 1h --name wallet --address 10.0.0.3:80")
                        .err())
                .contains("a running service was renewing");
    }

    @Test
    void nameOfAServiceInPlaceOfAnIdSuggestsTheOption() {
        for (String command :
                List.of("set-weight cards 0", "set-weight cards 0 --if-safe", "set-status cards draining")) {
            Outcome outcome = run(command);
            assertThat(outcome.exitCode()).as(command).isEqualTo(1);
            assertThat(outcome.err()).contains("pass --service cards");
        }
        assertThat(run("set-weight cards/10.0.0.9:80 0").err()).contains("tagbahn instances -A");
    }
}
