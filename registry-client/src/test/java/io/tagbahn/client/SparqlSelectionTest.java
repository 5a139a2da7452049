// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.client.TestShop.offer;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.selector;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Selectors against a real node, through an index, a copy, a caller and a watch. */
class SparqlSelectionTest {

    private static final Reasoning REASONING = Reasoning.rdfs().withTags();

    private Node node;
    private RegistryClient client;

    @BeforeEach
    void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        client = RegistryClient.connect(TestClients.patient(node));
    }

    @AfterEach
    void stop() {
        client.close();
        node.kill();
    }

    private static List<Integer> inOrder(List<Instance> instances) {
        return instances.stream().map(Instance::port).toList();
    }

    private Registration register(int port, int fee, int weight) {
        return client.register(
                SimulatedClient.instance("pay", port).withWeight(weight),
                Stream.of(offer("p" + port, fee))
                        .map(io.tagbahn.model.Tag::parse)
                        .toList());
    }

    @Test
    void limitCountsOnlyProvidersThatCanTakeCalls() {
        IntStream.range(10, 22).forEach(port -> register(port, 1, 0));
        Registration dear = register(1, 30, 1);
        Registration middle = register(2, 20, 1);
        Registration cheap = register(3, 10, 1);
        SemanticIndex index = SemanticIndex.over(client, REASONING);
        try (SemanticCopy copy = SemanticCopy.of(client, REASONING);
                Caller caller = Caller.of(copy, cheapest(1));
                InstanceWatch watch = InstanceWatch.of(copy, cheapest(2), InstanceWatch.Listener.NONE)) {
            Consumer<List<Integer>> expect = ports -> await().untilAsserted(() -> {
                assertThat(inOrder(index.select(cheapest(2)).instances())).isEqualTo(ports);
                assertThat(inOrder(copy.select(cheapest(2)).instances())).isEqualTo(ports);
                assertThat(watch.instances().map(SparqlSelectionTest::inOrder)).contains(ports);
                assertThat(caller.hosts())
                        .map(host -> host.instance().port())
                        .isEqualTo(ports.stream().limit(1).toList());
            });
            assertThat(inOrder(copy.select(cheapest(2)).instances())).containsExactly(3, 2);
            expect.accept(List.of(3, 2));

            client.setStatus(cheap.instance().id(), InstanceStatus.DRAINING, "a deploy");
            expect.accept(List.of(2, 1));
            middle.deregister();
            expect.accept(List.of(1));
            dear.updateTags(offer("p1", 200));
            expect.accept(List.of());
        }
    }

    @Test
    void selectorAndWatchOfAConceptFallBackOnAnotherNamespace() {
        register(1, 10, 1);
        client.namespaces().put(new NamespaceInfo(new Namespace("dev"), List.of(Namespace.DEFAULT)));
        RegistryClient dev = client.inNamespace("dev");
        SemanticIndex index = SemanticIndex.over(dev, REASONING);
        try (SemanticCopy copy = SemanticCopy.of(dev, REASONING);
                InstanceWatch watch = InstanceWatch.of(copy, TestShop.PAYMENT, InstanceWatch.Listener.NONE)) {
            assertThat(ports(index.select(cheapest(1)))).containsExactly(1);
            assertThat(ports(copy.select(cheapest(1)))).containsExactly(1);

            dev.register("pay", "10.0.0.1:2", offer("local", 50));

            await().untilAsserted(() -> {
                assertThat(ports(index.select(cheapest(1)))).containsExactly(2);
                assertThat(ports(copy.select(cheapest(1)))).containsExactly(2);
                assertThat(inOrder(watch.instances().orElse(List.of()))).containsExactly(2);
            });
        }
    }

    @Test
    void selectorThatCannotRunIsRefused() {
        try (SemanticCopy withoutTags = SemanticCopy.of(client, Reasoning.rdfs());
                SemanticCopy copy =
                        SemanticCopy.of(client, REASONING.withLimits(ReasoningLimits.DEFAULT.withSize(10_000)))) {
            assertThatThrownBy(() -> withoutTags.select(cheapest(1))).hasMessageContaining("withTags()");
            assertThatThrownBy(() -> Caller.of(withoutTags, cheapest(1))).hasMessageContaining("withTags()");
            SparqlSelector unbound = selector("{ ?provider :fee ?fee FILTER (?fee < ?max) }");
            assertThatThrownBy(() -> Caller.of(withoutTags, unbound)).hasMessageContaining("withTags()");
            try (Caller caller = Caller.of(copy, unbound);
                    Caller byName = Caller.of(client, CallTarget.named("pay"))) {
                Duration timeout = Duration.ofMinutes(1);
                assertThatThrownBy(() -> caller.call(Idempotency.IDEMPOTENT, host -> host))
                        .hasMessageContaining("?max has no value");
                assertThatThrownBy(() -> caller.call(unbound, timeout, Idempotency.IDEMPOTENT, host -> host))
                        .hasMessageContaining("?max has no value");
                assertThatThrownBy(() -> byName.call(cheapest(1), timeout, Idempotency.IDEMPOTENT, host -> host))
                        .hasMessageContaining("Caller.of(copy, selector)");
            }
            assertThatThrownBy(() -> Caller.of(client, new CallTarget.Selected(cheapest(1))))
                    .hasMessageContaining("SemanticCopy");
            assertThatThrownBy(() -> copy.select(selector("{ ?provider ?a [] . [] ?d [] . [] ?g [] }")))
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContaining("rows in memory");
        }
    }

    @Tag("extended")
    @Test
    void tenThousandValuesAreNotKeptAndDisplaceNoCaller() {
        register(1, 10, 1);
        SparqlSelector cheapest = cheapest(1);
        try (SemanticCopy copy = SemanticCopy.of(client, REASONING);
                Caller caller = Caller.of(copy, cheapest)) {
            List<WeakReference<SparqlSelector>> asked = new ArrayList<>();
            for (int i = 0; i < 10_000; i++) {
                SparqlSelector selector = cheapest.with("max", 200 + i);
                asked.add(new WeakReference<>(selector));
                assertThat(ports(copy.select(selector))).containsExactly(1);
            }
            register(2, 5, 1);

            await().untilAsserted(() -> assertThat(caller.hosts())
                    .map(host -> host.instance().port())
                    .containsExactly(2));
            await().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
                System.gc();
                assertThat(asked.stream()
                                .filter(selector -> selector.get() != null)
                                .count())
                        .isLessThan(2_500);
            });
        }
    }
}
