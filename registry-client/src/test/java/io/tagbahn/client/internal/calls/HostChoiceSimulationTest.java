// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.internal.calls.LocalitySimulation.Host;
import io.tagbahn.client.internal.calls.LocalitySimulation.Result;
import io.tagbahn.client.internal.calls.LocalitySimulation.Shape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that calls reach a host that qualifies and that the caller prefers, before, during and after a fault of the nearest host. Choose
 * the runs with {@code -Dchoice.seed} and {@code -Dchoice.seeds}.
 */
@Tag("extended")
final class HostChoiceSimulationTest {

    private static final int CALLS = 1_500;
    private static final double STRAY_SHARE_MAX = 0.03;

    enum Fault {
        SATURATED,
        SLOW,
        FAILING,
        REJECTING
    }

    /**
     * A nearest host, a remote replica of it, and faster rivals that must not get its calls.
     *
     * @param lessPreferredAt the distance of two hosts that meet fewer {@code prefer} terms, or -1 if there are none
     * @param otherProviderAt the distance of another provider's host, or 0 if there is none
     * @param isWarm whether the nearest host has responded before the long polls begin
     */
    record Scenario(
            long seed,
            Shape shape,
            int workMillis,
            int networkMillis,
            int clients,
            int lessPreferredAt,
            int otherProviderAt,
            int longPolls,
            int holdMillis,
            boolean isWarm,
            Fault fault) {

        static Scenario draw(long seed) {
            RandomGenerator random = new SplittableRandom(seed);
            int workMillis = random.nextInt(5, 200);
            return new Scenario(
                    seed,
                    oneOf(random, List.of(Shape.values())),
                    workMillis,
                    random.nextInt(workMillis / 2, 2 * workMillis),
                    oneOf(random, List.of(1, 2, 8, 24)),
                    oneOf(random, List.of(-1, -1, 0, 1, 3)),
                    oneOf(random, List.of(0, 0, 2, 3)),
                    oneOf(random, List.of(0, 0, 4, 16)),
                    workMillis * random.nextInt(100, 1_000),
                    random.nextBoolean(),
                    oneOf(random, List.of(Fault.values())));
        }

        private static <T> T oneOf(RandomGenerator random, List<T> values) {
            return values.get(random.nextInt(values.size()));
        }
    }

    static Stream<Scenario> scenarios() {
        return LongStream.iterate(Long.getLong("choice.seed", 1), seed -> seed + 1)
                .limit(Long.getLong("choice.seeds", 30))
                .mapToObj(Scenario::draw);
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void callsReachTheHostThatTheCallerPrefers(Scenario scenario) {
        Run run = new Run(scenario);
        run.checkCallsStayNear("before the fault");

        run.checkFault();

        run.near.workers(0).workMillis = scenario.workMillis();
        run.near.failureShare = 0;
        run.near.rejectedShare = 0;
        run.simulation.run(Duration.ofSeconds(60));
        run.simulation.run(CALLS / 3);
        run.checkCallsStayNear("after the fault");

        run.checkUnlistedHostGetsNoCalls();
    }

    private static final class Run {
        private final Scenario scenario;
        private final LocalitySimulation simulation;
        private final Host near;
        private final Host replica;
        private final List<Host> rivals = new ArrayList<>();

        Run(Scenario scenario) {
            this.scenario = scenario;
            simulation = new LocalitySimulation(scenario.shape(), scenario.seed());
            near = simulation.host(0, 0, scenario.workMillis());
            replica = simulation.host(3, scenario.networkMillis(), scenario.workMillis());
            near.preference = 1;
            replica.preference = 1;
            for (int i = 0; i < 2 && scenario.lessPreferredAt() >= 0; i++) {
                rivals.add(simulation.host(scenario.lessPreferredAt(), 0, scenario.workMillis() / 10.0));
            }
            if (scenario.otherProviderAt() > 0) {
                Host other = simulation.host(scenario.otherProviderAt(), 0, scenario.workMillis() / 10.0);
                other.of("wallet").preference = 1;
                rivals.add(other);
            }
            simulation.callers(1, Duration.ofMinutes(5)).clients(scenario.clients(), 2 * scenario.workMillis());
            simulation.run(scenario.isWarm() ? 100 : 0);
            simulation.longPolls(scenario.longPolls(), scenario.holdMillis());
            simulation.run(scenario.isWarm() ? 0 : CALLS / 3);
        }

        void checkCallsStayNear(String when) {
            Result result = simulation.run(CALLS);

            assertThat(result.lost()).as("lost calls %s in %s", when, scenario).isZero();
            assertThat(result.shareOf(rivals::contains))
                    .as("calls to rivals %s in %s", when, scenario)
                    .isLessThan(STRAY_SHARE_MAX / 10);
            assertThat(result.shareOf(replica::equals))
                    .as("calls to the slower replica %s in %s", when, scenario)
                    .isLessThan(STRAY_SHARE_MAX);
        }

        void checkFault() {
            switch (scenario.fault()) {
                case SATURATED -> near.workers(1);
                case SLOW -> near.workMillis *= 5;
                case FAILING -> near.failureShare = 0.4;
                case REJECTING -> near.rejectedShare = 1;
            }
            simulation.run(CALLS / 3);
            Result result = simulation.run(CALLS);

            boolean isOnlySlow = scenario.fault() == Fault.SLOW;
            assertThat(result.lost())
                    .as("lost calls in %s", scenario)
                    .isLessThanOrEqualTo(scenario.fault() == Fault.FAILING ? CALLS / 10 : 0);
            assertThat(result.shareOf(host -> rivals.contains(host) && (isOnlySlow || host.preference == 0)))
                    .as("calls to rivals during the fault in %s", scenario)
                    .isLessThan(STRAY_SHARE_MAX);
            if (scenario.fault() == Fault.SATURATED) {
                assertThat(result.meanMillis())
                        .as("latency in %s", scenario)
                        .isLessThan(2 * (scenario.workMillis() + scenario.networkMillis()));
            }
        }

        void checkUnlistedHostGetsNoCalls() {
            simulation.list(Stream.concat(Stream.of(replica), rivals.stream()).toList());
            Result result = simulation.run(CALLS);

            assertThat(result.lost()).as("lost calls in %s", scenario).isZero();
            assertThat(result.shareOf(near::equals))
                    .as("calls to a host that no longer qualifies in %s", scenario)
                    .isZero();
            assertThat(result.shareOf(host -> host.preference == 0))
                    .as("calls to less preferred hosts that are nearer or faster in %s", scenario)
                    .isLessThan(STRAY_SHARE_MAX);
        }
    }
}
