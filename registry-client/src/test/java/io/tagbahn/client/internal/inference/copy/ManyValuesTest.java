// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.client.TestShop.offer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.TestShop;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One copy with many values of a selector, in virtual time. */
@Tag("extended")
class ManyValuesTest {

    private final SimulatedInference client = new SimulatedInference(TestShop.rules(""));
    private final Map<SparqlSelector, AtomicReference<LiveQuery.Update>> updates = new HashMap<>();

    private void follow(SparqlSelector selector) {
        updates.put(selector, client.watch(selector));
        client.timer.run(Duration.ofMillis(7));
    }

    @Test
    void selectionsThatLoseTheirOnlyHostShareTheReadsOfItsRecord() {
        client.node.register(1, offer("acme", 10));
        SparqlSelector cheapest = cheapest(1);
        IntStream.range(0, 50).forEach(i -> follow(cheapest.with("max", 100 + i)));
        client.node.remove(1);
        client.timer.run(Duration.ofSeconds(10));

        assertThat(client.node.recordReads).isBetween(10, 60);
        assertThat(updates.values())
                .map(AtomicReference::get)
                .allMatch(update -> TestShop.ports(update.answer()).equals(List.of(1)));

        client.node.register(1, offer("acme", 999));
        client.timer.run(Duration.ofSeconds(3));
        assertThat(updates.values())
                .map(AtomicReference::get)
                .hasSize(50)
                .allMatch(update -> update.answer().matches().isEmpty());
    }

    @Test
    void tenMatchingProvidersAreBackupsAndOutlastARegistryThatForgetsThem() {
        IntStream.rangeClosed(1, 40).forEach(port -> client.node.register(port, offer("p" + port, port)));
        follow(cheapest(1));
        assertThat(backups()).containsExactly(2, 3, 4, 5, 6, 7, 8, 9, 10, 11);

        client.node.rejection = Optional.of(new Unreachable("refused"));
        client.timer.run(Duration.ofSeconds(5));
        IntStream.rangeClosed(2, 40).forEach(client.node::remove);
        client.node.register(3, offer("p3", 999));
        client.node.rejection = Optional.empty();
        client.timer.run(Duration.ofSeconds(15));
        assertThat(backups()).containsExactly(2, 4, 5, 6, 7, 8, 9, 10, 11, 12);

        client.timer.run(Duration.ofSeconds(30));
        assertThat(backups()).isEmpty();
    }

    private List<Integer> backups() {
        return Objects.requireNonNull(
                        Objects.requireNonNull(updates.get(cheapest(1))).get())
                .ranking()
                .backups()
                .stream()
                .flatMap(List::stream)
                .map(Instance::port)
                .toList();
    }
}
