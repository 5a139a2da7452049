// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SimNetwork;
import io.tagbahn.server.sim.SimNetwork.Protocol;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Results that may lack live instances are marked while nodes are cut off from each other, and others are not. */
@Tag("extended")
final class SplitSimulationTest {

    /** The bound that the manual states. */
    private static final Duration MARKED_WITHIN = Duration.ofSeconds(15);

    private static final Duration REPAIRED_WITHIN = Duration.ofSeconds(30);

    private enum Cut {
        BOTH_WAYS,
        ONE_WAY,
        TCP_BOTH_WAYS,
        TCP_ONE_WAY;

        void apply(SimNetwork network, int from, int to) {
            switch (this) {
                case BOTH_WAYS -> network.cut(SwimCluster.address(from), SwimCluster.address(to));
                case ONE_WAY -> network.cutOneWay(SwimCluster.address(from), SwimCluster.address(to));
                case TCP_BOTH_WAYS -> {
                    TCP_ONE_WAY.apply(network, from, to);
                    TCP_ONE_WAY.apply(network, to, from);
                }
                case TCP_ONE_WAY -> network.block(Protocol.TCP, SwimCluster.address(from), SwimCluster.address(to));
            }
        }
    }

    private static List<Integer> shuffledNodes(int size, Random random) {
        List<Integer> nodes = new ArrayList<>(IntStream.range(0, size).boxed().toList());
        Collections.shuffle(nodes, random);
        return nodes;
    }

    @Seeds(count = 12, always = 4)
    void evenSplitIsMarkedOnBothSides(long seed) {
        Random random = new Random(seed);
        int size = seed % 2 == 0 ? 2 : 4;
        Cut cut = seed % 4 < 2 ? Cut.BOTH_WAYS : Cut.TCP_BOTH_WAYS;
        MarkedReads reads = new MarkedReads(seed, size, 1 + random.nextInt(3));
        List<Integer> nodes = shuffledNodes(size, random);

        for (int one : nodes.subList(0, size / 2)) {
            nodes.subList(size / 2, size).forEach(other -> cut.apply(reads.cluster.members.network(), one, other));
        }

        checkUntilRepaired(reads);
    }

    @Seeds(count = 48, always = 8)
    void resultsBehindACutLinkAreCompleteOrMarked(long seed) {
        Random random = new Random(seed);
        int size = 2 + (int) (seed / 4 + 1) % 4;
        MarkedReads reads = new MarkedReads(seed, size, 1 + random.nextInt(3));
        List<Integer> nodes = shuffledNodes(size, random);

        Cut.values()[(int) (seed % 4)].apply(reads.cluster.members.network(), nodes.get(0), nodes.get(1));

        checkUntilRepaired(reads);
    }

    private static void checkUntilRepaired(MarkedReads reads) {
        reads.registerThroughEachNode();
        reads.cluster.run(MARKED_WITHIN);
        // This outlasts the leases that only the other side renews, and the time for which a mirror may be behind.
        for (int i = 0; i < 6; i++) {
            assertThat(reads.wrong())
                    .as("unmarked results that lack an instance")
                    .isEmpty();
            reads.assertListingsAreServed();
            reads.registerThroughEachNode();
            reads.cluster.run(Duration.ofSeconds(7));
        }
        reads.cluster.members.network().heal();
        reads.cluster.run(REPAIRED_WITHIN);
        assertThat(reads.imperfect()).as("results after the repair").isEmpty();
    }

    @Test
    void thirdNodeSuppliesCompleteResultsToBothEndsOfACutLink() {
        MarkedReads reads = new MarkedReads(1, 3, 3);

        Cut.BOTH_WAYS.apply(reads.cluster.members.network(), 0, 2);
        reads.registerThroughEachNode();
        reads.cluster.run(MARKED_WITHIN);

        // A catalog stays with the nodes whose logs it follows.
        assertThat(reads.imperfect()).allMatch(read -> read.kind().equals("catalog") && read.isMarked());
    }

    @Seeds(count = 4, always = 2)
    void rollingRestartAndShrinkingCutOffNoNode(long seed) {
        int size = 2 + (int) (seed % 4);
        MarkedReads reads = new MarkedReads(seed, size, 3);
        runUnmarked(reads, 20);

        for (int node = 0; node < size; node++) {
            reads.cluster.leave(SwimCluster.id(node));
            runUnmarked(reads, 20);
            reads.cluster.start(node);
            runUnmarked(reads, 15);
        }
        for (int node = 1; node < size; node++) {
            reads.cluster.leave(SwimCluster.id(node));
            runUnmarked(reads, 20);
        }
    }

    @Seeds(count = 4, always = 2)
    void oneFailedNodeOfThreeCutsOffNoOther(long seed) {
        MarkedReads reads = new MarkedReads(seed, 3, 3);

        if (seed % 2 == 0) {
            reads.cluster.kill("n2");
        } else {
            reads.cluster.crash("n2");
        }
        runUnmarked(reads, 40);
        reads.cluster.node("n1").process.pause(Duration.ofSeconds(1));
        runUnmarked(reads, 20);
        reads.cluster.start(2);
        runUnmarked(reads, 20);
    }

    /** Lookups by name must stay unmarked throughout. Listings may be marked while the ring changes. */
    private static void runUnmarked(MarkedReads reads, int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            reads.cluster.run(Duration.ofMillis(500));
            for (SimulatedNode node : reads.cluster.running()) {
                assertThat(node.cluster.ownership().isolation().isNone())
                        .as("%s considers no node cut off", node.id)
                        .isTrue();
            }
        }
        assertThat(reads.imperfect()).isEmpty();
    }

    @Test
    void survivorOfTwoKeepsAnsweringUntilTheOtherReturns() {
        MarkedReads reads = new MarkedReads(1, 2, 3);

        reads.cluster.kill("n1");
        reads.cluster.run(Duration.ofMinutes(2));
        reads.registerThroughEachNode();
        reads.cluster.run(Duration.ofSeconds(5));

        assertThat(reads.readAll()).allMatch(read -> read.isMarked() && read.isWhole());
        assertThat(reads.readForImports()).isNotEmpty().allMatch(read -> !read.isMarked() && read.isWhole());
        reads.deregisterAll();
        reads.cluster.run(Duration.ofSeconds(5));
        assertThat(reads.readAll())
                .filteredOn(read -> read.kind().matches("watch.*|tags|concept|query|unknown name|Consul.*|Eureka.*"))
                .allMatch(read -> read.isMarked() && read.found().equals(Set.of()) && !read.isRefused());

        reads.cluster.start(1);
        reads.cluster.run(MARKED_WITHIN);
        reads.registerThroughEachNode();
        reads.cluster.run(Duration.ofSeconds(5));
        assertThat(reads.imperfect()).isEmpty();
    }

    @Test
    void markEndsOnceAReplacedNodeIsDeclaredLost() {
        MarkedReads reads = new MarkedReads(1, 2, 3);
        reads.cluster.kill("n1");
        reads.cluster.run(MARKED_WITHIN);

        reads.cluster.lostNodes = Set.of("n1");
        reads.cluster.start(2);
        reads.cluster.run(REPAIRED_WITHIN);

        assertThat(reads.imperfect()).isEmpty();
    }
}
