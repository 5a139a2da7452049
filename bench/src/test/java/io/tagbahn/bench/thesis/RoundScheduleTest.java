// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.thesis.RoundSchedule.WarmUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Simulates the schedules on a model of three nodes that share two cores. */
final class RoundScheduleTest {

    private static final double STEADY_RATIO = 5;

    /** The standard deviation of the logarithm of a round's ratio, as on a real machine. */
    private static final double USUAL_NOISE = 0.3;

    /** A cold round takes ten times as long as a warm one, and has 2.5 times its ratio. */
    private static final class Machine {
        private final SplittableRandom random;
        private final double speed;
        private final double noise;
        private final List<Double> ratios = new ArrayList<>();
        private double seconds = 10;
        private double workSeconds;
        private double warmUpEndSeconds;

        Machine(long seed, double speed, double noise) {
            this.random = new SplittableRandom(seed);
            this.speed = speed;
            this.noise = noise;
        }

        long nanos() {
            return (long) (seconds * 1e9);
        }

        double coldness() {
            return Math.exp(-Math.pow(workSeconds / 22, 2));
        }

        long compiled() {
            return (long) (35_000 - 25_000 * coldness() + 400 * Math.sqrt(workSeconds));
        }

        double runRound() {
            double work = 0.33 * (1 + 9 * coldness());
            workSeconds += work;
            seconds += work / speed;
            return STEADY_RATIO * (1 + 1.5 * coldness()) * Math.exp(noise * random.nextGaussian());
        }

        RoundSchedule adaptive() {
            return new AdaptiveSchedule(this::nanos, 0, this::compiled);
        }

        WarmUp run(RoundSchedule schedule) {
            List<Double> shares = new ArrayList<>();
            Progress progress = (share, step) -> shares.add(share);
            WarmUp warmUp = schedule.warmUp(this::runRound, progress);
            warmUpEndSeconds = seconds;
            schedule.measure(
                    () -> ratios.add(runRound()), () -> ratios.stream().mapToDouble(Double::doubleValue), progress);
            assertThat(shares).isSorted().allMatch(share -> share >= 0 && share < 1);
            return warmUp;
        }

        MedianInterval result() {
            return MedianInterval.of(ratios.stream().mapToDouble(Double::doubleValue));
        }
    }

    @Test
    void findsTheSteadyRatioOnSlowAndFastMachines() {
        for (int seed = 0; seed < 100; seed++) {
            Machine machine = new Machine(seed, 0.6 + seed * 0.02, USUAL_NOISE);

            assertThat(machine.run(machine.adaptive())).as("seed %d", seed).isEqualTo(WarmUp.COMPLETE);

            assertThat(machine.result().median()).as("seed %d", seed).isCloseTo(STEADY_RATIO, withinPercentage(10));
            assertThat(machine.seconds).as("seed %d", seed).isLessThanOrEqualTo(145);
            assertThat(machine.result().isWithin(machine.seconds < 144 ? 0.05 : 0.25))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    @Test
    void fastAndQuietMachineFinishesEarly() {
        Machine machine = new Machine(1, 4, 0.01);
        machine.run(machine.adaptive());
        assertThat(machine.warmUpEndSeconds).isLessThan(45);
        assertThat(machine.seconds - machine.warmUpEndSeconds).isBetween(30.0, 31.0);
    }

    @Test
    void noisyMachineIsMeasuredUntilTheDeadline() {
        Machine machine = new Machine(1, 1, 2);
        machine.run(machine.adaptive());
        assertThat(machine.seconds).isBetween(144.0, 145.0);
    }

    @Test
    void warmUpTimesOutWhileTheCompilersAreBusy() {
        Machine machine = new Machine(1, 0.3, USUAL_NOISE);
        assertThat(machine.run(machine.adaptive())).isEqualTo(WarmUp.TIMED_OUT);
        assertThat(machine.warmUpEndSeconds).isBetween(100.0, 110.0);
        assertThat(machine.seconds).isLessThanOrEqualTo(145);
    }

    @Test
    void missingLogDoesNotCountAsSettled() {
        Machine machine = new Machine(1, 1, USUAL_NOISE);
        assertThat(machine.run(new AdaptiveSchedule(machine::nanos, 0, () -> 0)))
                .isEqualTo(WarmUp.TIMED_OUT);
    }

    @Test
    void pauseDoesNotCountAsSettled() {
        Machine machine = new Machine(1, 1, USUAL_NOISE);
        Runnable round = () -> {
            if (machine.seconds > 25 && machine.seconds < 35) {
                machine.seconds += 12;
            } else {
                machine.runRound();
            }
        };
        machine.adaptive().warmUp(round, (share, step) -> {});
        assertThat(machine.coldness()).isLessThan(0.01);
    }

    @Test
    void fiveRoundsAreMeasuredEvenAfterTheDeadline() {
        Machine machine = new Machine(1, 0.02, USUAL_NOISE);
        machine.run(machine.adaptive());
        assertThat(machine.ratios).hasSize(5);
    }

    @Test
    void fixedDurationAppliesToEachPhase() {
        Machine machine = new Machine(1, 1, 0);
        machine.run(new FixedSchedule(machine::nanos, Duration.ofMinutes(2)));
        assertThat(machine.warmUpEndSeconds).isBetween(130.0, 131.0);
        assertThat(machine.seconds).isBetween(250.0, 251.0);
    }
}
