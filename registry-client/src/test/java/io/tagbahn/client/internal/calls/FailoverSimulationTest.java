// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.internal.calls.FailoverSimulation.Call;
import io.tagbahn.client.internal.calls.FailoverSimulation.Fault;
import io.tagbahn.client.internal.calls.FailoverSimulation.Scenario;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the manual's bounds under random traffic and faults. Choose the runs with {@code -Dfailover.seed} and {@code -Dfailover.seeds}. */
@Tag("extended")
final class FailoverSimulationTest {

    /** The calls that a sole host lost in release 0.5.0, for each seed from 0. */
    private static final int[] RELEASED_LOSSES = {
        982, 1404, 2412, 1093, 3297, 1161, 787, 723, 1087, 2340, 2381, 732, 8901, 757, 727, 1342, 727, 0, 0, 733, 723,
        2199, 5580, 1589, 1694, 0, 809, 1163, 1377, 1334, 2505, 1946, 1599, 0, 0, 921, 830, 0, 0, 4450, 0, 1060, 0,
        1359, 0, 27720, 729, 735, 993, 747, 0, 0, 803, 725, 806, 725, 1317, 784, 0, 1026
    };

    private static final Logger BREAKER_LOG = Logger.getLogger(HostPool.class.getName());

    @BeforeAll
    static void silenceBreakers() {
        BREAKER_LOG.setLevel(Level.WARNING);
    }

    @AfterAll
    static void restoreLog() {
        BREAKER_LOG.setLevel(null);
    }

    static Stream<Scenario> scenarios() {
        return LongStream.iterate(Long.getLong("failover.seed", 1), seed -> seed + 1)
                .limit(Long.getLong("failover.seeds", 200))
                .mapToObj(seed -> Scenario.draw(seed, false));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void lossesAndRecoveryStayWithinTheirBounds(Scenario scenario) {
        FailoverSimulation run = new FailoverSimulation(scenario);

        assertThat(count(run.all, call -> call.isLost && !isExcused(call, run, scenario)))
                .as("calls that a host would have taken in %s", scenario)
                .isZero();
        assertThat(count(run.all, call -> call.isMisdirected))
                .as("calls that another service has executed in %s", scenario)
                .isZero();
        if (scenario.hasOthers()) {
            checkBoundsOfLosses(run, scenario);
        }
        assertThat(count(
                        run.all,
                        call -> call.executors.size() > scenario.limit() || call.took > scenario.patience() + 1e-6))
                .as("calls beyond their limit or their time in %s", scenario)
                .isZero();
        assertThat(run.hosts()).as("hosts in %s", scenario).allMatch(host -> host.pending() == 0);

        assertThat(count(
                        scenario.fault() == Fault.SLOW ? run.all : run.afterRecovery,
                        call -> call.isLost
                                || call.executors.stream().anyMatch(provider -> provider >= scenario.limit())))
                .as("calls that a working provider has not kept in %s", scenario)
                .isZero();
        if (scenario.fault() != Fault.SLOW && run.hosts().stream().noneMatch(HostView::ejected)) {
            assertThat(count(run.afterRecovery, call -> call.tried.stream().anyMatch(run::isFaulty)))
                    .as("calls to the recovered hosts in %s", scenario)
                    .isPositive();
        }
        if (scenario.hasOthers() && scenario.limit() != FailoverSimulation.NO_LIMIT) {
            checkOverflowToIdleBackups(run.burstAfterTotalOutage(), scenario);
        }
    }

    private static void checkOverflowToIdleBackups(List<Call> burst, Scenario scenario) {
        assertThat(count(burst, call -> call.isLost))
                .as("calls of a burst that a recovered host would have taken in %s", scenario)
                .isZero();
        assertThat(burst.subList(0, BulkheadConfig.defaults().perHostMax()))
                .as("calls for which the best providers had room in %s", scenario)
                .allMatch(call -> call.executors.stream().allMatch(provider -> provider < scenario.limit()));
    }

    private static void checkBoundsOfLosses(FailoverSimulation run, Scenario scenario) {
        int inFlight = run.peaks.values().stream().mapToInt(Integer::intValue).sum();
        assertThat(count(run.all, call -> call.isLost && call.metClosedBreaker))
                .as("losses before the breakers opened in %s", scenario)
                .isLessThanOrEqualTo(5L * scenario.faulty() + inFlight + (long) (scenario.rate() * scenario.latency()));
        assertThat(count(run.all, call -> call.isLost && !call.metClosedBreaker))
                .as("other losses in %s", scenario)
                .isLessThanOrEqualTo(1 + count(run.duringFault, call -> !call.metClosedBreaker) / 20);
    }

    /** A call may fail if a host may have executed it, if no host would have taken it in time, or at a limit on attempts or probes. */
    private static boolean isExcused(Call call, FailoverSimulation run, Scenario scenario) {
        if (!call.executors.isEmpty() || call.took >= scenario.patience() - 1e-6) {
            return true;
        }
        double sinceRecovery = call.started - run.duringRecovery.get(0).started;
        if (!scenario.hasHealthyHost()) {
            // The next probe starts after two seconds, and counts as connected after another. Rejections also feed the
            // throttle.
            boolean isUnreachable = scenario.fault() == Fault.REFUSE || scenario.fault() == Fault.DROP;
            return sinceRecovery
                    < (isUnreachable ? scenario.connectTimeout() + 3 + 1 / scenario.rate() : scenario.recoveryTime());
        }
        return (scenario.fault() == Fault.REJECT
                        && scenario.limit() == FailoverSimulation.NO_LIMIT
                        && !call.tried.isEmpty())
                || (Set.copyOf(call.tried).size() > Failover.REFUSALS_MAX
                        && !(scenario.hasOthers() && scenario.limit() == 1));
    }

    @Test
    void soleHostLosesNoMoreCallsThanInTheLastRelease() {
        for (int seed = 0; seed < RELEASED_LOSSES.length; seed++) {
            Scenario scenario = Scenario.draw(seed, true);
            assertThat(count(new FailoverSimulation(scenario).all, call -> call.isLost))
                    .as("losses in %s", scenario)
                    .isLessThanOrEqualTo(RELEASED_LOSSES[seed]);
        }
    }

    private static long count(List<Call> calls, Predicate<Call> matches) {
        return calls.stream().filter(matches).count();
    }
}
