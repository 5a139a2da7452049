// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.internal.calls.LocalitySimulation.Host;
import io.tagbahn.client.internal.calls.LocalitySimulation.Result;
import io.tagbahn.client.internal.calls.LocalitySimulation.Shape;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A call leaves the nearest hosts only if that is a gain. */
final class LocalitySimulationTest {

    private static final long SEED = Long.getLong("locality.seed", 1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int CALLS = 3_000;
    private static final double LEFT_SHARE_MAX = 0.02;

    private static final int NODE = 0;
    private static final int ZONE = 1;
    private static final int REMOTE = 3;

    /** A nearest host that cannot serve all clients, and a remote one that can. */
    record Overload(int workers, int workMillis, int networkMillis, int clients, int pauseMillis) {

        Host addHosts(LocalitySimulation simulation) {
            Host near = simulation.host(NODE, 0, workMillis);
            simulation.host(REMOTE, networkMillis, workMillis);
            return near;
        }

        double bestFixedSplitMillis(Shape shape) {
            return IntStream.rangeClosed(0, 20)
                    .mapToDouble(step -> {
                        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
                        addHosts(simulation).workers(workers);
                        return simulation
                                .fixedSplit(step / 20.0)
                                .clients(clients, pauseMillis)
                                .run(CALLS)
                                .meanMillis();
                    })
                    .min()
                    .orElseThrow();
        }
    }

    static Stream<Arguments> clientCounts() {
        return withEachShape(List.of(1, 2, 8, 64));
    }

    static Stream<Arguments> overloads() {
        return withEachShape(List.of(
                new Overload(1, 50, 10, 4, 1),
                new Overload(2, 50, 80, 16, 80),
                new Overload(1, 10, 80, 16, 80),
                new Overload(8, 20, 10, 64, 20)));
    }

    private static Stream<Arguments> withEachShape(List<?> cases) {
        return Arrays.stream(Shape.values()).flatMap(shape -> cases.stream().map(each -> Arguments.of(shape, each)));
    }

    @ParameterizedTest
    @MethodSource("clientCounts")
    void fasterNearestHostKeepsItsCalls(Shape shape, int clients) {
        for (int networkMillis : List.of(10, 80)) {
            LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
            simulation.host(NODE, 0, 16);
            simulation.host(REMOTE, networkMillis, 16);

            Result result = simulation.callers(1, TIMEOUT).clients(clients, 80).run(CALLS);

            assertThat(result.leftShare()).as("%d ms away", networkMillis).isLessThanOrEqualTo(LEFT_SHARE_MAX);
        }
    }

    @ParameterizedTest
    @MethodSource("clientCounts")
    void beingSlowerThanUsualIsNoReasonToLeave(Shape shape, int clients) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        Host near = simulation.host(NODE, 0, 10);
        Host remote = simulation.host(REMOTE, 80, 10);
        simulation.callers(1, TIMEOUT).clients(clients, 80).run(300);

        near.workMillis = 30;
        remote.workMillis = 30;

        assertThat(simulation.run(CALLS).leftShare()).isLessThanOrEqualTo(LEFT_SHARE_MAX);
    }

