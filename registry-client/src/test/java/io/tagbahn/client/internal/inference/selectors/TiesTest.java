// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.client.TestShop.ports;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which providers share a place under a limit, in virtual time. */
class TiesTest {

    private final SimulatedInference client = new SimulatedInference(TestShop.rules(""));

    private void deploy(int port, String provider, String fee) {
        String turtle = provider + " a :payment ; :release " + port + " ; :offers [ :fee " + fee + " ] .";
        client.node.register(
                port,
                Description.read("offer.ttl", TestShop.utf8(turtle)).tags().stream()
                        .map(tag -> tag.spelling())
                        .toArray(String[]::new));
    }

    private List<Integer> select(SparqlSelector selector) {
        return ports(client.await(client.newIndex().answer(selector)));
    }

    @Test
    void versionsThatTieShareAPlaceAndOtherProvidersOnlyOnRequest() {
        deploy(1, ":acme", "1");
        deploy(2, ":acme", "1.0");
        deploy(3, ":giro", "1");
        deploy(4, ":acme", "2");
        deploy(5, ":wire", "2");

        assertThat(select(cheapest(1))).containsExactly(1, 2);
        assertThat(select(cheapest(1).withTies())).containsExactly(1, 2, 3);
        assertThat(select(cheapest(3))).containsExactly(1, 2, 3, 4);
        assertThat(select(cheapest(3).withTies().with("max", 9))).containsExactly(1, 2, 3, 4, 5);
        assertThat(select(cheapest(0).withTies())).isEmpty();
    }

    @Test
    void servicesWithEqualUnnamedDescriptionsAreDifferentProviders() {
        String[] tags = TestShop.describe("<> a :payment ; :offers [ :fee 1 ] .");
        client.node.register("giro", 1, tags);
        client.node.register("acme", 2, tags);
        client.node.register("acme", 3, tags);

        Ranking ranking = Objects.requireNonNull(
                        client.watch(cheapest(1).withTies()).get())
                .ranking();

        assertThat(Set.copyOf(ranking.providers().values())).hasSize(2);
        assertThat(select(cheapest(1))).containsExactly(2, 3);
        assertThat(select(cheapest(1).withTies())).containsExactly(1, 2, 3);
    }

    @Test
    void tiesAreFoundBeyondTheTagsThatAreExaminedFirst() {
        IntStream.rangeClosed(1, 80)
                .forEach(port -> deploy(port, port <= 30 ? ":acme" : ":p" + port, port <= 70 ? "1" : "2"));

        assertThat(ports(SimulatedInference.answer(client.follow(cheapest(1).withTies()))))
                .hasSize(70);
        assertThat(select(cheapest(1))).hasSize(30);
    }

    @Test
    void canaryThatLeavesNeverDisplacesTheOtherVersion() {
        deploy(1, ":acme", "1");
        deploy(2, ":acme", "1");
        var live = client.follow(cheapest(1));
        client.node.lacksRecords = true;
        client.node.remove(2);

        client.throughout(
                Duration.ofSeconds(7),
                () -> assertThat(ports(SimulatedInference.answer(live))).contains(1));
    }
}
