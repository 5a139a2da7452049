// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.sim.Seeds;
import io.tagbahn.server.sim.SwimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Splits a cluster in every way, and repairs it while all nodes answer reads. Two splits count as one if their sides have the same sizes.
 *
 * <p>Each split has twelve variants: three numbers of replicas, two lengths of the cut, and two ways for the links to return.
 * {@code -Dsplits.variants=12} runs them all for two sides, and a third of them for more sides.
 * {@code -Dcluster.seed=N} changes the sides' members, the timing and the order of the links.
 */
@Tag("extended")
final class SplitRepairSimulationTest {

    private static final long SEED = Long.getLong("cluster.seed", 1);
    private static final int VARIANTS = Integer.getInteger("splits.variants", 1);
    private static final List<Integer> REPLICAS = List.of(2, 3, Placement.ALL);
    private static final Duration WARM_UP = Duration.ofSeconds(1);

    /** @param sides the side of each node */
    record Scenario(long seed, List<Integer> sides, int replicas, boolean longCut, boolean oneByOne) {
        int sizeOfSide(int node) {
            return Collections.frequency(sides, sides.get(node));
        }

        boolean isSameSide(int one, int other) {
            return sides.get(one).equals(sides.get(other));
        }
    }

    private record Link(HostPort one, HostPort other) {}

    static Stream<Scenario> scenarios() {
        Random random = new Random(SEED);
        List<Scenario> scenarios = new ArrayList<>();
        for (int size = 2; size <= 5; size++) {
            for (List<Integer> split : splits(size, size - 1)) {
                int variants = Set.copyOf(split).size() == 2 ? VARIANTS : (VARIANTS + 2) / 3;
                for (int i = 0; i < variants; i++) {
                    int variant = scenarios.size();
                    List<Integer> sides = new ArrayList<>(split);
                    Collections.shuffle(sides, random);
                    scenarios.add(new Scenario(
                            SEED * 1_000 + variant,
                            sides,
                            REPLICAS.get(variant % 3),
                            (variant & 1) == 0,
                            (variant & 2) != 0));
                }
            }
        }
        return scenarios.stream();
    }