    @ParameterizedTest
    @MethodSource("overloads")
    void saturatedHostComesCloseToTheBestFixedSplit(Shape shape, Overload load) {
        // A rare slow call resembles a long poll, so a few calls queue behind it before they leave.
        double boundMillis = (shape == Shape.TWO_PEAKED ? 2 : 1.5) * load.bestFixedSplitMillis(shape);
        for (int earlierCalls : List.of(0, 1_000)) {
            LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
            Host near = load.addHosts(simulation);
            simulation
                    .callers(1, TIMEOUT)
                    .clients(load.clients(), load.pauseMillis())
                    .run(earlierCalls);

            near.workers(load.workers());
            Result result = simulation.run(CALLS);

            assertThat(result.meanMillis()).as("after %d calls", earlierCalls).isLessThanOrEqualTo(boundMillis);
            assertThat(result.lost()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void callsThatQueueMoveToAnotherProviderUntilTheQueueHasEnded(Shape shape) {
        for (int earlierCalls : List.of(0, 1_000)) {
            LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
            Host near = simulation.host(NODE, 0, 20);
            simulation.host(ZONE, 2, 20).of("wallet");
            simulation.callers(1, Duration.ofSeconds(2)).bursts(1, 5).run(earlierCalls);

            near.workers(2);
            Result result = simulation.run(CALLS);

            assertThat(result.lost()).as("after %d calls", earlierCalls).isZero();
            assertThat(result.meanMillis()).as("after %d calls", earlierCalls).isLessThan(100);

            near.workers(0);
            simulation.run(CALLS);
            assertThat(simulation.run(CALLS).leftShare()).isLessThanOrEqualTo(LEFT_SHARE_MAX);
        }
    }

    @ParameterizedTest
    @MethodSource("clientCounts")
    void fastHostThatFailsGainsNoCalls(Shape shape, int clients) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        simulation.host(NODE, 0, 30);
        simulation.host(ZONE, 1, 1).failureShare = 1;

        Result result = simulation.callers(1, TIMEOUT).clients(clients, 80).run(CALLS);

        assertThat(result.leftShare()).isLessThanOrEqualTo(LEFT_SHARE_MAX);
    }

    @ParameterizedTest
    @EnumSource
    void hostThatFindsNothingKeepsNoCallsAfterBurstsHaveEnded(Shape shape) {
        for (int size = 2; size <= 16; size++) {
            LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
            Host near = simulation.host(NODE, 0, 10);
            simulation.host(ZONE, 1, 1).findsNothing = true;
            simulation.callers(1, TIMEOUT);
            while (simulation.burst(size).leftShare() == 0) {
                near.workMillis += 10;
                assertThat(near.workMillis).isLessThan(5_000);
            }

            Result result = simulation.clients(1, 10).run(CALLS);

            assertThat(result.leftShare()).as("after bursts of %d", size).isLessThanOrEqualTo(LEFT_SHARE_MAX);
        }
    }

    @Test
    void failingTierIsMeasuredOnlyOnceWhileNoCallQueues() {
        LocalitySimulation simulation = new LocalitySimulation(Shape.CONSTANT, SEED);
        simulation.host(NODE, 0, 30);
        simulation.host(ZONE, 1, 1).failureShare = 1;

        assertThat(simulation.callers(1, TIMEOUT).clients(8, 80).run(CALLS).lost())
                .isLessThanOrEqualTo(1);
    }

    @Test
    void callsThatNeitherOverlapNorSlowDownMeasureNoTier() {
        LocalitySimulation simulation = new LocalitySimulation(Shape.CONSTANT, SEED);
        simulation.host(NODE, 0, 100);
        simulation.host(ZONE, 1, 100).failureShare = 1;

        assertThat(simulation.callers(10, TIMEOUT).clients(10, 80).run(CALLS).lost())
                .isZero();
    }

    @ParameterizedTest
    @EnumSource
    void tierThatSometimesFailsStillShortensAQueue(Shape shape) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        simulation.host(NODE, 0, 20).workers(2);
        simulation.host(ZONE, 2, 20).failureShare = 0.1;

        Result result =
                simulation.callers(1, Duration.ofSeconds(1)).bursts(1, 6.6).run(CALLS);

        assertThat(result.meanMillis()).isLessThan(100);
    }

    @ParameterizedTest
    @EnumSource
    void nearestHostThatOftenFailsLosesItsCalls(Shape shape) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        simulation.host(NODE, 0, 10).failureShare = 0.3;
        simulation.host(REMOTE, 80, 10);

        Result result = simulation.callers(1, TIMEOUT).clients(1, 80).run(CALLS);

        assertThat(result.lost()).isLessThan(CALLS / 10);
    }

    @ParameterizedTest
    @EnumSource
    void callsLeaveASlowHostAndReturnWhenItRecovers(Shape shape) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        Host near = simulation.host(NODE, 0, 10);
        simulation.host(REMOTE, 80, 10);
        simulation.callers(1, TIMEOUT).clients(8, 80).run(1_000);

