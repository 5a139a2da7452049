// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static io.tagbahn.server.cluster.SimulatedShop.BLUE;
import static io.tagbahn.server.cluster.SimulatedShop.GREEN;
import static io.tagbahn.server.cluster.SimulatedShop.PREVIEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.service.Services;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first fallback has a copy whose importer falls silent. Of five nodes, two never see the copy's heartbeats. */
@Tag("extended")
final class SilentImportSimulationTest {

    private static final long SEED = Long.getLong("import.seed", 1);

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void unconfirmedCopiesAreTheLastResortOnEveryPath(int nodes) {
        SimulatedShop shop = new SimulatedShop(SEED, nodes);
        LeaseGrant grant = shop.await(shop.register("n0", BLUE, 0, Map.of(ImportMetadata.SOURCE, "eu")));
        LeaseRef copy = new LeaseRef(grant.instanceId(), grant.generation());
        shop.await(shop.setFallback("n0", PREVIEW, List.of(BLUE, GREEN)));
        for (int renewal = 0; renewal < 2; renewal++) {
            shop.cluster.run(Duration.ofSeconds(12));
            renew(shop, copy);
        }
        expect(shop, "blue-0", DegradedReason.NONE);

        shop.cluster.run(ImportMetadata.TRUST_DEFAULT.plusSeconds(1));
        expect(shop, "green-0", DegradedReason.NONE);

        shop.await(shop.deregister("n0", GREEN, new LeaseRef(new InstanceId("green-0"), 0)));
        shop.cluster.run(Duration.ofSeconds(2));
        expect(shop, "blue-0", DegradedReason.EXPIRY_PAUSED);
        assertThat(shop.await(shop.at("n0")
                                .services()
                                .discovery()
                                .discover(ReadPath.SERVICE, shop.operator.withNamespace(BLUE)))
                        .degradedReason())
                .isEqualTo(DegradedReason.EXPIRY_PAUSED);

        shop.await(shop.register("n0", GREEN, 0));
        renew(shop, copy);
        shop.cluster.run(Duration.ofSeconds(3));
        expect(shop, "blue-0", DegradedReason.NONE);
    }

    private static void renew(SimulatedShop shop, LeaseRef copy) {
        shop.await(shop.at("n0").services().registry().heartbeat(List.of(copy), shop.operator.withNamespace(BLUE)));
    }

    private static void expect(SimulatedShop shop, String host, DegradedReason reason) {
        CallContext context = shop.operator.withNamespace(PREVIEW);
        for (SimulatedNode node : shop.cluster.running()) {
            for (ReadPath path : ReadPath.values()) {
                if (path.fallsBack()) {
                    assertThat(shop.await(shop.read(node.id, path, Optional.empty(), Optional.empty()))
                                    .hosts())
                            .as("seed %d: %s at %s", SEED, path, node.id)
                            .contains(Set.of(host));
                }
            }
            Services services = shop.at(node).services();
            assertThat(List.of(
                            shop.await(services.discovery().tagDiscover(List.of(ReadPath.TAG), context))
                                    .degradedReason(),
                            shop.await(services.queries()
                                            .matches(
                                                    MatchQuery.parse(ReadPath.TAG),
                                                    Selector.NONE,
                                                    Optional.empty(),
                                                    context))
                                    .degradedReason(),
                            shop.await(services.queries()
                                            .query(
                                                    InstanceQuery.builder()
                                                            .all(ReadPath.TAG)
                                                            .build(),
                                                    context))
                                    .degradedReason()))
                    .as("seed %d: at %s", SEED, node.id)
                    .containsOnly(reason);
        }
    }
}
