// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.internal.calls.BurstSimulation.Call;
import io.tagbahn.client.internal.calls.LocalitySimulation.Shape;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks which calls wait for a host, and for how long. Choose the runs with {@code -Dburst.seed} and {@code -Dburst.seeds}. */
final class BurstSimulationTest {

    private static final double ROUNDING = 1e-6;

    /** @param latency in seconds */
    record Scenario(long seed, Shape shape, int replicas, int backups, double latency, int clients, boolean isWarm) {

        static Scenario draw(long seed) {
            RandomGenerator random = new SplittableRandom(seed);
            return new Scenario(
                    seed,
                    List.of(Shape.values()).get(random.nextInt(Shape.values().length)),
                    List.of(1, 1, 2, 3, 4, 12).get(random.nextInt(6)),
                    random.nextInt(3),
                    0.001 * Math.pow(2_000, random.nextDouble()),
                    (int) (100 * Math.pow(20, random.nextDouble())),
                    random.nextBoolean());
        }

        /** Returns the calls that the best provider has in flight at most. */
        int concurrency() {
            return Math.min(64 * replicas, backups == 0 ? 256 : 192);
        }

        /** Returns a timeout whose first quarter is enough for the calls of all clients, and for the slowest response. */
        double generousTimeout() {
            return latency * (8.0 * clients / concurrency() + 200);
        }

        BurstSimulation start(double timeout) {
            BurstSimulation simulation = new BurstSimulation(seed, shape, latency, timeout).deploy(replicas, backups);
            simulation.steady(isWarm ? 50 : 0, 1 / latency);
            simulation.pass(timeout);
            simulation.calls.clear();
            return simulation;
        }
    }

    static Stream<Scenario> scenarios() {
        return LongStream.iterate(Long.getLong("burst.seed", 1), seed -> seed + 1)
                .limit(Long.getLong("burst.seeds", 6))
                .mapToObj(Scenario::draw);
    }