    /** Returns the ways to divide nodes among sides of a limited size. */
    private static List<List<Integer>> splits(int nodes, int sideSizeMax) {
        if (nodes == 0) {
            return List.of(List.of());
        }
        List<List<Integer>> splits = new ArrayList<>();
        for (int size = 1; size <= Math.min(nodes, sideSizeMax); size++) {
            for (List<Integer> rest : splits(nodes - size, size)) {
                List<Integer> sides = new ArrayList<>(rest);
                sides.addAll(Collections.nCopies(size, rest.size()));
                splits.add(sides);
            }
        }
        return Collections.unmodifiableList(splits);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void repairTakesNothingAwayAndEveryMarkEnds(Scenario scenario) {
        int size = scenario.sides().size();
        ObservedCluster observed =
                new ObservedCluster(scenario.seed(), size, scenario.replicas(), scenario::isSameSide);
        SimulatedCluster cluster = observed.cluster;
        List<Link> links = linksBetweenSides(scenario);
        links.forEach(link -> cluster.members.network().cut(link.one(), link.other()));
        long leaseMillis = ObservedCluster.LEASE.toMillis();
        long cutMillis = scenario.longCut()
                ? cluster.random.nextLong(leaseMillis, 4 * leaseMillis)
                : cluster.random.nextLong(2_000, leaseMillis);
        cluster.run(Duration.ofMillis(cutMillis).minus(WARM_UP));
        IntStream.range(0, size).forEach(observed::observe);
        cluster.run(WARM_UP);
        observed.answers.clear();
        // Until a side has declared the others dead, it cannot serve the entries that only they own.
        boolean haveOwnRings = cluster.running().stream()
                .allMatch(node -> node.cluster.ownership().isBootstrapped()
                        && node.cluster.view().currentRing().size() == scenario.sizeOfSide(node.number));

        for (Link link : links) {
            cluster.members.network().restore(link.one(), link.other());
            if (scenario.oneByOne()) {
                cluster.run(Duration.ofMillis(cluster.random.nextLong(20_000 / links.size())));
            }
        }
        cluster.run(Duration.ofSeconds(8));
        cluster.runUntil(
                () -> cluster.running().stream().noneMatch(node -> node.cluster.mayLackInstances()),
                Duration.ofSeconds(30));
        cluster.run(Duration.ofSeconds(4));

        assertThat(observed.answers.stream()
                        .filter(answer -> !answer.marked() && !answer.missing().isEmpty())
                        .limit(5))
                .isEmpty();
        assertThat(observed.latestAnswers()).noneMatch(ObservedCluster.Answer::marked);
        assertThat(cluster.running()).allMatch(node -> node.cluster.hasMajority());
        if (haveOwnRings && !scenario.oneByOne() && Set.copyOf(scenario.sides()).size() == 2) {
            assertThat(observed.answers)
                    .as("both sides keep serving, with or without a mark")
                    .filteredOn(answer -> answer.reader().equals(ObservedCluster.OWN_TAGS))
                    .allMatch(answer -> answer.missing().isEmpty());
        }
    }

    @Seeds(count = 2, always = 2)
    void memberThatIsReliedOnAgainHasEveryWriteOfTheCut(long seed) {
        SimulatedShop shop = new SimulatedShop(new SimulatedCluster(seed, Placement.ALL), 5);
        SimulatedCluster cluster = shop.cluster;
        LeaseGrant removed = shop.await(shop.register("n0", Namespace.DEFAULT, "removed", List.of()));
        cluster.members.network().side(SwimCluster.address(4), 1);
        cluster.run(Duration.ofSeconds(30));
        shop.await(shop.deregister(
                "n0", Namespace.DEFAULT, new LeaseRef(new InstanceId("removed"), removed.generation())));
        // These fill several pages, and no single node has all their records.
        List<String> tags =
                IntStream.range(0, 100).mapToObj(i -> "urn:x:tag-" + i).toList();
        List<String> services =
                IntStream.range(0, 200).mapToObj(i -> "service-" + i).toList();
        services.forEach(service -> shop.await(shop.register("n0", Namespace.DEFAULT, service, tags)));

        cluster.members.network().heal();

        assertThat(cluster.runUntil(() -> reliesOn(cluster.node("n0").cluster.view(), "n4"), Duration.ofSeconds(10)))
                .isTrue();
        assertThat(services).allMatch(cluster.node("n4").store::hasEntry);
        assertThat(cluster.node("n4").store.hasEntry("removed")).isFalse();
    }

    private static boolean reliesOn(ClusterView view, String member) {
        return view.currentRing().contains(member) && !view.returning().contains(member);
    }

    enum Event {
        CRASH,
        RESTART,
        JOIN
    }

    /** The limits are what release 0.5.0 causes. A transfer counts once for each of its sources. */
    @ParameterizedTest(name = "{0} among {1} nodes")
    @CsvSource({
        "CRASH, 3, 2, 1",
        "CRASH, 5, 12, 1",
        "RESTART, 2, 1, 2",
        "RESTART, 3, 4, 1",
        "RESTART, 5, 16, 1",
        "JOIN, 2, 2, 0",
        "JOIN, 4, 4, 0"
    })
    void ordinaryEventCausesNoFurtherTransfersOrMarks(Event event, int size, int transfersMax, int marksMax) {
        ObservedCluster observed = new ObservedCluster(1, size, 2, (node, provider) -> provider < size - 1);
        SimulatedCluster cluster = observed.cluster;
        observed.observe(0);
        cluster.run(WARM_UP);
        observed.answers.clear();
        cluster.traffic.firstPages = 0;

        if (event != Event.JOIN) {
            cluster.kill(SwimCluster.id(size - 1));
            cluster.run(Duration.ofSeconds(4));
        }
        if (event != Event.CRASH) {
            cluster.start(event == Event.JOIN ? size : size - 1);
        }
        cluster.run(Duration.ofSeconds(10));

        assertThat(cluster.traffic.firstPages).isLessThanOrEqualTo(transfersMax);
        assertThat(observed.answers).filteredOn(ObservedCluster.Answer::marked).hasSizeLessThanOrEqualTo(marksMax);
        assertThat(observed.answers)
                .allMatch(answer -> answer.marked() || answer.missing().isEmpty());
    }

    @Test
    void survivorOfTwoTransfersNothingAndMarksItsAnswers() {
        ObservedCluster observed = new ObservedCluster(1, 2, 2, (node, provider) -> provider == 0);
        observed.observe(0);
        observed.cluster.run(WARM_UP);
        observed.cluster.traffic.firstPages = 0;

        observed.cluster.kill("n1");
        observed.cluster.run(Duration.ofSeconds(15));

        assertThat(observed.cluster.traffic.firstPages).isZero();
        assertThat(observed.answers)
                .allMatch(answer -> answer.marked() || answer.missing().isEmpty());
        assertThat(observed.latestAnswers())
                .anyMatch(answer -> answer.marked() && answer.missing().isEmpty());
    }

    private static List<Link> linksBetweenSides(Scenario scenario) {
        List<Link> links = new ArrayList<>();
        for (int one = 0; one < scenario.sides().size(); one++) {
            for (int other = 0; other < one; other++) {
                if (!scenario.isSameSide(one, other)) {
                    links.add(new Link(SwimCluster.address(one), SwimCluster.address(other)));
                }
            }
        }
        Collections.shuffle(links, new Random(scenario.seed()));
        return links;
    }
}
