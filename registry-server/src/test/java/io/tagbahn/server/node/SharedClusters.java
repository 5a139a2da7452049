// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.databind.JsonNode;

/** Clusters that the tests of one class share. Use one only in a test that neither stops nor adds a node. */
final class SharedClusters implements AfterAllCallback {

    private final Map<String, TestingCluster> clusters = new HashMap<>();

    /**
     * Returns a cluster of these nodes without instances and ontologies.
     *
     * @param folder a directory that lasts until the class's last test has ended
     */
    TestingCluster empty(Path folder, int replicas, String... ids) {
        TestingCluster cluster = clusters.computeIfAbsent(replicas + String.join("-", ids), name -> {
            TestingCluster started = new TestingCluster(folder.resolve(name), replicas, Map.of());
            started.start(ids);
            return started;
        });
        TestingCaller caller = cluster.at(ids[0]);
        caller.listOntologies().forEach(ontology -> caller.removeOntology(ontology.getIri()));
        TestingWeb web = new TestingWeb(cluster.node(ids[0]).httpAddress().orElseThrow());
        for (JsonNode listed : web.get("/v1/instances").json().path("instances")) {
            String id = listed.findPath("id").asString();
            assertThat(web.delete("/v1/instances/" + TestingWeb.encoded(id)).status())
                    .isBetween(200, 204);
        }
        for (String id : List.of(ids)) {
            TestingCluster.eventually(() -> cluster.at(id).allNames(1_000).isEmpty()
                    && cluster.at(id).listOntologies().isEmpty());
        }
        return cluster;
    }

    boolean contains(TestingCluster cluster) {
        return clusters.containsValue(cluster);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        clusters.values().forEach(TestingCluster::close);
    }
}
