// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.listing.CatalogPages;
import io.tagbahn.server.listing.CatalogView;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.RegisterCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulates long polls of the catalog on another node than the one that has issued their token. */
@Tag("extended")
class CatalogPollSimulationTest {

    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest(name = "{0} nodes, only names: {1}, after {2} idle seconds")
    @CsvSource({"3, false, 0", "3, false, 1", "3, false, 40", "3, true, 1", "5, false, 1", "5, true, 1"})
    void pollEndsWhenTheNodeThatItReadsAppliesAWriteLate(int nodes, boolean onlyNames, int idleSeconds) {
        SimulatedCluster cluster = started(nodes);
        Optional<Namespace> scope = onlyNames ? Optional.empty() : Optional.of(Namespace.DEFAULT);

        for (SimulatedNode issuer : cluster.running()) {
            CompletableFuture<CatalogPage> page = poll(cluster, issuer, scope, Optional.empty());
            assertThat(cluster.runUntil(page::isDone, SECOND)).isTrue();
            cluster.lateAt.clear();
            cluster.lateAt.put(issuer.id, Duration.ofMillis(150));
            SimulatedNode other = cluster.node("n" + (issuer.number + 1) % nodes);

            for (int i = 0; i < 8; i++) {
                String service = issuer.id + "-" + i;
                page = poll(cluster, other, scope, Optional.of(page.join().token()));
                cluster.run(Duration.ofSeconds(idleSeconds));
                register(cluster, other, service);

                assertThat(cluster.runUntil(page::isDone, SECOND)).as(service).isTrue();
                assertThat(page.join().added()).containsExactly(service);
            }
            cluster.run(SECOND);
        }
    }

    @Test
    void longIdlePollEndsBeforeItsOwnNodeHasAppliedTheWrite() {
        SimulatedCluster cluster = started(3);
        Optional<Namespace> scope = Optional.of(Namespace.DEFAULT);
        CompletableFuture<CatalogPage> page = poll(cluster, cluster.node("n0"), scope, Optional.empty());
        assertThat(cluster.runUntil(page::isDone, SECOND)).isTrue();
        cluster.lateAt.put("n1", Duration.ofMillis(150));

        for (int i = 0; i < 8; i++) {
            String token = page.join().token();
            page = poll(cluster, cluster.node("n1"), scope, Optional.of(token));
            cluster.run(Duration.ofSeconds(40));
            register(cluster, cluster.node("n0"), "service-" + i);
            cluster.run(Duration.ofMillis(100));

            assertThat(page).isDone();
            assertThat(page.join().added()).containsExactly("service-" + i);
        }
    }

    private static SimulatedCluster started(int nodes) {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.withServices = true;
        cluster.startAll(nodes);
        cluster.run(Duration.ofSeconds(20));
        return cluster;
    }

    private static CompletableFuture<CatalogPage> poll(
            SimulatedCluster cluster, SimulatedNode node, Optional<Namespace> scope, Optional<String> token) {
        return new CatalogPages(
                        node.cluster,
                        node.services.orElseThrow().hub(),
                        node.services.orElseThrow().catalog(),
                        waiting -> waiting,
                        NodeConfig.defaults().limits().service(),
                        cluster::nowNanos,
                        scope,
                        CatalogView.UNFILTERED,
                        cluster.deadline() + WAIT.toNanos())
                .next(CatalogRequest.of(token), 100, WAIT)
                .thenApply(CatalogResponse::page)
                .toCompletableFuture();
    }

    private static void register(SimulatedCluster cluster, SimulatedNode node, String service) {
        RegisterRequest request = new RegisterRequest(
                Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:80")),
                List.of(),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty());
        node.cluster.coordinator().register(RegisterCommand.of(request), cluster.deadline());
    }
}