    @Test
    void tenThousandCallsWaitForASoleHost() {
        BurstSimulation simulation = new BurstSimulation(1, Shape.CONSTANT, 0.05, 20).deploy(1, 0);

        List<Call> calls = simulation.burst(10_000);
        simulation.pass(20);

        assertThat(count(calls, Call::isLost)).isZero();
        assertThat(calls.stream().map(call -> call.sent)).isSorted();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void loadAloneDoesNotChangeTheProvider(Scenario scenario) {
        BurstSimulation simulation = scenario.start(scenario.generousTimeout());

        for (int i = 0; i < scenario.clients(); i++) {
            simulation.loop(3);
        }
        simulation.pass(3 * scenario.generousTimeout());

        assertThat(simulation.calls).hasSize(3 * scenario.clients());
        assertThat(count(simulation.calls, call -> call.isLost() || call.provider != 0))
                .as("calls that the best provider has not answered in %s", scenario)
                .isZero();
        assertThat(simulation.mostAtOneHost).isLessThanOrEqualTo(64);
        assertThat(simulation.mostInFlight)
                .as("calls in flight in %s", scenario)
                .isEqualTo(Math.min(scenario.clients(), scenario.concurrency()));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void pauseOfTheCallerDoesNotChangeTheProvider(Scenario scenario) {
        double pause = 2 + 4 * scenario.latency();
        double timeout = scenario.generousTimeout() + 4 * pause;
        BurstSimulation simulation = scenario.start(timeout);
        simulation.steady(20, 1 / scenario.latency());

        List<Call> calls = simulation.burst(scenario.concurrency() + scenario.clients());
        simulation.pause(pause);
        simulation.pass(timeout);

        assertThat(count(calls, call -> call.isLost() || call.provider != 0))
                .as("calls that the best provider has not answered in %s", scenario)
                .isZero();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void cancelledCallsCostNoOtherCall(Scenario scenario) {
        BurstSimulation simulation = scenario.start(scenario.generousTimeout());
        simulation.steady(20, 1 / scenario.latency());
        simulation.pass(scenario.generousTimeout());

        for (Call call : simulation.burst(scenario.clients())) {
            if (simulation.random.nextBoolean()) {
                simulation.cancel(call, scenario.latency() * simulation.random.nextDouble(1.5));
            }
        }
        simulation.pass(scenario.generousTimeout());
        simulation.mostInFlight = 0;
        simulation.burst(300);
        simulation.pass(scenario.generousTimeout());

        assertThat(count(simulation.calls, call -> !call.result.isCancelled() && (call.isLost() || call.provider != 0)))
                .as("other calls that the best provider has not answered in %s", scenario)
                .isZero();
        assertThat(simulation.counters().breakersOpened()).isZero();
        assertThat(simulation.mostInFlight)
                .as("calls in flight afterwards in %s", scenario)
                .isEqualTo(scenario.concurrency());
        assertThat(simulation.hosts()).allMatch(host -> host.pending() == 0);
    }

    @Test
    void callsThatAreCancelledWithinTheUsualLatencyCountAgainstNoHost() {
        BurstSimulation simulation = new BurstSimulation(1, Shape.CONSTANT, 3, 20).deploy(1, 1);
        simulation.call();
        simulation.pass(20);

        simulation.burst(20).forEach(call -> simulation.cancel(call, 2));
        simulation.pass(2);

        assertThat(simulation.counters().breakersOpened()).isZero();
        assertThat(simulation.call().provider).isZero();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void noCallWaitsForAHungProvider(Scenario scenario) {
        double timeout = scenario.generousTimeout();
        BurstSimulation simulation = scenario.start(timeout);
        simulation.latency = 1e6;

        simulation.steady(scenario.clients(), scenario.clients() / (timeout * simulation.random.nextDouble(0.01, 0.9)));
        simulation.pass(timeout);

        double silentAt = simulation.lastWoken + timeout / 4;
        int hung = Math.min(scenario.clients(), scenario.concurrency());
        assertThat(count(simulation.calls, Call::isLost))
                .as("lost calls in %s", scenario)
                .isEqualTo(scenario.backups() > 0 ? hung : scenario.clients());
        // The calls that have waited together then wait for the backups.
        double drain = scenario.backups() == 0 ? ROUNDING : scenario.latency() * (scenario.clients() / 32.0 + 5);
        assertThat(count(
                        simulation.calls,
                        call -> call.started + call.waited() > Math.max(call.started, silentAt) + drain))
                .as("calls that have waited for a silent host in %s", scenario)
                .isZero();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void lastingOverloadLeavesEachCallThatIsSentEnoughTime(Scenario scenario) {
        double timeout = scenario.latency() * (scenario.shape() == Shape.CONSTANT ? 2 : 20);
        BurstSimulation simulation = scenario.start(timeout);
        int places = Math.min(256, scenario.concurrency() + 64 * scenario.backups());
        double capacity = places / scenario.latency();

        List<Call> calls = simulation.steady((int) (2 * capacity * 2 * timeout), 2 * capacity);
        simulation.pass(timeout);

        long sent = count(calls, call -> call.provider >= 0);
        assertThat(count(calls, call -> call.provider >= 0 && call.isLost()))
                .as("calls with an unknown outcome in %s", scenario)
                .isLessThanOrEqualTo(sent / 200);
        assertThat(count(calls, call -> !call.isLost()))
                .as("answered calls in %s", scenario)
                .isGreaterThan((long) (0.85 * calls.size() / 2));
    }

    @Test
    void callTakesABackupAfterAQuarterOfItsTime() {
        BurstSimulation simulation = new BurstSimulation(1, Shape.CONSTANT, 0.06, 1).deploy(1, 1);

        List<Call> calls = simulation.burst(640);
        simulation.pass(1);

        assertThat(count(calls, Call::isLost)).isZero();
        assertThat(calls.subList(0, 5 * 64)).allMatch(call -> call.provider == 0);
        assertThat(calls.get(5 * 64).provider).isOne();
        assertThat(calls.get(5 * 64).waited()).isEqualTo(0.25);
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void callThatNeedsMostOfItsTimeTakesABackupAtOnce(Scenario scenario) {
        double timeout = scenario.latency() * new SplittableRandom(scenario.seed()).nextDouble(1.05, 1.3);
        BurstSimulation simulation = new BurstSimulation(scenario.seed(), Shape.CONSTANT, scenario.latency(), timeout)
                .deploy(scenario.replicas(), 1);
        simulation.burst(60);
        simulation.pass(timeout);

        List<Call> calls = simulation.burst(Math.min(192, 64 * scenario.replicas()) + 64);
        simulation.pass(timeout);

        assertThat(count(calls, Call::isLost)).as("lost calls in %s", scenario).isZero();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void callWithLittleTimeOvertakesThoseWithMore(Scenario scenario) {
        BurstSimulation simulation = new BurstSimulation(scenario.seed(), Shape.CONSTANT, scenario.latency(), 1_000)
                .deploy(scenario.replicas(), 0);
        simulation.burst(256 * 10);

        Call urgent = simulation.call(6 * scenario.latency());
        simulation.pass(1_000);

        assertThat(urgent.isLost()).as("in %s", scenario).isFalse();
        assertThat(count(simulation.calls, Call::isLost)).isZero();
    }

    @Test
    void slowStartOfAProviderCostsNoCallOfABurst() {
        BurstSimulation simulation = new BurstSimulation(1, Shape.CONSTANT, 4, 20).deploy(1, 0);
        List<Call> calls = simulation.burst(2_000);

        simulation.latency = 0.3;
        simulation.pass(20);

        assertThat(count(calls, Call::isLost)).isZero();
    }

    @Test
    void backupThatHoldsALongPollTakesTheCallsThatHaveWaited() {
        BurstSimulation simulation = new BurstSimulation(1, Shape.CONSTANT, 0.4, 1).deploy(0, 1);
        simulation.backupLatency = 30;
        assertThat(simulation.call(60).provider).isOne();
        simulation.backupLatency = 0.05;
        simulation.deploy(1, 1).pass(3);

        List<Call> calls = simulation.burst(120);
        simulation.pass(1);

        assertThat(count(calls, Call::isLost)).isZero();
    }

    @Test
    void waitingCallsFollowTheHostsAsTheyChange() {
        BurstSimulation simulation = new BurstSimulation(1, Shape.CONSTANT, 0.1, 20).deploy(1, 1);
        List<Call> calls = simulation.burst(64 + 3 * 192);

        simulation.deploy(3, 1);
        simulation.pass(0.45);

        assertThat(count(calls, call -> call.isLost() || call.provider != 0)).isZero();
    }

    private static long count(List<Call> calls, Predicate<Call> matches) {
        return calls.stream().filter(matches).count();
    }
}
