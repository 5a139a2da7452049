// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.tagbahn.cli.TestingRun.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tagbahn services} and {@code tagbahn instances}. */
final class InventoryCommandsTest {

    @Test
    void unhealthyServicesAndInstancesComeFirst(@TempDir Path data) throws IOException {
        // A socket that is bound and does not listen refuses connections, and keeps its port from other tests.
        try (TestingNode node = TestingNode.start(data);
                Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            assertThat(TestingRun.at(node, "services").exitCode()).isEqualTo(1);
            assertThat(TestingRun.at(node, "instances", "--json").out()).isEqualTo("[]\n");
            register(node, "--name=cart --id=c1 --address=10.0.0.1:80 --tag=prod --zone=eu-1");
            register(node, "--name=pay --id=p1 --address=10.0.0.2:80 --meta=version=a=2");
            register(
                    node,
                    "--name=pay --id=p2 --address=127.0.0.1:" + closed.getLocalPort()
                            + " --check=tcp --check-interval=500ms --check-down=1");
            TestingRun.at(node, "set-status", "--id=c1", "draining", "--reason=kernel update");
            await().until(() ->
                    TestingRun.at(node, "instances", "--status=failing").exitCode() == 0);

            assertThat(TestingRun.at(node, "services").out()).isEqualTo("""
                    SERVICE  HEALTH   INSTANCES  UP  FAILING  DRAINING  OUT-OF-SERVICE
                    cart     down     1          0   0        1         0
                    pay      failing  2          1   1        0         0
                    """);
            assertThat(TestingRun.at(node, "services", "AR", "--json").out().replace('"', '\''))
                    .isEqualTo(
                            "[{'name':'cart','health':'DOWN','counts':{'instances':1,'up':0,'failing':0,'draining':1,'outOfService':0}}]\n");
            assertThat(TestingRun.at(node, "instances").out())
                    .containsSubsequence(
                            "p2", "failing", "refused", "c1", "eu-1", "draining", "kernel update", "p1", "up");
            Outcome up = TestingRun.at(node, "instances", "--service=pay", "--status=UP", "--json");
            assertThat(up.json().getAsJsonArray()).hasSize(1);
            JsonObject instance = up.json().getAsJsonArray().get(0).getAsJsonObject();
            assertThat(instance.get("id").getAsString()).isEqualTo("p1");
            assertThat(TestingRun.at(node, "instances", "--service=prod").exitCode())
                    .isEqualTo(1);
            assertThat(TestingRun.at(node, "set-status", "--service=pay", "draining")
                            .err())
                    .isEqualTo("tagbahn: p1 is draining\ntagbahn: p2 is draining\n");
            assertThat(TestingRun.at(node, "instances", "--status=up").exitCode())
                    .isEqualTo(1);
            TestingRun.at(node, "set-status", "--service=pay", "up");
            assertThat(TestingRun.at(node, "instances", "--status=up").out())
                    .contains("p1")
                    .doesNotContain("c1");
            assertThat(TestingRun.at(node, "set-status", "--service=prod", "up").exitCode())
                    .as("a tag is not a service")
                    .isEqualTo(1);
            assertThat(TestingRun.at(node, "set-status", "--service=pay", "--id=c1", "up")
                            .exitCode())
                    .isEqualTo(2);
            assertThat(TestingRun.at(node, "instances", "--where=metadata.version=a=2")
                            .out())
                    .contains("p1")
                    .doesNotContain("p2", "c1");
            assertThat(TestingRun.at(node, "instances", "--where=tag=prod").out())
                    .contains("c1")
                    .doesNotContain("p1", "p2");
            assertThat(TestingRun.at(node, "instances", "--where=zone=eu-1", "--where=metadata.version=a=2")
                            .err())
                    .contains("no instance matches");
            assertThat(TestingRun.at(node, "instances", "--where=version=2").err())
                    .contains("--where", "metadata.KEY");
            assertThat(TestingRun.at(node, "instances", "--where=zone=a", "--where=zone=b")
                            .err())
                    .contains("'zone' twice");
            Outcome bad = TestingRun.at(node, "instances", "--status=sick");
            assertThat(bad.exitCode()).isEqualTo(2);
            assertThat(bad.err()).contains("--status", "failing", "'sick'");
        }
    }

    private static void register(TestingNode node, String options) {
        Outcome outcome = TestingRun.at(node, ("register --once --ttl=10m " + options).split(" "));
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
    }
}
