// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.offer;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.priceList;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller follows its provider among descriptions that do not concern it, against a real node. */
@Tag("slow")
class DeployAmongDescriptionsTest {

    private static final Reasoning REASONING =
            Reasoning.rdfs().withTags().withLimits(ReasoningLimits.DEFAULT.withSize(10_000));

    private TestCluster cluster;
    private RegistryClient providers;
    private RegistryClient client;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, 1, Map.of());
        providers = RegistryClient.connect(cluster.direct());
        client = RegistryClient.connect(cluster.throughLinks());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        providers.close();
        cluster.close();
    }

    private void registerPriceLists() {
        IntStream.range(0, 6)
                .forEach(i -> providers.register("prices", "10.0.0.2:" + (1 + i), priceList("list" + i, 900)));
    }

    private static int call(Caller caller) {
        return caller.call(
                PATIENCE, Idempotency.IDEMPOTENT, host -> host.instance().port());
    }

    @Test
    void largeDescriptionsOfAnotherTeamDoNotHideTheNextVersion() {
        Registration former = providers.register("acme", "10.0.0.1:1", offer("acme", 20));
        try (SemanticCopy copy = SemanticCopy.of(client, REASONING);
                Caller caller = Caller.of(copy, cheapest(1))) {
            assertThat(call(caller)).isEqualTo(1);
            registerPriceLists();

            providers.register("acme", "10.0.0.1:2", offer("acme", 10));
            await().until(() -> call(caller) == 2 || copy.reasoningFailure().isPresent());
            former.deregister();

            assertThat(copy.reasoningFailure()).isEmpty();
            assertThat(IntStream.range(0, 100).map(i -> call(caller))).containsOnly(2);
        }
    }

    @Test
    void newSelectorGetsItsFactsDuringAnOutage() {
        providers.register("acme", "10.0.0.1:1", offer("acme", 20));
        providers.register("giro", "10.0.0.1:2", offer("giro", 10));
        try (SemanticCopy copy = SemanticCopy.of(client, REASONING)) {
            SparqlSelector all = TestShop.selector("{ ?provider a :payment }");
            copy.select(all);
            cluster.link(0).cut();
            await().until(() -> copy.select(all).freshness().stale());

            SemanticAnswer answer = copy.select(cheapest(1));

            assertThat(ports(answer)).containsExactly(2);
            assertThat(answer.freshness().stale()).isTrue();
        }
    }

    @Test
    void explanationHasTheFactsThatTheQueryDoesNotRead() {
        providers.register("giro", "10.0.0.1:1", fact(":giro a :payment"), fact(":giro :region :EU"));
        List<ListedInstance> hosts = providers.inventory().all(InstanceSelector.ALL);
        providers.register("audit", "10.0.0.1:2", fact(":giro :rating :good"));
        SemanticIndex index = SemanticIndex.over(client, REASONING);
        String own = "  stated: " + fact(":giro :region :EU");

        index.select(cheapest(1));
        assertThat(index.explain(cheapest(1), Set.of(), hosts))
                .contains(own)
                .anyMatch(line -> line.startsWith("  left out by selectors: " + fact(":giro :rating :good")));

        registerPriceLists();
        index.select(cheapest(1));
        assertThat(index.explain(cheapest(1), Set.of(), hosts))
                .contains(own)
                .anyMatch(line -> line.contains("no room for all facts"));
    }
}
