// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.FirewalledCluster.Result;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Withdrawal never makes things worse.
 *
 * <p>Each set of broken links has four variants: the links break at once or one by one, with or without an empty node. Many sets
 * differ only in the nodes' names, so each runs in one random variant, unless {@code -Dlinks.variants=4} asks for all.
 * {@code -Dcluster.seed=N} changes that choice, the timing, and the order in which links break.
 */
@Tag("extended")
final class BrokenLinksSimulationTest {

    private static final long SEED = Long.getLong("cluster.seed", 1);
    private static final int VARIANTS = Integer.getInteger("links.variants", 1);

    record Link(int from, int to) {
        boolean endsAt(int node) {
            return from == node || to == node;
        }

        @Override
        public String toString() {
            return from + ">" + to;
        }
    }

    /** @param withEmptyNode whether the last node is replaced by an empty one, which starts when its first link breaks */
    record Scenario(long seed, int size, List<Link> links, boolean oneByOne, boolean withEmptyNode) {
        boolean isBroken(int from, int to) {
            return links.contains(new Link(from, to));
        }
    }

    static Stream<Scenario> scenarios() {
        Random random = new Random(SEED);
        List<Scenario> scenarios = new ArrayList<>();
        for (int size : List.of(2, 3)) {
            List<Link> all = IntStream.range(0, size * size)
                    .mapToObj(i -> new Link(i / size, i % size))
                    .filter(link -> link.from() != link.to())
                    .toList();
            for (int set = 0; set < 1 << all.size(); set++) {
                List<Link> links = new ArrayList<>();
                for (int bit = 0; bit < all.size(); bit++) {
                    if ((set & (1 << bit)) != 0) {
                        links.add(all.get(bit));
                    }
                }
                Collections.shuffle(links, random);
                int first = random.nextInt(4);
                for (int variant = first; variant < first + VARIANTS; variant++) {
                    scenarios.add(new Scenario(SEED + set, size, links, (variant & 1) != 0, (variant & 2) != 0));
                }
            }
        }
        return scenarios.stream();
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void everySetOfBrokenLinksLeavesCorrectResults(Scenario scenario) {
        FirewalledCluster nodes = new FirewalledCluster(scenario.seed(), scenario.size(), 2);

        breakLinks(nodes, scenario);
        nodes.run(scenario.withEmptyNode() ? 45 : 30);

        checkWithdrawals(nodes, scenario);
        if (scenario.links().size() < 6) { // otherwise no node reaches the owners of the entries that it lacks
            assertThat(nodes.serving().stream().map(node -> nodes.lookUp(node, nodes.services)))
                    .contains(Result.COMPLETE);
        }
        List<String> expected = new ArrayList<>(nodes.services);
        for (SimulatedNode writer : nodes.serving()) {
            List<SimulatedNode> readers = nodes.serving();
            if (readers.stream().noneMatch(reader -> mayLackWrites(scenario, writer, reader))) {
                List<String> added = nodes.register(writer);
                assertThat(readers.stream().map(reader -> nodes.lookUp(reader, added)))
                        .as("writes through %s", writer.id)
                        .doesNotContain(Result.WRONG);
                expected.addAll(added);
            }
        }
        nodes.repair(scenario.size(), expected);
    }

    /** A reader may lack the writes from the other side of a partition, and those of a node at fault that cannot withdraw. */
    private static boolean mayLackWrites(Scenario scenario, SimulatedNode writer, SimulatedNode reader) {
        return scenario.isBroken(writer.number, reader.number)
                && (scenario.isBroken(reader.number, writer.number)
                        || writer.cluster.ownership().isMissingWrites());
    }

    private static void breakLinks(FirewalledCluster nodes, Scenario scenario) {
        int last = scenario.size() - 1;
        boolean absent = scenario.withEmptyNode();
        if (absent) {
            nodes.killAndErase(last);
        }
        for (Link link : scenario.links()) {
            nodes.block(link.from(), link.to());
            if (absent && link.endsAt(last)) {
                absent = false;
                nodes.cluster.start(last);
            }
            if (scenario.oneByOne()) {
                nodes.run(11);
            }
        }
        if (absent) {
            nodes.cluster.start(last);
        }
    }

    private static void checkWithdrawals(FirewalledCluster nodes, Scenario scenario) {
        List<Integer> commonEnds = IntStream.range(0, scenario.size())
                .filter(node -> scenario.links().stream().allMatch(link -> link.endsAt(node)))
                .boxed()
                .toList();
        int last = scenario.size() - 1;
        if (scenario.links().isEmpty()) {
            assertThat(nodes.withdrawn()).isEmpty();
        } else if (scenario.withEmptyNode() && commonEnds.contains(last)) {
            assertThat(nodes.withdrawn()).isSubsetOf(last);
        } else if (commonEnds.size() == 1) {
            assertThat(nodes.withdrawn()).isEqualTo(commonEnds);
        } else if (scenario.links().size() == 1) {
            assertThat(nodes.withdrawn())
                    .containsExactly(scenario.links().get(0).to());
        }
    }

    @Test
    void emptyNodeThatCannotConnectWithdrawsInsteadOfTheOneWithTheData() {
        FirewalledCluster nodes = new FirewalledCluster(SEED, 2, 2);
        nodes.killAndErase(1);
        nodes.block(1, 0);
        nodes.cluster.start(1);
        nodes.run(60);

        assertThat(nodes.withdrawn()).containsExactly(1);
        assertThat(nodes.lookUp(nodes.node(0), nodes.services)).isEqualTo(Result.COMPLETE);
        nodes.repair(2, nodes.services);
    }

    @Test
    void newNodeMarksItsResultsIfItsOnlySourceDiesBeforeTheCopy() {
        FirewalledCluster nodes = new FirewalledCluster(SEED, 1, 2);
        nodes.cluster.start(1);
        assertThat(nodes.cluster.runUntil(() -> nodes.cluster.running().size() == 2, Duration.ofSeconds(5)))
                .isTrue();

        nodes.cluster.kill("n0");
        nodes.run(15);

        assertThat(nodes.serving()).hasSize(1);
    }

    @Test
    void emptyNodesDoNotOutvoteTheOneWithTheData() {
        FirewalledCluster nodes = new FirewalledCluster(SEED, 1, 2);
        for (int empty : List.of(1, 2)) {
            nodes.cluster.start(empty);
            assertThat(nodes.cluster.runUntil(() -> nodes.cluster.running().size() > empty, Duration.ofSeconds(5)))
                    .isTrue();
            nodes.block(empty, 0);
        }

        nodes.run(60);

        assertThat(nodes.serving()).containsExactly(nodes.node(0));
        nodes.repair(3, nodes.services);
    }

    /** A firewall spares open connections, so each link breaks only when its receiver restarts. */
    @Tag("slow")
    @Test
    void nodeThatCannotOpenConnectionsWithdrawsAloneAfterARollingRestart() {
        for (int size : List.of(3, 5)) {
            FirewalledCluster nodes = new FirewalledCluster(SEED, size, 2);
            for (int restarted = 1; restarted < size; restarted++) {
                nodes.cluster.kill("n" + restarted);
                nodes.block(0, restarted);
                nodes.cluster.start(restarted);
                nodes.run(25);
            }

            assertThat(nodes.withdrawn()).containsExactly(0);
            assertThat(nodes.serving().stream().map(node -> nodes.lookUp(node, nodes.services)))
                    .hasSize(size - 1)
                    .containsOnly(Result.COMPLETE);
        }
    }

    @Test
    void nodeThatWouldBeTooManyKeepsServingAndMarksWhatNoOtherNodeHas() {
        FirewalledCluster nodes = new FirewalledCluster(SEED, 3, 1);
        nodes.block(0, 1);
        nodes.block(1, 2);
        nodes.block(2, 0);

        nodes.run(25);

        assertThat(nodes.serving()).hasSize(2);
        List<String> names = IntStream.range(0, 50).mapToObj(i -> "wallet-" + i).toList();
        assertThat(nodes.serving().stream().map(node -> nodes.lookUp(node, names)))
                .containsOnly(Result.MARKED);
        assertThat(nodes.serving()).as("listings come from the other home").allMatch(nodes::listsAllRecords);
    }
}
