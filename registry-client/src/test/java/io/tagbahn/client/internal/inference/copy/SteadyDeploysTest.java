// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.client.TestShop.offer;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.internal.inference.copy.SimulatedInference.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.Reasoning;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A provider is deployed while another description changes each second, in virtual time. */
@Tag("extended")
class SteadyDeploysTest {

    private static final int OVERLAP_SECONDS = 5;

    private final SimulatedInference client = new SimulatedInference(Reasoning.rdfs());

    @Test
    void answersStayFreshWithoutAnotherRunOverAllFacts() {
        IntStream.range(100, 200).forEach(port -> client.node.register(port, offer("other" + port, 500)));
        client.node.register(1, offer("acme", 50));
        var live = client.follow(cheapest(1));

        for (int port : new int[] {2, 3, 4}) {
            client.node.register(port, offer("acme", 50 - port));
            for (int other = 100; other < 100 + OVERLAP_SECONDS; other++) {
                client.node.register(other, offer("other" + other, 500 + port));
                client.throughout(Duration.ofSeconds(1), () -> {
                    assertThat(ports(answer(live))).singleElement().isIn(port - 1, port);
                    assertThat(answer(live).freshness().stale()).isFalse();
                });
            }
            assertThat(ports(answer(live))).containsExactly(port);
            client.node.remove(port - 1);
        }

        assertThat(client.tags.runs().wholeRuns()).isEqualTo(1);
    }
}
