// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes to parts of one instance that arrive at different nodes at the same moment do not overwrite each other. */
@SuppressWarnings("NullAway.Init") // start() sets the cluster
@Tag("extended")
final class ConcurrentChangesTest {

    private static TestingCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        Map<String, String> settings = new HashMap<>(TestingConsul.SETTINGS);
        settings.put("compat.eureka", "true");
        cluster = new TestingCluster(folder, 3, settings);
        cluster.startAndSettle("a", "b", "c");
        for (String id : cluster.ids()) {
            TestingCluster.eventually(() -> consul(id).get("status/leader").status() == 200);
            TestingCluster.eventually(() -> eureka(id).status("GET", "apps") == 200);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void everyAcknowledgedConsulCheckIsKept() {
        consul("a").register("{'Name':'web','ID':'web-1','Port':1}");

        // One node adds its checks by registering the service again.
        List<String> acknowledged = changeAtAllNodes(
                5,
                (node, check) -> (node.equals("a")
                                        ? consul(node)
                                                .tryPut(
                                                        "agent/service/register",
                                                        "{'Name':'web','ID':'web-1','Port':1,'Check':{'CheckID':'"
                                                                + check + "','TTL':'1h'}}")
                                        : consul(node)
                                                .tryPut(
                                                        "agent/check/register",
                                                        "{'Name':'" + check + "','ServiceID':'web-1','TTL':'1h'}"))
                                .status()
                        == 200);

        assertThat(consul("b").json("health/checks/web?consistent").findValuesAsString("CheckID"))
                .containsAll(acknowledged);
    }

    @Tag("slow")
    @Test
    void everyAcknowledgedEurekaMetadataKeyIsKept() {
        eureka("a").register("SHOP", "1", "");

        // These writes need no disk, so they overlap only now and then.
        List<String> acknowledged = changeAtAllNodes(
                60, (node, key) -> eureka(node).status("PUT", "apps/SHOP/1/metadata?" + key + "=1") == 200);

        // A write responds once its node shows all earlier ones.
        assertThat(eureka("b").status("PUT", "apps/SHOP/1/metadata?last=1")).isEqualTo(200);
        assertThat(eureka("b")
                        .send("GET", "apps/SHOP/1", "")
                        .json()
                        .findValue("metadata")
                        .propertyNames())
                .containsAll(acknowledged);
    }

    /** Returns the names of the changes that succeeded, which is at least one in each round. */
    private static List<String> changeAtAllNodes(int rounds, BiPredicate<String, String> change) {
        List<String> acknowledged = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            Map<String, CompletableFuture<Boolean>> calls = new HashMap<>();
            for (String node : cluster.ids()) {
                String name = node + round;
                calls.put(
                        name,
                        CompletableFuture.supplyAsync(() -> change.test(node, name), task -> new Thread(task).start()));
            }
            calls.entrySet().removeIf(call -> !call.getValue().join());
            assertThat(calls).isNotEmpty();
            acknowledged.addAll(calls.keySet());
        }
        return acknowledged;
    }

    private static TestingConsul consul(String id) {
        return TestingConsul.of(cluster.node(id));
    }

    private static TestingEureka eureka(String id) {
        return TestingEureka.of(cluster.node(id));
    }
}