        near.workMillis = 500;
        assertThat(simulation.run(CALLS).meanMillis()).isLessThan(1.5 * 90);

        near.workMillis = 10;
        simulation.run(Duration.ofSeconds(10));
        assertThat(simulation.run(CALLS).leftShare()).isLessThanOrEqualTo(LEFT_SHARE_MAX);
    }

    @Test
    void newHostKeepsItsCallsAfterOneSlowResponse() {
        LocalitySimulation simulation = new LocalitySimulation(Shape.CONSTANT, SEED);
        Host near = replaceNearestHost(simulation, 1);
        simulation.run(Duration.ofMillis(150));

        near.workMillis = 16;

        assertThat(simulation.run(100).leftShare()).isLessThanOrEqualTo(LEFT_SHARE_MAX);
    }

    @ParameterizedTest
    @MethodSource("clientCounts")
    void newHostRegainsItsCallsOnceItHasWarmedUp(Shape shape, int clients) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        Host near = replaceNearestHost(simulation, clients);
        simulation.run(Duration.ofSeconds(2));

        near.workMillis = 16;
        simulation.run(Duration.ofSeconds(4));

        assertThat(simulation.run(1_000).leftShare()).isLessThanOrEqualTo(LEFT_SHARE_MAX);
    }

    /** Returns a slow nearest host that is listed after another one has taken the calls for a while. */
    private static Host replaceNearestHost(LocalitySimulation simulation, int clients) {
        Host near = simulation.host(NODE, 0, 500);
        Host remote = simulation.host(REMOTE, 10, 16);
        simulation.callers(1, TIMEOUT).list(List.of(remote));
        simulation.clients(clients, 80).run(300);
        simulation.list(List.of(near, remote));
        return near;
    }

    @ParameterizedTest
    @EnumSource
    void hangingHostLosesFewCalls(Shape shape) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        Host near = simulation.host(NODE, 0, 10);
        simulation.host(REMOTE, 80, 10);
        simulation.callers(1, Duration.ofSeconds(1)).bursts(1, 5).run(CALLS);

        near.workMillis = 1e6;

        assertThat(simulation.run(Duration.ofSeconds(5)).lost())
                .as("of 1,000 calls, of which 200 begin before the first timeout")
                .isLessThan(25);
    }

    @ParameterizedTest
    @EnumSource
    void overflowFollowsTheNextTierAsItSlowsDownDisappearsAndReturns(Shape shape) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        Host near = simulation.host(NODE, 0, 50).workers(2);
        Host remote = simulation.host(REMOTE, 80, 50);
        simulation.callers(1, TIMEOUT).clients(16, 80).run(1_000);

        remote.workMillis = 2_000;
        simulation.run(500);
        assertThat(simulation.run(1_000).leftShare()).isLessThan(0.05);

        simulation.list(List.of(near));
        assertThat(simulation.run(500).lost()).isZero();

        remote.workMillis = 50;
        simulation.list(List.of(near, remote));
        simulation.run(1_000);
        assertThat(simulation.run(1_000).meanMillis())
                .as("the nearest host alone takes 320 ms")
                .isLessThan(165);
    }

    @ParameterizedTest
    @EnumSource
    void overflowSkipsASlowMiddleTier(Shape shape) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        simulation.host(NODE, 0, 50).workers(2);
        simulation.host(ZONE, 2, 500);
        simulation.host(REMOTE, 80, 50);

        Result result = simulation.callers(1, TIMEOUT).clients(32, 80).run(CALLS);

        assertThat(result.meanMillis()).isLessThan(1.5 * 130);
    }

    @ParameterizedTest
    @EnumSource
    void severalNearestHostsKeepRareCalls(Shape shape) {
        LocalitySimulation simulation = new LocalitySimulation(shape, SEED);
        for (int i = 0; i < 3; i++) {
            simulation.host(NODE, 0, 16);
            simulation.host(REMOTE, 80, 16);
        }

        Result result = simulation.callers(1, TIMEOUT).clients(1, 10_000).run(500);

        assertThat(result.leftShare()).isLessThanOrEqualTo(LEFT_SHARE_MAX);
    }
}
